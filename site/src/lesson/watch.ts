// Draws a line below a Raft cluster that keeps track of one of Raft's promises: that a term has one leader, or that a
// client's "ok" stays true. A broken promise raises an alarm. Like all drawings, this one is derived from the run.
import { formatBytes, nodeName } from '../player/describe.ts';
import { termColourIndex } from '../player/format.ts';
import type { Point } from '../player/geometry.ts';
import type { Layout } from '../player/layout.ts';
import { type ClusterState, leadersOf, type Model } from '../player/model.ts';
import { type Actor, type Scenery, sizedTagAt, type Tag, tagAt } from '../player/scenery.ts';
import { boxAround, ROW } from '../player/stageLayout.ts';
import { alignedIndexes } from '../player/stageLog.ts';
import { Kind, type TraceRecord } from '../player/trace.ts';
import { termAt } from './messageLabels.ts';
import type { Scenario } from './schema.ts';
import { quoted, type StageMessages } from './stageMessages.ts';

/** The height of the line, in px. Unlike the cluster, it is never magnified. */
export const WATCH_HEIGHT = 52;
/** A few elections without a winner are bad luck. This many in a row raise the alarm. */
const MAX_FAILED_ELECTIONS = 4;
const NEUTRAL = 0;
const CLIENT_COLOUR = 8;

interface Frame {
  model: Model;
  state: ClusterState;
  layout: Layout;
  stage: StageMessages;
}

type Drawing = Scenery & { tags: Tag[] };

/** Returns the parts to add to `cluster`, which is the scenery above the line. */
export const drawWatch = (watch: NonNullable<Scenario['watch']>, frame: Frame, cluster: Scenery): Drawing =>
  watch === 'leaders' ? drawLeaders(frame) : drawClient(frame, watch.command, cluster);

/** Returns the point in the line that is `px` to the right of its middle. */
const pointInLine = ({ width, height, zoom }: Layout, px: number): Point => ({
  x: width / 2 + px / zoom,
  y: height - (WATCH_HEIGHT / 2 + 2) / zoom,
});

function drawLeaders({ model, state, layout, stage }: Frame): Drawing {
  const say = (text: string, colour?: number): Tag[] => [
    sizedTagAt(17 / layout.zoom, pointInLine(layout, 0), [text], colour),
  ];
  const leaders = leadersOf(state, model.servers);
  if (leaders.length === 0) {
    const lastWin = model.marks.findLast((k) => k.kind === 'elected' && k.at < state.at);
    const wonTerm = lastWin ? model.record(lastWin.at)!.status!.term : 0;
    const elections = Math.max(...state.nodes.map((n) => n.term)) - wonTerm;
    const isStuck = elections >= MAX_FAILED_ELECTIONS;
    return { tags: isStuck ? say(stage.failedElections(elections)) : say(stage.noLeader, NEUTRAL) };
  }

  const { term } = state.nodes[leaders[0]!]!;
  const rivals = leaders.filter((i) => state.nodes[i]!.term === term);
  if (rivals.length === 1)
    return { tags: say(stage.oneLeader(nodeName(model, rivals[0]!), term), termColourIndex(term)) };

  const size = 2.9 * layout.radius;
  const culprits = rivals.map((i) => boxAround(layout.positions[i]!, size, size));
  return { tags: say(stage.severalLeaders(rivals.length, term)), culprits };
}

/** A command that a server has accepted, and what has happened to it since. */
interface Proposal {
  command: string;
  /** The server, and the place in its log. */
  node: number;
  index: number;
  term: number;
  /** The number of servers that have ever stored the entry. */
  copies: number;
  /** The time at which that server applied the command, and its term then. A service answers "ok" at this moment. */
  answer: { t: number; term: number } | undefined;
  /** The other commands that were applied at the same index, by server. */
  otherCommands: Map<number, string>;
}

/** Returns the first proposal of a command, or undefined if no server has accepted it yet. */
function findProposal({ model, state }: Frame, command: string): Proposal | undefined {
  const records = model.records.slice(0, state.at - model.first);
  const request = records.find((r) => r.kind === Kind.Request && formatBytes(r.data) === command);
  const response = request && records.find((r) => r.kind === Kind.Respond && r.id === request.id);
  if (!response?.flag) return undefined;

  const { index, term, node } = response;
  const writes = records.filter(
    (r) => r.kind === Kind.LogWrite && r.entries?.[index - r.index]?.term === term,
  );
  const applies = records.filter((r) => r.kind === Kind.Apply && r.index === index);
  const others = applies.filter((r) => formatBytes(r.data) !== command);
  const applied = applies.find((r) => r.node === node && !others.includes(r));
  const termDuring = ({ t }: TraceRecord): number =>
    records.findLast((r) => r.node === node && r.status && r.t <= t)?.status?.term ?? term;
  return {
    command,
    node,
    index,
    term,
    copies: new Set(writes.map((r) => r.node)).size,
    answer: applied && { t: applied.t, term: termDuring(applied) },
    otherCommands: new Map(others.map((r) => [r.node, formatBytes(r.data)])),
  };
}

/** Describes the mistake of the server that answered "ok". The result is empty if the "ok" was justified. */
function describeWrongAnswer({ model, stage }: Frame, { command, term, copies, answer }: Proposal): string[] {
  if (2 * copies <= model.servers) return stage.answeredWithMinority(copies, model.servers);
  // Counting the copies of an entry from an earlier term is the mistake of Figure 8.
  return answer!.term === term ? [] : stage.answeredLate(quoted(command), term, answer!.term);
}

/** Returns the alarm for a command that was answered with "ok", although some servers have applied another one. */
function alarmLines(frame: Frame, proposal: Proposal): string[] {
  const { model, state, stage } = frame;
  const { index, term, answer, otherCommands } = proposal;
  const [command = '', other = ''] = [proposal.command, ...otherCommands.values()].map(quoted);

  // The newest leader decides what the logs will contain. As long as it has the command, the command isn't lost.
  const [leader] = leadersOf(state, model.servers);
  if (leader === undefined || termAt(state.nodes[leader]!, index) === term) {
    const names = [...otherCommands.keys()].map((i) => nodeName(model, i));
    return stage.commandSkipped(stage.list(names), command, other);
  }

  // A server may win without the entry until the entry is properly committed. Only a later election is at fault.
  const election = model.marks.findLast((k) => k.kind === 'elected' && k.node === leader && k.at < state.at);
  const isElectedLater = election !== undefined && model.record(election.at)!.t > answer!.t;
  const isElectionAtFault = isElectedLater && describeWrongAnswer(frame, proposal).length === 0;
  return [
    stage.commandLost(command),
    isElectionAtFault ? stage.electedWithout(nodeName(model, leader), command) : stage.replacedBy(other),
  ];
}

/** Returns an alarm for one server. It stands after the server's log in a row, and to its left in a ring. */
function tagServer({ state, layout }: Frame, node: number, lines: string[]): Tag {
  const { x, y } = layout.positions[node]!;
  const tag = tagAt(layout, { x: 0, y }, lines);
  const logsEnd = x + ROW.logStart + alignedIndexes(state.nodes, layout.logWidth).length * ROW.columnWidth;
  const left = layout.arrangement === 'rows' ? logsEnd + 4 : x - layout.radius - 11 - tag.box.width;
  return { ...tag, box: { ...tag.box, x: Math.max(0, Math.min(left, layout.width - tag.box.width)) } };
}

/** Returns, for each node, the proposal's index if the node has another entry there. */
const findReplacements = ({ state }: Frame, { index, term }: Proposal): (number | undefined)[] =>
  state.nodes.map((n) => ((termAt(n, index) ?? term) === term ? undefined : index));

/** Draws the client that proposes a command, with the answer that it has got. */
function drawClient(frame: Frame, command: string, { ghosts = [] }: Scenery): Drawing {
  const { model, layout, stage } = frame;
  const proposal = findProposal(frame, command);
  const isBroken = proposal?.answer !== undefined && proposal.otherCommands.size > 0;

  // The line has three places: the client, what it knows, and the alarm. It shrinks to fit on a phone.
  const scale = Math.min(1, (layout.width * layout.zoom) / 460);
  const place = (px: number): Point => pointInLine(layout, px * scale);
  const fontSize = (14.5 * scale) / layout.zoom;

  const actor: Actor = {
    shape: 'person',
    radius: (21 * scale) / layout.zoom,
    colour: CLIENT_COLOUR,
    status: isBroken ? 'stalled' : 'ready',
    holds: proposal?.answer ? { item: 'ok', side: 1 } : undefined,
  };
  const bystander = { at: place(-188), actor };

  let knowledge = stage.clientWillSend;
  if (proposal) knowledge = proposal.answer ? stage.clientHasOk : stage.clientWaits;
  const tags = [sizedTagAt(fontSize, place(-50), knowledge(quoted(command)), CLIENT_COLOUR)];
  if (!proposal) return { bystander, tags };

  // An entry may also be overwritten while all rules are on. The line then says why that does no harm.
  const wrongIndexes = findReplacements(frame, proposal);
  const isReplaced = 2 * wrongIndexes.filter((index) => index !== undefined).length > model.servers;
  if (isReplaced && !proposal.answer) tags.push(sizedTagAt(fontSize, place(120), stage.noPromise, NEUTRAL));
  if (!isBroken) return { bystander, tags };

  tags.push(sizedTagAt(fontSize, place(120), alarmLines(frame, proposal)));
  const mistake = describeWrongAnswer(frame, proposal);
  if (mistake.length > 0) tags.push(tagServer(frame, proposal.node, mistake));
  return { bystander, tags, wrongIndexes, ghosts: ghosts.map((g) => ({ ...g, hasOk: g.text === command })) };
}
