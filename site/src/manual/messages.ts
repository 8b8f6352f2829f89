// The texts around the handouts and guides, in English and Chinese.
import type { Lang } from '../base/lang.ts';

const en = {
  manual: 'Manual',
  intro: 'The labs’ handouts, and the guides for students and teachers.',
  /** The titles of the topics, by their heading in the index, docs/README.md. In English, the heading is the title. */
  topics: {} as Record<string, string>,
  others: 'The measurements, and the guides for lab authors and contributors, are in the repository.',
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
  topics: {
    Students: '学生',
    'Reference for students': '学生参考',
    Learners: '自学者',
    Instructors: '教师',
    'Reference for instructors': '教师参考',
    'Automate and host': '自动评分与部署',
    'The labs': '实验说明',
    "The labs of MIT's course": 'MIT 课程的实验',
  },
  others: '测量结果，以及写给实验作者和贡献者的指南，都在代码仓库里。',
  openLab: '在浏览器里做这个实验',
  contents: '本页内容',
  copy: '复制到剪贴板',
  copied: '已复制！',
  inEnglish: '（英文）',
  untranslated: '本页只有英文版。',
};

export const manualMessages = (lang: Lang): typeof en => (lang === 'zh' ? zh : en);
