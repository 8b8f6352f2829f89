import type { Files } from '../grader/api.ts';

/**
 * Parses Go's txtar format: a text archive in which a line "-- name --" starts each file. The labs' skeletons and the
 * bug clinic's source code are stored in this format.
 */
export function parseTxtar(text: string): Files {
  const pieces = text.split(/^-- (.+) --\n/m);
  const files: Files = {};
  for (let i = 1; i + 1 < pieces.length; i += 2) files[pieces[i]!] = pieces[i + 1]!;
  return files;
}
