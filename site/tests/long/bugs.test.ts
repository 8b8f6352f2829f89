// Checks that the website and the grade command reach the same verdicts, for correct programs and for planted bugs in
// Raft and in the services. The website compiles and grades entirely in Chromium.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import type { Page } from 'playwright-core';
import type { Result } from '../../src/grader/api.ts';
import { decodeProgress } from '../../src/progress/progress.ts';
import { LAB_PARTS } from '../../src/workbench/labs.ts';
import { captureDownload, type Site, TIMEOUT_MS } from '../browser/browser.ts';
import {
  assertSameExplanation,
  importFiles,
  readFolder,
  root,
  runTests,
  selectLab,
  waitForCompiler,
  withPlantedBug,
} from '../browser/coding.ts';
import { openWarmSite } from '../browser/warm.ts';
import { cases } from '../cases.ts';
import { Cli, comparableResult } from '../unit/graders.ts';

const BUGS = [
  'vote-not-saved',
  'votes-not-voters',
  'ticker-spins',
  'heartbeats-too-often',
  'timeout-too-short',
  'old-votes-counted',
  'election-quorum-too-small',
  'start-locks-twice',
  'commit-on-start',
  'lock-held-during-call',
  'slice-too-short',
  'commit-goes-back',
  'whole-log-each-time',
  'append-not-saved',
  'log-not-restored',
  'term-not-restored',
  'commits-old-term',
  'conflict-not-replaced',
  'snapshot-locks-twice',
  'install-not-saved',
  'snapshot-loses-term',
  'cut-without-offset',
];
const correct = readFolder(`${root}grader/testdata/correct`);

const SERVICE_BUGS = [
  ['kv', 'no-duplicate-detection'],
  ['lock', 'lock-without-fencing'],
  ['kv', 'read-from-leaders-map'],
  ['kv', 'reply-by-index-alone'],
  ['kv', 'put-version-ignored'],
  ['kv', 'table-not-in-snapshot'],
  ['kv', 'snapshot-never'],
  ['kv', 'clerk-stays'],
  ['kv', 'handler-never-woken'],
  ['lock', 'lease-too-short'],
  ['lock', 'unlock-by-non-holder'],
  ['lock', 'waits-without-pause'],
] as const;
const service = { ...correct, ...readFolder(`${root}grader/testdata/correct-kv`) };

let site: Site;
let page: Page;
let cli: Cli;
before(async () => {
  cli = new Cli();
  site = await openWarmSite();
  ({ page } = await site.open('code/election/'));
  page.setDefaultTimeout(3 * TIMEOUT_MS); // long enough for all tests of a lab
  await waitForCompiler(page);
  await page.getByRole('button', { name: 'Hide the cluster' }).click();
});
after(async () => {
  await site?.close();
  cli?.close();
});

/** Grades the files on the lab page, and returns the saved Result. `what` is a test's name, 'part' or 'all'. */
async function gradeInBrowser(
  files: Record<string, string>,
  what: string,
  lab = 'raft',
  seed = '1',
): Promise<Result> {
  await importFiles(page, files);
  if ((await page.locator('select.lab').count()) > 0) await selectLab(page, lab);
  await page.locator('.runbar select.what').selectOption(what);
  await page.locator('.files > summary').click();
  await page.getByLabel('First seed').fill(seed);
  // Use as many seeds as these tests pass to the grade command: 2 for a single test, and each test's default (0) for a
  // part or a whole lab.
  await page.getByLabel('Seeds').fill(what.includes('/') ? '2' : '0');
  await page.keyboard.press('Escape');

  await runTests(page);
  const file = await captureDownload(page, () =>
    page.getByRole('button', { name: 'Save the submission' }).click(),
  );
  return JSON.parse(file.bytes.toString()) as Result;
}

for (const what of cases(['part'], ['all']))
  test(`the correct server: ${what}`, async () => {
    const selection = what === 'all' ? [] : ['election'];
    const websiteResult = await gradeInBrowser(correct, what);
    assert.equal(websiteResult.points, websiteResult.max);
    assert.deepEqual(
      comparableResult(websiteResult),
      comparableResult(cli.json(cli.folder(correct), ...selection)),
    );

    const progress = await page.evaluate(() => localStorage.getItem('raftlab-progress-3')!);
    const { done } = decodeProgress(progress);
    const finished = what === 'all' ? LAB_PARTS['raft']! : selection;
    for (const part of finished) assert.ok(done.has(`code/${part}`), `${part} is finished`);
  });

const table = readFileSync(`${root}grader/testdata/verdicts.txt`, 'utf8');

/**
 * Plants a bug from grader/testdata/<from> in the files `base`. The table verdicts.txt lists a test and a seed that
 * expose the bug, and the violated property. Runs that test on the website, and asserts that the result agrees with
 * both the table and the grade command.
 */
async function assertFindsBug(
  base: Record<string, string>,
  from: string,
  bug: string,
  lab: string,
): Promise<void> {
  const [, result, name, seed, property] =
    new RegExp(`^${from}/${bug} +(fails|advice) +(\\S+) (\\d+) (.+?)( +[@#] .*)?$`, 'm').exec(table) ?? [];
  assert.ok(name && seed, `the table has no test for ${bug}`);

  const { files } = withPlantedBug(base, bug, from);
  const websiteResult = await gradeInBrowser(files, name, lab, seed);
  const [found] = websiteResult.parts.flatMap((p) => p.tests);
  assert.equal((result === 'fails' ? found?.failure : found?.runs[0]?.harmless?.[0])?.property, property);

  const cliResult = cli.json(
    cli.folder(files),
    '--lab',
    lab,
    '--run',
    `^${name}$`,
    '--seed',
    seed,
    '--seeds',
    '2',
  );
  assert.deepEqual(comparableResult(websiteResult), comparableResult(cliResult));
  if (result === 'fails') await assertSameExplanation(page, cliResult);
}

for (const bug of cases(['vote-not-saved', 'start-locks-twice', 'install-not-saved'], BUGS))
  test(bug, () => assertFindsBug(correct, 'bugs', bug, 'raft'));

const SERVICE_TESTS = cases<[lab: string, what: string]>(
  [
    ['kv', 'service/basic'],
    ['lock', 'lock/one'],
  ],
  [
    ['kv', 'all'],
    ['lock', 'all'],
  ],
);

for (const [lab, what] of SERVICE_TESTS) {
  test(`the correct service of ${lab}: ${what}`, async () => {
    const selection = what === 'all' ? [] : ['--run', `^${what}$`, '--seeds', '2'];
    const websiteResult = await gradeInBrowser(service, what, lab);
    assert.equal(websiteResult.lab, lab);
    assert.equal(websiteResult.points, websiteResult.max);
    assert.deepEqual(
      comparableResult(websiteResult),
      comparableResult(cli.json(cli.folder(service), '--lab', lab, ...selection)),
    );
  });
}

for (const [lab, bug] of cases<readonly [string, string]>([SERVICE_BUGS[0], SERVICE_BUGS[1]], SERVICE_BUGS))
  test(`${lab}: ${bug}`, () => assertFindsBug(service, 'bugs-kv', bug, lab));
