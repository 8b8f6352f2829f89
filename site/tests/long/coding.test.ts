// The slow tests of the lab pages, such as running out of memory, grading a service's skeleton, reloading during a
// compilation, and working offline.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import type { Page } from 'playwright-core';
import { captureDownload, openSite, type Site, serveSite } from '../browser/browser.ts';
import {
  dropModule,
  importFiles,
  openCoding,
  openFile,
  readFolder,
  root,
  runTests,
  waitForCompiler,
  withPlantedBug,
} from '../browser/coding.ts';
import { openWarmSite } from '../browser/warm.ts';
import { Cli } from '../unit/graders.ts';

const correct = readFolder(`${root}grader/testdata/correct`);
const cli = new Cli();
let site: Site;
let page: Page;
let errors: string[];
before(async () => {
  site = await openWarmSite();
  ({ page, errors } = await openCoding(site, 'code/election/', correct));
  await waitForCompiler(page);
});
after(async () => {
  await site?.close();
  cli.close();
});

async function selectTest(test: string): Promise<void> {
  await page.locator('.runbar select.what').selectOption(test);
}

test('a memory bomb ends, and the page goes on', async () => {
  const make = correct['raft/raft.go']!;
  const start = make.indexOf('{\n', make.indexOf('\nfunc Make(')) + 2;
  await importFiles(page, {
    ...correct,
    'raft/raft.go': `${make.slice(0, start)}\tvar x [][]byte\n\tfor {\n\t\tx = append(x, make([]byte, 1<<20))\n\t}\n${make.slice(start)}`,
  });
  await selectTest('election/initial');
  assert.match(await runTests(page), /FAILED/);
  assert.match(await page.locator('.failure').first().innerText(), /Memory/i);
});

test('the player opens a run in which both copies of a duplicated message were lost', async () => {
  const dir = cli.folder(withPlantedBug(correct, 'election-quorum-too-small').files);
  cli.build(dir);
  await selectTest('election/bad_network');
  assert.match(await dropModule(page, `${dir}/server.wasm`), /FAILED/);
  await page.locator('[data-test="election/bad_network"] .node').first().waitFor();
  // Svelte logs an "each_key" error if two items of a list, such as the copies of a message, have the same key.
  assert.deepEqual(
    errors.filter((e) => /each_key/.test(e)),
    [],
  );
});

test('after a panic, the editor is at its line, and the step before it has the variables', async () => {
  await importFiles(page, withPlantedBug(correct, 'short-log-panics').files);
  await selectTest('agreement/backup');
  assert.match(await runTests(page), /FAILED/);
  const line = (await page.locator('.failure .panics').first().getAttribute('data-place'))!.split(':')[1];
  await page.locator('.cm-lineNumbers .cm-activeLineGutter', { hasText: line! }).waitFor();

  const server = Number(
    await page.locator('[data-test="agreement/backup"] .node:has(.fault)').getAttribute('data-node'),
  );
  await page.getByRole('button', { name: 'Details' }).click();
  await page.getByLabel(/Show all \d+ variables/).check();
  for (let n = 0; n < 2; n++) await page.locator('.raftlab-player').press('Shift+ArrowLeft');
  await page
    .locator('.servers tr', { hasText: 'commitIndex' })
    .locator('td')
    .nth(server)
    .getByRole('button')
    .waitFor();
});

test('a reload during a compilation loses nothing', async () => {
  await importFiles(page, { ...correct, 'raft/x.go': 'package raft\n\nvar kept = 1\n\nvar _ = kept\n' });
  await page.getByRole('button', { name: 'Run', exact: true }).click();
  await page.reload();
  await openFile(page, 'raft/x.go');
  await page.locator('.cm-line', { hasText: 'var kept = 1' }).waitFor();
  await waitForCompiler(page);
});

test('on the reference Raft the skeleton of a service fails and the correct one passes', async () => {
  const own = await openSite({ serviceWorkers: 'block' });
  try {
    const { page: p, errors: wrong } = await openCoding(own, 'code/service/', {
      'raft/raft.go': 'package raft\n\n// nothing yet\n',
    });

    // The learner's Raft is empty, so the service compiles only with the reference Raft.
    await p.locator('select.raft').selectOption('reference');
    await p.locator('.problems', { hasText: 'No errors' }).waitFor();
    assert.match(await runTests(p), /FAILED[\s\S]*on the reference Raft/);

    await importFiles(p, readFolder(`${root}grader/testdata/correct-kv`));
    await p.locator('.runbar select.what').selectOption('service/basic');
    assert.match(await runTests(p), /PASSED/);

    const { bytes } = await captureDownload(p, () =>
      p.getByRole('button', { name: 'Save the submission' }).click(),
    );
    const file = `${cli.folder({})}/submission.json`;
    writeFileSync(file, bytes);
    assert.match(cli.run('batch', 'verify', file), /every trace hash agrees/);
    assert.deepEqual(wrong, []);
  } finally {
    await own.close();
  }
});

test('after the first visit it works offline', async () => {
  const server = await serveSite({ quick: true });
  const cachedSite = await openSite({}, server.url);
  try {
    const { page: p } = await openCoding(cachedSite, 'code/election/', correct);

    await waitForCompiler(p);
    await p.waitForFunction(() => navigator.serviceWorker.controller);

    server.close();
    await cachedSite.context.setOffline(true);
    await p.reload();
    await waitForCompiler(p);
    await p.locator('.runbar select.what').selectOption('election/initial');
    assert.match(await runTests(p), /PASSED/);
  } finally {
    await cachedSite.close();
    server.close();
  }
});
