// The texts around the log of a whole run. The grader words the log itself.
import type { Lang } from '../base/lang.ts';

const en = {
  wholeLog: 'Whole log',
  repeating: 'Repeating the run…',
  failed: (why: string) => `The log could not be written. This is not your mistake; please report it. ${why}`,
  filter: 'Only lines that contain…',
  verbose: 'Every RPC',
  save: 'Save as a file',
  lineCount: (shown: number, all: number) => `Lines: ${shown} of ${all}.`,
  close: 'Close',
};

const zh: typeof en = {
  wholeLog: '完整日志',
  repeating: '正在重现这次运行……',
  failed: (why) => `无法生成日志。这不是你的错，请报告。${why}`,
  filter: '只显示包含此内容的行',
  verbose: '显示每个 RPC',
  save: '保存为文件',
  lineCount: (shown, all) => `共 ${all} 行，显示 ${shown} 行。`,
  close: '关闭',
};

export const logMessages = (lang: Lang) => (lang === 'zh' ? zh : en);
