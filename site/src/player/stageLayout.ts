// This file computes the geometry of a lesson's cluster view (see stage.ts). The picture is magnified to fill the
// view, so lengths are in SVG units, and one unit is Layout.zoom px.
//
// The servers stand in an upper and a lower row. The upper row has its logs above it and the lower row below it, which
// keeps the middle free for messages and their labels.
import type { Box, Point } from './geometry.ts';
import { connectNodes, type Layout } from './layout.ts';

/** The sizes on a stage. SMALL is for phones. */
const LARGE = {
  radius: 33,
  margin: 14,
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
};
const SMALL: typeof LARGE = {
  radius: 21,
  margin: 5,
  gapAbove: 13,
  gapBelow: 24,
  cellHeight: 25,
  indexHeight: 0,
  noteHeight: 15,
  clientHeight: 56,
  minWidth: 380,
  minSpan: 100,
  maxZoom: 1.3,
};
export type StageSizes = typeof LARGE;

export const stageSizes = (radius: number): StageSizes => (radius < LARGE.radius ? SMALL : LARGE);

/** The space between the bounds and the outermost text. */
const PADDING = 6;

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

/** Computes the layout of a stage of the given size in px. `inset` is the height of the toolbar in px. */
export function computeStageLayout(
  servers: number,
  clients: number,
  cuts: Uint8Array,
  view: { width: number; height: number; inset: number },
  hasLogs: boolean,
): Layout {
  const sizes = view.width < 520 || view.height < 430 || servers > 7 ? SMALL : LARGE;
  const { radius, margin } = sizes;
  const logHeight = hasLogs ? sizes.cellHeight + sizes.indexHeight : 0;
  const above = PADDING + radius + sizes.gapAbove + logHeight + sizes.noteHeight;
  const below = PADDING + radius + sizes.gapBelow + logHeight + sizes.noteHeight;
  const clientHeight = clients > 0 ? sizes.clientHeight : 0;

  const minHeight = 2 * margin + above + sizes.minSpan + below + clientHeight;
  const fit = Math.min(view.width / sizes.minWidth, (view.height - view.inset) / minHeight);
  const zoom = Math.max(0.5, Math.min(sizes.maxZoom, fit));
  const [width, height, inset] = [view.width / zoom, view.height / zoom, view.inset / zoom];
  const bounds = {
    x: margin,
    y: margin + inset,
    width: width - 2 * margin,
    height: height - inset - 2 * margin - 4,
  };

  const area = {
    x: bounds.x + PADDING,
    y: bounds.y + above,
    width: bounds.width - 2 * PADDING,
    height: bounds.height - above - below - clientHeight,
  };
  const { positions, upper, logWidth } = placeServers(servers, area);
  const spacing = Math.min(radius * 6.6, area.width / Math.max(1, clients));
  for (let i = 0; i < clients; i++)
    positions.push({
      x: width / 2 + (i - (clients - 1) / 2) * spacing,
      y: bounds.y + bounds.height - clientHeight + 15,
    });

  // The top server's region ends in a tip, which would otherwise reach into the messages of the four others.
  const regionShift = sizes === LARGE && servers >= 5 ? -22 : 0;
  return {
    width,
    height,
    zoom,
    radius,
    bounds,
    groupAreas: [],
    positions,
    logCells: 0,
    logWidth,
    logsAbove: upper,
    clientTextLength: Math.min(26, Math.floor(spacing / 6.3)),
    ...connectNodes(servers, positions, cuts, bounds, radius, regionShift),
    pathCache: new Map(),
  };
}

/** Places n servers in two rows, in the same clockwise order as on the playground's ring. */
function placeServers(n: number, area: Box): { positions: Point[]; upper: boolean[]; logWidth: number } {
  const rotation = n % 2 === 0 ? Math.PI / n : 0;
  const ring = Array.from({ length: n }, (_, i) => -Math.PI / 2 - rotation + (2 * Math.PI * i) / n);
  const upper = ring.map((angle) => Math.sin(angle) < 1e-9);
  const rowOf = (i: number): number[] => ring.filter((_, j) => upper[j] === upper[i]);
  const columns = Math.max(...ring.map((_, i) => rowOf(i).length));
  const columnWidth = area.width / columns;

  const positions = ring.map((angle, i) => {
    const row = rowOf(i);
    const column = row.filter((other) => Math.cos(other) < Math.cos(angle)).length - (row.length - 1) / 2;
    // The ends of a long row bend towards the middle, so that no link passes through a third server.
    const bend = row.length > 2 ? 0.32 * (column / ((row.length - 1) / 2)) ** 2 : 0;
    const spacing = row.length < columns ? 1.2 * columnWidth : columnWidth;
    return {
      x: area.x + area.width / 2 + column * spacing,
      y: area.y + area.height * (n <= 2 ? 0.3 : upper[i] ? bend : 1 - bend),
    };
  });
  return { positions, upper, logWidth: columnWidth - 8 };
}

/** Estimates a text's width, counting Chinese characters as wide. Measuring it would force a layout in every frame. */
export const textWidth = (text: string, fontSize: number): number =>
  fontSize * [...text].reduce((sum, c) => sum + (c > '\u2100' ? 1 : /[ .,:il]/.test(c) ? 0.32 : 0.6), 0);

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
