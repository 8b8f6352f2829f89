// Checks one page of each kind for accessibility, console errors and overflow on a phone, and tests page size, links
// and search. tests/long/pages.test.ts checks more pages, each in both themes and widths.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import { REPOSITORY } from '../../src/base/project.ts';
import { findAxeViolations, findOverflow } from './accessibility.ts';
import { openSite, pageWeight, type Site } from './browser.ts';
import { MAX_PAGE_BYTES, PHONE, waitForHydration } from './pages.ts';

let site: Site;
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
});
after(async () => {
  await site?.close();
});

for (const [path, theme, device] of [
  ['', 'light', 'desktop'],
  ['zh/', 'dark', 'phone'],
  ['zh/playground/', 'dark', 'phone'],
  ['code/', 'dark', 'desktop'],
  ['zh/lessons/', 'light', 'phone'],
  ['lessons/03-majority/', 'dark', 'phone'],
  ['zh/clinic/', 'dark', 'phone'],
  ['manual/debugging/', 'light', 'desktop'],
  ['zh/manual/shardkv/', 'dark', 'phone'],
  ['quiz/', 'dark', 'phone'],
  ['clinic/03-two-of-five/', 'light', 'desktop'],
] as const) {
  test(`/${path}: accessible in the ${theme} theme on a ${device}; no error`, async () => {
    const { page, errors } = await site.open(path);
    await waitForHydration(page, path);
    await page.evaluate((t) => {
      document.documentElement.dataset['theme'] = t;
    }, theme);
    if (device === 'phone') await page.setViewportSize(PHONE);
    assert.deepEqual(await findAxeViolations(page), []);
    await page.setViewportSize(PHONE);
    assert.equal(await findOverflow(page), '');
    assert.deepEqual(errors, []);
    await page.close();
  });
}

test('the 404 page links to the rest of the website', async () => {
  const { page } = await site.open('zh/nothing/');
  assert.equal(await page.getByRole('link', { name: '中文' }).getAttribute('href'), '/zh/');
  await page.locator('main').getByRole('link', { name: '学习' }).click();
  await page.waitForURL('**/zh/lessons/');
  await page.close();
});

test('a page fits its size budget, and its text is in the HTML', async () => {
  const { bytes, html } = await pageWeight('lessons/07-timeouts/');
  assert.ok(bytes < MAX_PAGE_BYTES, `${bytes} bytes`);
  // The text must be in the HTML, so that it is readable before any script loads.
  assert.ok(html.includes('</h1>'));
});

test('the link to the other language keeps the place', async () => {
  const { page } = await site.open('lessons/03-majority/');
  await page.locator('.scenes[data-ready] li a').nth(2).click();
  const hash = await page.evaluate(() => location.hash);
  await page.getByRole('link', { name: '中文' }).click();
  await page.waitForURL(`**/zh/lessons/03-majority/${hash}`);
  await page.waitForSelector('.scenes li:nth-child(3) .open');
  await page.close();
});

test('the footer links to the repository, and the preview image exists', async () => {
  const root = new URL('../../../', import.meta.url);
  const module = /^module (.+)/.exec(readFileSync(new URL('go.mod', root), 'utf8'))![1];
  assert.equal(REPOSITORY, `https://${module}`);

  for (const path of ['', 'zh/lessons/', 'clinic/']) {
    const { page } = await site.open(path);
    await page.waitForSelector(`footer a[href="${REPOSITORY}"]`);

    const image = new URL((await page.getAttribute('meta[property="og:image"]', 'content'))!, site.url);
    const response = await fetch(new URL(image.pathname, site.url));
    assert.equal(response.headers.get('content-type'), 'image/jpeg');
    await page.close();
  }
});

test('a search for nextIndex leads to the page that explains it', async () => {
  for (const path of ['code/', 'zh/code/']) {
    const { page } = await site.open(path);
    await page.click('[data-open-modal]');
    await page.fill('dialog input:focus', 'nextIndex');
    await page.locator('dialog', { hasText: path === 'code/' ? /\d results? for/ : /\d 条结果/ }).waitFor();
    await page.locator('dialog a[href*="lessons/"][href*="#"]').first().click();
    await page.locator('.lesson-scene.open', { hasText: 'nextIndex' }).waitFor({ state: 'attached' });
    await page.close();
  }
});

test('a search for shardkv leads to its handout, and the handout to the lab', async () => {
  for (const lang of ['', 'zh/']) {
    const { page } = await site.open(`${lang}manual/`);
    await page.click('[data-open-modal]');
    await page.fill('dialog input', 'shardkv');
    await page.locator(`dialog a[href="/${lang}manual/shardkv/"]`).first().click();
    await page.waitForSelector(`.manual a[href="/${lang}code/shards/"]`);
    await page.close();
  }
});

test('a search finds the article’s sections and the steps', async () => {
  for (const [lang, word, target] of [
    ['', 'Byzantine', 'lessons/short/#summary-heading'],
    ['zh/', '拜占庭', 'lessons/short/#summary-heading'],
    ['', 'Track each follower', 'steps/#confirm'],
    ['zh/', '成为候选人', 'steps/#candidate'],
  ] as const) {
    const { page } = await site.open(`${lang}manual/`);
    await page.click('[data-open-modal]');
    await page.fill('dialog input', word);
    await page.locator(`dialog a[href="/${lang}${target}"]`).waitFor();
    await page.close();
  }
});

test('a search finds the words that Chinese students use', async () => {
  for (const [word, target] of [
    ['一致性算法', 'lessons/short/'],
    ['复现', 'manual/debugging/'],
    ['幂等', 'manual/kv/'],
    ['镜像', 'manual/install/'],
  ] as const) {
    const { page } = await site.open('zh/manual/');
    await page.click('[data-open-modal]');
    await page.fill('dialog input', word);
    await page.locator(`dialog a[href="/zh/${target}"]`).first().waitFor();
    await page.close();
  }
});

test('a search finds the guides for teachers', async () => {
  for (const [lang, word, name] of [
    ['', 'lecture', 'lectures'],
    ['', 'plagiarism', 'copied-work'],
    ['', 'Gradescope', 'ci'],
    ['zh/', '抄袭', 'teach'],
  ] as const) {
    const { page } = await site.open(`${lang}manual/`);
    await page.click('[data-open-modal]');
    await page.fill('dialog input', word);
    await page.locator(`dialog a[href="/${lang}manual/${name}/"]`).first().waitFor();
    await page.close();
  }
});

test('the manual’s Copy button copies only the commands of a terminal session', async (t) => {
  const reader = await openSite({
    serviceWorkers: 'block',
    permissions: ['clipboard-read', 'clipboard-write'],
  });
  t.after(() => reader.close());
  const { page } = await reader.open('zh/manual/getting-started/');
  const block = page.locator('.expressive-code', { hasText: '$ cd mylab' });
  await block.getByRole('button', { name: '复制到剪贴板' }).click();
  await block.getByText('已复制！').waitFor();
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), 'cd mylab\ngrade election/initial');
});
