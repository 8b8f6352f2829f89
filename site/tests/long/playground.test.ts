// Tests the playground's error messages for bad share links and missing WebAssembly.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ENGINE_VERSION, encodeLink } from '../../src/cluster/share.ts';
import { openSite, type Site } from '../browser/browser.ts';
import { hash, openLink, script, startLink } from '../browser/playground.ts';

let site: Site;
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
});
after(async () => {
  await site?.close();
});

test('a damaged or incompatible link shows a notice, and a cluster still opens', async () => {
  const links: [string, string][] = [
    ['r1.1.0123456789abcdef.AAAA', 'damaged'],
    ['r9.what', 'newer version'],
    [await encodeLink({ engine: ENGINE_VERSION, hash, script: 'nonsense' }), 'damaged'],
    [
      await encodeLink({ engine: ENGINE_VERSION, hash, script: script.replace('cluster 1', 'cluster 2') }),
      'damaged',
    ],
    [await encodeLink({ engine: ENGINE_VERSION, hash, script: `${script}at 5 crash S9\n` }), 'damaged'],
    [startLink, 'replays exactly'],
    [await encodeLink({ engine: '0', hash, script }), 'another version'],
    [
      await encodeLink({ engine: ENGINE_VERSION, hash: '0123456789abcdef', script }),
      'differs from the one that was shared',
    ],
  ];
  const { page, errors } = await site.open('playground/');
  for (const [link, text] of links) {
    await openLink(page, link);
    await page.waitForSelector(`.notice:has-text("${text}")`);
  }
  assert.deepEqual(errors, []);
  await page.close();
});

test('without WebAssembly the page says so', async () => {
  const bare = await site.context.newPage();
  await bare.addInitScript('delete globalThis.WebAssembly');
  await bare.goto(`${site.url}playground/`);
  await bare.waitForSelector('[role=alert]:has-text("WebAssembly")');
  await bare.close();
});

test('without the wasm file the page says what is missing', async () => {
  const page = await site.context.newPage();
  await page.route('**/cluster.wasm', (r) => r.fulfill({ status: 404, body: 'gone' }));
  await page.goto(`${site.url}zh/playground/`);
  await page.waitForSelector('[role=alert]:has-text("cluster.wasm")');
  await page.close();
});
