// The texts about backups, in English and Chinese.
import type { Lang } from '../base/lang.ts';

const en = {
  keptHere:
    'Your progress and code are stored only in this browser. Browsers may delete a website’s data: Safari does after seven days without a visit. A backup is one file with your progress and your code from the steps, exams, labs and clinic. It opens in any browser.',
  offer: 'Only this browser has your progress and code.',
  save: 'Save a backup',
  open: 'Open a backup',
  incomplete: 'The browser’s storage could not be read, so this backup may lack your work from other pages.',
  newProgress: 'The file was imported, and its progress was added to yours.',
  noNewProgress: 'The file was imported. It contains no new progress.',
  savedOn: (date: string) => `The backup is from ${date}.`,
  scope: (scope: string) => scope.replace(/^labs$/, 'Labs').replace(/^clinic\/0*(\d+).*/, 'Clinic case $1'),
  lastEdit: (name: string, date: string) => `${name} (last edit in this browser: ${date})`,
  noDate: 'date unknown',
  replaceOrKeep: (date: string, edits: string) =>
    `Replace your code with the backup’s (saved: ${date})? They differ in:\n\n${edits}\n\nOK: use the backup’s code. Yours moves to “Versions”.\nCancel: keep your code and settings, and import only the rest.`,
  keptOwn: (names: string[]) =>
    `You kept this browser’s code and settings. Not imported: ${names.join(', ')}.`,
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
  newProgress: '文件已导入，其中的进度已与你的合并。',
  noNewProgress: '文件已导入，其中没有新的进度。',
  savedOn: (date) => `这份备份保存于 ${date}。`,
  scope: (scope) => scope.replace(/^labs$/, '实验').replace(/^clinic\/0*(\d+).*/, '故障诊所病例 $1'),
  lastEdit: (name, date) => `${name}（在这个浏览器里的最后修改：${date}）`,
  noDate: '日期不详',
  replaceOrKeep: (date, edits) =>
    `要用备份（保存时间：${date}）里的代码替换你的代码吗？两者在这些地方不同：\n\n${edits}\n\n确定：改用备份里的代码，你的代码移到“版本”里。\n取消：保留你的代码和设置，只导入其余内容。`,
  keptOwn: (names) => `已保留这个浏览器里的代码和设置。未导入：${names.join('、')}。`,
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
