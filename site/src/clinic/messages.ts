// The user interface texts of the bug clinic. The texts of the individual cases are in labs/clinic/cases.
import type { Lang } from '../base/lang.ts';

const en = {
  clinic: 'Bug clinic',
  intro:
    'Each of these 20 servers has one bug. Watch it fail, find out why, and repair it. The real grader then tests your fix. A case takes 5 to 10 minutes, and the first ones are the easiest.',
  terminal: 'The same cases work in the terminal:',
  case: (n: number) => `Case ${n} of 20`,
  solved: 'Solved',
  watch: 'Watch the run in the player. It stops at each event. The red button jumps to the failure.',
  which: 'Which property breaks?',
  holds: 'This property holds in this run.',
  moment: 'These events led to the failure. Which one shows the mistake? Choose one to see it in the player.',
  allowed: 'Raft allows this, or it only follows from the mistake. Look at the others.',
  repair: 'Repair the server',
  choose:
    'Try one of these changes, or write your own in the editor. Then test it. You see one function; the rest of the server is correct.',
  change: (n: number) => `Change ${n}`,
  write: 'Show the code',
  recall: 'Which change repairs this code?',
  rule: 'The rule',
  paper: (section: string) => `Raft paper, ${section}`,
  next: 'Next case',
  all: 'All cases',
  details: 'Details',
  recorded: 'Before your change',
  withFix: 'With your fix',
  watchBug: 'Watch the bug',
  watchFix: 'Watch your fix',
  loading: 'Loading the run…',
  failed: (why: string) => `The run could not be loaded. Reload the page to try again. (${why})`,
  test: 'Test the code',
  passes: 'You have repaired the server',
  stillFails: 'The test still fails',
  reset: 'Reset the code',
  noScript: 'The case needs JavaScript and WebAssembly.',
};

export type ClinicMessages = typeof en;

const zh: ClinicMessages = {
  clinic: '故障诊所',
  intro:
    '这里有 20 台服务器，每台都有一个错误。看它怎么出错，找出原因，再把它修好，然后由真正的评分器测试。每个病例需要 5 到 10 分钟，越靠前越容易。',
  terminal: '在终端里也可以做同样的病例：',
  case: (n) => `病例 ${n} / 20`,
  solved: '已完成',
  watch: '在播放器里看这次运行。每个事件都会停一下。红色按钮会带你到出错的时刻。',
  which: '哪条性质被破坏了？',
  holds: '在这次运行里，这条性质没有被破坏。',
  moment: '下面这些事件导致了失败。哪一个暴露了错误？选一个，就能在播放器里看到它。',
  allowed: '这是 Raft 允许的，或者只是那个错误的后果。再看看别的。',
  repair: '修好这台服务器',
  choose:
    '试试下面的一种改法，或者在编辑器里自己写，然后测试。你看到的是一个函数，服务器的其余部分都是正确的。',
  change: (n) => `改法 ${n}`,
  write: '查看代码',
  recall: '哪种改法能修好这段代码？',
  rule: '规则',
  paper: (section) => `Raft 论文 ${section}`,
  next: '下一个病例',
  all: '所有病例',
  details: '详情',
  recorded: '修改之前',
  withFix: '修复之后',
  watchBug: '看出错的运行',
  watchFix: '看修复后的运行',
  loading: '正在加载这次运行……',
  failed: (why) => `无法加载这次运行。请重新加载页面再试。（${why}）`,
  test: '测试代码',
  passes: '服务器修好了',
  stillFails: '测试还是失败',
  reset: '重置代码',
  noScript: '做病例需要 JavaScript 和 WebAssembly。',
};

export const clinicMessages = (lang: Lang): ClinicMessages => (lang === 'zh' ? zh : en);
