// Tests lecture mode, in which an instructor presents a lesson with a single key, and the printed summary.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { openSite, type Site } from './browser.ts';
import { countPrintedPages } from './lessons.ts';

let site: Site;
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
});
after(async () => {
  await site?.close();
});

test('one key shows the next part, solves a task or answers a question', async () => {
  const { page, errors } = await site.open('lessons/10-divergence/');
  await page.waitForSelector('[data-cluster=on]');
  await page.waitForSelector('.scenes[data-ready]');
  await page.getByRole('button', { name: 'Present' }).click();
  assert.equal(await page.locator('.lesson-scene.open .words > p:visible').count(), 1);

  const pressUntil = async (key: string, selector: string): Promise<number> => {
    let presses = 0;
    for (; !(await page.locator(selector).first().isVisible()); presses++) {
      assert.ok(presses < 40, selector);
      await page.keyboard.press(key);
    }
    return presses;
  };

  // Each key press plays one sentence of the narrated animation. The task then asks the class to predict the outcome,
  // and one more press starts the task's solution.
  assert.ok((await pressUntil('PageDown', '[data-task=three-histories] .choice')) > 6);
  await page.keyboard.press('PageDown');
  await page.waitForSelector('[data-node="1"]:not(.down)');

  const question = '[data-question=may-it-be-dropped]';
  await pressUntil('ArrowRight', `${question}.done`);
  await page.keyboard.press('PageUp');
  assert.equal(await page.locator(question).isVisible(), false);
  await page.keyboard.press('Escape');
  await page.locator(question).waitFor();
  assert.equal(await countPrintedPages(page), 1);
  assert.deepEqual(errors, []);
  await page.close();
});

test('a block that the teacher has not revealed stays hidden when its state changes', async (t) => {
  const own = await openSite({ serviceWorkers: 'block' });
  t.after(() => own.close());
  const { page } = await own.open('lessons/10-divergence/#question-may-it-be-dropped');
  const question = page.locator('[data-question=may-it-be-dropped][data-ready]');
  await question.waitFor();
  await page.getByRole('button', { name: 'Present' }).click();
  assert.equal(await question.isVisible(), false);

  await question.locator('[data-correct] input').evaluate((input: HTMLElement) => input.click());
  await question.and(page.locator('.done')).waitFor({ state: 'attached' });
  assert.equal(await question.isVisible(), false);
});
