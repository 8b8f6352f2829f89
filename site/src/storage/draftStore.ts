// Stores the drafts of the exercises in localStorage. All functions but parseDraft throw if the storage is unusable.
import type { Files } from '../grader/api.ts';
import { upgradeDraft, writeConverted } from './draftStore.stored.ts';
import { isFiles } from './files.ts';

/** The storage key of the active draft's index. Draft n is stored as JSON under the key "raftlab-steps/n". */
const KEY = 'raftlab-steps';

/** Returns the drafts' JSON, ordered by index. Indexes may be missing if the storage was cleared under an open tab. */
export function readDrafts(storage: Pick<Storage, 'getItem'> = localStorage): Map<number, string> {
  const indexes = Object.keys(storage)
    .flatMap((key) => /^raftlab-steps\/(0|[1-9]\d{0,3})$/.exec(key)?.[1] ?? [])
    .map(Number)
    .sort((a, b) => a - b);
  return new Map(indexes.map((index) => [index, upgradeDraft(index, storage.getItem(`${KEY}/${index}`)!)]));
}

/** Returns the name under which editTimes.ts records the changes of one draft. */
export const draftScope = (index: number): string => `draft/${index}`;

/** Stores a draft, and returns its JSON. */
export function writeDraft(index: number, files: Files): string {
  const text = JSON.stringify(files);
  writeConverted(index, () => localStorage.setItem(`${KEY}/${index}`, text));
  return text;
}

/** Parses a draft's JSON. A damaged draft becomes the initial files plus damaged.txt, which holds the raw text. */
export function parseDraft(text: string, initialFiles: Files): Files {
  try {
    const files: unknown = JSON.parse(text);
    if (isFiles(files)) return files;
  } catch {
    // Invalid JSON counts as a damaged draft.
  }
  return { ...initialFiles, 'damaged.txt': text };
}

/** Returns the index of the draft that was last chosen or edited, or else of the first draft. */
export function readActiveIndex(): number {
  const indexes = [...readDrafts().keys()];
  const index = Number(localStorage.getItem(KEY));
  return indexes.includes(index) ? index : (indexes[0] ?? 0);
}

export function writeActiveIndex(index: number): void {
  localStorage.setItem(KEY, String(index));
}
