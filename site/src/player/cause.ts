// This file finds the point in a failed run at which the HTML replay (Report.svelte) opens.

import type { Failure } from './decodedRun.ts';
import type { Model } from './model.ts';

interface CauseLocation {
  time: number;
  server: number;
  record: number;
}

/**
 * Returns the record at which the diagnosed cause of a failure happened. For a liveness failure without a cause, it
 * uses the last event of a server in the failure's timeline. It returns undefined if the replay should open at the
 * violation itself.
 */
export function locateCause(model: Model, failure: Failure): CauseLocation | undefined {
  const target =
    failure.cause ??
    (failure.kind === 'liveness' ? failure.steps?.findLast((s) => s.server >= 0) : undefined);
  // A violation in the clients' history is visible only at the end, after all operations involved returned.
  if (!target || failure.history) return undefined;

  // Skip the records at the exact time of a liveness failure. They are only the grader's requests for stack traces.
  const latest = failure.kind === 'liveness' ? Math.min(target.time, failure.time - 1) : target.time;
  // A cause in the failing step itself is best shown together with the violation.
  if (latest === failure.time) return undefined;

  for (let record = model.countAt(latest) - 1; record >= model.first; record--) {
    const r = model.record(record)!;
    if (r.node === target.server) return { time: r.t, server: r.node, record };
  }
  return undefined;
}
