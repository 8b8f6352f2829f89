// This file makes the cause of a failure an event of its replay: a stop with a caption, a row of the timeline, and
// lines in the editor. A view that has the grader's report opens there. The time, the server and the lines all come
// from that report, so that the views agree with it and with each other. A trace file has no report, so the website adds
// the cause to its header when it shares the run (see withSharedCause).

import type { Opening, Text, TimelineEvent } from '../base/go.d.ts';
import type { BriefFailure, Failure } from './decodedRun.ts';
import type { Model } from './model.ts';
import { Kind, type TraceHeader, withHeaderExtra } from './trace.ts';

/** The step that a server took at a given time, in ns. */
interface Moment {
  time: number;
  server: number;
}

/** The code that a report quotes, and the line at which an editor opens it. */
export type QuotedCode = Pick<Opening, 'line' | 'code'>;

export interface TimelineRow extends TimelineEvent {
  isCause?: boolean;
}

/** The kinds of records that name a node, although the node doesn't act. */
const PASSIVE_KINDS: ReadonlySet<number> = new Set([
  Kind.Crash,
  Kind.Fault,
  Kind.Cut,
  Kind.Heal,
  Kind.Link,
  Kind.Arm,
  Kind.Freeze,
  Kind.Thaw,
  Kind.Drop,
  Kind.Dup,
]);

/** Returns the cause's sentence if it describes an event. Missing code is none, and a panic is the failure itself. */
function sentenceOf({ cause, unfinished, opening, time, message, property }: Failure): Text | undefined {
  if (!cause || unfinished) return undefined;
  // In an exam and in the bug clinic, the broken rule can be the failure. Only the message describes it then.
  if (cause.rule === property) return message;
  return opening.proven || cause.time < time ? cause.what : undefined;
}

/** Returns the events that led to a failure, including its cause. */
export function timelineOf(failure: Failure): TimelineRow[] {
  const { cause, steps = [] } = failure;
  const what = sentenceOf(failure);
  if (!cause || !what) return steps;

  const { time, server } = cause;
  return [
    ...steps.filter((s) => s.time < time),
    { time, server, peer: -1, what, isCause: true },
    ...steps.filter((s) => s.time >= time),
  ];
}

export const findViolation = (model: Model): number | undefined =>
  model.marks.find((k) => k.kind === 'broken')?.at;

/**
 * Ends a recorded run at the time of its failure, so that the player and the report name the same time. The trace can
 * go on: a stalled run continues for half a second to look for a deadlock. Returns the number of records that are kept
 * before the violation, or undefined if the run already ends there.
 */
export function endAtFailure(model: Model, time: number): number | undefined {
  const violation = model.record(findViolation(model) ?? -1);
  if (!violation || violation.t <= time) return undefined;

  const keep = model.countAt(time);
  const moved = { ...violation, t: time };
  model.truncate(keep, time);
  model.run?.truncate(keep);
  model.run?.logChanges.delete(keep);
  model.run?.addRecord(moved, []);
  model.append([moved]);
  return keep;
}

/** Returns the moment of a failure's cause. For a stall without one, it uses the timeline's last server event. */
function momentOf(failure: Failure): Moment | undefined {
  const isStall = failure.kind === 'liveness';
  const target = failure.cause ?? (isStall ? failure.steps?.findLast((s) => s.server >= 0) : undefined);
  if (!target) return undefined;

  // Skip the records at the exact time of a liveness failure. They are only the grader's requests for stack traces.
  return { time: isStall ? Math.min(target.time, failure.time - 1) : target.time, server: target.server };
}

/** Returns the number of the record that ends a server's step, or -1. */
function findStepRecord(model: Model, { time, server }: Moment): number {
  const end = Math.min(model.countAt(time), findViolation(model) ?? Infinity);

  let found = -1;
  let precedesCrash = false;
  for (let at = end - 1; at >= model.first; at--) {
    const { t, node, kind } = model.record(at)!;
    if (found >= 0 && t < model.record(found)!.t) break;
    if (node !== server) continue;

    // A test restarts a server at the very instant of a mistake, such as an unsaved vote.
    if (kind === Kind.Crash) precedesCrash = true;
    if (PASSIVE_KINDS.has(kind)) continue;
    if (precedesCrash) return at;
    if (found < 0) found = at;
  }
  return found;
}

/** Returns the number of the record that ends the cause's step, or -1. */
export function findCauseRecord(model: Model, failure: Failure): number {
  const moment = momentOf(failure);
  return moment ? findStepRecord(model, moment) : -1;
}

const isAtCause = ({ cause }: Opening, { time, server }: Moment): boolean =>
  time === cause?.time && server === cause.server;

/** Returns the number of the record for a row in the history of a key, or -1. */
export function findRowRecord(model: Model, failure: Failure, row: Moment): number {
  return isAtCause(failure.opening, row)
    ? findCauseRecord(model, failure)
    : model.findRecordAt(row.time, row.server);
}

/** Adds a failure's cause to the events of its run. Returns the number of the record at which to open, or -1. */
export function markCause(model: Model, failure: Failure): number {
  const at = findCauseRecord(model, failure);
  const sentence = sentenceOf(failure);
  if (at >= 0 && sentence) model.addCause(at, sentence);

  const opensAtCause = at >= 0 && (sentence || model.record(at)!.t < failure.time);
  return opensAtCause ? at : (findViolation(model) ?? -1);
}

/** Returns the code of a failure's cause. The report of a service quotes most of it in the history of the key. */
export function causeCode({ opening, keyHistory, historyCode = [] }: BriefFailure): QuotedCode {
  const { line, code = [] } = opening;
  const inHistory = historyCode.filter((quote, i) => quote.lines && isAtCause(opening, keyHistory!.rows[i]!));
  return { ...(line && { line }), code: [...code, ...inHistory] };
}

/** Returns the code that a report quotes for the steps of a run, keyed by the number of each step's last record. */
export function quotedCodeByRecord(model: Model, failure: Failure): Map<number, QuotedCode> {
  const byRecord = new Map<number, QuotedCode>();
  for (const [i, row] of (failure.keyHistory?.rows ?? []).entries()) {
    // A row that quotes no code may still name the line of its change.
    const lines = failure.historyCode?.[i]?.lines ?? row.lines;
    if (!lines) continue;
    // One step may apply several commands, each of which has a row.
    const at = findRowRecord(model, failure, row);
    byRecord.set(at, { code: [...(byRecord.get(at)?.code ?? []), { lines }] });
  }
  if (failure.cause) byRecord.set(findCauseRecord(model, failure), causeCode(failure));
  byRecord.delete(-1);
  return byRecord;
}

/**
 * Returns a trace file whose header names the failure's cause, so that a shared run opens there too. The caption is
 * only the cause's heading, because its sentence may quote the student's code.
 */
export function withSharedCause(trace: Uint8Array, failure: Failure): Uint8Array {
  if (!failure.cause || !sentenceOf(failure)) return trace;
  return withHeaderExtra(
    trace,
    'cause',
    JSON.stringify({ ...momentOf(failure), title: failure.cause.title }),
  );
}

/** Adds the cause in a shared trace's header to its run's events. A trace is untrusted, so this ignores a bad cause. */
export function markSharedCause(model: Model, header: TraceHeader): void {
  let cause: (Moment & { title?: Text }) | null = null;
  try {
    cause = JSON.parse(header.extra?.['cause'] ?? 'null');
  } catch {
    // The run opens at its violation.
  }

  const { time = -1, server = -1, title } = cause ?? {};
  const hasTitle = typeof title?.en === 'string' && typeof title.zh === 'string';
  const at =
    hasTitle && [time, server].every(Number.isSafeInteger) ? findStepRecord(model, { time, server }) : -1;
  if (at >= 0) model.addCause(at, title!);
}
