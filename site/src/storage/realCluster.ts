// Adds the program for "go run ." to a download, and removes it from a zip that is opened. The browser can't run that
// program, so drafts, backups and share links don't carry it. See the Go package grader/internal/learn/realcluster.
import type { Files, RealCluster } from '../grader/api.ts';
import { filterFiles } from './files.ts';
import { earlierHead } from './goMod.stored.ts';
import { dirOf, hashText } from './labBorders.ts';

export type { RealCluster };

/** Begins a section of a README. */
const HEADING = '\n## ';

/** Git on Windows changes the line endings even of untouched files. */
const withUnixLines = (text: string): string => text.replaceAll('\r\n', '\n');

/** Go hashes a text's bytes in UTF-8, so each byte becomes one character here. */
function hasHash(hashes: number[] | undefined, text: string): boolean {
  if (!hashes) return false;
  const bytes = new TextEncoder().encode(withUnixLines(text));
  return hashes.includes(hashText(Array.from(bytes, (byte) => String.fromCharCode(byte)).join('')));
}

const goFilesIn = (files: Files, dir: string): string[] =>
  Object.keys(files).filter((path) => dirOf(path) === dir && path.endsWith('.go'));

function isLabFolder(files: Files, cluster: RealCluster): boolean {
  const module = /^module\s+"?([^\s"]+)/m.exec(files['go.mod'] ?? '')?.[1];
  return module === cluster.module && ['raft/', 'raftapi/'].every((dir) => goFilesIn(files, dir).length > 0);
}

/** Reports whether the folder has an earlier release's program, without a change. See IsOutdated in Go. */
function isOutdated(files: Files, cluster: RealCluster): boolean {
  const missing = Object.keys(cluster.program).filter((path) => !(path in files));
  const closedDirs = ['', ...missing.map(dirOf)];
  const isOld = (path: string): boolean => hasHash(cluster.outdatedHashes[path], files[path]!);
  const isUntouched = (path: string): boolean =>
    isOld(path) ||
    withUnixLines(files[path]!) === cluster.program[path] ||
    hasHash(cluster.stubHashes[path], files[path]!);

  const paths = Object.keys(files).filter((path) => path.endsWith('.go'));
  return (
    paths.some(isOld) &&
    paths.every((path) => (path in cluster.program ? isUntouched(path) : !closedDirs.includes(dirOf(path))))
  );
}

/** Returns the READMEs that have an earlier release's section unchanged, with today's instead. */
function updatedReadmes(files: Files, cluster: RealCluster): Files {
  const updated: Files = {};
  for (const [path, { section }] of Object.entries(cluster.readmes)) {
    const text = files[path] ?? '';
    const old = text.split(HEADING).find((part) => hasHash(cluster.outdatedHashes[path], part));
    if (old !== undefined) updated[path] = text.replace(HEADING + old, () => section);
  }
  return updated;
}

/**
 * Returns the folder with the program, as `grade init` would leave it. Any other folder, such as a course's repository,
 * stays as it is. The result is undefined if a learner's file is in the program's way.
 */
export function withCluster(files: Files, cluster: RealCluster): Files | undefined {
  if (!isLabFolder(files, cluster)) return files;

  const hasStore = ['kv/', 'kvapi/'].every((dir) => goFilesIn(files, dir).length > 0);
  const program = filterFiles(cluster.program, (path) => hasStore || path !== cluster.storeFile);
  const isStub = (path: string): boolean => hasHash(cluster.stubHashes[path], files[path]!);

  if (isOutdated(files, cluster)) {
    const differs = (path: string): boolean => withUnixLines(files[path] ?? '') !== program[path];
    return { ...files, ...filterFiles(program, differs), ...updatedReadmes(files, cluster) };
  }

  // A learner who has the program may have changed, renamed or deleted its files.
  if (cluster.markerFile in files) {
    const isNeeded = (path: string): boolean => (path in files ? isStub(path) : path === cluster.storeFile);
    return { ...files, ...filterFiles(program, isNeeded) };
  }

  const replaced = Object.keys(program).filter((path) => path in files);
  const isOurs = (path: string): boolean => files[path] === program[path] || isStub(path);
  if (![...goFilesIn(files, ''), ...replaced].every(isOurs)) return undefined;

  const result = { ...files, ...program };
  for (const [path, { head, section }] of Object.entries(cluster.readmes))
    if (!files[path]?.includes(section)) result[path] = (files[path] ?? head) + section;
  return result;
}

/** Undoes withCluster. If the learner has changed or extended the program, the folder stays as it is. */
export function withoutCluster(folder: Files, cluster: RealCluster): Files {
  const files = isOutdated(folder, cluster) ? withCluster(folder, cluster)! : folder;
  const isUntouched = (path: string): boolean =>
    path in files ? withUnixLines(files[path]!) === cluster.program[path] : path === cluster.storeFile;
  if (![...Object.keys(cluster.program), ...goFilesIn(files, '')].every(isUntouched)) return files;

  const result = { ...filterFiles(files, (path) => !(path in cluster.program)), ...cluster.stubs };
  for (const [path, { head, section }] of Object.entries(cluster.readmes)) {
    const text = withUnixLines(files[path] ?? '');
    if ([head, earlierHead(head)].some((start) => text === start + section)) delete result[path];
    else if (text.includes(section)) result[path] = text.replace(section, '');
  }
  return result;
}
