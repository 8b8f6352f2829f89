// Validates and compares sets of files.
import type { Files } from '../grader/api.ts';

export const isObject = (o: unknown): o is Record<string, unknown> =>
  typeof o === 'object' && o !== null && !Array.isArray(o);

export const isFiles = (o: unknown): o is Files =>
  isObject(o) && Object.values(o).every((text) => typeof text === 'string');

/** Returns the sorted paths of the files that differ, or that only one side has. */
export const changedFiles = (a: Files, b: Files): string[] =>
  Object.keys({ ...a, ...b })
    .filter((name) => a[name] !== b[name])
    .sort();

export const sameFiles = (a: Files, b: Files): boolean => changedFiles(a, b).length === 0;

export const onlyAddsFiles = (before: Files, after: Files): boolean =>
  changedFiles(before, after).every((name) => !(name in before));

export const filterFiles = (files: Files, keeps: (name: string) => boolean): Files =>
  Object.fromEntries(Object.entries(files).filter(([name]) => keeps(name)));

export const sizeOf = (files: Files): number =>
  Object.values(files).reduce((sum, text) => sum + text.length, 0);

/** Estimates how many characters of `before` are missing from `after`. White space doesn't count. */
export const countLost = (before: Files, after: Files): number =>
  changedFiles(before, after).reduce((sum, name) => sum + countLostInFile(before[name], after[name]), 0);

function countLostInFile(before = '', after = ''): number {
  // Ignore the common start and end, so that a keystroke doesn't count as the loss of its whole line.
  const shorter = Math.min(before.length, after.length);
  let start = 0;
  while (start < shorter && before[start] === after[start]) start++;
  let end = 0;
  while (start + end < shorter && before.at(-1 - end) === after.at(-1 - end)) end++;
  const changedLines = (text: string): string[] => compactLines(text.slice(start, text.length - end));

  return missingLines(changedLines(before), changedLines(after)).join('').length;
}

const compactLines = (text: string): string[] => text.replace(/[^\S\n]/g, '').split('\n');

/** Returns the lines that `others` lacks. A repeated line needs as many copies there. */
function missingLines(lines: string[], others: string[]): string[] {
  const remaining = new Map<string, number>();
  for (const line of others) remaining.set(line, (remaining.get(line) ?? 0) + 1);

  return lines.filter((line) => {
    const copies = remaining.get(line) ?? 0;
    if (copies > 0) remaining.set(line, copies - 1);
    return copies === 0;
  });
}

/** Returns the lines of `text` that `given` lacks, without their white space. */
export function addedLines(text: string, given: string): string {
  return missingLines(compactLines(text), compactLines(given)).join('\n');
}

/** Returns the lines that the learner has added to each of the given files. */
export const addedCode = (files: Files, given: Files): Files =>
  Object.fromEntries(
    changedFiles(files, given).map((name) => [name, addedLines(files[name] ?? '', given[name] ?? '')]),
  );
