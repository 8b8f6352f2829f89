// The texts that only the playground has, in English and Chinese. Those of its menus are in interactive/messages.ts.
import type { Lang } from '../base/lang.ts';

const en = {
  opening:
    'The cluster is starting. Crash its servers, cut their links, go back in time, and share what you found.',
  scenario: 'Scenario',
  free: 'Free play',
  runIsBack: 'Your earlier run is back.',
  laterRunIsBack: 'Your later run is back.',
  tryMouse: 'Click a server, or draw a line between servers. To begin, cut off the leader S0.',
  tryTouch: 'Tap a server to see its actions. To begin, cut off the leader S0.',
  /** The sentence for each Hint of hints.ts. */
  hints: {
    writeToOld: (old: string) =>
      `${old} is cut off from the majority, but still leads. Select ${old}, and propose a command.`,
    awaitElection: (old: string) =>
      `${old} can’t commit its entry. Let the cluster run until the majority elects a leader.`,
    writeToNew: (old: string, leader: string) =>
      `Select the new leader ${leader}, and propose a command that will replace ${old}’s entry.`,
    awaitCommit: (_: string, leader: string) => `Let the cluster run until ${leader} commits its entry.`,
    heal: (old: string, leader: string) =>
      `${leader} has committed its entry. Heal the links, and watch ${old}’s log.`,
    awaitReplacement: (old: string, leader: string) =>
      `Let the cluster run until ${leader} replaces ${old}’s uncommitted entry.`,
  },
  newCluster: 'New cluster',
  close: 'Close',
  servers: 'Servers',
  clients: 'Clients',
  seed: 'Seed',
  share: 'Copy link',
  shared: 'The link is in the clipboard and in the address bar.',
  sharedBar: 'The link is in the address bar.',
  sharedShort: (copied: boolean, until: Date) =>
    `The short link is ${copied ? 'in the clipboard and ' : ''}here. It is valid until ${until.toLocaleDateString('en', { dateStyle: 'long' })}. The link in the address bar never expires.`,
  fromLink: 'This run came from a link and replays exactly.',
  differs:
    'This link was made by another version of raftlab: the run may differ from the one that was shared.',
  differsHash:
    'This run differs from the one that was shared: the link was made by another version, or it was changed.',
  brokenLink: 'This link is damaged or incomplete. Here is a new cluster instead; ask for the link again.',
  goneLink:
    'This short link has expired, so here is a new cluster. Ask for the long link, which never expires.',
  offlineLink: 'This short link could not be loaded, so here is a new cluster. Reload the page to try again.',
  newerLink:
    'This link was made by a newer version of raftlab, so here is a new cluster. Reload the page to update.',
};

export type PlaygroundMessages = typeof en;

const zh: PlaygroundMessages = {
  opening: '集群正在启动。你可以让服务器崩溃、断开链路、回到过去，并分享你的发现。',
  scenario: '场景',
  free: '自由操作',
  runIsBack: '已回到之前的运行。',
  laterRunIsBack: '已回到之后的运行。',
  tryMouse: '点击一台服务器，或在服务器之间画一条线。先试试隔离领导者 S0。',
  tryTouch: '点一台服务器，查看它的操作。先试试隔离领导者 S0。',
  hints: {
    writeToOld: (old) => `${old} 已与多数派隔离，但仍是领导者。选中 ${old}，向它提议一条命令。`,
    awaitElection: (old) => `${old} 的条目无法提交。让集群继续运行，直到多数派选出领导者。`,
    writeToNew: (old, leader) => `选中新领导者 ${leader}，向它提议一条命令。这条命令会覆盖 ${old} 的条目。`,
    awaitCommit: (_, leader) => `让集群继续运行，直到 ${leader} 提交这个条目。`,
    heal: (old, leader) => `${leader} 的条目已提交。恢复链路，然后观察 ${old} 的日志。`,
    awaitReplacement: (old, leader) => `让集群继续运行，直到 ${old} 未提交的条目被 ${leader} 覆盖。`,
  },
  newCluster: '新集群',
  close: '关闭',
  servers: '服务器',
  clients: '客户端',
  seed: '种子',
  share: '复制链接',
  shared: '链接已在剪贴板和地址栏中。',
  sharedBar: '链接已在地址栏中。',
  sharedShort: (copied: boolean, until: Date) =>
    `短链接${copied ? '已在剪贴板中，也' : ''}在这里，有效期至 ${until.toLocaleDateString('zh-CN', { dateStyle: 'long' })}；地址栏中的链接长期有效。`,
  fromLink: '这次运行来自链接，并且完全重现。',
  differs: '这个链接由另一个版本的 raftlab 生成：运行可能与分享时不同。',
  differsHash: '这次运行与分享时不同：链接由另一个版本生成，或者被改动过。',
  brokenLink: '这个链接已损坏或不完整。这里先给你一个新集群；请重新索取链接。',
  goneLink: '这个短链接已过期。这里先给你一个新集群；请索取长期有效的长链接。',
  offlineLink: '无法加载这个短链接。这里先给你一个新集群；请重新加载页面再试。',
  newerLink: '这个链接由更新版本的 raftlab 生成。请重新加载页面以获得最新版本；这里先给你一个新集群。',
};

export const playgroundMessages = (lang: Lang): PlaygroundMessages => (lang === 'zh' ? zh : en);
