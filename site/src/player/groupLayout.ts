// This file positions the servers in the cluster view when a run has several Raft groups, as in the sharded key/value
// lab. Each group gets a rectangular area. All lengths are in px.
import type { Box, Point } from './geometry.ts';

const GAP = 8;
/** The height of the header that shows a group's name and shards. */
const HEADER_HEIGHT = 46;
/** The maximum horizontal distance between neighbouring servers of a group. */
const MAX_SERVER_SPACING = 110;
/** The servers of a group form a zigzag. This is the maximum vertical distance between neighbours. */
const MAX_STAGGER = 56;

/**
 * Divides a box into areas for n groups. More than two groups are arranged in two rows. If n is odd, the second row
 * gets the extra area.
 */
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

/** Returns the positions of a group's n servers. They form a zigzag below the header if there is room. */
export function layOutGroupServers({ x, y, width, height }: Box, radius: number, n: number): Point[] {
  const top = y + HEADER_HEIGHT + radius + 8;
  const stagger = Math.max(0, Math.min(y + height - radius - 8 - top, MAX_STAGGER));
  const spacing = Math.min((width - 2 * radius - 24) / Math.max(1, n - 1), MAX_SERVER_SPACING);
  return Array.from({ length: n }, (_, i) => ({
    x: x + width / 2 + (i - (n - 1) / 2) * spacing,
    y: top + (i % 2 === 1 ? stagger : 0),
  }));
}
