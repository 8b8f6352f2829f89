import { download } from '../base/download.ts';
import type { Lang } from '../base/lang.ts';
import { requestPersistentStorage } from '../base/persist.ts';
import { type AllCode, collectCode } from '../storage/allCode.ts';
import { encodeBackup } from './backup.ts';
import { backupMessages } from './backupMessages.ts';
import { today } from './progress.ts';
import { storedProgress } from './storedProgress.svelte.ts';

/** Downloads a backup. A page passes its own code, because the storage may have refused or lost it. */
export async function saveBackup(lang: Lang, ownCode: Partial<AllCode> = {}): Promise<void> {
  storedProgress.load();
  const { code: stored, isComplete } = await collectCode();
  const code = { ...stored, ...ownCode };
  const text = encodeBackup({ progress: storedProgress.progressData, code, saved: Date.now() });
  download(`raftlab-backup-${today()}.json`, text, 'application/json');

  requestPersistentStorage();
  if (!isComplete) alert(backupMessages(lang).incomplete);
}
