// Tests the short path, "Raft in 30 minutes", in the browser. It shows pages of several lessons in one document.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { Page } from 'playwright-core';
import { SHORT_PATH } from '../../src/lesson/shortPath.ts';
import { openSite } from './browser.ts';
import { playStory, waitForTaskEnd } from './lessons.ts';
import { PHONE } from './pages.ts';
import { setPace } from './playground.ts';

const site = await openSite({ serviceWorkers: 'block', reducedMotion: 'reduce' });
after(() => site.close());

const COUNT = SHORT_PATH.pages.length;
const waitForPosition = (page: Page, text: string): Promise<void> =>
  page.locator('.lesson-scene.open .kind', { hasText: text }).waitFor();

test('“Next” leads from the home page through the whole path, to the lessons or the exercises', async () => {
  const { page, errors } = await site.open('');
  await page.getByRole('link', { name: 'Raft in 30 minutes' }).click();

  for (let n = 1; n <= COUNT; n++) {
    await waitForPosition(page, `page ${n} of ${COUNT}`);
    await page.waitForSelector('.lesson-stage[data-cluster=on] .node');
    await playStory(page);
    // "Next" stops at each open task and question, and a second press skips it.
    while (!page.url().endsWith(`#scene-${n + 1}`)) await page.click('.scenes .next');
  }

  const choices = await page.locator('.lesson-scene.open .choices a').all();
  const [lessons, exercise] = await Promise.all(choices.map((a) => a.getAttribute('href')));
  assert.equal(lessons, '/lessons/');
  assert.match(exercise!, /^\/steps\/#/);
  assert.deepEqual(errors, []);
  await page.close();
});

test('“Back” returns to the previous lesson’s page, which a reload and the other language keep', async () => {
  const { page, errors } = await site.open('lessons/short/#scene-3');
  await page.waitForSelector('[data-cluster=on] [data-name=C1]');
  await page.getByRole('link', { name: 'Back' }).click();
  await page.waitForSelector('[data-of=old-leader-returns][data-cluster=on]');

  await page.reload();
  await waitForPosition(page, `page 2 of ${COUNT}`);
  await page.getByRole('link', { name: '中文' }).click();
  await waitForPosition(page, '第 2 页');
  assert.deepEqual(errors, []);
  await page.close();
});

test('a phone shows the page’s number instead of the markers', async () => {
  const { page } = await site.open('lessons/short/#scene-3');
  await page.setViewportSize(PHONE);
  await page.locator('.scenes').getByText(`3 of ${COUNT}`).waitFor();
  assert.equal(await page.locator('.scenes ol').isVisible(), false);
  await page.close();
});

test('a task that is solved on the path counts for its lesson', async () => {
  const { page, errors } = await site.open('lessons/');
  await page.getByRole('link', { name: 'Raft in 30 minutes' }).click();
  await page.waitForSelector('[data-of=crash-the-leader][data-cluster=on]');
  await page.getByRole('link', { name: 'Terms and elections' }).click();
  await playStory(page);

  await page.locator('[data-task=king-maker] .choice').first().click();
  await setPace(page, '1');
  await page.click('[data-name=S2]');
  await page.getByRole('button', { name: 'Time out', exact: true }).click();
  await waitForTaskEnd(page, 'king-maker');

  await page.goto(`${site.url}lessons/06-terms-and-elections/`);
  await page.waitForSelector('[data-task=king-maker].done', { state: 'attached' });
  assert.deepEqual(errors, []);
  await page.close();
});
