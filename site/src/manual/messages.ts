// The texts around the handouts and guides, in English and Chinese.
import type { Lang } from '../base/lang.ts';

const en = {
  manual: 'Manual',
  intro: 'The labs’ handouts, and the guides for students and teachers.',
  start: 'Get started',
  handouts: 'Handouts',
  mit: 'MIT’s course',
  debug: 'Find bugs',
  reference: 'Reference',
  teach: 'Teach a class',
  operate: 'Automate and host',
  others: 'The guides for lab authors and contributors are in the repository.',
  openLab: 'Do this lab in the browser',
  contents: 'On this page',
  copy: 'Copy to clipboard',
  copied: 'Copied!',
  inEnglish: ' (English)',
  untranslated: 'This page is available only in English.',
};

const zh: typeof en = {
  manual: '手册',
  intro: '各个实验的说明，以及写给学生和教师的指南。',
  start: '入门',
  handouts: '实验说明',
  mit: 'MIT 的课程',
  debug: '查找错误',
  reference: '参考',
  teach: '教学',
  operate: '自动评分与部署',
  others: '写给实验作者和贡献者的指南在代码仓库里。',
  openLab: '在浏览器里做这个实验',
  contents: '本页内容',
  copy: '复制到剪贴板',
  copied: '已复制！',
  inEnglish: '（英文）',
  untranslated: '本页只有英文版。',
};

export const manualMessages = (lang: Lang): typeof en => (lang === 'zh' ? zh : en);
