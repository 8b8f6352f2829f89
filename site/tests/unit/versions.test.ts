// Tests which versions are kept when the limits are reached or the disk is full.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Result } from '../../src/grader/api.ts';
import { labSnapshot, load, save } from '../../src/storage/labFolder.ts';
import {
  listVersions,
  MAX_TOTAL_SIZE,
  MAX_VERSIONS_PER_SCOPE,
  readVersion,
  saveBeforeReplacing,
  saveVersion,
} from '../../src/storage/versions.ts';
import { keepRun } from '../../src/workbench/keepVersion.ts';
import { fakeBrowser } from './fakeBrowser.ts';

const code = (size = 1) => labSnapshot({ 'raft.go': 'x'.repeat(size) });
const ids = async (scope = 'labs'): Promise<string[]> => (await listVersions(scope)).map((v) => v.id);

/** Saves two passes of one part, a pass of another and a reset, followed by `runs` failed runs. */
async function work(runs: number, size: number): Promise<void> {
  await saveVersion(code(), 'run', { id: 'first pass', passes: ['election'] });
  await saveVersion(code(), 'run', { id: 'agreement', passes: ['election', 'agreement'] });
  await saveVersion(code(), 'run', { id: 'election', passes: ['election'] });
  await saveVersion(code(), 'reset', { id: 'reset' });
  for (let i = 0; i < runs; i++) await saveVersion(code(size), 'run', { id: `${i}` });
}
const PRECIOUS = ['reset', 'election', 'agreement'];

test('many runs push out old versions, but not the last pass of a part, or another list’s', async () => {
  fakeBrowser();
  for (const id of ['a', 'b']) await saveVersion({ ...code(), scope: 'steps' }, 'run', { id });
  await work(MAX_VERSIONS_PER_SCOPE + 5, 1);
  assert.deepEqual((await ids()).slice(-4), ['4', ...PRECIOUS]);
  assert.equal(await readVersion('3'), undefined);
  assert.deepEqual(await ids('steps'), ['b', 'a']);
});

test('a pass in one draft doesn’t push out another draft’s last pass', async () => {
  fakeBrowser();
  for (const [id, draft] of Object.entries({ other: 0, older: 1, newer: 1 }))
    await saveVersion({ ...code(MAX_TOTAL_SIZE / 2), scope: 'steps', draft }, 'run', {
      id,
      passes: ['vote'],
    });
  assert.deepEqual(await ids('steps'), ['newer', 'other']);
});

test('large versions stay within the total size', async () => {
  fakeBrowser();
  await work(4, MAX_TOTAL_SIZE / 4);
  assert.deepEqual(await ids(), ['3', '2', '1', ...PRECIOUS]);
});

test('on a full disk, the current code takes the room of old versions, but not of the last passes', async () => {
  const browser = fakeBrowser();
  await work(4, 10_000);
  browser.quota = browser.usage();
  const { files } = code(15_000);
  const revision = await save({ files, revision: 0 });
  assert.deepEqual(await ids(), ['3', '2', ...PRECIOUS]);

  await assert.rejects(save({ files: code(100_000).files, revision }), { name: 'QuotaExceededError' });
  assert.equal(await saveVersion(code(100_000), 'reset'), false);
  assert.deepEqual(await ids(), ['3', ...PRECIOUS]);
  assert.deepEqual((await load())!.files, files);
});

test('a full disk keeps the work from before two restores, even if dropping versions frees no room', async () => {
  const browser = fakeBrowser();
  await work(4, 1);
  for (const id of ['only copy', 'second restore']) await saveVersion(code(), 'restore', { id });
  browser.quota = 0;
  await assert.rejects(save({ files: code().files, revision: 0 }));
  assert.deepEqual(await ids(), ['second restore', 'only copy', '3', ...PRECIOUS]);
});

test('a late result and a clock that is set back leave the order alone', async (t) => {
  fakeBrowser();
  await saveVersion(code(), 'run', { id: 'a' });
  t.mock.method(Date, 'now', () => 0);
  await saveVersion(code(), 'run', { id: 'b' });
  await saveVersion(code(), 'run', { id: 'a', result: 'noBuild' });
  assert.deepEqual(
    (await listVersions('labs')).map((v) => [v.id, v.result]),
    [
      ['b', undefined],
      ['a', 'noBuild'],
    ],
  );
});

test('the version before a reset includes the edits made while it was written', async () => {
  fakeBrowser();
  let current = code(1);
  const saved = saveBeforeReplacing(() => current, 'reset');
  current = code(2);
  await saved;
  assert.deepEqual(await Promise.all((await ids()).map(readVersion)), [current.files]);
});

test('a write that is retried on a full disk doesn’t erase the run’s later pass', async (t) => {
  fakeBrowser();
  await work(4, 1);
  t.mock.method(IDBObjectStore.prototype, 'put').mock.mockImplementationOnce(() => {
    throw new DOMException('full', 'QuotaExceededError');
  });
  const result = { parts: [{ tests: [{ status: 'passed' }] }] } as Result;
  keepRun(code(), 'snapshots')({ verdict: { result } }, ['snapshots']);

  // Each read waits for the writes that were started before it.
  for (let i = 0; i < 10; i++) await ids();
  assert.deepEqual((await listVersions('labs'))[0]!.passes, ['snapshots']);
});

test('a version records that its grading stopped early', async () => {
  fakeBrowser();
  const tests = [{ status: 'passed' }, { status: 'failed' }, { status: 'skipped' }];
  keepRun(code(), 'snapshots')({ verdict: { result: { parts: [{ tests }] } as Result } });

  // Each read waits for the writes that were started before it.
  for (let i = 0; i < 10; i++) await ids();
  assert.deepEqual((await listVersions('labs'))[0]!.result, { passed: 1, total: 3, ran: 2 });
});
