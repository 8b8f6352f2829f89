// This file computes the geometry of the stage (ClusterView.svelte). The picture is magnified to fill the
// view, so lengths are in SVG units, and one unit is Layout.zoom px.
//
// The servers stand in an upper and a lower row. The upper row has its logs above it and the lower row below it, which
// keeps the middle free for messages and their labels. Several Raft groups stand in separate areas (groupLayout.ts).
import type { Box, Point } from './geometry.ts';
import { groupsSize, layOutGroupServers, layOutGroups, serverSpacing } from './groupLayout.ts';
import { connectNodes, type Layout, layOutPartitions } from './layout.ts';

/** The sizes on a stage. SMALL is for phones, small panes and large clusters. */
export const LARGE = {
  radius: 33,
  margin: 14,
  /** The space between the bounds and the outermost text. */
  padding: 6,
  /** The distance from a server's edge to a log above it, which leaves room for the timer and the crown. */
  gapAbove: 17,
  /** The distance from a server's edge to a log below it, which also leaves room for the count of votes. */
  gapBelow: 27,
  cellHeight: 34,
  /** The height of the row of indexes below the log. */
  indexHeight: 13,
  noteHeight: 19,
  clientHeight: 62,
  minWidth: 640,
  /** The minimum vertical distance between the two rows of servers. */
  minSpan: 190,
  maxZoom: 1.7,
  /** A log that would have to shrink more than this leaves out its oldest cells instead. */
  minLogScale: 0.8,
};
export const SMALL: typeof LARGE = {
  radius: 21,
  margin: 5,
  padding: 6,
  gapAbove: 13,
  gapBelow: 24,
  cellHeight: 25,
  indexHeight: 0,
  noteHeight: 15,
  clientHeight: 56,
  minWidth: 380,
  minSpan: 100,
  maxZoom: 1.3,
  minLogScale: 0.8,
};
/**
 * The sizes of a lesson on a phone. Its text is as large as that of SMALL, but everything else is tighter, so that five
 * servers and a client need no shrinking in PHONE_STAGE.
 */
const PHONE: typeof LARGE = {
  radius: 19,
  margin: 2,
  padding: 2,
  gapAbove: 11,
  gapBelow: 22,
  cellHeight: 26,
  indexHeight: 0,
  noteHeight: 14,
  clientHeight: 50,
  minWidth: 390,
  minSpan: 86,
  maxZoom: 1.2,
  minLogScale: 1,
};
/** The size in px that lesson.css gives to a lesson's picture on a phone, without the toolbar. */
export const PHONE_STAGE = { width: 390, height: 296 };
/** No text on a stage has a smaller font. */
export const MIN_FONT_SIZE = 11;
export type StageSizes = typeof LARGE;

/** The sizes of the arrangement 'rows'. `logStart` is the distance from a server's centre to its log. */
export const ROW = { height: 62, headingHeight: 20, logStart: 38, cellWidth: 38, columnWidth: 44 };

export const stageSizes = (radius: number): StageSizes =>
  [LARGE, SMALL].find((sizes) => radius >= sizes.radius) ?? PHONE;

/** In a low view, the two rows of servers move this close together before the picture shrinks. */
const TIGHT_SPAN = 56;
const MIN_COLUMN_WIDTH = 76;
const MIN_CLIENT_SPACING = 56;
const MIN_ZOOM = 0.4;

/** Returns the top of a server's log and the baseline of its line of text, relative to the server's centre. */
export function logOffsets(
  sizes: StageSizes,
  above: boolean,
  isEmpty: boolean,
): { log: number; note: number } {
  const height = isEmpty ? 0 : sizes.cellHeight + sizes.indexHeight;
  const log = above ? -sizes.radius - sizes.gapAbove - height : sizes.radius + sizes.gapBelow;
  return { log, note: above ? log - 7 : log + height + sizes.noteHeight - (isEmpty ? 11 : 3) };
}

/** The size of the stage in px. `inset` is the height of the toolbar. */
export interface View {
  width: number;
  height: number;
  inset: number;
  /** Whether to use the sizes of a lesson on a phone. */
  isPhoneLesson?: boolean;
}

/** Computes the layout of a stage. `groupSize` is the number of servers in each Raft group, or 0 for a single group. */
export function computeStageLayout(
  servers: number,
  clients: number,
  cuts: Uint8Array,
  view: View,
  hasLogs: boolean,
  groupSize = 0,
): Layout {
  if (groupSize > 0) return layOutGroupedStage(servers, clients, cuts, view, hasLogs, groupSize);

  const isSmall = view.width < 520 || view.height < 430 || servers > 7;
  const sizes = view.isPhoneLesson ? PHONE : isSmall ? SMALL : LARGE;
  const { radius, margin, padding } = sizes;
  const logHeight = hasLogs ? sizes.cellHeight + sizes.indexHeight : 0;
  const above = padding + radius + sizes.gapAbove + logHeight + sizes.noteHeight;
  const below = padding + radius + sizes.gapBelow + logHeight + sizes.noteHeight;

  const minWidth = Math.max(sizes.minWidth, Math.ceil(servers / 2) * MIN_COLUMN_WIDTH);
  const zoomFor = (span: number): number =>
    fitZoom(view, sizes, { x: minWidth, y: 2 * margin + above + span + below }, clients);
  // With four servers, or more than five, a server stands right above another, and needs the full distance.
  // In a flat triangle, a border around the top server would reach down between the clients.
  const canTighten = servers <= 2 || servers === 5 || (servers === 3 && clients === 0);
  const tightSpan = sizes === SMALL && canTighten ? TIGHT_SPAN : sizes.minSpan;
  const roomySpan = servers > 5 ? LARGE.minSpan : sizes.minSpan;
  const zoom = Math.max(zoomFor(roomySpan), Math.min(1, zoomFor(tightSpan)));
  const { frame, serverArea, clientPositions } = layOutFrame(view, sizes, zoom, clients);

  const { positions, upper, logWidth } = placeServers(servers, radius, {
    x: serverArea.x + padding,
    y: serverArea.y + above,
    width: serverArea.width - 2 * padding,
    height: serverArea.height - above - below,
  });
  positions.push(...clientPositions);

  // The top server's region ends in a tip, which would otherwise reach into the messages of the four others.
  const regionShift = sizes === LARGE && servers >= 5 ? -22 : 0;
  const network = connectNodes(servers, positions, cuts, frame.bounds, radius, regionShift);
  return { ...frame, ...network, groupAreas: [], positions, logWidth, logsAbove: upper };
}

function layOutGroupedStage(
  servers: number,
  clients: number,
  cuts: Uint8Array,
  view: View,
  hasLogs: boolean,
  groupSize: number,
): Layout {
  const { radius, margin, gapBelow, cellHeight } = SMALL;
  const groups = servers / groupSize;
  const logHeight = hasLogs ? gapBelow + cellHeight : 0;
  const zoomFor = (rows: number): number => {
    const { x, y } = groupsSize(groups, rows, groupSize, 2 * radius + logHeight);
    return fitZoom(view, SMALL, { x: x + 2 * margin, y: y + 2 * margin }, clients);
  };
  const rows = groups > 1 && zoomFor(2) > zoomFor(1) ? 2 : 1;
  const { frame, serverArea, clientPositions } = layOutFrame(view, SMALL, zoomFor(rows), clients);

  const groupAreas = layOutGroups(serverArea, groups, rows);
  const positions = groupAreas
    .flatMap((area) => layOutGroupServers({ ...area, height: area.height - logHeight }, radius, groupSize))
    .concat(clientPositions);
  return {
    ...frame,
    ...layOutPartitions(servers, positions, cuts, frame.bounds, 0, true),
    groupAreas,
    positions,
    logWidth: serverSpacing(groupAreas.at(-1)!.width, groupSize) - 6,
    logsAbove: Array(servers).fill(false),
  };
}

/** Returns the number of rows that the clients need on a stage of the given width. */
function clientRows(clients: number, width: number, { margin, padding }: StageSizes): number {
  return Math.ceil(clients / Math.max(1, Math.floor((width - 2 * (margin + padding)) / MIN_CLIENT_SPACING)));
}

/** Returns the largest zoom at which a view has room for servers that need `size`, and for the clients below them. */
function fitZoom(view: View, sizes: StageSizes, size: Point, clients: number): number {
  const zooms = (clients > 0 ? [1, 2, 3, 4] : [0]).map((rows) => {
    const clientsWidth =
      Math.ceil(clients / (rows || 1)) * MIN_CLIENT_SPACING + 2 * (sizes.margin + sizes.padding) + 1;
    const height = size.y + rows * sizes.clientHeight;
    return Math.min(view.width / Math.max(size.x, clientsWidth), (view.height - view.inset) / height);
  });
  return Math.min(sizes.maxZoom, Math.max(MIN_ZOOM, ...zooms));
}

/** Lays out the bounds and the rows of clients at their bottom. `serverArea` is the rest of the bounds. */
export function layOutFrame(view: View, sizes: StageSizes, zoom: number, clients: number) {
  const { radius, margin, padding, clientHeight } = sizes;
  const [width, height, inset] = [view.width / zoom, view.height / zoom, view.inset / zoom];
  const bounds = {
    x: margin,
    y: margin + inset,
    width: Math.max(1, width - 2 * margin),
    height: Math.max(1, height - inset - 2 * margin - 4),
  };

  const rows = clientRows(clients, width, sizes);
  const perRow = clients > 0 ? Math.ceil(clients / rows) : 1;
  const serverArea = { ...bounds, height: bounds.height - rows * clientHeight };
  const spacing = Math.min(Math.max(radius, SMALL.radius) * 6.6, (bounds.width - 2 * padding) / perRow);
  const clientPositions = Array.from({ length: clients }, (_, i) => ({
    x: width / 2 + ((i % perRow) - (perRow - 1) / 2) * spacing,
    y: serverArea.y + serverArea.height + Math.floor(i / perRow) * clientHeight + 15,
  }));

  const clientTextLength = Math.min(26, Math.floor(spacing / 6.3));
  const arrangement = 'ring' as const;
  const frame = { arrangement, width, height, zoom, radius, bounds, clientTextLength, pathCache: new Map() };
  return { frame, serverArea, clientPositions };
}

/** Places n servers in two rows, in clockwise order. */
function placeServers(
  n: number,
  radius: number,
  area: Box,
): { positions: Point[]; upper: boolean[]; logWidth: number } {
  const rotation = n % 2 === 0 ? Math.PI / n : 0;
  const ring = Array.from({ length: n }, (_, i) => -Math.PI / 2 - rotation + (2 * Math.PI * i) / n);
  const upper = ring.map((angle) => Math.sin(angle) < 1e-9);
  const rowOf = (i: number): number[] => ring.filter((_, j) => upper[j] === upper[i]);
  const columns = Math.max(...ring.map((_, i) => rowOf(i).length));
  const columnWidth = area.width / columns;
  // From six servers on, both rows bend, and their ends must stay apart.
  const maxBend = Math.min(0.32, n > 5 ? Math.max(0, 0.5 - (radius + 13) / area.height) : 1);

  const positions = ring.map((angle, i) => {
    const row = rowOf(i);
    const column = row.filter((other) => Math.cos(other) < Math.cos(angle)).length - (row.length - 1) / 2;
    // The ends of a long row bend towards the middle, so that no link passes through a third server.
    const bend = row.length > 2 ? maxBend * (column / ((row.length - 1) / 2)) ** 2 : 0;
    const spacing = row.length < columns ? 1.2 * columnWidth : columnWidth;
    return {
      x: area.x + area.width / 2 + column * spacing,
      y: area.y + area.height * (n <= 2 ? 0.3 : upper[i] ? bend : 1 - bend),
    };
  });

  // Two logs at the same height need a clear gap, or they read as one. In a row of three, the heights differ.
  const gap = columnWidth > 240 ? 36 : columns === 2 ? 22 : 8;
  return { positions, upper, logWidth: columnWidth - gap };
}

/** Estimates a text's width, counting Chinese characters as wide. Measuring it would force a layout in every frame. */
export const textWidth = (text: string, fontSize: number): number =>
  fontSize *
  [...text].reduce(
    (sum, c) => sum + (c > '\u2100' || c === '<' || c === '>' ? 1 : /[ .,:il]/.test(c) ? 0.32 : 0.6),
    0,
  );

/** Shortens a server's line of text to the width of its log, so that it doesn't run into its neighbour's. */
export function fitNote(note: string, { logWidth, radius }: Pick<Layout, 'logWidth' | 'radius'>): string {
  const fits = (text: string): boolean => textWidth(text, stageSizes(radius).noteHeight - 2) <= logWidth;
  if (fits(note)) return note;

  const kept = [...note];
  while (kept.length > 0 && !fits(`${kept.join('')}…`)) kept.pop();
  return `${kept.join('')}…`;
}

export const boxAround = ({ x, y }: Point, width: number, height: number): Box => ({
  x: x - width / 2,
  y: y - height / 2,
  width,
  height,
});

/** Returns the area that two boxes share. */
export const overlap = (a: Box, b: Box): number =>
  Math.max(0, Math.min(a.x + a.width, b.x + b.width) - Math.max(a.x, b.x)) *
  Math.max(0, Math.min(a.y + a.height, b.y + b.height) - Math.max(a.y, b.y));

/** The displacements that findRoom tries, the shortest first. */
const SHIFTS = Array.from({ length: 61 * 61 }, (_, i) => ({
  x: 5 * ((i % 61) - 30),
  y: 5 * (Math.floor(i / 61) - 30),
}))
  .map((shift) => ({ ...shift, length: Math.hypot(shift.x, shift.y) }))
  .sort((a, b) => a.length - b.length);

/**
 * Moves a box as little as possible, so that it is inside `view` and covers nothing that is `taken`. If there is no
 * such place nearby, it covers as little as it can.
 */
export function findRoom(wanted: Box, taken: readonly Box[], view: Box): Box {
  const clamp = (value: number, min: number, max: number): number => Math.max(min, Math.min(max, value));
  let best = { box: wanted, cost: Infinity };
  for (const shift of SHIFTS) {
    if (shift.length >= best.cost) break;
    const box = {
      ...wanted,
      x: clamp(wanted.x + shift.x, view.x, view.x + view.width - wanted.width),
      y: clamp(wanted.y + shift.y, view.y, view.y + view.height - wanted.height),
    };
    const cost = shift.length + 2 * taken.reduce((sum, other) => sum + overlap(box, other), 0);
    if (cost < best.cost) best = { box, cost };
  }
  return best.box;
}
