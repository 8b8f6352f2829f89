import type { Lang } from '../base/lang.ts';
import type { AllCode } from '../storage/allCode.ts';
import { type Backup, decodeBackup, MAX_BACKUP_SIZE } from './backup.ts';
import { backupMessages } from './backupMessages.ts';
import { ProgressError } from './progress.ts';
import { storedProgress } from './storedProgress.svelte.ts';

/** Tells a backup from the other files that an editor opens. */
export const isBackupFile = (file: File): boolean => /\.json$/i.test(file.name);

/**
 * Adds a backup's progress to this browser's, passes its code to `adopt`, and returns a notice for the learner.
 * Like adoptCode, `adopt` reports whether it replaced any code, and throws if the storage is unusable.
 */
export async function openBackup(
  lang: Lang,
  file: File,
  adopt: (code: AllCode) => Promise<boolean>,
): Promise<{ text: string; bad: boolean }> {
  const m = backupMessages(lang);
  let backup: Backup;
  try {
    if (file.size > MAX_BACKUP_SIZE) throw new ProgressError('foreign');
    backup = decodeBackup(await file.text());
  } catch (e) {
    return { text: m[e instanceof ProgressError ? e.code : 'unreadable'](file.name), bad: true };
  }

  const { progress, code } = backup;
  const sentences = [m.imported(storedProgress.mergeProgress(progress))];
  if (code.labs || code.drafts.length > 0 || Object.keys(code.repairs).length > 0) sentences.push(m.withCode);
  if (code.drafts.length > 0) sentences.push(m.draftsStay);
  try {
    if (await adopt(code)) sentences.push(m.replaced);
  } catch {
    return { text: m.notStored(file.name), bad: true };
  }
  return { text: sentences.join(lang === 'zh' ? '' : ' '), bad: false };
}
