import { decodeText, withoutByteOrderMark } from '../base/decodeText.ts';
import type { Lang } from '../base/lang.ts';
import { type AllCode, findReplaced, replacingSnapshots, withoutScopes } from '../storage/allCode.ts';
import { readEditTime, recordEdit } from '../storage/editTimes.ts';
import { type Backup, decodeBackup, MAX_BACKUP_SIZE } from './backup.ts';
import { backupMessages } from './backupMessages.ts';
import { ProgressError } from './progress.ts';
import { storedProgress } from './storedProgress.svelte.ts';

/** Tells a backup from the other files that an editor opens. */
export const isBackupFile = (file: File): boolean => /\.json$/i.test(file.name);

/**
 * Adds a backup's progress to this browser's, passes its code to `adopt`, and returns a notice for the learner. If
 * that would replace any code, the learner may keep it, and `adopt` gets the rest.
 * Like adoptCode, `adopt` reports whether it replaced any code, and throws if the storage is unusable.
 */
export async function openBackup(
  lang: Lang,
  file: File,
  skeletonHashes: readonly number[],
  adopt: (code: AllCode) => Promise<boolean>,
): Promise<{ text: string; bad: boolean }> {
  const m = backupMessages(lang);
  let backup: Backup;
  try {
    if (file.size > MAX_BACKUP_SIZE) throw new ProgressError('foreign');
    const text = decodeText(new Uint8Array(await file.arrayBuffer()));
    if (text === undefined) throw new ProgressError('damaged');
    backup = decodeBackup(withoutByteOrderMark(text));
  } catch (e) {
    return { text: m[e instanceof ProgressError ? e.code : 'unreadable'](file.name), bad: true };
  }

  const clock = new Intl.DateTimeFormat(lang, { dateStyle: 'medium', timeStyle: 'medium' });
  const dateOf = (time: number | undefined): string => (time === undefined ? m.noDate : clock.format(time));
  const scopes = await findReplaced(backup.code, skeletonHashes);
  const edits = scopes.map((scope) => m.lastEdit(m.scope(scope), dateOf(readEditTime(scope))));
  const keepsOwn = scopes.length > 0 && !confirm(m.replaceOrKeep(dateOf(backup.saved), edits.join('\n')));
  const code = keepsOwn ? withoutScopes(backup.code, scopes) : backup.code;

  const sentences = [storedProgress.mergeProgress(backup.progress) > 0 ? m.newProgress : m.noNewProgress];
  if (backup.saved !== undefined) sentences.push(m.savedOn(dateOf(backup.saved)));
  if (keepsOwn) sentences.push(m.keptOwn(scopes.map(m.scope)));
  else if (replacingSnapshots(code).length > 0 || code.drafts.length > 0) sentences.push(m.withCode);
  if (code.drafts.length > 0) sentences.push(m.draftsStay);
  try {
    if ((await adopt(code)) && !keepsOwn) sentences.push(m.replaced);
  } catch {
    return { text: m.notStored(file.name), bad: true };
  }
  if (!keepsOwn) for (const scope of scopes) recordEdit(scope, 0);
  return { text: sentences.join(lang === 'zh' ? '' : ' '), bad: false };
}
