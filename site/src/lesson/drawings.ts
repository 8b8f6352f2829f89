// Derives a lesson's scenery (player/scenery.ts) from its run. Nothing here is scripted, so a drawing stays true when
// the learner interferes. Section 3.5 of labs/lessons/FORMAT.md lists the drawings.
import type { Lang } from '../base/lang.ts';
import { arrangeStage } from '../player/arrangements.ts';
import { formatBytes, nodeName, noteText } from '../player/describe.ts';
import { termColourIndex } from '../player/format.ts';
import type { Point } from '../player/geometry.ts';
import { COMPACT_WIDTH, type Layout } from '../player/layout.ts';
import { playerMessages } from '../player/messages.ts';
import type { ClusterState, Mark, Model } from '../player/model.ts';
import { type Actor, ITEM_DISTANCE, type Scenery, tagAt } from '../player/scenery.ts';
import { computeStageLayout, ROW, textWidth, type View } from '../player/stageLayout.ts';
import { alignedIndexes, commandText } from '../player/stageLog.ts';
import { Kind, type LogEntry, Role, type TraceRecord } from '../player/trace.ts';
import type { Texts } from './messageLabels.ts';
import type { Scenario } from './schema.ts';
import { quoted, stageMessages } from './stageMessages.ts';
import { drawWatch, WATCH_HEIGHT } from './watch.ts';

/** The moment to draw. */
interface Frame extends Texts {
  model: Model;
  state: ClusterState;
  /** The playback position in virtual ns. `state.t` is only the time of the last record before it. */
  t: number;
  layout: Layout;
  /** Whether a story's labels describe the events. */
  narrated: boolean;
}

/** A client counts as stalled when it has waited this long, which is more than one retry takes. */
const STALLED_NS = 6e8;
const COLOURS = { neutral: 0, master: 1, worker: 3, clients: [8, 4, 7] };

/** Places the nodes as the scenario's drawing needs them, and keeps room below them if it watches something. */
export function layOutScenario(scenario: Scenario, model: Model, cuts: Uint8Array, view: View): Layout {
  if (!scenario.watch) return layOutNodes(scenario, model, cuts, view);
  const layout = layOutNodes(scenario, model, cuts, { ...view, height: view.height - WATCH_HEIGHT });
  return { ...layout, height: view.height / layout.zoom };
}

function layOutNodes(
  { script, drawing }: Scenario,
  { servers, clients }: Model,
  cuts: Uint8Array,
  view: View,
): Layout {
  if (script[0] === 'kind decider') return arrangeStage('hub', servers, clients, cuts, view);
  if (script[0] === 'kind lock') return arrangeStage('facing', servers, clients, cuts, view);
  if (drawing === 'rows') return arrangeStage('rows', servers, clients, cuts, view);
  const isPhoneLesson = view.width < COMPACT_WIDTH;
  if (isPhoneLesson || drawing !== 'clients')
    return computeStageLayout(servers, clients, cuts, { ...view, isPhoneLesson }, true);

  // In a laptop's window, the large ring has to shrink to make room for clients. A magnified small one reads better.
  const k = Math.max(1, Math.min(1.4, view.height / 370, view.width / 380));
  const smaller = { width: view.width / k, height: view.height / k, inset: view.inset / k };
  const layout = computeStageLayout(servers, clients, cuts, smaller, true);
  return { ...layout, zoom: k * layout.zoom };
}

export function drawScenery(
  scenario: Scenario,
  model: Model,
  state: ClusterState,
  t: number,
  layout: Layout,
  lang: Lang,
  narrated: boolean,
): Scenery {
  const frame = {
    model,
    state,
    t,
    layout,
    narrated,
    player: playerMessages(lang),
    stage: stageMessages(lang),
  };
  const scenery = drawCluster(scenario, frame);
  if (!scenario.watch) return scenery;
  const watched = drawWatch(scenario.watch, frame, scenery);
  return { ...scenery, ...watched, tags: [...(scenery.tags ?? []), ...watched.tags] };
}

function drawCluster({ script, drawing }: Scenario, frame: Frame): Scenery {
  if (script[0] === 'kind decider')
    return drawDecider(frame, script.findLast((line) => line.startsWith('set variant '))?.split(' ')[2]);
  if (script[0] === 'kind lock' || drawing === 'clients') return drawLock(frame);
  if (drawing === 'majorities') return drawMajorities(frame);
  return drawing === 'rows' ? drawRows(frame) : {};
}

const recordsOf = ({ model, state }: Frame, node: number): TraceRecord[] =>
  model.records.filter((r, i) => r.node === node && model.first + i < state.at);

const isCut = ({ model, state }: Frame, a: number, b: number): boolean =>
  state.cut[a * model.nodes + b] === 1 || state.cut[b * model.nodes + a] === 1;

/** Returns the side of a node that faces the middle of the stage. */
const innerSide = ({ positions, width }: Layout, node: number): number =>
  positions[node]!.x < width / 2 ? 1 : -1;

const clientColour = (model: Model, node: number): number =>
  COLOURS.clients[node - model.servers] ?? COLOURS.neutral;

/** Returns the wires between pairs of nodes. The network's own drawing shows a link that is cut. */
function wiresBetween(frame: Frame, pairs: [number, number][]): NonNullable<Scenery['wires']> {
  const { layout, state } = frame;
  const edgeOf = (node: number, towards: number): Point => {
    const [a, b] = [layout.positions[node]!, layout.positions[towards]!];
    const part = (1.25 * layout.radius) / Math.hypot(b.x - a.x, b.y - a.y);
    return { x: a.x + part * (b.x - a.x), y: a.y + part * (b.y - a.y) };
  };
  return pairs
    .filter(([a, b]) => !isCut(frame, a, b))
    .map(([a, b]) => ({
      from: edgeOf(a, b),
      to: edgeOf(b, a),
      broken: !state.nodes[a]!.up || !state.nodes[b]!.up,
    }));
}

function clientActor({ model, state, t, layout, stage }: Frame, node: number): Actor {
  // A ring has only a low strip for its clients.
  const radius = layout.arrangement === 'ring' ? 20 : layout.radius;
  const actor: Actor = { shape: 'person', radius, colour: clientColour(model, node), status: 'ready' };
  const pending = [...state.operations.values()].find((o) => o.client === node && !o.result);
  if (!pending || t - pending.invoked < STALLED_NS) return actor;

  const caption = stage.waiting(((t - pending.invoked) / 1e9).toFixed(1));
  return {
    ...actor,
    status: 'stalled',
    caption,
    holds: { item: 'hourglass', side: innerSide(layout, node) },
  };
}

/** Draws S0 in the middle, with a wire to each node that depends on it. */
function drawDecider(frame: Frame, variant = 'mapreduce'): Scenery {
  const { model, state, layout, stage, player } = frame;
  const serverActor = (node: number): Actor => {
    const actor: Actor = { shape: 'machine', radius: layout.radius, colour: COLOURS.worker, status: 'ready' };
    if (node === 0) {
      const title = variant === 'vmft' ? stage.judge : stage.master;
      return { ...actor, radius: 1.35 * layout.radius, colour: COLOURS.master, title };
    }
    if (variant === 'gfs') return { ...actor, shape: 'disk', caption: stage.hasChunks };
    if (variant === 'mapreduce') return { ...actor, shape: 'gear', ...workerStatus(frame, node) };
    const hasStopped = ['asking', 'halted'].includes(state.nodes[node]!.note);
    return hasStopped ? { ...actor, status: 'stalled', colour: COLOURS.neutral } : actor;
  };
  const actors = state.nodes.map((n, i): Actor => {
    if (i >= model.servers) return clientActor(frame, i);
    return n.up ? serverActor(i) : { ...serverActor(i), status: 'down', caption: player.crashed };
  });

  // The clients of VMware FT never talk to its judge.
  const dependents = [...state.nodes.keys()].slice(1, variant === 'vmft' ? model.servers : model.nodes);
  return {
    actors,
    wires: wiresBetween(
      frame,
      dependents.map((i) => [0, i]),
    ),
  };
}

function workerStatus(frame: Frame, node: number): Partial<Actor> {
  // A worker receives nothing but tasks, and sends one report for each.
  let tasks = 0;
  for (const { kind } of recordsOf(frame, node)) {
    if (kind === Kind.Boot) tasks = 0;
    if (kind === Kind.Receive) tasks++;
    if (kind === Kind.Send) tasks--;
  }

  const { state, stage } = frame;
  if (tasks > 0) return { status: 'busy', caption: stage.working };
  if (state.nodes[0]!.up && !state.cut[node]) return { caption: stage.worker };
  return { status: 'stalled', colour: COLOURS.neutral, caption: stage.noWork };
}

/** Reports whether a client has got the lock, and has not begun to free it since. */
function holdsLock({ model, state }: Frame, client: number): boolean {
  const last = model.history.findLast((o) => {
    if (o.client !== client) return false;
    if (o.name === 'unlock') return o.from < state.at;
    return o.name === 'lock' && o.to < state.at && formatBytes(o.result!) === 'granted';
  });
  return last?.name === 'lock';
}

/** Draws the lock in the hand of each client that holds it. A lock server has its holder's colour. */
function drawLock(frame: Frame): Scenery {
  const { model, state, layout, stage, player } = frame;
  const clients = [...state.nodes.keys()].slice(model.servers);
  const holders = clients.filter((c) => holdsLock(frame, c));
  const item = holders.length > 1 ? 'shared-lock' : 'lock';

  const actors = state.nodes.map((n, i): Actor | undefined => {
    const side = innerSide(layout, i);
    if (holders.includes(i)) return { ...clientActor(frame, i), holds: { item, side } };
    if (i >= model.servers) return clientActor(frame, i);
    if (layout.arrangement === 'ring') return undefined;

    const holder = clients.find((c) => nodeName(model, c) === formatBytes(n.noteData)) ?? -1;
    return {
      shape: 'machine',
      radius: layout.radius,
      colour: clientColour(model, holder),
      status: n.up ? 'ready' : 'down',
      title: noteText(player, model, n),
      caption: n.up ? '' : player.crashed,
      holds: n.up && holder < 0 ? { item: 'open-lock', side: -side } : undefined,
    };
  });

  const lockServers = [...actors.keys()].filter((i) => actors[i]?.shape === 'machine');
  const wires = wiresBetween(
    frame,
    lockServers.flatMap((s) => clients.map((c): [number, number] => [s, c])),
  );
  if (holders.length < 2) return { actors, wires };

  const middle = { x: layout.width / 2, y: layout.bounds.y + layout.bounds.height / 2 };
  for (const c of holders) {
    const { x, y } = layout.positions[c]!;
    wires.push({
      from: middle,
      to: { x: x + innerSide(layout, c) * ITEM_DISTANCE * layout.radius, y },
      broken: true,
    });
  }
  return { actors, wires, tags: [tagAt(layout, middle, stage.sharedLock(holders.length))] };
}

/** Returns the servers whose answers had reached the leader when it won its election or committed an entry. */
function majorityAt({ model, state, stage, player }: Frame, { at, kind, node }: Mark) {
  const decided = model.stateAfter(at + 1);
  const { term, commit, log, base } = decided.nodes[node]!;
  const row = node * model.nodes;
  const membersIn = ({ granted, match }: ClusterState): number[] =>
    [...Array(model.servers).keys()].filter(
      (i) => i === node || (kind === 'elected' ? granted[row + i] === term : match[row + i]! >= commit),
    );
  const isMajority = (servers: number[]): boolean => 2 * servers.length > model.servers;

  // If the setting `majority` is off, a minority can decide. The leader then commits before all confirmations have
  // arrived, so the later ones count too, up to the next election.
  let members = membersIn(decided);
  if (kind === 'committed' && !isMajority(members)) {
    const nextElection = model.marks.find((k) => k.kind === 'elected' && k.at > at);
    members = membersIn(model.stateAfter(Math.min(state.at, nextElection?.at ?? Infinity)));
  }

  const entry = log[commit - base - 1];
  const command = entry ? quoted(commandText(player, entry.data, 4)) : '…';
  const who = isMajority(members) ? stage.majority : stage.minority(members.length, model.servers);
  const what = kind === 'elected' ? stage.elected(nodeName(model, node)) : stage.storedCommand(command);
  return { members, colour: termColourIndex(term), lines: [who, what] };
}

/** Draws the last majority of each of the last two leaders, and points out the servers that they share. */
function drawMajorities(frame: Frame): Scenery {
  const { model, state, layout, stage } = frame;
  const { positions, bounds, radius } = layout;
  const decisions = model.marks.filter(
    (k) => k.at < state.at && (k.kind === 'elected' || k.kind === 'committed'),
  );
  const majorities = decisions
    .filter((_, i) => decisions[i + 1]?.kind !== 'committed')
    .slice(-2)
    .map((mark) => majorityAt(frame, mark));

  // The lower corners of the stage are free.
  const tags = majorities.map(({ lines, colour }, i) => {
    const x = bounds.x + bounds.width * (i === 0 ? 0.895 : 0.105);
    return tagAt(layout, { x, y: Math.max(...positions.map((p) => p.y)) }, lines, colour);
  });
  const [first, second] = majorities;
  const shared = first?.members.filter((i) => second?.members.includes(i)) ?? [];
  const bottom = { x: layout.width / 2, y: bounds.y + bounds.height - 1.3 * radius };
  if (shared.length > 0) {
    const names = stage.list(shared.map((i) => nodeName(model, i)));
    tags.push(tagAt(layout, bottom, stage.inBoth(names), COLOURS.neutral));
  } else if (second) {
    tags.push(tagAt(layout, bottom, stage.noneInBoth));
  }

  const areas = majorities.map(({ members, colour }) => ({
    corners: members.map((i) => positions[i]!),
    colour,
  }));
  return { areas, tags, rings: shared.map((i) => positions[i]!) };
}

/** Returns the first entry that a server's latest write has replaced, if any. */
function lastOverwritten(frame: Frame, node: number): LogEntry | undefined {
  const byIndex: LogEntry[] = [];
  let overwritten: LogEntry | undefined;
  for (const { kind, index, entries } of recordsOf(frame, node)) {
    if (kind === Kind.Boot) byIndex.length = 0;
    if (kind !== Kind.LogWrite) continue;
    overwritten = byIndex.slice(index).find((old, i) => old?.term !== entries?.[i]?.term);
    byIndex.length = index;
    byIndex.push(...(entries ?? []));
  }
  return overwritten;
}

/** Numbers the columns of the aligned logs, and shows the entry that a follower has just lost. */
function drawRows(frame: Frame): Scenery {
  const { state, layout, stage, player } = frame;
  const indexes = alignedIndexes(state.nodes, layout.logWidth);
  const top = { x: layout.positions[0]!.x, y: layout.positions[0]!.y - 36 };
  const columnX = (column: number): number => top.x + ROW.logStart + column * ROW.columnWidth;
  const headings = indexes.map((index, i) => ({
    at: { ...top, x: columnX(i) + ROW.cellWidth / 2 },
    text: String(index),
  }));

  const ghosts = state.nodes.flatMap((n, i) => {
    const entry = n.role === Role.Follower && lastOverwritten(frame, i);
    if (!entry) return [];
    const columns = indexes.filter((index) => index <= n.base + n.log.length).length;
    const caption = frame.narrated ? '' : stage.overwritten;
    const box = {
      x: columnX(columns) + 6,
      y: layout.positions[i]!.y - 18,
      width: 38 + textWidth(caption, 11),
      height: 36,
    };
    const text = commandText(player, entry.data, 2);
    return [{ box, text, colour: termColourIndex(entry.term), caption }];
  });
  return { headings: [{ at: top, text: stage.index }, ...headings], ghosts };
}
