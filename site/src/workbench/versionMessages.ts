// The texts about versions of the learner's code, in English and Chinese.
import type { Lang } from '../base/lang.ts';
import type { Reason } from '../storage/versions.ts';

const en = {
  versions: 'Versions',
  close: 'Close',
  loading: 'Loading…',
  none: 'There are no versions yet. One is saved whenever you run the tests, and before your code is replaced.',
  unreadable: 'The versions could not be read. The browser’s storage is blocked, or was cleared.',
  reasons: {
    run: 'Test run',
    unsaved: 'Edits that could not be saved',
    import: 'Before an import',
    reset: 'Before starting over',
    restore: 'Before a restore',
    remove: 'Before removing a file',
    edit: 'Before a rename or a fix',
    otherTab: 'Before another tab’s edits',
  } satisfies Record<Reason, string>,
  noResult: 'No result',
  unfinished: 'Not finished: only the first tests ran, and passed',
  notRepaired: '✗ Breaks a rule or has a data race',
  draft: (n: number) => `Draft ${n}`,
  changes: 'Changes since this version',
  onlyThen: '− only in this version',
  onlyNow: '+ only in your current code',
  same: 'This version is the same as your current code.',
  added: 'new file',
  removed: 'removed',
  /** CodeMirror replaces the $ with a number. */
  unchanged: '$ unchanged lines',
  restore: 'Restore this version',
  restoreFile: 'Restore only this file',
  safe: 'Restoring first saves your current code as a version.',
  restored: 'The version was restored.',
  replaceAnyway:
    'Your current code could not be saved as a version, because the browser’s storage is full or blocked. Replace it anyway? You can’t undo this.',
};

const zh: typeof en = {
  versions: '版本',
  close: '关闭',
  loading: '正在加载…',
  none: '还没有历史版本。每次运行测试时，以及代码被替换之前，都会保存一个版本。',
  unreadable: '无法读取历史版本。浏览器的存储被禁用了，或者已被清除。',
  reasons: {
    run: '运行测试',
    unsaved: '未能保存的改动',
    import: '导入之前',
    reset: '重新开始之前',
    restore: '恢复版本之前',
    remove: '删除文件之前',
    edit: '改名或应用修复之前',
    otherTab: '另一个标签页改动之前',
  },
  noResult: '没有结果',
  unfinished: '未完成：只运行并通过了第一批测试',
  notRepaired: '✗ 违反了规则或存在数据竞争',
  draft: (n) => `草稿 ${n}`,
  changes: '这个版本之后的改动',
  onlyThen: '− 只在这个版本里',
  onlyNow: '+ 只在当前代码里',
  same: '这个版本与你的当前代码相同。',
  added: '新文件',
  removed: '已删除',
  unchanged: '$ 行没有改动',
  restore: '恢复这个版本',
  restoreFile: '只恢复这个文件',
  safe: '恢复之前，当前代码会先存为一个版本。',
  restored: '已恢复所选的版本。',
  replaceAnyway: '浏览器的存储已满或被禁用，当前代码无法存为版本。仍然要替换吗？替换之后无法撤销。',
};

export const versionMessages = (lang: Lang): typeof en => (lang === 'zh' ? zh : en);
