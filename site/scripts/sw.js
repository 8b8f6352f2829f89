// The service worker that makes the website work offline. At build time, scripts/offline.mjs replaces the placeholder
// values of the next five constants.
//
// The scope may also contain a course's own pages, or another copy of the website. So the service worker answers only
// for its build's files, and deletes only its own caches.
//
// A new release takes over as soon as it is downloaded, so that a reload always gets it. Open tabs keep running their
// own release, because they ask for its files by hashed URLs, and its cache stays until the last of these tabs is gone.
const BUILD_HASH = 'BUILD';
const TOOLCHAIN_FOLDERS = ['TOOLCHAIN'];
const TOOLCHAIN_INDEX_URL = 'INDEX';
const PRECACHE_URLS = ['FIRST'];
const CACHE_ON_USE_URLS = ['LATER'];

const pathOf = (url) => new URL(url, self.location).pathname;

/** The website's folder on the host, such as "/raftlab/". */
const SCOPE = pathOf('./');
const BUILD_PATHS = new Set([...PRECACHE_URLS, ...CACHE_ON_USE_URLS].map(pathOf));

/** No path contains a space, so the prefix of "/" doesn't match the caches of "/raftlab/". */
const CACHE_PREFIX = `raftlab ${SCOPE} `;
const SITE_CACHE = CACHE_PREFIX + BUILD_HASH;
/** All releases share this cache, which src/grader/storedFiles.ts fills and reads. */
const TOOLCHAIN_CACHE = `${CACHE_PREFIX}toolchain`;
/** Visitors may still have caches whose names lack the scope. Such a cache can belong to any copy on the host. */
const UNSCOPED_SITE_CACHE = /^raftlab-(big-)?[0-9a-f]+$/;
const UNSCOPED_TOOLCHAIN_CACHE = 'raftlab-toolchain';
/** The cache entry with the IDs of the tabs that were open when this release took over. */
const OLD_TABS = 'old-tabs.json';

/**
 * Matches the files that may come from any release's cache, because no release reuses their URLs. The first group is
 * the folder of the website that has the file.
 */
const VERSIONED = /^(.*\/)(_astro|wasm|toolchain)\//;
const SCRIPT_OR_STYLE = /\/_astro\/.*\.(js|css)$/;
const HASHED_TOOLCHAIN = /\/toolchain\/([0-9a-f]{16})\//;
/** Matches the downloads that a coding page needs, in the releases whose toolchain had no hashed URLs. */
const UNHASHED_TOOLCHAIN = /\/toolchain\/(sizes\.json|go\/(export|objects|kit|more)\.)/;

const isOwnVersioned = (path) => VERSIONED.exec(path)?.[1] === SCOPE;

/** Reports whether a path belongs to this build, or to an earlier release that an open tab may still run. */
const isOwn = (path) => BUILD_PATHS.has(path) || isOwnVersioned(path);

/** Returns the paths in a cache, without creating that cache. */
async function listPaths(cacheName) {
  if (!(await caches.has(cacheName))) return [];
  const cache = await caches.open(cacheName);
  return (await cache.keys()).map((request) => pathOf(request.url));
}

/**
 * Returns the names of the unscoped site caches that this copy of the website has filled. The cache of the copy at "/"
 * may also contain files of a copy at "/raftlab/", so the shortest folder is the owner. A failed installation leaves an
 * empty cache, which any copy may delete.
 */
async function findUnscopedSiteCaches() {
  const own = [];
  for (const name of await caches.keys()) {
    if (!UNSCOPED_SITE_CACHE.test(name)) continue;
    const folders = (await listPaths(name)).flatMap((path) => VERSIONED.exec(path)?.[1] ?? []);
    const [owner = SCOPE] = folders.sort((a, b) => a.length - b.length);
    if (owner === SCOPE) own.push(name);
  }
  return own;
}

/**
 * Deletes the host's other pages from the unscoped site caches. Their service worker stores every page in its scope, and
 * it stays active for as long as this release's installation is postponed.
 */
async function deleteForeignPages() {
  for (const name of await findUnscopedSiteCaches()) {
    const cache = await caches.open(name);
    for (const path of await listPaths(name))
      if (!isOwn(path) && path !== pathOf(OLD_TABS)) await cache.delete(path);
  }
}

const openTabs = async () =>
  (await self.clients.matchAll({ includeUncontrolled: true })).map((tab) => tab.id);

/** Returns the name of a toolchain file without its folder, such as "kit.pack" for ".../kit.pack-1.part.gz". */
const nameOf = (url) =>
  url
    .split('/')
    .at(-1)
    .replace(/(-\d+\.part)?(\.gz)?$/, '');

/**
 * Returns the URLs of this release's toolchain files that TOOLCHAIN_CACHE lacks, although the visitor has used some
 * version of them. The URLs come from the index, because a host's copy of the website may have split or compressed the
 * files.
 */
async function findMissingFiles() {
  const stored = await listPaths(TOOLCHAIN_CACHE);
  const used = [...stored, ...(await listPaths(UNSCOPED_TOOLCHAIN_CACHE)).filter(isOwnVersioned)];
  if (used.length === 0 || !TOOLCHAIN_INDEX_URL) return [];

  const { files } = await (await fetch(TOOLCHAIN_INDEX_URL)).json();
  const parts = Object.values(files).flatMap((file) => file.parts);
  const urls = [...parts.map((part) => part.path), TOOLCHAIN_INDEX_URL].map(pathOf);

  const usedNames = new Set(used.map(nameOf));
  return urls.filter((url) => usedNames.has(nameOf(url)) && !stored.includes(url));
}

/**
 * Downloads this release's toolchain as far as the visitor has used the previous one, so that coding still works offline.
 * If this throws, the previous release stays, and the next attempt continues with the files that are still missing.
 */
async function renewToolchain() {
  const toolchain = await caches.open(TOOLCHAIN_CACHE);
  const missing = await findMissingFiles();
  const unscoped = await listPaths(UNSCOPED_TOOLCHAIN_CACHE);
  const needsDownload = missing.some((url) => !unscoped.includes(url));
  if (needsDownload && navigator.connection?.saveData) {
    if (self.registration.active) throw new Error('The update is postponed, because the browser saves data.');
    return; // there is no previous release to keep
  }

  try {
    for (const url of missing) {
      const copy = await caches.match(url, { cacheName: UNSCOPED_TOOLCHAIN_CACHE, ignoreVary: true });
      await (copy ? toolchain.put(url, copy) : toolchain.add(url));
    }
  } catch (e) {
    if (e.name !== 'QuotaExceededError') throw e;
    // There is no room for two toolchains, so no later attempt would succeed. Update without the offline toolchain.
    for (const url of missing) await toolchain.delete(url);
  }
}

async function install() {
  await deleteForeignPages();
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

/** Deletes this copy's files from the unscoped caches, and leaves those of the host's other copies. */
async function deleteUnscopedFiles() {
  for (const name of await findUnscopedSiteCaches()) await caches.delete(name);

  const paths = await listPaths(UNSCOPED_TOOLCHAIN_CACHE);
  if (paths.every(isOwnVersioned)) {
    await caches.delete(UNSCOPED_TOOLCHAIN_CACHE);
    return;
  }
  const shared = await caches.open(UNSCOPED_TOOLCHAIN_CACHE);
  for (const path of paths.filter(isOwnVersioned)) await shared.delete(path);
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
    if (name.startsWith(CACHE_PREFIX) && name !== SITE_CACHE && name !== TOOLCHAIN_CACHE)
      await caches.delete(name);
  await deleteUnscopedFiles();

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

/** Serves a request from the cache if possible. Otherwise it fetches the file, and caches it if this build has it. */
async function respond(e, path) {
  const cacheName = isOwnVersioned(path) ? undefined : SITE_CACHE;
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
  if (BUILD_PATHS.has(path) && response.ok && response.type === 'basic')
    e.waitUntil(store(path, response.clone()).catch(() => undefined));
  return response;
}

self.addEventListener('install', (e) => e.waitUntil(install()));
self.addEventListener('activate', (e) => e.waitUntil(activate()));
self.addEventListener('fetch', (e) => {
  const { origin, pathname } = new URL(e.request.url);
  if (e.request.method !== 'GET' || origin !== self.location.origin) return;
  if (e.request.mode === 'navigate') e.waitUntil(deleteOldReleases());

  // Pages store the toolchain themselves, because Chromium caches no machine code for a service worker's responses.
  if (HASHED_TOOLCHAIN.test(pathname)) return;
  if (isOwn(pathname)) e.respondWith(respond(e, pathname));
});
