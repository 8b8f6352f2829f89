// Extracts the function that calls an exercise's function, for tasks that refer to that caller.
import type { Files } from '../grader/api.ts';
import type { Exercise } from './exercises.ts';
import { findMethod, lineAt } from './source.ts';

export interface CallerLine {
  /** The 1-based number of the line in its file. */
  number: number;
  text: string;
  /** Whether the line calls the exercise's function. */
  isCall: boolean;
}

/**
 * Returns the lines of an exercise's caller, without blank lines and the markers of other exercises. Returns undefined
 * if the exercise names no caller, or the learner has removed the call.
 */
export function findCaller(
  exercise: Exercise,
  files: Files,
): { file: string; lines: CallerLine[] } | undefined {
  const method = exercise.caller ? findMethod(files, exercise.caller) : undefined;
  if (!method) return undefined;

  const source = files[method.file]!;
  const first = lineAt(source, method.start);
  const lines = source
    .slice(method.start, method.end)
    .split(/\r?\n/)
    .map((text, i) => ({ number: first + i, text, isCall: text.includes(`.${exercise.method}(`) }))
    .filter(({ text }) => !/^\s*(\/\/ (STEP|END) \d+\b.*)?$/.test(text));
  return lines.some((line) => line.isCall) ? { file: method.file, lines } : undefined;
}
