// This file places the cards and labels on a lesson's stage, so that they cover no node, no log and no other label.
// StageLabels.svelte draws them.
import { type Box, type Layout, messagePath, type Point } from './layout.ts';
import type { CardLine } from './model.ts';
import type { LabelledMessage, Spotlight } from './stage.ts';
import { boxAround, findRoom, logOffsets, overlap, stageSizes, textWidth } from './stageLayout.ts';
import type { LogRow } from './stageLog.ts';

/** Everything that is drawn at a node. A client has no log. */
export interface NodeContents {
  log: LogRow | undefined;
  note: string;
  card: CardLine[];
}

export interface Label {
  kind: 'message' | 'event';
  lines: string[];
  box: Box;
}

export interface Placement {
  /** The boxes of the nodes, their logs and their texts. */
  nodes: Box[];
  cards: { lines: CardLine[]; box: Box }[];
  labels: Label[];
  /** The factor by which cards and labels shrink on a phone. */
  scale: number;
}

export const CARD = { rowHeight: 36, padding: 7 };
export const LABEL = { fontSize: 15, detailSize: 12.5, lineHeight: 17, padding: 5 };
/** The fraction of its path at which a lost message is crossed out. */
export const LOST_AT = 0.5;
/** The area by which a label may graze another box. The boxes include a margin. */
export const MAX_OVERLAP = 40;

export function placeLabels(
  layout: Layout,
  servers: number,
  contents: NodeContents[],
  spotlight: Spotlight | null,
): Placement {
  const { positions, radius, bounds } = layout;
  const scale = stageSizes(radius).indexHeight === 0 ? 0.78 : 1;
  const nodes = contents.flatMap((c, i) => nodeBoxes(layout, i, c));
  const taken = [...nodes];
  const view = { ...bounds, x: 3, width: layout.width - 6 };

  const take = (box: Box): Box => {
    taken.push({ x: box.x - 2, y: box.y - 2, width: box.width + 4, height: box.height + 4 });
    return box;
  };
  /** Returns the centre for a box next to a node. Side 1 is towards the nearer edge, where no messages pass. */
  const beside = (node: number, size: Point, side: number): Point => {
    const { x, y } = positions[node]!;
    const direction = x < layout.width / 2 - 1 ? -side : side;
    return { x: x + direction * ((node < servers ? radius + 11 : 28) + size.x / 2), y };
  };

  const cards = contents.flatMap(({ card }, node) => {
    if (card.length === 0) return [];
    const size = cardSize(card, scale);
    return [{ lines: card, box: take(findRoom(boxAround(beside(node, size, 1), size.x, size.y), taken, view)) }];
  });

  // The points along the arrows are small, so a label covers them only if it would otherwise move far away.
  const messages = spotlight?.messages ?? [];
  const arrows = messages.flatMap(({ from, to, lost }) => {
    const path = messagePath(layout, from, to, servers);
    const points = lost ? [0.1, 0.3] : [0, 0.15, 0.3, 0.7, 0.85];
    return [
      ...points.map((fraction) => boxAround(path(fraction), 3, 3)),
      boxAround(path(lost ? LOST_AT : 1), 14, 14),
      boxAround(path(0.5), 6, 6),
    ];
  });

  const labels: Label[] = [];
  /** Adds the first version of a label that finds room. On a crowded phone, that may be none. */
  const addLabel = (kind: Label['kind'], versions: string[][], centreFor: (size: Point) => Point): void => {
    for (const lines of versions) {
      const size = labelSize(lines, kind, scale);
      const box = findRoom(boxAround(centreFor(size), size.x, size.y), [...taken, ...arrows], view);
      if (taken.some((other) => overlap(box, other) > MAX_OVERLAP)) continue;
      labels.push({ kind, lines, box: take(box) });
      return;
    }
  };

  for (const group of groupByLabel(messages, scale < 1)) {
    const { lines } = group[0]!;
    const middles = group.map(({ from, to, lost }) => messagePath(layout, from, to, servers)(lost ? 0.3 : 0.5));
    const mean = (axis: 'x' | 'y'): number => middles.reduce((sum, p) => sum + p[axis], 0) / middles.length;
    addLabel('message', [lines, lines.slice(0, 1)], () => ({ x: mean('x'), y: mean('y') }));
  }
  for (const { node, lines } of spotlight?.events ?? []) {
    const isCentred = Math.abs((positions[node]?.x ?? 0) - layout.width / 2) < 1;
    addLabel('event', [lines, lines.slice(-1)], (size) =>
      node < 0
        ? { x: bounds.x + 10 + size.x / 2, y: bounds.y + 10 + size.y / 2 }
        : beside(node, size, isCentred && contents[node]!.card.length > 0 ? -1 : 1),
    );
  }
  return { nodes, cards, labels, scale };
}

/**
 * Returns the messages that share a label. A request that a server sends to several others has one label. So have
 * equal replies if the stage is `crowded`. Lost messages get no label if the same server's other messages arrive.
 */
function groupByLabel(messages: LabelledMessage[], crowded: boolean): LabelledMessage[][] {
  const shown = messages.filter(
    (a) => !a.lost || !messages.some((b) => !b.lost && b.from === a.from && b.lines[0] === a.lines[0]),
  );
  const groups = new Map<string, LabelledMessage[]>();
  for (const message of shown) {
    const key = `${crowded || message.lost ? '' : message.from} ${message.lines}`;
    groups.set(key, [...(groups.get(key) ?? []), message]);
  }
  return [...groups.values()];
}

function nodeBoxes(layout: Layout, node: number, { log, note }: NodeContents): Box[] {
  const { x, y } = layout.positions[node]!;
  if (!log) return [boxAround({ x, y }, 50, 38), boxAround({ x, y: y + 29 }, textWidth(note, 13), 16)];

  const sizes = stageSizes(layout.radius);
  const offsets = logOffsets(sizes, layout.logsAbove[node]!, log.cells.length === 0);
  const logHeight = sizes.cellHeight + sizes.indexHeight;
  return [
    // The box extends downwards, to include the count of votes.
    boxAround({ x, y: y + 5 }, 2 * layout.radius + 16, 2 * layout.radius + 26),
    boxAround({ x, y: y + offsets.log + logHeight / 2 }, log.width * log.scale, logHeight + 4),
    boxAround({ x, y: y + offsets.note - 5 }, textWidth(note, sizes.noteHeight - 2), sizes.noteHeight),
  ];
}

function cardSize(lines: CardLine[], scale: number): Point {
  const width = Math.max(...lines.flatMap((l) => [textWidth(l.label, 13), textWidth(l.value, 15)]));
  return { x: scale * (width + 2 * CARD.padding), y: scale * (lines.length * CARD.rowHeight + 6) };
}

/** Returns the font size of a label's line. Only the second line of a message is a detail. */
export const lineSize = (kind: Label['kind'], line: number): number =>
  kind === 'message' && line === 0 ? LABEL.fontSize : kind === 'event' ? 13.5 : LABEL.detailSize;

function labelSize(lines: string[], kind: Label['kind'], scale: number): Point {
  const width = Math.max(...lines.map((line, i) => textWidth(line, lineSize(kind, i))));
  return { x: scale * (width + 16), y: scale * (lines.length * LABEL.lineHeight + 2 * LABEL.padding) };
}
