// Helpers that drive the lessons in the browser. A lesson is a sequence of pages. A page can contain a story (a
// narrated animation), tasks to solve on a simulated cluster, and questions.
import assert from 'node:assert/strict';
import type { Locator, Page } from 'playwright-core';
import { lessonMessages } from '../../src/lesson/messages.ts';
import { readLesson } from '../unit/course.ts';
import { openEmpty, type Site } from './browser.ts';
import { setPace } from './playground.ts';

/**
 * If the open lesson page has a story (a narrated animation), presses "Next" until the story ends. Whenever the story
 * asks for a prediction, this picks the first choice.
 */
export async function playStory(page: Page): Promise<void> {
  const story = page.locator('.lesson-scene.open .narration');
  if ((await story.count()) === 0) return;
  await story.and(page.locator('[data-ready]')).waitFor();

  // Check and click in the same callback. Otherwise the story could end in between, and "Next" would turn the page.
  await page.waitForFunction(() => {
    const untold = document.querySelector('.lesson-scene.open .narration:not([data-told])');
    if (!untold) return true;
    (untold.querySelector<HTMLElement>('.choice') ??
      document.querySelector<HTMLElement>('.scenes .next'))!.click();
    return false;
  });
}

/**
 * Turns to the lesson page that contains the selected element, and waits until the element is interactive. An
 * unfinished task hides the content below it, so this skips any tasks above the element.
 */
export async function openPageWith(page: Page, selector: string): Promise<void> {
  await page.waitForSelector('.scenes[data-ready]');
  const pageIndex = await page.locator(selector).evaluate((e) => {
    const all = [...document.querySelectorAll('[data-scene]')];
    return all.indexOf(e.closest('[data-scene]')!);
  });
  if (pageIndex >= 0) await page.locator('.scenes li a').nth(pageIndex).click();
  await playStory(page);

  while (!(await page.locator(selector).isVisible())) {
    const before = page.locator('.lesson-scene.open .task:not([data-over])').first();
    const id = await before.getAttribute('data-task');
    await before.locator('.skip').click();
    await page.waitForSelector(`[data-task="${id}"][data-over]`);
  }
  await page.waitForSelector(`${selector}[data-ready]`);
}

/** Waits until the task is solved, or its solution was watched. */
export const waitForTaskEnd = (page: Page, id: string): Promise<unknown> =>
  page.waitForSelector(`[data-task="${id}"][data-over]`);

/** Watches the solution of each task of a lesson. Then answers each question twice: wrongly, and then correctly. */
export async function completeLesson(site: Site, lang: 'en' | 'zh', name: string): Promise<void> {
  const m = lessonMessages(lang);
  const lesson = readLesson(name);
  const { page, errors } = await openEmpty(site);
  await page.evaluate(() => localStorage.clear());
  await page.goto(`${site.url}${lang === 'zh' ? 'zh/' : ''}lessons/${name}/`);

  for (const task of lesson.tasks) {
    await openPageWith(page, `[data-task="${task.id}"]`);
    assert.ok((await page.textContent(`#task-${task.id}`))!.includes(task.title[lang]));
    await page.locator(`[data-task="${task.id}"] summary`).click();
    await page.locator(`[data-task="${task.id}"]`).getByRole('button', { name: m.showSolution }).click();
    await page.waitForSelector(`[data-of="${task.id}"][data-cluster=on]`);
    await setPace(page, '10');
    await waitForTaskEnd(page, task.id);
    assert.equal(await page.locator(`[data-task="${task.id}"].done`).count(), 0, 'watching is not solving');
    assert.doesNotMatch(await page.innerText(`[data-task="${task.id}"]`), /`/);
  }

  for (const q of lesson.questions) {
    const box = `[data-question="${q.id}"]`;
    await openPageWith(page, box);
    const order = (await page.getAttribute(box, 'data-order'))!.split(',').map(Number);
    const input = (choice: number) => page.locator(`${box} input`).nth(order.indexOf(choice));
    const several = q.choices.filter((c) => c.correct).length > 1;

    const wrong = q.choices.findIndex((c) => !c.correct);
    await input(wrong).check();
    if (several) await page.locator(box).getByRole('button', { name: m.check }).click();
    await page.waitForSelector(`${box} .choice.wrong .why`);
    assert.equal(await page.locator(`${box}.done`).count(), 0, 'a wrong answer does not count');

    if (several) await input(wrong).uncheck();
    for (const [i, c] of q.choices.entries()) if (c.correct) await input(i).check();
    if (several) await page.locator(box).getByRole('button', { name: m.check }).click();
    await page.waitForSelector(`${box}.done`);
  }

  const all = lesson.questions.length;
  await page.waitForSelector(`[data-done="${all}"]`);
  await page.reload();
  await page.waitForSelector(`[data-done="${all}"]`); // the progress survived the reload
  assert.deepEqual(errors, []);
  await page.close();
}

/** Opens and starts a task. If the task asks for a prediction, it picks the first choice. */
async function startTask(page: Page, id: string): Promise<Locator> {
  const box = `[data-task="${id}"]`;
  const task = page.locator(box);
  await openPageWith(page, box);
  await task.locator('.choice').or(task.locator('.main')).first().click();
  await page.waitForSelector(`[data-of="${id}"][data-cluster=on]`);
  return task;
}

/** Opens a challenge (a task without a checklist), and leaves its cluster paused. */
async function openChallenge(page: Page, id: string): Promise<Locator> {
  await openPageWith(page, `[data-task="${id}"]`);
  await page.waitForSelector(`[data-of="${id}"][data-cluster=on]`);
  return page.locator(`[data-task="${id}"]`);
}

/** Starts to observe an element. The returned function reports whether the text appeared, however briefly. */
async function watchFor(element: Locator, text: string): Promise<() => Promise<boolean>> {
  const state = await element.evaluateHandle((e, text) => {
    const state = { seen: false };
    const look = () => (state.seen ||= e.textContent.includes(text));
    new MutationObserver(look).observe(e, { childList: true, subtree: true });
    return state;
  }, text);
  return () => state.evaluate((s) => s.seen);
}

/**
 * Solves the tasks `ids` of a lesson by repeatedly pressing "Show the next action" and doing the suggested action.
 * Waits `pause` ms before each click.
 */
export async function askForHelp(site: Site, name: string, ids: string[], pause = 0): Promise<void> {
  const { page, errors } = await site.open(`lessons/${name}/`);
  for (const id of ids) {
    // Keep the cluster of a challenge (a task without a checklist) paused. The challenge's solution depends on timing,
    // and can fail if it starts later, for example just before a heartbeat.
    const { challenge } = readLesson(name).tasks.find((t) => t.id === id)!;
    const task = await (challenge ? openChallenge(page, id) : startTask(page, id));
    const gaveUp = await watchFor(task, lessonMessages('en').stuck);

    await task.locator('summary').click();
    const help = task.locator('button:enabled', { hasText: 'Show the next action' });
    const next = page.locator('.lesson-stage button.now');
    const won = page.locator('.won');
    await help.click();
    // Speed up only after asking for help, or the cluster would run past the time for the first action.
    await setPace(page, '10');
    for (let presses = 0; (await won.count()) === 0; presses++) {
      assert.ok(presses < 60, `${name} ${id} is not solved`);
      await won.or(next).or(help).first().waitFor();
      // Imitate a slow learner. The lesson must keep the cluster paused while it waits for the action.
      await page.waitForTimeout(pause);
      await next
        .or(help)
        .first()
        .click({ timeout: 1000 })
        .catch(() => undefined);
    }

    assert.match((await task.locator('h3').textContent()) ?? '', /with help/);
    assert.equal(await gaveUp(), false, `${name} ${id} said "Start again" on the way`);
  }
  assert.deepEqual(errors, []);
  await page.close();
}

/**
 * Presses all visible buttons of the cluster several times in each task of a lesson. It never selects a server or asks
 * for help. Returns the IDs of the tasks that were solved this way.
 */
export async function pressQuickActions(site: Site, name: string): Promise<string[]> {
  const { page, errors } = await site.open(`lessons/${name}/`);
  for (const { id } of readLesson(name).tasks) {
    await startTask(page, id);
    await setPace(page, '10');
    for (let round = 0; round < 8; round++) {
      await page.locator('.lesson-stage button:visible').evaluateAll((all) => {
        for (const button of all) (button as HTMLElement).click();
      });
      await page.waitForTimeout(250);
    }
  }

  const solved = await page
    .locator('.task.done')
    .evaluateAll((all) => all.map((t) => (t as HTMLElement).dataset['task']!));
  assert.deepEqual(errors, []);
  await page.close();
  return solved;
}

/** Returns the number of A4 sheets that the page takes in print. */
export async function countPrintedPages(page: Page): Promise<number> {
  return (await page.pdf({ format: 'A4' })).toString('latin1').match(/\/Type\s*\/Page\b/g)!.length;
}
