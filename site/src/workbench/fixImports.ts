// Adds a file's missing imports and removes its unused ones, by applying the type checker's quick fixes.
import type { Fix } from '../grader/api.ts';
import { applyEdits, toUtf8Offset } from './offsets.ts';

/** Ends the loop if two fixes undo each other. */
const MAX_FIXES = 30;

/** Returns `text` with the right imports. The text must be formatted, and `findFixes` returns a text's quick fixes. */
export async function fixImports(text: string, findFixes: (text: string) => Promise<Fix[]>): Promise<string> {
  let fixed = text;
  // The edits of two fixes may overlap, so each round applies only one.
  for (let round = 0; round < MAX_FIXES; round++) {
    const firstDeclaration = /^(func|type|var|const)\b/m.exec(fixed)?.index ?? fixed.length;
    const importsEnd = toUtf8Offset(fixed, firstDeclaration);
    const edits = (await findFixes(fixed))
      .flatMap((fix) => fix.edits)
      .filter((edit) => edit.to <= importsEnd);
    if (edits.length === 0) break;

    // Three packages have rand.Int. Prefer the import that resolves the most errors, and then math/rand.
    const rank = (added: string): number =>
      2 * edits.filter((edit) => edit.text === added).length + Number(added.includes('"math/rand"'));
    fixed = applyEdits(fixed, [edits.toSorted((a, b) => rank(b.text) - rank(a.text))[0]!]);
  }
  return fixed;
}
