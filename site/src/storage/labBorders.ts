// Decides which files of the learner's folder belong to which lab, so that a reset, a restore or an import of one lab
// leaves the others alone. Files that belong to no lab, such as go.mod and labrpc, are called shared.
import type { Files } from '../grader/api.ts';
import { changedFiles, filterFiles } from './files.ts';

const LAB_OF_PACKAGE = new Map([
  ['raft', 'raft'],
  ['kv', 'kv'],
  ['lock', 'lock'],
  ['kvraft', 'kvraft'],
  ['kvsrv', 'kvsrv'],
  ['shardkv', 'shardkv'],
  ['shardcfg', 'shardkv'],
  ['shardctrler', 'shardkv'],
  ['shardgrp', 'shardkv'],
  ['shardmaster', 'shardkv'],
]);

export const dirOf = (path: string): string => path.replace(/[^/]+$/, '');

const isSource = (path: string): boolean => /(?<!_test)\.go$/.test(path);

/** Returns the name in a Go file's package clause, without the suffix "_test". */
export const packageOf = (code: string): string | undefined =>
  /^\s*package\s+(\w+?)(?:_test)?\b/.exec(code.replace(/\/\/.*|\/\*[\s\S]*?\*\//g, ' '))?.[1];

/** Returns the name of a file's folder. A trailing number, as in MIT's kvraft1, is ignored. */
export const folderName = (path: string): string => /([^/]+?)\d*\/[^/]+$/.exec(path)?.[1] ?? '';

/** Reports whether Go code imports kvtest, which the package lock does in the lab kvlock but not in the lab lock. */
export const importsKvtest = (code: string): boolean => /\/kvtest\d*"/.test(code);

/**
 * Reports whether a file is part of the lock of the lab kvlock. The lab lock has a package lock too, and on the website
 * all labs share one folder. So kvlock's is in kvsrv/lock, as in MIT's course. In a folder from `grade init`, it is in
 * lock.
 */
export function isKvlockFile(files: Files, path: string): boolean {
  if (folderName(path) !== 'lock') return false;

  const folder = dirOf(path);
  if (/kvsrv\d*\/lock\/$/.test(folder)) return true;
  return Object.entries(files).some(([name, code]) => name.startsWith(folder) && importsKvtest(code));
}

/** Returns the files with kvlock's lock moved from lock to kvsrv/lock, unless that folder exists already. */
export function nestKvlock(files: Files): Files {
  if (Object.keys(files).some((path) => path.startsWith('kvsrv/lock/'))) return files;

  const moves = (path: string): boolean => path.startsWith('lock/') && isKvlockFile(files, path);
  return Object.fromEntries(
    Object.entries(files).map(([path, text]) => [moves(path) ? `kvsrv/${path}` : path, text]),
  );
}

/** Returns the lab that a file belongs to, or undefined for a shared file. */
export function labOf(files: Files, path: string): string | undefined {
  if (/(^|\/)vendor\//.test(path)) return undefined;
  if (isKvlockFile(files, path)) return 'kvlock';

  // The innermost folder decides, because a whole repository may have a name such as "raft".
  const folders = dirOf(path).split('/').reverse();
  const lab = folders.map((name) => LAB_OF_PACKAGE.get(name.replace(/\d+$/, ''))).find(Boolean);
  if (lab) return lab;

  // Both kvraft and shardkv use the package rsm.
  if (folderName(path) === 'rsm')
    return Object.keys(files).some((other) => folderName(other) === 'kvraft') ? 'kvraft' : 'shardkv';
  return path.endsWith('.go') ? LAB_OF_PACKAGE.get(packageOf(files[path] ?? '') ?? '') : undefined;
}

/** Returns the labs that have code in a folder. If `paths` is given, only those files count. */
export const labsIn = (files: Files, paths = Object.keys(files)): string[] => [
  ...new Set(paths.filter(isSource).flatMap((path) => labOf(files, path) ?? [])),
];

/** Returns the labs of the folder `after` whose code differs from the folder `before`. */
export function changedLabs(before: Files, after: Files): string[] {
  return labsIn(after).filter(
    (lab) => changedFiles(filesOf(before, [lab]), filesOf(after, [lab])).length > 0,
  );
}

const filesOf = (files: Files, labs: string[]): Files =>
  filterFiles(files, (path) => labs.includes(labOf(files, path) ?? ''));

const sharedFiles = (files: Files): Files => filterFiles(files, (path) => !labOf(files, path));

/** Returns the folder with the files of some labs replaced by those in `source`. */
function replaceLabs(files: Files, source: Files, labs: string[]): Files {
  const old = filesOf(files, labs);
  const kept = filterFiles(files, (path) => !(path in old));
  const added = filesOf(source, labs);

  const usesLockFolder = (side: Files): boolean => Object.keys(side).some((path) => path.startsWith('lock/'));
  // The labs lock and kvlock would overwrite each other's files.
  if (usesLockFolder(kept) && usesLockFolder(added)) return { ...nestKvlock(kept), ...nestKvlock(added) };
  return { ...kept, ...added };
}

const isOnlyLab = (files: Files, lab: string): boolean => labsIn(files).every((name) => name === lab);

/**
 * Returns the folder with one lab reset to the skeleton. Other files of the skeleton are added if they are missing.
 * Existing ones, such as go.mod, are reset only if the folder has no other lab that could depend on them.
 */
export function resetLab(files: Files, lab: string, skeleton: Files): Files {
  const others = nestKvlock(replaceLabs(files, {}, [lab]));
  return isOnlyLab(files, lab) ? { ...others, ...skeleton } : { ...skeleton, ...others };
}

/**
 * Returns the folder with one lab restored from a version. As in a reset, existing shared files change only if the
 * folder has no other lab. A version from before the lab was begun changes nothing.
 */
export function restoreLab(files: Files, lab: string, version: Files): Files {
  if (!labsIn(version).includes(lab)) return files;
  return { ...sharedFiles(version), ...replaceLabs(isOnlyLab(files, lab) ? {} : files, version, [lab]) };
}

/** Returns the FNV-1a hash of a text. With these hashes, a page recognizes all skeletons without downloading them. */
export function hashText(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash >>> 0;
}

/** Returns the files that the learner has written or changed. Git on Windows changes the line endings of all files. */
export const findWork = (folder: Files, skeletonHashes: readonly number[]): Files =>
  filterFiles(folder, (path) => !skeletonHashes.includes(hashText(folder[path]!.replaceAll('\r\n', '\n'))));

/** Reports whether a folder has more of a lab than its skeleton. */
export const hasBegunLab = (folder: Files, lab: string, skeletonHashes: readonly number[]): boolean =>
  labsIn(folder, Object.keys(findWork(filesOf(folder, [lab]), skeletonHashes))).includes(lab);

const storeIn = (folder: Files): Files => filterFiles(filesOf(folder, ['kvsrv']), isSource);

/** Reports whether the folder has the skeleton's package kvsrv in another version. */
export const hasOtherStore = (files: Files, skeleton: Files): boolean =>
  Object.entries(storeIn(skeleton)).some(([path, text]) => path in files && files[path] !== text);

/** Returns the folder with the package kvsrv replaced by the one in the skeleton. */
export const replaceStore = (files: Files, skeleton: Files): Files => replaceLabs(files, skeleton, ['kvsrv']);

/**
 * Returns the folder with the package kvsrv of the open lab's skeleton, unless the learner has changed that package.
 * The lab shardkv comes with a finished kvsrv, which is the task of another lab. So a look at one of these labs must
 * neither give that task away, nor leave shardkv without its store. If nothing changes, the result is `files` itself.
 */
export function withOwnStore(files: Files, skeleton: Files, skeletonHashes: readonly number[]): Files {
  const texts = Object.values(storeIn(files));
  const isUntouched = texts.length > 0 && texts.every((text) => skeletonHashes.includes(hashText(text)));
  return isUntouched && hasOtherStore(files, skeleton) ? { ...files, ...storeIn(skeleton) } : files;
}

/**
 * Returns the folder after importing a zip or a backup. That replaces the labs that it contains, and the shared files
 * that they may need.
 *
 * An untouched skeleton replaces no work. For example, a folder from `grade init --lab kv` includes Raft's skeleton,
 * and a backup includes the skeleton of each lab that the learner has looked at. Tests and notes that the learner
 * wrote next to such a skeleton are still imported.
 */
export function importLabs(files: Files, imported: Files, skeletonHashes: readonly number[]): Files {
  const written = labsIn(imported, Object.keys(findWork(imported, skeletonHashes)));
  const kept = labsIn(files).filter((lab) => !written.includes(lab));
  if (kept.length === 0) return imported;

  const replaced = labsIn(imported).filter((lab) => !kept.includes(lab));
  const merged = { ...sharedFiles(imported), ...replaceLabs(files, imported, replaced) };

  const rest = filterFiles(imported, (path) => !replaced.includes(labOf(imported, path) ?? ''));
  const isKvlockNested = Object.keys(merged).some((path) => path.startsWith('kvsrv/lock/'));
  return { ...merged, ...findWork(isKvlockNested ? nestKvlock(rest) : rest, skeletonHashes) };
}

/**
 * Reports whether an import brings a Go module with another name or location, and lacks some of the folder's labs.
 * Those labs then still import the packages of the old module.
 */
export function mixesModules(files: Files, imported: Files): boolean {
  const moduleName = (goMod = ''): string | undefined => /^module\s+(\S+)/m.exec(goMod)?.[1];
  const goMods = Object.keys(imported).filter((path) => /(^|\/)go\.mod$/.test(path));
  const isSameModule = (path: string): boolean => moduleName(imported[path]) === moduleName(files[path]);
  if (goMods.length === 0 || goMods.some(isSameModule)) return false;

  const importedLabs = labsIn(imported);
  return labsIn(files).some((lab) => !importedLabs.includes(lab));
}
