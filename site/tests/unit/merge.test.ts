// Tests the three-way merge that runs when two tabs edit the learner's folder at the same time.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findConflictCopies, mergeFolders } from '../../src/storage/merge.ts';

// The files before either tab's edits. mergeFolders takes these files, then this tab's, and then the other tab's.
const before = { a: '1', b: '1', c: '1' };

test('changes to different files are combined', () => {
  assert.deepEqual(mergeFolders(before, { a: '2', b: '1', c: '1', d: 'new' }, { a: '1', b: '2' }), {
    a: '2',
    b: '2',
    d: 'new',
  });
});

test('if both tabs change a file, both versions are kept', () => {
  const mine = { ...before, a: 'mine', 'a.other.txt': 'older' };
  const merged = mergeFolders(before, mine, { ...before, a: 'theirs' });
  assert.deepEqual(merged, { ...mine, 'a.other2.txt': 'theirs' });
  assert.deepEqual(findConflictCopies(merged), ['a.other.txt', 'a.other2.txt']);

  const same = { ...before, a: 'same' };
  assert.deepEqual(mergeFolders(before, same, same), same);
});

test('a file that one removes and the other changes stays', () => {
  const { a: _, ...removed } = before;
  const changed = { ...before, a: '2' };
  assert.deepEqual(mergeFolders(before, removed, changed), changed);
  assert.deepEqual(mergeFolders(before, changed, removed), changed);
});
