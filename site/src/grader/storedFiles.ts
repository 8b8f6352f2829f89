// Keeps the toolchain's files in the browser's Cache Storage. Their URLs contain a hash of their contents, so a stored
// copy is never out of date, and using it needs no network. scripts/sw.js deletes the files of earlier releases.
import { fetchOk } from '../base/fetchFile.ts';

const CACHE_NAME = 'raftlab-toolchain';
/** How long to wait for the HTTP cache, which blocks while another tab downloads the same file. */
const HTTP_CACHE_TIMEOUT_MS = 1000;

const ignore = (): undefined => undefined;

/** Returns undefined over plain HTTP, or if storage is blocked. Each visit then downloads the files. */
async function openCache(): Promise<Cache | undefined> {
  // The URLs of the development server have no hashes.
  if (import.meta.env.DEV) return undefined;
  try {
    return await caches.open(CACHE_NAME);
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

/**
 * Passes the stored copy of a file to `read`, or else downloads and stores the file. `read` must throw if the file is
 * damaged. The copy is then deleted, so that the next attempt downloads it again.
 */
export async function readStoredFile<T>(url: string, read: (response: Response) => Promise<T>): Promise<T> {
  const cache = await openCache();
  let response = await cache?.match(url).catch(ignore);
  let writing: Promise<void> | undefined;
  if (!response) {
    response = await fetchOk(url);
    // Ignore a full disk, because only later visits need the copy.
    writing = cache?.put(url, response.clone()).catch(ignore);
  } else if (url.endsWith('.wasm')) {
    // Chromium keeps a module's optimized machine code only for the copy in the HTTP cache.
    response = (await findInHttpCache(url)) ?? response;
  }

  try {
    return await read(response);
  } catch (e) {
    await writing;
    await cache?.delete(url).catch(ignore);
    throw e;
  }
}
