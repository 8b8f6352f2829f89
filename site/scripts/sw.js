// The service worker that makes the website work offline. At build time, scripts/offline.mjs replaces the placeholder
// values of the next four constants.
//
// A new release takes over as soon as it is downloaded, so that a reload always gets it. Open tabs keep running their
// own release, because they ask for its files by hashed URLs, and its cache stays until the last of these tabs is gone.
const BUILD_HASH = 'BUILD';
const TOOLCHAIN_FOLDERS = ['TOOLCHAIN'];
const TOOLCHAIN_INDEX_URL = 'INDEX';
const PRECACHE_URLS = ['FIRST'];

const SITE_CACHE = `raftlab-${BUILD_HASH}`;
/** All releases share this cache, which src/grader/storedFiles.ts fills and reads. */
const TOOLCHAIN_CACHE = 'raftlab-toolchain';
/** The cache entry with the IDs of the tabs that were open when this release took over. */
const OLD_TABS = 'old-tabs.json';

/** Matches the files that may come from any release's cache, because no release reuses their URLs. */
const VERSIONED = /\/(_astro|wasm|toolchain)\//;
const SCRIPT_OR_STYLE = /\/_astro\/.*\.(js|css)$/;
const HASHED_TOOLCHAIN = /\/toolchain\/([0-9a-f]{16})\//;
/** Matches the downloads that a coding page needs, in the releases whose toolchain had no hashed URLs. */
const UNHASHED_TOOLCHAIN = /\/toolchain\/(sizes\.json|go\/(export|objects|kit|more)\.)/;

const openTabs = async () =>
  (await self.clients.matchAll({ includeUncontrolled: true })).map((tab) => tab.id);

/** Returns the name of a toolchain file without its folder, such as "kit.pack" for ".../kit.pack-1.part.gz". */
const nameOf = (url) =>
  url
    .split('/')
    .at(-1)
    .replace(/(-\d+\.part)?(\.gz)?$/, '');

/**
 * Returns the URLs that this release needs in place of the toolchain files that the visitor has, and that aren't stored
 * yet. They come from the index, because a host's copy of the website may have split or compressed the files.
 */
async function findOutdatedFiles(toolchain) {
  const stored = (await toolchain.keys()).map((request) => new URL(request.url).pathname);
  if (stored.length === 0 || !TOOLCHAIN_INDEX_URL) return [];

  const { files } = await (await fetch(TOOLCHAIN_INDEX_URL)).json();
  const parts = Object.values(files).flatMap((file) => file.parts);
  const urls = parts.map((part) => new URL(part.path, self.location).pathname);

  const usedNames = new Set(stored.map(nameOf));
  return [...urls, TOOLCHAIN_INDEX_URL].filter((url) => usedNames.has(nameOf(url)) && !stored.includes(url));
}

/**
 * Downloads this release's toolchain as far as the visitor has used the previous one, so that coding still works offline.
 * If this throws, the previous release stays, and the next attempt continues with the files that are still missing.
 */
async function renewToolchain() {
  const toolchain = await caches.open(TOOLCHAIN_CACHE);
  const outdated = await findOutdatedFiles(toolchain);
  if (outdated.length > 0 && navigator.connection?.saveData) {
    if (self.registration.active) throw new Error('The update is postponed, because the browser saves data.');
    return; // there is no previous release to keep
  }

  try {
    for (const url of outdated) await toolchain.add(url);
  } catch (e) {
    if (e.name !== 'QuotaExceededError') throw e;
    // There is no room for two toolchains, so no later attempt would succeed. Update without the offline toolchain.
    for (const url of outdated) await toolchain.delete(url);
  }
}

async function install() {
  await renewToolchain();
  const cache = await caches.open(SITE_CACHE);
  // addAll is atomic: if any download fails, nothing is cached and the installation fails.
  await cache.addAll(PRECACHE_URLS.map((url) => new Request(url, { cache: 'no-cache' })));
  await self.skipWaiting();
}

async function activate() {
  await self.clients.claim();
  const cache = await caches.open(SITE_CACHE);
  await cache.put(OLD_TABS, new Response(JSON.stringify(await openTabs())));
}

/** Deletes the files of other releases, once no tab can need them. */
async function deleteOldReleases() {
  const cache = await caches.open(SITE_CACHE);
  const oldTabs = await (await cache.match(OLD_TABS))?.json();
  if (!oldTabs || (await openTabs()).some((id) => oldTabs.includes(id))) return;

  const names = await caches.keys();
  // One of the caches may belong to an even newer release. That release will clean up instead.
  if (self.registration.installing || self.registration.waiting) return;
  for (const name of names)
    if (name.startsWith('raftlab-') && name !== SITE_CACHE && name !== TOOLCHAIN_CACHE)
      await caches.delete(name);

  const toolchain = await caches.open(TOOLCHAIN_CACHE);
  for (const request of await toolchain.keys())
    if (!TOOLCHAIN_FOLDERS.includes(HASHED_TOOLCHAIN.exec(request.url)?.[1])) await toolchain.delete(request);
  await cache.delete(OLD_TABS);
}

/** Reloads a tab whose release is gone from the host, and is too old to offer a reload itself. */
async function reloadTab(id) {
  const tab = await self.clients.get(id);
  const url = new URL(tab.url);
  if (url.searchParams.get('release') === BUILD_HASH) return;
  // Navigating to the same URL would only scroll to its fragment.
  url.searchParams.set('release', BUILD_HASH);
  await tab.navigate(url);
}

async function store(path, response) {
  const cache = await caches.open(SITE_CACHE);
  await cache.put(path, response);
}

/** Serves a request from the cache if possible. Otherwise it fetches the file and caches it. */
async function respond(e, path) {
  const cacheName = VERSIONED.test(path) ? undefined : SITE_CACHE;
  // If the browser's storage is damaged, the website must still work online.
  const cached = await caches.match(path, { cacheName, ignoreVary: true }).catch(() => undefined);
  if (cached) return cached;

  const response = await fetch(e.request);
  if (response.status === 404 && UNHASHED_TOOLCHAIN.test(path) && e.clientId)
    e.waitUntil(reloadTab(e.clientId));
  // If this release was installed during its upload, the cache may hold a page of the previous release, whose scripts
  // are gone. Every reload would get that page again. Unregistering lets the next page install a fresh copy.
  if (response.status === 404 && SCRIPT_OR_STYLE.test(path)) e.waitUntil(self.registration.unregister());
  // Ignore a failed write, for example on a full disk. The next visit then downloads the file again.
  if (response.ok && response.type === 'basic')
    e.waitUntil(store(path, response.clone()).catch(() => undefined));
  return response;
}

self.addEventListener('install', (e) => e.waitUntil(install()));
self.addEventListener('activate', (e) => e.waitUntil(activate()));
self.addEventListener('fetch', (e) => {
  const { origin, pathname } = new URL(e.request.url);
  if (e.request.method !== 'GET' || origin !== self.location.origin) return;
  // Pages store the toolchain themselves, because Chromium caches no machine code for a service worker's responses.
  if (HASHED_TOOLCHAIN.test(pathname)) return;
  // These routes belong to the Cloudflare Worker that stores shared runs. They are not static files.
  if (/^\/(api|s)\//.test(pathname)) return;

  e.respondWith(respond(e, pathname));
  if (e.request.mode === 'navigate') e.waitUntil(deleteOldReleases());
});
