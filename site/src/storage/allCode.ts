// Collects all of the learner's code for a backup, and adds a backup's code to this browser's.
import type { Files } from '../grader/api.ts';
import { parseDraft, readActiveIndex, readDrafts, writeActiveIndex, writeDraft } from './draftStore.ts';
import { filterFiles, isFiles, isObject, onlyAddsFiles, sameFiles } from './files.ts';
import { withoutGivenMarks } from './givenMarks.ts';
import { findWork, importLabs } from './labBorders.ts';
import { CHANNEL, ConflictError, labSnapshot, load, save } from './labFolder.ts';
import { readRepairs, repairSnapshot, writeRepair } from './repairs.ts';
import { type Snapshot, saveBeforeReplacing } from './versions.ts';

export interface AllCode {
  /** The folder of all labs, or null if the learner hasn't begun any. */
  labs: Files | null;
  /** The drafts of the exercises, including their exams. */
  drafts: Files[];
  /** The index in `drafts` of the draft that the learner last used. */
  activeDraft: number;
  /** The repairs in the bug clinic, by the names of their cases. */
  repairs: Record<string, string>;
  /** The entries of localStorage that SETTINGS lists. */
  settings: Record<string, string>;
}

/** The keys for the last page, the place in the article, the Raft that services run on, and the variables' meaning. */
const SETTINGS = ['raftlab-last', 'raftlab-article', 'raftlab-raft', 'raftlab-variables'];

export const noCode = (): AllCode => ({ labs: null, drafts: [], activeDraft: 0, repairs: {}, settings: {} });

/** Reports whether all paths stay inside the folder. "Save as zip" would pass on a path such as "../x.go". */
const isFolder = (o: unknown): boolean =>
  isFiles(o) && !Object.keys(o).some((path) => /^[/\\]|(^|[/\\])\.\.[/\\]/.test(path));

export const isAllCode = (o: unknown): o is AllCode =>
  isObject(o) &&
  (o['labs'] === null || isFolder(o['labs'])) &&
  Array.isArray(o['drafts']) &&
  o['drafts'].every(isFolder) &&
  Number.isSafeInteger(o['activeDraft']) &&
  isFiles(o['repairs']) &&
  isFiles(o['settings']);

/** Returns the stored code. If a part of the storage is unreadable, it returns the rest, and `isComplete` is false. */
export async function collectCode(): Promise<{ code: AllCode; isComplete: boolean }> {
  const code = noCode();
  let isComplete = true;
  try {
    code.labs = (await load())?.files ?? null;
  } catch {
    isComplete = false;
  }

  try {
    const drafts = readDrafts();
    code.drafts = [...drafts.values()].map((text) => parseDraft(text, {}));
    code.activeDraft = Math.max(0, [...drafts.keys()].indexOf(readActiveIndex()));
    code.repairs = readRepairs();
    for (const key of SETTINGS) {
      const value = localStorage.getItem(key);
      if (value !== null) code.settings[key] = value;
    }
  } catch {
    isComplete = false;
  }
  return { code, isComplete };
}

/** Returns the code that replaces other code when it is adopted. Drafts are only added. */
export const replacingSnapshots = ({ labs, repairs }: AllCode): Snapshot[] => [
  ...(labs ? [labSnapshot(labs)] : []),
  ...Object.entries(repairs).map(([name, text]) => repairSnapshot(name, text)),
];

/** Returns the scopes in which adopting `code` would replace the learner's work. A lab's skeleton is none. */
export async function findReplaced(code: AllCode, skeletonHashes: readonly number[]): Promise<string[]> {
  const { code: own } = await collectCode();
  const labs = code.labs && importLabs(own.labs ?? {}, code.labs, skeletonHashes);
  const adopted = new Map(replacingSnapshots({ ...code, labs }).map(({ scope, files }) => [scope, files]));
  const work = findWork(own.labs ?? {}, skeletonHashes);
  return replacingSnapshots({ ...own, labs: work })
    .filter(({ scope, files }) => !onlyAddsFiles(files, adopted.get(scope) ?? files))
    .map(({ scope }) => scope);
}

/** Returns `code` without the given scopes. Its settings and its choice of a draft go too, so the browser's stay. */
export const withoutScopes = (code: AllCode, scopes: string[]): AllCode => ({
  ...code,
  settings: {},
  activeDraft: -1,
  labs: scopes.includes('labs') ? null : code.labs,
  repairs: filterFiles(code.repairs, (name) => !scopes.includes(`clinic/${name}`)),
});

/**
 * Makes a backup's code the current code, and reports whether it replaced any. Replaced code becomes a version first.
 * If the storage is unusable, this function throws. Nothing is lost then, and calling it again adds the rest.
 */
export async function adoptCode(code: AllCode, skeletonHashes: readonly number[] = []): Promise<boolean> {
  let replaced = code.labs !== null && (await adoptLabs(code.labs, skeletonHashes));
  if (code.drafts.length > 0) adoptDrafts(code);
  for (const [name, text] of Object.entries(code.repairs)) {
    const old = readRepairs()[name];
    if (old !== undefined && old !== text) {
      // A clinic page may save an edit while the version is written.
      await keep(() => repairSnapshot(name, readRepairs()[name] ?? old));
      replaced = true;
    }
    writeRepair(name, text);
  }

  for (const [key, value] of Object.entries(code.settings))
    if (SETTINGS.includes(key)) localStorage.setItem(key, value);
  return replaced;
}

async function keep(current: () => Snapshot): Promise<void> {
  if (!(await saveBeforeReplacing(current, 'import')))
    throw new Error(`cannot save a version of ${current().scope}`);
}

async function adoptLabs(imported: Files, skeletonHashes: readonly number[]): Promise<boolean> {
  const old = await load();
  const files = importLabs(old?.files ?? {}, imported, skeletonHashes);
  if (old && sameFiles(old.files, files)) return false;
  if (old) await keep(() => labSnapshot(old.files));

  try {
    const revision = await save({ files, revision: old?.revision ?? 0 });
    const channel = new BroadcastChannel(CHANNEL);
    channel.postMessage(revision);
    channel.close();
  } catch (e) {
    // A lab page saved in the meantime, so its edits need a version too.
    if (e instanceof ConflictError) return adoptLabs(imported, skeletonHashes);
    throw e;
  }
  return old !== undefined;
}

/** Appends the drafts that this browser doesn't have yet. */
function adoptDrafts({ drafts, activeDraft }: AllCode): void {
  const stored = new Map([...readDrafts()].map(([index, text]) => [index, parseDraft(text, {})]));
  let nextIndex = Math.max(-1, ...stored.keys()) + 1;
  for (const [i, files] of drafts.entries()) {
    // A backup of release 0.15 or earlier has this browser's drafts without their marks.
    const isSame = (other: Files): boolean =>
      sameFiles(files, other) || sameFiles(files, withoutGivenMarks(other));
    const index = [...stored].find(([, other]) => isSame(other))?.[0] ?? nextIndex++;
    if (!stored.has(index)) writeDraft(index, files);
    if (i === activeDraft) writeActiveIndex(index);
  }
}
