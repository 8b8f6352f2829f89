// Translates CodeMirror's own texts, such as the labels of its search. A $ stands for a number.
import { EditorState, type Extension } from '@codemirror/state';
import { langOf } from '../base/lang.ts';

const zh = {
  Find: '查找',
  Replace: '替换为',
  next: '下一个',
  previous: '上一个',
  all: '全选',
  'match case': '区分大小写',
  regexp: '正则表达式',
  'by word': '全词匹配',
  replace: '替换',
  'replace all': '全部替换',
  close: '关闭',
  'current match': '当前匹配',
  'on line': '所在行',
  'replaced $ matches': '已替换 $ 处',
  'replaced match on line $': '已替换第 $ 行的匹配',
  'Go to line': '跳转到行',
  go: '跳转',
  Completions: '补全建议',
  Diagnostics: '错误和警告',
  'No diagnostics': '没有错误或警告',
  'Selection deleted': '已删除所选内容',
};

export const editorPhrases = (): Extension =>
  langOf(document.documentElement.lang) === 'zh' ? EditorState.phrases.of(zh) : [];
