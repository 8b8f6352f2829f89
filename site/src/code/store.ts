// Keeps the learner's folder in the browser. Two pages may have it open: the
// one that saves second is told, and nothing is overwritten.
//
// A page may also be of another release. Fields that it doesn't know stay. A release that
// changes more raises the database's version, which closes it to the older ones.

import type { Files } from '../grader/api.ts';
import { mergeFolders } from './merge.ts';

export interface SavedFolder {
  files: Files;
  /** Counts the saves. */
  revision: number;
  /** The page that saved. */
  by?: string;
  /** Counts the changes that this page had made by then. */
  change?: number;
}

/** Another page has saved since this one last read. */
export class ConflictError extends Error {}

/** Whether an error says that a later release has changed the database. */
export const isVersionError = (e: unknown): boolean => e instanceof DOMException && e.name === 'VersionError';

const NAME = 'raftlab-code';
const STORE = 'folders';
const KEY = 'raft';
/** What was found under KEY, but is no folder. */
const BROKEN_KEY = 'raft-broken';
/** This page among those that have the folder open. (randomUUID wants https.) */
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
 * Notes what a page that is being closed could not save any more: the database
 * may not answer in time, this store does. Each page has its own note.
 */
export function writeUnloadBackup(files: Files, revision: number, change: number): void {
  try {
    const backup: SavedFolder = { files, revision, by: TAB_ID, change };
    localStorage.setItem(`${NAME}-${TAB_ID}`, JSON.stringify(backup));
  } catch {
    // It is full or closed; the database may still make it.
  }
}

/**
 * Whether what a page noted when it was closed is newer than what is saved:
 * nobody has saved since, or that page itself, but files of before. It may have
 * saved newer ones as well, when the browser's "back" has brought it to life
 * again; so its changes are counted, and not its saves alone.
 */
export function isBackupNewer(backup: SavedFolder, saved: SavedFolder | undefined): boolean {
  if (saved?.by !== undefined && saved.by === backup.by) return (backup.change ?? 0) > (saved.change ?? 0);
  return (saved?.revision ?? 0) === backup.revision;
}

/** What closed pages have noted, by its key. The first releases had one key for all. */
function readBackups(): [key: string, backup: SavedFolder][] {
  const found: [string, SavedFolder][] = [];
  try {
    for (const key of Object.keys(localStorage)) {
      if (key !== NAME && !key.startsWith(`${NAME}-`)) continue;
      try {
        const backup: unknown = JSON.parse(localStorage.getItem(key)!);
        if (isSavedFolder(backup)) found.push([key, backup]);
      } catch {
        // It is not ours.
      }
    }
  } catch {
    // The browser keeps nothing here.
  }
  return found;
}

/** The files with what a note has, if that is not saved yet. */
function recoverFiles(backup: SavedFolder, saved: SavedFolder | undefined): Files | undefined {
  if (!saved || isBackupNewer(backup, saved)) return backup.files;
  return saved.by === backup.by ? undefined : mergeFolders({}, saved.files, backup.files).files;
}

/** Reads the folder, and saves what closed pages have noted. */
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
      if (e instanceof ConflictError) return load(); // another page was faster
      throw e;
    }
    localStorage.removeItem(key);
  }
  return saved;
}

/**
 * Saves files, with this page's changes so far, as the revision after
 * `revision`; returns the new one.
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
