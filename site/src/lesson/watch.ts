// Draws a line below a Raft cluster that keeps track of one of Raft's promises: that a term has one leader, or that a
// client's "ok" stays true. A broken promise raises an alarm. Like all drawings, this one is derived from the run.
import { formatBytes, nodeName } from '../player/describe.ts';
import { termColourIndex } from '../player/format.ts';
import type { Box, Point } from '../player/geometry.ts';
import type { Layout } from '../player/layout.ts';
import { type ClusterState, leadersOf, type Model } from '../player/model.ts';
import { type Actor, type Scenery, sizedTagAt, type Tag, tagAt } from '../player/scenery.ts';
import { boxAround, ROW } from '../player/stageLayout.ts';
import { alignedIndexes } from '../player/stageLog.ts';
import { Kind } from '../player/trace.ts';
import { termAt } from './messageLabels.ts';
import type { Scenario } from './schema.ts';
import type { StageMessages } from './stageMessages.ts';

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

export const drawWatch = (watch: NonNullable<Scenario['watch']>, frame: Frame): Drawing =>
  watch === 'leaders' ? drawLeaders(frame) : drawClient(frame, watch.command);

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

/** What has become of a command that a server accepted. */
interface Fate {
  /** The server, and the place in its log. */
  node: number;
  index: number;
  term: number;
  /** Whether that server has applied the command. This is the moment at which a service answers "ok". */
  answered: boolean;
  /** The server's term at that moment. */
  answerTerm: number;
  /** The servers that have applied another command at the same index, and that command. */
  dissenters: Map<number, string>;
}

/** Returns the fate of the first proposal of a command, or undefined if no server has accepted it yet. */
function fateOf({ model, state }: Frame, command: string): Fate | undefined {
  const records = model.records.slice(0, state.at - model.first);
  const request = records.find((r) => r.kind === Kind.Request && formatBytes(r.data) === command);
  const response = request && records.find((r) => r.kind === Kind.Respond && r.id === request.id);
  if (!response?.flag) return undefined;

  const { index, term, node } = response;
  const applies = records.filter((r) => r.kind === Kind.Apply && r.index === index);
  const others = applies.filter((r) => formatBytes(r.data) !== command);
  const answer = applies.find((r) => r.node === node && !others.includes(r));
  const lastStatus =
    answer && records.findLast((r) => r.node === node && r.status && r.t <= answer.t)?.status;
  return {
    node,
    index,
    term,
    answered: answer !== undefined,
    answerTerm: lastStatus?.term ?? term,
    dissenters: new Map(others.map((r) => [r.node, formatBytes(r.data)])),
  };
}

/** Returns the alarm for a command that was answered with "ok", although some servers have applied another one. */
function alarmLines({ model, state, stage }: Frame, command: string, fate: Fate): string[] {
  // The newest leader decides what the logs will contain. As long as it has the command, the command isn't lost.
  const [leader] = leadersOf(state, model.servers);
  if (leader !== undefined && termAt(state.nodes[leader]!, fate.index) !== fate.term)
    return stage.commandLost(command, nodeName(model, leader));

  const [other = ''] = fate.dissenters.values();
  const names = [...fate.dissenters.keys()].map((i) => nodeName(model, i));
  return stage.commandSkipped(stage.list(names), command, other);
}

/** Returns a tag next to the log of a server that answered only in a later term, which is the mistake of Figure 8. */
function tagLateAnswer({ state, layout, stage }: Frame, command: string, fate: Fate): Tag[] {
  if (layout.arrangement !== 'rows' || fate.answerTerm === fate.term) return [];
  const { x, y } = layout.positions[fate.node]!;
  const logsEnd = x + ROW.logStart + alignedIndexes(state.nodes, layout.logWidth).length * ROW.columnWidth;
  const tag = tagAt(layout, { x: 0, y }, stage.committedLate(command, fate.term, fate.answerTerm));
  return [{ ...tag, box: { ...tag.box, x: Math.min(logsEnd + 4, layout.width - tag.box.width) } }];
}

/** Returns frames around the entries that have taken the command's place. Only aligned logs get them. */
function frameReplacements({ state, layout }: Frame, { index, term }: Fate): Box[] {
  const column = alignedIndexes(state.nodes, layout.logWidth).indexOf(index);
  if (layout.arrangement !== 'rows' || column < 0) return [];

  return state.nodes.flatMap((n, i) => {
    if ((termAt(n, index) ?? term) === term) return [];
    const { x, y } = layout.positions[i]!;
    const centre = { x: x + ROW.logStart + column * ROW.columnWidth + ROW.cellWidth / 2, y };
    return [boxAround(centre, ROW.cellWidth + 8, ROW.cellWidth + 6)];
  });
}

/** Draws the client that proposes a command, with the answer that it has got. */
function drawClient(frame: Frame, command: string): Drawing {
  const { layout, stage } = frame;
  const fate = fateOf(frame, command);
  const isBroken = fate?.answered && fate.dissenters.size > 0;

  // The line has three places: the client, what it knows, and the alarm. It shrinks to fit on a phone.
  const scale = Math.min(1, (layout.width * layout.zoom) / 460);
  const place = (px: number): Point => pointInLine(layout, px * scale);
  const fontSize = (14.5 * scale) / layout.zoom;

  const actor: Actor = {
    shape: 'person',
    radius: (21 * scale) / layout.zoom,
    colour: CLIENT_COLOUR,
    status: isBroken ? 'stalled' : 'ready',
    holds: fate?.answered ? { item: 'ok', side: 1 } : undefined,
  };
  const bystander = { at: place(-188), actor };

  let knowledge = stage.clientWillSend(command);
  if (fate) knowledge = fate.answered ? stage.clientHasOk(command) : stage.clientWaits(command);
  const tags = [sizedTagAt(fontSize, place(-50), knowledge, CLIENT_COLOUR)];
  if (!isBroken) return { bystander, tags };

  tags.push(sizedTagAt(fontSize, place(120), alarmLines(frame, command, fate)));
  tags.push(...tagLateAnswer(frame, command, fate));
  return { bystander, tags, culprits: frameReplacements(frame, fate) };
}
