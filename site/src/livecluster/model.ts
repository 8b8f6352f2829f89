// ProgramModel stores a run of the learner's program. It extends the player's Model with the servers' variables and
// with the lines of code that each step executed. A step is a server's handling of one event, such as a message.
//
// Parameters named `at` are record indexes, and times are virtual nanoseconds.

import type { OpeningLine, Plain, ServerStep, Span } from '../base/go.d.ts';
import type { QuotedCode } from '../player/cause.ts';
import { type ClientOperation, DecodedRun } from '../player/decodedRun.ts';
import { type Mark, type MarkKind, Model } from '../player/model.ts';
import { Kind, type TraceRecord } from '../player/trace.ts';
import { Variables } from '../player/variables.ts';

export interface ProgramRecord extends TraceRecord {
  /** The record's decoded payloads, such as the arguments of an RPC. */
  values?: Plain[] | undefined;
  /** The server step that ends with this record. Its changes to variables are visible after the record. */
  step?: ServerStep | undefined;
}

/** The lines to highlight in the editor. */
export interface CodeHighlight {
  spans: Span[];
  /** Annotations to show next to lines, such as "currentTerm: 1 → 2". */
  notes: { file: string; line: number; text: string }[];
  /** The most relevant line. A link to the highlighted code points here. */
  main: Span;
  /** Whether the lines explain a failure, rather than an event that the learner selected. */
  explainsFailure?: boolean;
  /** The line at which the program panics. No other line is certainly wrong. */
  panic?: OpeningLine | undefined;
}

/** Returns the highlight for the code that a failure quotes, or undefined if it has none. */
export function failureHighlight({ line, code = [] }: QuotedCode): CodeHighlight | undefined {
  const lines = [line ?? [], ...code.map((quote) => quote.lines)].flat();
  const spans = lines.map((l) => ({ file: l.file, from: l.line, to: l.line }));
  const panic = lines.find((l) => l.panics);
  // Without a place, the editor still scrolls to the code that the report keeps in view.
  const focus = line ? 0 : lines.findIndex((l) => l.isFocus);
  const main = spans[focus] ?? spans[0];
  return main && { spans, notes: [], main, explainsFailure: true, panic };
}

export class ProgramModel extends Model {
  declare readonly run: DecodedRun;
  readonly variables = new Variables({ fields: [], values: [], memory: [], disk: [] });
  /** The code that the report of a failed test quotes, keyed by record index. */
  quotedCode: ReadonlyMap<number, QuotedCode> = new Map();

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

  /**
   * Adds the records' payloads to this.run, and their changes of variables to this.variables. The parameter `first` is
   * the index of records[0] within the whole run.
   */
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

  /**
   * Returns the record index of the step that handles the message with the given ID, or -1 if there is none. The
   * search goes forward from record `at`.
   */
  findHandlerStep(message: number, at: number): number {
    for (let i = at; i < this.count; i++) if (this.record(i)?.step?.message === message) return i;
    return -1;
  }

  /**
   * Searches backward for a step of `server` that has code to highlight. The search starts at record `at`, and stops
   * at the time `since`. Returns the step's record index, or -1. If `server` is -1, any server matches.
   */
  findLastStep(at: number, server: number, since: number): number {
    for (let i = at; (this.record(i)?.t ?? -1) >= since; i--)
      if ((server < 0 || this.record(i)!.node === server) && this.highlightAt(i)) return i;
    return -1;
  }

  /** Marks record `at` on the timeline as the first difference from the previous run. */
  markDifference(at: number): void {
    if (this.record(at)) this.ensureMark(at, 'difference').differs = true;
  }

  /**
   * Returns the lines to highlight for the step at record `at`, or undefined if there is no code to show. If the step
   * changed the variable named by `field`, the line of that change becomes CodeHighlight.main.
   *
   * Otherwise, the report's lines take precedence over the handler that began the step. For example, a reply to Raft
   * may begin the step in which a service applies a command twice.
   */
  highlightAt(at: number, field = ''): CodeHighlight | undefined {
    const quoted = failureHighlight(this.quotedCode.get(at) ?? {});
    if (quoted && !field) return quoted;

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
      // If a change happened outside the handler, for example in a helper, repeat its note at the handler's signature.
      const places = before && !isInHandler(line) ? [line, signature] : [line];
      return places.flatMap((l) => (l ? { file: l.file, line: l.from, text } : []));
    });
    return { spans, notes, main };
  }
}

/** Shortens a long value to its last characters, because a log changes at its end. */
const abbreviate = (value: string): string => (value.length > 24 ? `…${value.slice(-22)}` : value);

/**
 * The kinds of events that firstDifference compares. Injected faults are omitted, because a code edit cannot change
 * them.
 */
const COMPARED_KINDS: readonly MarkKind[] = [
  'campaign',
  'vote',
  'elected',
  'committed',
  'client',
  'fault',
  'broken',
];
/**
 * Events at most this far apart count as simultaneous. Virtual time advances a little whenever the program reads the
 * clock, so even a harmless code edit can shift events slightly.
 */
export const TIME_TOLERANCE_NS = 1e5;

/**
 * Compares two runs up to the time `until`, and returns the first event that differs, or undefined if the runs agree.
 * In the result, the field `old` is an event that only oldModel has, and the field `now` is an event that only
 * newModel has. Both fields are set if the runs have different events at the same time.
 */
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

  const oldEvents = events(oldModel);
  const newEvents = events(newModel);
  for (let i = 0; i < Math.max(oldEvents.length, newEvents.length); i++) {
    const oldEvent = oldEvents[i];
    const newEvent = newEvents[i];
    const timeShift = (newEvent?.t ?? Infinity) - (oldEvent?.t ?? Infinity);
    if (timeShift > TIME_TOLERANCE_NS) return { old: oldEvent, now: undefined };
    if (timeShift < -TIME_TOLERANCE_NS) return { old: undefined, now: newEvent };
    if (eventKey(oldModel, oldEvent!) !== eventKey(newModel, newEvent!))
      return { old: oldEvent, now: newEvent };
  }
  return undefined;
}
