// Where groups of servers stand, if there are several.
import type { Box, Point } from './layout.ts';

const GAP = 8;
/** The height of a group's name and its shards. */
const HEADER_HEIGHT = 46;
/** The most that servers of a group are apart, and the most that every second one is lower. */
const MAX_SERVER_SPACING = 110;
const MAX_STAGGER = 56;

/** Divides the room above the clients: two rows, the first of which may have one area less. */
export function layOutGroups({ x, y, width, height }: Box, n: number): Box[] {
  const rows = n > 2 ? [Math.floor(n / 2), Math.ceil(n / 2)] : [n];
  const rowHeight = (height - 2 * GAP) / rows.length;
  return rows.flatMap((inRow, row) => {
    const columnWidth = (width - GAP) / inRow;
    return Array.from({ length: inRow }, (_, i) => ({
      x: x + GAP + i * columnWidth,
      y: y + GAP + row * rowHeight,
      width: columnWidth - GAP,
      height: rowHeight - GAP,
    }));
  });
}

/** Places a group's servers below its name and its shards, every second one lower if there is room. */
export function layOutGroupServers({ x, y, width, height }: Box, radius: number, n: number): Point[] {
  const top = y + HEADER_HEIGHT + radius + 8;
  const stagger = Math.max(0, Math.min(y + height - radius - 8 - top, MAX_STAGGER));
  const spacing = Math.min((width - 2 * radius - 24) / Math.max(1, n - 1), MAX_SERVER_SPACING);
  return Array.from({ length: n }, (_, i) => ({
    x: x + width / 2 + (i - (n - 1) / 2) * spacing,
    y: top + (i % 2 === 1 ? stagger : 0),
  }));
}
