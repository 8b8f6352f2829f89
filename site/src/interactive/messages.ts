// The texts of InteractivePlayer and its menus, and those about starting a cluster. The functions at the end turn an
// action, which is a line such as "propose S0 1 x", into readable text.

import type { Lang } from '../base/lang.ts';
import { SETTING_MESSAGES, settingText } from '../player/settingMessages.ts';

const en = {
  loading: 'Starting the cluster…',
  noWasm:
    'This browser does not run WebAssembly, or it is switched off. You can read the text, but the cluster cannot run.',
  failed: (why: string) =>
    `The cluster could not be started (${why}). Check the connection and reload the page.`,
  panicked: 'The simulation has stopped because of a bug in raftlab. Your run up to this point is kept.',
  undoLast: 'Undo the last action',
  reset: 'Reset the run',
  /** The sentence for each Refusal of refusals.ts. */
  refusals: {
    noSuchServer: 'There is no such server now.',
    messageGone: 'This message is not in flight right now.',
    clientBusy: 'This client is still waiting for its last answer.',
    slowHeartbeat: 'The heartbeat must be shorter than the election timeout.',
    badSetting: 'This setting can’t have that value.',
    badText: 'The text is too long, or contains a control character.',
    runFull: 'This run has too many actions. Start a new cluster.',
    unsupported: 'This cluster can’t do that.',
    noTimer: 'This server has no election timer running.',
    linksUnchanged: 'The links already are that way.',
    badCount: 'The count must be a whole number from 1 to 1000.',
    badDelay: 'The delay must be a whole number from 0 to 10000.',
    badPause: 'The pause must be a whole number from 1 to 1000000.',
    badKey: 'The key must be one word.',
    emptyValue: 'Type a value first.',
  },
  partlyAccepted: (accepted: number, all: number, why: string) =>
    `After ${accepted} of ${all} commands, ${why}`,
  crashedFirst: (server: string) => `${server} stopped before it answered`,
  message: (text: string) => `Message ${text}`,
  crash: 'Crash',
  crashAfter: 'Crash at a specific point…',
  crashPoints: {
    'before save': 'just before its next write to disk',
    save: 'right after its next write to disk',
    'before send': 'just before its next message',
    send: 'right after its next message',
    'before apply': 'just before it applies an entry',
    apply: 'right after it has applied an entry',
  },
  restart: 'Restart',
  timeOut: 'Time out',
  isolate: 'Cut off',
  muffle: 'Cut outgoing',
  deafen: 'Cut incoming',
  heal: 'Heal its links',
  propose: 'Propose',
  value: 'Value',
  times: 'times',
  drop: 'Drop',
  delay: 'Delay',
  duplicate: 'Duplicate',
  operations: {
    put: 'put',
    get: 'get',
    lock: 'lock',
    unlock: 'unlock',
    job: 'job',
    read: 'read',
    request: 'request',
  } as Record<string, string>,
  key: 'Key',
  askFirst: 'ask',
  askAsKnown: 'automatic',
  work: 'Send requests',
  rest: 'Stop',
  everyMs: 'pause, ms',
  waits: (op: string) => `waits for the answer to: ${op}`,
  network: 'Network',
  healAll: 'Heal all links',
  split: 'Divide',
  splitHelp: 'On one side:',
  divideNetwork: 'Divide the network',
  cut: 'Cut',
  healOne: 'Heal',
  from: 'from',
  to: 'to',
  undo: 'Undo',
  undone: (line: string) => `Undone: ${line}`,
  redo: 'Redo',
  redone: (line: string) => `Redone: ${line}`,
  done: (line: string) => `Done: ${line}`,
  /** The display text for the first word of an action. The Go package internal/sim/action lists all actions. */
  verbs: {
    restart: 'restart',
    cut: 'cut',
    heal: 'heal',
    partition: 'divide',
    healAll: 'heal all links',
    dropMessage: 'drop message',
    delayMessage: 'delay message',
    duplicateMessage: 'duplicate message',
    drop: 'drop',
    delay: 'delay',
    duplicate: 'duplicate',
    wait: 'wait',
  } as Record<string, string>,
  /** The actions whose word order differs between the languages. */
  phrases: {
    crash: (server: string, when: string) => `crash ${server}${when && `, ${when}`}`,
    timeOut: (server: string) => `time out ${server}`,
    propose: (server: string, command: string) => `propose ${command} to ${server}`,
    client: (client: string, operation: string) => `${client}: ${operation}`,
    work: (client: string, ms: string) => `${client} sends requests, with pauses of ${ms} ms`,
    set: (setting: string) => setting,
    test: (line: string) => line,
    rest: (client: string) => `${client} stops sending requests`,
  },
  words: { all: 'all' } as Record<string, string>,
  /** Descriptions of the roles that a lesson's actions can use instead of server names, as in "crash leader". */
  roles: {
    leader: 'the leader',
    oldLeader: 'the old leader',
    follower: 'a follower',
    down: 'a crashed server',
  } as Record<string, string>,
  forks: 'You are in the past. An action here replaces the rest of the run. Undo restores it.',
  settings: 'Settings',
  ...SETTING_MESSAGES.en,
  least: 'min',
  most: 'max',
  properties: 'Monitored properties',
  holds: 'holds',
  broke: (ms: string) => `broke at ${ms} ms`,
  tools: 'More about this cluster',
  more: 'More actions',
  history: 'Your actions',
  nothingDone: 'Nothing yet.',
};

export type InteractiveMessages = typeof en;

const zh: InteractiveMessages = {
  loading: '正在启动集群……',
  noWasm: '这个浏览器不支持 WebAssembly，或者已被关闭。文字可以阅读，但无法显示运行中的集群。',
  failed: (why) => `集群无法启动（${why}）。请检查网络连接，然后重新加载页面。`,
  panicked: 'raftlab 自身出错，模拟已停止。此前的运行记录仍然保留。',
  undoLast: '撤销上一步操作',
  reset: '重置运行',
  refusals: {
    noSuchServer: '目前没有这样的服务器。',
    messageGone: '这条消息此刻不在途中。',
    clientBusy: '这个客户端还在等待上一个回复。',
    slowHeartbeat: '心跳间隔必须短于选举超时。',
    badSetting: '这项设置不能取这个值。',
    badText: '文字太长，或者含有控制字符。',
    runFull: '这次运行的操作太多了，请新建一个集群。',
    unsupported: '这个集群无法执行这个操作。',
    noTimer: '这台服务器的选举计时器没有在运行。',
    linksUnchanged: '这些链路本来就是这样。',
    badCount: '次数必须是 1 到 1000 的整数。',
    badDelay: '延迟必须是 0 到 10000 的整数。',
    badPause: '间隔必须是 1 到 1000000 的整数。',
    badKey: '键不能为空，也不能含有空格。',
    emptyValue: '请先输入一个值。',
  },
  partlyAccepted: (accepted, all, why) => `${all} 条命令只接受了 ${accepted} 条：${why}`,
  crashedFirst: (server) => `${server} 还没回复就停止了`,
  message: (text) => `消息 ${text}`,
  crash: '崩溃',
  crashAfter: '在指定时机崩溃……',
  crashPoints: {
    'before save': '下一次写磁盘之前',
    save: '下一次写磁盘之后',
    'before send': '下一次发送消息之前',
    send: '下一次发送消息之后',
    'before apply': '应用条目之前',
    apply: '应用条目之后',
  },
  restart: '重启',
  timeOut: '超时',
  isolate: '隔离',
  muffle: '切断发出方向',
  deafen: '切断接收方向',
  heal: '恢复它的链路',
  propose: '提议',
  value: '值',
  times: '次',
  drop: '丢弃',
  delay: '延迟',
  duplicate: '复制',
  operations: {
    put: 'put',
    get: 'get',
    lock: '加锁',
    unlock: '解锁',
    job: '作业',
    read: '读取',
    request: '请求',
  },
  key: '键',
  askFirst: '先问',
  askAsKnown: '自动选择',
  work: '让它自己操作',
  rest: '让它停下',
  everyMs: '间隔毫秒',
  waits: (op) => `正在等待回复：${op}`,
  network: '网络',
  healAll: '恢复所有链路',
  split: '分区',
  splitHelp: '在一边：',
  divideNetwork: '切断网络',
  cut: '切断',
  healOne: '恢复',
  from: '从',
  to: '到',
  undo: '撤销',
  undone: (line) => `已撤销：${line}`,
  redo: '重做',
  redone: (line) => `已重做：${line}`,
  done: (line) => `已${line}`,
  verbs: {
    restart: '重启',
    cut: '切断',
    heal: '恢复',
    partition: '把网络分成',
    healAll: '恢复所有链路',
    dropMessage: '丢弃消息',
    delayMessage: '延迟消息',
    duplicateMessage: '复制消息',
    drop: '丢弃',
    delay: '延迟',
    duplicate: '复制',
    wait: '等待',
  },
  phrases: {
    crash: (server, when) => `让 ${server} ${when && `在${when}`}崩溃`,
    timeOut: (server) => `让 ${server} 超时`,
    propose: (server, command) => `向 ${server} 提议命令 ${command}`,
    client: (client, operation) => `让 ${client} 请求 ${operation}`,
    work: (client, ms) => `让 ${client} 每隔 ${ms} 毫秒发送请求`,
    set: (setting) => `设置“${setting}”`,
    test: (line) => `执行 ${line}`,
    rest: (client) => `让 ${client} 停止发送请求`,
  },
  words: { all: '所有服务器' },
  roles: { leader: '领导者', oldLeader: '旧领导者', follower: '一个跟随者', down: '一台已崩溃的服务器' },
  forks: '你正在查看过去。在这里操作会替换之后的运行，撤销即可恢复。',
  settings: '设置',
  ...SETTING_MESSAGES.zh,
  least: '最小',
  most: '最大',
  properties: '正在监视的性质',
  holds: '成立',
  broke: (ms) => `在 ${ms} 毫秒被破坏`,
  tools: '更多集群操作',
  more: '更多操作',
  history: '做过的操作',
  nothingDone: '还没有。',
};

export function interactiveMessages(lang: Lang): InteractiveMessages {
  return lang === 'zh' ? zh : en;
}

/** Describes an action in the user's language. For example, "propose S0 1 x" becomes "Propose x to S0". */
export function actionText(m: InteractiveMessages, line: string): string {
  // A line that starts with "c." is Starlark code from a test, and is quoted unchanged.
  if (line.startsWith('c.')) return m.phrases.test(line);
  const text = describeAction(m, line);
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Returns the label for an action in a node's menu. Common actions omit the node's name, as in "Propose x". */
export function actionButtonText(m: InteractiveMessages, line: string): string {
  const [verb, , ...rest] = line.split(' ');
  if (verb === 'timeOut') return m.timeOut;
  if (verb === 'propose')
    return `${m.propose} ${rest.slice(1).join(' ')}${rest[0] === '1' ? '' : ` ×${rest[0]}`}`;
  if (verb === 'client') {
    const [op, server = '-', ...args] = rest;
    const text = [op, ...args].join(' ');
    return server === '-' ? text : `${text} → ${m.roles[server.replace(/\d+$/, '')] ?? server}`;
  }
  return actionText(m, line);
}

/** Like actionText, but also translates roles. For example, "crash follower1" becomes "Crash a follower". */
export function actionTextWithRoles(m: InteractiveMessages, line: string): string {
  return actionText(m, line).replace(
    /\b(leader|oldLeader|follower|down)\d*\b/g,
    (role, kind: string) => m.roles[kind] ?? role,
  );
}

function describeAction(m: InteractiveMessages, line: string): string {
  // Isolating or reconnecting a server takes one line per direction. Describe those lines as a single action.
  const [, linkVerb, node] = /^(cut|heal) (\S+) all\n/.exec(line) ?? [];
  if (linkVerb) return `${linkVerb === 'cut' ? m.isolate : m.healOne} ${node}`;

  const [verb = '', ...rest] = line.split(' ');
  const [subject = ''] = rest;
  const translate = (w: string): string => m.words[w] ?? w;
  switch (verb) {
    case 'timeOut':
      return m.phrases.timeOut(subject);
    case 'work':
      return rest[1] === '0' ? m.phrases.rest(subject) : m.phrases.work(subject, rest[1] ?? '');
    case 'client':
      return m.phrases.client(subject, [rest[1], ...rest.slice(3)].join(' '));
    case 'set':
      return m.phrases.set(settingText(m, line));
    case 'cut':
    case 'heal':
      return `${m.verbs[verb]} ${translate(rest[0] ?? '')} → ${translate(rest[1] ?? '')}`;
    case 'partition':
      // A partition may be given by roles, as in "leader/rest". There are then no server names to list.
      if (/leader|rest/.test(line)) return m.divideNetwork;
      return `${m.verbs[verb]} ${(rest[0] ?? '').split('/').join(' | ')}`;
    case 'crash': {
      const point = rest.slice(1).join(' ') as keyof InteractiveMessages['crashPoints'];
      return m.phrases.crash(subject, m.crashPoints[point] ?? point);
    }
    case 'delayMessage':
    case 'duplicateMessage':
      return `${m.verbs[verb]} ${rest[0]}, ${rest[1]} ${m.ms}`;
    case 'propose':
      return m.phrases.propose(subject, `${rest.slice(2).join(' ')}${rest[1] === '1' ? '' : ` ×${rest[1]}`}`);
    default:
      return [m.verbs[verb] ?? verb, ...rest.filter((w) => w !== '-').map(translate)].join(' ');
  }
}
