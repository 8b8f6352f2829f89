// How fast a sentence of a story plays. A message takes about the same real time in every cluster,
// whatever its latency is. Idle time and heartbeats that change nothing are compressed.
import type { InFlightMessage, MarkKind, Model } from '../player/model.ts';
import { decodeRaftMessage } from '../player/raftMessage.ts';
import { Kind } from '../player/trace.ts';

/** Real ms for a message, for an action to be noticed, and at most for a stretch without messages. */
const FLIGHT = 750;
const NOTICE = 450;
const IDLE = 900;
/** Real ms that a sentence spends at most on its events, and on the routine between them. */
const BUDGET = { event: 6000, routine: 2000 };

const ACTIONS: readonly MarkKind[] = ['crash', 'restart', 'network'];

/** Virtual time moves evenly between two moments, in ns, during `ms` of real time. */
export interface PlaybackSegment {
  from: number;
  to: number;
  ms: number;
  kind: keyof typeof BUDGET;
}

/** Plans how the run between two moments is played. */
export function planSegments(model: Model, from: number, to: number): PlaybackSegment[] {
  const records = model.records.filter((r) => r.t > from && r.t <= to);
  const changes = new Set(
    [...model.marks, ...records.filter((r) => r.kind === Kind.LogWrite || r.kind === Kind.Apply)].map(
      (r) => r.t,
    ),
  );
  const actions = new Set(model.marks.filter((k) => ACTIONS.includes(k.kind)).map((k) => k.t));

  const stretches: PlaybackSegment[] = [];
  let t = from;
  for (const next of new Set([...records.map((r) => r.t), to])) {
    if (actions.has(t)) stretches.push({ from: t, to: t, ms: NOTICE, kind: 'event' });

    const flights = [...model.stateAfter(model.countAt(t)).flights.values()];
    const arrival = (f: InFlightMessage): number => model.nextDelivery(f.id, t)?.t ?? to;
    const latency = Math.max(1, Math.min(...flights.map((f) => arrival(f) - f.sent)));
    const ms = flights.length > 0 ? (FLIGHT * (next - t)) / latency : Math.min(IDLE, (next - t) / 3e5);
    const matters = flights.some((f) => !isHeartbeat(f) || changes.has(arrival(f)));
    stretches.push({ from: t, to: next, ms, kind: matters ? 'event' : 'routine' });
    t = next;
  }

  for (const [kind, budget] of Object.entries(BUDGET)) {
    const those = stretches.filter((s) => s.kind === kind);
    const scale = Math.min(1, budget / totalDuration(those));
    for (const s of those) s.ms *= scale;
  }
  return stretches;
}

export const totalDuration = (stretches: readonly PlaybackSegment[]): number =>
  stretches.reduce((sum, s) => sum + s.ms, 0);

/** Returns the moment to show after so many ms of real time. */
export function virtualTimeAfter(stretches: readonly PlaybackSegment[], ms: number): number {
  let left = ms;
  for (const s of stretches) {
    if (left < s.ms) return Math.floor(s.from + ((s.to - s.from) * left) / s.ms);
    left -= s.ms;
  }
  return stretches.at(-1)!.to;
}

/** Reports whether a message is a heartbeat or a plain acknowledgement. */
function isHeartbeat({ method, body }: InFlightMessage): boolean {
  if (!method.startsWith('AppendEntries')) return method === 'Heartbeat';
  const message = decodeRaftMessage(method, body);
  return !message?.reject && !message?.entryTerms.length;
}
