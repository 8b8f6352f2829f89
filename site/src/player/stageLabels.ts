// This file places the cards and labels on the stage, so that they cover no node, no log and no other label.
// StageLabels.svelte draws them.
import type { Box, Point } from './geometry.ts';
import { type Layout, LOST_AT, messagePath } from './layout.ts';
import type { CardLine } from './model.ts';
import type { LabelledMessage, Spotlight } from './stage.ts';
import {
  boxAround,
  findRoom,
  logOffsets,
  MIN_FONT_SIZE,
  overlap,
  ROW,
  stageSizes,
  textWidth,
} from './stageLayout.ts';
import type { LogRow } from './stageLog.ts';

/** Everything that is drawn at a node. A client has no log. */
export interface NodeContents {
  log: LogRow | undefined;
  note: string;
  card: CardLine[];
  /** Whether the card goes above the node. A row of clients has no room for wide cards between them. */
  cardAbove?: boolean;
  /** The number of dots in the server's counts of votes or confirmations. */
  dots: number;
}

export interface Label {
  kind: 'message' | 'event';
  lines: string[];
  box: Box;
}

export interface Placement {
  /** The boxes of the nodes, their logs and their texts. */
  nodes: Box[];
  cards: { node: number; box: Box }[];
  /** Lines that lead from a card or an event to its node, in case it had to move away. */
  tethers: [Point, Point][];
  /** Lines that lead from a label to the arrow that it belongs to. */
  pointers: [Point, Point][];
  labels: Label[];
  /** The factor by which cards and labels shrink on a phone. */
  scale: number;
}

const TALLY_LABEL_WIDTH = 36;
export const CARD = { rowHeight: 36, padding: 7 };
export const LABEL = { fontSize: 15, detailSize: 12.5, lineHeight: 17, padding: 5 };
/** The area by which a label may graze another box. The boxes include a margin. */
export const MAX_OVERLAP = 40;

/** Places the cards first, because they stay longest, and then the labels of messages and of events. */
export function placeLabels(
  layout: Layout,
  servers: number,
  contents: NodeContents[],
  spotlight: Spotlight | null,
  scenery: Box[] = [],
): Placement {
  const messages = spotlight?.messages ?? [];
  const placer = new Placer(layout, servers, contents, messages, scenery);
  for (const [node, { card, cardAbove = false }] of contents.entries())
    if (card.length > 0) placer.addCard(node, card, cardAbove);
  const crowded = placer.scale < 1 && layout.arrangement !== 'rows';
  for (const group of groupByLabel(messages, crowded)) placer.addMessages(group);
  for (const { node, lines } of spotlight?.events ?? []) placer.addEvent(node, lines);
  return placer;
}

class Placer implements Placement {
  readonly nodes: Box[];
  readonly cards: Placement['cards'] = [];
  readonly tethers: Placement['tethers'] = [];
  readonly pointers: Placement['pointers'] = [];
  readonly labels: Label[] = [];
  readonly scale: number;

  private readonly layout: Layout;
  private readonly servers: number;
  private readonly messages: LabelledMessage[];
  private readonly view: Box;
  /** The boxes that must stay visible. */
  private readonly taken: Box[];
  /** Small boxes along the arrows. A label covers them only if it would otherwise have to move far away. */
  private readonly arrows: Box[];

  constructor(
    layout: Layout,
    servers: number,
    contents: NodeContents[],
    messages: LabelledMessage[],
    scenery: Box[],
  ) {
    this.layout = layout;
    this.servers = servers;
    this.messages = messages;
    this.scale = layout.radius < 25 ? 0.78 : 1;
    this.view = { ...layout.bounds, x: 3, width: layout.width - 6 };
    this.nodes = contents.flatMap((c, i) => nodeBoxes(layout, i, c)).concat(scenery);
    this.taken = [...this.nodes];
    this.arrows = messages.flatMap(({ from, to, lost }) => {
      const path = messagePath(layout, from, to, servers);
      const dot = (fraction: number, size: number): Box =>
        boxAround(path(fraction), size * this.scale, size * this.scale);
      const end = lost ? LOST_AT : 1;
      return [...Array.from({ length: 12 }, (_, i) => dot((end * i) / 12, 5)), dot(0.5, 16), dot(end, 18)];
    });
  }

  addCard(node: number, lines: CardLine[], above: boolean): void {
    const size = cardSize(lines, this.scale);
    // An HTML replay shows these cards in the system's font, which may be wider than the website's.
    if (above) size.x += 12 * this.scale;
    const { x, y } = this.layout.positions[node]!;
    const centre = above ? { x, y: y - 28 - size.y / 2 } : this.nextTo(node, size);
    const box = findRoom(boxAround(centre, size.x, size.y), this.taken, this.view);
    this.take(box);
    this.cards.push({ node, box });
    this.tie(box, node);
  }

  /** Adds one label for the given messages, and ties it to one of their arrows. */
  addMessages(group: LabelledMessage[]): void {
    const { lines, from } = group[0]!;
    const inRows = this.layout.arrangement === 'rows';
    const versions = [lines, lines.slice(0, 1), ...(inRows ? [wrap(lines[0]!)] : [])];

    // The arcs of several answers run close together, so each answer stands in the row of its sender.
    if (inRows && group.length === 1 && this.messages.some((other) => other.from !== from)) {
      const room = this.view.width - this.rowEnd(from).x;
      const fitting = versions.filter(
        (v) => v === versions.at(-1) || labelSize(v, 'message', this.scale).x < room,
      );
      const box = this.addLabel('message', fitting, (size) => this.nextTo(from, size));
      if (box) this.tie(box, from);
      return;
    }

    const anchor = this.anchorFor(group);
    const box = this.addLabel('message', versions, () => anchor);
    if (box) this.pointers.push([nearestPoint(box, anchor), anchor]);
  }

  /** Returns the middle of the group's arrow that is farthest from all other arrows, so that it is unmistakable. */
  private anchorFor(group: LabelledMessage[]): Point {
    const pointOn = ({ from, to, lost }: LabelledMessage, fraction: number): Point =>
      messagePath(this.layout, from, to, this.servers)(lost ? fraction * LOST_AT : fraction);
    const choices = group.map((message) => {
      const middle = pointOn(message, 0.5);
      const others = this.messages
        .filter((other) => other !== message)
        .flatMap((other) => Array.from({ length: 11 }, (_, i) => pointOn(other, i / 10)));
      const clearance = Math.min(...others.map((p) => Math.hypot(p.x - middle.x, p.y - middle.y)));
      return { middle, clearance };
    });
    return choices.reduce((best, choice) => (choice.clearance > best.clearance ? choice : best)).middle;
  }

  /** Adds an event next to its node. An event of the whole cluster (node -1) goes into the top left corner. */
  addEvent(node: number, lines: string[]): void {
    const { x, y } = this.layout.bounds;
    const box = this.addLabel('event', [lines, lines.slice(-1)], (size) =>
      node < 0 ? { x: x + 10 + size.x / 2, y: y + 10 + size.y / 2 } : this.nextTo(node, size),
    );
    if (box && node >= 0) this.tie(box, node);
  }

  /** Adds the first version of a label that finds room, and returns its box. On a crowded phone, none may fit. */
  private addLabel(kind: Label['kind'], versions: string[][], centreFor: (size: Point) => Point): Box | null {
    for (const lines of versions) {
      const size = labelSize(lines, kind, this.scale);
      const wanted = boxAround(centreFor(size), size.x, size.y);
      for (const avoided of [[...this.taken, ...this.arrows], this.taken]) {
        const box = findRoom(wanted, avoided, this.view);
        if (this.taken.some((other) => overlap(box, other) > MAX_OVERLAP)) continue;
        this.take(box);
        this.labels.push({ kind, lines, box });
        return box;
      }
    }
    return null;
  }

  private take({ x, y, width, height }: Box): void {
    this.taken.push({ x: x - 2, y: y - 2, width: width + 4, height: height + 4 });
  }

  /**
   * Returns the centre for a box between a node and the nearer edge, where no messages pass. A node in the middle has
   * two such sides, and takes the left one if the right one is taken.
   */
  private nextTo(node: number, size: Point): Point {
    const { x, y } = this.layout.positions[node]!;
    if (this.layout.arrangement === 'rows') return { x: this.rowEnd(node).x + 8 + size.x / 2, y };
    // A hub has wires on both sides, and its title above it.
    if (this.layout.arrangement === 'hub' && node === 0)
      return { x, y: y - 2.4 * this.layout.radius - size.y / 2 };

    const distance = (node < this.servers ? this.layout.radius + 11 : 28) + size.x / 2;
    const [left, right] = [
      { x: x - distance, y },
      { x: x + distance, y },
    ];
    const fromMiddle = x - this.layout.width / 2;
    if (Math.abs(fromMiddle) > 1) return fromMiddle < 0 ? left : right;
    return this.cards.some(({ box }) => overlap(box, boxAround(right, size.x, size.y)) > 0) ? left : right;
  }

  /** Returns the right end of everything that is drawn in a server's row. */
  private rowEnd(node: number): Point {
    const { y } = this.layout.positions[node]!;
    const inRow = this.nodes.filter((box) => box.y < y && y < box.y + box.height);
    return { x: Math.max(...inRow.map((box) => box.x + box.width)), y };
  }

  private tie(box: Box, node: number): void {
    // A line to the server would strike out its log.
    if (this.layout.arrangement === 'rows' && box.x > this.layout.positions[node]!.x) {
      const end = this.rowEnd(node);
      this.tethers.push([nearestPoint(box, end), end]);
      return;
    }

    // A line to a hub would strike out its title.
    if (this.layout.arrangement === 'hub' && node === 0) return;

    const centre = this.layout.positions[node]!;
    const nearest = nearestPoint(box, centre);
    const [dx, dy] = [nearest.x - centre.x, nearest.y - centre.y];
    const part = (node < this.servers ? this.layout.radius + 3 : 24) / Math.hypot(dx, dy);
    if (part < 1) this.tethers.push([nearest, { x: centre.x + part * dx, y: centre.y + part * dy }]);
  }
}

/** Breaks a line in two: after its colon, or else at the space that is nearest to its middle. */
function wrap(line: string): string[] {
  const spaces = [...line.matchAll(/ /g)].map((space) => space.index);
  const [nearest] = spaces.sort((a, b) => Math.abs(a - line.length / 2) - Math.abs(b - line.length / 2));
  const at = line.search(/[:：]/) + 1 || nearest;
  return at ? [line.slice(0, at), line.slice(at).trim()] : [line];
}

const nearestPoint = (box: Box, to: Point): Point => ({
  x: Math.max(box.x, Math.min(box.x + box.width, to.x)),
  y: Math.max(box.y, Math.min(box.y + box.height, to.y)),
});

/**
 * Returns the messages that share a label, which are those with the same text. But if some servers answer yes and
 * others no, each answer gets a label, unless the stage is `crowded`. Lost messages get no label if the same server's
 * other messages arrive.
 */
function groupByLabel(messages: LabelledMessage[], crowded: boolean): LabelledMessage[][] {
  const shown = messages.filter(
    (a) => !a.lost || !messages.some((b) => !b.lost && b.from === a.from && b.lines[0] === a.lines[0]),
  );
  const answersDiffer = shown.some((a) => shown.some((b) => a.to === b.to && a.lines[0] !== b.lines[0]));
  const groups = new Map<string, LabelledMessage[]>();
  for (const message of shown) {
    const key = `${answersDiffer && !crowded ? message.from : ''} ${message.lines}`;
    groups.set(key, [...(groups.get(key) ?? []), message]);
  }
  return [...groups.values()];
}

function nodeBoxes(layout: Layout, node: number, { log, note, dots }: NodeContents): Box[] {
  const { x, y } = layout.positions[node]!;
  // In these arrangements, the nodes are part of the scenery, which supplies their bounding boxes.
  if (layout.arrangement === 'hub' || layout.arrangement === 'facing') return [];
  // A client's text has 13 px, but isn't bold, as textWidth assumes.
  if (!log) return [boxAround({ x, y }, 50, 38), boxAround({ x, y: y + 29 }, textWidth(note, 12), 16)];

  const tallyWidth = dots > 0 ? 12 * dots + TALLY_LABEL_WIDTH : 0;
  if (layout.arrangement === 'rows') {
    const reach = layout.radius + 3;
    return [
      { x: x - reach, y: y - reach, width: reach + ROW.logStart + log.width, height: 2 * reach },
      { x: x + ROW.logStart + log.width, y: y - 8, width: tallyWidth, height: 16 },
    ];
  }

  const sizes = stageSizes(layout.radius);
  const offsets = logOffsets(sizes, layout.logsAbove[node]!, log.cells.length === 0);
  const logHeight = sizes.cellHeight + sizes.indexHeight;
  return [
    boxAround({ x, y }, 2 * layout.radius + 16, 2 * layout.radius + 16),
    boxAround({ x, y: y + layout.radius + 14 }, tallyWidth, 14),
    boxAround({ x, y: y + offsets.log + logHeight / 2 }, log.width * log.scale, logHeight + 4),
    boxAround({ x, y: y + offsets.note - 5 }, textWidth(note, sizes.noteHeight - 2), sizes.noteHeight),
  ];
}

/** Enlarges a font that would become too small to read when it is drawn at the given scale. */
const readable = (fontSize: number, scale: number): number => Math.max(fontSize, MIN_FONT_SIZE / scale);

export const cardLabelSize = (scale: number): number => readable(13, scale);

function cardSize(lines: CardLine[], scale: number): Point {
  const width = Math.max(
    ...lines.flatMap((l) => [textWidth(l.label, cardLabelSize(scale)), textWidth(l.value, 15)]),
  );
  return { x: scale * (width + 2 * CARD.padding), y: scale * (lines.length * CARD.rowHeight + 6) };
}

/** Returns the font size of a label's line. Only the second line of a message is a detail. */
export const lineSize = (kind: Label['kind'], line: number, scale: number): number =>
  readable(kind === 'event' ? 13.5 : line === 0 ? LABEL.fontSize : LABEL.detailSize, scale);

function labelSize(lines: string[], kind: Label['kind'], scale: number): Point {
  const width = Math.max(...lines.map((line, i) => textWidth(line, lineSize(kind, i, scale))));
  return { x: scale * (width + 16), y: scale * (lines.length * LABEL.lineHeight + 2 * LABEL.padding) };
}
