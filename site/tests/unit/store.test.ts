// A tab that closes with unsaved edits writes a backup to localStorage. These tests check when that backup counts as
// newer than the folder in IndexedDB.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isBackupNewer, type SavedFolder } from '../../src/storage/labFolder.ts';

/**
 * Returns a saved folder. The parameter `by` is the ID of the tab that wrote it. `revision` counts the saves of all
 * tabs, and `change` counts the edits in the writing tab. isBackupNewer takes the backup first, and then the folder
 * from IndexedDB.
 */
const folder = (by: string, revision: number, change: number): SavedFolder => ({
  files: {},
  revision,
  by,
  change,
});

test('a backup is newer if no tab saved since, or if its own tab saved only older files', () => {
  assert.ok(isBackupNewer(folder('a', 0, 1), undefined), 'nothing was ever saved');
  assert.ok(isBackupNewer(folder('a', 3, 1), folder('b', 3, 9)), 'the page had read that');
  assert.ok(isBackupNewer(folder('a', 3, 5), folder('a', 3, 4)), 'its save failed');
  assert.ok(isBackupNewer(folder('a', 3, 5), folder('a', 4, 4)), 'a save of older files was under way');
  assert.ok(!isBackupNewer(folder('a', 3, 5), folder('a', 4, 5)), 'its last save got through');
  assert.ok(!isBackupNewer(folder('a', 3, 5), folder('b', 4, 1)), 'another page has saved');
});

test('a backup is outdated if its tab was restored and saved newer files', () => {
  assert.ok(!isBackupNewer(folder('a', 3, 5), folder('a', 4, 6)), 'once');
  assert.ok(!isBackupNewer(folder('a', 3, 5), folder('a', 6, 9)), 'more often');
  assert.ok(isBackupNewer(folder('a', 4, 7), folder('a', 4, 6)), 'and was closed again');
});

test('a saved folder without a change counter is still compared', () => {
  const { change: _, ...old } = folder('a', 3, 0);
  assert.ok(isBackupNewer(folder('b', 3, 1), old));
  assert.ok(isBackupNewer(folder('a', 3, 1), old));
  assert.ok(!isBackupNewer(old, { ...old, revision: 4 }));
});
