// Tests who gets the offline copy, and what works with it. releases.test.ts tests its updates.
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { test } from 'node:test';
import type { Page } from 'playwright-core';
import { dist, openSite, type Site, serveSite } from './browser.ts';
import { TOOLCHAIN } from './coding.ts';
import { openHost } from './host.ts';
import { waitForLanguages } from './offlineCopy.ts';
import { PHONE } from './pages.ts';
import { exercisePage } from './steps.ts';

/** A phone downloads no compiler, which these tests don't need. */
const PROFILE = { viewport: PHONE, hasTouch: true, isMobile: true, reducedMotion: 'reduce' } as const;

/** Opens a page, lets it be idle for long, and returns the URLs of the service workers that it has asked for. */
async function registrationsOf(site: Site, path: string): Promise<string[]> {
  const page = await site.context.newPage();
  await page.addInitScript(() => {
    const urls: string[] = [];
    Object.assign(globalThis, { urls });
    Object.assign(navigator.serviceWorker, {
      getRegistration: async () => undefined,
      register: async (url: URL) => urls.push(url.pathname + url.search),
    });
  });
  await page.goto(site.url + path);
  // A page that still waits for a download counts as idle after 20 silent seconds.
  await page.waitForLoadState('networkidle');
  await page.clock.runFor(35_000);
  const urls = await page.evaluate<string[]>('urls');
  await page.close();
  return [...new Set(urls)];
}

test('the pages for work install the offline copy in their language, and the others do not', async (t) => {
  const { host, site } = await openHost(t, PROFILE);
  host.faults = [[TOOLCHAIN, 'cut']];
  await site.context.clock.install();

  const reading = [
    '',
    'zh/',
    'lessons/',
    'lessons/short/',
    'code/',
    'clinic/',
    'manual/',
    'manual/teach/',
    'run/',
  ];
  for (const path of reading) assert.deepEqual(await registrationsOf(site, path), [], path);

  const work = [
    'lessons/03-majority/',
    'steps/',
    'code/election/',
    'clinic/01-no-patience/',
    'playground/',
    'checkout/',
    'quiz/',
    'review/',
  ];
  for (const path of work) assert.deepEqual(await registrationsOf(site, path), ['/sw.js?lang=en'], path);
  assert.deepEqual(await registrationsOf(site, 'zh/quiz/'), ['/sw.js?lang=zh']);
});

test('a browser that saves data gets no offline copy', async (t) => {
  const { site } = await openHost(t, PROFILE);
  await site.context.clock.install();
  await site.context.addInitScript(
    "Object.defineProperty(navigator.connection, 'saveData', { value: true })",
  );
  assert.deepEqual(await registrationsOf(site, 'quiz/'), []);
});

/** Returns the pages that the browser can fetch, such as "zh/quiz/". */
function findAvailable(page: Page, paths: string[]): Promise<string[]> {
  return page.evaluate(async (all) => {
    const responses = await Promise.allSettled(all.map((path) => fetch(`/${path}`)));
    return all.filter((_, i) => responses[i]!.status === 'fulfilled');
  }, paths);
}

const ALL_PAGES = globSync('**/index.html', { cwd: dist }).map((file) => file.replace('index.html', ''));

for (const { lang, folder, query, other, notice } of [
  { lang: 'en', folder: '', query: 'snapshot', other: '中文', notice: 'The Chinese pages are not stored' },
  { lang: 'zh', folder: 'zh/', query: '快照', other: 'English', notice: '英文页面尚未保存' },
] as const) {
  test(`after a coding page in ${lang}, the whole website works offline in that language`, async (t) => {
    const server = await serveSite({ quick: true });
    const site = await openSite(PROFILE, server.url);
    t.after(() => site.close().then(() => server.close()));
    const { page } = await site.open(`${folder}steps/`);
    await waitForLanguages(page, lang);
    server.close();
    await site.context.setOffline(true);

    const ownPages = ALL_PAGES.filter((path) => path.startsWith('zh/') === (lang === 'zh'));
    assert.deepEqual(await findAvailable(page, ALL_PAGES), ownPages);

    await page.reload();
    await exercisePage(page).write('nowhere()');
    await page.locator('.write .list', { hasText: 'nowhere' }).waitFor();

    await page.goto(`${site.url}${folder}manual/`);
    await page.click('[data-open-modal]');
    await page.fill('dialog input', query);
    await page.locator('dialog a[href*="#"]').first().waitFor();
    assert.equal(await page.locator('#page-notice').count(), 0);

    // The link to the other language comes back to the same place, and says why.
    await page.goto(`${site.url}${folder}lessons/03-majority/`);
    await page.locator('.scenes[data-ready] li a').nth(2).click();
    const place = page.url();
    await page.getByRole('link', { name: other }).click();
    await page.locator('#page-notice', { hasText: notice }).waitFor();
    await page.waitForSelector('[data-cluster=on]', { state: 'attached' });
    assert.equal(page.url(), place);
  });
}

test('work in the other language adds it to the copy, and announces no new version', async (t) => {
  const server = await serveSite({ quick: true });
  const site = await openSite(PROFILE, server.url);
  t.after(() => site.close().then(() => server.close()));
  const { page: english } = await site.open('quiz/');
  await waitForLanguages(english, 'en');

  const { page: chinese } = await site.open('zh/quiz/');
  for (const page of [english, chinese]) {
    await waitForLanguages(page, 'en', 'zh');
    assert.equal(await page.locator('#page-notice').count(), 0);
  }
  server.close();
  await site.context.setOffline(true);
  assert.deepEqual(await findAvailable(english, ALL_PAGES), ALL_PAGES);
});
