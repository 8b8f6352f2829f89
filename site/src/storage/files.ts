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

export const filterFiles = (files: Files, keeps: (name: string) => boolean): Files =>
  Object.fromEntries(Object.entries(files).filter(([name]) => keeps(name)));
