// Tests what a Project saves if the learner edits the skeleton before the stored folder is loaded.
import './svelte.ts';
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SavedFolder } from '../../src/code/store.ts';
import type { Files } from '../../src/grader/api.ts';

const { Project } = await import('../../src/code/project.svelte.ts');

/** Returns a request or transaction that calls the named handler in a later task, as IndexedDB does. */
function respond(handler: string, fields: Record<string, unknown>): object {
  setImmediate(() => (fields[handler] as () => void)());
  return fields;
}

/** Edits raft.go while the given files are loading. Returns the files that are stored after the next save. */
async function editWhileLoading(files: Files): Promise<Files> {
  let stored: SavedFolder = { files, revision: 3 };
  const transaction = () => {
    // Create the request first, so that it succeeds before the transaction completes.
    const request = respond('onsuccess', { result: stored });
    const put = (folder: SavedFolder): void => {
      stored = folder;
    };
    return respond('oncomplete', { objectStore: () => ({ get: () => request, put }) });
  };
  const open = () => respond('onsuccess', { result: { transaction, close() {} } });
  Object.assign(globalThis, { indexedDB: { open } });

  const project = new Project({ 'raft.go': 'skeleton', 'log.go': 'skeleton' }, 'raft.go', () => {});
  void project.open();
  project.write('raft.go', 'early edit');
  await project.flush().finally(() => project.close());
  return stored.files;
}

test('an early edit keeps the work in other files', async () => {
  const files = { 'raft.go': 'skeleton', 'log.go': 'work', 'vote.go': 'more work' };
  assert.deepEqual(await editWhileLoading(files), { ...files, 'raft.go': 'early edit' });
});

test('an early edit keeps a copy of the work in the same file', async () => {
  assert.deepEqual(await editWhileLoading({ 'raft.go': 'work' }), {
    'raft.go': 'early edit',
    'raft.go.other.txt': 'work',
  });
});
