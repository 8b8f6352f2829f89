// A learner's folder grows with the steps. cmd/grade/internal/steps/folder.go does the same in the terminal.
import type { Files } from '../grader/api.ts';
import type { Exercise, ExerciseSet } from './exercises.ts';

/** Has the parts of later steps that the program needs to compile. The last step removes it. */
export const STUBS_FILE = 'raft/later.go';

const declaredNames = (code: string): string[] =>
  [...code.matchAll(/^[ \t]*(?:func|type)\s+(?:\(.*?\)\s*)?(\w+)/gm)].map((m) => m[1]!);

/** Adds the code that the steps up to a number bring. Except in STUBS_FILE, it only appends. */
export function addCodeUpTo(exerciseSet: ExerciseSet, old: Files, number: number): Files {
  const { [STUBS_FILE]: oldStubs, ...files } = old;
  if (oldStubs === undefined) return old;
  const upTo = Math.max(number, Number(/^.* steps after (\d+)/.exec(oldStubs)?.[1] ?? 0));
  const names = Object.keys(files).flatMap((f) =>
    /^raft\/[^/]+\.go$/.test(f) ? declaredNames(files[f]!) : [],
  );
  let stubs = '';
  for (const piece of exerciseSet.pieces) {
    if (declaredNames(piece.code).some((name) => names.includes(name))) continue;
    if (piece.from <= upTo) files[piece.file] = (files[piece.file] || piece.head) + piece.code;
    else if (piece.needed <= upTo) stubs += piece.code;
  }
  const imports = ['time', 'raftlab.example/lab/raftapi']
    .filter((pkg) => new RegExp(`${pkg.split('/').at(-1)}\\.[A-Z]`).test(stubs))
    .map((pkg) => `\nimport "${pkg}"\n`)
    .join('');
  if (upTo < exerciseSet.steps.length)
    files[STUBS_FILE] =
      `// Code generated for the steps after ${upTo}. DO NOT EDIT.\n\npackage raft\n${imports}${stubs}`;
  return files;
}

/** Where the code in a step's gap starts and ends. One pattern for both marks would take quadratic time. */
function findGapOffsets({ number }: Exercise, text: string): { from: number; to: number } | undefined {
  const marker = new RegExp(`// STEP ${number}:[^\n]*\n?`).exec(text);
  if (!marker) return undefined;
  const from = marker.index + marker[0].length;
  let to = from + text.slice(from).search(new RegExp(`// END ${number}\\b`));
  if (to < from) return undefined;
  while (text[to - 1] === ' ' || text[to - 1] === '\t') to--;
  return { from, to };
}

/** A folder in which the first steps are solved, and the next one is open. */
export function solvedFolder(exerciseSet: ExerciseSet, solvedCount: number): Files {
  const files = addCodeUpTo(exerciseSet, { ...exerciseSet.skeleton, [STUBS_FILE]: '' }, solvedCount + 1);
  for (const exercise of exerciseSet.steps.slice(0, solvedCount)) {
    const text = files[exercise.file]!;
    const { from, to } = findGapOffsets(exercise, text)!;
    files[exercise.file] = text.slice(0, from) + exercise.solution + text.slice(to);
  }
  return files;
}

/** The code in a step's gap, and the lines of its marks, unless the learner has removed one. */
export function findGap(
  exercise: Exercise,
  files: Files,
): { code: string; first: number; last: number } | undefined {
  const text = files[exercise.file] ?? '';
  const gap = findGapOffsets(exercise, text);
  if (!gap) return undefined;
  const code = text.slice(gap.from, gap.to);
  const first = text.slice(0, gap.from).split('\n').length - 1;
  return { code, first, last: first + code.split('\n').length };
}

/** Whether a step's gap is empty, or still as the learner has found it. */
export function isUntouched(exercise: Exercise, files: Files): boolean {
  const code = findGap(exercise, files)?.code.trim();
  return code === '' || code === exercise.given.trim();
}

/** Gives each empty gap of the steps a line to type in. */
export function padEmptyGaps(steps: Exercise[], old: Files): Files {
  const files = { ...old };
  for (const exercise of steps)
    if (findGap(exercise, files)?.code === '')
      files[exercise.file] = files[exercise.file]!.replace(
        new RegExp(`^([ \\t]*)// END ${exercise.number}\\b`, 'm'),
        '$1\n$&',
      );
  return files;
}

/**
 * Returns the step whose code has probably caused an error in a line. An error such as "missing return" is
 * outside the gap, so the nearest edited gap in the same function counts too.
 */
export function findExerciseAt(
  steps: Exercise[],
  files: Files,
  file: string,
  line: number,
): Exercise | undefined {
  const lines = (files[file] ?? '').split('\n');
  const declarationOf = (n: number): number =>
    lines.slice(0, n).findLastIndex((l) => /^(func|type) /.test(l));

  const candidates = steps.flatMap((exercise) => {
    const gap = exercise.file === file ? findGap(exercise, files) : undefined;
    if (!gap || gap.code.trim() === exercise.given.trim()) return [];
    if (declarationOf(gap.first) !== declarationOf(line)) return [];
    return [{ step: exercise, distance: Math.max(0, gap.first - line, line - gap.last) }];
  });
  return candidates.sort((a, b) => a.distance - b.distance)[0]?.step;
}
