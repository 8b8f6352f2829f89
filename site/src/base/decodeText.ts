// Turns the bytes of a visitor's file or link into text. File.text() and a default TextDecoder must not be used for
// that: they replace invalid bytes with U+FFFD, which damages the text, and makes code compile that `grade` refuses.

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Returns the text, including its byte order mark, or undefined if the bytes are not UTF-8. */
export function decodeText(bytes: Uint8Array): string | undefined {
  try {
    return utf8.decode(bytes);
  } catch {
    return undefined;
  }
}

/** Removes a byte order mark. Go allows only one, so a repeated mark stays, and remains an error. */
export const withoutByteOrderMark = (text: string): string => text.replace(/^\uFEFF(?!\uFEFF)/, '');
