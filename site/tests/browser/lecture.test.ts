// A lesson in a lecture: one key for each step, and a summary on one page.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { openSite, type Site } from './browser.ts';
import { pagesOnPaper } from './lessons.ts';

let site: Site;
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
});
after(async () => {
  await site?.close();
});

test('one key shows the next part, solves a task or answers a question', async () => {
  const { page, errors } = await site.open('lessons/12-snapshots/');
  await page.waitForSelector('[data-cluster=on]');
  await page.waitForSelector('.scenes[data-ready]');
  assert.equal(await page.getByRole('button', { name: 'Present' }).count(), 0, 'learners see no such button');
  await page.goto(site.url);
  await page.getByRole('link', { name: 'Present the lessons in class' }).click();
  await page.getByLabel('Add a “Present” button').check();
  await page.goto(`${site.url}lessons/12-snapshots/`);
  await page.waitForSelector('[data-cluster=on]');
  await page.getByRole('button', { name: 'Present' }).click();
  assert.equal(await page.locator('.lesson-scene.open .words > p:visible').count(), 1);
  for (let i = 0; i < 4; i++) await page.keyboard.press('PageDown');
  // The class votes before the run.
  await page.locator('[data-task=first-snapshot] .choice').first().waitFor();
  await page.keyboard.press('PageDown');
  await page.waitForSelector('[data-of=first-snapshot][data-cluster=on]');
  for (let i = 0; i < 5; i++) await page.keyboard.press('ArrowRight');
  await page.waitForSelector('[data-question=own-snapshot].done');
  await page.keyboard.press('PageUp');
  assert.equal(await page.locator('[data-question=own-snapshot]').isVisible(), false);
  await page.keyboard.press('Escape');
  await page.locator('[data-question=own-snapshot]').waitFor();
  assert.equal(await pagesOnPaper(page), 1);
  assert.deepEqual(errors, []);
  await page.close();
});
