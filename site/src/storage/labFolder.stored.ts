// Finds the lab folder's backups, including those that earlier releases stored.
//
// Tabs may run different releases of the website, so a save preserves stored fields that it doesn't know. A release
// that changes the format incompatibly must raise the database's version, which locks older releases out.

/**
 * Reports whether a key in localStorage may hold the unsaved files of a closed tab. Each tab writes to
 * "raftlab-code-ID". Early releases used the key "raftlab-code" for all tabs.
 */
export const isBackupKey = (key: string): boolean => /^raftlab-code(-|$)/.test(key);
