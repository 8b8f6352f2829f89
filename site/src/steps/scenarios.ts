// The guided scenarios that the exercise page plays on a cluster that runs the learner's code.
//
// A scenario is a list of instructions. Each one either performs an action, such as a crash, or waits for a state,
// such as an elected leader. Scenarios wait for states instead of fixed times, so they work with any program. The
// closing sentence appears only if the cluster reaches the last state.
//
// Each exercise has one setup with two endings. The bad ending shows the problem before the exercise is solved, and
// the good ending plays after its check passes. The good ending must also be reached when later exercises are already
// solved. tests/long/steps.test.ts plays all scenarios.
//
// Servers have the aliases A to E. An instruction `{ find: 'A', who }` waits for a server that satisfies the predicate
// `who`, and gives it the alias A. In actions and texts, $A stands for that server's name and #A for its index.
//
// In conditions, `v` is the cluster's state and `n` is one server's state:
//
// - `v.elapsedMs` and `v.received` cover the time since the previous instruction.
// - `v.now` is the current time, and `n.deadline` is the time at which the server's timer fires. Both are in virtual
//   nanoseconds, so 15e6 is 15 ms.
// - `n.base` is the last log index that the server's snapshot covers.

import type { Text } from '../grader/api.ts';
import type {
  GuidedScenario,
  Instruction,
  ScenarioState,
  ServerAlias,
} from '../livecluster/guidedScenario.svelte.ts';
import { formatEntry } from '../player/describe.ts';
import type { NodeState } from '../player/model.ts';
import { Role } from '../player/trace.ts';

const text = (en: string, zh: string): Text => ({ en, zh });

const isLeader = (n: NodeState): boolean => n.up && n.role === Role.Leader;
const isCandidate = (n: NodeState): boolean => n.up && n.role === Role.Candidate;
/** Returns the commands in a server's log as one string, such as "ab". Each command is a single letter. */
const log = (n: NodeState): string => n.log.map((e) => formatEntry(e.data)).join('');
/** Reports whether a server received a message of the given RPC method since the previous instruction. */
const hasReceived = (v: ScenarioState, name: ServerAlias, method: string): boolean =>
  v.received(name).some((m) => m.method.includes(method));
/** Counts the AppendEntries messages without entries that a server received since the previous instruction. */
const countHeartbeats = (v: ScenarioState, name: ServerAlias): number =>
  v.received(name).filter((m) => m.method.includes('AppendEntries') && m.entries === 0).length;

const until = (condition: (v: ScenarioState) => boolean): Instruction => ({ until: condition });
/** Waits for 300 ms, which is enough for a few heartbeats, and then until the condition holds. */
const afterHeartbeats = (condition: (v: ScenarioState) => boolean): Instruction =>
  until((v) => v.elapsedMs > 300 && condition(v));
/** Waits for a leader, and gives it the alias `name`. */
const untilLeader = (name: ServerAlias): Instruction => ({ find: name, who: isLeader });
const untilCommitted = (name: ServerAlias, index: number): Instruction =>
  until((v) => v[name].commit >= index);
const untilAllCommitted = (index: number): Instruction =>
  until((v) => v.all.every((n) => !n.up || n.commit >= index));
const untilAllLogsAre = (commands: string): Instruction =>
  until((v) => v.all.every((n) => n.up && log(n) === commands));
/** Waits until $A has remained leader for longer than any election timeout, without a new election. */
const staysLeader = until((v) => v.elapsedMs > 700 && isLeader(v.A) && !hasReceived(v, 'B', 'RequestVote'));

/** An action on the cluster, with the label of the button that performs it. */
interface LabeledAction {
  /** The commands to run, one per line, such as "crash $A". */
  do: string;
  button: Text;
}
const action = (lines: string, en: string, zh: string): LabeledAction => ({
  do: lines,
  button: text(en, zh),
});
const heal = action('healAll', 'Heal the network', '恢复网络');
const crash = (x: ServerAlias) => action(`crash $${x}`, `Crash $${x}`, `让 $${x} 崩溃`);
const restart = (x: ServerAlias) => action(`restart $${x}`, `Restart $${x}`, `重启 $${x}`);
const isolate = (x: ServerAlias) => action(`cut $${x} all\ncut all $${x}`, `Cut off $${x}`, `隔离 $${x}`);
const connect = (x: ServerAlias, y: ServerAlias) =>
  action(`heal $${x} $${y}\nheal $${y} $${x}`, `Connect $${x} and $${y}`, `连通 $${x} 和 $${y}`);
/** Submits each letter of `commands` to a server as a separate command. */
const propose = (x: ServerAlias, commands: string) =>
  action(
    [...commands].map((c) => `propose $${x} 1 ${c}`).join('\n'),
    `Propose ${[...commands].join(', ')}`,
    `提议 ${[...commands].join('、')}`,
  );
const forEachServer = (verb: string, names: string): string =>
  [...names].map((x) => `${verb} $${x}`).join('\n');
const powerOff = (names: string) => action(forEachServer('crash', names), 'Cut the power', '断电');
const powerOn = (names: string) => action(forEachServer('restart', names), 'Turn the power on', '恢复供电');
const split = action('partition $B,$C/$A,$D,$E', 'Split the network', '制造网络分区');
const swapLeaders = action('crash $A\nheal $B $C\nheal $C $B', 'Crash $A, connect $B', '让 $A 崩溃，连上 $B');
const snapshot = action('c.snapshot(#A)', 'Take a snapshot', '生成快照');

/** Prompts the learner to perform an action. If the scenario is not interactive, the action runs automatically. */
const ask = ({ do: lines, button }: LabeledAction, en: string, zh: string): Instruction => ({
  do: lines,
  ask: { text: text(en, zh), button },
});

/** The two scenarios of an exercise, which share their setup and differ in their ending. */
interface ScenarioPair {
  setup: Instruction[];
  /** The ending before the exercise is solved. */
  fails: Instruction[];
  /** The sentence that describes the bad ending. */
  problem: Text;
  /** The ending once the exercise is solved. */
  works: Instruction[];
  /** The heading shown after the good ending. */
  title: Text;
  /** The sentence that describes the good ending. */
  success: Text;
}

function exercise({ setup, fails, problem, works, title, success }: ScenarioPair): {
  problem: GuidedScenario;
  repaired: GuidedScenario;
} {
  const autoplay = !setup.some((instruction) => 'ask' in instruction);
  return {
    problem: { servers: 3, instructions: [...setup, ...fails], resultText: problem },
    repaired: {
      servers: 3,
      instructions: [...setup, ...works],
      resultText: success,
      title,
      autoplay: autoplay,
    },
  };
}

/** Waits until every server has started its timer. */
const untilStarted = until((v) => v.all.every((n) => n.deadline < Infinity));
/** Waits until a leader, $A, is elected and its first messages had time to arrive. */
const electLeader: Instruction[] = [untilLeader('A'), until((v) => v.elapsedMs > 50)];
const withoutC: Instruction[] = [untilStarted, crash('C')];
const oneCommand: Instruction[] = [
  ...electLeader,
  ask(propose('A', 'a'), '$A leads. Give it a command.', '$A 是领导者。给它一条命令。'),
];

/** Makes $B replace $A as leader. As a new leader, $B assumes that all followers already have its whole log. */
const handOver: Instruction[] = [
  { do: 'cut $A $B' },
  until((v) => isCandidate(v.B)),
  heal,
  until((v) => isLeader(v.B)),
];

/** Keeps $C down while leader $A adds the entry "a" and the next leader, $B, adds "b". Then restarts $C. */
const missedEntry: Instruction[] = [
  ...withoutC,
  ...electLeader,
  propose('A', 'a'),
  untilAllCommitted(1),
  ...handOver,
  crash('A'),
  propose('B', 'b'),
  until((v) => v.elapsedMs > 50),
  ask(
    restart('C'),
    '$C was down, and has missed “a” and “b”. Bring it back.',
    '$C 宕机期间错过了“a”和“b”。让它回来。',
  ),
];

/** Commits "a" and "b", and then crashes all servers. */
const powerCut: Instruction[] = [
  ...electLeader,
  propose('A', 'ab'),
  untilAllCommitted(2),
  ask(
    powerOff('ABC'),
    'All servers have committed “a” and “b”. Cut the power.',
    '所有服务器都提交了“a”和“b”。现在断电。',
  ),
  until((v) => v.all.every((n) => !n.up)),
];
const powerBack = ask(
  powerOn('ABC'),
  'The faded entries were in memory, which is gone. Start the servers again.',
  '变淡的条目原本在内存里，而内存已经清空。重新启动服务器。',
);
const restartWithoutState: Instruction[] = [
  powerBack,
  until((v) => v.elapsedMs > 50 && v.all.every((n) => n.up && n.term === 0 && log(n) === '')),
];

/** Keeps $C down while the leader commits three entries and replaces them with a snapshot. Then restarts $C. */
const missedSnapshot: Instruction[] = [
  ...withoutC,
  ...electLeader,
  propose('A', 'abc'),
  untilAllCommitted(3),
  ask(snapshot, '$C is down. Make $A replace its log with a snapshot.', '$C 已宕机。让 $A 用快照替换日志。'),
  until((v) => v.A.base === 3),
  ask(restart('C'), 'The entries are gone from $A. Bring $C back.', '$A 上的条目已经删掉了。让 $C 回来。'),
];

/** The scenarios of each exercise, by exercise name. */
export const EXERCISE_SCENARIOS: Record<string, ReturnType<typeof exercise>> = {
  candidate: exercise({
    setup: [untilStarted],
    fails: [until((v) => v.elapsedMs > 200 && v.all.every((n) => n.term === 0 && !isCandidate(n)))],
    problem: text(
      'Each ring is a server’s timer. The timers run out, and nothing happens.',
      '每个圆环是一台服务器的计时器。计时器到期了，却什么也没有发生。',
    ),
    works: [{ find: 'A', who: isCandidate }],
    title: text('Your servers run for election', '你的服务器开始竞选了'),
    success: text('$A’s timer has run out, and it is now a candidate.', '$A 的计时器到期了，它成了候选人。'),
  }),
  timer: exercise({
    setup: [untilStarted],
    fails: [
      until((v) =>
        v.all.every((n) => isCandidate(n) && n.term === 2 && Math.abs(n.deadline - v.A.deadline) < 15e6),
      ),
    ],
    problem: text(
      'All three time out together, term after term. Nobody ever goes first.',
      '每个任期里，三台服务器都同时超时，谁也抢不了先。',
    ),
    works: [
      {
        find: 'A',
        who: (n, v) =>
          isCandidate(n) && v.all.every((o) => o === n || (o.deadline > v.now + 10e6 && o.term < n.term)),
      },
    ],
    title: text('One server goes first', '有一台服务器抢先了'),
    success: text('$A has timed out, while $B and $C are still waiting.', '$A 已经超时，$B 和 $C 还在等待。'),
  }),
  ask: exercise({
    setup: [untilStarted, { find: 'A', who: isCandidate }],
    fails: [until((v) => v.elapsedMs > 20 && v.received('B').length + v.received('C').length === 0)],
    problem: text(
      '$A is a candidate, but it sends no message. It has only its own vote.',
      '$A 成了候选人，却没有发送消息，只有自己的一票。',
    ),
    works: [until((v) => hasReceived(v, 'B', 'RequestVote') && hasReceived(v, 'C', 'RequestVote'))],
    title: text('Your candidates ask for votes', '你的候选人开始拉票了'),
    success: text('$A’s request has reached both $B and $C.', '$A 的请求到达了 $B 和 $C。'),
  }),
  term: exercise({
    setup: [
      ...withoutC,
      { find: 'A', who: (n) => n.term >= 3 || isLeader(n) },
      until((v) => isLeader(v.A) || v.A.deadline - v.now < 50e6),
      ask(
        restart('C'),
        '$C is down, and still in term 0. Bring it back.',
        '$C 宕机了，还停在任期 0。让它回来。',
      ),
    ],
    fails: [until((v) => v.received('C').length > 0 && v.C.term === 0)],
    problem: text(
      '$C gets a request from a later term, and stays in term 0.',
      '$C 收到了更晚任期的请求，却仍停在任期 0。',
    ),
    works: [until((v) => v.C.term > 0 && v.C.role === Role.Follower)],
    title: text('A new term spreads', '新任期传开了'),
    success: text(
      'One message was enough. $C has joined the newer term.',
      '只用了一条消息，$C 就进入了新任期。',
    ),
  }),
  count: exercise({
    setup: [untilStarted, { find: 'A', who: isCandidate }],
    fails: [
      until((v) => v.elapsedMs > 30 && v.elapsedMs < 100 && v.received('A').length >= 2 && isCandidate(v.A)),
    ],
    problem: text(
      'Both servers have said yes, but $A is still a candidate.',
      '另外两台都同意了，$A 却仍是候选人。',
    ),
    works: [untilLeader('A')],
    title: text('Your candidates can win', '你的候选人能当选了'),
    success: text(
      '$A has counted a majority. It is your first leader.',
      '$A 数到了多数票，成了你的第一个领导者。',
    ),
  }),
  vote: exercise({
    setup: [
      untilStarted,
      // Name the servers A, B and C in the order in which their election timers will fire.
      { find: 'A', who: (n, v) => v.all.every((o) => n.deadline <= o.deadline) },
      { find: 'B', who: (n, v) => n.deadline <= Math.min(v.B.deadline, v.C.deadline) },
      ask(
        action('cut $A $B\ncut $B $A', 'Cut the link', '切断连接'),
        'Last time, this gave two leaders. Cut the link between $A and $B again.',
        '上次这样做选出了两个领导者。再次切断 $A 和 $B 的连接。',
      ),
    ],
    fails: [until((v) => isLeader(v.A) && isLeader(v.B) && v.A.term === v.B.term)],
    problem: text(
      '$C has said yes to both. $A and $B now lead the same term.',
      '$C 对两边都投了赞成票。$A 和 $B 成了同一任期的领导者。',
    ),
    works: [
      untilLeader('A'),
      { find: 'B', who: (n, v) => isCandidate(n) && n.term === v.A.term },
      until((v) => v.elapsedMs > 30 && isLeader(v.A) && isCandidate(v.B) && v.A.term === v.B.term),
    ],
    title: text('One vote in each term', '每个任期只投一票'),
    success: text(
      '$C has said yes to $A, and no to $B. This time there is only one leader.',
      '$C 同意了 $A，拒绝了 $B。这次只有一个领导者。',
    ),
  }),
  late: exercise({
    setup: [
      ...withoutC,
      { find: 'A', who: isCandidate },
      until((v) => v.hasMessageInFlight('B', 'A')),
      ask(
        // Delay the message that is in flight from $B to $A by 650 ms.
        action('delay $B $A #1 650\ncrash $B', 'Delay the vote', '延迟这张选票'),
        '$B has voted for $A. Delay that vote, while $B goes down.',
        '$B 投票给了 $A。延迟这张选票，同时让 $B 宕机。',
      ),
    ],
    fails: [until((v) => isLeader(v.A) && v.A.term > v.B.term)],
    problem: text(
      'The vote was for an earlier term, but $A has counted it and leads.',
      '这张选票属于更早的任期，$A 却算上它当选了。',
    ),
    works: [
      until((v) => v.received('A').length > 0 && v.A.term > v.B.term),
      until((v) => v.elapsedMs > 5 && isCandidate(v.A)),
    ],
    title: text('Late votes no longer count', '迟到的选票不再算数'),
    success: text(
      'The vote was for an earlier term, and $A has ignored it.',
      '这张选票属于更早的任期，$A 没有理会它。',
    ),
  }),
  heartbeat: exercise({
    setup: [untilLeader('A')],
    fails: [
      {
        find: 'B',
        who: (n, v) =>
          isLeader(n) && !(['A', 'B', 'C'] as const).some((x) => hasReceived(v, x, 'AppendEntries')),
      },
    ],
    problem: text(
      '$A sent nothing after it won, so $B has replaced it.',
      '$A 当选后什么也没发，于是 $B 取代了它。',
    ),
    works: [until((v) => countHeartbeats(v, 'B') >= 2 && countHeartbeats(v, 'C') >= 2)],
    title: text('Your leader sends heartbeats', '你的领导者在发送心跳'),
    success: text('$A keeps telling $B and $C that it is alive.', '$A 不断告诉 $B 和 $C 自己还活着。'),
  }),
  follow: exercise({
    setup: [untilLeader('A'), until((v) => v.received('B').length > 0 && v.received('C').length > 0)],
    fails: [{ find: 'B', who: isCandidate }],
    problem: text(
      'The heartbeats have reached $B, but its timer ran out anyway.',
      '心跳到达了 $B，它的计时器却照样到期。',
    ),
    works: [staysLeader],
    title: text('Your leader lasts', '你的领导者坐稳了'),
    success: text(
      'Each heartbeat restarts the timers, so nobody runs against $A.',
      '每次心跳都会重置计时器，所以没有谁再和 $A 竞选。',
    ),
  }),
  start: exercise({
    setup: oneCommand,
    fails: [until((v) => v.elapsedMs > 50 && log(v.A) === '')],
    problem: text(
      '$A leads and was given the command, but its log stays empty.',
      '$A 是领导者，也收到了命令，日志却还是空的。',
    ),
    works: [until((v) => log(v.A) === 'a')],
    title: text('Your leader takes commands', '你的领导者接受命令了'),
    success: text('“a” is the first entry in $A’s log.', '“a”成了 $A 日志里的第一个条目。'),
  }),
  send: exercise({
    setup: oneCommand,
    fails: [afterHeartbeats((v) => log(v.A) === 'a' && v.received('B').every((m) => m.entries === 0))],
    problem: text(
      '“a” is in $A’s log, but its heartbeats don’t carry it.',
      '“a”进了 $A 的日志，心跳却没有带上它。',
    ),
    works: [until((v) => [v.received('B'), v.received('C')].every((all) => all.some((m) => m.entries > 0)))],
    title: text('The entry travels', '条目发出去了'),
    success: text('$A’s requests have carried “a” to $B and $C.', '$A 的请求把“a”带给了 $B 和 $C。'),
  }),
  store: exercise({
    setup: oneCommand,
    fails: [until((v) => v.elapsedMs > 50 && v.received('B').some((m) => m.entries > 0) && log(v.B) === '')],
    problem: text('“a” has reached $B, but its log is still empty.', '“a”到达了 $B，它的日志却还是空的。'),
    works: [untilAllLogsAre('a')],
    title: text('Every log has the entry', '每份日志都有了这个条目'),
    success: text(
      '$B and $C have kept “a”. All three logs are the same.',
      '$B 和 $C 留下了“a”，三份日志完全相同。',
    ),
  }),
  confirm: exercise({
    setup: [...oneCommand, until((v) => v.all.every((n) => log(n) === 'a'))],
    fails: [
      until(
        (v) => v.received('B').filter((m) => m.entries > 0).length >= 2 && v.hasMessageInFlight('A', 'B'),
      ),
    ],
    problem: text(
      'All servers have “a”, but $A sends it again with every heartbeat.',
      '所有服务器都有了“a”，$A 却在每次心跳里重发它。',
    ),
    works: [until((v) => countHeartbeats(v, 'B') >= 2 && countHeartbeats(v, 'C') >= 2)],
    title: text('Your leader knows who has what', '你的领导者知道谁有什么了'),
    success: text(
      '$A knows that “a” has arrived, and no longer resends it.',
      '$A 知道“a”已经送到，不再重发。',
    ),
  }),
  commit: exercise({
    setup: oneCommand,
    fails: [afterHeartbeats((v) => v.all.every((n) => log(n) === 'a' && n.commit === 0))],
    problem: text(
      'All three have “a”, but nobody commits it. Its box stays hollow.',
      '三台都有了“a”，却没有谁提交它，方框一直是空心的。',
    ),
    works: [untilCommitted('A', 1)],
    title: text('Your first commit', '你的第一次提交'),
    success: text(
      'A majority has “a”, so $A has committed it. Its box is filled.',
      '多数派有了“a”，$A 提交了它，方框变成了实心。',
    ),
  }),
  learn: exercise({
    setup: oneCommand,
    fails: [afterHeartbeats((v) => v.A.commit === 1 && v.B.commit + v.C.commit === 0)],
    problem: text(
      '$A has committed “a”. On $B and $C, its box stays hollow.',
      '$A 提交了“a”。在 $B 和 $C 上，方框仍是空心的。',
    ),
    works: [untilAllCommitted(1)],
    title: text('All servers run the command', '所有服务器都执行了命令'),
    success: text(
      '$B and $C have heard of the commit. All three boxes are filled.',
      '$B 和 $C 得知了提交，三个方框都是实心的。',
    ),
  }),
  apply: exercise({
    setup: [
      ...oneCommand,
      untilAllCommitted(1),
      ask(
        action('c.pause_apply(#A)\npropose $A 1 b\npropose $A 1 c', 'Stall the service', '让服务卡住'),
        'All have committed “a”. Now make the service on $A stall, while “b” and “c” come in.',
        '大家都提交了“a”。现在让 $A 上的服务卡住，同时送来“b”和“c”。',
      ),
    ],
    fails: [untilLeader('B')],
    problem: text(
      '$A waits for its service and sends no heartbeats, so $B has replaced it.',
      '$A 在等它的服务，不再发送心跳，于是 $B 取代了它。',
    ),
    works: [staysLeader, untilCommitted('B', 3)],
    title: text('A slow service stops nobody', '服务再慢也不碍事了'),
    success: text(
      'Its service is stuck, but $A still leads, and has committed “b” and “c”.',
      '服务卡住了，$A 却仍是领导者，还提交了“b”和“c”。',
    ),
  }),
  match: exercise({
    setup: missedEntry,
    fails: [until((v) => log(v.C) === 'b')],
    problem: text('$C has put “b” where the others have “a”.', '别人存放“a”的位置，$C 却放了“b”。'),
    works: [
      until(
        (v) =>
          v.received('C').some((m) => m.entries > 0) && v.hasMessageInFlight('C', 'B') && log(v.C) === '',
      ),
    ],
    title: text('Your followers notice a hole', '你的跟随者能发现空缺了'),
    success: text(
      '$C lacks “a”, so it refuses to put “b” in its place.',
      '$C 缺少“a”，所以拒绝把“b”放到它的位置上。',
    ),
  }),
  retry: exercise({
    setup: missedEntry,
    fails: [until((v) => v.received('C').length >= 4 && log(v.C) === '')],
    problem: text(
      '$C refuses “b”, and $B keeps sending it. “a” never comes.',
      '$C 拒绝了“b”，$B 却一直重发它。“a”始终没有发来。',
    ),
    works: [until((v) => log(v.C) === 'ab')],
    title: text('Your followers catch up', '你的跟随者能追上进度了'),
    success: text(
      '$B has gone back and tried again. Now $C has “a” and “b”.',
      '$B 回退后重试，现在 $C 有了“a”和“b”。',
    ),
  }),
  conflict: exercise({
    setup: [
      ...electLeader,
      ask(isolate('A'), '$A leads. Cut it off from the others.', '$A 是领导者。隔离它。'),
      ask(
        propose('A', 'a'),
        '$A doesn’t know that it is alone. Give it a command.',
        '$A 不知道自己已被隔离。给它一条命令。',
      ),
      untilLeader('B'),
      propose('B', 'b'),
      untilCommitted('B', 1),
      ask(
        heal,
        '$B has taken over, and has committed “b”. Let $A back in.',
        '$B 接任并提交了“b”。让 $A 回来。',
      ),
    ],
    fails: [until((v) => log(v.A) === 'a' && v.A.commit === 1)],
    problem: text(
      '$A has kept “a” and committed it, where the others have “b”.',
      '别人存放“b”的位置，$A 却留着“a”，还提交了它。',
    ),
    works: [untilAllLogsAre('b')],
    title: text('Wrong entries get replaced', '错误的条目会被替换了'),
    success: text(
      '$A has dropped its uncommitted “a”. All three have “b”.',
      '$A 丢掉了未提交的“a”，三台服务器都有了“b”。',
    ),
  }),
  restrict: exercise({
    setup: [
      ...electLeader,
      isolate('C'),
      propose('A', 'a'),
      untilCommitted('B', 1),
      // Wait until $C is about to start another election, so that it asks for votes right after the network heals.
      until((v) => v.C.term > v.A.term && v.C.deadline - v.now < 15e6),
      ask(
        heal,
        '$C was cut off while “a” was committed. Let it back in.',
        '提交“a”时，$C 正被隔离。让它回来。',
      ),
    ],
    fails: [
      until((v) => isLeader(v.C) && log(v.C) === ''),
      ask(
        propose('C', 'b'),
        '$C has won without “a”. Give it a command.',
        '$C 没有“a”却当选了。给它一条命令。',
      ),
      until((v) => v.all.every((n) => log(n) === 'b')),
    ],
    problem: text(
      '$C has won with an old log, and has overwritten the committed “a”.',
      '$C 带着旧日志当选，覆盖了已提交的“a”。',
    ),
    works: [untilAllLogsAre('a')],
    title: text('Only a complete log can win', '日志完整才能当选'),
    success: text(
      '$C couldn’t win without “a”. The entry is safe, and now $C has it too.',
      '没有“a”，$C 就无法当选。这个条目保住了，$C 也有了它。',
    ),
  }),
  save: exercise({
    setup: powerCut,
    fails: [...restartWithoutState, until((v) => v.savedBytes('A') === 0)],
    problem: text(
      'After the power cut, all logs are empty. “a” and “b” are lost.',
      '断电之后，所有日志都空了。“a”和“b”丢了。',
    ),
    works: [until((v) => v.savedBytes('A') > 0 && v.savedBytes('B') > 0 && v.savedBytes('C') > 0)],
    title: text('Your servers write to their disks', '你的服务器会写磁盘了'),
    success: text(
      'The power is off, but all three have saved their state in time.',
      '电断了，但三台服务器都已及时保存了状态。',
    ),
  }),
  restore: exercise({
    setup: powerCut,
    fails: [...restartWithoutState, until((v) => v.savedBytes('A') > 0)],
    problem: text(
      'The servers start with empty logs, because they don’t read their disks.',
      '服务器没有读取磁盘，所以启动后日志是空的。',
    ),
    works: [powerBack, until((v) => v.elapsedMs > 50 && v.all.every((n) => n.up && log(n) === 'ab'))],
    title: text('Your servers remember', '你的服务器有记忆了'),
    success: text(
      'All three have read “a” and “b” back from their disks.',
      '三台服务器都从磁盘读回了“a”和“b”。',
    ),
  }),
  figure8: exercise({
    setup: [
      ...electLeader,
      isolate('A'),
      propose('A', 'a'),
      untilLeader('B'),
      isolate('B'),
      propose('B', 'b'),
      until((v) => v.elapsedMs > 20),
      ask(
        connect('A', 'C'),
        '$A and $B each took a command while they were cut off. Let $A reach $C.',
        '$A 和 $B 被隔离时各收了一条命令。让 $A 连上 $C。',
      ),
    ],
    fails: [
      untilCommitted('A', 1),
      ask(
        swapLeaders,
        '$A has committed its old “a”. Now crash it, and let $B reach $C.',
        '$A 提交了旧条目“a”。现在让它崩溃，再让 $B 连上 $C。',
      ),
      until((v) => log(v.C) === 'b'),
    ],
    problem: text(
      '$B has won, and has replaced the committed “a” with “b” on $C.',
      '$B 当选了，并在 $C 上用“b”替换了已提交的“a”。',
    ),
    works: [
      until((v) => log(v.C) === 'a'),
      afterHeartbeats((v) => isLeader(v.A) && v.A.commit === 0),
      ask(
        swapLeaders,
        'This time $A doesn’t commit its old “a”. Crash it, and let $B reach $C.',
        '这次 $A 没有提交旧条目“a”。让它崩溃，再让 $B 连上 $C。',
      ),
      until((v) => log(v.C) === 'b'),
    ],
    title: text('A commit is final', '提交不会再被推翻'),
    success: text(
      '$B has replaced “a” on $C. That is safe, because “a” was never committed.',
      '$B 在 $C 上替换了“a”。这是安全的，因为“a”从未被提交。',
    ),
  }),
  skip: exercise({
    setup: [
      ...withoutC,
      ...electLeader,
      propose('A', 'abcdefghijklmnopqrst'),
      untilAllCommitted(20),
      ...handOver,
      until((v) => v.elapsedMs > 50),
      ask(restart('C'), '$C has missed 20 entries. Bring it back.', '$C 错过了 20 个条目。让它回来。'),
    ],
    fails: [until((v) => v.received('C').length >= 20 && log(v.C) === ''), untilCommitted('C', 20)],
    problem: text(
      '$C has caught up, but $B needed more than 20 requests for that.',
      '$C 追上了，但 $B 为此发了 20 多个请求。',
    ),
    works: [until((v) => v.C.commit === 20 && v.received('C').length < 10)],
    title: text('Your leader repairs logs quickly', '你的领导者能快速修复日志了'),
    success: text(
      'A few requests were enough to give $C all 20 entries.',
      '只用了几个请求，$C 就拿到了全部 20 个条目。',
    ),
  }),
  snapshot: exercise({
    setup: [
      ...electLeader,
      propose('A', 'abcdef'),
      untilAllCommitted(6),
      ask(
        snapshot,
        'The service on $A has run six commands. Make it take a snapshot.',
        '$A 上的服务执行了六条命令。让它生成快照。',
      ),
    ],
    fails: [until((v) => v.elapsedMs > 100 && v.A.log.length === 6)],
    problem: text(
      '$A ignores the snapshot, and keeps all six entries.',
      '$A 没有理会快照，六个条目全都还在。',
    ),
    works: [until((v) => v.A.base === 6)],
    title: text('Your log gets shorter', '你的日志变短了'),
    success: text(
      'One snapshot has replaced all six entries on $A.',
      '在 $A 上，一个快照取代了全部六个条目。',
    ),
  }),
  install: exercise({
    setup: missedSnapshot,
    fails: [afterHeartbeats((v) => hasReceived(v, 'C', 'Snapshot') && v.C.base === 0 && v.C.commit === 0)],
    problem: text(
      '$A sends its snapshot, but $C ignores it and stays behind.',
      '$A 发来了快照，$C 却没有理会，依然落后。',
    ),
    works: [until((v) => v.C.base === 3 && v.C.commit === 3)],
    title: text('You have written every step', '每一步你都写完了'),
    success: text('$C has caught up from the snapshot alone.', '$C 只靠快照就追上了进度。'),
  }),
};

/** The scenario that plays until an exam is passed. It only starts five servers. */
export const IDLE_SCENARIO: GuidedScenario = { servers: 5, instructions: [untilStarted] };

/** The scenario that plays after each passed exam, by exam name. The last exam leads to the finale instead. */
export const EXAM_SCENARIOS: Record<string, GuidedScenario> = {
  'exam-election': {
    servers: 5,
    instructions: [
      ...electLeader,
      ask(crash('A'), 'Your five servers have a leader. Crash it.', '你的五台服务器有了领导者。让它崩溃。'),
      untilLeader('B'),
      ask(crash('B'), '$B has taken over. Crash it too.', '$B 接任了。让它也崩溃。'),
      untilLeader('C'),
    ],
    title: text('Your cluster survives two crashes', '你的集群挺过了两次崩溃'),
    resultText: text(
      'Three of five are still a majority, and have elected $C.',
      '五台中的三台仍是多数派，它们选出了 $C。',
    ),
  },
  'exam-agreement': {
    servers: 5,
    instructions: [
      ...electLeader,
      propose('A', 'a'),
      untilAllCommitted(1),
      ask(
        isolate('A'),
        'All five have committed “a”. Cut off their leader.',
        '五台服务器都提交了“a”。隔离它们的领导者。',
      ),
      untilLeader('B'),
      propose('B', 'b'),
      untilCommitted('B', 2),
      ask(heal, 'The others have committed “b”. Let $A back in.', '其他服务器提交了“b”。让 $A 回来。'),
      untilAllLogsAre('ab'),
      untilAllCommitted(2),
    ],
    title: text('Your servers agree', '你的服务器达成了一致'),
    resultText: text(
      'The leader has changed, and all five have the same log.',
      '领导者换了，五份日志依然相同。',
    ),
  },
  'exam-persistence': {
    servers: 3,
    instructions: [
      ...powerCut,
      powerBack,
      untilLeader('A'),
      propose('A', 'c'),
      untilAllLogsAre('abc'),
      untilAllCommitted(3),
    ],
    title: text('Your cluster survives a power cut', '你的集群挺过了断电'),
    resultText: text(
      'It has kept “a” and “b”, and has gone on with “c”.',
      '它保住了“a”和“b”，又接着提交了“c”。',
    ),
  },
};

/**
 * The scenario that follows the last exam. Its texts avoid "your Raft", because visitors with a share link see them
 * too.
 */
export const FINALE_SCENARIO: GuidedScenario = {
  servers: 5,
  autoplay: true,
  instructions: [
    ...electLeader,
    propose('A', 'a'),
    untilAllCommitted(1),
    ask(
      crash('A'),
      'Five servers have agreed on the command “a”. Crash their leader.',
      '五台服务器就命令“a”达成了一致。让领导者崩溃。',
    ),
    untilLeader('B'),
    propose('B', 'b'),
    untilCommitted('B', 2),
    restart('A'),
    untilAllCommitted(2),
    ask(
      split,
      '$B has taken over, and has committed “b”. Leave it with only one follower.',
      '$B 接任并提交了“b”。把它和一个跟随者隔离出去。',
    ),
    { find: 'A', who: (n, v) => isLeader(n) && n !== v.B },
    propose('A', 'c'),
    untilCommitted('A', 3),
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
    untilLeader('A'),
    propose('A', 'd'),
    until((v) => v.all.every((n) => log(n) === 'abcd' && n.commit === 4)),
  ],
  title: text('Nothing was lost', '什么都没有丢'),
  resultText: text(
    'This Raft has survived a crash, a split network and a power cut. All five servers have all four commands.',
    '这个 Raft 挺过了崩溃、网络分区和断电。五台服务器都有全部四条命令。',
  ),
};
