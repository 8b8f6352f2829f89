// What the learner has finished, and where they go on.
import type { CompletedIds, ProgressData } from './progress.ts';

/** A place to work. Lessons, steps and exams form the route. A lab's parts and the clinic's cases are off it. */
export interface CourseItem {
  kind: 'lesson' | 'step' | 'exam' | 'part' | 'case';
  name: string;
  /** Such as "Lesson 3". */
  label: string;
  title: string;
  href: string;
  /** Everything that must be done, as in the stored progress. */
  ids: string[];
  /** The number of a step, or of the step before an exam. */
  exerciseNumber?: number;
}

type TrackedItem = Pick<CourseItem, 'kind' | 'ids'>;

/** An exam is stored under the same names as a lab's parts. This id notes that a part was passed in the lab. */
export const passedInLabId = (id: string): string => `lab/${id}`;

/**
 * Returns the stops that are finished. The check of a step or an exam includes the earlier steps, so it
 * finishes them too. An exam counts only once a step is done, because its ids may come from a lab.
 */
export function finishedItems<T extends TrackedItem>(items: readonly T[], done: CompletedIds): Set<T> {
  const hasAllIds = (item: T): boolean => item.ids.every((id) => done.has(id));
  const anyExerciseDone = items.some((item) => item.kind === 'step' && hasAllIds(item));
  const isPassed = (item: T): boolean => hasAllIds(item) && (item.kind !== 'exam' || anyExerciseDone);
  const coversExercises = (item: T): boolean =>
    item.kind === 'step' || (item.kind === 'exam' && !item.ids.some((id) => done.has(passedInLabId(id))));
  const furthest = items.findLastIndex((item) => coversExercises(item) && isPassed(item));
  return new Set(items.filter((item, i) => (item.kind === 'step' ? i <= furthest : isPassed(item))));
}

/** Returns the ids to store when a lab's part has passed. */
export const idsForPassedPart = (id: string, done: CompletedIds): CompletedIds =>
  new Set(done.has(id) ? [] : [id, passedInLabId(id)]);

/** Returns the ids to store when some of the steps and exams have passed. */
export function idsForPassedItems(
  passed: readonly TrackedItem[],
  items: readonly TrackedItem[],
  done: CompletedIds,
): CompletedIds {
  const storedIds = (kind: CourseItem['kind']): string[] =>
    items.flatMap((item) => (item.kind === kind ? item.ids.filter((id) => done.has(id)) : []));
  // Earlier releases didn't note where a part was passed. Before the first step, it was in the lab.
  const labPartIds = storedIds('step').length === 0 ? storedIds('exam') : [];
  return new Set([...passed.flatMap((item) => item.ids), ...labPartIds.map(passedInLabId)]);
}

/**
 * Returns `last` if it isn't finished, or else the next open stop. By default, `last` is the furthest stop
 * that is begun. Learners who skip the lessons stay with the steps.
 */
export function nextItem<T extends TrackedItem>(
  items: readonly T[],
  done: CompletedIds,
  last = items.findLast((item) => item.kind !== 'exam' && item.ids.some((id) => done.has(id))),
): T | undefined {
  const finished = finishedItems(items, done);
  const isUnfinished = (item: T): boolean => !finished.has(item);
  if (last && isUnfinished(last)) return last;
  const nextIndex = last ? items.indexOf(last) + 1 : 0;
  const previousLesson = items.slice(0, nextIndex).findLast((item) => item.kind === 'lesson');
  const skipsLessons = previousLesson !== undefined && isUnfinished(previousLesson);
  const isCandidate = (item: T): boolean => isUnfinished(item) && !(skipsLessons && item.kind === 'lesson');
  const next = items.slice(nextIndex).find(isCandidate) ?? items.find(isCandidate) ?? items.find(isUnfinished);
  if (last?.kind !== 'lesson' || next?.kind === 'lesson') return next;
  // A step needs the code of those before it, however far the learner has read.
  const lastExerciseIndex = items.findLastIndex((item) => item.kind === 'step' && !isUnfinished(item));
  return items.slice(lastExerciseIndex + 1).find((item) => item.kind !== 'lesson' && isUnfinished(item)) ?? next;
}

/** Returns the stop with the latest date in the progress. Of equal ones, it returns the furthest. */
function findLatestItem(items: CourseItem[], { done, answered }: ProgressData): CourseItem | undefined {
  // The day of a review says nothing about where the learner works.
  const day = (id: string): string => (answered[id]?.[1] === 0 ? answered[id][0] : '');
  const dated = items.flatMap((item) =>
    item.ids.filter((id) => done.has(id)).map((id) => ({ item, day: day(id) })),
  );
  return dated.sort((a, b) => a.day.localeCompare(b.day)).at(-1)?.item;
}

/**
 * Returns where "Continue" leads: 'start' before any work, and 'end' at the end of the route.
 * `place` is from home/lastLocation.ts. Imported or older progress has none, so its dates decide.
 */
export function findContinueTarget(
  curriculum: CourseItem[],
  extraItems: CourseItem[],
  progress: ProgressData,
  lastLocation: string,
): CourseItem | 'start' | 'end' {
  const finished = finishedItems(curriculum, progress.done);
  const anyExerciseDone = [...finished].some((item) => item.kind === 'step');
  const examIds = curriculum.flatMap((item) => (anyExerciseDone && item.kind === 'exam' ? item.ids : []));
  const unambiguous = [...extraItems, ...curriculum].filter((item) => item.kind !== 'exam' && !examIds.includes(item.ids[0]!));
  const last =
    [...curriculum, ...extraItems].find((item) => item.href.endsWith(`/${lastLocation}`) && lastLocation) ?? findLatestItem(unambiguous, progress);
  if (!last) return 'start';
  // A part's tick may come from an exam, so it is no reason to move on.
  if (last.kind === 'part') return last;
  if (last.kind !== 'case') {
    const next = nextItem(curriculum, progress.done, last);
    // A learner who has just finished the code isn't sent back to the lessons that they skipped.
    const goesBack = next?.kind === 'lesson' && curriculum.indexOf(next) < curriculum.indexOf(last);
    const codeIsComplete = last.kind !== 'lesson' && curriculum.every((item) => item.kind === 'lesson' || finished.has(item));
    return !next || (codeIsComplete && goesBack) ? 'end' : next;
  }
  const cases = extraItems.filter((item) => item.kind === 'case');
  return nextItem(cases, progress.done, last) ?? nextItem(curriculum, progress.done) ?? 'end';
}
