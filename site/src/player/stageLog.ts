// This file arranges the cells of a server's log on the stage. StageLog.svelte draws them.
import { formatEntry, translateOperation } from './describe.ts';
import type { PlayerMessages } from './messages.ts';
import { type NodeState, parseMemberSizes, shownCommit } from './model.ts';
import { LARGE, ROW, type StageSizes, textWidth } from './stageLayout.ts';

export interface LogCell {
  /** 'missing' is a position without an entry, and 'gap' is several. 'earlier' stands for entries that don't fit. */
  kind: 'entry' | 'snapshot' | 'missing' | 'gap' | 'earlier';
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
const MAX_COMMAND_LENGTH = 12;
/** More cells than this fit on no stage. */
const MAX_CELLS = 24;
/** The most empty cells that continue a row. */
const MAX_MISSING = 3;
/** The most entries that a description for screen readers lists. */
const MAX_DESCRIBED = 6;

/** Returns a command as a cell shows it. The empty entry of a new leader is "∅". */
export const shortenCommand = (text: string, length = MAX_COMMAND_LENGTH): string =>
  text.length > length ? `${text.slice(0, length - 1)}…` : text || '∅';

export function commandText(m: PlayerMessages, data: Uint8Array, length = MAX_COMMAND_LENGTH): string {
  // The times of a lease, as in "lock 410-2410", are on the server's card.
  const text = formatEntry(data, 160).replace(/^lock \d+-\d+$/, 'lock');
  // A service's command is a struct that often begins with long IDs. Its strings, such as the key, say more.
  const strings = text.startsWith('{') ? [...text.matchAll(/"((?:[^"\\]|\\.)*)"/g)].map((s) => s[1]) : [];
  return shortenCommand(strings.filter(Boolean).join(' ') || translateOperation(m, text), length);
}

/** Describes a log for screen readers, as in "2 entries, 1 committed: a (term 1), b (term 2)". */
export function describeLog(m: PlayerMessages, n: NodeState): string {
  const count = m.entries(n.base + n.log.length, shownCommit(n));
  const summary = n.base > 0 ? `${count}, ${m.compacted(n.base)}` : count;
  if (n.log.length === 0) return summary;

  const entries = n.log.slice(-MAX_DESCRIBED).map((e) => `${commandText(m, e.data)} (${m.term} ${e.term})`);
  return `${summary}${n.log.length > MAX_DESCRIBED ? `, ${m.lastEntries}` : ':'} ${entries.join(', ')}`;
}

/** Reports whether a cell shows one of the indexes in `lit`. */
export function isLit({ kind, index }: LogCell, lit: number[]): boolean {
  if (kind === 'snapshot') return lit.some((i) => i <= index);
  return (kind === 'entry' || kind === 'missing') && lit.includes(index);
}

/**
 * Arranges a log in a row of at most `maxWidth`. Empty cells continue the row up to the index `through`. If the row is
 * too long, a change of members shows only its sizes, such as "3+5". If that isn't enough, the oldest cells are folded,
 * but not the first and the last of the indexes in `lit`.
 */
export function layOutLog(
  m: PlayerMessages,
  { log, base }: NodeState,
  through: number,
  maxWidth: number,
  { radius, minLogScale }: StageSizes,
  lit: number[] = [],
): LogRow {
  const small = radius < LARGE.radius;
  const cell = (kind: LogCell['kind'], index: number, text: string, term = 0): LogCell => {
    const width = textWidth(text, CELL_FONT_SIZE[small ? 'small' : 'large']) + (small ? 7 : 12);
    return { kind, index, term, text, x: 0, width: Math.max(small ? 21 : 31, width) };
  };
  const widthOf = (cells: LogCell[]): number => cells.reduce((sum, c) => sum + c.width + GAP, -GAP);

  const last = base + log.length;
  const kept = lit.length > 0 ? [Math.min(...lit), Math.max(...lit)] : [];
  // A narrow row cuts its commands, so that one entry still fits next to a cell such as "+12".
  const commandLength = Math.max(4, Math.min(MAX_COMMAND_LENGTH, Math.floor(maxWidth / 9)));
  const newest = Array.from({ length: MAX_CELLS }, (_, i) => last - i);
  const entries = [...new Set([...kept, ...newest])]
    .filter((index) => index > base && index <= last)
    .sort((a, b) => a - b)
    .map((index) => {
      // Term 0 marks an entry that couldn't be read.
      const { data, term } = log[index - base - 1]!;
      return cell('entry', index, term || data.length ? commandText(m, data, commandLength) : '?', term);
    });
  const missing =
    through - last > MAX_MISSING
      ? [cell('gap', through - 1, '…'), cell('missing', through, '')]
      : Array.from({ length: through - last }, (_, i) => cell('missing', last + i + 1, ''));
  const fits = (cells: LogCell[]): boolean => widthOf(cells) * minLogScale <= maxWidth;
  const abbreviate = (c: LogCell): LogCell => {
    const sizes = c.kind === 'entry' && parseMemberSizes(log[c.index - base - 1]!.data);
    return sizes ? cell('entry', c.index, sizes.join('+'), c.term) : c;
  };
  const inFull = [...(base > 0 ? [cell('snapshot', base, m.snapshot)] : []), ...entries, ...missing];
  const all = fits(inFull) ? inFull : inFull.map(abbreviate);

  /** Returns the row in which one cell stands for each run of cells that are `hidden`, or too old to be in `all`. */
  const fold = (hidden: LogCell[]): LogCell[] => {
    const row: LogCell[] = [];
    const foldUpTo = (index: number): void => {
      const count = index - (row.at(-1)?.index ?? 0);
      if (count > 0) row.push(cell('earlier', index, `+${count}`));
    };
    for (const c of all.filter((c) => !hidden.includes(c))) {
      if (c.kind !== 'snapshot') foldUpTo(Math.min(c.index - 1, last));
      row.push(c);
    }
    return row;
  };
  const foldable = all.slice(0, -1).filter((c) => c.index <= last && !isLit(c, kept));
  let cells = fold([]);
  for (let count = 1; count <= foldable.length && !fits(cells); count++)
    cells = fold(foldable.slice(0, count));

  const width = Math.max(0, widthOf(cells));
  let x = -width / 2;
  for (const c of cells) {
    c.x = x;
    x += c.width + GAP;
  }
  return { cells, width, scale: Math.min(1, maxWidth / width) };
}

/** Returns the indexes that aligned logs show: the newest ones that fit into `maxWidth`. */
export function alignedIndexes(nodes: readonly NodeState[], maxWidth: number): number[] {
  const last = Math.max(1, ...nodes.map((n) => n.base + n.log.length));
  const count = Math.max(1, Math.min(last, Math.floor(maxWidth / ROW.columnWidth)));
  return Array.from({ length: count }, (_, i) => last - count + 1 + i);
}

/** Arranges a log to the right of its server, with a column for each of `indexes`. `through` is as in layOutLog. */
export function alignLog(
  m: PlayerMessages,
  { log, base }: NodeState,
  through: number,
  indexes: number[],
): LogRow {
  const cells = indexes
    .filter((index) => index <= Math.max(through, base + log.length))
    .map((index, column): LogCell => {
      const place = { index, x: ROW.logStart + column * ROW.columnWidth, width: ROW.cellWidth };
      const entry = log[index - base - 1];
      if (entry) return { ...place, kind: 'entry', term: entry.term, text: commandText(m, entry.data, 3) };
      if (index <= base) return { ...place, kind: 'earlier', term: 0, text: '…' };
      return { ...place, kind: 'missing', term: 0, text: '' };
    });
  return { cells, width: cells.length * ROW.columnWidth, scale: 1 };
}
