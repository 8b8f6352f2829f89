// The texts around the article "Raft in 30 minutes", in English and Chinese. Its own text is in labs/lessons/short.
import type { Lang } from '../base/lang.ts';

const en = {
  contents: 'Contents',
  figure: (title: string) => `Live figure: ${title}`,
  play: 'Play',
  pause: 'Pause',
  again: 'Replay',
  back: 'Back',
  next: 'Next',
  resume: 'Back to the story',
  interfere: 'It’s live. Select a server to interfere.',
  noScript: 'The live figures need JavaScript. Without it, you see how each of them ends.',
  rule: 'Rule',
  on: 'On',
  off: 'Off',
  whileOn: 'Why is this rule needed? Turn it off, and watch the same story again.',
  whileOff: 'The same things happen to the servers, but now they ignore the rule.',
  findOut: 'Find out',
  undoTask: 'Undo',
  beforeTask: 'Make a guess first.',
  duringTask: 'The answer comes after the last step.',
  /** A question that the article leaves open, for each lesson from which it takes a figure. */
  questions: {
    '01-one-decider': 'Why not simply give the master a spare?',
    '02-split-brain': 'Would a longer timeout prevent split brain?',
    '03-majority': 'Why is exactly half of the servers not enough?',
    '04-replicated-log': 'Why doesn’t a restarted server run its log at once?',
    '06-terms-and-elections': 'Why does Raft have a leader at all?',
    '09-old-leader': 'What does a cut-off follower with a high term do to the leader?',
    '10-divergence': 'Why does the last term count before the length of a log?',
  } as Record<string, string>,
  yourCode: 'Your four lines go here.',
};

const zh: typeof en = {
  contents: '目录',
  figure: (title) => `交互图：${title}`,
  play: '播放',
  pause: '暂停',
  again: '重播',
  back: '上一步',
  next: '下一步',
  resume: '回到讲解',
  interfere: '点击服务器，随时可以插手。',
  noScript: '交互图需要 JavaScript。没有它，你看到的是每幅图的结局。',
  rule: '规则',
  on: '开',
  off: '关',
  whileOn: '为什么需要它？关掉它，再看一遍同样的故事。',
  whileOff: '经过完全一样，只是它们不再遵守这条规则。',
  findOut: '揭晓',
  undoTask: '还原',
  beforeTask: '先猜一猜。',
  duringTask: '答案在最后一步之后。',
  questions: {
    '01-one-decider': '给主节点配一台备用机不就行了吗？',
    '02-split-brain': '把超时设得更长，能避免脑裂吗？',
    '03-majority': '为什么正好一半的服务器还不够？',
    '04-replicated-log': '服务器重启后，为什么不马上执行日志？',
    '06-terms-and-elections': 'Raft 为什么非要有领导者？',
    '09-old-leader': '被隔离的跟随者带着高任期回来，领导者会怎样？',
    '10-divergence': '比较日志时，为什么先看最后的任期，再看长度？',
  },
  yourCode: '你的四行代码写在这里。',
};

export const articleMessages = (lang: Lang): typeof en => (lang === 'zh' ? zh : en);
