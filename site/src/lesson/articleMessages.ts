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
  practise: (lesson: string) => `More tasks in the lesson “${lesson}”`,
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
  practise: (lesson) => `更多任务见课程《${lesson}》`,
  yourCode: '你的四行代码写在这里。',
};

export const articleMessages = (lang: Lang): typeof en => (lang === 'zh' ? zh : en);
