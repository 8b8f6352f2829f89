import { download } from '../base/download.ts';
import type { Lang } from '../base/lang.ts';
import { requestPersistentStorage } from '../base/persist.ts';
import { type AllCode, collectCode } from '../storage/allCode.ts';
import { encodeBackup } from './backup.ts';
import { backupMessages } from './backupMessages.ts';
import { type ProgressData, ProgressStore, today } from './progress.ts';

/** Downloads a backup. A page passes its own progress and code, because the storage may have refused or lost them. */
export async function saveBackup(
  lang: Lang,
  onPage: Partial<AllCode> & { progress?: ProgressData },
): Promise<void> {
  const { progress = new ProgressStore(() => localStorage).all, ...ownCode } = onPage;
  const { code, isComplete } = await collectCode();
  const text = encodeBackup({ progress, code: { ...code, ...ownCode } });
  download(`raftlab-backup-${today()}.json`, text, 'application/json');

  requestPersistentStorage();
  if (!isComplete) alert(backupMessages(lang).incomplete);
}
