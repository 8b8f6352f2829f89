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

const mergeLines = (base: string, mine: string, theirs: string): Record<string, string> => {
  const file = (words: string) => ({ a: words.replaceAll(' ', '\n') });
  const merged = mergeFolders(file(base), file(mine), file(theirs));
  return Object.fromEntries(Object.entries(merged).map(([name, text]) => [name, text.replaceAll('\n', ' ')]));
};

test('changes to different parts of a file are combined', () => {
  for (const [mine, theirs, merged] of [
    ['A 2 3 4 5', '1 2 3 4 B', 'A 2 3 4 B'],
    ['A A 1 2 3 4 5', '1 2 3 5', 'A A 1 2 3 5'],
    ['3 4 5', '1 2 3 4 5 B', '3 4 5 B'],
  ] as const) {
    assert.deepEqual(mergeLines('1 2 3 4 5', mine, theirs), { a: merged });
    assert.deepEqual(mergeLines('1 2 3 4 5', theirs, mine), { a: merged });
  }
});

test('changes that touch or may overlap are not combined', () => {
  for (const [base, mine, theirs] of [
    ['1 2 3', 'A 2 3', '1 B 3'],
    ['1 2 3', '1 A 2 3', '1 B 2 3'],
    ['1 2 3 4 5', 'A 2 3 4 A', '1 2 B 4 5'],
    // One side has the other's insertion already.
    ['1 2 } } 3', 'A 2 } } } 3', '1 2 } } } 3'],
  ] as const)
    assert.deepEqual(mergeLines(base, mine, theirs), { a: mine, 'a.other.txt': theirs });
});

test('if both tabs change the same line, both versions are kept', () => {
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
