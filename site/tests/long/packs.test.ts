// The compiler downloads Go packages in archives called packs. Cloudflare doesn't compress them, so this test checks
// that the website loads their gzipped copies.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startEdge } from '../../scripts/edge.mjs';
import { openSite } from '../browser/browser.ts';
import { openCoding, readFolder, root, runTests, waitForCompiler } from '../browser/coding.ts';

test('a coding page loads only compressed packs, and works offline with them', async () => {
  const edge = await startEdge();
  const site = await openSite({}, edge.url);
  try {
    const packs: string[] = [];
    site.context.on('request', (r) => {
      const name = new URL(r.url()).pathname.split('/').at(-1)!;
      if (/\.(pack|part)/.test(name)) packs.push(name);
    });

    const { page } = await openCoding(site, 'code/election/', readFolder(`${root}grader/testdata/correct`));
    await waitForCompiler(page);
    await page.waitForFunction(() => navigator.serviceWorker.controller);

    await site.context.setOffline(true);
    await page.reload();
    await waitForCompiler(page);
    await page.locator('.runbar select.what').selectOption('election/initial');
    assert.match(await runTests(page), /PASSED/);
    assert.ok(packs.length >= 6, packs.join());
    assert.deepEqual(
      packs.filter((name) => !name.endsWith('.gz')),
      [],
    );
  } finally {
    await site.close();
    await edge.close();
  }
});
