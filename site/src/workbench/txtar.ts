import type { Files } from '../grader/api.ts';

/** The files of a txtar archive. */
export function parseTxtar(text: string): Files {
  const pieces = text.split(/^-- (.+) --\n/m);
  const files: Files = {};
  for (let i = 1; i + 1 < pieces.length; i += 2) files[pieces[i]!] = pieces[i + 1]!;
  return files;
}
