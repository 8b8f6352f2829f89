// The format of a backup: a progress file with the additional field "code". `grade progress` reads both kinds of file.
import { type AllCode, isAllCode, noCode } from '../storage/allCode.ts';
import { isObject } from '../storage/files.ts';
import { decodeProgress, encodeProgress, type ProgressData, ProgressError } from './progress.ts';

export interface Backup {
  progress: ProgressData;
  code: AllCode;
}

/** A plain progress file has version 1. Older releases thus refuse a backup, instead of ignoring its code. */
const VERSION = 2;

/** The limit in bytes, here and in `grade progress`. It is far more than a browser stores for the website. */
export const MAX_BACKUP_SIZE = 64 << 20;

export function encodeBackup({ progress, code }: Backup): string {
  const fields = JSON.parse(encodeProgress(progress)) as object;
  return `${JSON.stringify({ ...fields, version: VERSION, code }, null, 1)}\n`;
}

/** Parses a backup or a plain progress file. Throws a ProgressError unless the whole file is valid. */
export function decodeBackup(text: string): Backup {
  let file: unknown;
  try {
    file = JSON.parse(text);
  } catch {
    // decodeProgress reports whether the file is damaged, or is not from raftlab.
  }
  if (!isObject(file) || file['version'] !== VERSION)
    return { progress: decodeProgress(text), code: noCode() };

  const { code, ...fields } = file;
  const progress = decodeProgress(JSON.stringify({ ...fields, version: 1 }));
  if (!isAllCode(code)) throw new ProgressError('damaged');
  return { progress, code };
}
