// Stores the learner's lab folder in IndexedDB.
//
// Several tabs may have the folder open. Each save states the revision that it is based on, and fails with a
// ConflictError if another tab saved in between. So a tab never overwrites changes that it hasn't seen.
//
// Before you change the format, read the rules in labFolder.stored.ts.

import type { Files } from '../grader/api.ts';
import { newId, read, type Transaction, transact } from './database.ts';
import { changedFiles, isFiles, isObject } from './files.ts';
import { isBackupKey } from './labFolder.stored.ts';
import { mergeFolders } from './merge.ts';
import { type Snapshot, withRoom } from './versions.ts';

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
  /**
   * The stamps of the backups whose edits the files include. Storing the files removes those backups. Otherwise, on a
   * full disk, an earlier page's backup would compete with the edits made after a reload.
   */
  recovered?: string[];
}

/** The unsaved files of a closed tab. */
interface Backup extends SavedFolder {
  /**
   * The earlier text of each file that the tab had changed or removed, or null for a file that it had added. Together
   * with `files`, it gives the common ancestor for a merge. It is absent if the ancestor is unknown, and in the
   * backups of earlier releases.
   */
  before?: Record<string, string | null>;
}

/** Thrown by `save` if another tab saved after this tab last read the folder. */
export class ConflictError extends Error {}

const NAME = 'raftlab-code';
const STORE = 'folders';
const KEY = 'raft';
/** The key for damaged data. The function `save` copies an invalid value from KEY to here before overwriting it. */
const BROKEN_KEY = 'raft-broken';
/** The name of the BroadcastChannel on which tabs notify each other of a new revision. */
export const CHANNEL = 'raftlab-code';

/** All labs share one folder, so they share one list of versions too. */
export const labSnapshot = (files: Files): Snapshot => ({ scope: 'labs', files });

const isSavedFolder = (o: unknown): o is SavedFolder =>
  isObject(o) && Number.isSafeInteger(o['revision']) && isFiles(o['files']);

/**
 * Writes the unsaved files of a closing tab to localStorage, and reports whether that succeeded. IndexedDB may not
 * finish a write in time, but localStorage is synchronous. The next call to `load` recovers the backup. `saved` has the
 * files that the tab last read or wrote.
 */
export function writeUnloadBackup({ recovered, ...folder }: Required<SavedFolder>, saved: Files): boolean {
  const before = Object.fromEntries(
    changedFiles(saved, folder.files).map((name) => [name, saved[name] ?? null]),
  );
  // Recovered files were never stored, so they are no common ancestor. A merge would take their edits for old text,
  // and replace them with another tab's.
  const backup: Backup = recovered.length > 0 ? folder : { ...folder, before };
  try {
    localStorage.setItem(`${NAME}-${folder.by}`, JSON.stringify(backup));
    removeBackups(recovered);
    return true;
  } catch {
    return false;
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

/** Returns the backups of closed tabs, with their localStorage keys. */
function readBackups(): [key: string, backup: SavedFolder][] {
  const found: [string, SavedFolder][] = [];
  try {
    for (const key of Object.keys(localStorage)) {
      if (!isBackupKey(key)) continue;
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

/** Identifies a backup. The key alone is not enough, because a tab that is still open may replace its backup. */
const stampOf = ([key, backup]: [string, SavedFolder]): string => `${key} ${backup.change}`;

function removeBackups(stamps: string[]): void {
  if (stamps.length === 0) return;
  for (const entry of readBackups()) if (stamps.includes(stampOf(entry))) localStorage.removeItem(entry[0]);
}

/**
 * Returns the files to save in order to recover a backup, or undefined if the backup's changes are already saved. If
 * another tab saved in the meantime, the backup is merged with that tab's files.
 */
function recoverFiles(backup: Backup, saved: SavedFolder | undefined): Files | undefined {
  if (!saved || isBackupNewer(backup, saved)) return backup.files;
  return saved.by === backup.by ? undefined : mergeFolders(ancestorOf(backup), saved.files, backup.files);
}

/** Returns the files from which a backup's edits began. Without them, every difference counts as a conflict. */
function ancestorOf({ files, before }: Backup): Files {
  if (!isObject(before)) return {};
  const entries = Object.entries({ ...files, ...before });
  return Object.fromEntries(
    entries.filter((entry): entry is [string, string] => typeof entry[1] === 'string'),
  );
}

/**
 * Returns the stored folder, or undefined if there is none. If closed tabs left backups of unsaved edits, this
 * function first saves those edits.
 */
export async function load(): Promise<SavedFolder | undefined> {
  const value: unknown = await read(NAME, [STORE], (db) => db.get(STORE, KEY));
  const saved = isSavedFolder(value) ? value : undefined;

  const backups = readBackups();
  const recovered = backups.map(stampOf);
  let folder = saved;
  for (const [, backup] of backups) {
    const files = recoverFiles(backup, folder);
    // No backup is based on revision -1, so any further backups are merged with this one.
    if (files) folder = { files, revision: -1, by: newId() };
  }

  if (folder && folder !== saved) {
    folder.revision = saved?.revision ?? 0;
    try {
      folder.revision = await save(folder);
    } catch (e) {
      // If another tab saved in the meantime, start over from its revision. If the disk is full, the learner still
      // gets the recovered files, and the backups stay for the next attempt.
      return e instanceof ConflictError ? load() : { ...folder, recovered };
    }
  }

  removeBackups(recovered);
  return folder;
}

/**
 * Saves the files and returns the new revision. `revision` is the revision that the files are based on. Rejects with a
 * ConflictError if a different revision is stored.
 */
export async function save(folder: SavedFolder): Promise<number> {
  const { files, revision, by = newId(), change = 0, recovered = [] } = folder;
  const write = async (tx: Transaction): Promise<number> => {
    const store = tx.objectStore(STORE);
    const value: unknown = await store.get(KEY);
    const old = isSavedFolder(value) ? value : undefined;
    if (old && old.revision !== revision) throw new ConflictError('saved elsewhere');
    if (!old && value !== undefined) await store.put(value, BROKEN_KEY);

    // The count starts at a random number. If it started at 1 again after the storage was cleared, a tab that is still
    // open could mistake another tab's revision for the one that it has read.
    const next = (old?.revision ?? Math.floor(Math.random() * 2 ** 48)) + 1;
    await store.put({ ...old, files, revision: next, by, change } satisfies SavedFolder, KEY);
    return next;
  };

  const newRevision = await withRoom(() => transact(NAME, [STORE], write));
  removeBackups(recovered);
  return newRevision;
}
