// This file finds the point in a failed run at which Replay.svelte opens.

import type { Failure } from './decodedRun.ts';
import type { Model } from './model.ts';

interface CauseLocation {
  server: number;
  record: number;
}

/**
 * Returns the record at which the diagnosed cause of a failure happened. If a liveness failure has no diagnosed cause,
 * the last server event in the failure's timeline is used instead. Returns undefined if the replay should open at the
 * violation itself.
 */
export function locateCause(model: Model, failure: Failure): CauseLocation | undefined {
  const target =
    failure.cause ??
    (failure.kind === 'liveness' ? failure.steps?.findLast((s) => s.server >= 0) : undefined);
  // If client operations demonstrate the violation (failure.history), open at the violation. Any earlier, some of
  // their results would still be missing.
  if (!target || failure.history) return undefined;

  // Skip the records at the exact time of a liveness failure. They are only the grader's requests for stack traces.
  const latest = failure.kind === 'liveness' ? Math.min(target.time, failure.time - 1) : target.time;
  // If the cause and the violation happen at the same time, opening at the violation shows both.
  if (latest === failure.time) return undefined;

  for (let record = model.countAt(latest) - 1; record >= model.first; record--) {
    const r = model.record(record)!;
    if (r.node === target.server) return { server: r.node, record };
  }
  return undefined;
}
