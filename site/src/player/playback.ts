// Playback is paced by events, not by the clock. A beat is an event worth a sentence.
// Its messages take a second however long they really took, and idle time is skipped.

import { describeRecord, formatEntry, nodeName, violationText } from './describe.ts';
import { findPartitions } from './layout.ts';
import type { PlayerMessages } from './messages.ts';
import type { Mark, MarkKind, Model } from './model.ts';
import { Kind } from './trace.ts';

/** ms of real time. */
const FLIGHT_MS = 900;
const PAUSE_MS = 1400;
const PAUSE_MS_PER_CHARACTER = 45;
const MAX_SKIP_MS = 600;
/** Virtual ns that an idle cluster runs before it is shown idling. */
export const LOOKAHEAD_NS = 1.5e9;

/** The beats of a run: its marks, with those of one cause joined. */
export function keyEventsOf(model: Model): Mark[] {
  const keyEvents: Mark[] = [];
  for (const k of model.marks) {
    const last = keyEvents.at(-1);
    if (last && last.kind === 'network' && k.kind === 'network' && last.t === k.t)
      keyEvents[keyEvents.length - 1] = k;
    else keyEvents.push(k);
  }
  return keyEvents;
}

/** Index of the first beat that has not happened after the first `at` records. */
export function nextEventIndex(keyEvents: readonly Mark[], at: number): number {
  let lo = 0;
  let hi = keyEvents.length;
  while (lo < hi) {
    const mid = (lo + hi) >> 1;
    if (keyEvents[mid]!.at < at) lo = mid + 1;
    else hi = mid;
  }
  return lo;
}

/** What happened, and why, if there is a word to say about it. */
export function eventCaption(m: PlayerMessages, model: Model, keyEvent: Mark): { what: string; why: string } {
  const r = model.record(keyEvent.at);
  if (!r) return { what: '', why: '' };
  if (r.kind === Kind.Violation) return violationText(m, model, r);

  const why = (model.explanationApplies(keyEvent.kind, keyEvent.t) && m.why[keyEvent.kind]) || '';
  if (keyEvent.kind === 'network' && r.kind !== Kind.Link) {
    const s = model.stateAfter(keyEvent.at + 1);
    const groups = findPartitions(model.servers, (a, b) => s.cut[a * model.nodes + b] === 1);
    const names = groups.map((g) => g.map((i) => nodeName(model, i)).join(' '));
    if (groups.length > 1) return { what: m.divided(names.join(' | ')), why };
    if (!s.cut.includes(1)) return { what: m.healed, why: '' };
  }
  if (keyEvent.kind === 'committed') {
    const n = model.stateAfter(keyEvent.at + 1).nodes[r.node]!;
    const entry = n.log[n.commit - n.base - 1];
    if (entry && (entry.data.length > 0 || !model.graded))
      return { what: m.say.safe(formatEntry(entry.data)), why };
  }
  return { what: describeRecord(m, model, r, keyEvent.at), why };
}

interface Plan {
  /** Up to a virtual time, within ms of real time; one after another. */
  segments: { to: number; ms: number }[];
  keyEvent: Mark | null;
  pauseMs: number;
}

/** Moves the moment that is shown through a run, beat by beat. */
export class Pacer {
  /** 1 is normal. */
  pace = 1;
  private plan: Plan | null = null;
  private recentKinds: MarkKind[] = [];

  /** Forgets where it was going: the moment shown has changed, or the run. */
  reset(): void {
    this.plan = null;
  }

  /** Nothing happens: what is shown passes the time. */
  get idle(): boolean {
    return this.plan !== null && this.plan.keyEvent === null;
  }

  /** Whether it knows what comes next. Without `more`, the run ends where it is known to end. */
  planNext(model: Model, keyEvents: readonly Mark[], at: number, time: number, canGrow: boolean): boolean {
    this.plan ??= this.makePlan(model, keyEvents, at, time, canGrow);
    return this.plan !== null;
  }

  /** Moves on by ms of real time. */
  advance(model: Model, at: number, time: number, ms: number): { at: number; time: number } {
    const plan = this.plan!;
    let remainingMs = ms * this.pace;
    let t = time;
    while (plan.segments.length > 0) {
      const segment = plan.segments[0]!;
      if (segment.ms > remainingMs) {
        t += ((segment.to - t) * remainingMs) / segment.ms;
        segment.ms -= remainingMs;
        const limit = plan.keyEvent ? plan.keyEvent.at : Infinity;
        return { time: t, at: Math.max(at, Math.min(limit, model.countAt(t))) };
      }
      remainingMs -= segment.ms;
      t = segment.to;
      plan.segments.shift();
    }
    const reached = plan.keyEvent ? plan.keyEvent.at + 1 : model.countAt(t);
    plan.pauseMs -= remainingMs;
    if (plan.pauseMs <= 0) this.plan = null;
    return { time: t, at: Math.max(at, reached) };
  }

  private makePlan(
    model: Model,
    keyEvents: readonly Mark[],
    at: number,
    time: number,
    canGrow: boolean,
  ): Plan | null {
    const keyEvent = keyEvents[nextEventIndex(keyEvents, at)] ?? null;
    if (!keyEvent) return canGrow && model.end < time + LOOKAHEAD_NS ? null : planIdleRound(model, at, time);
    // What happens again and again gets quicker.
    const speedup = 1 + 0.6 * this.recentKinds.filter((k) => k === keyEvent.kind).length;
    this.recentKinds = [...this.recentKinds.slice(-7), keyEvent.kind];
    const sent = findTriggerSendTime(model, keyEvent);
    const segments = [];
    if (sent > time) segments.push({ to: sent, ms: skipDurationMs(sent - time) });
    const flightMs =
      sent < 0 ? 0 : (FLIGHT_MS * (keyEvent.t - Math.max(sent, time))) / Math.max(1, keyEvent.t - sent);
    segments.push({ to: keyEvent.t, ms: sent < 0 ? skipDurationMs(keyEvent.t - time) : flightMs / speedup });
    return { segments, keyEvent, pauseMs: PAUSE_MS / speedup };
  }

  /** Holds a beat long enough to read its caption. */
  waitForCaption(characters: number): void {
    if (!this.plan || this.plan.segments.length > 0) return;
    const readingMs = (characters * PAUSE_MS_PER_CHARACTER * this.plan.pauseMs) / PAUSE_MS;
    this.plan.pauseMs = Math.max(this.plan.pauseMs, readingMs);
  }
}

function skipDurationMs(virtualNs: number): number {
  return Math.min(MAX_SKIP_MS, virtualNs / 5e4);
}

/** When the message was sent that made the beat happen; -1 if none did. */
function findTriggerSendTime(model: Model, keyEvent: Mark): number {
  let id = 0;
  for (let i = keyEvent.at; i >= model.first; i--) {
    const r = model.record(i)!;
    if (id === 0) {
      if (r.t !== keyEvent.t) return -1;
      if (r.kind === Kind.Receive && (r.node === keyEvent.node || keyEvent.node < 0)) id = r.id;
    } else if (r.kind === Kind.Send && r.id === id) return r.t;
  }
  return -1;
}

/** Nothing happens: one round of messages is shown, and the rest is skipped. */
function planIdleRound(model: Model, at: number, time: number): Plan | null {
  if (model.end <= time) return null;
  for (let i = at; i < model.count; i++) {
    const r = model.record(i)!;
    if (r.kind !== Kind.Send || r.t <= time) continue;
    const arrives = model.nextDelivery(r.id, r.t)?.t ?? r.t;
    const segments = [
      { to: r.t, ms: skipDurationMs(r.t - time) },
      { to: arrives, ms: FLIGHT_MS },
      { to: findLastQuietTime(model, arrives), ms: MAX_SKIP_MS / 2 },
    ];
    return { segments, keyEvent: null, pauseMs: 0 };
  }
  return { segments: [{ to: model.end, ms: MAX_SKIP_MS }], keyEvent: null, pauseMs: 0 };
}

/** The last moment, after time t, at which no message was under way; t if there was none. */
function findLastQuietTime(model: Model, t: number): number {
  let last = model.end;
  for (let at = model.count; last > t; last = (model.record(at)?.t ?? 0) - 1) {
    const flights = [...model.stateAfter(at).flights.values()];
    if (flights.length === 0) return last;
    at = Math.min(...flights.map((f) => f.record));
  }
  return t;
}
