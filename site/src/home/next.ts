import type { Progress } from '../lesson/progress.ts';

/** A place on the way through the site. A part belongs to a lab that starts from its skeleton. */
export interface Stop {
  kind: 'lesson' | 'step' | 'exam' | 'part';
  name: string;
  /** Such as "Lesson 3". */
  label: string;
  title: string;
  href: string;
  note: string;
  /** Everything that must be done, as in the stored progress. */
  ids: string[];
  /** The number of a step, or of the step before an exam. */
  step?: number;
}

/**
 * Where the learner goes on: a lesson that is begun comes first, then what follows the last stop that is done.
 * So nobody is sent back to a lesson that was added before it. But a step needs the code of those before it.
 */
export function nextOf<T extends Pick<Stop, 'kind' | 'ids'>>(
  stops: readonly T[],
  done: Progress,
): T | undefined {
  const begun = (s: T): boolean => s.ids.some((id) => done.has(id));
  const open = (s: T): boolean => s.ids.some((id) => !done.has(id));
  const after = (ok: (s: T) => boolean): T[] => stops.slice(stops.findLastIndex(ok) + 1).filter(open);
  const next =
    stops.find((s) => s.kind === 'lesson' && begun(s) && open(s)) ??
    after((s) => s.kind !== 'exam' && !open(s))[0] ??
    stops.find(open);
  if (next?.kind !== 'step') return next;
  return after((s) => s.kind === 'step' && !open(s)).find((s) => s.kind !== 'lesson') ?? next;
}
