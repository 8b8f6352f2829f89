// Encodes the file that a student hands in with "Save the submission": the output of `grade --json`, plus the graded
// source files. grader.ParseSubmission reads it. An instructor can confirm the result with `grade batch verify`, which
// rebuilds the files and runs the same tests with the same seeds.

import type { Files, Result } from '../grader/api.ts';

export function encodeSubmission(result: Result, files: Files): string {
  return `${JSON.stringify({ ...result, files }, null, 1)}\n`;
}
