// Takes the screenshots for the documentation: a report in a terminal, the HTML replays of planted bugs, the lab page,
// and the article's stills. `make pictures` takes them all. To take only some, name them, as in
// `node tests/pictures.ts report stills`.
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname } from 'node:path';
import { chromium, type Page } from 'playwright-core';
import { EXECUTABLE, FLAGS, openSite } from './browser/browser.ts';
import { openCoding, readFolder, root, waitForCompiler, withPlantedBug } from './browser/coding.ts';
import { ARTICLE_FOLDER, drawStills } from './stills.ts';
import { photographTerminal } from './terminal.ts';

const correct = readFolder(`${root}grader/testdata/correct`);
const names = process.argv.slice(2);
const isWanted = (file: string) => names.length === 0 || names.includes(basename(file, '.png'));

interface Picture {
  /** The path below docs/. */
  file: string;
  bug: string;
  test: string;
  /** Brings the page into the state for the screenshot. */
  set(page: Page): Promise<void>;
}

/** Clicks the last event with this text in the report's "What happened" timeline. */
const clickEvent = (page: Page, sentence: string) =>
  page.locator('.chain li', { hasText: sentence }).last().getByRole('button').click();

const pictures: Picture[] = [
  {
    file: 'students/pictures/vote-not-saved.png',
    bug: 'vote-not-saved',
    test: 'persistence/two_candidates',
    set: (page) => page.click('.broken button'),
  },
  {
    file: 'students/pictures/snapshot-term-is-current.png',
    bug: 'snapshot-term-is-current',
    test: 'compaction/snapshot_term',
    async set(page) {
      await clickEvent(page, 'asks for votes');
      await page.click('[data-view=logs]');
    },
  },
  {
    file: 'students/pictures/commit-without-followers.png',
    bug: 'commit-without-followers',
    test: 'agreement/bare_majority',
    async set(page) {
      await page.click('[data-view=spacetime]');
      await page.locator('.zoom input').fill('1'); // the highest zoom, which shows 10 ms
    },
  },
];

/**
 * Copies the correct server to a folder, and applies the edits in grader/testdata/bugs/<bug>.txtar to the copy.
 * Package internal/dev/corpus describes the format of the edits.
 */
function plant(bug: string, folder: string): void {
  cpSync(`${root}grader/testdata/correct`, folder, { recursive: true });
  const [, ...parts] = readFileSync(`${root}grader/testdata/bugs/${bug}.txtar`, 'utf8').split(
    /^-- (.+) --\n/m,
  );
  const files = new Map<string, string>();
  for (let i = 0; i + 1 < parts.length; i += 2) files.set(parts[i]!, parts[i + 1]!);

  for (let n = 1; files.has(`${n}/file`); n++) {
    const file = `${folder}/${files.get(`${n}/file`)!.trim()}`;
    const [before, after, ...more] = readFileSync(file, 'utf8').split(files.get(`${n}/old`)!);
    if (after === undefined || more.length > 0)
      throw new Error(
        `${bug}: edit ${n} fits ${more.length + (after === undefined ? 0 : 1)} places of ${file}, expected one`,
      );
    writeFileSync(file, before + files.get(`${n}/new`)! + after);
  }
}

if (!EXECUTABLE) throw new Error('Chromium is missing: run `sh .ci/chromium`, or set CHROMIUM to its path');
const dir = mkdtempSync(`${tmpdir()}/raftlab-pictures-`);
const browser = await chromium.launch({ executablePath: EXECUTABLE, headless: true, args: FLAGS });
try {
  if (isWanted('report.png')) {
    plant('vote-not-saved', `${dir}/mylab`);
    await photographTerminal(browser, {
      folder: `${dir}/mylab`,
      command: 'grade',
      columns: 100,
      rows: 35,
      path: `${root}docs/report.png`,
    });
  }

  for (const p of pictures.filter(({ file }) => isWanted(file))) {
    plant(p.bug, `${dir}/${p.bug}`);
    execFileSync(
      `${root}bin/grade`,
      [
        'view',
        '--run',
        p.test,
        '--seeds',
        '1',
        '--lang',
        'en',
        '--html',
        `${dir}/run.html`,
        `${dir}/${p.bug}`,
      ],
      { stdio: 'inherit' },
    );

    const page = await browser.newPage({
      viewport: { width: 1000, height: 900 },
      colorScheme: 'light',
      reducedMotion: 'reduce',
    });
    await page.goto(`file://${dir}/run.html`);
    await page.waitForSelector('.report');
    if ((await page.locator('.chain').count()) === 0) throw new Error(`${p.bug} no longer fails ${p.test}`);
    await p.set(page);
    await page.mouse.move(0, 0);
    await page.waitForTimeout(300);

    const last = (await page.locator('.raftlab-player').boundingBox())!;
    await page.screenshot({
      path: `${root}docs/${p.file}`,
      fullPage: true,
      clip: { x: 0, y: 0, width: 1000, height: Math.ceil(last.y + last.height + 8) },
    });
    await page.close();
  }
} finally {
  await browser.close();
  rmSync(dir, { recursive: true, force: true });
}

// This picture shows the lab page after a failed test, with the cause in the editor and the run in the cluster.
if (isWanted('lab-page.png')) {
  const site = await openSite({
    serviceWorkers: 'block',
    viewport: { width: 1366, height: 768 },
    reducedMotion: 'reduce',
  });
  try {
    const { page } = await openCoding(
      site,
      'code/election/',
      withPlantedBug(correct, 'old-votes-counted').files,
    );
    await waitForCompiler(page);
    await page.getByRole('button', { name: 'Run', exact: true }).click();
    await page.locator('.result:has(.problem-heading) .failure[aria-busy=false] .cause').waitFor();
    await page.locator('.live[data-busy=false] [data-test] .caption .is-cause').waitFor();
    await page.mouse.move(0, 0);
    await page.screenshot({ path: `${root}docs/lab-page.png`, animations: 'disabled' });
  } finally {
    await site.close();
  }
}

if (isWanted('stills')) {
  const stills = await drawStills();
  rmSync(`${ARTICLE_FOLDER}stills`, { recursive: true, force: true });
  for (const [path, svg] of stills) {
    mkdirSync(dirname(ARTICLE_FOLDER + path), { recursive: true });
    writeFileSync(ARTICLE_FOLDER + path, svg);
  }
}
