// Decides which items of the website's course the learner has finished, and which item comes next. The curriculum is
// the recommended order of the article, lessons, coding exercises and exams; home/loadCurriculum.ts builds it.
//
// The stored progress is a set of IDs, such as "steps/start". The finished items are derived from these IDs on every
// read, so all pages agree on which exercises a pass finishes.
//
// An exam runs tests of the Raft lab. The learner can pass them with three kinds of code, and each has its own ID:
//
// - The exercises' code stores "exams/election", which also finishes the earlier exercises.
// - A rewrite, which is a copy of that code, stores "rewrites/election". It finishes the exam, but no exercise.
// - The code on the lab's page stores "code/election", which finishes only that part of the lab.
//
// A learner may skip exercises, and work on with our solutions of them. A pass then stores an ID such as
// "steps/only/install" or "exams/only/compaction", which finishes no earlier exercise.
import type { CompletedIds, ProgressData } from '../progress/progress.ts';

/** A unit of work for the learner, such as a lesson or a coding exercise. */
export interface CourseItem {
  /**
   * The article, lessons, exercises ('step') and exams form the curriculum. The parts of the labs and the cases of the
   * bug clinic are extra items outside it.
   */
  kind: 'article' | 'lesson' | 'step' | 'exam' | 'part' | 'case';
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

/** The ID that the article stores when the reader reaches its last section. */
export const ARTICLE_ID = 'article/short';

type TrackedItem = Pick<CourseItem, 'kind' | 'ids'>;

export const hasAllIds = (item: TrackedItem, done: CompletedIds): boolean =>
  item.ids.every((id) => done.has(id));

/** Returns the ID to store when the learner passes an exam's rewrite. */
export const rewriteId = (exam: TrackedItem): string => exam.ids[0]!.replace('exams/', 'rewrites/');

/** Returns the ID that finishes an exercise or exam without the exercises before it. */
const onlyId = (item: TrackedItem): string => item.ids[0]!.replace('/', '/only/');

/** Returns all IDs that record work on an item. */
const idsOf = (item: TrackedItem): string[] =>
  item.kind === 'step' || item.kind === 'exam' ? [...item.ids, onlyId(item)] : item.ids;

/** Reports whether the learner has passed an exercise or exam with the exercises' code. */
export const hasPassed = (item: TrackedItem, done: CompletedIds): boolean =>
  idsOf(item).some((id) => done.has(id));

/** Returns the IDs to store for the `earned` exercises and exams, so that they finish no other item. */
export function idsToStore<T extends TrackedItem>(items: T[], earned: T[], done: CompletedIds): string[] {
  const finished = finishedItems(items, done);
  const skipped = items.findIndex((s) => s.kind === 'step' && !finished.has(s) && !earned.includes(s));
  return earned.flatMap((item) => (skipped >= 0 && skipped < items.indexOf(item) ? onlyId(item) : item.ids));
}

/** The ID that opens the finale if the last exam has passed on code that earns the learner no tick for it. */
export const FINALE_ID = 'steps/finale';

/** Reports whether the learner may open the finale. `items` lists the exercises and exams. */
export function hasReachedFinale(items: TrackedItem[], done: CompletedIds): boolean {
  const finished = finishedItems(items, done);
  const hasFinishedLastTwo = items.slice(-2).every((item) => finished.has(item));
  return hasFinishedLastTwo || done.has(rewriteId(items.at(-1)!)) || done.has(FINALE_ID);
}

/**
 * Returns the finished items. Passing an exercise, or an exam with the exercises' code, also finishes all earlier
 * exercises, because its tests run their code too.
 */
export function finishedItems<T extends TrackedItem>(items: readonly T[], done: CompletedIds): Set<T> {
  const furthest = items.findLastIndex(
    (item) => ['step', 'exam'].includes(item.kind) && hasAllIds(item, done),
  );
  const isFinished = (item: T, i: number): boolean => {
    if (item.kind === 'step') return i <= furthest || hasPassed(item, done);
    if (item.kind === 'exam') return hasPassed(item, done) || done.has(rewriteId(item));
    return hasAllIds(item, done);
  };
  return new Set(items.filter(isFinished));
}

/**
 * Returns the item to work on next, or undefined if all are finished. The parameter `last` is the item that the
 * learner last worked on, and defaults to the furthest item with any progress. If that item is unfinished, it is
 * returned. Otherwise the result is the next unfinished item.
 */
export function nextItem<T extends TrackedItem>(
  items: readonly T[],
  done: CompletedIds,
  last = items.findLast((item) => idsOf(item).some((id) => done.has(id))),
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
    idsOf(item)
      .filter((id) => done.has(id))
      .map((id) => ({ item, day: day(id) })),
  );
  return dated.sort((a, b) => a.day.localeCompare(b.day)).at(-1)?.item;
}

/**
 * Returns the target of the home page's "Continue" link: an item, or 'end' if the curriculum is finished.
 *
 * `lastLocation` is the path of the page on which the learner last worked (home/lastLocation.ts). It is '' if that page
 * is unknown, as after an import of progress. The dates in the progress then identify the latest work.
 */
export function findContinueTarget(
  [article, ...curriculum]: CourseItem[],
  extraItems: CourseItem[],
  progress: ProgressData,
  lastLocation: string,
): CourseItem | 'end' {
  const items = [...extraItems, ...curriculum];
  const last =
    items.find((item) => item.href.endsWith(`/${lastLocation}`) && lastLocation) ??
    findLatestItem(items, progress);
  // Learners also look things up in the article, so "Continue" leads there only until they begin other work.
  if (!last)
    return progress.done.has(ARTICLE_ID) ? curriculum.find((item) => item.kind === 'step')! : article!;

  // A lab's parts share their code, and the page of a passed part links to the next one.
  if (last.kind === 'part') return last;

  if (last.kind !== 'case') {
    const next = nextItem(curriculum, progress.done, last);
    // A learner who just finished the last exercise or exam isn't sent back to the lessons that they skipped.
    const goesBack = next?.kind === 'lesson' && curriculum.indexOf(next) < curriculum.indexOf(last);
    const finished = finishedItems(curriculum, progress.done);
    const codeIsComplete =
      last.kind !== 'lesson' && curriculum.every((item) => item.kind === 'lesson' || finished.has(item));
    return !next || (codeIsComplete && goesBack) ? 'end' : next;
  }

  const cases = extraItems.filter((item) => item.kind === 'case');
  return nextItem(cases, progress.done, last) ?? nextItem(curriculum, progress.done) ?? 'end';
}
