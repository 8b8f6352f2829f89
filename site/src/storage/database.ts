// Runs transactions on IndexedDB.
import { type IDBPDatabase, type IDBPTransaction, openDB } from 'idb';

export type Transaction = IDBPTransaction<unknown, string[], 'readwrite'>;

/** Returns a unique ID. crypto.randomUUID is not used, because it requires HTTPS. */
export const newId = (): string => `${Date.now()}-${Math.random()}`;

/** Reports whether an error means that a newer release of the website upgraded the database. */
export const isVersionError = (e: unknown): boolean => e instanceof DOMException && e.name === 'VersionError';

/** Opens a database. Each access does so again, because a browser closes connections when it clears the storage. */
const open = (name: string, stores: string[]): Promise<IDBPDatabase> =>
  openDB(name, 1, {
    upgrade(created) {
      for (const store of stores) created.createObjectStore(store);
    },
  });

/** Returns the result of the callback `query`. It starts no write, so it works on a full disk. */
export async function read<T>(
  name: string,
  stores: string[],
  query: (db: IDBPDatabase) => Promise<T>,
): Promise<T> {
  const db = await open(name, stores);
  return query(db).finally(() => db.close());
}

/**
 * Runs the callback `work` in a transaction on all of a database's stores, and returns its result after the commit. If
 * the callback throws, nothing is written.
 */
export async function transact<T>(
  name: string,
  stores: string[],
  work: (tx: Transaction) => Promise<T>,
): Promise<T> {
  const db = await open(name, stores);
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
