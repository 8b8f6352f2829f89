// Converts text offsets between the Go tools, which count UTF-8 bytes, and the editor, which counts UTF-16 code units.

import type { Edit } from '../grader/api.ts';

/** Converts a UTF-8 byte offset in `text` to a UTF-16 offset. */
export function toUtf16Offset(text: string, bytes: number): number {
  let i = 0;
  for (let n = 0; i < text.length && n < bytes;) {
    const c = text.codePointAt(i)!;
    n += c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
    i += c < 0x10000 ? 1 : 2;
  }
  return i;
}

/** Converts a UTF-16 offset in `text` to a UTF-8 byte offset. */
export const toUtf8Offset = (text: string, end: number): number =>
  new TextEncoder().encode(text.slice(0, end)).length;

/** Converts edits with byte offsets in `text` to CodeMirror changes. */
export const toEditorChanges = (
  text: string,
  edits: readonly Edit[],
): { from: number; to: number; insert: string }[] =>
  edits.map((e) => ({ from: toUtf16Offset(text, e.from), to: toUtf16Offset(text, e.to), insert: e.text }));

/** Returns `text` with the edits applied. The edits must not overlap. */
export function applyEdits(text: string, edits: readonly Edit[]): string {
  let out = text;
  // Apply the last edit first, so that the offsets of the earlier edits stay valid.
  for (const c of toEditorChanges(text, edits).sort((a, b) => b.from - a.from))
    out = out.slice(0, c.from) + c.insert + out.slice(c.to);
  return out;
}
