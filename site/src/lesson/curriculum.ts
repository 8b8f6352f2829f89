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

type Counted = Pick<CourseItem, 'kind' | 'ids'>;

/** An exam is stored under the same names as a lab's parts. This id notes that a part was passed in the lab. */
export const passedInLabId = (id: string): string => `lab/${id}`;

/**
 * Returns the stops that are finished. The check of a step or an exam includes the earlier steps, so it
 * finishes them too. An exam counts only once a step is done, because its ids may come from a lab.
 */
export function finishedItems<T extends Counted>(stops: readonly T[], done: CompletedIds): Set<T> {
  const has = (s: T): boolean => s.ids.every((id) => done.has(id));
  const stepping = stops.some((s) => s.kind === 'step' && has(s));
  const counts = (s: T): boolean => has(s) && (s.kind !== 'exam' || stepping);
  const checksSteps = (s: T): boolean =>
    s.kind === 'step' || (s.kind === 'exam' && !s.ids.some((id) => done.has(passedInLabId(id))));
  const furthest = stops.findLastIndex((s) => checksSteps(s) && counts(s));
  return new Set(stops.filter((s, i) => (s.kind === 'step' ? i <= furthest : counts(s))));
}

/** Returns the ids to store when a lab's part has passed. */
export const idsForPassedPart = (id: string, done: CompletedIds): CompletedIds =>
  new Set(done.has(id) ? [] : [id, passedInLabId(id)]);

/** Returns the ids to store when some of the steps and exams have passed. */
export function idsForPassedItems(
  passed: readonly Counted[],
  stops: readonly Counted[],
  done: CompletedIds,
): CompletedIds {
  const stored = (kind: CourseItem['kind']): string[] =>
    stops.flatMap((s) => (s.kind === kind ? s.ids.filter((id) => done.has(id)) : []));
  // Earlier releases didn't note where a part was passed. Before the first step, it was in the lab.
  const parts = stored('step').length === 0 ? stored('exam') : [];
  return new Set([...passed.flatMap((s) => s.ids), ...parts.map(passedInLabId)]);
}

/**
 * Returns `last` if it isn't finished, or else the next open stop. By default, `last` is the furthest stop
 * that is begun. Learners who skip the lessons stay with the steps.
 */
export function nextItem<T extends Counted>(
  stops: readonly T[],
  done: CompletedIds,
  last = stops.findLast((s) => s.kind !== 'exam' && s.ids.some((id) => done.has(id))),
): T | undefined {
  const over = finishedItems(stops, done);
  const open = (s: T): boolean => !over.has(s);
  if (last && open(last)) return last;
  const at = last ? stops.indexOf(last) + 1 : 0;
  const lesson = stops.slice(0, at).findLast((s) => s.kind === 'lesson');
  const skips = lesson !== undefined && open(lesson);
  const wanted = (s: T): boolean => open(s) && !(skips && s.kind === 'lesson');
  const next = stops.slice(at).find(wanted) ?? stops.find(wanted) ?? stops.find(open);
  if (last?.kind !== 'lesson' || next?.kind === 'lesson') return next;
  // A step needs the code of those before it, however far the learner has read.
  const written = stops.findLastIndex((s) => s.kind === 'step' && !open(s));
  return stops.slice(written + 1).find((s) => s.kind !== 'lesson' && open(s)) ?? next;
}

/** Returns the stop with the latest date in the progress. Of equal ones, it returns the furthest. */
function latest(stops: CourseItem[], { done, answered }: ProgressData): CourseItem | undefined {
  // The day of a review says nothing about where the learner works.
  const day = (id: string): string => (answered[id]?.[1] === 0 ? answered[id][0] : '');
  const dated = stops.flatMap((stop) =>
    stop.ids.filter((id) => done.has(id)).map((id) => ({ stop, day: day(id) })),
  );
  return dated.sort((a, b) => a.day.localeCompare(b.day)).at(-1)?.stop;
}

/**
 * Returns where "Continue" leads: 'start' before any work, and 'end' at the end of the route.
 * `place` is from home/lastLocation.ts. Imported or older progress has none, so its dates decide.
 */
export function findContinueTarget(
  route: CourseItem[],
  others: CourseItem[],
  kept: ProgressData,
  place: string,
): CourseItem | 'start' | 'end' {
  const over = finishedItems(route, kept.done);
  const stepping = [...over].some((s) => s.kind === 'step');
  const exams = route.flatMap((s) => (stepping && s.kind === 'exam' ? s.ids : []));
  const certain = [...others, ...route].filter((s) => s.kind !== 'exam' && !exams.includes(s.ids[0]!));
  const last =
    [...route, ...others].find((s) => s.href.endsWith(`/${place}`) && place) ?? latest(certain, kept);
  if (!last) return 'start';
  // A part's tick may come from an exam, so it is no reason to move on.
  if (last.kind === 'part') return last;
  if (last.kind !== 'case') {
    const next = nextItem(route, kept.done, last);
    // A learner who has just finished the code isn't sent back to the lessons that they skipped.
    const goesBack = next?.kind === 'lesson' && route.indexOf(next) < route.indexOf(last);
    const built = last.kind !== 'lesson' && route.every((s) => s.kind === 'lesson' || over.has(s));
    return !next || (built && goesBack) ? 'end' : next;
  }
  const cases = others.filter((s) => s.kind === 'case');
  return nextItem(cases, kept.done, last) ?? nextItem(route, kept.done) ?? 'end';
}
