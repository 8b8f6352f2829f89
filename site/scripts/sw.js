// The service worker that makes the website work offline. At build time, scripts/offline.mjs replaces the placeholder
// values of the next three constants.
const BUILD_HASH = 'BUILD';
const TOOLCHAIN_KEY = 'BIG';
const PRECACHE_URLS = ['FIRST'];

const siteCacheName = `raftlab-${BUILD_HASH}`;
// The large Go toolchain has a separate cache, which survives new builds of the website. src/grader/load.ts also
// writes to this cache.
const toolchainCacheName = `raftlab-big-${TOOLCHAIN_KEY}`;

// addAll is atomic: if any download fails, nothing is cached and the installation fails.
self.addEventListener('install', (e) => {
  e.waitUntil(
    caches
      .open(siteCacheName)
      .then((c) => c.addAll(PRECACHE_URLS.map((f) => new Request(f, { cache: 'no-cache' }))))
      .then(() => self.skipWaiting()),
  );
});

// Delete the caches of other builds and toolchains.
self.addEventListener('activate', (e) => {
  e.waitUntil(
    caches
      .keys()
      .then((all) =>
        Promise.all(
          all
            .filter((n) => n.startsWith('raftlab-') && n !== siteCacheName && n !== toolchainCacheName)
            .map((n) => caches.delete(n)),
        ),
      )
      .then(() => self.clients.claim()),
  );
});

// Serve each request from the cache if possible. Otherwise fetch the file and cache it. Each build has its own service
// worker and cache, which keeps the files of different builds apart.
self.addEventListener('fetch', (e) => {
  const url = new URL(e.request.url);
  if (e.request.method !== 'GET' || url.origin !== self.location.origin) return;
  // The website adds "?net" to the URL of a WebAssembly module to bypass this service worker. Chromium does not cache
  // a module's compiled machine code if the response comes from a service worker.
  if (url.search === '?net') return;
  // These routes belong to the Cloudflare Worker that stores shared runs. They are not static files.
  if (/^\/(api|s)\//.test(url.pathname)) return;

  e.respondWith(
    (async () => {
      const cache = await caches.open(
        url.pathname.includes('/toolchain/') ? toolchainCacheName : siteCacheName,
      );
      const cached = await cache.match(e.request, { ignoreSearch: true });
      if (cached) return cached;

      const response = await fetch(e.request);
      // Ignore a failed write, for example on a full disk. The next visit then downloads the file again.
      if (response.ok && response.type === 'basic')
        e.waitUntil(cache.put(e.request, response.clone()).catch(() => undefined));
      return response;
    })(),
  );
});
