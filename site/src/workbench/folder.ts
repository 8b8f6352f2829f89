// Imports and exports the learner's files as zip archives, and checks imported files against the grader's limits.

import { strToU8, type Zippable, zipSync } from 'fflate';
import type { Files } from '../grader/api.ts';
import { isVisible } from './archiveRules.ts';
import { unzip } from './unzip.ts';

/** The maximum total size of a folder's text, in bytes. The grader has the same limit for Go files. */
export const MAX_SIZE = 4 << 20;
const MAX_FILES = 200;
/** The maximum size of a data file that a page reads, in bytes. The grader's own limit is lower. */
export const MAX_DATA_SIZE = 1 << 20;

/** Reports whether a file comes with the lab and is not meant to be edited, such as labrpc, tests or documents. */
export const isProvidedFile = (name: string): boolean =>
  /(^|\/)(labrpc|labgob|raftapi|kvapi|kvtest\d*|tester\d*|vendor)\/|(_test\.go|\.md|go\.(mod|sum)|\.gitignore)$/.test(
    name,
  );

/** The reason why an import was rejected. messages.ts has a text for each code. */
export type FolderErrorCode = 'too-many' | 'too-large' | 'no-go' | 'bad-name';

export class FolderError extends Error {
  readonly code: FolderErrorCode;
  constructor(code: FolderErrorCode) {
    super(code);
    this.code = code;
  }
}

/** Matches the files that a zip's import always includes: Go source, go.mod, go.work and text documents. */
const ALWAYS_IMPORTED = /\.(go|md|txt)$|(^|\/)go\.(mod|work)$/;
/** Matches the sources in other languages, which the grader must see to refuse them. */
const OTHER_SOURCE = /\.(s|S|sx|c|m|cc|cpp|cxx|f|F|for|f90|swig|swigcxx|syso)$/;

/**
 * Returns a test for the files that the Go code may name in a string or in a //go:embed. The test errs on the generous
 * side, because package datafile makes the decision.
 */
export function namedIn(files: Files): (path: string) => boolean {
  const names = new Set<string>();
  for (const [path, text] of Object.entries(files)) {
    if (!path.endsWith('.go')) continue;
    for (const piece of text.split(/["`/\n]|go:embed/)) names.add(piece.trim());
  }
  return (path) => names.has(path.slice(path.lastIndexOf('/') + 1));
}

/** Reports whether a path is relative, not too long, and free of ".." and of characters that Windows forbids. */
export function isValidPath(path: string): boolean {
  return (
    path.length < 200 &&
    path.split('/').every((p) => p !== '' && p !== '.' && p !== '..' && !/[\\:*?"<>|\p{Cc}]/u.test(p))
  );
}

/**
 * Returns the top-level folder that contains all files, such as "lab/", or "". A folder that directly contains raft.go
 * doesn't count, because it is the Raft package itself.
 */
export function topFolder(files: Files): string {
  const names = Object.keys(files);
  const top = `${names[0]?.split('/')[0] ?? ''}/`;
  return names.every((n) => n.startsWith(top) && n !== `${top}raft.go`) ? top : '';
}

/** Strips the result of topFolder: "lab/raft/raft.go" becomes "raft/raft.go". */
export function stripTopFolder(files: Files): Files {
  const top = topFolder(files);
  return Object.fromEntries(Object.entries(files).map(([name, text]) => [name.slice(top.length), text]));
}

/** Checks imported files, and returns them without an enclosing folder. Throws a FolderError if they are invalid. */
export function validateFolder(files: Files): Files {
  if (!Object.keys(files).every(isValidPath)) throw new FolderError('bad-name');
  checkLimits(files);
  return stripTopFolder(files);
}

function checkLimits(files: Files): void {
  const names = Object.keys(files);
  if (names.length > MAX_FILES) throw new FolderError('too-many');
  if (!names.some((n) => n.endsWith('.go'))) throw new FolderError('no-go');
  if (Object.values(files).reduce((n, t) => n + t.length, 0) > MAX_SIZE) throw new FolderError('too-large');
}

/**
 * Unpacks a zip, and returns its files without an enclosing folder. Some may not be text (see fileContents.ts). Throws
 * an ArchiveError or a FolderError if the zip can't be imported.
 */
export function fromZip(bytes: Uint8Array): Files {
  let total = 0;
  const files = unzip(bytes, (path, size, isLink) => {
    if (!isVisible(path) || !(isLink || ALWAYS_IMPORTED.test(path) || OTHER_SOURCE.test(path))) return false;
    total += size;
    if (total > MAX_SIZE) throw new FolderError('too-large');
    return true;
  });

  // A data file that doesn't fit must not keep the code from being imported.
  const isNamed = namedIn(files);
  const top = topFolder(files);
  let count = Object.keys(files).length;
  const data = unzip(bytes, (path, size) => {
    const isData = !(path in files) && path.startsWith(top) && isVisible(path) && isNamed(path);
    if (!isData || count >= MAX_FILES || size > Math.min(MAX_DATA_SIZE, MAX_SIZE - total)) return false;
    count++;
    total += size;
    return true;
  });

  const all = { ...files, ...data };
  checkLimits(all);
  return stripTopFolder(all);
}

/** Packs the files into a zip, which the `grade` command accepts. */
export function toZip(files: Files): Uint8Array<ArrayBuffer> {
  const entries: Zippable = {};
  // Sorted names and a fixed modification time make the archive reproducible.
  for (const name of Object.keys(files).sort())
    entries[name] = [strToU8(files[name]!), { mtime: '1980-01-01T00:00:00', level: 9 }];
  return zipSync(entries) as Uint8Array<ArrayBuffer>;
}
