// Represents any imported file as a string in Files, so that the grader sees the same folder as the `grade` command.
// Only the grader knows whether a file that isn't text matters: it may be compiled, or be a test, or belong to another
// lab. grader/web/files.go converts the strings back. A page that stores files passes them through keepText first.
import { strFromU8, strToU8 } from 'fflate';
import { decodeText } from '../base/decodeText.ts';

/** Ends a string that has one character per byte. The file's ASCII, such as its package clause, stays readable. */
const BYTES_SUFFIX = '\0bytes';

/** Stands for a symbolic link, or another file that is not regular. */
export const LINK = '\0link';

export const isText = (contents: string): boolean => contents !== LINK && !contents.endsWith(BYTES_SUFFIX);

export function toContents(bytes: Uint8Array): string {
  const text = decodeText(bytes);
  return text !== undefined && isText(text) ? text : strFromU8(bytes, true) + BYTES_SUFFIX;
}

export const readContents = async (file: Blob): Promise<string> =>
  toContents(new Uint8Array(await file.arrayBuffer()));

/** Returns a text for reading only, in which U+FFFD marks the invalid bytes. */
export function toShownText(contents: string): string {
  if (isText(contents)) return contents;
  return contents === LINK ? '' : strFromU8(strToU8(contents.slice(0, -BYTES_SUFFIX.length), true));
}
