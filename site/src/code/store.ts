// Stores the learner's lab folder in IndexedDB.
//
// Several tabs may have the folder open. Each save states the revision that it is based on, and fails with a
// ConflictError if another tab saved in between. So a tab never overwrites changes that it hasn't seen.
//
// Tabs may also run different releases of the website, so a save preserves stored fields that it doesn't know. A
// release that changes the format incompatibly must raise the database's version, which locks older releases out.

import type { Files } from '../grader/api.ts';
import { mergeFolders } from './merge.ts';

export interface SavedFolder {
  files: Files;
  /**
   * A counter that increases with each save. In the backup that a closing tab writes, it is the last revision that the
   * tab read or wrote.
   */
  revision: number;
  /** The ID of the tab that wrote the files. */
  by?: string;
  /** The edit counter (Project.version) of the tab that wrote the files, at the time of writing. */
  change?: number;
}

/** Thrown by `save` if another tab saved after this tab last read the folder. */
export class ConflictError extends Error {}

/** Reports whether an error means that a newer release of the website upgraded the database. */
export const isVersionError = (e: unknown): boolean => e instanceof DOMException && e.name === 'VersionError';

const NAME = 'raftlab-code';
const STORE = 'folders';
const KEY = 'raft';
/** The key for damaged data. The function `save` copies an invalid value from KEY to here before overwriting it. */
const BROKEN_KEY = 'raft-broken';
/** A unique ID for this tab. crypto.randomUUID is not used, because it requires HTTPS. */
const TAB_ID = `${Date.now()}-${Math.random()}`;

function openDatabase(): Promise<IDBDatabase> {
  return new Promise((done, fail) => {
    const request = indexedDB.open(NAME, 1);
    request.onupgradeneeded = () => request.result.createObjectStore(STORE);
    request.onsuccess = () => done(request.result);
    request.onerror = () => fail(request.error ?? new Error('IndexedDB'));
    request.onblocked = () => fail(new Error('IndexedDB is blocked by another page'));
  });
}

/**
 * Runs the callback `work` in a transaction. The callback reports its result by calling `done`, and the promise
 * resolves to that result after the commit. If the callback aborts the transaction, the promise rejects with a
 * ConflictError.
 */
async function transact<T>(
  mode: IDBTransactionMode,
  work: (store: IDBObjectStore, done: (v: T) => void, tx: IDBTransaction) => void,
): Promise<T> {
  const db = await openDatabase();
  try {
    return await new Promise<T>((resolve, fail) => {
      const tx = db.transaction(STORE, mode);
      let value: T;
      work(
        tx.objectStore(STORE),
        (v) => {
          value = v;
        },
        tx,
      );
      tx.oncomplete = () => resolve(value);
      tx.onerror = () => fail(tx.error ?? new Error('IndexedDB'));
      tx.onabort = () => fail(tx.error ?? new ConflictError('saved elsewhere'));
    });
  } finally {
    db.close();
  }
}

const isObject = (o: unknown): o is Record<string, unknown> => typeof o === 'object' && o !== null;

const isSavedFolder = (o: unknown): o is SavedFolder =>
  isObject(o) &&
  Number.isSafeInteger(o['revision']) &&
  isObject(o['files']) &&
  Object.values(o['files']).every((text) => typeof text === 'string');

/**
 * Writes the unsaved files of a closing tab to localStorage. IndexedDB may not finish a write in time, but
 * localStorage is synchronous. Each tab uses a separate key. The next call to `load` recovers the backup.
 */
export function writeUnloadBackup(files: Files, revision: number, change: number): void {
  try {
    const backup: SavedFolder = { files, revision, by: TAB_ID, change };
    localStorage.setItem(`${NAME}-${TAB_ID}`, JSON.stringify(backup));
  } catch {
    // localStorage is full or blocked. The regular save to IndexedDB may still succeed.
  }
}

/**
 * Reports whether a closed tab's backup supersedes the folder in IndexedDB.
 *
 * If the same tab wrote both, the higher edit counter wins. That is not always the backup: the browser's Back button
 * can revive a closed page, which then saves more edits. If different tabs wrote them, the backup wins only if it is
 * based on the revision that is now stored.
 */
export function isBackupNewer(backup: SavedFolder, saved: SavedFolder | undefined): boolean {
  if (saved?.by !== undefined && saved.by === backup.by) return (backup.change ?? 0) > (saved.change ?? 0);
  return (saved?.revision ?? 0) === backup.revision;
}

/**
 * Returns the backups of closed tabs, with their localStorage keys. A key without a tab ID is accepted too, because
 * early releases used one key for all tabs.
 */
function readBackups(): [key: string, backup: SavedFolder][] {
  const found: [string, SavedFolder][] = [];
  try {
    for (const key of Object.keys(localStorage)) {
      if (key !== NAME && !key.startsWith(`${NAME}-`)) continue;
      try {
        const backup: unknown = JSON.parse(localStorage.getItem(key)!);
        if (isSavedFolder(backup)) found.push([key, backup]);
      } catch {
        // The value is not JSON, so it is not a backup.
      }
    }
  } catch {
    // localStorage is blocked, so there are no backups.
  }
  return found;
}

/**
 * Returns the files to save in order to recover a backup, or undefined if the backup's changes are already saved. If
 * another tab saved in the meantime, the backup is merged with that tab's files.
 */
function recoverFiles(backup: SavedFolder, saved: SavedFolder | undefined): Files | undefined {
  if (!saved || isBackupNewer(backup, saved)) return backup.files;
  return saved.by === backup.by ? undefined : mergeFolders({}, saved.files, backup.files).files;
}

/**
 * Returns the stored folder, or undefined if there is none. If closed tabs left backups of unsaved edits, this
 * function first saves those edits.
 */
export async function load(): Promise<SavedFolder | undefined> {
  let saved = await transact<SavedFolder | undefined>('readonly', (store, done) => {
    const request = store.get(KEY) as IDBRequest<unknown>;
    request.onsuccess = () => done(isSavedFolder(request.result) ? request.result : undefined);
  });

  for (const [key, backup] of readBackups()) {
    const files = recoverFiles(backup, saved);
    try {
      if (files) saved = { files, revision: await save(files, saved?.revision ?? 0, 0) };
    } catch (e) {
      // If another tab saved in the meantime, start over from its revision.
      if (e instanceof ConflictError) return load();
      throw e;
    }
    localStorage.removeItem(key);
  }
  return saved;
}

/**
 * Saves the files and returns the new revision. `revision` is the revision that the files are based on, and `change`
 * is this tab's edit counter. Rejects with a ConflictError if the stored revision is different.
 */
export function save(files: Files, revision: number, change: number): Promise<number> {
  return transact<number>('readwrite', (store, done, tx) => {
    const request = store.get(KEY) as IDBRequest<unknown>;
    request.onsuccess = () => {
      const old = isSavedFolder(request.result) ? request.result : undefined;
      if ((old?.revision ?? 0) !== revision) {
        tx.abort();
        return;
      }

      if (!old && request.result !== undefined) store.put(request.result, BROKEN_KEY);
      store.put({ ...old, files, revision: revision + 1, by: TAB_ID, change } satisfies SavedFolder, KEY);
      done(revision + 1);
    };
  });
}
