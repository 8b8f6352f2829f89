// The user interface texts of the review page, in English and Chinese.
import type { Lang } from '../base/lang.ts';

const en = {
  review: 'Review',
  intro:
    'Questions and puzzles that you have solved come back after 1, 3, 7 and 21 days, because that is how they stay in your memory. After a mistake, a question starts over.',
  left: (n: number) => (n === 1 ? 'This is the last one.' : `${n} questions left`),
  none: 'There is nothing to review today.',
  begin: 'Solve a lesson’s tasks and questions first. They appear here one day later.',
  source: 'Look it up',
  next: 'Next',
  finished: (right: number, all: number) => `Done: ${right} of ${all} were right on the first try.`,
  more: (n: number) => `Continue: ${n} more`,
  loading: 'The review needs JavaScript.',
};

export type ReviewMessages = typeof en;

const zh: ReviewMessages = {
  review: '复习',
  intro: '你做对的问题和谜题，会在 1、3、7 和 21 天后再次出现，这样才记得牢。答错的话，就从头开始。',
  left: (n) => (n === 1 ? '最后一题。' : `还剩 ${n} 题`),
  none: '今天没有要复习的。',
  begin: '请先完成课程里的任务和问题。一天之后，它们会出现在这里。',
  source: '回去看看',
  next: '下一题',
  finished: (right, all) => `完成了：${all} 题中有 ${right} 题一次答对。`,
  more: (n) => `继续：还有 ${n} 题`,
  loading: '复习需要 JavaScript。',
};

export const reviewMessages = (lang: Lang): ReviewMessages => (lang === 'zh' ? zh : en);
