// Chooses the playback speed for one sentence of a story, which is a lesson's narrated animation. A message takes
// about the same real time in every cluster, whatever the simulated latency is. Idle time and heartbeats that change
// nothing are compressed.
import type { InFlightMessage, MarkKind, Model } from '../player/model.ts';
import { decodeRaftMessage } from '../player/raftMessage.ts';
import { Kind } from '../player/trace.ts';

/** The real time that a message takes from its sender to its receiver. */
const MESSAGE_MS = 750;
/** The real time for which playback stops at a crash, restart or network change, so that the learner notices it. */
const FAULT_PAUSE_MS = 450;
/** The maximum real time for a segment in which no message is in flight. */
const MAX_IDLE_MS = 900;
/** The maximum real time that one sentence spends on each kind of segment. */
const BUDGET_MS = { event: 6000, routine: 2000 };

const FAULT_MARKS: readonly MarkKind[] = ['crash', 'restart', 'network'];

/** An interval that plays at constant speed. Its bounds are in virtual ns, and `ms` is its real duration. */
export interface PlaybackSegment {
  from: number;
  to: number;
  ms: number;
  /** 'routine' for idle time and for heartbeats that change nothing, and 'event' for everything else. */
  kind: keyof typeof BUDGET_MS;
}

/** Divides the run between two virtual times, in ns, into segments, and chooses the real duration of each. */
export function planSegments(model: Model, from: number, to: number): PlaybackSegment[] {
  const records = model.records.filter((r) => r.t > from && r.t <= to);
  const changeTimes = new Set(
    [...model.marks, ...records.filter((r) => r.kind === Kind.LogWrite || r.kind === Kind.Apply)].map(
      (r) => r.t,
    ),
  );
  const faultTimes = new Set(model.marks.filter((k) => FAULT_MARKS.includes(k.kind)).map((k) => k.t));

  const segments: PlaybackSegment[] = [];
  let t = from;
  for (const next of new Set([...records.map((r) => r.t), to])) {
    if (faultTimes.has(t)) segments.push({ from: t, to: t, ms: FAULT_PAUSE_MS, kind: 'event' });

    // Choose the speed so that the fastest message in flight takes MESSAGE_MS. If no message is in flight, play at 0.3
    // times real speed (3e5 virtual ns per real ms), but for at most MAX_IDLE_MS.
    const flights = [...model.stateAfter(model.countAt(t)).flights.values()];
    const arrival = (f: InFlightMessage): number => model.nextDelivery(f.id, t)?.t ?? to;
    const latency = Math.max(1, Math.min(...flights.map((f) => arrival(f) - f.sent)));
    const ms =
      flights.length > 0 ? (MESSAGE_MS * (next - t)) / latency : Math.min(MAX_IDLE_MS, (next - t) / 3e5);
    const isEvent = flights.some((f) => !isHeartbeat(f) || changeTimes.has(arrival(f)));
    segments.push({ from: t, to: next, ms, kind: isEvent ? 'event' : 'routine' });
    t = next;
  }

  // If the segments of one kind exceed their total time in BUDGET_MS, speed them all up by the same factor.
  for (const [kind, budget] of Object.entries(BUDGET_MS)) {
    const ofKind = segments.filter((s) => s.kind === kind);
    const scale = Math.min(1, budget / totalDuration(ofKind));
    for (const s of ofKind) s.ms *= scale;
  }
  return segments;
}

export const totalDuration = (segments: readonly PlaybackSegment[]): number =>
  segments.reduce((sum, s) => sum + s.ms, 0);

/** Returns the virtual time to show after `ms` of playback. */
export function virtualTimeAfter(segments: readonly PlaybackSegment[], ms: number): number {
  let left = ms;
  for (const s of segments) {
    if (left < s.ms) return Math.floor(s.from + ((s.to - s.from) * left) / s.ms);
    left -= s.ms;
  }
  return segments.at(-1)!.to;
}

/** Reports whether a message is a heartbeat or a plain acknowledgement. */
function isHeartbeat({ method, body }: InFlightMessage): boolean {
  if (!method.startsWith('AppendEntries')) return method === 'Heartbeat';
  const message = decodeRaftMessage(method, body);
  return !message?.reject && !message?.entryTerms.length;
}
