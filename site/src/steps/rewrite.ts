// Creates and inspects the copy of the learner's code in which the learner takes an exam.
// grader/internal/learn/steps/rewrite.go does the same for the terminal.
import type { Files } from '../grader/api.ts';
import type { Exercise, Rewrite } from './exercises.ts';
import { fillGap, findGap, isUntouched, STUBS_FILE } from './folder.ts';
import { addImports, dropUnusedImports, findMethod, hasUnmatchedBrackets, isRaftFile } from './source.ts';

/** The reason why no copy can be made: a file whose brackets do not match, or a method that is missing. */
export interface Obstacle {
  kind: 'syntax' | 'method';
  name: string;
}

/** Returns the names of the methods that the learner writes, or may write again as helpers. */
export const functionsOf = (rewrite: Rewrite): string[] => [...rewrite.methods, ...rewrite.removed];

/** Returns the source of those functions in the exercises' code, which is the exam's last hint. */
export function ownCode(rewrite: Rewrite, own: Files): string {
  return functionsOf(rewrite)
    .flatMap((name) => findMethod(own, name) ?? [])
    .map(({ file, start, end }) => own[file]!.slice(start, end))
    .join('\n\n');
}

/** Checks that a copy of the files can be made. Without this check, a copy could keep the code that the exam asks for. */
export function findObstacle(rewrite: Rewrite, files: Files): Obstacle | undefined {
  const broken = Object.keys(files)
    .sort()
    .find((file) => isRaftFile(file) && hasUnmatchedBrackets(files[file]!));
  if (broken) return { kind: 'syntax', name: broken };

  const missing = functionsOf(rewrite).find((name) => !findMethod(files, name));
  return missing ? { kind: 'method', name: missing } : undefined;
}

/** Returns the files without the code that the exam asks for. The caller must check for an obstacle first. */
export function emptied(rewrite: Rewrite, old: Files): Files {
  const files = { ...old };
  for (const name of rewrite.methods) {
    const method = findMethod(files, name);
    if (!method) continue;
    const text = files[method.file]!;
    files[method.file] = text.slice(0, method.body) + rewrite.body + text.slice(method.end);
  }
  for (const name of rewrite.removed) {
    const method = findMethod(files, name);
    if (!method) continue;
    const text = files[method.file]!;
    files[method.file] = text.slice(0, method.start).trimEnd() + text.slice(method.end);
  }

  for (const [name, text] of Object.entries(files))
    if (text !== old[name]) files[name] = dropUnusedImports(old[name]!, text);

  // Nothing overwrites this file in a copy, so it may be edited.
  const stubs = files[STUBS_FILE];
  if (stubs) files[STUBS_FILE] = stubs.replace(/\/\/ Code generated for the steps .*\s*/, '');
  return files;
}

/** Returns the exam's methods whose bodies are still empty, apart from comments. */
export function findUnwritten(rewrite: Rewrite, files: Files): string[] {
  return rewrite.methods.filter((name) => {
    const method = findMethod(files, name);
    return (
      method &&
      !files[method.file]!.slice(method.body + 1, method.end - 1)
        .replace(/\/\/.*/g, '')
        .trim()
    );
  });
}

/**
 * Returns the exercises that the exam keeps, and whose code differs between the learner's own files and the copy. That
 * happens if the learner corrects an exercise after the copy was made. Spacing doesn't count.
 */
export function findDiffering(rewrite: Rewrite, exercises: Exercise[], own: Files, copy: Files): Exercise[] {
  const rewritten = functionsOf(rewrite);
  return exercises.filter((s) => {
    const [a, b] = [own, copy].map(
      (files) => !isUntouched(s, files) && findGap(s, files)?.code.replace(/\s/g, ''),
    );
    return a && b && a !== b && !rewritten.includes(s.method);
  });
}

/** Returns the text of a differing exercise's file in the copy, with the exercise's current code in its gap. */
export function takenOver(exercise: Exercise, own: Files, copy: Files): string {
  const old = copy[exercise.file]!;
  const { code } = findGap(exercise, own)!;
  return addImports(dropUnusedImports(old, fillGap(exercise, old, code)), code, own[exercise.file]!);
}
