// A run of the learner's program: a Model that also knows variables, and the code behind each step.

import type { Plain, ServerStep, Span } from '../base/go.d.ts';
import { type ClientOperation, DecodedRun } from '../player/decodedRun.ts';
import { type Mark, type MarkKind, Model } from '../player/model.ts';
import { nextEventIndex } from '../player/playback.ts';
import { Kind, type TraceRecord } from '../player/trace.ts';
import { Variables } from '../player/variables.ts';

export interface ProgramRecord extends TraceRecord {
  /** What it carries, decoded. */
  values?: Plain[] | undefined;
  /** The step whose changes hold after it. */
  step?: ServerStep | undefined;
}

/** What to light up in the editor. */
export interface CodeHighlight {
  spans: Span[];
  /** For the margin. */
  notes: { file: string; line: number; text: string }[];
  /** The line that matters most. */
  main: Span;
  /** The lines have a mistake. */
  isError?: boolean;
}

export class ProgramModel extends Model {
  declare readonly run: DecodedRun;
  readonly variables = new Variables({ fields: [], values: [], memory: [], disk: [] });

  constructor(servers: number, clients: number, violatingOperations: readonly ClientOperation[] = []) {
    super(servers, clients, new DecodedRun({ values: [], at: {} }, []), true, violatingOperations);
    this.hasInferredState = true;
  }

  override record(at: number): ProgramRecord | undefined {
    return super.record(at);
  }

  override append(records: readonly ProgramRecord[], end = 0): void {
    this.indexRecords(records, this.count);
    super.append(records, end);
  }

  override truncate(keep: number, end: number): void {
    super.truncate(keep, end);
    this.variables.truncate(keep);
    this.run.truncate(keep);
  }

  private indexRecords(records: readonly ProgramRecord[], first: number): void {
    for (const [i, r] of records.entries()) {
      const at = first + i;
      this.run.addRecord(r, r.values ?? []);
      if (r.kind === Kind.Crash || r.kind === Kind.Fault) this.variables.clearMemory(r.node, at);
      for (const c of r.step?.changes ?? []) this.variables.set(r.node, c.field, c.after, at);
      for (const [field, value] of Object.entries(r.step?.saved ?? {}))
        this.variables.setOnDisk(r.node, field, value, at);
    }
  }

  /** The record of the step that handles a message after record `at`, or -1. */
  findHandlerStep(message: number, at: number): number {
    for (let i = at; i < this.count; i++) if (this.record(i)?.step?.message === message) return i;
    return -1;
  }

  /** The record of the last step up to record `at` that has code to show, or -1. Server -1 is any. */
  findLastStep(at: number, server: number, since: number): number {
    for (let i = at; (this.record(i)?.t ?? -1) >= since; i--)
      if ((server < 0 || this.record(i)!.node === server) && this.highlightAt(i)) return i;
    return -1;
  }

  /** The record of the last step in which a line has changed a variable, or -1. Server -1 is any. */
  findLastChange(server: number): number {
    const found = this.records.findLastIndex(
      (r: ProgramRecord) => (server < 0 || r.node === server) && r.step?.changes?.some((c) => c.line),
    );
    return found < 0 ? -1 : this.first + found;
  }

  /** Marks the record from which the run differs from an earlier one. */
  markDifference(at: number): void {
    const r = this.record(at);
    if (!r) return;
    if (!this.markAt(at))
      this.marks.splice(nextEventIndex(this.marks, at), 0, { at, t: r.t, kind: 'difference', node: r.node });
    this.markAt(at)!.differs = true;
  }

  /** The code of the step at a record; with a field, the line that has changed it matters most. */
  highlightAt(at: number, field = ''): CodeHighlight | undefined {
    const { handler, ran = {}, changes = [] } = this.record(at)?.step ?? {};
    const isInHandler = (l: Span | undefined): boolean =>
      l !== undefined && l.file === handler?.file && handler.from <= l.from && l.from <= handler.to;
    const signature = handler && { ...handler, to: handler.from };
    const lines = changes.flatMap((c) => c.line ?? []);
    const main =
      changes.find((c) => c.field === field)?.line ?? lines.find(isInHandler) ?? signature ?? lines[0];
    if (!main) return undefined;

    const spans = Object.entries(ran).flatMap(([file, all]) => all.map((n) => ({ file, from: n, to: n })));
    if (signature) spans.push(signature);
    const notes = changes.flatMap(({ field: name, before, after, line }) => {
      const text = `${name}: ${before ? `${abbreviate(before)} → ` : ''}${abbreviate(after)}`;
      // What other functions have changed also stands at the head of the handler.
      const places = before && !isInHandler(line) ? [line, signature] : [line];
      return places.flatMap((l) => (l ? { file: l.file, line: l.from, text } : []));
    });
    return { spans, notes, main };
  }
}

/** The end of a long value, where a log changes. */
const abbreviate = (value: string): string => (value.length > 24 ? `…${value.slice(-22)}` : value);

/** The events that the program decides. */
const COMPARED_KINDS: readonly MarkKind[] = [
  'campaign',
  'vote',
  'elected',
  'committed',
  'client',
  'fault',
  'broken',
];
/** ns. Each reading of the clock takes time, so harmless edits move events a little. */
export const TIME_TOLERANCE_NS = 1e5;

/** The first event up to a time that only one of two runs has; both if they happen at the same moment. */
export function firstDifference(
  oldModel: Model,
  newModel: Model,
  until: number,
): { old: Mark | undefined; now: Mark | undefined } | undefined {
  const events = (model: Model): Mark[] =>
    model.marks.filter((k) => COMPARED_KINDS.includes(k.kind) && k.t <= until);
  const eventKey = (model: Model, k: Mark): string => {
    const { status, name, data } = model.record(k.at)!;
    const detail = { vote: status?.vote, committed: status?.commit, client: data }[k.kind as string];
    return String([k.kind, k.node, name, status?.term, detail]);
  };
  const [oldEvents, newEvents] = [events(oldModel), events(newModel)];
  for (let i = 0; i < Math.max(oldEvents.length, newEvents.length); i++) {
    const [oldEvent, newEvent] = [oldEvents[i], newEvents[i]];
    const timeShift = (newEvent?.t ?? Infinity) - (oldEvent?.t ?? Infinity);
    if (timeShift > TIME_TOLERANCE_NS) return { old: oldEvent, now: undefined };
    if (timeShift < -TIME_TOLERANCE_NS) return { old: undefined, now: newEvent };
    if (eventKey(oldModel, oldEvent!) !== eventKey(newModel, newEvent!))
      return { old: oldEvent, now: newEvent };
  }
  return undefined;
}
