// Go counts in bytes of UTF-8, the editor in units of UTF-16.

import type { Edit } from '../grader/api.ts';

/** Turns a number of UTF-8 bytes at the beginning of text into UTF-16 units. */
export function toUtf16Offset(text: string, bytes: number): number {
  let i = 0;
  for (let n = 0; i < text.length && n < bytes; ) {
    const c = text.codePointAt(i)!;
    n += c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
    i += c < 0x10000 ? 1 : 2;
  }
  return i;
}

/** The other way round. */
export const toUtf8Offset = (text: string, end: number): number =>
  new TextEncoder().encode(text.slice(0, end)).length;

/** Edits of a text, as the editor counts. */
export const toEditorChanges = (
  text: string,
  edits: readonly Edit[],
): { from: number; to: number; insert: string }[] =>
  edits.map((e) => ({ from: toUtf16Offset(text, e.from), to: toUtf16Offset(text, e.to), insert: e.text }));

/** The text after edits that do not overlap. */
export function applyEdits(text: string, edits: readonly Edit[]): string {
  let out = text;
  for (const c of toEditorChanges(text, edits).sort((a, b) => b.from - a.from))
    out = out.slice(0, c.from) + c.insert + out.slice(c.to);
  return out;
}
