// Decides where new files go in the learner's folder, and which files get a tab.
import type { Files } from '../grader/api.ts';
import { filterFiles } from '../storage/files.ts';
import { dirOf, importsKvtest, isKvlockFile, labOf, packageOf } from '../storage/labBorders.ts';
import { isProvidedFile, isValidPath } from '../workbench/folder.ts';
import type { Packages } from '../workbench/labs.ts';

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
 * Moves the Go files at the top of an imported zip into their packages' folders, where the other labs import them.
 * A zip of the folder kv has such files, because unpacking removes the enclosing folder. A zip with a go.mod is a whole
 * module, and keeps its layout.
 */
export function placeLooseFiles(files: Files, zip: Files, fallback: string): Files {
  if ('go.mod' in zip) return zip;

  const place = (path: string, text: string): string => {
    if (path.includes('/') || !labOf(zip, path)) return path;
    const target = pathForImport(files, path, text, fallback);
    // If the zip has that folder too, the loose file is only a stray copy.
    return Object.keys(zip).some((other) => dirOf(other) === dirOf(target)) ? path : target;
  };
  return Object.fromEntries(Object.entries(zip).map(([path, text]) => [place(path, text), text]));
}

/** Selects the paths that get a tab: first a lab's files, then shared files, and then the labs that it builds on. */
export function tabsOf(files: Files, paths: string[], lab: string, packages: Packages): string[] {
  // The package rpc is shared, but only by the labs that follow MIT's course.
  const isUnused = (path: string): boolean => path.startsWith('rpc/') && ['raft', 'kv', 'lock'].includes(lab);
  const editable = paths.filter((path) => !isProvidedFile(path) && !isUnused(path));
  const owners = editable.map((path) => labOf(files, path));
  return [lab, undefined, ...packages[lab]!.slice(1)].flatMap((owner) =>
    editable.filter((_, i) => owners[i] === owner),
  );
}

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
