// This file finds the log entries that a violation is about, so that the stage can light them up. The labels only
// repeat what the trace records, such as "applied 102 at index 2". They never name a cause.
import type { Proposal } from './decodedRun.ts';
import { formatEntry, localEntryText } from './describe.ts';
import type { PlayerMessages } from './messages.ts';
import type { ClusterState, Model, NodeState } from './model.ts';
import { PROPERTIES } from './properties.ts';
import type { Spotlight } from './stage.ts';
import { shortenCommand } from './stageLog.ts';
import { Kind, type TraceRecord } from './trace.ts';

/** The log indexes that a violation is about, and what the servers did there. */
export interface LogEvidence {
  indexes: number[];
  /** The only server whose log matters. Without it, all logs are compared. */
  only?: number;
  events: Spotlight['events'];
}

/** No stage has room for more of the indexes that a server skipped. */
const MAX_SKIPPED = 24;
/** A command that has waited less than this may just be on its way, and unrelated to the failure. */
const OVERDUE_NS = 1e9;

/** Returns the evidence for the violation in record number `at`, or null if it isn't about a known log index. */
export function findLogEvidence(m: PlayerMessages, model: Model, at: number): LogEvidence | null {
  const evidence = findIndexes(m, model, at);
  return evidence && !indexesArePositions(model, at) ? { ...evidence, indexes: [] } : evidence;
}

function findIndexes(m: PlayerMessages, model: Model, at: number): LogEvidence | null {
  const violation = model.record(at);
  if (!violation || violation.node >= model.servers) return null;
  const { node, peer, t } = violation;
  // The bug clinic removes the name from the record, because it asks the learner for it.
  const property = violation.name || model.run?.violatedProperty || '';
  const past = model.records.slice(0, at - model.first);
  if (property === 'Apply Order')
    return findWrongOrder(m, past, violation, model.stateAfter(at).nodes[node]?.base ?? 0);
  // Each Raft group has its own indexes.
  if (model.groupSize > 0) return null;

  const applies = past.filter((r) => r.kind === Kind.Apply);
  const ownApply = applies.findLast((r) => r.node === node && r.t === t);
  const start = findStart(model, property, at);

  // Only the playground's checker states the index.
  let index = violation.index;
  if (!index && start) index = start.answer!.index;
  if (!index && PROPERTIES[property]?.byApplying) index = ownApply?.index ?? 0;
  if (index <= 0) return null;

  const applied = (r: TraceRecord): Spotlight['events'][number] => {
    const decoded = model.run?.formatPayload(model.first + past.lastIndexOf(r));
    // A test's commands are encoded, and stay unreadable until the run is decoded.
    const command = model.graded ? decoded || '?' : localEntryText(m, model, r.data);
    return { node: r.node, lines: m.evidence.applied(shownCommand(command), index) };
  };
  const events: Spotlight['events'] = [];
  if (start)
    events.push({ node: start.node, lines: m.evidence.accepted(shownCommand(start.command), index) });
  else if (ownApply?.index === index) events.push(applied(ownApply));

  const earlier = applies.filter((r) => r.index === index && r !== ownApply);
  const other = earlier.find((r) => r.node === peer) ?? earlier[0];
  if (other) events.push(applied(other));
  else if (start) events.push({ node: -1, lines: [m.evidence.neverApplied(index)] });
  return { indexes: [index], events };
}

/**
 * Reports whether the indexes that a student's server announces are positions in its log. They aren't if the program
 * hides entries from the service, such as a new leader's empty entry.
 */
function indexesArePositions(model: Model, at: number): boolean {
  const start = model.run?.proposals.findLast((p) => p.answer && p.record < at);
  if (!start?.answer) return true;
  const { log, base } = model.stateAfter(model.countAt(start.answer.t)).nodes[start.node]!;
  const entry = log[start.answer.index - base - 1];
  return !entry || shortenCommand(formatEntry(entry.data)) === shownCommand(start.command);
}

/** Returns the accepted call of Start that the violation in record number `at` is about, if any. */
function findStart(model: Model, property: string, at: number): Proposal | undefined {
  const { node, t } = model.record(at)!;
  const accepted = model.run?.proposals.filter((p) => p.answer && p.record < at) ?? [];
  const last = accepted.at(-1);
  if (property === 'Leader Completeness' && last?.node === node && last.answer!.t === t) return last;
  if (property !== 'Agreement') return undefined;

  // A test submits its command again and again while it waits.
  const attempts = accepted.filter((p) => p.key === last!.key);
  if (model.run?.proposals.some((p) => p.key === last?.key && p.applied.length > 0)) return undefined;
  return attempts.find((p) => t - p.t >= OVERDUE_NS);
}

const shownCommand = (decoded: string): string => shortenCommand(decoded.replace(/^"|"$/g, ''));

/** Returns the index that a server applied out of order, and those that it skipped. Its log begins after `base`. */
function findWrongOrder(
  m: PlayerMessages,
  past: TraceRecord[],
  { node, t }: TraceRecord,
  base: number,
): LogEvidence | null {
  const kinds: number[] = [Kind.Boot, Kind.Apply, Kind.ApplySnapshot];
  const earlier = past.filter((r) => r.node === node && kinds.includes(r.kind));
  const last = earlier.pop();
  if (earlier.length === 0 || last?.kind !== Kind.Apply || last.t !== t) return null;

  let previous = 0;
  for (const r of earlier) {
    if (r.kind === Kind.Boot) previous = 0;
    // Some tests tolerate a repeated entry. It doesn't change which index is next.
    else if (r.kind === Kind.ApplySnapshot || r.index > previous) previous = r.index;
  }

  const length = Math.min(MAX_SKIPPED, last.index - previous - 1);
  const events = [{ node, lines: m.evidence.outOfOrder(last.index, previous + 1) }];
  const saved = past.findLast((r) => r.node === node && r.kind === Kind.Save);
  if (base > previous && saved?.more.length === 0) events.push({ node, lines: [m.evidence.noSnapshot] });
  return {
    indexes: [...Array.from({ length }, (_, i) => previous + 1 + i), last.index].filter((index) => index > 0),
    only: node,
    events,
  };
}

/**
 * Returns what to light up in the given state. Before the failure has `happened`, only existing entries light up, so
 * that the viewer can follow them. A log that we can't read is never shown as lacking an entry.
 */
export function failureSpotlight(
  { indexes, only, events }: LogEvidence,
  model: Model,
  state: ClusterState,
  happened: boolean,
): Spotlight {
  const servers = state.nodes.slice(0, model.servers);
  const lastIndex = (n: NodeState): number => n.base + n.log.length;
  // A live cluster reports an unreadable log as an empty one.
  const anyEntries = servers.some((n) => lastIndex(n) > 0);
  const isKnown = (n: NodeState): boolean =>
    n.logRead || lastIndex(n) > 0 || (n.full && anyEntries && n.applied === 0);

  const slots = servers.flatMap((n, node) =>
    isKnown(n) && (only ?? node) === node
      ? indexes.filter((index) => happened || index <= lastIndex(n)).map((index) => ({ node, index }))
      : [],
  );
  return { messages: [], slots, events: happened ? events : [] };
}
