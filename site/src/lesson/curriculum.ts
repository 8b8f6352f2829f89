// Decides which items of the website's course the learner has finished, and which item comes next. The curriculum is
// the recommended order of lessons, coding exercises and exams; home/loadCurriculum.ts builds it.
//
// The stored progress is a set of IDs, such as "steps/start". The finished items are derived from these IDs on every
// read, so all pages agree on which exercises a pass finishes.
//
// An exam runs the tests of a part of the Raft lab. The learner can pass these tests with three kinds of code:
//
// - The exercises' code. This stores the exam's ID, such as "code/election", and finishes the earlier exercises.
// - A rewrite, which is a copy of that code. This stores only "rewrite/code/election", and finishes no exercise.
// - Separate code on the lab's page. This stores the exam's ID too, so several functions below have to tell it apart.
import type { CompletedIds, ProgressData } from './progress.ts';

/** A unit of work for the learner, such as a lesson or a coding exercise. */
export interface CourseItem {
  /**
   * Lessons, exercises ('step') and exams form the curriculum. The parts of the labs and the cases of the bug clinic
   * are extra items outside it.
   */
  kind: 'lesson' | 'step' | 'exam' | 'part' | 'case';
  name: string;
  /** A short name for display, such as "Lesson 3". */
  label: string;
  title: string;
  href: string;
  /** The item is finished when the learner's stored progress contains all of these IDs. */
  ids: string[];
  /** The number of an exercise. For an exam, it is the number of the exercise before it. */
  exerciseNumber?: number;
}

type TrackedItem = Pick<CourseItem, 'kind' | 'ids'>;

/**
 * Returns the extra ID that marks a lab part as passed on the lab's page rather than in an exam. Both ways store the
 * same main ID, such as "code/election", but only the exam finishes the exercises before it.
 */
export const passedInLabId = (id: string): string => `lab/${id}`;

/** Returns the extra ID that marks a lab part as passed with the exercises' code, after it was passed in the lab. */
const passedInBothId = (id: string): string => `both/${id}`;

/** Returns the IDs to add to the progress when the learner passes an exam's rewrite. */
export const idsForPassedRewrite = (exam: TrackedItem): CompletedIds =>
  new Set(exam.ids.map((id) => `rewrite/${id}`));

export const isPassedRewrite = (item: TrackedItem, done: CompletedIds): boolean =>
  item.kind === 'exam' && [...idsForPassedRewrite(item)].every((id) => done.has(id));

/** Reports whether the exercises' own code has passed an exam, and not only a rewrite or the lab page's code. */
export const isPassedWithExercises = (exam: TrackedItem, done: CompletedIds): boolean =>
  exam.ids.every((id) => done.has(id) && (!done.has(passedInLabId(id)) || done.has(passedInBothId(id))));

/**
 * Returns the finished items. Passing an exercise, or an exam with the exercises' code, also finishes all earlier
 * exercises, because its tests run their code too.
 *
 * An exam shares its IDs with parts of the Raft lab. If no exercise is done, those IDs probably come from the lab, so
 * the exam doesn't count as finished.
 */
export function finishedItems<T extends TrackedItem>(items: readonly T[], done: CompletedIds): Set<T> {
  const hasAllIds = (item: T): boolean => item.ids.every((id) => done.has(id));
  const anyExerciseDone = items.some((item) => item.kind === 'step' && hasAllIds(item));
  const isPassed = (item: T): boolean => hasAllIds(item) && (item.kind !== 'exam' || anyExerciseDone);
  const coversExercises = (item: T): boolean =>
    item.kind === 'step' || (item.kind === 'exam' && isPassedWithExercises(item, done));

  const furthest = items.findLastIndex((item) => coversExercises(item) && isPassed(item));
  const isFinished = (item: T, i: number): boolean =>
    item.kind === 'step' ? i <= furthest : isPassed(item) || isPassedRewrite(item, done);
  return new Set(items.filter(isFinished));
}

/** Returns the IDs to add to the progress when the learner passes a part of a lab. */
export const idsForPassedPart = (id: string, done: CompletedIds): CompletedIds =>
  new Set(done.has(id) ? [] : [id, passedInLabId(id)]);

/** Returns the IDs to add to the progress when the learner passes the exercises and exams in `passed`. */
export function idsForPassedItems(
  passed: readonly TrackedItem[],
  items: readonly TrackedItem[],
  done: CompletedIds,
): CompletedIds {
  const storedIds = (kind: CourseItem['kind']): string[] =>
    items.flatMap((item) => (item.kind === kind ? item.ids.filter((id) => done.has(id)) : []));

  // Earlier releases didn't mark whether an exam's ID was earned in the lab. If no exercise is stored yet, the stored
  // exam IDs must come from the lab. Mark them now: once an exercise is stored, they would look like passed exams.
  const labPartIds = storedIds('step').length === 0 ? storedIds('exam') : [];
  const passedIds = passed.flatMap((item) => item.ids);
  const inBoth = passedIds.filter((id) => labPartIds.includes(id) || done.has(passedInLabId(id)));
  return new Set([...passedIds, ...labPartIds.map(passedInLabId), ...inBoth.map(passedInBothId)]);
}

/**
 * Returns the item to work on next, or undefined if all are finished. The parameter `last` is the item that the
 * learner last worked on, and defaults to the furthest item with any progress. If that item is unfinished, it is
 * returned. Otherwise the result is the next unfinished item.
 */
export function nextItem<T extends TrackedItem>(
  items: readonly T[],
  done: CompletedIds,
  last = items.findLast((item) => item.kind !== 'exam' && item.ids.some((id) => done.has(id))),
): T | undefined {
  const finished = finishedItems(items, done);
  const isUnfinished = (item: T): boolean => !finished.has(item);
  if (last && isUnfinished(last)) return last;

  // A learner who left the previous lesson unfinished is skipping the lessons, so prefer exercises and exams.
  const nextIndex = last ? items.indexOf(last) + 1 : 0;
  const previousLesson = items.slice(0, nextIndex).findLast((item) => item.kind === 'lesson');
  const skipsLessons = previousLesson !== undefined && isUnfinished(previousLesson);
  const isCandidate = (item: T): boolean => isUnfinished(item) && !(skipsLessons && item.kind === 'lesson');
  const next =
    items.slice(nextIndex).find(isCandidate) ?? items.find(isCandidate) ?? items.find(isUnfinished);
  if (last?.kind !== 'lesson' || next?.kind === 'lesson') return next;

  // The learner just finished a lesson, and an exercise or exam comes next. Each exercise builds on the earlier
  // exercises, so continue after the last finished exercise, even if the learner has read far ahead in the lessons.
  const lastExerciseIndex = items.findLastIndex((item) => item.kind === 'step' && !isUnfinished(item));
  return (
    items.slice(lastExerciseIndex + 1).find((item) => item.kind !== 'lesson' && isUnfinished(item)) ?? next
  );
}

/** Returns the item with the most recent progress. If several have the same date, the last in `items` wins. */
function findLatestItem(items: CourseItem[], { done, answered }: ProgressData): CourseItem | undefined {
  // answered[id] holds a date and a count of correct reviews. A review overwrites the date of the original work, so
  // use the date only if the count is 0.
  const day = (id: string): string => (answered[id]?.[1] === 0 ? answered[id][0] : '');
  const dated = items.flatMap((item) =>
    item.ids.filter((id) => done.has(id)).map((id) => ({ item, day: day(id) })),
  );
  return dated.sort((a, b) => a.day.localeCompare(b.day)).at(-1)?.item;
}

/**
 * Returns the target of the home page's "Continue" link: an item, 'start' if the learner has done nothing yet, or
 * 'end' if the curriculum is finished.
 *
 * `lastLocation` is the path of the page on which the learner last worked (home/lastLocation.ts). It is '' if the
 * progress was imported or stored by an older release. The dates in the progress then identify the latest work.
 */
export function findContinueTarget(
  curriculum: CourseItem[],
  extraItems: CourseItem[],
  progress: ProgressData,
  lastLocation: string,
): CourseItem | 'start' | 'end' {
  // Find the item that the learner last worked on. When going by dates, ignore each ID that could come from either an
  // exam or a lab.
  const finished = finishedItems(curriculum, progress.done);
  const anyExerciseDone = [...finished].some((item) => item.kind === 'step');
  const examIds = curriculum.flatMap((item) => (anyExerciseDone && item.kind === 'exam' ? item.ids : []));
  const unambiguous = [...extraItems, ...curriculum].filter(
    (item) => item.kind !== 'exam' && !examIds.includes(item.ids[0]!),
  );
  const last =
    [...curriculum, ...extraItems].find((item) => item.href.endsWith(`/${lastLocation}`) && lastLocation) ??
    findLatestItem(unambiguous, progress);
  if (!last) return 'start';

  // If the learner last worked on a lab part, return to that part even if it looks finished. Its ID may have been
  // stored by an exam rather than by the lab.
  if (last.kind === 'part') return last;

  if (last.kind !== 'case') {
    const next = nextItem(curriculum, progress.done, last);
    // A learner who just finished the last exercise or exam isn't sent back to the lessons that they skipped.
    const goesBack = next?.kind === 'lesson' && curriculum.indexOf(next) < curriculum.indexOf(last);
    const codeIsComplete =
      last.kind !== 'lesson' && curriculum.every((item) => item.kind === 'lesson' || finished.has(item));
    return !next || (codeIsComplete && goesBack) ? 'end' : next;
  }

  const cases = extraItems.filter((item) => item.kind === 'case');
  return nextItem(cases, progress.done, last) ?? nextItem(curriculum, progress.done) ?? 'end';
}
