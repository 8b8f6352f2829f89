// Keeps earlier versions of the learner's code, for all coding pages. They are in a separate database, so tabs of
// releases without versions can still open the current code.
import type { Files } from '../grader/api.ts';
import { newId, read, type Transaction, transact } from './database.ts';
import { upgradeVersion } from './draftStore.stored.ts';
import { countLost, sameFiles, sizeOf } from './files.ts';
import { addPending, type PendingVersion, readPending, removePending } from './pendingVersions.ts';

/** The code on a page at one moment. */
export interface Snapshot {
  /** The list of versions that the code belongs to: "labs", "steps", "exams/NAME" or "clinic/NAME". */
  scope: string;
  /** The index of the draft, on the exercise page. */
  draft?: number;
  files: Files;
}

/**
 * The reason for a version. 'run' is the code that was tested, and 'unsaved' is code that didn't fit into localStorage.
 * All others are the code from just before something replaced it.
 */
export type Reason =
  'run' | 'unsaved' | 'import' | 'reset' | 'restore' | 'remove' | 'edit' | 'deletion' | 'otherTab';

/**
 * The reason why a check didn't pass although no test failed. Either its second stage has no result ('unfinished'), or
 * the clinic found a broken rule or a data race ('notRepaired').
 */
export type Caveat = 'unfinished' | 'notRepaired';

/** Describes a version. Its files are stored separately, so that listing the versions is cheap. */
export interface Version extends Omit<Snapshot, 'files'> {
  id: string;
  /** The time in milliseconds since 1970. */
  time: number;
  reason: Reason;
  /** The total length of the files. */
  size: number;
  /** The name of the part, test, exercise or exam that a run tested. */
  subject?: string;
  /**
   * The number of a run's tests, or 'noBuild' after a compile error. It is absent if the run didn't finish. `ran` is set
   * only if the grading stopped early.
   */
  result?: { passed: number; total: number; ran?: number } | 'noBuild' | Caveat;
  /** The names of the parts, exercises and exams that the run passed completely. */
  passes?: string[];
}

export const MAX_VERSIONS_PER_SCOPE = 100;
export const MAX_TOTAL_SIZE = 20_000_000;
/** The number of each scope's latest deletions that are as valuable as other versions. An accident may be among them. */
const RECENT_DELETIONS = 10;

const NAME = 'raftlab-versions';
const STORES = ['versions', 'files'];

const sortNewestFirst = (versions: Version[]): Version[] => versions.sort((a, b) => b.time - a.time);

const readAll = async (tx: Transaction): Promise<Version[]> =>
  sortNewestFirst(await tx.objectStore('versions').getAll());

async function remove(tx: Transaction, versions: Version[]): Promise<void> {
  for (const { id } of versions) {
    await tx.objectStore('versions').delete(id);
    await tx.objectStore('files').delete(id);
  }
}

/**
 * Returns the versions that may be dropped, oldest first. The last version that passed a part always stays. So does
 * the last one with each reason: after a reset, for example, it is the only copy of the learner's work.
 */
function findDroppable(newestFirst: Version[]): Version[] {
  const seen = new Set<string>();
  const droppable: Version[] = [];
  for (const version of newestFirst) {
    const { scope, draft, reason, passes = [] } = version;
    const roles = [reason, ...passes.map((name) => `passed ${name}`)].map(
      (role) => `${scope} ${draft} ${role}`,
    );
    if (roles.every((role) => seen.has(role))) droppable.unshift(version);
    for (const role of roles) seen.add(role);
  }
  return droppable;
}

/** Returns the versions that must go to meet the limits. Only droppable versions count toward a scope's. */
function findExcess(newestFirst: Version[]): Version[] {
  const droppable = findDroppable(newestFirst);
  // Deletions are counted separately, so that an hour of editing doesn't push out the test runs.
  const groupOf = ({ scope, reason }: Version): string =>
    reason === 'deletion' ? `${scope} deletions` : scope;
  const counts = new Map<string, number>();
  for (const group of droppable.map(groupOf)) counts.set(group, (counts.get(group) ?? 0) + 1);
  let size = newestFirst.reduce((sum, version) => sum + version.size, 0);

  // The total size is shared, so old deletions go first. Otherwise, they would fill it and push out all other versions.
  const deletions = droppable.filter(({ reason }) => reason === 'deletion');
  const oldDeletions = [...new Set(deletions.map(groupOf))].flatMap((group) =>
    deletions.filter((version) => groupOf(version) === group).slice(0, -RECENT_DELETIONS),
  );

  const excess: Version[] = [];
  for (const version of new Set([...oldDeletions, ...droppable])) {
    const count = counts.get(groupOf(version))!;
    if (count <= MAX_VERSIONS_PER_SCOPE && size <= MAX_TOTAL_SIZE) continue;
    excess.push(version);
    counts.set(groupOf(version), count - 1);
    size -= version.size;
  }
  return excess;
}

/**
 * Runs a write to any database. While the disk is full, it drops the versions of old runs and tries again. All other
 * versions stay, because each may be the only copy of the learner's latest work, for example after two resets in a row.
 */
export async function withRoom<T>(write: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await write();
    } catch (e) {
      if (!(e instanceof DOMException && e.name === 'QuotaExceededError')) throw e;
      await transact(NAME, STORES, async (tx) => {
        const droppable = findDroppable(await readAll(tx)).filter(({ reason }) => reason === 'run');
        if (droppable.length === 0) throw e;
        await remove(tx, droppable.slice(0, Math.ceil(droppable.length / 4)));
      });
    }
  }
}

/**
 * Reports whether the newest version already protects this code. For example, a reset saves its own version, and the
 * version from the start of a long deletion has all the text that is deleted later.
 */
async function isKept(
  tx: Transaction,
  newest: Version | undefined,
  files: Files,
  reason: Reason,
): Promise<boolean> {
  // The version of a run is dropped on a full disk, and the next edit overwrites an 'unsaved' version.
  if (!newest || newest.reason === 'run' || newest.reason === 'unsaved') return false;

  return covers(await tx.objectStore('files').get(newest.id), files, reason);
}

/** Reports whether a version of `files` would add nothing to a version of `kept`. */
const covers = (kept: Files, files: Files, reason: Reason): boolean =>
  reason === 'deletion' ? countLost(files, kept) === 0 : sameFiles(files, kept);

/** Stores a version, and reports whether that succeeded. Passing an existing `id` updates that version. */
export async function saveVersion(
  { files, ...place }: Snapshot,
  reason: Reason,
  details: Partial<Pick<Version, 'id' | 'subject' | 'result' | 'passes'>> = {},
): Promise<boolean> {
  const { id = newId() } = details;
  const size = sizeOf(files);

  const write = async (tx: Transaction): Promise<void> => {
    const versions = await readAll(tx);
    if (reason === 'edit' || reason === 'deletion') {
      const newest = versions.find(({ scope, draft }) => scope === place.scope && draft === place.draft);
      if (await isKept(tx, newest, files, reason)) return;
    }

    // A run keeps its time when the result arrives. Other versions must sort first, even if the clock was set back.
    const begun = versions.find((version) => version.id === id && reason === 'run');
    const time = begun?.time ?? Math.max(Date.now(), (versions[0]?.time ?? 0) + 1);

    await tx
      .objectStore('versions')
      .put({ ...place, ...details, id, time, reason, size } satisfies Version, id);
    if (!begun) await tx.objectStore('files').put(files, id);
    await remove(tx, findExcess(await readAll(tx)));
  };

  try {
    await withRoom(() => transact(NAME, STORES, write));
    return true;
  } catch {
    return false;
  }
}

/**
 * Stores the code that the caller is about to replace, and reports whether that succeeded. If the learner types during
 * the write, the version includes those edits too.
 */
export async function saveBeforeReplacing(current: () => Snapshot, reason: Reason): Promise<boolean> {
  const id = newId();
  for (;;) {
    const snapshot = current();
    if (!(await saveVersion(snapshot, reason, { id }))) return false;
    if (sameFiles(snapshot.files, current().files)) return true;
  }
}

/** Stores a version for a caller that can't wait. The version survives even if the page closes right away. */
export function keepNow(snapshot: Snapshot, reason: PendingVersion['reason']): void {
  const version: PendingVersion = { ...snapshot, id: newId(), time: Date.now(), reason };
  // While IndexedDB is full, a held Backspace key would fill the log, and leave no room for the next accident.
  const newest = readPending().findLast(
    ({ scope, draft }) => scope === version.scope && draft === version.draft,
  );
  if (!newest || !covers(newest.files, version.files, reason)) addPending(version);
  void moveToDatabase(version);
}

async function moveToDatabase({ id, time: _, reason, ...snapshot }: PendingVersion): Promise<void> {
  if (await saveVersion(snapshot, reason, { id })) removePending(id);
}

/** Finishes the writes of `keepNow` that a closing page or a full disk has interrupted. */
export async function savePending(): Promise<void> {
  for (const version of readPending()) await moveToDatabase(version);
}

/** Returns the versions of a scope, newest first. */
export async function listVersions(scope: string): Promise<Version[]> {
  const stored: Version[] = await read(NAME, STORES, (db) => db.getAll('versions')).catch((e: unknown) => {
    // The exercises and the clinic work without IndexedDB. Their versions then stay pending.
    if (readPending().some((version) => version.scope === scope)) return [];
    throw e;
  });
  const pending: Version[] = readPending()
    .filter(({ id }) => !stored.some((version) => version.id === id))
    .map(({ files, ...version }) => ({ ...version, size: sizeOf(files) }));
  return sortNewestFirst([...stored, ...pending].filter((version) => version.scope === scope));
}

/** Returns a version's files, or undefined if the version was dropped. */
export async function readVersion(id: string): Promise<Files | undefined> {
  const pending = readPending().find((version) => version.id === id);
  const [version, files]: [Pick<Version, 'draft' | 'time'> | undefined, Files | undefined] = pending
    ? [pending, pending.files]
    : await read(NAME, STORES, (db) => Promise.all([db.get('versions', id), db.get('files', id)]));
  return files && version?.draft !== undefined ? upgradeVersion(version.draft, version.time, files) : files;
}
