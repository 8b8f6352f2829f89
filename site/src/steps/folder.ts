// Assembles and inspects the learner's files for the exercises. The files grow as the learner advances, because each
// exercise adds provided code. The learner writes in the exercise's gap, which is the text between the marker comments
// "// STEP n:" and "// END n".
//
// grader/internal/learn/steps/folder.go does the same for the terminal. The logic is repeated in TypeScript so that the
// editor doesn't have to wait for WebAssembly to load.
import type { Files } from '../grader/api.ts';
import { addedLines } from '../storage/files.ts';
import { addGivenMarks } from '../storage/givenMarks.ts';
import type { Exercise, ExerciseSet } from './exercises.ts';
import { isRaftFile } from './source.ts';

/**
 * The path of a generated file. The program sometimes refers to declarations that only a later exercise introduces,
 * and this file holds them so that the program compiles. The file is removed when the learner reaches the last
 * exercise.
 */
export const STUBS_FILE = 'raft/later.go';

/** Returns the names of the functions, methods and types that Go source declares. */
const declaredNames = (code: string): string[] =>
  [...code.matchAll(/^[ \t]*(?:func|type)\s+(?:\(.*?\)\s*)?(\w+)/gm)].map((m) => m[1]!);

/**
 * Returns a copy of the files, extended with the provided code of exercises 1 to `number`. STUBS_FILE is regenerated,
 * and other files are only appended to. A folder without STUBS_FILE is already complete, and is returned unchanged.
 */
export function addCodeUpTo(exerciseSet: ExerciseSet, old: Files, number: number): Files {
  const { [STUBS_FILE]: oldStubs, ...files } = old;
  if (oldStubs === undefined) return old;

  // The first line of the stubs file records the furthest exercise reached, which may be later than `number`.
  const upTo = Math.max(number, Number(/^.* steps after (\d+)/.exec(oldStubs)?.[1] ?? 0));
  const names = Object.keys(files).flatMap((f) => (isRaftFile(f) ? declaredNames(files[f]!) : []));

  let stubs = '';
  for (const piece of exerciseSet.pieces) {
    // Skip provided code that the learner's files already contain.
    if (declaredNames(piece.code).some((name) => names.includes(name))) continue;
    if (piece.from <= upTo) files[piece.file] = (files[piece.file] || piece.head) + piece.code;
    else if (piece.needed <= upTo) stubs += piece.stub ?? piece.code;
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

/**
 * Returns the start and end offsets of the code in an exercise's gap, or undefined if a marker is missing. The markers
 * are searched separately, because one regular expression for both would take quadratic time.
 */
function findGapOffsets({ number }: Exercise, text: string): { from: number; to: number } | undefined {
  const marker = new RegExp(`// STEP ${number}:[^\n]*\n?`).exec(text);
  if (!marker) return undefined;

  const from = marker.index + marker[0].length;
  let to = from + text.slice(from).search(new RegExp(`// END ${number}\\b`));
  if (to < from) return undefined;

  // The indentation of the END marker is not part of the gap.
  while (text[to - 1] === ' ' || text[to - 1] === '\t') to--;
  return { from, to };
}

/** Returns a file's text with new code in an exercise's gap. The text must have both markers. */
export function fillGap(exercise: Exercise, text: string, code: string): string {
  const { from, to } = findGapOffsets(exercise, text)!;
  return text.slice(0, from) + code + text.slice(to);
}

/**
 * Returns a folder in which the first `solvedCount` exercises are solved, and the next one is ready to be written.
 */
export function solvedFolder(exerciseSet: ExerciseSet, solvedCount: number): Files {
  const files = addCodeUpTo(exerciseSet, { ...exerciseSet.skeleton, [STUBS_FILE]: '' }, solvedCount + 1);
  for (const exercise of exerciseSet.steps.slice(0, solvedCount))
    files[exercise.file] = fillGap(exercise, files[exercise.file]!, exercise.solution);
  return files;
}

/** Returns the folder of a learner who skips the first `solvedCount` exercises. Their code is marked as given. */
export const startingFolder = (exerciseSet: ExerciseSet, solvedCount: number): Files =>
  addGivenMarks(solvedFolder(exerciseSet, solvedCount), solvedCount);

/**
 * Returns the code in an exercise's gap, and the 1-based line numbers of its STEP marker (`first`) and its END marker
 * (`last`). Returns undefined if a marker is missing.
 */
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

/** Reports whether an exercise's gap is empty or still contains its initial code. */
export function isUntouched(exercise: Exercise, files: Files): boolean {
  const code = findGap(exercise, files)?.code.trim();
  return code === '' || code === exercise.given.trim();
}

/** Returns the lines that the learner has written in each gap, by the exercise's name. */
export const findAnswers = (steps: Exercise[], files: Files): Files =>
  Object.fromEntries(steps.map((s) => [s.name, addedLines(findGap(s, files)?.code ?? '', s.given)]));

/** Inserts a blank line into each empty gap, so that the learner has a line to type in. */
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
 * Returns the exercise whose code probably caused a compile error at a line. An error such as "missing return" is
 * reported outside the lines that the learner wrote. So this function considers all edited gaps in the Go function
 * with the error, and picks the nearest gap.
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
