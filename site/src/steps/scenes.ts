// What the learner does to their cluster after each step, and what that shows. The next step opens with
// the same scene, until its code changes the result. tests/long/steps.test.ts plays them all.

import type { Text } from '../grader/api.ts';
import { showEntry } from '../player/describe.ts';
import type { NodeState } from '../player/model.ts';
import { Role } from '../player/trace.ts';
import type { Cue, Name, Scene, View } from '../stage/scene.svelte.ts';

const text = (en: string, zh: string): Text => ({ en, zh });

const leads = (n: NodeState): boolean => n.up && n.role === Role.Leader;
const stands = (n: NodeState): boolean => n.up && n.role === Role.Candidate;
/** A server's commands, such as "ab". */
const log = (n: NodeState): string => n.log.map((e) => showEntry(e.data)).join('');
/** Reports whether a server has got a kind of message since the last cue. */
const got = (v: View, name: Name, method: string): boolean =>
  v.got(name).some((m) => m.method.includes(method));

const until = (holds: (v: View) => boolean): Cue => ({ until: holds });
/** Waits for a few heartbeats. */
const still = (holds: (v: View) => boolean): Cue => until((v) => v.waited > 300 && holds(v));
const leader = (name: Name): Cue => ({ find: name, who: leads });
const committed = (name: Name, index: number): Cue => until((v) => v[name].commit >= index);
const everywhere = (index: number): Cue => until((v) => v.all.every((n) => !n.up || n.commit >= index));

/** Gestures, with the label of their button. */
interface Gesture {
  do: string;
  button: Text;
}
const gesture = (lines: string, en: string, zh: string): Gesture => ({ do: lines, button: text(en, zh) });
const run = gesture('', 'Let time run', '让时间走起来');
const heal = gesture('healAll', 'Heal the network', '恢复网络');
const crash = (x: Name) => gesture(`crash $${x}`, `Crash $${x}`, `让 $${x} 崩溃`);
const restart = (x: Name) => gesture(`restart $${x}`, `Restart $${x}`, `重启 $${x}`);
const isolate = (x: Name) => gesture(`cut $${x} all\ncut all $${x}`, `Cut off $${x}`, `隔离 $${x}`);
const connect = (x: Name, y: Name) =>
  gesture(`heal $${x} $${y}\nheal $${y} $${x}`, `Connect $${x} and $${y}`, `连通 $${x} 和 $${y}`);
const propose = (x: Name, commands: string) =>
  gesture(
    [...commands].map((c) => `propose $${x} 1 ${c}`).join('\n'),
    `Propose ${[...commands].join(', ')}`,
    `提议 ${[...commands].join('、')}`,
  );
const each = (verb: string, names: string): string => [...names].map((x) => `${verb} $${x}`).join('\n');
const powerOff = (names: string) => gesture(each('crash', names), 'Cut the power', '断电');
const powerOn = (names: string) => gesture(each('restart', names), 'Turn the power on', '恢复供电');
const snapshot = gesture('c.snapshot(#A)', 'Take a snapshot', '生成快照');

const ask = ({ do: lines, button }: Gesture, en: string, zh: string): Cue => ({
  do: lines,
  ask: { say: text(en, zh), button },
});

const act = (title: Text, cues: Cue[], shows: Text, servers = 3): Scene => ({ title, cues, shows, servers });

const success = (...args: Parameters<typeof act>): Scene => ({ ...act(...args), succeeds: true });

/** All servers have set their timers. */
const started = until((v) => v.all.every((n) => n.deadline < Infinity));
/** $A leads, and the others have heard from it. */
const settled: Cue[] = [leader('A'), until((v) => v.waited > 50)];
const withoutC: Cue[] = [started, crash('C')];
const oneCommand: Cue[] = [
  ...settled,
  ask(propose('A', 'a'), '$A leads. Give it a command.', '$A 是领导者。给它一条命令。'),
];
/** $B replaces $A. A new leader assumes that all servers have its log. */
const handOver: Cue[] = [{ do: 'cut $A $B' }, until((v) => stands(v.B)), heal, until((v) => leads(v.B))];
const missedEntry: Cue[] = [
  ...withoutC,
  ...settled,
  propose('A', 'a'),
  everywhere(1),
  ...handOver,
  crash('A'),
  propose('B', 'b'),
  until((v) => v.waited > 50),
  ask(
    restart('C'),
    '$C was down, and has missed “a” and “b”. Bring it back.',
    '$C 宕机期间错过了“a”和“b”。让它回来。',
  ),
];
const powerCut: Cue[] = [
  ...settled,
  propose('A', 'ab'),
  everywhere(2),
  ask(
    powerOff('ABC'),
    'All servers have committed “a” and “b”. Cut the power.',
    '所有服务器都提交了“a”和“b”。现在断电。',
  ),
  until((v) => v.all.every((n) => !n.up)),
  ask(
    powerOn('ABC'),
    'The faded entries were in memory, which is gone. Start the servers again.',
    '变淡的条目原本在内存里，而内存已经清空。重新启动服务器。',
  ),
  until((v) => v.waited > 50 && v.all.every((n) => n.up && n.term === 0 && log(n) === '')),
];
const missedSnapshot: Cue[] = [
  ...withoutC,
  ...settled,
  propose('A', 'abc'),
  everywhere(3),
  ask(snapshot, '$C is down. Let $A replace its log with a snapshot.', '$C 已宕机。让 $A 用快照替换日志。'),
  until((v) => v.A.base === 3),
  ask(restart('C'), 'The entries are gone from $A. Bring $C back.', '$A 上的条目已经删掉了。让 $C 回来。'),
];

/** The cluster before the first step. */
export const FIRST: Scene = {
  servers: 3,
  cues: [started, until((v) => v.waited > 200 && v.all.every((n) => n.term === 0 && !stands(n)))],
  shows: text(
    'These three servers run your code. Their timers run out, and nothing happens.',
    '这三台服务器运行的是你的代码。它们的计时器到期了，却什么也没有发生。',
  ),
};

/** The cluster of an exam. */
export const IDLE: Scene = { servers: 5, cues: [started] };

/** By the step or exam that the learner has just passed. */
export const ACTS: Record<string, Scene> = {
  candidate: act(
    text('Your servers run for election', '你的服务器开始竞选了'),
    [
      started,
      ask(run, 'Your three servers have just started.', '你的三台服务器刚刚启动。'),
      until((v) =>
        v.all.every((n) => stands(n) && n.term === 2 && Math.abs(n.deadline - v.A.deadline) < 15e6),
      ),
    ],
    text(
      'All three time out together, term after term. Nobody ever goes first.',
      '每个任期里，三台服务器都同时超时，谁也抢不了先。',
    ),
  ),
  timer: act(
    text('One server goes first', '有一台服务器抢先了'),
    [
      started,
      ask(run, 'Each ring is a timer. Which one runs out first?', '每个圆环都是一个计时器。哪个会先到期？'),
      { find: 'A', who: stands },
      until((v) => v.waited > 20 && v.got('B').length + v.got('C').length === 0),
    ],
    text(
      '$A is a candidate, but it sends no message. It has only its own vote.',
      '$A 成了候选人，却没有发送消息，只有自己的一票。',
    ),
  ),
  ask: act(
    text('Your candidates ask for votes', '你的候选人开始拉票了'),
    [
      ...withoutC,
      { find: 'A', who: (n) => n.term >= 3 },
      until((v) => v.A.deadline - v.now < 50e6),
      ask(
        restart('C'),
        '$C has been down for a few terms. Bring it back.',
        '$C 已经宕机好几个任期了。让它回来。',
      ),
      until((v) => v.got('C').length > 0 && v.C.term === 0),
    ],
    text(
      '$C gets a request from a later term, and stays in term 0.',
      '$C 收到了更晚任期的请求，却仍停在任期 0。',
    ),
  ),
  term: act(
    text('A new term spreads', '新任期传开了'),
    [
      started,
      ask(
        run,
        'Watch the terms when the first server asks for votes.',
        '第一台服务器拉票时，留意各自的任期。',
      ),
      { find: 'A', who: stands },
      until((v) => v.waited > 30 && v.waited < 100 && v.got('A').length >= 2 && stands(v.A)),
    ],
    text('Both servers have said yes, but $A is still a candidate.', '另外两台都同意了，$A 却仍是候选人。'),
  ),
  count: act(
    text('Your candidates can win', '你的候选人能当选了'),
    [
      started,
      { find: 'A', who: (n, v) => v.all.every((o) => n.deadline <= o.deadline) },
      { find: 'B', who: (n, v) => n.deadline <= Math.min(v.B.deadline, v.C.deadline) },
      ask(
        gesture('cut $A $B\ncut $B $A', 'Cut the link', '切断连接'),
        'Your servers can win now. What if $A and $B can’t hear each other?',
        '你的服务器现在能当选了。如果 $A 和 $B 互相听不见呢？',
      ),
      until((v) => leads(v.A) && leads(v.B) && v.A.term === v.B.term),
    ],
    text(
      '$C has said yes to both. $A and $B now lead the same term.',
      '$C 对两边都投了赞成票。$A 和 $B 成了同一任期的领导者。',
    ),
  ),
  vote: act(
    text('One vote in each term', '每个任期只投一票'),
    [
      ...withoutC,
      { find: 'A', who: stands },
      until((v) => v.flies('B', 'A')),
      ask(
        gesture('delay $B $A #1 650\ncrash $B', 'Delay the vote', '延迟这张选票'),
        '$B has voted for $A. Delay that vote, while $B goes down.',
        '$B 投票给了 $A。延迟这张选票，同时让 $B 宕机。',
      ),
      until((v) => leads(v.A) && v.A.term > v.B.term),
    ],
    text(
      'The vote was for an earlier term, but $A has counted it and leads.',
      '这张选票属于更早的任期，$A 却算上它当选了。',
    ),
  ),
  late: act(
    text('Late votes no longer count', '迟到的选票不再算数'),
    [
      leader('A'),
      ask(
        run,
        '$A has won, and nothing is broken. Will it stay leader?',
        '$A 当选了，一切正常。它能一直当下去吗？',
      ),
      {
        find: 'B',
        who: (n, v) => leads(n) && !(['A', 'B', 'C'] as const).some((x) => got(v, x, 'AppendEntries')),
      },
    ],
    text('$A sent nothing after it won, so $B has replaced it.', '$A 当选后什么也没发，于是 $B 取代了它。'),
  ),
  heartbeat: act(
    text('Your leader sends heartbeats', '你的领导者在发送心跳'),
    [
      leader('A'),
      ask(
        run,
        '$A has won. Watch the timers when its heartbeats arrive.',
        '$A 当选了。心跳到达时，留意各自的计时器。',
      ),
      until((v) => v.got('B').length > 0 && v.got('C').length > 0),
      { find: 'B', who: stands },
    ],
    text(
      'The heartbeats have reached $B, but its timer ran out anyway.',
      '心跳到达了 $B，它的计时器却照样到期。',
    ),
  ),
  follow: act(
    text('Your cluster survives a crash', '你的集群挺过了崩溃'),
    [
      ...settled,
      ask(crash('A'), 'Your servers have a leader. Crash it.', '你的服务器有了领导者。让它崩溃。'),
      leader('B'),
      ask(propose('B', 'a'), '$B has taken over. Give it a command.', '$B 接任了。给它一条命令。'),
      until((v) => v.waited > 50 && log(v.B) === ''),
    ],
    text(
      '$B leads and was given the command, but its log stays empty.',
      '$B 是领导者，也收到了命令，日志却还是空的。',
    ),
  ),
  start: act(
    text('Your leader takes commands', '你的领导者接受命令了'),
    [...oneCommand, still((v) => log(v.A) === 'a' && v.got('B').every((m) => m.entries === 0))],
    text(
      '“a” is in the log of $A, but its heartbeats don’t carry it.',
      '“a”进了 $A 的日志，心跳却没有带上它。',
    ),
  ),
  send: act(
    text('The entry travels', '条目发出去了'),
    [...oneCommand, until((v) => v.waited > 50 && v.got('B').some((m) => m.entries > 0) && log(v.B) === '')],
    text('“a” has reached $B, but its log is still empty.', '“a”到达了 $B，它的日志却还是空的。'),
  ),
  store: act(
    text('Every log has the entry', '每份日志都有了这个条目'),
    [
      ...oneCommand,
      until((v) => v.all.every((n) => log(n) === 'a')),
      until((v) => v.got('B').filter((m) => m.entries > 0).length >= 2 && v.flies('A', 'B')),
    ],
    text(
      'All servers have “a”, but $A sends it again with every heartbeat.',
      '所有服务器都有了“a”，$A 却在每次心跳里重发它。',
    ),
  ),
  confirm: act(
    text('Your leader knows who has what', '你的领导者知道谁有什么了'),
    [...oneCommand, still((v) => v.all.every((n) => log(n) === 'a' && n.commit === 0))],
    text(
      'All three have “a”, but nobody commits it. Its box stays hollow.',
      '三台都有了“a”，却没有谁提交它，方框一直是空心的。',
    ),
  ),
  commit: act(
    text('Your first commit', '你的第一次提交'),
    [...oneCommand, still((v) => v.A.commit === 1 && v.B.commit + v.C.commit === 0)],
    text(
      '$A has committed “a”. On $B and $C, its box stays hollow.',
      '$A 提交了“a”。在 $B 和 $C 上，方框仍是空心的。',
    ),
  ),
  learn: act(
    text('All servers run the command', '所有服务器都执行了命令'),
    [
      ...oneCommand,
      everywhere(1),
      ask(
        gesture('c.pause_apply(#A)\npropose $A 1 b\npropose $A 1 c', 'Stall the service', '让服务卡住'),
        'All have committed “a”. Now let the service on $A stall, while “b” and “c” come in.',
        '大家都提交了“a”。现在让 $A 上的服务卡住，同时送来“b”和“c”。',
      ),
      leader('B'),
    ],
    text(
      '$A waits for its service and sends no heartbeats, so $B has replaced it.',
      '$A 在等它的服务，不再发送心跳，于是 $B 取代了它。',
    ),
  ),
  apply: act(
    text('A slow service stops nobody', '服务再慢也不碍事了'),
    [...missedEntry, until((v) => log(v.C) === 'b')],
    text('$C has put “b” where the others have “a”.', '别人存放“a”的位置，$C 却放了“b”。'),
  ),
  match: act(
    text('Your followers notice a hole', '你的跟随者能发现空缺了'),
    [...missedEntry, until((v) => v.got('C').length >= 4 && log(v.C) === '')],
    text(
      '$C refuses “b”, and $B keeps sending it. “a” never comes.',
      '$C 拒绝了“b”，$B 却一直重发它。“a”始终没有发来。',
    ),
  ),
  retry: act(
    text('Your followers catch up', '你的跟随者能追上进度了'),
    [
      ...settled,
      ask(isolate('A'), '$A leads. Cut it off from the others.', '$A 是领导者。把它和其他服务器隔开。'),
      ask(
        propose('A', 'a'),
        '$A doesn’t know that it is alone. Give it a command.',
        '$A 不知道自己已被隔离。给它一条命令。',
      ),
      leader('B'),
      propose('B', 'b'),
      committed('B', 1),
      ask(
        heal,
        '$B has taken over, and has committed “b”. Let $A back in.',
        '$B 接任并提交了“b”。让 $A 回来。',
      ),
      until((v) => log(v.A) === 'a' && v.A.commit === 1),
    ],
    text(
      '$A has kept “a” and committed it, where the others have “b”.',
      '别人存放“b”的位置，$A 却留着“a”，还提交了它。',
    ),
  ),
  conflict: act(
    text('Wrong entries get replaced', '错误的条目会被替换了'),
    [
      ...settled,
      isolate('C'),
      propose('A', 'a'),
      committed('B', 1),
      until((v) => v.C.term > v.A.term && v.C.deadline - v.now < 15e6),
      ask(
        heal,
        '$C was cut off while “a” was committed. Let it back in.',
        '提交“a”时，$C 正被隔离。让它回来。',
      ),
      until((v) => leads(v.C) && log(v.C) === ''),
      ask(
        propose('C', 'b'),
        '$C has won without “a”. Give it a command.',
        '$C 没有“a”却当选了。给它一条命令。',
      ),
      until((v) => v.all.every((n) => log(n) === 'b')),
    ],
    text(
      '$C has won with an old log, and has overwritten the committed “a”.',
      '$C 带着旧日志当选，覆盖了已提交的“a”。',
    ),
  ),
  restrict: act(
    text('Only a complete log can win', '日志完整才能当选'),
    [...powerCut, until((v) => v.saved('A') === 0)],
    text(
      'After the power cut, all logs are empty. “a” and “b” are lost.',
      '断电之后，所有日志都空了。“a”和“b”丢了。',
    ),
  ),
  save: act(
    text('Your servers write to their disks', '你的服务器会写磁盘了'),
    [...powerCut, until((v) => v.saved('A') > 0)],
    text(
      'The servers start with empty logs, because they don’t read their disks.',
      '服务器没有读取磁盘，所以启动后日志是空的。',
    ),
  ),
  restore: act(
    text('Your servers remember', '你的服务器有记忆了'),
    [
      ...settled,
      isolate('A'),
      propose('A', 'a'),
      leader('B'),
      isolate('B'),
      propose('B', 'b'),
      until((v) => v.waited > 20),
      ask(
        connect('A', 'C'),
        '$A and $B each took a command while they were cut off. Let $A reach $C.',
        '$A 和 $B 被隔离时各收了一条命令。让 $A 连上 $C。',
      ),
      committed('A', 1),
      ask(
        gesture('crash $A\nheal $B $C\nheal $C $B', 'Crash $A, connect $B', '让 $A 崩溃，连上 $B'),
        '$A has committed its old “a”. Now crash it, and let $B reach $C.',
        '$A 提交了旧条目“a”。现在让它崩溃，再让 $B 连上 $C。',
      ),
      until((v) => log(v.C) === 'b'),
    ],
    text(
      '$B has won, and has replaced the committed “a” with “b” on $C.',
      '$B 当选了，并在 $C 上用“b”替换了已提交的“a”。',
    ),
  ),
  figure8: act(
    text('A commit is final', '提交不会再被推翻'),
    [
      ...withoutC,
      ...settled,
      propose('A', 'abcdefghijklmnopqrst'),
      everywhere(20),
      ...handOver,
      until((v) => v.waited > 50),
      ask(restart('C'), '$C has missed 20 entries. Bring it back.', '$C 错过了 20 个条目。让它回来。'),
      until((v) => v.got('C').length >= 20 && log(v.C) === ''),
      committed('C', 20),
    ],
    text(
      '$C has caught up, but $B needed more than 20 requests for that.',
      '$C 追上了，但 $B 为此发了 20 多个请求。',
    ),
  ),
  skip: act(
    text('Your leader repairs logs quickly', '你的领导者能快速修复日志了'),
    [
      ...settled,
      propose('A', 'abcdef'),
      everywhere(6),
      ask(
        snapshot,
        'The service on $A has run six commands. Let it take a snapshot.',
        '$A 上的服务执行了六条命令。让它生成快照。',
      ),
      until((v) => v.waited > 100 && v.A.log.length === 6),
    ],
    text('$A ignores the snapshot, and keeps all six entries.', '$A 没有理会快照，六个条目全都还在。'),
  ),
  snapshot: act(
    text('Your log gets shorter', '你的日志变短了'),
    [...missedSnapshot, still((v) => got(v, 'C', 'Snapshot') && v.C.base === 0 && v.C.commit === 0)],
    text(
      '$A sends its snapshot, but $C ignores it and stays behind.',
      '$A 发来了快照，$C 却没有理会，依然落后。',
    ),
  ),
  install: success(
    text('You have written every step', '每一步你都写完了'),
    [...missedSnapshot, until((v) => v.C.base === 3 && v.C.commit === 3)],
    text('$C has caught up from the snapshot alone.', '$C 只靠快照就追上了进度。'),
  ),
  'exam-compaction': success(
    text('You have built Raft', '你实现了 Raft'),
    [
      ...settled,
      propose('A', 'a'),
      everywhere(1),
      ask(
        crash('A'),
        'Five servers run your Raft, and have committed “a”. Crash their leader.',
        '五台服务器运行着你的 Raft，已经提交了“a”。让领导者崩溃。',
      ),
      leader('B'),
      propose('B', 'b'),
      committed('B', 2),
      restart('A'),
      everywhere(2),
      ask(
        gesture('partition $B,$C/$A,$D,$E', 'Split the network', '制造网络分区'),
        '$B has taken over, and has committed “b”. Leave it with only one follower.',
        '$B 接任并提交了“b”。把它和一个跟随者隔离出去。',
      ),
      { find: 'A', who: (n, v) => leads(n) && n !== v.B },
      propose('A', 'c'),
      committed('A', 3),
      ask(
        powerOff('ABCDE'),
        'The majority went on, and has committed “c”. Now cut the power.',
        '多数派继续工作，提交了“c”。现在断电。',
      ),
      heal,
      ask(
        powerOn('ABCDE'),
        'Only the disks are left. Start the servers again.',
        '现在只剩下磁盘了。重新启动服务器。',
      ),
      leader('A'),
      propose('A', 'd'),
      until((v) => v.all.every((n) => log(n) === 'abcd' && n.commit === 4)),
    ],
    text(
      'It has survived a crash, a split network and a power cut. All five servers have all four commands.',
      '它挺过了崩溃、网络分区和断电。五台服务器都有全部四条命令。',
    ),
    5,
  ),
};
