// Browsers that keep the compiler and the grader loaded from one test to the next.
//
// A fresh profile downloads 90 MB of WebAssembly and translates it to machine code, which takes longer than most tests.
// Chromium shares that machine code between the tabs of a process. So a warm browser has one profile and one process
// for all tabs, and one tab stays open to hold the modules. A test borrows the whole browser.
//
// Use openSite instead for tests of a first visit, of downloads, or of tabs that write at the same time. A warm
// browser may have the toolchain in its cache, and then makes no request that a test could delay.
import { mkdirSync, readdirSync, readFileSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { type BrowserContext, type BrowserContextOptions, chromium, type Page } from 'playwright-core';
import {
  collectErrors,
  DEFAULT_VIEWPORT,
  dist,
  launchChromium,
  openSite,
  type Site,
  sharedServers,
  TIMEOUT_MS,
} from './browser.ts';
import { removeAnnouncements } from './spokenCopies.ts';

/** A folder in the profile that exists while a test uses the browser. Only one process can succeed in creating it. */
const LOCK = 'borrowed';
const HOLDER_PATH = 'module-holder';
/** All storage that the website writes, except Cache Storage, which has the downloaded toolchain. */
const LEARNERS_STORAGE = 'local_storage,indexeddb,file_systems';

/** Starts a warm browser. Other processes reach it through the folder `profile`. */
export async function launchWarmBrowser(
  flags: string[],
): Promise<{ profile: string; close(): Promise<void> }> {
  const server = await launchChromium([...flags, '--process-per-site', '--remote-debugging-port=0']);
  const flag = '--user-data-dir=';
  const argument = server.process().spawnargs.find((a) => a.startsWith(flag))!;
  return { profile: argument.slice(flag.length), close: () => server.close() };
}

/** Locks a browser that no test uses, and returns its profile. */
function borrowProfile(): string | undefined {
  for (const profile of sharedServers()?.warmProfiles ?? []) {
    try {
      mkdirSync(join(profile, LOCK));
      return profile;
    } catch (e) {
      if ((e as NodeJS.ErrnoException).code !== 'EEXIST') throw e;
    }
  }
  return undefined;
}

/** Returns the tab that holds the toolchain's modules, and opens it on first use. */
async function moduleHolder(context: BrowserContext, url: string): Promise<Page> {
  const existing = context.pages().find((page) => page.url() === url + HOLDER_PATH);
  if (existing) return existing;

  const page = await context.newPage();
  await page.route(url + HOLDER_PATH, (route) => route.fulfill({ contentType: 'text/html', body: '' }));
  await page.goto(url + HOLDER_PATH);
  await page.unrouteAll();
  const files = readdirSync(`${dist}/toolchain`, { recursive: true, encoding: 'utf8' });
  await page.evaluate(
    async (paths) => {
      const modules = paths.map((path) => WebAssembly.compileStreaming(fetch(`toolchain/${path}`)));
      Object.assign(window, { modules: await Promise.all(modules) });
    },
    files.filter((file) => file.endsWith('.wasm')),
  );
  return page;
}

async function closeTestTabs(context: BrowserContext): Promise<void> {
  for (const page of context.pages()) if (!page.url().endsWith(HOLDER_PATH)) await page.close();
}

/** Removes the tabs and the saved work of earlier tests, and blocks service workers. */
async function reset(context: BrowserContext, url: string): Promise<void> {
  const holder = await moduleHolder(context, url);
  await closeTestTabs(context);
  const devTools = await context.newCDPSession(holder);
  const { origin } = new URL(url);
  await devTools.send('Storage.clearDataForOrigin', { origin, storageTypes: LEARNERS_STORAGE });
  await context.addInitScript(removeAnnouncements);
  await context.addInitScript(() => {
    if (navigator.serviceWorker) navigator.serviceWorker.register = () => new Promise(() => undefined);
  });
}

/**
 * Opens the website without service workers, for a learner who has saved nothing. If no warm browser is free, it uses
 * a fresh profile. A test's routes and init scripts end with its connection, so they can't affect the next test.
 * The options apply only to the tabs that `open` creates.
 */
export async function openWarmSite(
  options: Pick<BrowserContextOptions, 'viewport' | 'reducedMotion'> = {},
): Promise<Site> {
  const profile = borrowProfile();
  if (!profile) return openSite({ serviceWorkers: 'block', ...options });

  const [port] = readFileSync(join(profile, 'DevToolsActivePort'), 'utf8').split('\n');
  const browser = await chromium.connectOverCDP(`http://127.0.0.1:${port}`, {
    isLocal: true,
    timeout: TIMEOUT_MS,
  });
  const context = browser.contexts()[0]!;
  context.setDefaultTimeout(TIMEOUT_MS);

  const release = async (): Promise<void> => {
    await browser.close(); // only disconnects
    rmdirSync(join(profile, LOCK));
  };

  const url = sharedServers()!.site;
  try {
    await reset(context, url);
  } catch (e) {
    // Keep the lock, so that later tests avoid the broken browser.
    await browser.close();
    throw e;
  }

  return {
    url,
    context,
    async open(path) {
      const page = await context.newPage();
      const errors = collectErrors(page);
      await page.setViewportSize(options.viewport ?? DEFAULT_VIEWPORT);
      await page.emulateMedia({ reducedMotion: options.reducedMotion ?? 'no-preference' });
      await page.goto(url + path);
      return { page, errors };
    },
    close: () => closeTestTabs(context).finally(release),
  };
}
