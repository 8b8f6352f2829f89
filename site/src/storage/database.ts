// Runs transactions on IndexedDB.
import { type IDBPTransaction, openDB } from 'idb';

export type Transaction = IDBPTransaction<unknown, string[], 'readwrite'>;

/** Returns a unique ID. crypto.randomUUID is not used, because it requires HTTPS. */
export const newId = (): string => `${Date.now()}-${Math.random()}`;

/** Reports whether an error means that a newer release of the website upgraded the database. */
export const isVersionError = (e: unknown): boolean => e instanceof DOMException && e.name === 'VersionError';

/**
 * Runs the callback `work` in a transaction on all of a database's stores, and returns its result after the commit. If
 * the callback throws, nothing is written.
 *
 * Each transaction opens a new connection, because a browser closes connections when it clears the website's data.
 */
export async function transact<T>(
  name: string,
  stores: string[],
  work: (tx: Transaction) => Promise<T>,
): Promise<T> {
  const db = await openDB(name, 1, {
    upgrade(created) {
      for (const store of stores) created.createObjectStore(store);
    },
  });

  try {
    const tx = db.transaction(stores, 'readwrite');
    const result = work(tx);
    // The call of abort throws if the browser has already aborted the transaction.
    await Promise.allSettled([result.catch(() => tx.abort()), tx.done]);

    // If the disk is full, only the transaction may know that. Its requests then fail with a plain AbortError.
    if (tx.error) throw tx.error;
    const value = await result;
    await tx.done;
    return value;
  } finally {
    db.close();
  }
}
