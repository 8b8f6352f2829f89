// Tests which edits leave a version. storage.test.ts checks that each kind of page applies the rule.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addedCode } from '../../src/storage/files.ts';
import { type AnswerFinder, LARGE_DELETION, LossGuard } from '../../src/storage/lossGuard.ts';
import { readPending } from '../../src/storage/pendingVersions.ts';
import { REPAIR_FILE, repairSnapshot } from '../../src/storage/repairs.ts';
import {
  listVersions,
  MAX_TOTAL_SIZE,
  MAX_VERSIONS_PER_SCOPE,
  readVersion,
  type Snapshot,
  savePending,
  saveVersion,
} from '../../src/storage/versions.ts';
import { fakeBrowser } from './fakeBrowser.ts';

const WORK = Array.from({ length: 20 }, (_, i) => `rf.nextIndex[${i}] = len(rf.log)\n`).join('');
const OTHER = WORK.replaceAll('next', 'match');
const KEYSTROKES = Array.from({ length: WORK.length + 1 }, (_, length) => WORK.slice(0, length));

const code = (text: string): Snapshot => repairSnapshot('x', text);

/** Edits a file so that it has each of the texts in turn. */
function edit(texts: string[], answersIn?: AnswerFinder): void {
  const guard = new LossGuard();
  for (let i = 1; i < texts.length; i++) guard.edit(code(texts[i - 1]!), code(texts[i]!).files, answersIn);
}

async function keptTexts(): Promise<string[]> {
  const versions = await listVersions('clinic/x');
  return Promise.all(versions.map(async ({ id }) => (await readVersion(id))![REPAIR_FILE]!));
}

const CASES: [name: string, texts: string[], kept: string[]][] = [
  ['typing leaves no version', KEYSTROKES, []],
  ['formatting leaves no version', [WORK, WORK.replaceAll('rf.n', '\trf.n')], []],
  ['a small deletion leaves no version', [WORK, WORK.slice(LARGE_DELETION - 1)], []],
  ['overwritten code is kept', ['', WORK, 'c'], [WORK]],
  ['code that a longer text replaces is kept', [WORK, OTHER], [WORK]],
  ['a held Backspace key leaves one version, with all the code', KEYSTROKES.toReversed(), [WORK]],
  [
    'code that was typed after formatting is kept',
    [' '.repeat(2 * WORK.length), ...KEYSTROKES, ...KEYSTROKES.toReversed()],
    [WORK],
  ],
  ['two accidents leave two versions', [WORK, '', OTHER, ''], [OTHER, WORK]],
];
for (const [name, texts, kept] of CASES)
  test(name, async () => {
    fakeBrowser();
    edit(texts);
    assert.deepEqual(await keptTexts(), kept);
  });

const GIVEN = 'rf.deadline = time.Now().Add(50 * time.Millisecond)\n';
const ANSWER = 'rf.currentTerm++\nrf.role = candidate\n';
const ANSWER_CASES: [name: string, texts: string[], kept: string[]][] = [
  ['a short answer that is overwritten is kept', [GIVEN + ANSWER, `${GIVEN}c`], [GIVEN + ANSWER]],
  [
    'a short answer under a held Backspace key leaves one version',
    Array.from(ANSWER, (_, i) => GIVEN + ANSWER.slice(0, ANSWER.length - i)),
    [GIVEN + ANSWER],
  ],
  ['correcting a word of a short answer leaves no version', [ANSWER, ANSWER.replace('candidate', 'f')], []],
  ['deleting the first word of an answer leaves no version', ['rf.currentTerm', ''], []],
  ['deleting a little provided code leaves no version', [GIVEN + ANSWER, ANSWER], []],
];
for (const [name, texts, kept] of ANSWER_CASES)
  test(name, async () => {
    fakeBrowser();
    edit(texts, (files) => addedCode(files, code(GIVEN).files));
    assert.deepEqual(await keptTexts(), kept);
  });

test('a small change that undo can’t take back is kept, but only once', async () => {
  fakeBrowser();
  const guard = new LossGuard();
  await saveVersion(code('a'), 'reset');
  guard.replace(code('a'), code('b').files);
  guard.replace(code('b'), code('c').files);
  guard.replace(code('c'), { ...code('c').files, 'new.go': '' });
  assert.deepEqual(await keptTexts(), ['b', 'a']);
});

test('a version waits in localStorage until IndexedDB has it', async () => {
  const browser = fakeBrowser();
  browser.quota = 0;
  edit([WORK, 'c']);
  assert.equal(readPending().length, 1, 'the page may close right after the edit');
  assert.deepEqual(await keptTexts(), [WORK]);

  browser.quota = Infinity;
  await savePending();
  assert.equal(readPending().length, 0);
  assert.deepEqual(await keptTexts(), [WORK]);
});

test('many deletions push out only older deletions', async () => {
  fakeBrowser();
  for (const text of ['first', 'second']) await saveVersion(code(text), 'reset');
  for (let i = 0; i < MAX_VERSIONS_PER_SCOPE + 2; i++) await saveVersion(code(`${i}`), 'deletion');
  assert.deepEqual((await keptTexts()).slice(-3), ['1', 'second', 'first']);
});

test('deletions in a large folder push out only older deletions', async () => {
  fakeBrowser();
  for (const id of ['first', 'second']) await saveVersion(code(id), 'reset', { id });
  for (let i = 0; i < 21; i++)
    await saveVersion(code(`${i}`.padEnd(MAX_TOTAL_SIZE / 20, 'x')), 'deletion', { id: `${i}` });
  const ids = (await listVersions('clinic/x')).map(({ id }) => id);
  assert.deepEqual(ids.slice(-3), ['2', 'second', 'first']);
});

test('a held Backspace key leaves one version on a full disk too', async () => {
  fakeBrowser().quota = 0;
  edit(KEYSTROKES.toReversed());
  assert.deepEqual(await keptTexts(), [WORK]);
});

test('deleted code can be restored while IndexedDB is blocked', async (t) => {
  fakeBrowser();
  t.mock.method(indexedDB, 'open', () => {
    throw new DOMException('blocked', 'SecurityError');
  });
  await assert.rejects(keptTexts(), { name: 'SecurityError' });
  edit([WORK, 'c']);
  assert.deepEqual(await keptTexts(), [WORK]);
});
