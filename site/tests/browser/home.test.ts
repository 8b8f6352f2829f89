// Tests the home page, and the navigation from it, from the header, and from the end of the first lesson.
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import type { Page } from 'playwright-core';
import { emptyProgress, encodeProgress } from '../../src/progress/progress.ts';
import { LAB_PARTS } from '../../src/workbench/labs.ts';
import { RELEASED } from '../released/released.ts';
import { openEmpty, openSite, type Site } from './browser.ts';
import { stallRequests, TOOLCHAIN } from './coding.ts';

let site: Site;
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
  await stallRequests(site, TOOLCHAIN);
});
after(async () => {
  await site?.close();
});

// The tests share one browser profile. A page left open by a failed test could change the next test's storage.
afterEach(async () => {
  for (const page of site.context.pages()) await page.close();
});

/** Opens a blank page, and replaces the contents of localStorage with `texts`. */
async function openWithStorage(texts: Record<string, string>): Promise<Page> {
  const { page } = await openEmpty(site);
  await page.evaluate((all) => {
    localStorage.clear();
    for (const [key, text] of Object.entries(all)) localStorage.setItem(key, text);
  }, texts);
  return page;
}

const progress = (...ids: string[]) => ({
  'raftlab-progress': encodeProgress({ ...emptyProgress(), done: new Set(ids) }),
});

/**
 * Opens the home page, and returns the URL of its main button, which starts or continues the course. `lang` is the
 * language's path prefix: '' or 'zh/'.
 */
async function continueHref(page: Page, lang = ''): Promise<string | null> {
  await page.goto(site.url + lang);
  return page.locator('.go[data-ready] a').getAttribute('href');
}

/** Opens "Learn", and returns the links from its chapters to steps, exams and labs. */
const chapterRows = async (page: Page): Promise<string[]> => {
  await page.goto(`${site.url}lessons/`);
  await page.waitForSelector('.chapters[data-ready]');
  return (await page.locator('.chapters .rows a').allInnerTexts()).map((t) => t.replace(/\s+/g, ' '));
};

test('a new visitor sees the article, two shortcuts and one path, but no progress and no review', async () => {
  const page = await openWithStorage({});
  assert.equal(await continueHref(page), '/lessons/short/');
  assert.deepEqual(await page.locator('.hero a').allInnerTexts(), [
    'Raft in 30 minutes →',
    'Write your first Go',
    'Test your 6.5840 code',
  ]);
  assert.deepEqual(await page.locator('.path h3').allInnerTexts(), ['1. Learn', '2. Build', '3. Debug']);
  assert.doesNotMatch(String(await chapterRows(page)), / of /);
  await page.waitForSelector('[data-due="0"]', { state: 'attached' });
  assert.equal(await page.getByRole('link', { name: 'Review' }).count(), 0);
});

test('the example quotes its mistake and opens at the broken rule, without the compiler', async () => {
  const page = await site.context.newPage();
  const requests: string[] = [];
  page.on('request', (r) => requests.push(r.url()));
  const html = await (await page.goto(site.url))!.text();
  assert.ok(html.includes('= len(rf.peers)/2'), 'the code needs no script');

  await page.locator('.example-replay').scrollIntoViewIfNeeded();
  assert.equal(await page.innerText('.example .caption'), await page.innerText('.example .finding'));
  await page.press('.example .raftlab-player', 'End');
  await page.locator('.example .caption', { hasText: 'Election Safety' }).waitFor();
  assert.deepEqual(
    requests.filter((url) => TOOLCHAIN.test(url)),
    [],
  );
});

test('the still picture needs no script, and is the first frame of the live cluster', async () => {
  const look = async (page: Page) => {
    await page.evaluate(() => document.fonts.ready);
    // Only the live cluster has the button Play, which lies over a corner of the picture.
    const style = '.hero figure > button { visibility: hidden }';
    return [await page.locator('.hero').boundingBox(), await page.locator('.ring').screenshot({ style })];
  };

  const page = await openWithStorage({});
  // With reduced motion, the cluster stays on its first frame until the visitor presses Play.
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.route('**/*.js', (r) => r.abort());
  await page.goto(site.url);
  assert.equal(await page.locator('.ring .token').count(), 5);
  const still = await look(page);

  await page.unrouteAll();
  await page.reload();
  await page.waitForSelector('[data-live]');
  assert.ok(isDeepStrictEqual(await look(page), still), 'the picture has changed');
});

test('the visitor crashes the leader, and restarts it with the keyboard', async () => {
  const { page, errors } = await openEmpty(site);
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto(site.url);
  await page.getByRole('button', { name: 'Crash S0' }).click();
  await page.getByText(/S[1-4] leads. 4 of 5/).waitFor();
  await page.getByRole('button', { name: 'Restart S0' }).press('Enter');
  await page.getByText(/S[1-4] leads. The others/).waitFor();
  await page.getByRole('button', { name: 'Pause' }).click();
  await page.locator('.hero').getByRole('button', { name: 'Play' }).waitFor();
  assert.deepEqual(errors, []);
});

test('on a phone, Pause is in view whenever a server is', async () => {
  const { page } = await openEmpty(site);
  await page.setViewportSize({ width: 390, height: 720 });
  await page.goto(site.url);
  const pause = page.getByRole('button', { name: 'Pause' });
  for (const y of [0, 650]) {
    await page.evaluate((top) => scrollTo(0, top), y);
    const box = (await pause.boundingBox())!;
    assert.ok(box.y >= 50 && box.y + box.height <= 720, `scrolled by ${y}: ${JSON.stringify(box)}`);
  }
  await page.close();
});

test('the cluster plays by itself, and its picture stays without WebAssembly', async () => {
  const { page } = await site.open('');
  await page.getByText('4 of 5 servers are enough').waitFor();
  await page.addInitScript('delete globalThis.WebAssembly');
  await page.reload();
  await page.waitForSelector('[role=alert]:has-text("WebAssembly")');
  assert.equal(await page.locator('.ring .token').count(), 5);
});

test('the chapters count what is finished, and no lab is called done', async () => {
  const page = await openWithStorage(
    progress('00-crash-the-leader/crash-the-leader', 'steps/confirm', 'exams/election'),
  );
  assert.equal(await continueHref(page), '/steps/#commit');
  assert.deepEqual(await chapterRows(page), [
    ...['Steps 1–9 9 of 9', 'Exam 1 of 1', 'Steps 10–20 4 of 11', 'Exam'],
    ...['Steps 21–24', 'Exam', 'Steps 25–26', 'Exam', 'Lab'],
  ]);
  assert.equal(await page.innerText('.chapters [aria-current] h3'), 'Replicating the log');
  assert.equal(await page.locator('main a[href*="code/election"]').count(), 0);
});

test('progress from earlier releases is shown, and Continue follows it', async () => {
  const releases = new Map(RELEASED);
  let page = await openWithStorage(releases.get('b13967f')!.localStorage);
  assert.equal(await continueHref(page), '/lessons/02-split-brain/');
  await page.close();

  page = await openWithStorage(releases.get('47a1d1d5')!.localStorage);
  assert.equal(await continueHref(page), '/steps/#exam-persistence'); // the only unfinished exam
  assert.deepEqual(await chapterRows(page), [
    ...['Steps 1–9 9 of 9', 'Exam 1 of 1', 'Steps 10–20 11 of 11', 'Exam 1 of 1'],
    ...['Steps 21–24 4 of 4', 'Exam', 'Steps 25–26 2 of 2', 'Exam 1 of 1', 'Lab'],
  ]);
});

test('Continue follows the learner’s work in either language, but not their reading', async () => {
  const page = await openWithStorage({});
  for (const place of ['steps/#vote', 'code/agreement/']) {
    await page.goto(site.url + place);
    const editor = page.locator('.cm-content');
    // Retry, because the editor ignores keys until it has moved the cursor to the editable lines.
    for (let tries = 0; !(await editor.textContent())?.includes('@'); tries++) {
      assert.ok(tries < 100, 'the editor takes no keys');
      await editor.focus();
      await page.keyboard.type('@');
    }
    assert.equal(await continueHref(page, 'zh/'), `/zh/${place}`);
  }

  await page.goto(`${site.url}zh/lessons/03-majority/`);
  await page.locator('.scenes[data-ready] .next').click();
  assert.equal(await continueHref(page), '/code/agreement/');

  await page.goto(`${site.url}zh/lessons/03-majority/`);
  await page.locator('[data-cluster=on] [data-node="0"]').click();
  assert.equal(await continueHref(page), '/lessons/03-majority/');
});

test('the menu announces exactly the questions that the review asks', async () => {
  const page = await openWithStorage(progress('03-majority/challenge', '03-majority/why-odd', 'steps/vote'));
  await page.goto(site.url);
  assert.equal(await page.getAttribute('[data-due]', 'data-due'), '1');
  await page.getByRole('link', { name: 'Review' }).click();
  assert.equal(await page.getAttribute('[data-left]', 'data-left'), '1');

  // Finishing the review also removes the link in another tab.
  const { page: other } = await site.open('lessons/');
  await other.getByRole('link', { name: 'Review' }).waitFor();
  await page.locator('[data-question] input').first().check();
  await page.getByRole('button', { name: 'Next' }).click();
  await other.getByRole('link', { name: 'Review' }).waitFor({ state: 'hidden' });
});

test('lesson 0 ends by offering step 1, and the header leads to the steps and the labs', async () => {
  const page = await openWithStorage({});
  await page.goto(`${site.url}lessons/00-crash-the-leader/`);
  await page.waitForSelector('.scenes[data-ready]');
  const print = page.getByRole('button', { name: 'Print the summary' });
  assert.equal(await print.count(), 0);
  await page.locator('.scenes li a').last().click();
  await print.waitFor();
  await page.locator('[data-cluster=on] .clock').waitFor({ state: 'attached' });
  assert.equal(await page.isVisible('.clock'), false);

  await page.getByRole('link', { name: 'Start step 1' }).click();
  await page.waitForURL('**/steps/#candidate');
  const header = page.getByRole('navigation', { name: 'Site' });
  assert.deepEqual(await header.getByRole('link').allInnerTexts(), [
    'Learn',
    'Build',
    'Debug',
    'Playground',
    'Manual',
  ]);
  await header.getByRole('link', { name: 'Build' }).and(page.locator('[aria-current]')).click();
  await page.getByRole('link', { name: 'Part 1 Elect a leader' }).click();
  await page.waitForURL('**/code/election/');
});

test('the list of labs shows one order, and has every part once it is unfolded', async () => {
  const { page } = await site.open('code/');
  assert.deepEqual(await page.locator('.lab h3:visible').allInnerTexts(), [
    '1. Raft',
    '2. Key/value service',
    '3. Lock',
    '4. Sharded key/value service',
  ]);
  await page.getByText('Taking MIT’s course?').click();
  for (const part of Object.values(LAB_PARTS).flat())
    assert.ok(await page.isVisible(`.card[href="/code/${part}/"]`), part);
});

for (const viewport of [
  { width: 1366, height: 657 },
  { width: 390, height: 664 },
])
  test(`the first screen at ${viewport.width}×${viewport.height} has each errand, and each list’s first item`, async () => {
    const page = await openWithStorage({});
    await page.setViewportSize(viewport);
    for (const [path, ...targets] of [
      ['', 'lessons/short/', 'steps/#candidate', 'checkout/'],
      ['lessons/', 'lessons/short/'],
      ['code/', 'steps/#candidate'],
      ['clinic/', 'clinic/01-no-patience/', 'checkout/'],
    ])
      for (const lang of ['', 'zh/']) {
        await page.goto(site.url + lang + path);
        for (const target of targets) {
          const box = await page.locator(`main a[href="/${lang}${target}"]`).first().boundingBox();
          assert.ok(box && box.y + box.height <= viewport.height, `${target} on /${lang}${path}`);
        }
      }
  });

test('“Build” marks an exam and its lab part separately', async () => {
  const page = await openWithStorage(progress('exams/election', 'code/agreement'));
  await page.goto(`${site.url}code/`);
  await page.waitForSelector('.step-chapters[data-ready]');
  const finished = page.locator('.step-chapters').getByRole('link', { name: 'Finished' });
  assert.equal(await finished.count(), 10);
  assert.equal(await finished.last().getAttribute('href'), '/steps/#exam-election');
  assert.equal(await page.getAttribute('.step-chapters [aria-current]', 'href'), '/steps/#start');

  const doneAt = (href: string) => page.getAttribute(`.cards[data-ready] a[href="/${href}"]`, 'data-done');
  assert.deepEqual(await Promise.all(['code/election/', 'code/agreement/'].map(doneAt)), ['0', '1']);
});

test('the button of “Build” and of “Debug” starts or continues that page’s own list', async () => {
  const exams = LAB_PARTS['raft']!.map((part) => `exams/${part}`);
  for (const [path, storage, label, target] of [
    ['code/', {}, 'Start step 1', '/steps/#candidate'],
    ['code/', progress('clinic/01-no-patience'), 'Start step 1', '/steps/#candidate'],
    ['code/', { 'raftlab-last': 'steps/#vote' }, 'Continue: Step 6', '/steps/#vote'],
    ['code/', progress('steps/confirm'), 'Continue: Step 14', '/steps/#commit'],
    ['code/', progress(...exams), 'Continue with the labs', '#labs'],
    ['clinic/', progress('steps/confirm'), 'Start case 1', '/clinic/01-no-patience/'],
    ['clinic/', progress('clinic/01-no-patience'), 'Continue: Case 2', '/clinic/02-one-vote-for-life/'],
  ] as const) {
    const page = await openWithStorage(storage);
    await page.goto(site.url + path);
    const button = page.locator('.go[data-ready] a');
    assert.deepEqual([await button.innerText(), await button.getAttribute('href')], [`${label} →`, target]);
    await page.close();
  }
});
