// Decides which files of the learner's folder belong to which lab, and where new files go.
import type { Files } from '../grader/api.ts';
import { filterFiles } from '../storage/files.ts';
import { isValidPath } from '../workbench/folder.ts';
import { availableLabs, importsKvtest, isKvlockFile, nestKvlock, type Packages } from '../workbench/labs.ts';

/** Returns the name in a Go file's package clause, without the suffix "_test". */
const packageOf = (code: string): string | undefined =>
  /^\s*package\s+(\w+?)(?:_test)?\b/.exec(code.replace(/\/\/.*|\/\*[\s\S]*?\*\//g, ' '))?.[1];

/**
 * Returns the folder that contains a package, such as "raft/" or, in an MIT checkout, "src/raft1/". The top folder is
 * ''. If no file declares the package, the result is the folder that a skeleton would use.
 */
function folderOf(files: Files, name: string): string {
  const folders = Object.keys(files)
    .filter(
      (path) => path.endsWith('.go') && !/(^|\/)vendor\//.test(path) && packageOf(files[path]!) === name,
    )
    .map((path) => path.replace(/[^/]+$/, ''))
    // A stray file, such as kv/raft.go, doesn't make its folder the package's.
    .filter((folder) => folder === '' || folder.split('/').at(-2)!.replace(/\d+$/, '') === name);
  return folders.includes(`${name}/`) ? `${name}/` : (folders[0] ?? `${name}/`);
}

/** Returns the path for an imported Go file. A file without a package clause goes into the package `fallback`. */
export function pathForImport(files: Files, name: string, code: string, fallback: string): string {
  const pkg = packageOf(code) ?? fallback;
  if (pkg !== 'lock' && pkg !== 'kvlock') return folderOf(files, pkg) + name;

  // Two labs have a package lock. The file's imports decide between them, or else the open lab does.
  const isKvlock = importsKvtest(code) || (fallback === 'kvlock' && !code.includes('/kvapi"'));
  const sameLab = filterFiles(files, (path) => isKvlockFile(files, path) === isKvlock);
  return isKvlock && Object.keys(sameLab).length === 0
    ? `kvsrv/lock/${name}`
    : folderOf(sameLab, 'lock') + name;
}

/**
 * Returns the folder with one lab's packages reset to the skeleton. Other files of the skeleton are added if they are
 * missing. Existing ones, such as go.mod, are reset only if the folder has no other lab that could depend on them.
 */
export function resetLab(files: Files, lab: string, skeleton: Files, packages: Packages): Files {
  const folder = folderOf(files, lab);
  const isOwn = (path: string): boolean => {
    if (isKvlockFile(files, path)) return lab === 'kvlock';
    if (lab === 'shardkv' && /^(shardctrler|shardgrp|shardcfg|rsm)\//.test(path)) return true;
    return path.startsWith(`${lab}/`) || (folder ? path.startsWith(folder) : /^[^/]+\.go$/.test(path));
  };
  const others = nestKvlock(filterFiles(files, (path) => !isOwn(path)));

  const isOnlyLab = availableLabs(files, packages).every((name) => name === lab);
  return isOnlyLab ? { ...others, ...skeleton } : { ...skeleton, ...others };
}

const dirOf = (path: string): string => path.replace(/[^/]+$/, '');

/** Completes a name that the learner typed. By default, it names a Go file in the folder of the file `sibling`. */
export function pathBeside(sibling: string, name: string): string {
  const path = name.includes('/') ? name : dirOf(sibling) + name;
  return /(^|\/)[^./]+$/.test(path) ? `${path}.go` : path;
}

/** Reports whether a file with this path would survive a round trip through a zip. */
export const isFileName = (path: string): boolean =>
  isValidPath(path) && /\.(go|md|txt)$/.test(path) && !/(^|\/)\./.test(path);

/** Returns the file that can't exist together with `path`, also on a disk that ignores case. */
export function findClash(paths: string[], path: string): string | undefined {
  const contains = (a: string, b: string): boolean => `${b}/`.toLowerCase().startsWith(`${a}/`.toLowerCase());
  return paths.find((other) => contains(other, path) || contains(path, other));
}

/** Returns the text of a new file. A Go file gets its neighbors' package, which may differ from the folder's name. */
export function newFileText(files: Files, path: string): string {
  if (!path.endsWith('.go')) return '';
  const neighbor = Object.keys(files).find((other) => other.endsWith('.go') && dirOf(other) === dirOf(path));
  return `package ${(neighbor && packageOf(files[neighbor]!)) ?? path.split('/').at(-2) ?? 'raft'}\n\n`;
}
