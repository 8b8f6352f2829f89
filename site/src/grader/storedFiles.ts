// Keeps the toolchain's files in the browser's Cache Storage. Their URLs contain a hash of their contents, so a stored
// copy is never out of date, and using it needs no network. scripts/sw.js deletes the files of earlier releases.
import { fetchOk, waitForNetwork } from '../base/fetchFile.ts';

/** How long to wait for the HTTP cache, which blocks while another tab downloads the same file. */
const HTTP_CACHE_TIMEOUT_MS = 1000;

const ignore = (): undefined => undefined;

/** Returns undefined over plain HTTP, or if storage is blocked. Each visit then downloads the files. */
async function openCache(): Promise<Cache | undefined> {
  // The URLs of the development server have no hashes.
  if (import.meta.env.DEV) return undefined;
  try {
    // The name must equal TOOLCHAIN_CACHE in scripts/sw.js.
    const scope = new URL(import.meta.env.BASE_URL, location.href).pathname;
    return await caches.open(`raftlab ${scope} toolchain`);
  } catch {
    return undefined;
  }
}

/** Looks for a file in the browser's HTTP cache, without asking the host. */
async function findInHttpCache(url: string): Promise<Response | undefined> {
  const lookup = new AbortController();
  const timer = setTimeout(() => lookup.abort(), HTTP_CACHE_TIMEOUT_MS);
  const options = { cache: 'only-if-cached', mode: 'same-origin', signal: lookup.signal } as const;
  const response = await fetch(url, options).catch(ignore);
  clearTimeout(timer);
  return response?.ok ? response : undefined;
}

/** Reads a file, and throws if it is damaged. `isStored` is false if the response is still arriving from the host. */
type Reader<T> = (response: Response, isStored: boolean) => Promise<T>;

/** Resolves when the last queued read has ended. Safari needs several times a file's size in memory to read it. */
let readQueue: Promise<unknown> = Promise.resolve();

/** Returns undefined if there is no stored copy, or if it is damaged. */
async function readCopy<T>(cache: Cache, url: string, read: Reader<T>): Promise<T | undefined> {
  try {
    const stored = await cache.match(url);
    if (!stored) return undefined;

    // Chromium keeps a module's optimized machine code only for the copy in the HTTP cache.
    const faster = url.endsWith('.wasm') ? await findInHttpCache(url) : undefined;
    return await read(faster ?? stored, true);
  } catch {
    return undefined;
  }
}

/** Passes the stored copy of a file to `read`. If that fails, it downloads the file for `read`, and stores it. */
export async function readStoredFile<T>(url: string, read: Reader<T>): Promise<T> {
  const cache = await openCache();
  const reading = readQueue.then(() => cache && readCopy(cache, url, read));
  readQueue = reading.then(ignore);
  const copy = await waitForNetwork(reading);
  if (copy !== undefined) return copy;

  const response = await fetchOk(url);
  // Ignore a full disk, because only later visits need the copy.
  const writing = cache?.put(url, response.clone()).catch(ignore);
  const result = await read(response, false);
  // A retry after another file's failure must find this copy.
  readQueue = readQueue.then(() => writing);
  return result;
}
