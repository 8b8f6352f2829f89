// This file makes the cause of a failure an event of its replay: a stop with a caption, a row of the timeline, and
// lines in the editor. A view that has the grader's report opens there. If the report lists several mistakes, each of
// them becomes such an event. The step, the time, the server and the lines all come from that report, so that the views
// agree with it and with each other. A trace file has no report, so the website adds the mistakes to its header when it
// shares the run (see withSharedCause).

import type { Cause, Opening, StepID, Text, TimelineEvent } from '../base/go.d.ts';
import type { BriefFailure, Failure } from './decodedRun.ts';
import type { Model } from './model.ts';
import { Kind, type TraceHeader, type TraceRecord, withHeaderExtra } from './trace.ts';

/** A step that a server took. The time is in ns. A result that an older release stored has no ID. */
export interface Moment {
  time: number;
  server: number;
  step?: StepID | undefined;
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

/** Returns the mistakes that are events of the run, each with its sentence. Missing code is no event. */
function mistakesOf(failure: Failure): { cause: Cause; sentence: Text }[] {
  const { cause: first, also = [], unfinished, opening, time, message, property } = failure;
  if (!first || unfinished) return [];

  return [first, ...also].flatMap((cause) => {
    // In an exam and in the bug clinic, the broken rule can be the failure. Only the message describes it then.
    if (cause.rule === property) return { cause, sentence: message };
    // A panic is the failure itself.
    const isEvent = opening.proven || cause.kind === 'wrong' || cause.time < time;
    return isEvent && cause.what ? { cause, sentence: cause.what } : [];
  });
}

/** Returns the events that led to a failure, including its mistakes. */
export function timelineOf(failure: Failure): TimelineRow[] {
  const mistakes = mistakesOf(failure).map(({ cause: { time, server, step }, sentence }): TimelineRow => {
    return { time, server, peer: -1, what: sentence, isCause: true, ...(step && { step }) };
  });

  const rows: TimelineRow[] = [...(failure.steps ?? [])];
  for (const mistake of mistakes) {
    const next = rows.findIndex((row) => (row.isCause ? row.time > mistake.time : row.time >= mistake.time));
    rows.splice(next < 0 ? rows.length : next, 0, mistake);
  }
  return rows;
}

export const findViolation = (model: Model): number | undefined =>
  model.marks.find((k) => k.kind === 'broken')?.at;

/** Skips the records at the exact time of a liveness failure. They are only the grader's requests for stack traces. */
const beforeStall = (failure: Failure, { time, server, step }: Moment): Moment => ({
  time: failure.kind === 'liveness' ? Math.min(time, failure.time - 1) : time,
  server,
  step,
});

/**
 * Returns the number of the record that ends the step with a moment's ID, or undefined if the run has no such step.
 * The picture then has the messages that the step sent, and its result of GetState.
 */
function findByID(model: Model, { time, server, step }: Moment): number | undefined {
  // The live cluster adds and omits records, so its numbers are not those of the trace.
  if (!step || model.hasInferredState) return undefined;
  const named = model.record(step.record);
  if (named?.t !== time) return undefined;

  const acts = (r: TraceRecord): boolean => r.node === server && !PASSIVE_KINDS.has(r.kind);
  if (!step.nth && !acts(named)) return step.record;

  let end = step.record;
  for (let at = end + 1; model.record(at)?.t === time; at++) {
    const r = model.record(at)!;
    const beginsStep = r.kind < Kind.Send;
    if (beginsStep || r.kind === Kind.Violation) break;
    if (acts(r)) end = at;
  }
  return end;
}

/** Returns the number of the record that ends a server's last step up to a time, or -1. */
function findByTime(model: Model, { time, server }: Moment): number {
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

const findMistake = (model: Model, moment: Moment): number =>
  findByID(model, moment) ?? findByTime(model, moment);

/** Returns the number of the record that ends the step of one of a failure's mistakes, or -1. */
export const findCauseRecord = (model: Model, failure: Failure, cause: Moment): number =>
  findMistake(model, beforeStall(failure, cause));

const isSameMoment = (a: Moment, b: Moment | undefined): boolean =>
  a.time === b?.time && a.server === b.server;

/** Returns the number of the record for an event of the timeline, or -1. */
export const findEventRecord = (model: Model, event: Moment): number =>
  findByID(model, event) ?? model.findRecordAt(event.time, event.server);

/** Returns the number of the record for a row in the history of a key, or -1. */
export function findRowRecord(model: Model, failure: Failure, row: Moment): number {
  const isCause = isSameMoment(row, failure.opening.cause);
  return isCause ? findCauseRecord(model, failure, row) : findEventRecord(model, row);
}

/** Adds a failure's mistakes to the events of its run. Returns the number of the record at which to open, or -1. */
export function markCause(model: Model, failure: Failure): number {
  const mistakes = mistakesOf(failure);
  const captions = Map.groupBy(mistakes, ({ cause }) => findCauseRecord(model, failure, cause));
  captions.delete(-1);
  for (const [at, inStep] of captions) model.addCause(at, joinTexts(inStep.map(({ sentence }) => sentence)));

  // A stall without a cause opens at the last thing that a server did in the timeline.
  const isStall = failure.kind === 'liveness';
  const first = failure.cause ?? (isStall ? failure.steps?.findLast((s) => s.server >= 0) : undefined);
  const at = first ? findCauseRecord(model, failure, first) : -1;
  const opensAtCause = at >= 0 && (captions.has(at) || model.record(at)!.t < failure.time);
  return opensAtCause ? at : (findViolation(model) ?? -1);
}

/** Joins the sentences of the mistakes in one step, which has room for only one caption. */
const joinTexts = (texts: Text[]): Text => ({
  en: texts.map((text) => text.en).join(' '),
  zh: texts.map((text) => text.zh).join(''),
});

/** Returns the code of a failure's cause. The report of a service quotes most of it in the history of the key. */
export function causeCode({ opening, keyHistory, historyCode = [] }: BriefFailure): QuotedCode {
  const { line, code = [] } = opening;
  const inHistory = historyCode.filter(
    (quote, i) => quote.lines && isSameMoment(keyHistory!.rows[i]!, opening.cause),
  );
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
  for (const { cause, line, code = [] } of failure.opening.also ?? [])
    byRecord.set(findCauseRecord(model, failure, cause), { ...(line && { line }), code });
  if (failure.cause) byRecord.set(findCauseRecord(model, failure, failure.cause), causeCode(failure));
  byRecord.delete(-1);
  return byRecord;
}

/** Finding a step can take long, so a damaged header must not list thousands. A report has at most three. */
const MAX_SHARED_MISTAKES = 10;

/** A mistake in a trace's header. Its caption is only the heading, because the sentence may quote the student's code. */
interface SharedMistake extends Moment {
  title: Text;
  /** The further mistakes. Only the first mistake has this field. */
  also?: SharedMistake[];
}

/** Returns a trace file whose header names the failure's mistakes, so that a shared run shows them too. */
export function withSharedCause(trace: Uint8Array, failure: Failure): Uint8Array {
  const [first, ...also] = mistakesOf(failure).map(({ cause }) => ({
    ...beforeStall(failure, cause),
    title: cause.title,
  }));
  if (!first) return trace;
  return withHeaderExtra(trace, 'cause', JSON.stringify({ ...first, ...(also.length > 0 && { also }) }));
}

/** Adds the mistakes in a shared trace's header to its run's events. A trace is untrusted, so this ignores bad ones. */
export function markSharedCause(model: Model, header: TraceHeader): void {
  let first: Partial<SharedMistake> | null = null;
  try {
    first = JSON.parse(header.extra?.['cause'] ?? 'null');
  } catch {
    // The run opens at its violation.
  }

  for (const mistake of [
    first,
    ...(Array.isArray(first?.also) ? first.also.slice(0, MAX_SHARED_MISTAKES) : []),
  ]) {
    const { time = -1, server = -1, step, title } = mistake ?? {};
    const hasTitle = typeof title?.en === 'string' && typeof title.zh === 'string';
    if (!hasTitle || ![time, server, step?.record ?? 0].every(Number.isSafeInteger)) continue;

    const at = findMistake(model, { time, server, step });
    if (at >= 0) model.addCause(at, title);
  }
}
