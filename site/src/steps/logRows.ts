// Lays out a failure about a log as a table: one row each for the log before, the expected log and the learner's log,
// and one column for each index.
import type { LogComparison, LogTerms } from '../grader/api.ts';

/** The number of columns that fit on a phone. The checks' own logs are shorter, but a wrong log can be any length. */
const MAX_COLUMNS = 8;

/** What a log has at an index: the term of an entry, nothing any more, or nothing yet. */
export type LogCell = number | 'discarded' | 'none';

export interface LogRow {
  name: 'before' | 'expected' | 'found';
  /** One cell for each column. `wrong` marks a cell of the learner's log that differs from the expected cell. */
  cells: { value: LogCell; wrong: boolean }[];
  /** The number of entries after the last column. */
  omitted: number;
}

const lastIndex = (log: LogTerms): number => log.first + log.terms.length - 1;
const cellAt = (log: LogTerms, index: number): LogCell =>
  index < log.first ? 'discarded' : (log.terms[index - log.first] ?? 'none');

export function layOutLogs(logs: LogComparison): { indexes: number[]; rows: LogRow[] } {
  const names = ['before', 'expected', 'found'] as const;
  const last = Math.max(...names.map((name) => lastIndex(logs[name])));
  const isWrong = (index: number): boolean => cellAt(logs.found, index) !== cellAt(logs.expected, index);

  // Start at the first entry, unless the first mistake would then be cut off.
  const lowest = Math.min(...names.map((name) => logs[name].first));
  const all = Array.from({ length: last - lowest + 1 }, (_, i) => lowest + i);
  const skipped = Math.max(0, all.findIndex(isWrong) + 1 - MAX_COLUMNS);
  const indexes = all.slice(skipped, skipped + MAX_COLUMNS);

  const rows = names.map((name) => ({
    name,
    cells: indexes.map((index) => ({
      value: cellAt(logs[name], index),
      wrong: name === 'found' && isWrong(index),
    })),
    omitted: Math.max(0, lastIndex(logs[name]) - indexes.at(-1)!),
  }));
  return { indexes, rows };
}
