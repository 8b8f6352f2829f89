// The texts around the handouts and guides, in English and Chinese.
import type { Lang } from '../base/lang.ts';

const en = {
  manual: 'Manual',
  intro: 'The labs’ handouts, and the guides for students.',
  start: 'Get started',
  handouts: 'Handouts',
  debug: 'Find bugs',
  reference: 'Reference',
  others: 'The guides for instructors, lab authors and contributors are in the repository.',
  readHandout: 'Read the handout',
  openLab: 'Do this lab in the browser',
  contents: 'On this page',
  inEnglish: ' (English)',
  untranslated: 'This page is available only in English.',
};

const zh: typeof en = {
  manual: '手册',
  intro: '各个实验的说明，以及写给学生的指南。',
  start: '入门',
  handouts: '实验说明',
  debug: '查找错误',
  reference: '参考',
  others: '写给教师、实验作者和贡献者的指南在代码仓库里。',
  readHandout: '阅读实验说明',
  openLab: '在浏览器里做这个实验',
  contents: '本页内容',
  inEnglish: '（英文）',
  untranslated: '本页只有英文版。',
};

export const manualMessages = (lang: Lang): typeof en => (lang === 'zh' ? zh : en);
