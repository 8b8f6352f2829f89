// Remembers the student's choice of tests and the folder's handle across reloads. No code is stored. If the browser
// blocks its storage, the page only forgets both.
import { readSetting, writeSetting } from '../base/settings.ts';
import { read, transact } from '../storage/database.ts';
import type { Source } from './source.ts';

/** The name of both the database and the key in localStorage. */
const NAME = 'raftlab-checkout';
const STORE = 'folders';
const KEY = 'last';

export interface Choice {
  lab: string;
  /** A part such as "3A", or '' for the whole lab. */
  part: string;
  onReference: boolean;
}

export function readChoice(): Choice {
  try {
    const { lab, part, onReference } = JSON.parse(readSetting(NAME)!) as Choice;
    return { lab: String(lab), part: String(part), onReference: onReference === true };
  } catch {
    return { lab: '', part: '', onReference: false };
  }
}

export function writeChoice(choice: Choice): void {
  writeSetting(NAME, JSON.stringify(choice));
}

export function readFolder(): Promise<FileSystemDirectoryHandle | undefined> {
  return read(NAME, [STORE], (db) => db.get(STORE, KEY)).catch(() => undefined);
}

/** Remembers a folder that the browser can read again. Any other source makes the page forget the earlier folder. */
export async function writeFolder(source: Source | undefined): Promise<void> {
  await transact<unknown>(NAME, [STORE], (tx) => {
    const store = tx.objectStore(STORE);
    return source?.kind === 'handle' ? store.put(source.folder, KEY) : store.delete(KEY);
  }).catch(() => undefined);
}
