// Stores the learner's repairs in the bug clinic, as one text in localStorage for each case. The functions that access
// the storage throw if it is unusable.
import type { Snapshot } from './versions.ts';

const PREFIX = 'raftlab-clinic/';

/** Returns the stored repairs by the names of their cases. */
export const readRepairs = (): Record<string, string> =>
  Object.fromEntries(
    Object.keys(localStorage)
      .filter((key) => key.startsWith(PREFIX))
      .map((key) => [key.slice(PREFIX.length), localStorage.getItem(key)!]),
  );

export function writeRepair(name: string, code: string): void {
  localStorage.setItem(PREFIX + name, code);
}

/** The name of the only file in a repair's versions. */
export const REPAIR_FILE = 'repair.go';

export const repairSnapshot = (name: string, code: string): Snapshot => ({
  scope: `clinic/${name}`,
  files: { [REPAIR_FILE]: code },
});
