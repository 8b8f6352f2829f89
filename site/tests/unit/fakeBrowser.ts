// Replaces the browser's storage in Node.js, with a localStorage and an IndexedDB that a test can fill and clear.
import 'fake-indexeddb/auto';
import { IDBFactory } from 'fake-indexeddb';

const { put, delete: remove } = IDBObjectStore.prototype;

function refuse(): never {
  throw new DOMException('full', 'QuotaExceededError');
}

/** Installs an empty storage. Tabs get no notifications, so the test decides when a tab sees another's changes. */
export function fakeBrowser() {
  const texts = new Map<string, string>();
  /** The length of each value in IndexedDB as JSON, by store and key. */
  const sizes = new Map<string, number>();
  const browser = {
    texts,
    isLocalStorageFull: false,
    /** The limit for `usage`. */
    quota: Infinity,
    usage: (): number => [...sizes.values()].reduce((a, b) => a + b, 0),
    clear(): void {
      texts.clear();
      sizes.clear();
      globalThis.indexedDB = new IDBFactory();
    },
  };
  browser.clear();

  const methods = {
    getItem: (key: string) => texts.get(key) ?? null,
    setItem: (key: string, text: string) => (browser.isLocalStorageFull ? refuse() : texts.set(key, text)),
    removeItem: (key: string) => texts.delete(key),
  };
  const value = new Proxy(methods, {
    ownKeys: () => [...texts.keys()],
    getOwnPropertyDescriptor: () => ({ enumerable: true, configurable: true }),
  });
  Object.defineProperty(globalThis, 'localStorage', { value, configurable: true });
  Object.assign(globalThis, {
    BroadcastChannel: class {
      postMessage(): void {}
      close(): void {}
    },
  });

  function resize(store: IDBObjectStore, key: unknown, size: number): void {
    const name = `${store.name}/${key}`;
    const old = sizes.get(name) ?? 0;
    if (size > old && browser.usage() + size - old > browser.quota) refuse();
    sizes.set(name, size);
    store.transaction.addEventListener('abort', () => sizes.set(name, old));
  }
  IDBObjectStore.prototype.put = function (stored, key) {
    resize(this, key, JSON.stringify(stored).length);
    return put.call(this, stored, key);
  };
  IDBObjectStore.prototype.delete = function (key) {
    resize(this, key, 0);
    return remove.call(this, key);
  };
  return browser;
}
