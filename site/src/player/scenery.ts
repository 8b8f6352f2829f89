// Scenery is what a lesson draws on the stage in addition to Raft's icons: a master with its workers, a client that
// holds a lock, or the servers of a majority. lesson/drawings.ts derives it from the run, and StageScenery.svelte and
// StageActor.svelte draw it. A `colour` is the N of the CSS class tN (tokens.css).
import type { Box, Point } from './geometry.ts';
import type { Layout } from './layout.ts';
import { boxAround, textWidth } from './stageLayout.ts';

/** The drawing that replaces a node's icon. */
export interface Actor {
  shape: 'machine' | 'gear' | 'disk' | 'person';
  radius: number;
  colour: number;
  /** A stalled node is healthy, but can't go on without another node. */
  status: 'ready' | 'busy' | 'stalled' | 'down';
  /** The text above the node. */
  title?: string;
  /** The text below the node. It replaces the node's usual line of text. */
  caption?: string | undefined;
  /** The object at the node's left (-1) or right (1) side. */
  holds?: { item: 'lock' | 'open-lock' | 'shared-lock' | 'hourglass' | 'ok'; side: number } | undefined;
}

/** A label at a fixed place. Without a colour, it is an alarm. */
export interface Tag {
  lines: string[];
  box: Box;
  fontSize: number;
  colour?: number | undefined;
}

export interface Scenery {
  /** The actors by node. A node without an actor keeps its icon. */
  actors?: (Actor | undefined)[];
  wires?: { from: Point; to: Point; broken: boolean }[];
  /** Coloured areas that enclose some of the servers. */
  areas?: { corners: Point[]; colour: number }[];
  /** The centres of the servers that get a ring. */
  rings?: Point[];
  /** Log entries that were overwritten. `hasOk` marks an entry for which a client has got an "ok". */
  ghosts?: { box: Box; text: string; colour: number; caption: string; hasOk?: boolean }[];
  /** The numbers above the columns of aligned logs. */
  headings?: { at: Point; text: string }[];
  tags?: Tag[];
  /** Red frames around the servers that an alarm is about. */
  culprits?: Box[];
  /** For each node, the index of the log entry that an alarm is about, if any. */
  wrongIndexes?: (number | undefined)[];
  /** A client that isn't a node of the cluster. It represents the sender of a proposed command. */
  bystander?: { at: Point; actor: Actor };
}

/** The distance from an actor's centre to the object that it holds, in radii. */
export const ITEM_DISTANCE = 1.85;

export const sceneryFontSize = ({ radius }: Layout): number => (radius < 25 ? 11.5 : 15);

export const tagAt = (layout: Layout, centre: Point, lines: string[], colour?: number): Tag =>
  sizedTagAt(sceneryFontSize(layout), centre, lines, colour);

export function sizedTagAt(fontSize: number, centre: Point, lines: string[], colour?: number): Tag {
  const width = Math.max(...lines.map((line) => textWidth(line, fontSize))) + fontSize;
  return { lines, fontSize, colour, box: boxAround(centre, width, (1.2 * lines.length + 0.7) * fontSize) };
}

/** Returns the boxes that the labels of messages and events must not cover. `notes` are the nodes' lines of text. */
export function sceneryBoxes(layout: Layout, scenery: Scenery, notes: string[]): Box[] {
  const { actors = [], tags = [], ghosts = [], headings = [], bystander } = scenery;
  const size = sceneryFontSize(layout);
  const textBox = (at: Point, text: string): Box => boxAround(at, textWidth(text, size), size + 4);

  const actorBoxes = actors.flatMap((actor, i) => {
    if (!actor) return [];
    const { x, y } = layout.positions[i]!;
    const { radius, holds, title = '', caption = notes[i]! } = actor;
    return [
      boxAround({ x, y }, 2.2 * radius, 2.2 * radius),
      textBox({ x, y: y - radius - size }, title),
      textBox({ x, y: y + radius + size }, caption),
      ...(holds
        ? [boxAround({ x: x + holds.side * ITEM_DISTANCE * radius, y }, 1.4 * radius, 2 * radius)]
        : []),
    ];
  });
  return [
    ...actorBoxes,
    ...(bystander ? [boxAround(bystander.at, 5 * bystander.actor.radius, 2.2 * bystander.actor.radius)] : []),
    ...[...tags, ...ghosts].map((s) => s.box),
    ...headings.map((h) => textBox(h.at, h.text)),
  ];
}
