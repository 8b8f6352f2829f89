// Decides which files of the learner's folder belong to which lab.
import type { Files } from '../grader/api.ts';
import { filterFiles } from '../storage/files.ts';
import { availableLabs, type Packages } from '../workbench/labs.ts';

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
    .filter((folder) => folder === '' || folder.split('/').at(-2)!.replace(/1$/, '') === name);
  return folders.includes(`${name}/`) ? `${name}/` : (folders[0] ?? `${name}/`);
}

/** Returns the path for an imported Go file. A file without a package clause goes into the package `fallback`. */
export const pathForImport = (files: Files, name: string, code: string, fallback: string): string =>
  folderOf(files, packageOf(code) ?? fallback) + name;

/**
 * Returns the folder with one lab's package reset to the skeleton. Other files of the skeleton are added if they are
 * missing. Existing ones, such as go.mod, are reset only if the folder has no other lab that could depend on them.
 */
export function resetLab(files: Files, lab: string, skeleton: Files, packages: Packages): Files {
  const folder = folderOf(files, lab);
  const isOwn = (path: string): boolean =>
    path.startsWith(`${lab}/`) || (folder ? path.startsWith(folder) : /^[^/]+\.go$/.test(path));
  const others = filterFiles(files, (path) => !isOwn(path));

  const isOnlyLab = availableLabs(files, packages).every((name) => name === lab);
  return isOnlyLab ? { ...others, ...skeleton } : { ...skeleton, ...others };
}
