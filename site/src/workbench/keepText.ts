// Decides what a page with an editor does with imported files that aren't text, which it can neither edit nor store.
import { withoutByteOrderMark } from '../base/decodeText.ts';
import type { CodeErrors, Files, Problem } from '../grader/api.ts';
import { filterFiles } from '../storage/files.ts';
import { isText } from './fileContents.ts';

/** Thrown if the grader refuses imported files that aren't text. */
export class NotTextError extends Error {
  readonly problems: Problem[];
  constructor(problems: Problem[]) {
    super('the files are not text');
    this.problems = problems;
  }
}

/**
 * Returns the imported files that can be stored, and the paths of the others, which the page must name. If `grade`
 * refuses one of the others, it throws a NotTextError instead. `check` returns the grader's problems with the folder
 * that the import would produce. It is called only if a file isn't text, because the grader may still be loading.
 */
export async function keepText(
  imported: Files,
  check: () => Promise<CodeErrors>,
): Promise<{ files: Files; leftOut: string[] }> {
  const leftOut = Object.keys(imported).filter((path) => !isText(imported[path]!));
  if (leftOut.length > 0) {
    const problems = (await check()).problems.filter(({ file = '' }) => leftOut.includes(file));
    if (problems.length > 0) throw new NotTextError(problems);
  }

  const files = filterFiles(imported, (path) => !leftOut.includes(path));
  // With a byte order mark, an untouched skeleton would count as work. A data file keeps its mark for the program.
  for (const path of Object.keys(files)) {
    if (/\.go$|(^|\/)go\.mod$/.test(path)) files[path] = withoutByteOrderMark(files[path]!);
  }
  return { files, leftOut };
}
