// Merges the edits of two browser tabs that have the learner's lab folder open at the same time.

import type { Files } from '../grader/api.ts';

/** Returns the files in which a merge has kept the other side of a conflict. */
export const findConflictCopies = (files: Files): string[] =>
  Object.keys(files).filter((name) => /\.other\d*\.txt$/.test(name));

/** The lines from index `from` up to `to` of a file's earlier text. All of one side's edits are among them. */
interface EditedRange {
  from: number;
  to: number;
}

function findEditedRange(before: string[], after: string[]): EditedRange {
  const shorter = Math.min(before.length, after.length);
  let sameAtStart = 0;
  while (sameAtStart < shorter && before[sameAtStart] === after[sameAtStart]) sameAtStart++;
  let sameAtEnd = 0;
  while (sameAtEnd < shorter && before.at(-1 - sameAtEnd) === after.at(-1 - sameAtEnd)) sameAtEnd++;

  // Next to equal lines, such as "}", an insertion could be in several places. The range covers them all, so that an
  // insertion that both sides have is never applied twice.
  return {
    from: Math.min(sameAtStart, shorter - sameAtEnd),
    to: before.length - Math.min(sameAtEnd, shorter - sameAtStart),
  };
}

/** Returns a text with the edits of both sides, or undefined unless one side's edits are all above the other's. */
function mergeTexts(before: string, mine: string, theirs: string): string | undefined {
  const base = before.split('\n');
  const sides = [mine, theirs]
    .map((text) => text.split('\n'))
    .map((lines) => ({ lines, ...findEditedRange(base, lines) }))
    .sort((a, b) => a.from - b.from);
  const [upper, lower] = [sides[0]!, sides[1]!];
  if (upper.to >= lower.from) return undefined;

  const upperEnd = upper.to + upper.lines.length - base.length;
  return [...upper.lines.slice(0, upperEnd), ...lower.lines.slice(upper.to)].join('\n');
}

/**
 * Performs a three-way merge, where `before` is the common ancestor of `mine` and `theirs`.
 *
 * If both sides changed the same part of a file, both versions are kept, because choosing one would lose work. The
 * version in `mine` keeps the file's name, and the version in `theirs` gets a name such as "raft.go.other.txt".
 */
export function mergeFolders(before: Files, mine: Files, theirs: Files): Files {
  const files: Files = {};
  const conflicts: string[] = [];
  for (const name of new Set([...Object.keys(mine), ...Object.keys(theirs)])) {
    const baseText = before[name];
    const myText = mine[name];
    const theirText = theirs[name];

    let text: string | undefined;
    if (myText === baseText || myText === theirText) text = theirText;
    else if (theirText === baseText) text = myText;
    // If one side deleted the file and the other edited it, the edit wins.
    else if (myText === undefined || theirText === undefined) text = myText ?? theirText;
    else {
      const merged = baseText === undefined ? undefined : mergeTexts(baseText, myText, theirText);
      if (merged === undefined) conflicts.push(name);
      text = merged ?? myText;
    }
    if (text !== undefined) files[name] = text;
  }

  for (const name of conflicts) {
    let copy = `${name}.other.txt`;
    for (let n = 2; copy in files && files[copy] !== theirs[name]; n++) copy = `${name}.other${n}.txt`;
    files[copy] = theirs[name]!;
  }
  return files;
}
