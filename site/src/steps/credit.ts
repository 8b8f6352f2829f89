// Decides which of the exercises' code is the learner's own work. A draft may have our solutions of the earlier
// exercises, after "Start here from working code" or "grade init --step". A draft doesn't record who wrote a gap, so a
// gap counts as ours if it has all lines of our solution, unless the learner has checked that exercise.
import type { Files } from '../grader/api.ts';
import type { CourseItem } from '../lesson/curriculum.ts';
import { addedLines } from '../storage/files.ts';
import type { Exercise } from './exercises.ts';
import { findAnswers, findGap } from './folder.ts';

function hasOurSolution(exercise: Exercise, files: Files): boolean {
  const { solution } = exercise;
  return solution !== '' && addedLines(solution, findGap(exercise, files)?.code ?? '').trim() === '';
}

/** Returns the exercises that the learner wrote. `isChecked` reports whether the learner passed an exercise's check. */
export const findOwnExercises = (
  exercises: Exercise[],
  files: Files,
  isChecked: (exercise: Exercise) => boolean,
): Exercise[] => exercises.filter((s) => isChecked(s) || !hasOurSolution(s, files));

/** Counts the lines that the learner added to the exercises' gaps. Blank lines don't count. */
export const countWrittenLines = (exercises: Exercise[], files: Files): number =>
  Object.values(findAnswers(exercises, files)).flatMap((code) => code.match(/.+/g) ?? []).length;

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
