// The format of a backup: a progress file with the learner's code and its dates. `grade progress` reads both.
import { type AllCode, findReplaced, isAllCode, noCode } from '../storage/allCode.ts';
import { readEditTime } from '../storage/editTimes.ts';
import { isObject } from '../storage/files.ts';
import { decodeProgress, encodeProgress, type ProgressData, ProgressError } from './progress.ts';

/** Times are in milliseconds since 1970. The files of versions 1 and 2 have none. */
export interface Backup {
  progress: ProgressData;
  code: AllCode;
  saved?: number | undefined;
  /** The time of the last change to the code, by its scope, such as "labs". */
  edited?: Record<string, number> | undefined;
}

/** The limit in bytes, here and in `grade progress`. It is far more than a browser stores for the website. */
export const MAX_BACKUP_SIZE = 64 << 20;

export function encodeBackup({ progress, code, saved, edited }: Backup): string {
  const fields = JSON.parse(encodeProgress(progress)) as object;
  return `${JSON.stringify({ ...fields, saved, edited, code }, null, 1)}\n`;
}

const isTime = (t: unknown): t is number => typeof t === 'number' && !Number.isNaN(new Date(t).getTime());
const areTimes = (o: unknown): o is Record<string, number> => isObject(o) && Object.values(o).every(isTime);

/** Parses a backup or a plain progress file. Throws a ProgressError unless the whole file is valid. */
export function decodeBackup(text: string): Backup {
  let file: unknown;
  try {
    file = JSON.parse(text);
  } catch {
    // decodeProgress reports whether the file is damaged, or is not from raftlab.
  }
  if (!isObject(file) || file['version'] === 1) return { progress: decodeProgress(text), code: noCode() };

  const { code, saved, edited = {}, ...fields } = file;
  const progress = decodeProgress(JSON.stringify(fields));
  if (!isAllCode(code) || !areTimes(edited) || (saved !== undefined && !isTime(saved)))
    throw new ProgressError('damaged');
  return { progress, code, saved, edited };
}

/** The times of the last change to one scope's code. An unknown time is undefined. */
export interface Conflict {
  scope: string;
  inBackup: number | undefined;
  inBrowser: number | undefined;
}

/** Returns the scopes in which a backup would replace code that is newer, or that may be newer. */
export async function findConflicts(backup: Backup, skeletonHashes: readonly number[]): Promise<Conflict[]> {
  return (await findReplaced(backup.code, skeletonHashes))
    .map((scope) => ({
      scope,
      inBackup: backup.edited?.[scope] ?? backup.saved,
      inBrowser: readEditTime(scope),
    }))
    .filter(({ inBackup = -Infinity, inBrowser = Infinity }) => inBackup < inBrowser);
}
