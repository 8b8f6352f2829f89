// Marks the exercises' code that the learner didn't write. If a draft starts at a later exercise, each solved gap begins
// with a comment:
//
//     // STEP 2: Wait a random time
//     // GIVEN 2
//     return randomMillis(300, 600)
//     // END 2
//
// The mark is in the code, so every copy has it: a backup, a zip, a version, a share link, an exam and the labs' folder.
// Replacing the gap's text removes it, and undo brings it back. `grade init --step` writes the same marks.
import type { Files } from '../grader/api.ts';
import { labOf } from './labBorders.ts';

const MARK = /^[ \t]*\/\/ GIVEN \d+\r?\n/gm;

/** Matches the STEP line of a gap that has code and no mark. */
const UNMARKED_GAP = /^([ \t]*)\/\/ STEP (\d+):.*(\r?\n)(?!\s*\/\/ (?:END|GIVEN) \d)/gm;

const mapGoFiles = (files: Files, change: (code: string) => string): Files =>
  Object.fromEntries(
    Object.entries(files).map(([name, text]) => [name, name.endsWith('.go') ? change(text) : text]),
  );

/** Returns the files with a mark in the gaps of the first `count` exercises, also in the exams' copies. */
export const addGivenMarks = (files: Files, count: number): Files =>
  mapGoFiles(files, (code) =>
    code.replace(UNMARKED_GAP, (line, indent: string, number: string, newline: string) =>
      Number(number) <= count ? `${line}${indent}// GIVEN ${number}${newline}` : line,
    ),
  );

export const withoutGivenMarks = (files: Files): Files => mapGoFiles(files, (code) => code.replace(MARK, ''));

export const hasGivenMark = (code: string): boolean => code.search(MARK) >= 0;

/** Returns the path of a file that has a mark and belongs to a lab, if the labs' folder has one. */
export const findGivenFile = (files: Files, lab: string): string | undefined =>
  Object.keys(files).find(
    (path) => path.endsWith('.go') && hasGivenMark(files[path]!) && labOf(files, path) === lab,
  );
