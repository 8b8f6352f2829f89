// Finds what happens to the servers and the network during a sentence of a story, such as "wins term 2". The stage
// writes these events next to the servers, so that the sentence's last frame shows what has changed.
import { nodeName } from '../player/describe.ts';
import { findSides } from '../player/layout.ts';
import type { ClusterState, Model, NodeState } from '../player/model.ts';
import type { Spotlight } from '../player/stage.ts';
import { Role } from '../player/trace.ts';
import { commandsText, type Texts } from './messageLabels.ts';

/** A server shows at most this many events. */
const MAX_LINES = 2;

/** Returns the events between two states of the cluster. */
export function eventsBetween(
  texts: Texts,
  model: Model,
  before: ClusterState,
  now: ClusterState,
): Spotlight['events'] {
  const servers = now.nodes.slice(0, model.servers);
  const hasNewEntries = servers.some((n, i) => n.log.at(-1) !== before.nodes[i]!.log.at(-1));
  const events = servers.map((n, node) => ({
    node,
    lines: serverEvents(texts, before.nodes[node]!, n, hasNewEntries).slice(-MAX_LINES),
  }));

  const settings = model.marks
    .filter((k) => k.kind === 'phase' && k.at >= before.at && k.at < now.at)
    .map((k) => texts.player.say.setting(model.record(k.at)!.name));
  events.push({ node: -1, lines: [...networkEvents(texts, model, before, now), ...settings] });
  return events.filter((e) => e.lines.length > 0);
}

/** If `hasNewEntries`, some log has grown. That is the news then, and the followers' applying isn't mentioned. */
function serverEvents(texts: Texts, before: NodeState, now: NodeState, hasNewEntries: boolean): string[] {
  const m = texts.stage;
  // The servers boot during the first sentence of some stories.
  if (before.incarnation === 0) before = { ...before, up: true };

  const events: string[] = [];
  const add = (say: (commands: string) => string, n: NodeState, first: number, last: number): void => {
    const commands = commandsText(texts, n, first, last);
    if (commands) events.push(say(commands));
  };
  const end = (n: NodeState): number => n.base + n.log.length;
  const isNewRole = now.role !== before.role || now.term !== before.term;

  if (now.up && !before.up) events.push(m.restarts);
  if (isNewRole && now.role === Role.Leader) events.push(m.wins(now.term));
  if (isNewRole && (now.role === Role.Candidate || now.role === Role.PreCandidate)) events.push(m.timesOut);
  if (before.role === Role.Leader && now.role === Role.Follower) events.push(m.stepsDown);

  const replaced = before.log.findIndex((e, i) => {
    const index = before.base + i + 1;
    return index > now.base && now.log[index - now.base - 1]?.term !== e.term;
  });
  if (replaced >= 0) add(m.discards, before, before.base + replaced + 1, end(before));

  if (now.role === Role.Leader || (before.role === Role.Leader && !now.up)) {
    add(m.commits, now, before.commit + 1, now.commit);
    add(m.writes, now, Math.max(end(before), now.commit) + 1, end(now));
  } else if (!hasNewEntries && before.up) {
    add(m.applies, now, before.applied + 1, now.applied);
  }

  if (now.base > before.base) events.push(m.compacts);
  if (before.up && !now.up && now.incarnation > 0) events.push(m.crashes);
  return events;
}

function networkEvents({ stage: m }: Texts, model: Model, before: ClusterState, now: ClusterState): string[] {
  if (!now.cut.includes(1)) return before.cut.includes(1) ? [m.heals] : [];

  const cut = (from: number, to: number): boolean => now.cut[from * model.nodes + to] === 1;
  const nodes = [...now.nodes.keys()];
  const senders = nodes.filter((i) => nodes.some((j) => cut(i, j) && !cut(j, i)));
  const receivers = nodes.filter((j) => nodes.some((i) => cut(i, j) && !cut(j, i)));
  const names = (list: number[]): string => list.map((i) => nodeName(model, i)).join(' ');
  // A one-way fault is easy to misread, so it keeps its label in later sentences.
  if (senders.length > 0) return [m.linksBreak(names(senders), names(receivers))];

  const sidesIn = (state: ClusterState): string[] =>
    findSides(model.servers, (from, to) => state.cut[from * model.nodes + to] === 1).map(names);
  const [oldSides, sides] = [sidesIn(before), sidesIn(now)];
  if (sides.length === 1 || sides.join() === oldSides.join()) return [];
  return [oldSides.length === 1 ? m.splits : m.regroups, sides.join(' | ')];
}
