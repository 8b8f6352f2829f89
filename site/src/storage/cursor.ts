// Remembers each coding page's open file and selection across a reload. Each browser tab has its own.
import { writeSetting } from '../base/settings.ts';

export interface Cursor {
  file: string;
  /** The length of the file's text. With another length, the offsets are out of date. */
  length: number;
  anchor: number;
  head: number;
}

/** The fragment names the exercise. It is cut off, because a share link's fragment contains a whole program. */
const key = (): string => `raftlab-cursor${location.pathname}${location.hash.slice(0, 40)}`;

export const writeCursor = (cursor: Cursor): void =>
  writeSetting(key(), JSON.stringify(cursor), 'sessionStorage');

export function readCursor(): Cursor | undefined {
  try {
    const cursor: Cursor = JSON.parse(sessionStorage.getItem(key()) ?? '');
    const isInText = (at: number): boolean => Number.isInteger(at) && at >= 0 && at <= cursor.length;
    return isInText(cursor.anchor) && isInText(cursor.head) ? cursor : undefined;
  } catch {
    return undefined;
  }
}
