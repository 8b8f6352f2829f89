// The texts that only the playground has, in English and Chinese. Those of its menus are in interactive/messages.ts.
import type { Lang } from '../base/lang.ts';

const en = {
  opening:
    'The cluster is starting. Crash its servers, cut their links, go back in time, and share what you found.',
  scenario: 'Scenario',
  free: 'Free play',
  runIsBack: 'Your earlier run is back.',
  laterRunIsBack: 'Your later run is back.',
  tryMouse: 'Click a server, or draw a line between servers.',
  tryTouch: 'Tap a server to crash it or cut it off.',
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
  tryMouse: '点击一台服务器，或在服务器之间画一条线。',
  tryTouch: '点一台服务器，让它崩溃或把它隔离。',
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
