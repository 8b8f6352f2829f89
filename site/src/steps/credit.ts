// Decides which of the exercises' code is the learner's own work. A gap that opened solved has a mark (givenMarks.ts).
// Every gap without one is the learner's, because a natural answer often has exactly our lines. For the same reason, a
// learner can claim a gap by deleting its mark.
import type { Files } from '../grader/api.ts';
import type { CourseItem } from '../lesson/curriculum.ts';
import { addedLines } from '../storage/files.ts';
import { hasGivenMark } from '../storage/givenMarks.ts';
import type { Exercise } from './exercises.ts';
import { findGap } from './folder.ts';

/** Counts the lines of `code` that `other` lacks. Blank lines don't count. */
const countAdded = (code: string, other: string): number => addedLines(code, other).match(/.+/g)?.length ?? 0;

const withoutComments = (code: string): string => code.replace(/\/\/.*/g, '');

const codeOf = (exercise: Exercise, files: Files): string => findGap(exercise, files)?.code ?? '';

/**
 * Reports whether an exercise's gap has our solution. A learner who replaces some of our lines has written the exercise,
 * even if the mark is still there. One who only adds a print, deletes a line or edits comments has not.
 */
export function isGiven(exercise: Exercise, files: Files): boolean {
  const marked = codeOf(exercise, files);
  if (!hasGivenMark(marked)) return false;

  const code = withoutComments(marked);
  const solution = withoutComments(exercise.solution);
  return countAdded(solution, code) === 0 || countAdded(code, solution) === 0;
}

export const findOwnExercises = (exercises: Exercise[], files: Files): Exercise[] =>
  exercises.filter((s) => !isGiven(s, files));

/** Counts the lines that the learner wrote in the gaps of their own exercises. */
export function countWrittenLines(exercises: Exercise[], files: Files): number {
  const counts = findOwnExercises(exercises, files).map((exercise) => {
    const code = codeOf(exercise, files);
    if (!hasGivenMark(code)) return countAdded(code, exercise.given);
    return countAdded(withoutComments(code), withoutComments(exercise.solution));
  });
  return counts.reduce((sum, count) => sum + count, 0);
}

/**
 * Returns the items that a pass of `item` finishes. These are the learner's own exercises up to it, because the check
 * ran their tests too. The last exam also covers the earlier exams. An exam counts only if the learner wrote some of its
 * chapter.
 */
export function findEarnedItems(items: CourseItem[], item: CourseItem, own: Exercise[]): CourseItem[] {
  const earned: CourseItem[] = [];
  let wroteInChapter = false;
  for (const covered of items.slice(0, items.indexOf(item) + 1)) {
    if (covered.kind === 'exam') {
      const hasRun = covered === item || item === items.at(-1);
      if (hasRun && wroteInChapter) earned.push(covered);
      wroteInChapter = false;
    } else if (own.some((s) => s.name === covered.name)) {
      earned.push(covered);
      wroteInChapter = true;
    }
  }
  return earned;
}
