// The service worker that makes the website work offline. At build time, scripts/offline.mjs replaces the placeholder
// values of the next six constants.
//
// The scope may also contain a course's own pages, or another copy of the website. So the service worker answers only
// for its build's files, and deletes only its own caches.
//
// A new release takes over as soon as it is downloaded, so that a reload always gets it. Open tabs keep running their
// own release, because they ask for its files by hashed URLs, and its cache stays until the last of these tabs is gone.
//
// The service worker's URL names the languages to store, as in sw.js?lang=en&lang=zh. Browsers check that same URL for
// updates, so each release stores the same languages. src/base/offlineCopy.ts adds one by registering a longer URL.
const BUILD_HASH = 'BUILD';
const TOOLCHAIN_FOLDERS = ['TOOLCHAIN'];
const TOOLCHAIN_INDEX_URL = 'INDEX';
const SHARED_URLS = ['SHARED'];
const URLS_BY_LANGUAGE = { LANGUAGE: [] };
const CACHE_ON_USE_URLS = ['LATER'];

const pathOf = (url) => new URL(url, self.location).pathname;

/** The website's folder on the host, such as "/raftlab/". */
const SCOPE = pathOf('./');
const BUILD_PATHS = new Set(
  [SHARED_URLS, ...Object.values(URLS_BY_LANGUAGE), CACHE_ON_USE_URLS].flat().map(pathOf),
);
const CACHE_ON_USE_PATHS = new Set(CACHE_ON_USE_URLS.map(pathOf));

/** No path contains a space, so the prefix of "/" doesn't match the caches of "/raftlab/". */
const CACHE_PREFIX = `raftlab ${SCOPE} `;
const SITE_CACHE = CACHE_PREFIX + BUILD_HASH;
/** All releases share this cache, which src/grader/storedFiles.ts fills and reads. */
const TOOLCHAIN_CACHE = `${CACHE_PREFIX}toolchain`;
/** The cache entry with the IDs of the tabs that were open when this release took over. */
const OLD_TABS = 'old-tabs.json';

/**
 * Matches the files that may come from any release's cache, because no release reuses their URLs. The first group is
 * the folder of the website that has the file.
 */
const VERSIONED = /^(.*\/)(_astro|wasm|toolchain)\//;
const SCRIPT_OR_STYLE = /\/_astro\/.*\.(js|css)$/;
const HASHED_TOOLCHAIN = /\/toolchain\/([0-9a-f]{16})\//;

const isOwnVersioned = (path) => VERSIONED.exec(path)?.[1] === SCOPE;

/** Reports whether a path belongs to this build, or to an earlier release that an open tab may still run. */
const isOwn = (path) => BUILD_PATHS.has(path) || isOwnVersioned(path);

const listPaths = async (cache) => (await cache.keys()).map((request) => pathOf(request.url));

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
async function findMissingFiles(toolchain) {
  const stored = await listPaths(toolchain);
  if (stored.length === 0 || !TOOLCHAIN_INDEX_URL) return [];

  const { files } = await (await fetch(TOOLCHAIN_INDEX_URL)).json();
  const parts = Object.values(files).flatMap((file) => file.parts);
  const urls = [...parts.map((part) => part.path), TOOLCHAIN_INDEX_URL].map(pathOf);

  const usedNames = new Set(stored.map(nameOf));
  return urls.filter((url) => usedNames.has(nameOf(url)) && !stored.includes(url));
}

/**
 * Downloads this release's toolchain as far as the visitor has used the previous one, so that coding still works offline.
 * If this throws, the previous release stays, and the next attempt continues with the files that are still missing.
 */
async function renewToolchain() {
  const toolchain = await caches.open(TOOLCHAIN_CACHE);
  const missing = await findMissingFiles(toolchain);
  try {
    for (const url of missing) await toolchain.add(url);
  } catch (e) {
    if (e.name !== 'QuotaExceededError') throw e;
    // There is no room for two toolchains, so no later attempt would succeed. Update without the offline toolchain.
    for (const url of missing) await toolchain.delete(url);
  }
}

/** Returns the URLs of the offline copy. If the service worker's URL names no language, the copy has all of them. */
function listOfflineCopy() {
  const chosen = new URL(self.location).searchParams.getAll('lang');
  const languages = chosen.length > 0 ? chosen : Object.keys(URLS_BY_LANGUAGE);
  return [...SHARED_URLS, ...languages.flatMap((lang) => URLS_BY_LANGUAGE[lang])];
}

async function install() {
  // A browser that saves data still updates its pages, or it would show the old release forever. The much larger
  // toolchain can wait until a coding page needs it.
  if (!navigator.connection?.saveData) await renewToolchain();
  const cache = await caches.open(SITE_CACHE);
  // addAll is atomic: if any download fails, nothing is cached and the installation fails.
  await cache.addAll(listOfflineCopy().map((url) => new Request(url, { cache: 'no-cache' })));
  await self.skipWaiting();
}

async function activate() {
  await self.clients.claim();
  const cache = await caches.open(SITE_CACHE);
  await cache.put(OLD_TABS, new Response(JSON.stringify(await openTabs())));
}

/** Deletes this copy's files from the caches with the given names, except from the two that this release uses. */
async function deleteOldCaches(names) {
  for (const name of names) {
    if (name === SITE_CACHE || name === TOOLCHAIN_CACHE) continue;
    if (name.startsWith(CACHE_PREFIX)) await caches.delete(name);

    // Up to release 0.14, the names lack the scope, so such a cache may still serve another copy on the host.
    if (/^raftlab-(toolchain|(big-)?[0-9a-f]+)$/.test(name)) {
      const cache = await caches.open(name);
      const versioned = (await listPaths(cache)).filter((path) => VERSIONED.test(path));
      if (versioned.every(isOwnVersioned)) await caches.delete(name);
      else for (const path of versioned.filter(isOwnVersioned)) await cache.delete(path);
    }
  }
}

/** Deletes the files of other releases, once no tab can need them. */
async function deleteOldReleases() {
  const cache = await caches.open(SITE_CACHE);
  const oldTabs = await (await cache.match(OLD_TABS))?.json();
  if (!oldTabs || (await openTabs()).some((id) => oldTabs.includes(id))) return;

  const names = await caches.keys();
  // One of the caches may belong to an even newer release. That release will clean up instead.
  if (self.registration.installing || self.registration.waiting) return;
  await deleteOldCaches(names);

  const toolchain = await caches.open(TOOLCHAIN_CACHE);
  for (const request of await toolchain.keys())
    if (!TOOLCHAIN_FOLDERS.includes(HASHED_TOOLCHAIN.exec(request.url)?.[1])) await toolchain.delete(request);
  await cache.delete(OLD_TABS);
}

async function store(path, response) {
  const cache = await caches.open(SITE_CACHE);
  await cache.put(path, response);
}

/** Returns undefined also if the browser's storage is damaged, because the website must still work online. */
function findStored(path) {
  const cacheName = isOwnVersioned(path) ? undefined : SITE_CACHE;
  return caches.match(path, { cacheName, ignoreVary: true }).catch(() => undefined);
}

/**
 * Fetches a file that is not stored. An offline visitor who opens a page in the language that the copy lacks gets the
 * stored translation instead of the browser's error page. The parameter "offline" makes that page say why.
 */
async function fetchOrRedirect(request) {
  try {
    return await fetch(request);
  } catch (e) {
    const url = new URL(request.url);
    const page = url.pathname.slice(SCOPE.length);
    url.pathname = SCOPE + (page.startsWith('zh/') ? page.slice('zh/'.length) : `zh/${page}`);
    if (request.mode !== 'navigate' || !(await findStored(url.pathname))) throw e;
    url.searchParams.set('offline', '');
    return Response.redirect(url);
  }
}

/** Serves a request from the cache if possible, and otherwise from the host. */
async function respond(e, path) {
  const cached = await findStored(path);
  if (cached) return cached;

  const response = await fetchOrRedirect(e.request);
  // If this release was installed during its upload, the cache may hold a page of the previous release, whose scripts
  // are gone. Every reload would get that page again. Unregistering lets the next page install a fresh copy.
  if (response.status === 404 && SCRIPT_OR_STYLE.test(path)) e.waitUntil(self.registration.unregister());
  // Never store a page of the other language here. The host may have a newer release, whose scripts the copy lacks.
  // Ignore a failed write, for example on a full disk. The next visit then downloads the file again.
  if (CACHE_ON_USE_PATHS.has(path) && response.ok && response.type === 'basic')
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
