// Two tabs can have the same folder open. Nothing that was written in either is lost.

import type { Files } from '../grader/api.ts';

/**
 * Puts together what two pages have made of a folder. If both have changed a file, mine keeps
 * its name, and the other version stands next to it.
 */
export function mergeFolders(before: Files, mine: Files, theirs: Files): { files: Files; copies: string[] } {
  const files: Files = {};
  const copies: string[] = [];
  const both: string[] = [];
  for (const name of new Set([...Object.keys(mine), ...Object.keys(theirs)])) {
    const [old, here, there] = [before[name], mine[name], theirs[name]];
    const text = here === old ? there : there === old ? here : (here ?? there);
    if (text !== undefined) files[name] = text;
    if (there !== undefined && there !== text && there !== old) both.push(name);
  }
  for (const name of both) {
    let copy = `${name}.other.txt`;
    for (let n = 2; copy in files && files[copy] !== theirs[name]; n++) copy = `${name}.other${n}.txt`;
    files[copy] = theirs[name]!;
    copies.push(copy);
  }
  return { files, copies };
}
