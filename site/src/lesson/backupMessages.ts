// The texts about backups, in English and Chinese.
import type { Lang } from '../base/lang.ts';

const en = {
  keptHere:
    'Your progress and code are stored only in this browser. Browsers may delete a website’s data: Safari does after seven days without a visit. A backup is one file with your progress and your code from the steps, exams, labs and clinic. It opens in any browser.',
  offer: 'Only this browser has your progress and code.',
  save: 'Save a backup',
  open: 'Open a backup',
  incomplete: 'The browser’s storage could not be read, so this backup may lack your work from other pages.',
  imported: (n: number): string =>
    n === 0
      ? 'The file was imported. It contains no new progress.'
      : `The file was imported. Newly completed: ${n}.`,
  savedOn: (date: string) => `It was saved on ${date}.`,
  mayBeOlder: 'The backup’s code may be older than the code in this browser.',
  dates: (scope: string, inBackup: string, inBrowser: string) =>
    `${scope.replace(/^labs$/, 'Labs').replace('clinic/', 'Bug clinic, case ')}\nIn the backup: ${inBackup}\nIn this browser: ${inBrowser}`,
  noDate: 'date unknown',
  replaceOrKeep:
    'Replace this browser’s code? It stays under “Versions”. If you cancel, you keep it, and only the rest of the backup is added.',
  keptOwn: 'You kept this browser’s code.',
  withCode: 'Its code is now your current code.',
  draftsStay: 'Any other drafts are in the steps’ menu ⋯.',
  replaced: 'The code that it replaced is under “Versions” in the labs and the clinic.',
  resume: 'Continue where you stopped',
  notStored: (name: string) =>
    `Only part of ${name} was imported, because the browser’s storage is full or blocked. Nothing was lost. Keep the file, and try again later.`,
  foreign: (name: string) =>
    `${name} is not a raftlab backup. Choose a file created with “Save a backup”. Nothing was changed.`,
  newer: (name: string) =>
    `${name} was made by a newer version of raftlab. Reload the page and try again. Nothing was changed.`,
  damaged: (name: string) =>
    `${name} is damaged. Save it again in the original browser. Nothing was changed.`,
  unreadable: (name: string) => `${name} could not be read. Nothing was changed.`,
};

const zh: typeof en = {
  keptHere:
    '你的进度和代码只保存在这个浏览器里。浏览器可能会删除网页存储的数据：Safari 在七天没有访问后就会删除。备份是一个文件，包含你的进度，以及你在分步练习、测验、实验和故障诊所里写的代码，可以在任何浏览器里打开。',
  offer: '你的进度和代码只保存在这个浏览器里。',
  save: '保存备份',
  open: '打开备份',
  incomplete: '无法读取浏览器的存储，所以这份备份可能缺少你在其他页面的进度和代码。',
  imported: (n) => (n === 0 ? '文件已导入，其中没有新的进度。' : `文件已导入，新增 ${n} 项。`),
  savedOn: (date) => `它保存于 ${date}。`,
  mayBeOlder: '备份里的代码可能比这个浏览器里的旧。',
  dates: (scope, inBackup, inBrowser) =>
    `${scope.replace(/^labs$/, '实验').replace('clinic/', '故障诊所，病例 ')}\n备份里：${inBackup}\n这个浏览器里：${inBrowser}`,
  noDate: '日期不详',
  replaceOrKeep: '要替换这个浏览器里的代码吗？它会留在“版本”里。如果取消，就保留它，只导入备份的其余内容。',
  keptOwn: '已保留这个浏览器里的代码。',
  withCode: '其中的代码已成为你的当前代码。',
  draftsStay: '其他草稿在分步练习的菜单 ⋯ 里。',
  replaced: '被替换的代码在实验和故障诊所的“版本”里。',
  resume: '从上次停下的地方继续',
  notStored: (name) =>
    `浏览器的存储已满或被禁用，${name} 只导入了一部分。没有丢失任何内容。请保留这个文件，稍后再试。`,
  foreign: (name) => `${name} 不是 raftlab 的备份。请选择用“保存备份”得到的文件。没有改动任何内容。`,
  newer: (name) => `${name} 由更新版本的 raftlab 生成。请重新加载页面再试。没有改动任何内容。`,
  damaged: (name) => `${name} 已损坏。请在原来的浏览器里重新保存。没有改动任何内容。`,
  unreadable: (name) => `无法读取 ${name}。没有改动任何内容。`,
};

export const backupMessages = (lang: Lang): typeof en => (lang === 'zh' ? zh : en);
