// Checks the lessons and the other main pages for accessibility, console errors and overflow, in both languages, both
// themes and two widths.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { lessonNames } from '../../src/lesson/names.mjs';
import { findAxeViolations, findOverflow } from '../browser/accessibility.ts';
import { openSite, pageWeight, type Site, serveSite } from '../browser/browser.ts';
import { MAX_PAGE_BYTES, PHONE, waitForHydration } from '../browser/pages.ts';
import { cases } from '../cases.ts';

const paths = [
  '',
  'playground/',
  'code/',
  'code/lock/',
  'lessons/',
  'clinic/',
  'manual/',
  'manual/raft/',
  'manual/mit-tests/',
  'quiz/',
  'review/',
  'clinic/07-everybody-or-nobody/',
  ...lessonNames().map((n: string) => `lessons/${n}/`),
].flatMap((p) => [p, `zh/${p}`]);

let site: Site;
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
});
after(async () => {
  await site?.close();
});

for (const path of cases(['code/lock/', 'review/', 'zh/lessons/10-divergence/'], paths)) {
  test(`/${path}: accessible in light and dark, on a desktop and a phone; no error`, async () => {
    const { page, errors } = await site.open(path);
    await waitForHydration(page, path);
    assert.deepEqual(await findAxeViolations(page), [], 'desktop, light');

    await page.evaluate(() => {
      document.documentElement.dataset['theme'] = 'dark';
    });
    assert.deepEqual(await findAxeViolations(page, { rules: ['color-contrast'] }), [], 'desktop, dark');

    await page.setViewportSize(PHONE);
    assert.deepEqual(
      await findAxeViolations(page, {
        rules: ['scrollable-region-focusable', 'target-size', 'color-contrast'],
      }),
      [],
      'phone, dark',
    );
    assert.equal(await findOverflow(page), '');
    assert.deepEqual(errors, []);
    await page.close();
  });
}

test('pages without their wasm fit the size budget', async (t) => {
  // The shared server compresses less, to save time.
  const server = await serveSite();
  t.after(() => server.close());
  for (const path of ['playground/', 'zh/lessons/10-divergence/', 'clinic/07-everybody-or-nobody/']) {
    const { bytes, files } = await pageWeight(path, server.url);
    console.log(`${path}: ${bytes} bytes without wasm, in ${files} files`);
    assert.ok(bytes < MAX_PAGE_BYTES, `${path}: ${bytes} bytes`);
  }
});
