// A write-ahead log for versions. A page may close before IndexedDB finishes a write, but localStorage is synchronous.
// A version stays here until it is in IndexedDB, which normally takes a few milliseconds.
import type { Files } from '../grader/api.ts';
import { isFiles, isObject, sizeOf } from './files.ts';

export interface PendingVersion {
  id: string;
  time: number;
  reason: 'edit' | 'deletion';
  scope: string;
  draft?: number;
  files: Files;
}

export const PENDING_PREFIX = 'raftlab-versions/';

/** If IndexedDB is full, the log grows. This limit leaves most of localStorage to the learner's current code. */
const MAX_PENDING_SIZE = 1_000_000;

function parse(text: string): PendingVersion[] {
  try {
    const value: unknown = JSON.parse(text);
    return isObject(value) && isFiles(value['files']) ? [value as unknown as PendingVersion] : [];
  } catch {
    return [];
  }
}

/** Returns the pending versions of all tabs, oldest first. */
export function readPending(): PendingVersion[] {
  try {
    return Object.keys(localStorage)
      .filter((key) => key.startsWith(PENDING_PREFIX))
      .flatMap((key) => parse(localStorage.getItem(key)!))
      .sort((a, b) => a.time - b.time);
  } catch {
    return [];
  }
}

export function addPending(version: PendingVersion): void {
  const size = [...readPending(), version].reduce((sum, { files }) => sum + sizeOf(files), 0);
  if (size > MAX_PENDING_SIZE) return;
  try {
    localStorage.setItem(PENDING_PREFIX + version.id, JSON.stringify(version));
  } catch {
    // localStorage is full or blocked, but the write to IndexedDB may still succeed.
  }
}

export function removePending(id: string): void {
  try {
    localStorage.removeItem(PENDING_PREFIX + id);
  } catch {
    // localStorage is blocked, so the version was never added.
  }
}
