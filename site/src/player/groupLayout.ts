// This file positions the servers in the cluster view when a run has several Raft groups, as in the sharded key/value
// lab. Each group gets a rectangular area.
import type { Box, Point } from './geometry.ts';

const GAP = 8;
/** The height of the header that shows a group's name and shards. */
const HEADER_HEIGHT = 46;
/** The maximum horizontal distance between neighbouring servers of a group. */
const MAX_SERVER_SPACING = 150;
/** The servers of a group form a zigzag. This is the maximum vertical distance between neighbours. */
const MAX_STAGGER = 56;
/** The minimum horizontal distance between neighbouring servers of a group. */
const MIN_SERVER_SPACING = 54;

/** Returns the size of the smallest box for n groups in `rowCount` rows. Each server needs `serverHeight`. */
export function groupsSize(n: number, rowCount: number, groupSize: number, serverHeight: number): Point {
  return {
    x: GAP + Math.ceil(n / rowCount) * (groupSize * MIN_SERVER_SPACING + GAP),
    y: 2 * GAP + rowCount * (HEADER_HEIGHT + serverHeight + 3 * GAP),
  };
}

/** Divides a box into areas for n groups, in one or two rows. If n is odd, the second row gets the extra area. */
export function layOutGroups({ x, y, width, height }: Box, n: number, rowCount: number): Box[] {
  const rows = rowCount > 1 ? [Math.floor(n / 2), Math.ceil(n / 2)] : [n];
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

/** Returns the horizontal distance between the n servers in a group's area. */
export const serverSpacing = (width: number, n: number): number => Math.min(width / n, MAX_SERVER_SPACING);

/** Returns the positions of a group's n servers. They form a zigzag below the header if there is room. */
export function layOutGroupServers({ x, y, width, height }: Box, radius: number, n: number): Point[] {
  const top = y + HEADER_HEIGHT + radius + 8;
  const stagger = Math.max(0, Math.min(y + height - radius - 8 - top, MAX_STAGGER));
  const spacing = serverSpacing(width, n);
  return Array.from({ length: n }, (_, i) => ({
    x: x + width / 2 + (i - (n - 1) / 2) * spacing,
    y: top + (i % 2 === 1 ? stagger : 0),
  }));
}
