// Lays out the stages on which a lesson's nodes don't stand in the usual ring (stageLayout.ts).
import type { Box, Point } from './geometry.ts';
import { type Arrangement, type Layout, layOutPartitions } from './layout.ts';
import { LARGE, layOutFrame, ROW, SMALL, type View } from './stageLayout.ts';

const MAX_ZOOM = 1.4;
const MIN_ZOOM = 0.4;
/** The width that a row keeps free after its log, for a count of votes or an overwritten entry. */
const ROW_END = 100;
/** In a low view, many rows move this close together before the picture shrinks. */
const TIGHT_ROW_HEIGHT = 49;
/** The height of everything above and below the rows. */
const ROWS_MARGIN = ROW.headingHeight + 14;

/** Returns the middle of each of n equal parts of the range from 0 to 1. */
const spread = (n: number): number[] => Array.from({ length: n }, (_, i) => (i + 0.5) / n);

export function arrangeStage(
  arrangement: Exclude<Arrangement, 'ring'>,
  servers: number,
  clients: number,
  cuts: Uint8Array,
  view: View,
): Layout {
  const inRows = arrangement === 'rows';
  const sizes = inRows || view.width < 520 || view.height < 380 ? SMALL : LARGE;
  const roomPerRow = (view.height - view.inset - ROWS_MARGIN) / (servers + clients);
  const rowHeight = servers > 3 ? Math.max(TIGHT_ROW_HEIGHT, Math.min(ROW.height, roomPerRow)) : ROW.height;
  const needed = inRows
    ? { x: 390, y: (servers + clients) * rowHeight + ROWS_MARGIN }
    : { x: 15.5 * sizes.radius, y: 11.5 * sizes.radius };
  const fit = Math.min(view.width / needed.x, (view.height - view.inset) / needed.y);
  const { frame } = layOutFrame(view, sizes, Math.max(MIN_ZOOM, Math.min(MAX_ZOOM, fit)), 0);

  const positions = placeNodes(arrangement, servers, clients, frame.bounds);
  return {
    ...frame,
    // A border is drawn a little below its line, which would touch the next row.
    ...layOutPartitions(servers, positions, cuts, frame.bounds, inRows ? -4 : 0, false),
    arrangement,
    positions,
    groupAreas: [],
    logWidth: frame.width - positions[0]!.x - ROW.logStart - ROW_END,
    logsAbove: Array(servers).fill(false),
  };
}

function placeNodes(arrangement: Arrangement, servers: number, clients: number, bounds: Box): Point[] {
  const top = arrangement === 'rows' ? ROW.headingHeight : 0;
  const at = (x: number, y: number): Point => ({
    x: bounds.x + x * bounds.width,
    y: bounds.y + top + y * (bounds.height - top),
  });

  if (arrangement === 'rows')
    return spread(servers + clients).map((y) => at(bounds.width < 450 ? 0.27 : 0.39, y));
  if (arrangement === 'hub') {
    const column = (n: number, x: number): Point[] => spread(n).map((y) => at(x, 0.95 * y));
    return [...column(1, 0.5), ...column(servers - 1, 0.84), ...column(clients, 0.13)];
  }
  const row = (n: number, y: number): Point[] => spread(n).map((x) => at(1.2 * x - 0.1, y));
  return [...row(servers, 0.24), ...row(clients, 0.76)];
}
