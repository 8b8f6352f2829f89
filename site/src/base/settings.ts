// Reads and writes the stored entries that a page can do without, such as a pane's width. The browser may refuse
// storage or have no room. A setting then lasts only until the next page load.

/** Storage is chosen by name, because merely accessing it can throw. */
type StorageName = 'localStorage' | 'sessionStorage';

export function readSetting(key: string, storage: StorageName = 'localStorage'): string | null {
  try {
    return globalThis[storage].getItem(key);
  } catch {
    return null;
  }
}

export function writeSetting(key: string, value: string, storage: StorageName = 'localStorage'): void {
  try {
    globalThis[storage].setItem(key, value);
  } catch {
    // Pages that store the learner's work warn about the storage themselves.
  }
}
