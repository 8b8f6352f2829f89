// This file paces the playback by events rather than by the clock, because messages are too fast to see at their true
// speed.
//
// A key event is an event that gets a caption, such as an election or a crash. The playback skips the idle time before
// each key event, shows the message that triggers it for about a second, and then pauses so that the user can read the
// caption.
//
// Values named "ms" are real time. All other times are virtual ns. A parameter `at` is the number of records played so
// far.

import { countBefore } from './binarySearch.ts';
import type { Proposal } from './decodedRun.ts';
import { describeOverwritten, describeRecord, localEntryText, nodeName, violationText } from './describe.ts';
import { findPartitions } from './layout.ts';
import type { PlayerMessages } from './messages.ts';
import { type ClusterState, leadersOf, type Mark, type MarkKind, type Model } from './model.ts';
import { Kind } from './trace.ts';

/** The time for which a message is shown in flight, regardless of its simulated delay. */
const FLIGHT_MS = 900;
/** The pause after a key event. A long caption extends it. */
const PAUSE_MS = 1400;
const PAUSE_MS_PER_CHARACTER = 45;
/** The maximum time spent on fast-forwarding through an idle period. */
const MAX_SKIP_MS = 600;
/** A hidden or stalled tab gets no frames. Without this limit, the playback would jump ahead afterward. */
const MAX_FRAME_MS = 100;
/** A running cluster counts as idle if it is simulated this far ahead without reaching a key event. */
export const LOOKAHEAD_NS = 1.5e9;

/** Returns the key events of a run. These are the model's marks, without routine requests and repetitions. */
export function keyEventsOf(model: Model): Mark[] {
  const refusals = findRoutineRefusals(model);
  // With 'dump', the grader only reads the stacks of a stalled server.
  const isRoutine = (k: Mark): boolean =>
    k.kind === 'request' && model.graded && (refusals.has(k.at) || model.record(k.at)!.name === 'dump');

  const keyEvents: Mark[] = [];
  for (const k of model.marks) {
    if (isRoutine(k) && !k.differs && !k.cause) continue;
    const last = keyEvents.at(-1);
    if (last && !last.cause && isSameEvent(model, last, k)) keyEvents[keyEvents.length - 1] = k;
    else keyEvents.push(k);
  }
  return keyEvents;
}

/**
 * Returns the record numbers of the refused calls of Start with which a test searches for the leader.
 *
 * In the live cluster, the learner may also send a command to a follower, and must then see the refusal. There, a
 * search is recognized by offering one command several times at the same instant.
 */
function findRoutineRefusals(model: Model): Set<number> {
  const proposals = model.run?.proposals ?? [];
  const isSearch = (p: Proposal, i: number): boolean =>
    !model.hasInferredState ||
    [proposals[i - 1], proposals[i + 1]].some((q) => q?.t === p.t && q.key === p.key);
  return new Set(proposals.filter((p, i) => p.refused && isSearch(p, i)).map((p) => p.record));
}

/** Reports whether two consecutive marks are parts of one event, which the second mark then represents. */
function isSameEvent(model: Model, first: Mark, second: Mark): boolean {
  if (first.t !== second.t) return false;
  // A partition cuts many links.
  if (first.kind === 'network') return second.kind === 'network';
  if (first.node !== second.node) return false;
  // A new leader often announces its election in its output.
  if (first.kind === 'note') return second.kind === 'elected';
  // One message can both depose a leader and overwrite its entries.
  if (first.kind === 'replaced') return second.kind === 'steppedDown';
  // One commit may cover many entries.
  return [first, second].every((k) => k.kind === 'committed' && model.record(k.at)!.kind === Kind.Apply);
}

/** Returns the mark of the entries that a leader overwrites in the very step in which it steps down, if any. */
function findIncludedReplacement(model: Model, keyEvent: Mark): Mark | undefined {
  const previous = model.marks[nextEventIndex(model.marks, keyEvent.at) - 1];
  return previous?.kind === 'replaced' && isSameEvent(model, previous, keyEvent) ? previous : undefined;
}

/** Reports whether a search for events of the given kind stops at a key event. */
export function isOfKind(model: Model, keyEvent: Mark, kind: MarkKind): boolean {
  if (keyEvent.kind === kind) return true;
  if (kind === 'replaced') return findIncludedReplacement(model, keyEvent) !== undefined;
  return kind === 'client' && keyEvent.kind === 'witness';
}

/**
 * Returns the index of the first key event that was not played yet, or keyEvents.length if there is none. The
 * parameter `at` is the number of records played.
 */
export function nextEventIndex(keyEvents: readonly Mark[], at: number): number {
  return countBefore(keyEvents, (k) => k.at < at);
}

/** Returns the caption of a key event: a description (`what`), and an explanation (`why`) that may be empty. */
export function eventCaption(m: PlayerMessages, model: Model, keyEvent: Mark): { what: string; why: string } {
  const r = model.record(keyEvent.at);
  if (!r) return { what: '', why: '' };
  if (keyEvent.cause) return { what: keyEvent.cause[m.lang], why: '' };
  if (r.kind === Kind.Violation) return violationText(m, model, r);

  const why = (model.explanationApplies(keyEvent.kind, keyEvent.t) && m.why[keyEvent.kind]) || '';
  if (keyEvent.kind === 'network' && r.kind !== Kind.Link) {
    const s = model.stateAfter(keyEvent.at + 1);
    const groups = findPartitions(model.servers, (a, b) => s.cut[a * model.nodes + b] === 1);
    const names = groups.map((g) => g.map((i) => nodeName(model, i)).join(' '));
    if (groups.length > 1) return { what: m.divided(names.join(' | ')), why };
    if (!s.cut.includes(1)) return { what: m.healed, why: '' };
  }

  if (keyEvent.term) {
    const n = nodeName(model, r.node);
    if (keyEvent.kind === 'campaign') return { what: m.say.asksForVotes(n, keyEvent.term), why };
    return { what: m.say.votes(n, nodeName(model, r.peer), keyEvent.term), why };
  }

  const replacement = findIncludedReplacement(model, keyEvent);
  if (replacement) {
    const entries = describeOverwritten(m, model, replacement.at);
    return { what: m.say.stepsDownAndReplaces(nodeName(model, r.node), entries), why: m.why['replaced']! };
  }

  if (keyEvent.kind === 'committed' && r.kind === Kind.Observe) {
    const n = model.stateAfter(keyEvent.at + 1).nodes[r.node]!;
    const entry = n.log[n.commit - n.base - 1];
    if (entry && (entry.data.length > 0 || !model.graded))
      return { what: m.say.safe(localEntryText(m, model, entry.data)), why };
  }

  return { what: describeRecord(m, model, r, keyEvent.at), why };
}

/** Returns the caption for a time without key events, or '' if no leader is known. */
export function idleCaption(m: PlayerMessages, model: Model, state: ClusterState): string {
  // Name the leader with the highest term, because a deposed leader may still consider itself leader.
  const [leader, oldLeader] = leadersOf(state, model.servers).filter((i) => state.nodes[i]!.full);
  if (leader === undefined) return '';

  const name = nodeName(model, leader);
  const { term } = state.nodes[leader]!;
  if (model.graded) return m.leads(name, term);

  const oldTerm = oldLeader === undefined ? term : state.nodes[oldLeader]!.term;
  if (oldTerm < term) return m.idleWithOldLeader(name, term, nodeName(model, oldLeader!), oldTerm);

  if (model.members(leader, state.nodes[leader]!).join() === '1') return m.idleSingle(name);

  const isHeard = state.nodes
    .slice(0, model.servers)
    .some((peer, i) => i !== leader && peer.up && !state.cut[leader * model.nodes + i]);
  return isHeard ? m.idle(name) : m.idleAlone(name);
}

/**
 * The schedule for playing up to the next key event. If no key event lies ahead, the plan covers an idle round
 * instead, which shows one round of messages, usually heartbeats.
 */
interface Plan {
  /** The remaining segments, in order. Each advances to the virtual time `to` within `ms` of real time. */
  segments: { to: number; ms: number }[];
  /** The event at which the plan ends, or null for an idle round. */
  keyEvent: Mark | null;
  /** The remaining pause after the last segment. */
  pauseMs: number;
}

/**
 * Returns the real time in ms by which the playback advances between the timestamps `last` and `now`.
 *
 * The result is never negative, although `now` can be the earlier one: requestAnimationFrame passes the time at which
 * the frame began, which may precede a value that performance.now() has already returned.
 */
export function frameDuration(last: number, now: number): number {
  return Math.max(0, Math.min(now - last, MAX_FRAME_MS));
}

/** Advances the playback from one key event to the next. In each frame, call planNext() and then advance(). */
export class Pacer {
  /** The speed factor. 1 is normal speed, and 2 is twice as fast. */
  pace = 1;
  private plan: Plan | null = null;
  /** The kinds of the last eight key events. */
  private recentKinds: MarkKind[] = [];

  /** Discards the current plan. Call it after seeking, or after the run changed. */
  reset(): void {
    this.plan = null;
  }

  /** Whether no key event lies ahead, so that the pacer is only showing routine messages such as heartbeats. */
  get idle(): boolean {
    return this.plan !== null && this.plan.keyEvent === null;
  }

  /**
   * Makes a plan if there is none, and reports whether there is something to play.
   *
   * The parameter `canGrow` is true if the cluster is still running. For a running cluster, a result of false means
   * that the caller must simulate further. For a finished run, it means that the playback has reached the end.
   */
  planNext(model: Model, keyEvents: readonly Mark[], at: number, time: number, canGrow: boolean): boolean {
    this.plan ??= this.makePlan(model, keyEvents, at, time, canGrow);
    return this.plan !== null;
  }

  /**
   * Advances by `ms` of real time, and returns the new position. planNext must have returned true, and `ms` must not
   * be negative.
   */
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

    // Repeated events play faster. Each recent event of the same kind adds 60% to the speed.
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

  /** Extends the pause at the current key event, so that the user can read a caption of the given length. */
  waitForCaption(characters: number): void {
    if (!this.plan || this.plan.segments.length > 0) return;
    const readingMs = (characters * PAUSE_MS_PER_CHARACTER * this.plan.pauseMs) / PAUSE_MS;
    this.plan.pauseMs = Math.max(this.plan.pauseMs, readingMs);
  }
}

/** Returns the real time for skipping an idle period: 20 ms per virtual ms, but at most MAX_SKIP_MS. */
function skipDurationMs(virtualNs: number): number {
  return Math.min(MAX_SKIP_MS, virtualNs / 5e4);
}

/** Returns the time at which the message that triggered a key event was sent, or -1 if no message triggered it. */
function findTriggerSendTime(model: Model, keyEvent: Mark): number {
  // Search backwards: first for the Receive record at the time of the event, and then for the matching Send.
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

/**
 * Plans the playback when no key event lies ahead. The plan shows one round of messages, usually heartbeats, and
 * fast-forwards through the rest. Returns null at the end of the run.
 */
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

/** Returns the latest time after t at which no message is in flight, or t if there is no such time. */
function findLastQuietTime(model: Model, t: number): number {
  let last = model.end;
  for (let at = model.count; last > t; last = (model.record(at)?.t ?? 0) - 1) {
    const flights = [...model.stateAfter(at).flights.values()];
    if (flights.length === 0) return last;
    at = Math.min(...flights.map((f) => f.record));
  }
  return t;
}
