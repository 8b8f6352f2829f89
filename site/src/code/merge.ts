// Two tabs can have the same folder open. Nothing that was written in either is lost.

import type { Files } from '../grader/api.ts';

/**
 * Puts together what two pages have made of a folder. If both have changed a file, mine keeps
 * its name, and the other version stands next to it.
 */
export function mergeFolders(before: Files, mine: Files, theirs: Files): { files: Files; copies: string[] } {
  const files: Files = {};
  const copies: string[] = [];
  const conflicts: string[] = [];
  for (const name of new Set([...Object.keys(mine), ...Object.keys(theirs)])) {
    const [baseText, myText, theirText] = [before[name], mine[name], theirs[name]];
    const text = myText === baseText ? theirText : theirText === baseText ? myText : (myText ?? theirText);
    if (text !== undefined) files[name] = text;
    if (theirText !== undefined && theirText !== text && theirText !== baseText) conflicts.push(name);
  }
  for (const name of conflicts) {
    let copy = `${name}.other.txt`;
    for (let n = 2; copy in files && files[copy] !== theirs[name]; n++) copy = `${name}.other${n}.txt`;
    files[copy] = theirs[name]!;
    copies.push(copy);
  }
  return { files, copies };
}
