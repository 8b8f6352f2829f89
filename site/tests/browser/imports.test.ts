// Tests what each page shows and stores if an imported file is not UTF-8. tests/unit/imports.test.ts has all cases.
import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import { after, type TestContext, test } from 'node:test';
import type { Page } from 'playwright-core';
import { GBK_COMMENT, zipOf } from '../archives.ts';
import { Cli } from '../unit/graders.ts';
import { findOverflow } from './accessibility.ts';
import { drop, runPart } from './checkout.ts';
import { readFolder, readTxtar, root, waitForSave } from './coding.ts';
import { downloadFiles } from './learner.ts';
import { PHONE } from './pages.ts';
import { exercisePage } from './steps.ts';
import { openWarmSite } from './warm.ts';

const CORRECT = readFolder(`${root}grader/testdata/correct`);
const cli = new Cli();
after(() => cli.close());

async function openPage(t: TestContext, path: string): Promise<Page> {
  const site = await openWarmSite({ reducedMotion: 'reduce', viewport: PHONE });
  t.after(() => site.close());
  return (await site.open(path)).page;
}

const inGbk = (text: string): Buffer => Buffer.concat([Buffer.from(text), GBK_COMMENT]);

/** Returns a zip of the correct Raft, in which the file with this path ends with a comment in GBK. */
function zipWithGbk(path: string): Buffer {
  const files = Object.entries({ [path]: 'package raft\n', ...CORRECT });
  return zipOf(
    files.map(([name, text]) => ({ name, body: name === path ? inGbk(text) : Buffer.from(text) })),
  );
}

async function pick(page: Page, name: string, buffer: Buffer, notice: RegExp): Promise<void> {
  await page
    .locator('input[type=file]')
    .setInputFiles({ name, mimeType: 'application/octet-stream', buffer });
  await page.locator('.told', { hasText: notice }).waitFor();
  assert.equal(await findOverflow(page), '');
}

test('a lab page refuses a compiled file in GBK, and leaves out a test', async (t) => {
  const page = await openPage(t, 'zh/code/election/');
  await waitForSave(page);
  const version = () => page.locator('[data-version]').getAttribute('data-version');
  const before = await version();

  await pick(
    page,
    'raft.zip',
    zipWithGbk('raft/election.go'),
    /raft\/election\.go:\d+: 文件不是 UTF-8 编码.*iconv -f gbk/,
  );
  await pick(
    page,
    'more.go',
    Buffer.from('\uFEFFpackage raft\n', 'utf16le'),
    /raft\/more\.go:1: .*iconv -f utf-16/,
  );
  assert.equal(await version(), before);

  await pick(page, 'raft.zip', zipWithGbk('raft/own_test.go'), /没有导入：raft\/own_test\.go/);
  await waitForSave(page);
  await page.goto(page.url().replace('/zh/', '/'));
  await waitForSave(page);
  const files = await downloadFiles(page);
  assert.equal(files['raft/election.go'], CORRECT['raft/election.go']);
  assert.equal(files['raft/own_test.go'], undefined);
});

test('the steps refuse a compiled file in GBK, and leave out a note', async (t) => {
  const page = await openPage(t, 'steps/');
  const steps = exercisePage(page);
  await page.locator('.cm-content').waitFor();
  const before = await steps.files();

  await pick(
    page,
    'raft.zip',
    zipWithGbk('raft/election.go'),
    /election\.go:\d+: the file is not encoded as UTF-8/,
  );
  assert.deepEqual(await steps.files(), before);
  await pick(page, 'raft.zip', zipWithGbk('notes.txt'), /Left out.*notes\.txt/);
  assert.equal((await steps.files())['notes.txt'], undefined);
});

test('the checkout page reports a file in GBK as the terminal does', async (t) => {
  const page = await openPage(t, 'checkout/');
  const dir = cli.folder({
    ...readTxtar(`${root}grader/testdata/years/2025.txtar`),
    'src/raft1/raft.go': 'package raft\n\nimport _ "6.5840/tester1"\n\nfunc Make() {}\n',
  });
  appendFileSync(`${dir}/src/raft1/raft.go`, GBK_COMMENT);

  await drop(page, dir);
  assert.match(await runPart(page, '3A'), /src\/raft1\/raft\.go:6:6.*not encoded as UTF-8.*iconv/s);
});
