// The texts about a check's two stages, and about the drawing of a wrong log.

import type { Lang } from '../base/lang.ts';

const en = {
  checkingEarlier: (n: number) => `Checking that the steps before step ${n} still work…`,
  leavingSoon: 'The lesson opens as soon as that is done.',
  ownTestFails: (n: number) => `A test of step ${n} fails`,
  failedLate: (n: number) => `Step ${n} isn’t finished after all`,
  brokenLate: (n: number) => `Step ${n} has passed, but not with your latest code`,
  earlierTestFails: 'Its own tests passed, but a test of an earlier step fails.',
  checkAgain: (n: number) => `Go back to step ${n}`,

  logCaption: 'The entries of rf.log[1:], without the placeholder rf.log[0]. Each box shows an entry’s term.',
  index: 'Index',
  rows: { before: 'Before', expected: 'Expected', found: 'Yours' },
  term: (term: number) => `term ${term}`,
  noEntry: 'no entry',
  discarded: 'discarded',
  wrong: ', wrong',
  moreEntries: (n: number) => `${n} more`,
};

const zh: typeof en = {
  checkingEarlier: (n) => `正在检查第 ${n} 步之前的步骤是否仍然正确…`,
  leavingSoon: '检查结束后会立即打开课程。',
  ownTestFails: (n) => `第 ${n} 步有一个测试没有通过`,
  failedLate: (n) => `第 ${n} 步其实还没有完成`,
  brokenLate: (n) => `第 ${n} 步曾经通过，但你最新的代码没有通过`,
  earlierTestFails: '这一步自己的测试通过了，但前面步骤有一个测试没有通过。',
  checkAgain: (n) => `回到第 ${n} 步`,

  logCaption: 'rf.log[1:] 中的条目，不含占位条目 rf.log[0]。方框里的数字是条目的任期。',
  index: '索引',
  rows: { before: '之前', expected: '应为', found: '你的结果' },
  term: (term) => `任期 ${term}`,
  noEntry: '没有条目',
  discarded: '已丢弃',
  wrong: '，有误',
  moreEntries: (n) => `还有 ${n} 个`,
};

export const checkMessages = (lang: Lang): typeof en => (lang === 'zh' ? zh : en);
