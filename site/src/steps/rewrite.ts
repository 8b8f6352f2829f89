// Creates and inspects the copy of the learner's code in which the learner takes an exam.
// cmd/grade/internal/steps/rewrite.go does the same for the terminal.
import type { Files } from '../grader/api.ts';
import type { Rewrite } from './exercises.ts';
import { dropUnusedImports, findMethod } from './source.ts';

/** Returns the files without the code that the exam asks for. It skips a method that the learner has renamed. */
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
