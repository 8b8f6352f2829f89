// One page of each kind: accessible, without an error on the console, no wider than
// a phone, and light. tests/long has all pages, in both themes and widths.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { tooWide, violations } from './accessible.ts';
import { openSite, pageWeight, type Site } from './browser.ts';
import { alive, HEAVIEST, PHONE } from './pages.ts';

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
  ['quiz/', 'dark', 'phone'],
  ['clinic/03-two-of-five/', 'light', 'desktop'],
] as const) {
  test(`/${path}: accessible in the ${theme} theme on a ${device}; no error`, async () => {
    const { page, errors } = await site.open(path);
    await alive(page, path);
    await page.evaluate((t) => {
      document.documentElement.dataset['theme'] = t;
    }, theme);
    if (device === 'phone') await page.setViewportSize(PHONE);
    assert.deepEqual(await violations(page), []);
    await page.setViewportSize(PHONE);
    assert.equal(await tooWide(page), '');
    assert.deepEqual(errors, []);
    await page.close();
  });
}

test('an address without a page leads on', async () => {
  const { page } = await site.open('zh/nothing/');
  assert.equal(await page.getByRole('link', { name: '中文' }).getAttribute('href'), '/zh/');
  await page.locator('main').getByRole('link', { name: '课程' }).click();
  await page.waitForURL('**/zh/lessons/');
  await page.close();
});

test('a page without its wasm is light, and its text comes first', async () => {
  const { bytes, html } = await pageWeight('lessons/07-timeouts/');
  assert.ok(bytes < HEAVIEST, `${bytes} bytes`);
  // The text is in the page itself, whatever is loaded after it.
  assert.ok(html.includes('</h1>'));
});
