// Where groups of servers stand, if there are several.
import type { Box, Point } from './layout.ts';

const GAP = 8;
/** The height of a group's name and its shards. */
const HEAD = 46;
/** The most that servers of a group are apart, and the most that every second one is lower. */
const APART = 110;
const LOWER = 56;

/** Divides the room above the clients: two rows, the first of which may have one area less. */
export function layOutGroups({ x, y, width, height }: Box, n: number): Box[] {
  const rows = n > 2 ? [Math.floor(n / 2), Math.ceil(n / 2)] : [n];
  const high = (height - 2 * GAP) / rows.length;
  return rows.flatMap((inRow, row) => {
    const wide = (width - GAP) / inRow;
    return Array.from({ length: inRow }, (_, i) => ({
      x: x + GAP + i * wide,
      y: y + GAP + row * high,
      width: wide - GAP,
      height: high - GAP,
    }));
  });
}

/** Places a group's servers below its name and its shards, every second one lower if there is room. */
export function layOutGroupServers({ x, y, width, height }: Box, radius: number, n: number): Point[] {
  const top = y + HEAD + radius + 8;
  const lower = Math.max(0, Math.min(y + height - radius - 8 - top, LOWER));
  const apart = Math.min((width - 2 * radius - 24) / Math.max(1, n - 1), APART);
  return Array.from({ length: n }, (_, i) => ({
    x: x + width / 2 + (i - (n - 1) / 2) * apart,
    y: top + (i % 2 === 1 ? lower : 0),
  }));
}
