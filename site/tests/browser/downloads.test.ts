// Breaks each kind of download on each kind of page. The page must say so, and a retry must work.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { cases } from '../cases.ts';
import { findAxeViolations } from './accessibility.ts';
import { TIMEOUT_MS } from './browser.ts';
import { diagnose } from './clinic.ts';
import { COMPILER, openCoding, readFolder, root, runTests, TOOLCHAIN } from './coding.ts';
import { type Fault, openHost } from './host.ts';
import { PHONE } from './pages.ts';
import { exercisePage, STEP_1 } from './steps.ts';

const CASE = '01-no-patience';
const PROFILE = { serviceWorkers: 'block', reducedMotion: 'reduce' } as const;
const notice = (page: Page, hasText: string | RegExp) => page.locator('#page-notice', { hasText });

async function reloadAfter(page: Page, text: string): Promise<void> {
  await Promise.all([page.waitForEvent('load'), notice(page, text).getByText('Reload').click()]);
}

/**
 * Advances the page's fake clock until `element` is visible. It takes one second at a time, so that the downloads that
 * don't stall can make progress in between.
 */
async function skipTimeUntil(element: Locator): Promise<void> {
  const deadline = Date.now() + TIMEOUT_MS;
  while (!(await element.isVisible())) {
    assert.ok(Date.now() < deadline, `expected ${element} to appear`);
    await element.page().clock.fastForward(1000);
  }
}

const EVERY_PAGE = [/middleware.*\.css$/, /Header.*\.js$/, /\/client\..*\.js$/];
const SIMULATOR = [/cluster\.wasm$/, /\/worker.*\.js$/];
/** Each kind of page, an element that shows that it works, and the downloads that always break off there. */
const PAGES: [path: string, ready: string, downloads: [RegExp, ...RegExp[]]][] = [
  ['', '.hero [data-live]', [/Hero.*\.js$/, ...SIMULATOR]],
  [
    'lessons/06-terms-and-elections/',
    '[data-cluster=on]',
    [/InteractivePlayer.*\.js$/, /\/cluster\..*\.js$/, ...SIMULATOR],
  ],
  ['lessons/short/#log', '[data-cluster=on]', [/ArticleFigure.*\.js$/]],
  ['playground/', '.raftlab-player .node', [/Playground.*\.js$/, ...SIMULATOR]],
  ['steps/', '.recorded-stage .node', [/\/Player.*\.js$/, /\.run$/]],
  ['code/election/', '.cm-content', [/LabPage.*\.js$/, ...EVERY_PAGE]],
  [`clinic/${CASE}/`, '.raftlab-player .node', [/CasePage.*\.js$/, /\.run$/]],
  ['run/', 'label.open', [/SharedRunPage.*\.js$/]],
  ['quiz/', 'astro-island:not([ssr])', [/Quiz.*\.js$/]],
];

for (const [path, ready, downloads] of PAGES) {
  test(`/${path} offers a reload when a download breaks off`, async (t) => {
    const { host, site } = await openHost(t, PROFILE);
    for (const file of cases(downloads, EVERY_PAGE)) {
      await t.test(file.source, async (t) => {
        const page = await site.context.newPage();
        t.after(() => page.close());
        host.faults = [
          [file, 'cut'],
          [TOOLCHAIN, 'silent'],
        ];
        await page.goto(site.url + path, { waitUntil: 'commit' });
        await notice(page, 'could not be downloaded').waitFor();
        assert.doesNotMatch(
          await page.innerText('html'),
          /does not run WebAssembly|TypeError|Failed to fetch/,
        );

        host.faults.shift();
        await reloadAfter(page, 'could not be downloaded');
        await page.locator(ready).first().waitFor({ state: 'attached' });
        assert.equal(await notice(page, 'could not').count(), 0);
      });
    }
  });
}

test('the home page offers a reload when its example breaks off', async (t) => {
  const { host, site } = await openHost(t, PROFILE);
  host.faults = [[/\.run$/, 'cut']];
  const { page } = await site.open('');
  await page.locator('.example-replay').scrollIntoViewIfNeeded();
  await notice(page, 'could not be downloaded').waitFor();
});

/** The toolchain's downloads in the order in which a page reports their failures. */
const TOOL_FAULTS: [file: string, Fault][] = [
  ['sizes.json', 'portal'],
  ['grader.wasm', 'cut'],
  ['export.pack', 'portal'],
  ['manifest.json', 'cut'],
  ['link.wasm', 'portal'],
  ['kit.pack', 'cut'],
  ['compiler-worker', 'cut'],
];

for (const path of cases(['steps/'], ['code/election/'])) {
  test(`/${path} retries each file of the toolchain, and keeps the others`, async (t) => {
    const { host, site } = await openHost(t, PROFILE);
    host.faults = TOOL_FAULTS.map(([file, fault]) => [new RegExp(file), fault]);
    const { page } = await site.open(path);
    for (const [file] of TOOL_FAULTS) {
      const error = page.locator('.told', { hasText: new RegExp(`${file}\\S* could not be downloaded`) });
      await error.waitFor();
      host.faults.shift();
      await error.getByText('Try again').click();
    }

    await page.locator('.runbar .main').click();
    await page.locator('.failed, .verdict').first().waitFor();
    assert.equal(await page.getByText('could not be downloaded').count(), 0);
    assert.equal(host.requests.filter((r) => r.path.endsWith('compile.wasm')).length, 1);
  });
}

test('the grader starts after its script broke off', async (t) => {
  const { host, site } = await openHost(t, PROFILE);
  host.faults = [
    [/grader-worker/, 'cut'],
    [COMPILER, 'silent'],
  ];
  const { page } = await site.open('steps/');
  await exercisePage(page).write('nowhere()');
  const error = page.locator('.told', { hasText: 'grader-worker.js could not be downloaded' });
  await error.waitFor();
  host.faults.shift();
  await error.getByText('Try again').click();
  await page.locator('.write .list', { hasText: 'nowhere' }).waitFor();
});

test('the search offers a reload when a download breaks off', async (t) => {
  const { host, site } = await openHost(t, PROFILE);
  await t.test('the interface', async (t) => {
    host.faults = [[/ui-core/, 'cut']];
    const { page } = await site.open('code/');
    t.after(() => page.close());
    await page.click('[data-open-modal]');
    await notice(page, 'could not be downloaded').waitFor();

    host.faults = [];
    await reloadAfter(page, 'could not be downloaded');
    await page.click('[data-open-modal]');
    await page.waitForSelector('dialog input:focus');
  });

  for (const file of [/pagefind\.js/, /pagefind-entry/, /pf_meta/, /wasm\.en/, /pf_index/, /pf_fragment/]) {
    await t.test(file.source, async (t) => {
      host.faults = [[file, 'cut']];
      const { page } = await site.open('code/');
      t.after(() => page.close());
      const search = async (): Promise<void> => {
        await page.click('[data-open-modal]');
        await page.fill('dialog input', 'nextIndex');
      };
      await search();
      await notice(page, 'could not be downloaded').waitFor();

      host.faults = [];
      await reloadAfter(page, 'could not be downloaded');
      await search();
      await page.locator('dialog a[href*="#"]').first().waitFor();
      assert.equal(await notice(page, 'could not').count(), 0);
    });
  }
});

test('the editor works without Go’s documentation, and a reload fetches it', async (t) => {
  const { host, site } = await openHost(t, PROFILE);
  host.faults = [
    [/docs\.json/, 'cut'],
    [COMPILER, 'silent'],
  ];
  const { page } = await site.open('steps/');
  await exercisePage(page).write('nowhere()');
  await page.locator('.write .list', { hasText: 'nowhere' }).waitFor();
  await page.keyboard.press('Control+Space'); // the first query starts the download
  await notice(page, 'could not be downloaded').waitFor();

  host.faults.shift();
  const docs = page.waitForResponse(/docs\.json/);
  await reloadAfter(page, 'could not be downloaded');
  await page.locator('.write .list', { hasText: 'nowhere' }).waitFor();
  await page.locator('.cm-content').press('Control+Space');
  await (await docs).finished();
  await page.keyboard.press('Escape');
  await exercisePage(page).write('time.Slee');
  await page.keyboard.press('Control+Space');
  await page.locator('.cm-completionInfo', { hasText: 'pauses' }).waitFor();
});

test('the next run retries the pack with the rarely used packages', async (t) => {
  const { host, site } = await openHost(t, PROFILE);
  host.faults = [[/more\.pack/, 'cut']];
  const { page } = await openCoding(site, 'code/election/', {
    ...readFolder(`${root}grader/testdata/correct`),
    'raft/ring.go': 'package raft\n\nimport "container/ring"\n\nvar _ = ring.New\n',
  });
  await page
    .locator('.told', { hasText: 'more.pack could not be downloaded' })
    .getByText('Try again')
    .waitFor();
  await page.locator('.runbar select.what').selectOption('election/initial');
  assert.match(await runTests(page), /more\.pack could not be downloaded/);
  assert.equal(await page.getByText('could not be downloaded').count(), 1);

  host.faults = [];
  assert.match(await runTests(page), /PASSED/);
  assert.equal(await page.getByText('could not be downloaded').count(), 0);
});

test('/run/ retries the grader, which decodes the messages', async (t) => {
  const { host, site } = await openHost(t, PROFILE);
  const files = ['grader.wasm', 'grader-worker'];
  host.faults = files.map((file) => [new RegExp(file), 'cut']);
  const { links } = JSON.parse(readFileSync(`${root}site/tests/released/b13967f.json`, 'utf8'));
  const { page } = await site.open(links.run);
  const decode = page.getByRole('button', { name: 'Show the contents of messages' });
  for (const file of files) {
    await decode.click();
    await page.locator('.notice', { hasText: new RegExp(`${file}\\S* could not be downloaded`) }).waitFor();
    assert.equal(await page.getByText('could not be downloaded').count(), 1);
    host.faults.shift();
  }

  await decode.click();
  await page
    .getByText(/\{Term: \d+/)
    .first()
    .waitFor();
  assert.equal(await page.getByText('could not be downloaded').count(), 0);
});

test('a copied link survives a failed download', async (t) => {
  const { host, site } = await openHost(t, {
    ...PROFILE,
    permissions: ['clipboard-read', 'clipboard-write'],
  });
  const { page } = await site.open('playground/');
  await page.getByText('Copy link').click();
  await page.getByText('The link is in the clipboard').waitFor();
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), page.url());

  host.faults = [[/cluster\.wasm/, 'cut']];
  await page.reload();
  await page.getByText('cluster.wasm could not be downloaded').waitFor();
  host.faults = [];
  await reloadAfter(page, 'could not be downloaded');
  await page.getByText('This run came from a link').waitFor();

  host.faults = [[/share\.json/, 'cut']];
  const short = await site.open(`playground/#s1.r${'A'.repeat(20)}`);
  await short.page.getByText('Reload the page to try again').waitFor();
  assert.match(short.page.url(), /#s1\./);
});

for (const [path, file] of [
  ['steps/', /grader\.wasm/],
  ['playground/', /cluster\.wasm/],
] as const) {
  test(`/${path} counts half of a module, and offers a reload when the download stalls`, async (t) => {
    const { host, site } = await openHost(t, PROFILE);
    host.faults = [[file, 'half']];
    await site.context.clock.install();
    const { page } = await site.open(path);
    await page.waitForFunction(() => {
      const [, done, total] = /([\d.]+) MB of ([\d.]+) MB/.exec(document.body.innerText) ?? [];
      return Math.abs(Number(done) / Number(total) - 0.5) < 0.1;
    });
    await skipTimeUntil(notice(page, 'longer than usual').getByText('Reload'));
  });
}

test('a page whose script stalls is not blank, and its notice can be closed', async (t) => {
  const { host, site } = await openHost(t, { ...PROFILE, viewport: PHONE });
  host.faults = [[/\/Player.*\.js$/, 'silent']];
  await site.context.clock.install();
  const page = await site.context.newPage();
  await page.goto(`${site.url}zh/steps/`, { waitUntil: 'commit' });
  await page.getByText('正在加载').waitFor();
  await skipTimeUntil(notice(page, '加载时间比平时长'));
  assert.deepEqual(await findAxeViolations(page), []);
  await notice(page, '').getByLabel('关闭').click();
  assert.equal(await notice(page, '').count(), 0);
});

test('a page whose HTML breaks off offers a reload', async (t) => {
  const { host, site } = await openHost(t, PROFILE);
  host.faults = [[/\.html$/, 'cut']];
  await site.context.clock.install();
  const page = await site.context.newPage();
  await page.goto(`${site.url}playground/`, { waitUntil: 'commit' });
  host.faults = [];
  await skipTimeUntil(notice(page, 'Reload'));
  await reloadAfter(page, 'Reload');
  await page.locator('.node').first().waitFor();
});

test('the clinic’s editor recovers from a broken script and a broken compiler', async (t) => {
  const { host, site } = await openHost(t, PROFILE);
  host.faults = [[/link\.wasm/, 'cut']];
  const { page } = await diagnose(site, 'en', CASE);
  const error = page.locator('.told', { hasText: 'link.wasm could not be downloaded' });
  await error.waitFor();

  host.faults = [[/RepairedRun.*\.js$/, 'cut']];
  await error.getByText('Try again').click();
  await page.locator('.runbar .main').click();
  await reloadAfter(page, 'could not be downloaded');
  await page.locator('[data-rule]').waitFor();
});

test('an old browser is told which version it needs', async (t) => {
  const { site } = await openHost(t, PROFILE);
  await site.context.addInitScript('delete globalThis.DecompressionStream');
  await notice((await site.open('steps/')).page, 'Safari 16.4').waitFor();
});

test('the first verdict takes at most 70 requests and 30 MB on a host that has only gzip', async (t) => {
  const { host, site } = await openHost(t, {});
  host.gzip = true;
  const { page } = await site.open('steps/');
  const steps = exercisePage(page);
  await steps.write(STEP_1);
  await steps.press('Check');
  await page.locator('.passed').waitFor();

  const megabytes = host.requests.reduce((sum, r) => sum + r.bytes, 0) / 1e6;
  const figures = `${host.requests.length} requests, ${megabytes.toFixed(2)} MB`;
  t.diagnostic(figures);
  assert.ok(host.requests.length <= 70 && megabytes <= 30, figures);
});
