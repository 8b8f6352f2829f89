// Tests short links end to end, with the Cloudflare Worker that stores the runs. A link made in one browser profile
// must open the same run in another.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { startEdge } from '../../scripts/edge.mjs';
import { parseRun } from '../../src/cluster/short.ts';
import { decodeTrace } from '../../src/player/trace.ts';
import { openSite, type Site } from '../browser/browser.ts';
import { COMPILER, dropModule, readFolder, root, stallRequests, withPlantedBug } from '../browser/coding.ts';
import { selectServer } from '../browser/playground.ts';
import { runNative } from '../unit/engine.ts';
import { Cli } from '../unit/graders.ts';

let edge: Awaited<ReturnType<typeof startEdge>>;
const openSites: Site[] = [];
before(async () => {
  edge = await startEdge();
});
after(async () => {
  for (const s of openSites) await s.close();
  await edge?.close();
});

async function openProfile(locale = 'en', serviceWorkers: 'allow' | 'block' = 'block'): Promise<Site> {
  const s = await openSite({ locale, serviceWorkers }, edge.url);
  openSites.push(s);
  return s;
}

test('a playground link opens the same run in another browser profile', async () => {
  // Allow the service worker, to check that it doesn't intercept the Cloudflare Worker's routes.
  const maker = await openProfile('en', 'allow');
  const { page, errors } = await maker.open('playground/');
  await page.waitForSelector('.raftlab-player');
  await page.waitForSelector('.node.leader');
  await selectServer(page, Number(await page.getAttribute('.node.leader', 'data-node')));
  await page.getByRole('button', { name: 'Propose' }).click();
  await page.getByRole('button', { name: 'Crash', exact: true }).click();
  await page.waitForSelector('.node.down');

  await page.getByRole('button', { name: 'Copy link' }).click();
  const link = (await page.getAttribute('a.short', 'href'))!;
  assert.match(link, /\/s\/r[\w-]{20}$/);
  const long = page.url();
  assert.match(long, /#r1\./, 'the address bar keeps the link that never expires');
  await page.getByRole('button', { name: 'Copy link' }).click();
  await page.waitForFunction((l) => document.querySelector<HTMLAnchorElement>('a.short')?.href === l, link);
  assert.deepEqual(errors, [], 'nothing breaks the policy');

  const kept = await (await fetch(`${edge.url}api/runs/${link.split('/').at(-1)!}`)).text();
  const shared = parseRun(kept);
  assert.equal(runNative(shared.script).hash, shared.hash, 'the hash of a native run');

  const other = await openProfile('zh-CN');
  for (const [path, lang] of [
    [link, 'zh/'],
    [long, ''],
  ] as const) {
    const opened = await other.context.newPage();
    const wrong: string[] = [];
    opened.on('console', (m) => {
      if (m.type() === 'error') wrong.push(m.text());
    });
    await opened.goto(path);
    await opened
      .waitForSelector(`.notice:has-text("${lang ? '完全重现' : 'replays exactly'}")`)
      .catch(async (e: unknown) => {
        throw new Error(
          `${opened.url()} says ${await opened.locator('.playground-place').innerText()} ${wrong.join(' ')}`,
          { cause: e },
        );
      });
    assert.ok(opened.url().includes(`${lang}playground/#`), opened.url());
    assert.equal(await opened.locator('.node.down').count(), 1);
    assert.deepEqual(wrong, []);
    await opened.close();
  }
});

test('a failing test, shared where it was graded, opens elsewhere as the same run', async () => {
  const { files } = withPlantedBug(readFolder(`${root}grader/testdata/correct`), 'vote-not-saved');
  const cli = new Cli();
  after(() => cli.close());
  const dir = cli.folder(files);
  // Compile with the grade command, so that the browser needs no compiler.
  cli.build(dir);

  const maker = await openProfile();
  await stallRequests(maker, COMPILER);
  const { page, errors } = await maker.open('code/election/');
  // Selecting a test also waits for the lab to load.
  await page.locator('.runbar select').selectOption('persistence/two_candidates');
  assert.match(await dropModule(page, `${dir}/server.wasm`), /FAILED/);
  await page.getByRole('button', { name: 'Share this run' }).click();
  await page.waitForSelector('a.short');
  const link = (await page.getAttribute('a.short', 'href'))!;
  assert.match(link, /\/s\/t[\w-]{20}$/);
  assert.deepEqual(errors, []);

  const kept = new Uint8Array(
    await (await fetch(`${edge.url}api/runs/${link.split('/').at(-1)!}`)).arrayBuffer(),
  );
  const { hash } = decodeTrace(kept);
  assert.ok(!Buffer.from(kept).includes('func (rf *Raft)'), 'the code is not shared');

  const other = await openProfile('zh-CN');
  const opened = await other.open(link.slice(edge.url.length));
  await opened.page.waitForSelector('.raftlab-player .node');
  assert.ok(opened.page.url().includes('/zh/run/#s1.t'), opened.page.url());
  assert.match(
    await opened.page.locator('.about').innerText(),
    new RegExp(`two_candidates.*哈希 ${hash.slice(0, 16)}`, 's'),
  );
  assert.match(await opened.page.locator('.raftlab-player').innerText(), /选举安全性/);
  // Servers are numbered from 0, as in the text of the report.
  await opened.page.locator('.node .name').nth(2).waitFor();
  assert.deepEqual((await opened.page.locator('.node .name').allTextContents()).sort(), ['S0', 'S1', 'S2']);
  assert.deepEqual(opened.errors, []);
});

test('an expired or damaged short link shows a notice', async () => {
  const site = await openProfile();
  const { page } = await site.open(`s/r${'A'.repeat(20)}`);
  await page.waitForSelector('.notice:has-text("has expired")');
  await page.waitForSelector('.raftlab-player');
  const trace = await site.open(`s/t${'A'.repeat(20)}`);
  await trace.page.waitForSelector('.notice:has-text("has expired")');
  const damaged = await site.open('s/rAAA');
  await damaged.page.waitForSelector('.notice:has-text("damaged")');
  await damaged.page.waitForSelector('.raftlab-player');
});
