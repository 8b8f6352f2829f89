// Chromium and the built site, for tests and measurements.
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

/** Where .ci/chromium looks as well. */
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
 * Optimizes only the WebAssembly that runs longest: what Chromium spends on the rest doesn't pay
 * off in short runs. Optimizing none makes the Go compiler too slow.
 */
const LESS_OPTIMIZATION = '--js-flags=--wasm-tiering-budget=1000000000';
/** ms. Generous: even on a busy machine, only a hang takes this long. HANGS=20000 fails sooner. */
const TIMEOUT_MS = Number(process.env['HANGS'] ?? 240_000);
/** The variable in which tests/setup.ts hands on the addresses of what it started. */
export const SHARED_SERVERS_ENV = 'SHARED_SERVERS';
const dist = fileURLToPath(new URL('../../dist', import.meta.url));

export interface Site {
  url: string;
  context: BrowserContext;
  /** Opens a page that collects what goes wrong on it. */
  open(path: string): Promise<{ page: Page; errors: string[] }>;
  close(): Promise<void>;
}

export function launchChromium({ quick = false } = {}): Promise<BrowserServer> {
  if (!EXECUTABLE) throw new Error('Chromium is missing: run `sh .ci/chromium`, or set CHROMIUM to its path');
  return chromium.launchServer({
    executablePath: EXECUTABLE,
    headless: true,
    args: quick ? [...FLAGS, LESS_OPTIMIZATION] : FLAGS,
  });
}

export function serveSite({ quick = false } = {}): ReturnType<typeof serve> {
  if (!existsSync(`${dist}/index.html`)) throw new Error('site/dist is missing: run `make site`');
  return serve(dist, 0, quick ? 5 : 9);
}

/** Opens a fresh profile, on the built site or on a server that runs at an address. */
export async function openSite(options: BrowserContextOptions = {}, serverUrl?: string): Promise<Site> {
  const shared = JSON.parse(process.env[SHARED_SERVERS_ENV] ?? 'null') as {
    browser: string;
    site: string;
  } | null;
  const own = shared ? null : await launchChromium();
  const server = serverUrl ? null : shared ? null : await serveSite();
  const url = serverUrl ?? shared?.site ?? server!.url;
  const browser = await chromium.connect(shared?.browser ?? own!.wsEndpoint());
  const context = await browser.newContext({ viewport: { width: 1280, height: 900 }, ...options });
  context.setDefaultTimeout(TIMEOUT_MS);
  return {
    url,
    context,
    async open(path) {
      const page = await context.newPage();
      const errors: string[] = [];
      page.on('console', (m) => {
        if (m.type() === 'error') errors.push(m.text());
      });
      page.on('pageerror', (e) => errors.push(String(e)));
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

/** Opens an empty page of the site, on which a test prepares what the browser has kept for it. */
export async function openEmpty(site: Site): Promise<{ page: Page; errors: string[] }> {
  await site.context.route('**/empty', (r) =>
    r.fulfill({ contentType: 'text/html', body: '<link rel="icon" href="data:,">' }),
  );
  return site.open('empty');
}

/** What the page saves as a file when something is done. */
export async function captureDownload(
  page: Page,
  act: () => Promise<unknown>,
): Promise<{ name: string; bytes: Buffer }> {
  const [file] = await Promise.all([page.waitForEvent('download'), act()]);
  const pieces: Buffer[] = [];
  for await (const piece of await file.createReadStream()) pieces.push(piece as Buffer);
  return { name: file.suggestedFilename(), bytes: Buffer.concat(pieces) };
}

/** What a first visit loads, without the wasm: bytes as they came, files, and the page's own text. */
export async function pageWeight(path: string): Promise<{ bytes: number; files: number; html: string }> {
  const site = await openSite({ serviceWorkers: 'block' }); // nothing is cached yet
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
