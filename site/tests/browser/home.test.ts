// The way through the site: the home page, the header, and the end of the first lesson.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'playwright-core';
import { encodeProgress, nothing } from '../../src/lesson/progress.ts';
import { RELEASED } from '../released/released.ts';
import { openEmpty, openSite, type Site } from './browser.ts';
import { TOOLCHAIN, withhold } from './coding.ts';

let site: Site;
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
  await withhold(site, TOOLCHAIN);
});
after(async () => {
  await site?.close();
});

/** Opens an empty page in a browser that has stored only this. */
async function having(texts: Record<string, string>): Promise<Page> {
  const { page } = await openEmpty(site);
  await page.evaluate((all) => {
    localStorage.clear();
    for (const [key, text] of Object.entries(all)) localStorage.setItem(key, text);
  }, texts);
  return page;
}

const progress = (...ids: string[]) => ({
  'raftlab-progress': encodeProgress({ ...nothing(), done: new Set(ids) }),
});

/** Opens the home page, and returns where its main button leads. */
async function onward(page: Page, lang = ''): Promise<string | null> {
  await page.goto(site.url + lang);
  return page.locator('.go[data-ready] a').getAttribute('href');
}

const counts = async (page: Page): Promise<string[]> => {
  await page.waitForSelector('.chapters[data-ready]');
  return (await page.locator('.chapters a').allInnerTexts()).map((t) => t.replace(/\s+/g, ' '));
};

test('the chapters count what is finished, and no lab is called done', async () => {
  const page = await having(
    progress('00-crash-the-leader/crash-the-leader', 'steps/confirm', 'code/election'),
  );
  assert.equal(await onward(page), '/steps/#commit');
  assert.deepEqual(await counts(page), [
    'Lessons 0–3 0 of 4',
    'Lessons 4–5 0 of 2',
    ...['Lessons 6–9 0 of 4', 'Steps 1–9 9 of 9', 'Exam 1 of 1'],
    ...['Lesson 10 0 of 1', 'Steps 10–20 4 of 11', 'Exam 0 of 1'],
    ...['Steps 21–24 0 of 4', 'Exam 0 of 1'],
    ...['Lessons 11–12 0 of 2', 'Steps 25–26 0 of 2', 'Exam 0 of 1'],
    'Lessons 13–14 0 of 2',
  ]);
  assert.equal(await page.innerText('.chapters [aria-current] h3'), 'Replicating the log');
  assert.equal(await page.locator('main a[href*="code/election"]').count(), 0);
  await page.close();
});

test('the progress of each release shows, and continues', async () => {
  const releases = new Map(RELEASED);
  let page = await having(releases.get('b13967f')!.localStorage);
  assert.equal(await onward(page), '/lessons/02-split-brain/');
  await page.close();
  page = await having(releases.get('47a1d1d5')!.localStorage);
  assert.equal(await onward(page), '/steps/#exam-persistence'); // the only code that is left
  assert.deepEqual(
    (await counts(page)).filter((row) => !row.startsWith('Lesson')),
    [
      ...['Steps 1–9 9 of 9', 'Exam 1 of 1', 'Steps 10–20 11 of 11', 'Exam 1 of 1'],
      ...['Steps 21–24 4 of 4', 'Exam 0 of 1', 'Steps 25–26 2 of 2', 'Exam 1 of 1'],
    ],
  );
  await page.close();
});

test('Continue follows the learner’s work in either language, but not their reading', async () => {
  const page = await having({});
  for (const place of ['steps/#vote', 'code/agreement/']) {
    await page.goto(site.url + place);
    const editor = page.locator('.cm-content');
    // A key that comes before the editor has put its cursor into the gap types nothing.
    for (let tries = 0; !(await editor.textContent())?.includes('@'); tries++) {
      assert.ok(tries < 100, 'the editor takes no keys');
      await editor.focus();
      await page.keyboard.type('@');
    }
    assert.equal(await onward(page, 'zh/'), `/zh/${place}`);
  }
  await page.goto(`${site.url}zh/lessons/03-majority/`);
  await page.locator('.scenes[data-ready] .next').click();
  assert.equal(await onward(page), '/code/agreement/');
  await page.goto(`${site.url}zh/lessons/03-majority/`);
  await page.locator('[data-cluster=on] [data-node="0"]').click();
  assert.equal(await onward(page), '/lessons/03-majority/');
  await page.close();
});

test('the home page announces exactly the questions that the review asks', async () => {
  const page = await having(progress('03-majority/challenge', '03-majority/why-odd', 'steps/vote'));
  await page.goto(site.url);
  assert.equal(await page.getAttribute('[data-due]', 'data-due'), '1');
  await page.click('[data-due]');
  assert.equal(await page.getAttribute('[data-left]', 'data-left'), '1');
  await page.close();
});

test('lesson 0 ends by offering step 1, and the header leads to the steps and the labs', async () => {
  const page = await having({});
  await page.goto(`${site.url}lessons/00-crash-the-leader/`);
  await page.locator('.scenes[data-ready] li a').last().click();
  await page.locator('[data-cluster=on] .clock').waitFor({ state: 'attached' });
  assert.equal(await page.isVisible('.clock'), false);
  await page.getByRole('link', { name: 'Start step 1' }).click();
  await page.waitForURL('**/steps/#candidate');
  const header = page.getByRole('navigation', { name: 'Site' });
  assert.equal(await header.getByRole('link', { name: 'Write Raft' }).getAttribute('href'), '/steps/');
  await header.getByRole('link', { name: 'Labs' }).click();
  await page.getByRole('link', { name: 'Elect a leader' }).click();
  await page.waitForURL('**/code/election/');
  await page.close();
});
