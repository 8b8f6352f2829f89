// This file arranges the cells of a server's log on a lesson's stage. StageLog.svelte draws them.
import { formatEntry, translateOperation } from './describe.ts';
import type { PlayerMessages } from './messages.ts';
import type { NodeState } from './model.ts';
import { textWidth } from './stageLayout.ts';

export interface LogCell {
  /** 'missing' is a position without an entry, and 'earlier' stands for the cells that don't fit. */
  kind: 'entry' | 'snapshot' | 'missing' | 'earlier';
  /** The cell's log index. For a cell that stands for several entries, it is the index of the last one. */
  index: number;
  term: number;
  text: string;
  x: number;
  width: number;
}

export interface LogRow {
  cells: LogCell[];
  /** The width of all cells, before they are scaled. */
  width: number;
  /** The factor by which the row shrinks to fit, at most 1. */
  scale: number;
}

export const CELL_FONT_SIZE = { large: 15, small: 11.5 };
const GAP = 4;
/** A row that would have to shrink more than this leaves out its oldest cells instead. */
const MIN_SCALE = 0.8;
const MAX_COMMAND_LENGTH = 12;
/** More cells than this fit on no stage. */
const MAX_CELLS = 24;

/** Returns an entry's command as a cell shows it. The empty entry of a new leader is "∅". */
export function commandText(m: PlayerMessages, data: Uint8Array): string {
  // The times of a lease, as in "lock 410-2410", are on the server's card.
  const text = translateOperation(m, formatEntry(data, 80).replace(/^lock \d+-\d+$/, 'lock')) || '∅';
  return text.length > MAX_COMMAND_LENGTH ? `${text.slice(0, MAX_COMMAND_LENGTH - 1)}…` : text;
}

/**
 * Arranges a log in a row of at most `maxWidth`. Empty cells continue the row up to the index `through`. If the row is
 * too long, its oldest cells are folded, but not the first and the last of the indexes in `lit`.
 */
export function layOutLog(
  m: PlayerMessages,
  { log, base }: NodeState,
  through: number,
  maxWidth: number,
  small: boolean,
  lit: number[] = [],
): LogRow {
  const cell = (kind: LogCell['kind'], index: number, text: string, term = 0): LogCell => {
    const width = textWidth(text, CELL_FONT_SIZE[small ? 'small' : 'large']) + (small ? 7 : 12);
    return { kind, index, term, text, x: 0, width: Math.max(small ? 21 : 31, width) };
  };
  const widthOf = (cells: LogCell[]): number => cells.reduce((sum, c) => sum + c.width + GAP, -GAP);

  const last = base + log.length;
  const entries = log
    .slice(-MAX_CELLS)
    .map((e, i, shown) => cell('entry', last - shown.length + i + 1, commandText(m, e.data), e.term));
  const missing = Array.from({ length: Math.min(3, through - last) }, (_, i) =>
    cell('missing', last + i + 1, ''),
  );
  const all = [...(base > 0 ? [cell('snapshot', base, m.snapshot)] : []), ...entries, ...missing];

  /** Returns the row in which one cell stands for each run of the `hidden` cells. */
  const fold = (hidden: LogCell[]): LogCell[] => {
    const row: LogCell[] = [];
    for (const [i, c] of all.entries()) {
      if (!hidden.includes(c)) row.push(c);
      else if (!hidden.includes(all[i + 1]!))
        row.push(cell('earlier', c.index, `+${c.index - (row.at(-1)?.index ?? 0)}`));
    }
    return row;
  };
  const kept = [Math.min(...lit), Math.max(...lit)];
  const foldable = all.slice(0, -1).filter((c) => !kept.includes(c.index));
  let cells = all;
  for (let count = 1; count <= foldable.length && widthOf(cells) * MIN_SCALE > maxWidth; count++)
    cells = fold(foldable.slice(0, count));

  const width = Math.max(0, widthOf(cells));
  let x = -width / 2;
  for (const c of cells) {
    c.x = x;
    x += c.width + GAP;
  }
  return { cells, width, scale: Math.min(1, maxWidth / width) };
}
