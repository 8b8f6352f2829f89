// Decides which of the exercises' code is the learner's own work. After "Start here from working code", a draft
// has our solutions of its first exercises (givenCounts.ts). Such a gap counts as ours while it has all lines of our
// solution. Every other gap is the learner's, because a natural answer often has exactly our lines.
import type { Files } from '../grader/api.ts';
import type { CourseItem } from '../lesson/curriculum.ts';
import { addedLines } from '../storage/files.ts';
import type { Exercise } from './exercises.ts';
import { findAnswers, findGap } from './folder.ts';

function hasOurSolution(exercise: Exercise, files: Files): boolean {
  const { solution } = exercise;
  return solution !== '' && addedLines(solution, findGap(exercise, files)?.code ?? '').trim() === '';
}

/** Returns the exercises that the learner wrote, in a draft whose first `givenCount` exercises were given. */
export const findOwnExercises = (exercises: Exercise[], files: Files, givenCount: number): Exercise[] =>
  exercises.filter((s) => s.number > givenCount || !hasOurSolution(s, files));

/** Returns the exercises that a pass may finish: the learner's own, and those named in `checked`. */
export const findCreditedExercises = (
  exercises: Exercise[],
  own: Exercise[],
  checked: string[],
): Exercise[] => exercises.filter((s) => own.includes(s) || checked.includes(s.name));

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
