// Starts Chromium and a web server for the built website (site/dist). The browser tests and the benchmarks begin with
// openSite.
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import {
  type BrowserContext,
  type BrowserContextOptions,
  type BrowserServer,
  chromium,
  type Page,
  type Response,
} from 'playwright-core';
import { serve } from '../../scripts/serve.mjs';
import { removeAnnouncements } from './spokenCopies.ts';

/** The path of Chromium, or undefined if it is not installed. .ci/chromium checks the same paths. */
export const EXECUTABLE = [
  process.env['CHROMIUM'],
  '/usr/bin/chromium-headless-shell',
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
].find((p) => p && existsSync(p));
export const FLAGS = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

/**
 * A flag that makes Chromium optimize only the most heavily used WebAssembly functions. In short tests, optimizing
 * more functions takes longer than it saves. Turning optimization off entirely would make the Go compiler too slow.
 */
export const LESS_OPTIMIZATION = '--js-flags=--wasm-tiering-budget=1000000000';

/**
 * The timeout of each browser operation. It is so long that only a hang reaches it, even on a busy machine. To fail
 * sooner, set the environment variable HANGS, for example to 20000.
 */
export const TIMEOUT_MS = Number(process.env['HANGS'] ?? 600_000);

/** The addresses of the browsers and the web server that tests/setup.ts starts for all test files. */
export interface SharedServers {
  browser: string;
  site: string;
  /** The profile folders of the warm browsers (see warm.ts). */
  warmProfiles: string[];
}

/** The environment variable with the JSON of SharedServers. */
export const SHARED_SERVERS_ENV = 'SHARED_SERVERS';
export const sharedServers = (): SharedServers | null =>
  JSON.parse(process.env[SHARED_SERVERS_ENV] ?? 'null');

export const DEFAULT_VIEWPORT = { width: 1280, height: 900 };
export const dist = fileURLToPath(new URL('../../dist', import.meta.url));

/** A browser profile, and the address of the website under test. */
export interface Site {
  url: string;
  context: BrowserContext;
  /** Opens a path in a new tab. `errors` collects the tab's console errors and uncaught exceptions. */
  open(path: string): Promise<{ page: Page; errors: string[] }>;
  close(): Promise<void>;
}

/** Starts headless Chromium. */
export function launchChromium(moreFlags: string[] = []): Promise<BrowserServer> {
  if (!EXECUTABLE) throw new Error('Chromium is missing: run `sh .ci/chromium`, or set CHROMIUM to its path');
  return chromium.launchServer({
    executablePath: EXECUTABLE,
    headless: true,
    args: [...FLAGS, ...moreFlags],
  });
}

/** Serves site/dist on a free port. With `quick`, it uses a lower Brotli level. */
export function serveSite({ quick = false } = {}): ReturnType<typeof serve> {
  if (!existsSync(`${dist}/index.html`)) throw new Error('site/dist is missing: run `make site`');
  return serve(dist, 0, quick ? 5 : 9);
}

/**
 * Opens a fresh browser profile for the built website, or for the server at `serverUrl`. It uses the shared Chromium
 * and web server if tests/setup.ts started them, and otherwise starts new ones.
 */
export async function openSite(options: BrowserContextOptions = {}, serverUrl?: string): Promise<Site> {
  const shared = sharedServers();
  const own = shared ? null : await launchChromium();
  const server = serverUrl ? null : shared ? null : await serveSite();
  const url = serverUrl ?? shared?.site ?? server!.url;

  const browser = await chromium.connect(shared?.browser ?? own!.wsEndpoint());
  const context = await browser.newContext({ viewport: DEFAULT_VIEWPORT, ...options });
  context.setDefaultTimeout(TIMEOUT_MS);
  await context.addInitScript(removeAnnouncements);

  return {
    url,
    context,
    async open(path) {
      const page = await context.newPage();
      const errors = collectErrors(page);
      await page.goto(url + path);
      return { page, errors };
    },
    async close() {
      await context.close();
      await browser.close();
      await own?.close();
      server?.close();
    },
  };
}

/** Returns a list that receives the tab's console errors and uncaught exceptions. */
export function collectErrors(page: Page): string[] {
  const errors: string[] = [];
  page.on('console', (m) => {
    // The coding pages look for modules in the HTTP cache, and Chromium logs each miss.
    const isLookup = m.text().includes('ERR_CACHE_MISS') && /\/toolchain\/.*\.wasm$/.test(m.location().url);
    if (m.type() === 'error' && !isLookup) errors.push(m.text());
  });
  page.on('pageerror', (e) => errors.push(String(e)));
  return errors;
}

/** Opens a blank page on the website's origin, so that a test can fill the browser's storage before a visit. */
export async function openEmpty(site: Site): Promise<{ page: Page; errors: string[] }> {
  await site.context.route('**/empty', (r) =>
    r.fulfill({ contentType: 'text/html', body: '<link rel="icon" href="data:,">' }),
  );
  return site.open('empty');
}

/** Calls `act`, and returns the file that the page downloads as a result. */
export async function captureDownload(
  page: Page,
  act: () => Promise<unknown>,
): Promise<{ name: string; bytes: Buffer }> {
  const [file] = await Promise.all([page.waitForEvent('download'), act()]);
  const pieces: Buffer[] = [];
  for await (const piece of await file.createReadStream()) pieces.push(piece as Buffer);
  return { name: file.suggestedFilename(), bytes: Buffer.concat(pieces) };
}

/**
 * Measures a first visit to a page. Returns the transferred bytes (excluding .wasm files), the number of responses,
 * and the page's HTML.
 */
export async function pageWeight(
  path: string,
  serverUrl?: string,
): Promise<{ bytes: number; files: number; html: string }> {
  const site = await openSite({ serviceWorkers: 'block' }, serverUrl); // a fresh profile has an empty cache
  try {
    const page = await site.context.newPage();
    const seen: Response[] = [];
    page.on('response', (r) => seen.push(r));
    await page.goto(site.url + path, { waitUntil: 'networkidle' });

    let bytes = 0;
    for (const r of seen)
      if (!r.url().endsWith('.wasm')) bytes += (await r.request().sizes()).responseBodySize;
    return { bytes, files: seen.length, html: await seen[0]!.text() };
  } finally {
    await site.close();
  }
}
