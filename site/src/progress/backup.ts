// The format of a backup: a progress file with the learner's code and a date. `grade progress` reads both.
import { type AllCode, isAllCode, noCode } from '../storage/allCode.ts';
import { isObject } from '../storage/files.ts';
import { isProgressOnly } from './progress.stored.ts';
import { decodeProgress, encodeProgress, type ProgressData, ProgressError } from './progress.ts';

export interface Backup {
  progress: ProgressData;
  code: AllCode;
  /** The time of saving, in milliseconds since 1970. It is undefined if the file has no date. */
  saved?: number | undefined;
}

/** The limit in bytes, here and in `grade progress`. It is far more than a browser stores for the website. */
export const MAX_BACKUP_SIZE = 64 << 20;

export function encodeBackup({ progress, code, saved }: Backup): string {
  const fields = JSON.parse(encodeProgress(progress)) as object;
  return `${JSON.stringify({ ...fields, saved, code }, null, 1)}\n`;
}

const isTime = (t: unknown): t is number => typeof t === 'number' && !Number.isNaN(new Date(t).getTime());

/** Parses a backup or a plain progress file. Throws a ProgressError unless the whole file is valid. */
export function decodeBackup(text: string): Backup {
  let file: unknown;
  try {
    file = JSON.parse(text);
  } catch {
    // decodeProgress reports whether the file is damaged, or is not from raftlab.
  }
  if (!isObject(file) || isProgressOnly(file)) return { progress: decodeProgress(text), code: noCode() };

  const { code, saved, ...fields } = file;
  const drafts = isAllCode(code) ? code.drafts.flatMap((files) => Object.values(files)) : [];
  const progress = decodeProgress(JSON.stringify(fields), drafts);
  if (!isAllCode(code) || (saved !== undefined && !isTime(saved))) throw new ProgressError('damaged');
  return { progress, code, saved };
}
