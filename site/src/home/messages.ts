// The texts of the route through the site.
import type { Lang } from '../base/lang.ts';

const en = {
  lesson: (n: number) => `Lesson ${n}`,
  step: (n: number) => `Step ${n}`,
  lessons: (from: number, to: number) => `Lessons ${from}–${to}`,
  steps: (from: number, to: number) => `Steps ${from}–${to}`,
  exam: 'Exam',
  lab: 'Lab',
  chapter: (n: number) => `Chapter ${n}`,
  count: (done: number, all: number) => `${done} of ${all}`,
  here: 'You are here',
  start: 'Crash your first leader',
  go: (label: string) => `Continue: ${label}`,
  left: (n: number, all: number) => `, ${n} of ${all} tasks and questions to go`,
  end: 'Continue with the labs',
  write: 'Code it',
  inCode: 'This lesson in code:',
  offer: 'Now build it yourself',
  offerText:
    'You have watched servers elect a leader. Write that election in Go, a few lines at a time, right here in the browser. You can read the other lessons whenever you need them.',
  firstStep: (title: string) => `Start step 1: ${title}`,
};

const zh: typeof en = {
  lesson: (n) => `第 ${n} 课`,
  step: (n) => `第 ${n} 步`,
  lessons: (from, to) => `第 ${from}–${to} 课`,
  steps: (from, to) => `第 ${from}–${to} 步`,
  exam: '测验',
  lab: '实验',
  chapter: (n) => `第 ${n} 章`,
  count: (done, all) => `${done}/${all}`,
  here: '你在这里',
  start: '让你的第一个领导者崩溃',
  go: (label) => `继续：${label}`,
  left: (n, all) => `，还剩 ${n}/${all} 个任务和问题`,
  end: '继续做实验',
  write: '写代码',
  inCode: '本课对应的代码：',
  offer: '现在自己动手写',
  offerText:
    '你已经看过服务器怎样选出领导者。接下来就在浏览器里用 Go 把选举写出来，每次只写几行。其他课程可以等用到时再看。',
  firstStep: (title) => `开始第 1 步：${title}`,
};

export const routeMessages = (lang: Lang): typeof en => (lang === 'zh' ? zh : en);
