// Adds the marks of givenMarks.ts to the drafts and versions of releases up to 0.15. Those releases stored the number
// of a draft's given exercises separately, under "raftlab-given/N". Their backups and zips lack that number.
//
// The number is only read, because an open tab of such a release still needs it. That tab keeps the marks, which are
// ordinary comments. A draft gets its marks whenever it is read, until this release writes it. From then on, a missing
// mark means that the learner has replaced our code.
import { readSetting } from '../base/settings.ts';
import type { Files } from '../grader/api.ts';
import { isFiles } from './files.ts';
import { addGivenMarks } from './givenMarks.ts';

/** The key of the time at which a draft was first written with its marks, in milliseconds since 1970. */
const convertedKey = (draft: number): string => `raftlab-given-converted/${draft}`;

/** Returns the number of exercises that lack their marks in the code that a draft had at `time`, or has now. */
function countUnmarked(draft: number, time = Infinity): number {
  const converted = readSetting(convertedKey(draft));
  if (converted !== null && time >= Number(converted)) return 0;
  return Number(readSetting(`raftlab-given/${draft}`)) || 0;
}

/** Returns a draft's JSON with its marks. A damaged draft stays as it is. */
export function upgradeDraft(draft: number, text: string): string {
  const count = countUnmarked(draft);
  if (count === 0) return text;

  try {
    const files: unknown = JSON.parse(text);
    return isFiles(files) ? JSON.stringify(addGivenMarks(files, count)) : text;
  } catch {
    return text;
  }
}

/** Returns the files of a draft's version with their marks. */
export const upgradeVersion = (draft: number, time: number, files: Files): Files =>
  addGivenMarks(files, countUnmarked(draft, time));

/** Calls `write`, which stores a draft with its marks, and ends the conversion of that draft. */
export function writeConverted(draft: number, write: () => void): void {
  const converts = countUnmarked(draft) > 0;
  // The time goes first, because a full disk can't refuse its removal. So both are stored, or neither is.
  if (converts) localStorage.setItem(convertedKey(draft), String(Date.now()));
  try {
    write();
  } catch (e) {
    if (converts) localStorage.removeItem(convertedKey(draft));
    throw e;
  }
}
