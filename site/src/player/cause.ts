import type { Failure } from './decodedRun.ts';
import type { Model } from './model.ts';

interface CauseLocation {
  time: number;
  server: number;
  record: number;
}

/** The moment of a failure's cause. For a stall without one, it is that of the report's last step. */
export function locateCause(model: Model, failure: Failure): CauseLocation | undefined {
  const target =
    failure.cause ??
    (failure.kind === 'liveness' ? failure.steps?.findLast((s) => s.server >= 0) : undefined);
  // A wrong answer shows only once all of its operations have returned.
  if (!target || failure.history) return undefined;

  // At the time of a stall's failure, the only records are the grader's requests for stacks.
  const latest = failure.kind === 'liveness' ? Math.min(target.time, failure.time - 1) : target.time;
  // A cause in the failing step itself is best shown together with the violation.
  if (latest === failure.time) return undefined;

  for (let record = model.countAt(latest) - 1; record >= model.first; record--) {
    const r = model.record(record)!;
    if (r.node === target.server) return { time: r.t, server: r.node, record };
  }
  return undefined;
}
