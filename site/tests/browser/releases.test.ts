// Tests how the offline copy is updated, and what visitors see when a new release is deployed.
import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { publishedPath } from '../../scripts/large-files.ts';
import { dist, type Site } from './browser.ts';
import { type Host, openHost, readFrom } from './host.ts';
import { waitForLanguages, waitForOfflineCopy } from './offlineCopy.ts';
import { PHONE } from './pages.ts';
import { exercisePage } from './steps.ts';

/** A phone downloads no compiler, which these tests don't need. */
const PROFILE = { viewport: PHONE, hasTouch: true, isMobile: true, reducedMotion: 'reduce' } as const;

/** The URLs that differ in the next release. */
const RENAMED: [string, string][] = [
  ['_astro/', '_astro/next/'],
  ...['sizes.json', 'grader.wasm', 'cluster.wasm'].map((name, i): [string, string] => [
    publishedPath(dist, name).split('/')[1]!,
    `abcdefabcdefabc${i}`,
  ]),
];
/** The next release also renames an import of the grader, so it doesn't work with this release's scripts. */
const EDITS: [string, string][] = [
  ...RENAMED,
  ['raftlab_engine', 'raftlab_enginf'],
  ['BUILD_HASH = "', 'BUILD_HASH = "next'],
];

function readNextRelease(path: string): Buffer | undefined {
  if (RENAMED.some(([old, next]) => path.includes(old) && !path.includes(next))) return undefined;

  const file = readFrom(dist)(RENAMED.reduce((p, [old, next]) => p.replace(next, old), path));
  if (!file || !/\.(html|js|css|json)$|grader\.wasm/.test(path)) return file;
  const text = EDITS.reduce((t, [old, next]) => t.replaceAll(old, next), file.toString('latin1'));
  return Buffer.from(text, 'latin1');
}

/** Serves the next release, whose service worker first runs `code`. */
function nextReleaseWith(code: string): Host['read'] {
  return (path) => (path === '/sw.js' ? Buffer.from(code + readNextRelease(path)) : readNextRelease(path));
}

async function assertGraderWorks(page: Page, name: string): Promise<void> {
  await exercisePage(page).write(`${name}()`);
  await page.locator('.write .list', { hasText: name }).waitFor();
}

const checkForUpdate = (page: Page) =>
  page.evaluate(async () => void (await (await navigator.serviceWorker.ready).update()));

const isStored = (page: Page, name: string) =>
  page.evaluate(async (url) => Boolean(await caches.match(url)), `/${publishedPath(dist, name)}`);

async function reloadAfter(page: Page, hasText: string): Promise<void> {
  const button = page.locator('#page-notice', { hasText }).getByText('Reload');
  await Promise.all([page.waitForEvent('load'), button.click()]);
  assert.match(await page.content(), /_astro\/next\//);
}

test('a second visit works while the host does not respond', async (t) => {
  const { host, site } = await openHost(t, PROFILE);
  const { page } = await site.open('steps/');
  await waitForOfflineCopy(page);
  host.faults = [[/./, 'silent']];
  await page.reload();
  await assertGraderWorks(page, 'nowhere');
});

test('a tab keeps its release until it reloads, and then the old files are deleted', async (t) => {
  const { host, site } = await openHost(t, PROFILE);
  const { page } = await site.open('steps/');
  await waitForOfflineCopy(page);
  const { page: playground } = await site.open('playground/');

  host.read = readNextRelease;
  await page.reload();
  await assertGraderWorks(page, 'before');
  await checkForUpdate(page);
  await reloadAfter(page, 'A new version');
  await assertGraderWorks(page, 'after');
  assert.equal(host.requests.filter((r) => r.path.endsWith('export.pack')).length, 1);

  // The old tab can still start a cluster.
  const oldCluster = await playground.locator('.raftlab-player').elementHandle();
  await playground.getByLabel('Scenario').selectOption('0');
  await oldCluster!.waitForElementState('hidden');
  assert.equal(await playground.locator('.raftlab-player').count(), 1);
  assert.ok(await isStored(page, 'grader.wasm'));

  await playground.close();
  while (await isStored(page, 'grader.wasm')) {
    await page.goto(`${site.url}quiz/`);
    await sleep(200);
  }
  assert.deepEqual(
    [await isStored(page, 'cluster.wasm'), await isStored(page, 'export.pack')],
    [false, true],
  );
});

/** Checks code, and moves on to a page that needs no toolchain. */
async function codeAndLeave(site: Site): Promise<Page> {
  const { page } = await site.open('steps/');
  await assertGraderWorks(page, 'online');
  await waitForOfflineCopy(page);
  await page.goto(`${site.url}quiz/`);
  return page;
}

/** Installs the host's release, and returns whether it has taken over. */
const tryUpdate = (page: Page) =>
  page.evaluate(async () => {
    const registration = await navigator.serviceWorker.ready;
    await registration.update();
    const worker = registration.installing ?? registration.waiting;
    while (worker && worker.state !== 'activated' && worker.state !== 'redundant')
      await new Promise((resolve) => worker.addEventListener('statechange', resolve, { once: true }));
    return worker?.state === 'activated';
  });

async function assertGraderWorksOffline(page: Page, site: Site, host: Host): Promise<void> {
  host.faults = [[/./, 'silent']];
  await page.goto(`${site.url}steps/`);
  await assertGraderWorks(page, 'offline');
}

const toolchainRequests = (host: Host): string[] =>
  host.requests.filter((r) => r.path.startsWith('/toolchain/')).map((r) => basename(r.path));

test('an update keeps offline coding, even if its first attempt breaks off', async (t) => {
  const { host, site } = await openHost(t, PROFILE);
  const page = await codeAndLeave(site);

  host.read = readNextRelease;
  host.requests = [];
  host.faults = [[/grader\.wasm/, 'cut']];
  assert.equal(await tryUpdate(page), false);
  host.faults = [];
  assert.equal(await tryUpdate(page), true);
  assert.deepEqual(new Set(toolchainRequests(host)), new Set(['sizes.json', 'grader.wasm']));

  await assertGraderWorksOffline(page, site, host);
  assert.match(await page.content(), /_astro\/next\//);
});

test('a browser that saves data gets the new release, and its toolchain only on a coding page', async (t) => {
  const { host, site } = await openHost(t, PROFILE);
  const page = await codeAndLeave(site);

  host.read = nextReleaseWith("Object.defineProperty(navigator.connection, 'saveData', { value: true });");
  host.requests = [];
  assert.equal(await tryUpdate(page), true);
  assert.deepEqual(toolchainRequests(host), []);

  await page.goto(`${site.url}steps/`);
  await assertGraderWorks(page, 'updated');
  await assertGraderWorksOffline(page, site, host);
  assert.match(await page.content(), /_astro\/next\//);
});

// Release 0.15 registers sw.js without a language, and stores both.
for (const [script, pages] of [
  ['/sw.js?lang=zh', ['/zh/']],
  ['/sw.js', ['/', '/zh/']],
] as const) {
  test(`a visitor with ${script} who only reads gets the new release of ${pages.join(' and ')}`, async (t) => {
    const { host, site } = await openHost(t, PROFILE);
    const { page } = await site.open('zh/manual/');
    await page.evaluate(async (url) => void (await navigator.serviceWorker.register(url)), script);
    await waitForOfflineCopy(page);

    host.read = readNextRelease;
    await page.reload();
    await page.locator('#page-notice[data-notice=updated]').waitFor();

    host.faults = [[/./, 'silent']];
    for (const path of pages) {
      await page.goto(new URL(path, site.url).href);
      assert.match(await page.content(), /_astro\/next\//, path);
    }
  });
}

test('a language that is added after a new release brings that release for both languages', async (t) => {
  const { host, site } = await openHost(t, PROFILE);
  const { page } = await site.open('quiz/');
  await waitForOfflineCopy(page);

  host.read = readNextRelease;
  await page.goto(`${site.url}zh/quiz/`);
  await waitForLanguages(page, 'en', 'zh');

  host.faults = [[/./, 'silent']];
  for (const path of ['playground/', 'zh/playground/']) {
    await page.goto(site.url + path);
    await page.locator('.node').first().waitFor();
    assert.match(await page.content(), /_astro\/next\//, path);
  }
});

test('an update succeeds if there is no room for a second toolchain', async (t) => {
  const { host, site } = await openHost(t, PROFILE);
  const page = await codeAndLeave(site);

  host.read = nextReleaseWith("Cache.prototype.add = () => Promise.reject({ name: 'QuotaExceededError' });");
  assert.equal(await tryUpdate(page), true);
});

test('an update downloads no toolchain for a visitor who has written no code', async (t) => {
  const { host, site } = await openHost(t, PROFILE);
  const { page } = await site.open('quiz/');
  await waitForOfflineCopy(page);

  host.read = readNextRelease;
  assert.equal(await tryUpdate(page), true);
  assert.deepEqual(toolchainRequests(host), []);
});

test('an open article without an offline copy starts its figures after a new release', async (t) => {
  const { host, site } = await openHost(t, { ...PROFILE, serviceWorkers: 'block' });
  const { page } = await site.open('lessons/short/');
  const figures = await page.locator('section figure').all();
  for (const figure of figures) {
    await figure.evaluate((e) => e.scrollIntoView({ block: 'center' }));
    await figure.locator('.node .name, .lesson-stage > [role=alert]').first().waitFor();
    const problems = page.locator('.lesson-stage > [role=alert], #page-notice [role=alert]');
    assert.deepEqual(await problems.allInnerTexts(), []);
    host.read = readNextRelease;
  }
  assert.ok(figures.length > 2, `want several figures, found ${figures.length}`);
});

test('a stored page whose toolchain is gone from the host reloads into the new release', async (t) => {
  const { host, site } = await openHost(t, PROFILE);
  const { page } = await site.open('quiz/');
  await waitForOfflineCopy(page);

  host.read = readNextRelease;
  host.faults = [[/sw\.js/, 'cut']];
  await page.goto(`${site.url}steps/`);
  await page.locator('#page-notice[data-notice=missing]').waitFor();
  assert.equal(await page.getByText('Try again').count(), 0, 'no retry can succeed');
  await reloadAfter(page, 'may have been updated');
  await assertGraderWorks(page, 'nowhere');
});

test('a reload replaces an old page that was stored during the upload of a release', async (t) => {
  const { host, site } = await openHost(t, PROFILE);
  host.read = (path) => (path === '/playground/index.html' ? readFrom(dist) : readNextRelease)(path);
  const { page } = await site.open('quiz/');
  await waitForOfflineCopy(page);

  host.read = readNextRelease;
  await page.goto(`${site.url}playground/`);
  await reloadAfter(page, 'could not be downloaded');
  await page.locator('.node').first().waitFor();
  await waitForOfflineCopy(page);
  await page.reload();
  assert.match(await page.content(), /_astro\/next\//);
});

test('pages load from the host when the cache cannot be read', async (t) => {
  const { site } = await openHost(t, PROFILE);
  const { page } = await site.open('quiz/');
  await waitForOfflineCopy(page);
  await site.context.serviceWorkers()[0]!.evaluate(() => {
    const fail = () => Promise.reject(new Error('damaged storage'));
    Object.assign(caches, { open: fail, match: fail });
  });
  await page.goto(`${site.url}playground/`);
  await page.locator('.node').first().waitFor();
});
