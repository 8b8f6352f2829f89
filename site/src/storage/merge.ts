// Merges the edits of two browser tabs that have the learner's lab folder open at the same time.

import type { Files } from '../grader/api.ts';

/** Returns the files in which a merge has kept the other side of a conflict. */
export const findConflictCopies = (files: Files): string[] =>
  Object.keys(files).filter((name) => /\.other\d*\.txt$/.test(name));

/**
 * Performs a three-way merge of whole files, where `before` is the common ancestor of `mine` and `theirs`.
 *
 * If both sides changed a file, both versions are kept, because choosing one would lose work. The version in `mine`
 * keeps the file's name, and the version in `theirs` gets a name such as "raft.go.other.txt".
 */
export function mergeFolders(before: Files, mine: Files, theirs: Files): Files {
  const files: Files = {};
  const conflicts: string[] = [];
  for (const name of new Set([...Object.keys(mine), ...Object.keys(theirs)])) {
    const baseText = before[name];
    const myText = mine[name];
    const theirText = theirs[name];

    // Use the side that changed. If one side deleted the file and the other edited it, the edit wins.
    const text = myText === baseText ? theirText : theirText === baseText ? myText : (myText ?? theirText);
    if (text !== undefined) files[name] = text;
    if (theirText !== undefined && theirText !== text && theirText !== baseText) conflicts.push(name);
  }

  for (const name of conflicts) {
    let copy = `${name}.other.txt`;
    for (let n = 2; copy in files && files[copy] !== theirs[name]; n++) copy = `${name}.other${n}.txt`;
    files[copy] = theirs[name]!;
  }
  return files;
}
