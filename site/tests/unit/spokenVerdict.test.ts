// Tests the spoken texts that the browser tests don't record.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { plainText } from '../../src/lesson/inlineMarkdown.ts';
import { spokenError, spokenHighlight } from '../../src/workbench/spokenVerdict.ts';

test('the executed lines are spoken as sorted ranges, with their notes', () => {
  const file = 'raft.go';
  const main = { file, from: 20, to: 20 };
  const highlight = {
    main,
    spans: [main, { file, from: 10, to: 12 }, { file, from: 13, to: 14 }],
    notes: [{ file, line: 11, text: 'term: 1 → 2' }],
  };
  assert.equal(
    spokenHighlight('en', highlight),
    'Lines that ran in raft.go: 10 to 14, 20. Line 11: term: 1 → 2.',
  );
  assert.equal(
    spokenHighlight('zh', highlight),
    'raft.go 中执行过的行：10 至 14、20。 第 11 行：term: 1 → 2。',
  );
});

test('an error without a place is spoken with its first line', () => {
  assert.equal(spokenError('en', { title: 'Stopped', text: 'one\ntwo', problems: [] }), 'Stopped. one.');
});

test('spoken text has no Markdown, and code keeps its asterisks', () => {
  assert.equal(plainText('**One** *vote* in `*rf * 2`'), 'One vote in *rf * 2');
});
