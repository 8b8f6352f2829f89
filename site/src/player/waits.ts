// This file selects the blocked goroutines that a failure shows. The terminal's report does the same in
// grader/report/waits.go.
import type { Failure } from './decodedRun.ts';

type Activity = NonNullable<Failure['activity']>[number];
type Wait = NonNullable<Activity['waits']>[number];

/**
 * Returns the waits of a node that may help with the failure. It omits the goroutines that only sleep, as every ticker
 * does most of the time. It returns none if all others only wait for work, as an applier does.
 */
export function relevantWaits(f: Failure, a: Activity): Wait[] {
  const all = a.waits ?? [];
  const isClient = !!f.servers && a.node >= f.servers;
  // A client has no background work, and any goroutine may be the one that holds a lock.
  if (isClient || all.some((w) => /\.R?Lock\(/.test(w.at.text))) return all;

  const waits = all.filter((w) => isSuspect(f, w) || !/\bSleep\(/.test(w.at.text));
  return waits.some((w) => isSuspect(f, w) || !waitsForWork(w)) ? waits : [];
}

/** Reports whether a wait matters regardless of how its goroutines are blocked. */
function isSuspect(f: Failure, w: Wait): boolean {
  const hasEnded = w.count === 0;
  const isPendingCall = /^\p{Lu}/u.test(w.function); // an RPC handler, or a method such as Submit
  const isInCause = (f.cause?.lines ?? []).some((l) => l.file === w.at.file && l.line === w.at.line);
  return hasEnded || isPendingCall || isInCause;
}

/** Reports whether a goroutine waits on a sync.Cond, or loops over a channel that isn't nil. */
function waitsForWork(w: Wait): boolean {
  return w.kind === 'cond' || (/^for\b.*\brange\b/.test(w.at.text) && w.kind !== 'nil-channel');
}
