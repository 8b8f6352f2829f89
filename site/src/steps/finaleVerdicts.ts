// Remembers the verdicts of the finale's tests, so that a return to unchanged code needs no test. A verdict can always be
// computed again, so it is in no backup, and errors of the storage are ignored.
import { readSetting, writeSetting } from '../base/settings.ts';
import type { Files, Text } from '../grader/api.ts';
import { isObject } from '../storage/files.ts';
import { hashText } from '../storage/labBorders.ts';

/** The result of all exams' tests on the exercises' code. */
export interface FinaleVerdict {
  status: 'passed' | 'failed' | 'noBuild';
  /** The description of the first failed run or compile error. */
  reason?: Text | undefined;
}

/** The code is stored only as a hash, because the drafts need the room in localStorage. */
type Entry = FinaleVerdict & { code: number };

const KEY = 'raftlab-finale';
/** The number of verdicts to keep. It is enough for several drafts, and for edits that the learner undoes. */
const MAX_ENTRIES = 20;

/** Identifies the code and the tests. The path of the toolchain's index changes whenever the grader does. */
function hashOf(files: Files): number {
  const sorted = Object.entries(files).sort(([a], [b]) => (a < b ? -1 : 1));
  return hashText(JSON.stringify([TOOLCHAIN_INDEX_PATH, sorted]));
}

/** Returns the stored verdicts, newest first. */
function readEntries(): Entry[] {
  try {
    return (JSON.parse(readSetting(KEY) ?? '[]') as Entry[]).filter(isObject);
  } catch {
    return [];
  }
}

export function readFinaleVerdict(files: Files): FinaleVerdict | undefined {
  const code = hashOf(files);
  return readEntries().find((entry) => entry.code === code);
}

export function writeFinaleVerdict(files: Files, verdict: FinaleVerdict): void {
  const code = hashOf(files);
  const others = readEntries().filter((entry) => entry.code !== code);
  writeSetting(KEY, JSON.stringify([{ ...verdict, code }, ...others].slice(0, MAX_ENTRIES)));
}
