// Tests "Test your 6.5840 code" with folders and archives on the disk.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import type { Page } from 'playwright-core';
import { MAX_FOLDERS, MAX_SOURCE_MIB } from '../../src/checkout/read.ts';
import type { Files, Result } from '../../src/grader/api.ts';
import { toZip } from '../../src/workbench/folder.ts';
import { storedEvidence } from '../storedResults.ts';
import { GRADE } from '../tools.ts';
import { Cli } from '../unit/graders.ts';
import { findAxeViolations, findOverflow } from './accessibility.ts';
import { captureDownload, openSite, pageWeight } from './browser.ts';
import { drop, openTab, readReport, runPart, waitForDropArea } from './checkout.ts';
import {
  openCoding,
  readFolder,
  readTxtar,
  root,
  runTests,
  stallRequests,
  TOOLCHAIN,
  waitForCompiler,
  withPlantedBug,
} from './coding.ts';
import { openHost } from './host.ts';
import { assertOpeningVisible, assertOpensAtCause } from './opening.ts';
import { MAX_PAGE_BYTES, PHONE } from './pages.ts';
import { openWarmSite } from './warm.ts';

const PROFILE = { serviceWorkers: 'block', reducedMotion: 'reduce' } as const;
const CORRECT = readFolder(`${root}grader/testdata/correct`);
const cli = new Cli();
after(() => cli.close());

/** Returns a checkout of 2025 with the given Raft and a correct kvraft. */
function checkoutWith(raft: Files): Files {
  const files = {
    ...readTxtar(`${root}grader/testdata/years/2025.txtar`),
    ...readTxtar(`${root}grader/testdata/kvraft/2025.txtar`),
  };
  for (const [name, text] of Object.entries(raft)) {
    if (!name.endsWith('.go')) continue;
    files[`src/raft1/${basename(name)}`] = text
      .replace('"raftlab.example/lab/tester"', 'tester "6.5840/tester1"')
      .replaceAll('"raftlab.example/lab/', '"6.5840/');
  }
  return files;
}

/** Writes a folder, and adds files that each exceed the limit on code. */
function folderWithLargeFiles(files: Files, large = ['.git/old.go', 'src/main/book.txt']): string {
  const dir = cli.folder({ ...files, ...Object.fromEntries(large.map((name) => [name, ''])) });
  for (const name of large) truncateSync(`${dir}/${name}`, (MAX_SOURCE_MIB + 1) << 20);
  return dir;
}

async function openPage(t: TestContext, path: string) {
  const site = await openWarmSite({ reducedMotion: 'reduce' });
  t.after(() => site.close());
  await site.context.addInitScript(recordRuns);
  return { site, ...(await site.open(path)) };
}

const waitForAlert = (page: Page, hasText: string) =>
  page.locator('.results > .error, [role=alert]').filter({ hasText }).waitFor();

/** Returns the output of the grade command. */
function grade(dir: string, ...args: string[]): string {
  const env = { ...process.env, LC_ALL: 'en_US.UTF-8' };
  return spawnSync(GRADE, args, { cwd: dir, env, encoding: 'utf8', maxBuffer: 64 << 20 }).stdout;
}

/**
 * Asserts that the grade command prints the same words, each as often, and the same commands and verdict. Their order
 * and the line breaks differ, because the page begins with the first failure's words, and the command ends with them.
 */
function assertSameReport(shown: string, dir: string, ...args: string[]): void {
  const report = grade(dir, ...args);
  const closing = report.slice(report.search(/^(PASSED|FAILED) /m));
  const [verdictLine, verdict] = /^ +((?:PASSED|FAILED).*?)(?: {2}[\d.]+ s)?$/m.exec(shown)!;
  assert.ok(closing.replace(/\s+/g, ' ').includes(verdict!.replace(/\s+/g, ' ')), closing);
  if (verdict!.startsWith('FAILED')) assert.match(shown.trimStart(), /^(\S+ \([\s\S]*?\)\s+failed:|──)\s/);

  // A test's name is in a heading or in a label. Only the page names the lab without -v.
  const wordsOf = (text: string) =>
    text
      .replace(/^(── | {2}Lab \w+ of | {2}Graded on the reference Raft).*/gm, '')
      .replace(/^\S+ \(([\s\S]*?)\)\s+failed:/m, '$1')
      .replace(
        /^Next( \((part|whole lab)\))?: grade( \d[A-D]| [a-z]+)?( --(lab|raft) \w+)*$/gm,
        (line) => (verdict!.startsWith('PASSED') ? '' : line), // after a pass, only the command names the next part
      )
      .replace(/^ *Next( \(\w+\))?: /gm, '')
      .replace(/^This test: \d+ simulated runs, no failure\.$/m, '') // only the command counts across gradings
      .match(/\S+/g)!
      .sort();
  assert.deepEqual(wordsOf(shown.replace(verdictLine, '')), wordsOf(report.slice(0, -closing.length)));
}

/** Returns the file that the tab "Prints" saves. */
async function saveLog(page: Page): Promise<string> {
  const save = page.getByRole('button', { name: 'Save as a file' });
  return (await captureDownload(page, () => save.click())).bytes.toString();
}

/** Asserts that the page shows the opening of the failure that the grade command explains. */
async function assertSameOpening(page: Page, dir: string, part: string): Promise<void> {
  const [, again] = /^Next: grade (.*)/m.exec(grade(dir, part))!;
  const result = JSON.parse(grade(dir, '--json', ...again!.split(' '))) as Result;
  await page.locator('.problem-heading').waitFor();
  await assertOpeningVisible(page, result.parts[0]!.tests[0]!.failure!);
}

/** Limits the pages to one grader worker, which makes the order of the runs repeatable, and records that order. */
function recordRuns(): void {
  const runs: number[] = [];
  Object.assign(window, { runs });
  Object.defineProperty(navigator, 'hardwareConcurrency', { value: 1 });
  const { postMessage } = Worker.prototype;
  Worker.prototype.postMessage = function (request) {
    if (request.name === 'run') runs.push(request.args[0]);
    postMessage.call(this, request);
  };
}

/** Returns the indexes of the runs since the last call. */
const takeRuns = (page: Page): Promise<number[]> => page.evaluate('runs.splice(0)');

function withElection(old: string | RegExp, replacement: string, files = CORRECT): Files {
  const text = files['raft/election.go']!.replace(old, replacement);
  assert.notEqual(text, files['raft/election.go']);
  return { ...files, 'raft/election.go': text };
}
const VOTE_HANDLER = /func \(rf \*Raft\) RequestVote.*/;

test('failures of the same check share a row, which names one test', async (t) => {
  const busy = `var from, to [1 << 16]byte

$&
for !rf.killed() {
for i := 0; i < 500; i++ {
copy(to[:], from[:])
}
time.Sleep(time.Millisecond)
}`;
  const raft = CORRECT['raft/raft.go']!.replace('func (rf *Raft) ticker() {', busy);
  const { page } = await openPage(t, 'checkout/');
  await drop(page, cli.folder({ ...CORRECT, 'raft/raft.go': raft }));
  const report = await runPart(page, 'election');
  const [others] = /\([^()]* \d+ more tests?\)/.exec(report)!;

  await openTab(page, 'replay');
  const heading = await page.locator('.problem-heading:visible').innerText();
  assert.equal(heading, `election/initial failed ${others}`);
  assert.deepEqual(await findAxeViolations(page), []);
});

test('an endless loop stops both pages at the same test as a plain grade, and the rest runs on request', async (t) => {
  const files = withElection(
    VOTE_HANDLER,
    '$&\nfor i := 0; i < len(rf.peers); {\nif i == rf.me {\ncontinue\n}\ni++\n}',
  );
  const dir = cli.folder(files);
  const [, ran, all] = /stopped after (\d+) of (\d+) tests/.exec(grade(dir, 'agreement'))!.map(Number);
  const headline = new RegExp(`Stopped after ${ran} of ${all} tests`);

  const { site, page, errors } = await openPage(t, 'checkout/');
  await drop(page, dir);
  await page.getByRole('radio', { name: 'agreement' }).check();
  await page.getByRole('button', { name: 'Run agreement' }).click();
  await page.locator('.results[data-busy=false]').waitFor();
  await assertSameOpening(page, dir, 'agreement');
  assert.match(await page.innerText('.verdict'), headline);
  await page.getByRole('button', { name: 'Replay this run' }).waitFor();
  assertSameReport(await readReport(page), dir, 'agreement');

  await page.getByRole('button', { name: 'Run the rest' }).click();
  assertSameReport(await readReport(page), dir, 'agreement', '--all');
  await page.close();

  const lab = await openCoding(site, 'code/agreement/', files);
  await waitForCompiler(lab.page);
  await lab.page.getByRole('button', { name: 'Run', exact: true }).click();
  assert.match(await lab.page.innerText('.verdict'), headline);
  await assertSameOpening(lab.page, dir, 'agreement');
  assert.ok((await takeRuns(lab.page)).length <= 2 * ran!);

  assert.doesNotMatch(await runTests(lab.page), /\d points/);
  assert.equal(await lab.page.locator('.tests [data-status=skipped]').count(), all! - ran!);
  assert.equal(await lab.page.getByText('Save the submission').count(), 0);
  await lab.page.getByRole('button', { name: 'Run the rest' }).click();
  await lab.page.locator('.verdict', { hasText: /\d points/ }).waitFor();
  const runs = await takeRuns(lab.page);
  assert.deepEqual(runs, [...new Set(runs)], 'no run was repeated');
  assert.deepEqual([...errors, ...lab.errors], []);
});

test('a student replays a failure, reads its line and its prints, repeats it and tries other seeds', async (t) => {
  const printing = withElection(VOTE_HANDLER, '$&\nprintln("<b>asked", rf.me, args.Term)');
  const dir = cli.folder(checkoutWith(withElection('rf.votedFor = args.CandidateID', '', printing)));
  const { page, errors } = await openPage(t, 'checkout/');
  await page.setViewportSize({ width: 1366, height: 657 });
  await drop(page, dir);
  await page.getByRole('button', { name: 'Run 4A' }).waitFor(); // the last lab that was begun
  await page.getByRole('radio', { name: '3A' }).check();
  assert.match(await page.innerText('[data-test="election/initial"]'), /TestInitialElection3A/);

  await page.getByRole('button', { name: 'Run 3A' }).click();
  await page.locator('.results[data-busy=false] .replay .stage .node').first().waitFor();
  await assertSameOpening(page, dir, '3A');
  const play = (await page.getByRole('button', { name: 'Play', exact: true }).boundingBox())!;
  assert.ok(play.y > 0 && play.y + play.height <= 657, `Play is at ${play.y}`);
  await assertOpensAtCause(page);
  assert.doesNotMatch(await page.innerText('.results'), /grade (--|debug|race)/);
  assert.deepEqual(await findAxeViolations(page), []);

  const place = page.locator('.cause .place').first();
  const quoted = await page.innerText(`.cause [data-place="${await place.innerText()}"] code`);
  await place.click();
  await page.keyboard.type('typed');
  assert.equal((await page.innerText('dialog .cm-lit')).trim(), quoted.trim());
  await page.keyboard.press('Escape');

  const [, name, seed] = /(\w+\/\w+), seed (\d+)/.exec(await page.innerText('.tabs .shown'))!;
  const oneRun = ['--run', name!, '--seed', seed!, '--seeds', '1'];
  await openTab(page, 'report');
  await page.getByRole('link', { name: '--prints' }).first().click();
  await page.locator('.prints .marked', { hasText: 'the test fails' }).waitFor();
  assert.deepEqual(await findAxeViolations(page), []);
  await page.getByRole('searchbox').fill('<b>asked 1');
  assert.match(await page.innerText('.prints .cm-content'), /^(.* S1 +│ <b>asked 1 \d+.*\n?)+$/);
  assert.equal(await saveLog(page), grade(dir, ...oneRun, '--prints=log'));
  await page.getByLabel('Every RPC').check();
  assert.equal(await saveLog(page), grade(dir, ...oneRun, '--prints=log', '-v'));

  // The next grading starts with the failure.
  const [firstRun] = await takeRuns(page);
  await openTab(page, 'replay');
  await runPart(page, '3A');
  const [remembered] = JSON.parse(
    (await page.evaluate(() => sessionStorage.getItem('raftlab-failures/raft')))!,
  );
  assert.equal(`${remembered.part}/${remembered.test}`, name);
  assert.notEqual((await takeRuns(page))[0], firstRun);

  await openTab(page, 'replay');
  await page.getByRole('button', { name: 'Run only this test' }).click();
  assertSameReport(await readReport(page), dir, ...oneRun);
  assert.deepEqual(await takeRuns(page), [0]);

  for (const [path, text] of Object.entries(checkoutWith(printing))) writeFileSync(`${dir}/${path}`, text);
  await page.getByLabel('First seed').fill('40');
  await page.getByLabel('Seeds', { exact: true }).fill('3');
  await page.getByRole('button', { name: 'Run the test' }).click();
  assertSameReport(await readReport(page), dir, '--run', name!, '--seed', '40', '--seeds', '3');
  assert.deepEqual(await takeRuns(page), [0, 1, 2]);
  await openTab(page, 'prints');
  assert.equal(
    await saveLog(page),
    grade(dir, '--run', name!, '--seed', '40', '--seeds', '1', '--prints=log'),
  );
  assert.match(await page.innerText('.tabs .shown'), /seed 40/);

  await openTab(page, 'tests');
  assert.match(await page.innerText('[data-test="election/initial"]'), /was ok/);
  assert.deepEqual(await findAxeViolations(page), []);
  assert.deepEqual(errors, []);
});

test('a reload remembers the part and the folder, and asks for access if the browser requires it', async (t) => {
  const { page, errors } = await openPage(t, 'checkout/');
  await waitForDropArea(page);
  await page.evaluate(() => {
    window.showDirectoryPicker = async () => {
      const folder = await (await navigator.storage.getDirectory()).getDirectoryHandle('mine', {
        create: true,
      });
      const file = await (await folder.getFileHandle('raft.go', { create: true })).createWritable();
      await file.write('package raft; type Persister struct{}; func Make() {}');
      await file.close();
      return folder;
    };
  });
  await page.getByRole('button', { name: 'Choose a folder' }).click();
  await page.getByRole('radio', { name: '2B' }).check();
  await page.reload();
  await page.getByRole('button', { name: 'Run 2B' }).waitFor();

  await page.addInitScript(() => {
    FileSystemHandle.prototype.queryPermission = async () => 'prompt';
    const answers: PermissionState[] = ['prompt', 'granted'];
    FileSystemHandle.prototype.requestPermission = async () => answers.shift()!;
  });
  await page.reload();

  // A dismissed dialog answers "prompt". The folder stays, even after a reload.
  await page.getByRole('button', { name: 'Open mine again' }).click();
  await page.reload();
  await page.getByRole('button', { name: 'Open mine again' }).click();
  await page.getByRole('button', { name: 'Open mine again' }).click();
  await page.getByRole('button', { name: 'Run 2B' }).waitFor();

  await page.getByRole('button', { name: 'Forget this folder' }).click();
  await page.getByRole('button', { name: 'Forget this folder' }).waitFor({ state: 'detached' });
  const countFolders = () =>
    new Promise((done) => {
      const open = indexedDB.open('raftlab-checkout');
      open.onsuccess = () => {
        const count = open.result.transaction('folders').objectStore('folders').count();
        count.onsuccess = () => done(count.result);
      };
    });
  assert.equal(await page.evaluate(countFolders), 0);
  assert.deepEqual(errors, []);
});

test('a dropped folder gets the terminal’s report, and each run reads it again', async (t) => {
  const { site, page, errors } = await openPage(t, 'checkout/');
  const uploads: string[] = [];
  site.context.on('request', (r) => {
    if (r.method() !== 'GET' || !r.url().startsWith(site.url)) uploads.push(r.url());
  });
  const dir = folderWithLargeFiles(checkoutWith(withPlantedBug(CORRECT, 'own-vote-counted-twice').files));

  await drop(page, dir);
  assert.equal(await page.innerText('.year'), '6.5840-2025');
  assert.deepEqual(await page.locator('legend').allInnerTexts(), ['raft', 'kvraft']);
  const failed = await runPart(page, '3A');
  assert.match(failed, /src\/raft1\/election\.go:\d+/);
  assertSameReport(failed, dir, '3A');
  assert.deepEqual(await findAxeViolations(page), []);

  await page.getByLabel('All problems in full').check();
  assert.match(await readReport(page), /^ {2}FAIL +election\//m);
  await page.getByLabel('All problems in full').uncheck();

  appendFileSync(`${dir}/src/raft1/raft.go`, '\nvar mistake int = "<b>text</b>"\n');
  assert.match(await runPart(page, '3A'), /src\/raft1\/raft\.go:\d+.*var mistake int = "<b>text<\/b>"/s);
  await page.getByRole('link', { name: /raft\.go:\d+/ }).click();
  assert.equal(await page.innerText('dialog .cm-lit'), 'var mistake int = "<b>text</b>"');
  await page.getByRole('button', { name: 'Close' }).click();

  for (const [name, text] of Object.entries(checkoutWith(CORRECT))) writeFileSync(`${dir}/${name}`, text);
  await page.getByRole('button', { name: 'Run 3A' }).click();
  await page.getByText('Running the tests').waitFor();
  await page.getByRole('button', { name: 'Cancel' }).click();
  await page.getByText('Cancelled.').waitFor();
  assert.equal(await page.innerText(':focus'), 'Run 3A');

  await page.getByRole('radio', { name: '4A' }).check();
  await page.getByLabel('Use the reference Raft').check();
  assertSameReport(await runPart(page, '4A'), dir, '4A', '--raft', 'reference');

  rmSync(dir, { recursive: true });
  assert.match(await runPart(page, '3A'), /could not be read/);

  assert.deepEqual(await page.evaluate(() => indexedDB.databases()), [
    { name: 'raftlab-checkout', version: 1 },
  ]);
  assert.deepEqual(uploads, []);
  assert.deepEqual(errors, []);
});

test('a service that fails because of its Raft is compared with the reference Raft', async (t) => {
  const { page } = await openPage(t, 'checkout/');
  const dir = cli.folder({
    ...CORRECT,
    ...readFolder(`${root}grader/testdata/correct-kv`),
    'raft/apply.go': CORRECT['raft/apply.go']!.replace('rf.applyCh <- msg', '_ = msg'),
  });

  await drop(page, dir);
  await page.getByRole('group', { name: 'kv', exact: true }).getByRole('radio').first().check();
  await page.getByRole('button', { name: 'Run service' }).click();
  const evidence = storedEvidence('kv-stuck-raft');
  await page.locator('.results[data-busy=false] .failure', { hasText: evidence }).waitFor();
  assert.ok((await readReport(page)).replace(/\s+/g, ' ').includes(evidence));
});

test('a worker that crashes is replaced, and the search for data races cannot lose the report', async (t) => {
  const { page } = await openPage(t, 'checkout/');
  // Each of these calls crashes its worker once. As after running out of memory, that worker fails all later calls.
  await page.evaluate(() => {
    const fatalCalls = new Set(['contents', 'warn']);
    const crashed = new Set<Worker>();
    const { postMessage } = Worker.prototype;
    Worker.prototype.postMessage = function (request) {
      if (fatalCalls.delete(request.name)) crashed.add(this);
      postMessage.call(this, crashed.has(this) ? { ...request, name: 'crash' } : request);
    };
  });
  const dir = cli.folder(checkoutWith(withPlantedBug(CORRECT, 'unlocked-twice').files));

  await drop(page, dir);
  await waitForAlert(page, 'The grader failed');
  await drop(page, dir);
  assert.match(await runPart(page, '3A'), /The check for data races is off/);
  assert.match(await page.innerText('.results pre[aria-busy=false]'), /of 20 points/);
});

test('archives and a browser without folder handles give a copy of the checkout', async (t) => {
  const { page, errors } = await openPage(t, 'zh/checkout/');
  await page.setViewportSize(PHONE);
  await page.evaluate(() => {
    delete window.showDirectoryPicker;
    delete DataTransferItem.prototype.getAsFileSystemHandle;
  });
  const files = checkoutWith(CORRECT);
  const dir = folderWithLargeFiles(files);
  execFileSync('tar', ['-czf', `${dir}.tar.gz`, '-C', dirname(dir), basename(dir)]);
  writeFileSync(`${dir}.zip`, toZip(files));

  const choose = (name: string) => async (_: Page, path: string) => {
    const [chooser] = await Promise.all([
      page.waitForEvent('filechooser'),
      page.getByRole('button', { name }).click(),
    ]);
    await chooser.setFiles(path);
  };
  for (const [open, path] of [
    [drop, dir],
    [drop, `${dir}.tar.gz`],
    [choose('选择文件夹'), cli.folder(files)],
    [choose('选择压缩包'), `${dir}.zip`],
  ] as const) {
    await open(page, path);
    await page.getByText(basename(path), { exact: true }).waitFor();
    assert.equal(await page.innerText('.year'), '6.5840-2025');
    await page.getByText('文件的副本').waitFor();
  }
  assert.equal(await findOverflow(page), '');

  await drop(page, cli.folder({ 'hello/main.go': 'package main' }));
  await waitForAlert(page, '不支持 MapReduce');
  const raft = 'package raft; func Make() {}';
  await drop(page, cli.folder({ 'a/raft/raft.go': raft, 'b/raft/raft.go': raft }));
  await page
    .locator('.results > .error > :first-child', { hasText: '有几个文件夹含有 package raft' })
    .waitFor();
  assert.deepEqual(errors, []);
});

test('a new test of the course is named, and an unknown year is not graded', async (t) => {
  const { page, errors } = await openPage(t, 'checkout/');
  const tests = ['InitialElection', 'ReElection', 'Invented'].map((n) => `func Test${n}3A(*testing.T) {}\n`);
  const files = {
    ...checkoutWith(CORRECT),
    'src/raft1/raft_test.go': `package raft\nimport "testing"\n${tests.join('')}`,
  };
  await drop(page, cli.folder(files));
  assert.match(await runPart(page, '3A'), /TestInvented3A /);

  const renamed = Object.entries(files).map((file) => file.map((s) => s.replaceAll('tester1', 'tester99')));
  await page.reload();
  await drop(page, cli.folder(Object.fromEntries(renamed)));
  assert.match(await runPart(page, '3A'), /Not graded.*tester99.*--edition 6\.5840-2025/s);
  assert.deepEqual(errors, []);
});

test('unusable input is rejected without the grader', async (t) => {
  const site = await openSite(PROFILE);
  t.after(() => site.close());
  await stallRequests(site, TOOLCHAIN);
  const { page } = await site.open('checkout/');
  const notes = cli.folder({ 'notes.txt': 'no code' });
  const manyFolders = Object.fromEntries(Array.from({ length: MAX_FOLDERS }, (_, i) => [`${i}/a.txt`, '']));

  for (const [message, ...paths] of [
    ['no Go files', notes],
    ['not a zip', `${notes}/notes.txt`],
    ['too large', folderWithLargeFiles({}, ['big.go'])],
    ['too many files', cli.folder(manyFolders)],
    ['Drop one folder', notes, `${notes}/notes.txt`],
  ] as const) {
    await drop(page, ...paths);
    await waitForAlert(page, message);
  }
});

test('the folder picker asks only for reading', async (t) => {
  const { page } = await openPage(t, 'checkout/');
  await waitForDropArea(page);
  await page.evaluate(() => {
    window.showDirectoryPicker = async ({ mode }) =>
      (await navigator.storage.getDirectory()).getDirectoryHandle(`mode ${mode}`, { create: true });
  });
  await page.getByRole('button', { name: 'Choose a folder' }).click();
  await waitForAlert(page, 'no Go files');
  assert.equal(await page.innerText('.checkout .name'), 'mode read');
});

test('broken downloads can be retried', async (t) => {
  const { host, site } = await openHost(t, PROFILE);
  const dir = cli.folder(checkoutWith(CORRECT));
  host.faults = [[/CheckoutTests.*\.js$/, 'cut']];
  const { page } = await site.open('checkout/');
  await drop(page, dir);
  await page.locator('#page-notice', { hasText: 'could not be downloaded' }).waitFor();

  host.faults = [[/grader\.wasm/, 'cut']];
  await page.reload();
  await drop(page, dir);
  await waitForAlert(page, 'grader.wasm could not be downloaded');
  host.faults = [];
  await page.getByRole('button', { name: 'Try again' }).click();
  assert.equal(await page.innerText('.year'), '6.5840-2025');
});

test('the pages with the drop area fit the size budget', async (t) => {
  for (const path of ['', 'checkout/']) {
    const { bytes } = await pageWeight(path);
    t.diagnostic(`/${path}: ${bytes} bytes`);
    assert.ok(bytes < MAX_PAGE_BYTES);
  }
});
