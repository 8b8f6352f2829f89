// A learner's folder grows with the steps. cmd/grade/internal/steps/folder.go does the same in the terminal.
import type { Files } from '../grader/api.ts';
import type { Exercise, ExerciseSet } from './exercises.ts';

/** Has the parts of later steps that the program needs to compile. The last step removes it. */
export const STUBS_FILE = 'raft/later.go';

const declared = (code: string): string[] =>
  [...code.matchAll(/^[ \t]*(?:func|type)\s+(?:\(.*?\)\s*)?(\w+)/gm)].map((m) => m[1]!);

/** Adds the code that the steps up to a number bring. Except in STUBS_FILE, it only appends. */
export function addCodeUpTo(path: ExerciseSet, old: Files, number: number): Files {
  const { [STUBS_FILE]: before, ...files } = old;
  if (before === undefined) return old;
  const n = Math.max(number, Number(/^.* steps after (\d+)/.exec(before)?.[1] ?? 0));
  const names = Object.keys(files).flatMap((f) => (/^raft\/[^/]+\.go$/.test(f) ? declared(files[f]!) : []));
  let later = '';
  for (const p of path.pieces) {
    if (declared(p.code).some((name) => names.includes(name))) continue;
    if (p.from <= n) files[p.file] = (files[p.file] || p.head) + p.code;
    else if (p.needed <= n) later += p.code;
  }
  const imports = ['time', 'raftlab.example/lab/raftapi']
    .filter((pkg) => new RegExp(`${pkg.split('/').at(-1)}\\.[A-Z]`).test(later))
    .map((pkg) => `\nimport "${pkg}"\n`)
    .join('');
  if (n < path.steps.length)
    files[STUBS_FILE] =
      `// Code generated for the steps after ${n}. DO NOT EDIT.\n\npackage raft\n${imports}${later}`;
  return files;
}

/** Where the code in a step's gap starts and ends. One pattern for both marks would take quadratic time. */
function span({ number }: Exercise, text: string): { from: number; to: number } | undefined {
  const mark = new RegExp(`// STEP ${number}:[^\n]*\n?`).exec(text);
  if (!mark) return undefined;
  const from = mark.index + mark[0].length;
  let to = from + text.slice(from).search(new RegExp(`// END ${number}\\b`));
  if (to < from) return undefined;
  while (text[to - 1] === ' ' || text[to - 1] === '\t') to--;
  return { from, to };
}

/** A folder in which the first steps are solved, and the next one is open. */
export function solvedFolder(path: ExerciseSet, solved: number): Files {
  const files = addCodeUpTo(path, { ...path.skeleton, [STUBS_FILE]: '' }, solved + 1);
  for (const s of path.steps.slice(0, solved)) {
    const text = files[s.file]!;
    const { from, to } = span(s, text)!;
    files[s.file] = text.slice(0, from) + s.solution + text.slice(to);
  }
  return files;
}

/** The code in a step's gap, and the lines of its marks, unless the learner has removed one. */
export function findGap(
  step: Exercise,
  files: Files,
): { code: string; first: number; last: number } | undefined {
  const text = files[step.file] ?? '';
  const gap = span(step, text);
  if (!gap) return undefined;
  const code = text.slice(gap.from, gap.to);
  const first = text.slice(0, gap.from).split('\n').length - 1;
  return { code, first, last: first + code.split('\n').length };
}

/** Whether a step's gap is empty, or still as the learner has found it. */
export function isUntouched(step: Exercise, files: Files): boolean {
  const code = findGap(step, files)?.code.trim();
  return code === '' || code === step.given.trim();
}

/** Gives each empty gap of the steps a line to type in. */
export function padEmptyGaps(steps: Exercise[], old: Files): Files {
  const files = { ...old };
  for (const s of steps)
    if (findGap(s, files)?.code === '')
      files[s.file] = files[s.file]!.replace(new RegExp(`^([ \\t]*)// END ${s.number}\\b`, 'm'), '$1\n$&');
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

  const candidates = steps.flatMap((step) => {
    const gap = step.file === file ? findGap(step, files) : undefined;
    if (!gap || gap.code.trim() === step.given.trim()) return [];
    if (declarationOf(gap.first) !== declarationOf(line)) return [];
    return [{ step, distance: Math.max(0, gap.first - line, line - gap.last) }];
  });
  return candidates.sort((a, b) => a.distance - b.distance)[0]?.step;
}
