// A learner edits, breaks and restores the code, chooses other tests and reloads, in a random order. After each action,
// the page's claims must match a fresh run of the grade command. And if the learner returns to code and tests whose
// verdict the page knows, that verdict must come back without a test or a download.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { after, type TestContext, test } from 'node:test';
import type { Page } from 'playwright-core';
import type { Files } from '../../src/grader/api.ts';
import { fillGap, solvedFolder, startingFolder } from '../../src/steps/folder.ts';
import { loadExercises } from '../../src/steps/load.ts';
import { exerciseMessages } from '../../src/steps/messages.ts';
import { cases } from '../cases.ts';
import { COMMAND_TIMEOUT_MS, GRADE } from '../tools.ts';
import { Cli } from '../unit/graders.ts';
import { openEmpty } from './browser.ts';
import { drop } from './checkout.ts';
import {
  importFiles,
  readFolder,
  root,
  runTests,
  storeFolder,
  waitForCompiler,
  waitForSave,
} from './coding.ts';
import { exercisePage } from './steps.ts';
import { openWarmSite } from './warm.ts';

const SEEDS = cases([1], [2, 3, 4, 5]);
const cli = new Cli();
after(() => cli.close());

/** The versions of the learner's code. 'commented' is the original after a harmless edit. */
type Version = 'original' | 'commented' | 'wrong' | 'misspelled';
type Status = 'passed' | 'failed' | 'noBuild';

const freshResults = new Map<string, Status>();

/** Returns the status that the grade command gives. */
function gradeAfresh(files: Files, ...args: string[]): Status {
  const key = JSON.stringify([files, args]);
  if (!freshResults.has(key)) {
    const { status, stderr } = spawnSync(GRADE, [...args, cli.folder(files)], {
      timeout: COMMAND_TIMEOUT_MS,
    });
    const result = ({ 0: 'passed', 1: 'failed', 3: 'noBuild' } as const)[status as 0 | 1 | 3];
    assert.ok(result, `grade exited with ${status}: ${stderr}`);
    freshResults.set(key, result);
  }
  return freshResults.get(key)!;
}

/** One of the pages, as the random learner uses it. */
interface Driver {
  write(version: Version): Promise<void>;
  /** Chooses other tests, or visits another item. */
  switch(): Promise<void>;
  reload(): Promise<void>;
  /** Presses the button that runs the tests, if the page has one. */
  run?(): Promise<void>;
  checkClaims(): Promise<void>;
}

/** Plays rounds in which each action happens once, in an order that the seed decides. */
async function playRandomly(driver: Driver, seed: number, rounds: number): Promise<void> {
  let version: Version = 'original';
  const write = (next: Version): Promise<void> => driver.write((version = next));
  const thereAndBack = async (): Promise<void> => {
    const before = version;
    await write(before === 'misspelled' ? 'wrong' : 'misspelled');
    await driver.checkClaims();
    await write(before);
  };
  const actions: Record<string, () => Promise<void> | undefined> = {
    edit: () => write('commented'),
    break: () => write('wrong'),
    misspell: () => write('misspelled'),
    restore: () => write('original'),
    'edit and undo': thereAndBack,
    switch: () => driver.switch(),
    reload: () => driver.reload(),
  };

  const history: string[] = [];
  const draw = (label: string): number =>
    createHash('sha256').update(`${seed} ${label}`).digest().readUInt32BE();
  const act = async (name: string, action: () => Promise<void> | undefined): Promise<void> => {
    history.push(name);
    try {
      await action();
      await driver.checkClaims();
    } catch (cause) {
      throw new Error(`seed ${seed}, after: ${history.join(', ')}`, { cause });
    }
  };

  await act('run', () => driver.run?.());
  for (let round = 0; round < rounds; round++) {
    for (const name of Object.keys(actions).sort((a, b) => draw(`${round} ${a}`) - draw(`${round} ${b}`))) {
      await act(name, actions[name]!);
      if (driver.run && draw(`run ${history.length}`) % 3 > 0) await act('run', () => driver.run!());
    }
  }
}

/** Counts the test runs that the page starts, and its downloads of the toolchain. */
function countWork(): void {
  const work = { runs: 0, downloads: 0 };
  Object.assign(window, { work });
  const { postMessage } = Worker.prototype;
  Worker.prototype.postMessage = function (request) {
    if (request.name === 'run') work.runs++;
    postMessage.call(this, request);
  };
  const download = fetch;
  window.fetch = (url, options) => {
    if (String(url).includes('/toolchain/')) work.downloads++;
    return download(url, options);
  };
}

const readWork = (page: Page): Promise<{ runs: number; downloads: number }> => page.evaluate('({ ...work })');

async function openProfile(t: TestContext): Promise<{ page: Page; url: string }> {
  const site = await openWarmSite({ reducedMotion: 'reduce' });
  await site.context.addInitScript(countWork);
  const { page, errors } = await openEmpty(site);
  t.after(async () => {
    await site.close();
    assert.deepEqual(errors, []);
  });
  return { page, url: site.url };
}

const isShown = async (page: Page, selector: string): Promise<boolean> =>
  (await page.locator(`${selector} >> visible=true`).count()) > 0;

const exerciseSet = await loadExercises('en', true);
const STEP_20 = exerciseSet.steps[19]!;
const GAPS: Record<Version, string> = {
  original: STEP_20.solution,
  commented: `\t// Figure 8\n${STEP_20.solution}`,
  wrong: '\treturn true\n',
  misspelled: '\treturn tru\n',
};

function draftWith(version: Version): Files {
  const files = solvedFolder(exerciseSet, exerciseSet.steps.length);
  return { ...files, [STEP_20.file]: fillGap(STEP_20, files[STEP_20.file]!, GAPS[version]) };
}

for (const seed of SEEDS)
  test(`the finale claims only what is true of the present code (seed ${seed})`, async (t) => {
    const { page, url } = await openProfile(t);
    const steps = exercisePage(page);
    const done = exerciseSet.steps.flatMap((s) => [
      `steps/${s.name}`,
      ...s.exam.slice(0, 1).map((e) => `exams/${e}`),
    ]);
    const stored = {
      'raftlab-progress-3': JSON.stringify({ raftlab: 'progress', version: 3, done }),
      'raftlab-steps/0': JSON.stringify(draftWith('original')),
    };
    await page.evaluate((entries) => void Object.assign(localStorage, entries), stored);
    await page.goto(`${url}steps/#finale`);

    let version: Version = 'original';
    const tested = new Set<Version>();
    /** The page's downloads at the last check, or undefined after a reload. */
    let downloads: number | undefined;
    const checkClaims = async (): Promise<void> => {
      // Read the state and the heading at once, because the tests may end at any moment.
      const first = await page.locator('.finale-tests').evaluate((tests) => ({
        state: tests.getAttribute('data-state'),
        heading: tests.parentElement!.querySelector('h2')!.textContent,
      }));
      const wasRunning = first.state === 'running';
      if (wasRunning) assert.equal(first.heading, exerciseMessages('en').untestedRaft);
      await page.locator('.finale-tests:not([data-state=running])').waitFor({ state: 'attached' });

      const status = gradeAfresh({ ...draftWith(version), 'raft-step.txt': '26\n' });
      if (status !== 'noBuild') await page.locator('.live[data-current=true]').waitFor();
      const text = await page.locator('.finale > .text').innerText();
      const claims = {
        built: text.includes(exerciseSet.finale.built),
        running: /servers are running/.test(text),
        offersCode: text.includes('Download it'),
      };
      const compiles = status !== 'noBuild';
      assert.deepEqual(claims, { built: status === 'passed', running: compiles, offersCode: compiles });
      assert.equal(await page.locator('.stops option', { hasText: '✓' }).count(), 30, 'the ticks stay');

      const work = await readWork(page);
      if (tested.has(version)) {
        assert.equal(wasRunning, false, 'the verdict on this code is known');
        if (downloads === undefined) assert.equal(work.runs, 0, 'a reload runs no test');
        else assert.equal(work.downloads, downloads);
      }
      tested.add(version);
      // Code that doesn't compile has not waited for the compiler.
      downloads = compiles ? work.downloads : await compilerLoaded();
    };
    const compilerLoaded = async (): Promise<number> => {
      await page.waitForLoadState('networkidle');
      return (await readWork(page)).downloads;
    };

    const visit = async (name: string, act?: () => Promise<void>): Promise<void> => {
      await steps.open(name);
      await act?.();
      await steps.open('finale');
    };
    const driver: Driver = {
      write: (next) => visit(STEP_20.name, () => steps.write(GAPS[(version = next)])),
      switch: () => visit('exam-election'),
      reload: async () => {
        downloads = undefined;
        await page.reload();
      },
      checkClaims,
    };
    await playRandomly(driver, seed, 1);
  });

/** Opens the finale of a learner who has this draft and no tick. */
async function openFinale(page: Page, url: string, draft: Files): Promise<void> {
  const stored = {
    'raftlab-progress-3': JSON.stringify({ raftlab: 'progress', version: 3, done: ['steps/finale'] }),
    'raftlab-steps/0': JSON.stringify(draft),
  };
  await page.evaluate((entries) => void Object.assign(localStorage, entries), stored);
  await page.goto(`${url}steps/#finale`);
}

test('the finale’s trials start again when another tab changes the code', async (t) => {
  const { page, url } = await openProfile(t);
  await openFinale(page, url, draftWith('original'));
  assert.equal(await exercisePage(page).act(), 'Nothing was lost');
  assert.equal(await page.locator('.trials .survived').count(), 3);

  const other = await page.context().newPage();
  await other.goto(`${url}steps/#${STEP_20.name}`);
  await exercisePage(other).write(GAPS.wrong);
  await other.close();
  await page.locator('.prompt.question', { hasText: 'Five servers' }).waitFor();
  assert.equal(await page.locator('.trials .survived').count(), 0);
});

test('the Raft lab gives no tick for the given code that the finale has brought there', async (t) => {
  const { page, url } = await openProfile(t);
  const hasTick = (): Promise<boolean> =>
    page.evaluate(() => localStorage.getItem('raftlab-progress-3')!.includes('code/election'));
  await openFinale(page, url, startingFolder(exerciseSet, exerciseSet.steps.length));
  await page.getByRole('link', { name: 'Open the key/value lab' }).click();
  await page.getByText('This lab now runs on the Raft from your steps').waitFor();
  await waitForSave(page);

  await page.goto(`${url}code/election/`);
  await page.getByText('so this lab earns no tick').waitFor();
  await waitForCompiler(page);
  assert.match(await runTests(page), /^PASSED/);
  assert.equal(await hasTick(), false);

  await importFiles(page, draftWith('original'));
  await page.getByText('so this lab earns no tick').waitFor({ state: 'detached' });
  assert.equal(await hasTick(), false, 'the verdict is about the given code');
  assert.match(await runTests(page), /^PASSED/);
  assert.equal(await hasTick(), true);
});

const CORRECT = readFolder(`${root}grader/testdata/correct`);
const FILE = 'raft/election.go';
const TESTS = ['election/initial', 'agreement/basic'];

function folderWith(version: Version): Files {
  const line = {
    original: '',
    commented: '\t// a note\n',
    wrong: '\tpanic("oops")\n',
    misspelled: '\tretrun\n',
  };
  return {
    ...CORRECT,
    [FILE]: CORRECT[FILE]!.replace(/func \(rf \*Raft\) RequestVote.*\n/, `$&${line[version]}`),
  };
}

/** Tracks the code and the chosen test of a page on which the learner starts the tests. */
class Bench {
  version: Version = 'original';
  test = TESTS[0]!;
  /** The code and the test of the last run, or '' if there was none since the page loaded. */
  private lastRun = '';
  private workAfterRun: unknown;

  private get present(): string {
    return `${this.version} ${this.test}`;
  }

  switchTest(): string {
    this.test = TESTS.find((name) => name !== this.test)!;
    return this.test;
  }

  forgetRun(): void {
    this.lastRun = '';
  }

  async noteRun(page: Page): Promise<void> {
    this.lastRun = this.present;
    this.workAfterRun = await readWork(page);
  }

  /** `noBuild` selects the page's claim that the code doesn't compile. */
  async checkClaims(page: Page, noBuild: string): Promise<void> {
    const claims: Status[] = [];
    if (await isShown(page, '.verdict[data-status=passed]')) claims.push('passed');
    if (await isShown(page, '.verdict[data-status=failed]')) claims.push('failed');
    if (await isShown(page, noBuild)) claims.push('noBuild');

    const hasRun = this.lastRun === this.present;
    assert.deepEqual(
      claims,
      hasRun ? [gradeAfresh(folderWith(this.version), '--run', `^${this.test}$`)] : [],
    );
    if (!hasRun) assert.equal(await page.locator('.tests [data-status=passed]').count(), 0, 'no row passes');
    if (this.lastRun) assert.deepEqual(await readWork(page), this.workAfterRun, 'only a run causes work');
  }
}

for (const seed of SEEDS)
  test(`a lab shows a verdict only for its code and its tests (seed ${seed})`, async (t) => {
    const { page, url } = await openProfile(t);
    await storeFolder(page, CORRECT);
    const bench = new Bench();
    const open = async (): Promise<void> => {
      bench.forgetRun();
      await page.goto(`${url}code/election/`);
      await waitForCompiler(page);
      await page.locator('select.what').selectOption(bench.test);
    };
    await open();

    const driver: Driver = {
      async write(version) {
        bench.version = version;
        await page.getByRole('tab', { name: 'election.go' }).click();
        await page.locator('.editor .cm-content').press('ControlOrMeta+a');
        await page.keyboard.insertText(folderWith(version)[FILE]!);
        await waitForSave(page);
      },
      switch: async () => void (await page.locator('select.what').selectOption(bench.switchTest())),
      reload: open,
      run: () => runTests(page).then(() => bench.noteRun(page)),
      checkClaims: () => bench.checkClaims(page, '.told.refused'),
    };
    await playRandomly(driver, seed, 2);
  });

for (const seed of SEEDS)
  test(`a checkout shows a verdict only for its code and its tests (seed ${seed})`, async (t) => {
    const { page, url } = await openProfile(t);
    const dir = cli.folder(CORRECT);
    const bench = new Bench();
    const choose = async (name: string): Promise<void> => {
      await page
        .getByRole('radio', { name: name.split('/')[0]! })
        .first()
        .check();
      await page.locator('.results select').first().selectOption(name);
    };
    const open = async (): Promise<void> => {
      bench.forgetRun();
      await page.goto(`${url}checkout/`);
      await drop(page, dir);
      await page.getByText('Each run reads the folder again').waitFor();
      await choose(bench.test);
    };
    await open();

    const driver: Driver = {
      async write(version) {
        bench.version = version;
        writeFileSync(`${dir}/${FILE}`, folderWith(version)[FILE]!);
        // The student comes back from the editor's window.
        await page.evaluate(() => dispatchEvent(new Event('focus')));
        await page.locator('.results:not([data-reading=true])').waitFor();
      },
      switch: () => choose(bench.switchTest()),
      reload: open,
      async run() {
        await page.getByRole('button', { name: 'Run the test' }).click();
        await page.locator('.results[data-busy=false] [data-tab=report]').waitFor();
        await bench.noteRun(page);
      },
      checkClaims: () => bench.checkClaims(page, '.results:not(:has(.verdict, .edited)) [data-tab=report]'),
    };
    await playRandomly(driver, seed, 2);
  });
