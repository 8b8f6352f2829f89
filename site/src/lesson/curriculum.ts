// Decides which items of the course the learner has finished, and which item comes next. The curriculum is the
// recommended order of lessons, coding exercises and exams; home/loadCurriculum.ts builds it.
//
// The stored progress is only a set of IDs, such as "steps/start". The finished items are derived from it on every
// read, so all pages agree that a passed exercise or exam also finishes the exercises before it.
import type { CompletedIds, ProgressData } from './progress.ts';

/** A unit of work in the course. */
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
  /** The progress IDs that must all be completed to finish the item. */
  ids: string[];
  /** The number of an exercise. For an exam, it is the number of the exercise before it. */
  exerciseNumber?: number;
}

type TrackedItem = Pick<CourseItem, 'kind' | 'ids'>;

/**
 * Returns the marker ID which records that a part was passed in the lab rather than in an exam. Both store the same
 * ID, such as "code/election", but only the exam finishes the exercises before it.
 */
export const passedInLabId = (id: string): string => `lab/${id}`;

/**
 * Returns the finished items. The check of an exercise or exam runs the code of all earlier exercises, so passing it
 * finishes them too. Exams count only if at least one exercise is done, because otherwise their IDs probably come from
 * a lab.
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

  // Progress from earlier releases has no passedInLabId markers. If no exercise is stored yet, the stored exam IDs
  // must come from the lab, so mark them now, before they start to count as exams.
  const labPartIds = storedIds('step').length === 0 ? storedIds('exam') : [];
  return new Set([...passed.flatMap((item) => item.ids), ...labPartIds.map(passedInLabId)]);
}

/**
 * Returns the item to work on next, or undefined if all are finished. That is `last` if it is unfinished, and
 * otherwise the next unfinished item. By default, `last` is the furthest item with any progress.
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

  // The learner moves from a lesson to the code. Each exercise builds on the earlier ones, so continue after the last
  // finished exercise, however many lessons the learner has read.
  const lastExerciseIndex = items.findLastIndex((item) => item.kind === 'step' && !isUnfinished(item));
  return (
    items.slice(lastExerciseIndex + 1).find((item) => item.kind !== 'lesson' && isUnfinished(item)) ?? next
  );
}

/** Returns the item with the most recent progress. If several have the same date, the last in `items` wins. */
function findLatestItem(items: CourseItem[], { done, answered }: ProgressData): CourseItem | undefined {
  // A successful review overwrites the date, which then no longer shows when the learner worked on the item.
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
 * `lastLocation` is the path at which the learner last worked, from home/lastLocation.ts. It is '' for imported or
 * older progress, and then the dates in the progress decide.
 */
export function findContinueTarget(
  curriculum: CourseItem[],
  extraItems: CourseItem[],
  progress: ProgressData,
  lastLocation: string,
): CourseItem | 'start' | 'end' {
  // Find the item that the learner last worked on. An ID that could come from either an exam or a lab is no evidence
  // for that.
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

  // A lab's part may look finished only because the exam with the same ID was passed, so stay on the part.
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
