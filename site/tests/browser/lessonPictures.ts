// Walks through a lesson in the browser, and stops at each picture that the learner gets time to look at.
import type { Page } from 'playwright-core';
import type { Lang } from '../../src/base/lang.ts';
import { lessonMessages } from '../../src/lesson/messages.ts';
import { waitForTaskEnd } from './lessons.ts';
import { setPace } from './playground.ts';

const OPEN_PAGE = '.lesson-scene.open';

/** Waits until the picture is drawn at the size of its view. */
export async function waitForPicture(page: Page): Promise<void> {
  await page.waitForSelector('.lesson-stage[data-cluster=on] .node .name');
  await page.waitForFunction(() => {
    const svg = document.querySelector('.lesson-stage .stage > svg');
    return svg && svg.clientHeight === svg.parentElement!.clientHeight;
  });
}

/** Plays the open page's story, and yields the number of each sentence at its end. */
async function* playSentences(page: Page): AsyncGenerator<number> {
  const sentences = await page.locator(`${OPEN_PAGE} .narration li`).all();
  for (const [i, sentence] of sentences.entries()) {
    const heard = page.locator(`${OPEN_PAGE} .narration[data-heard="${i + 1}"]`);
    const choice = sentence.locator('.choice').first();
    if (i === 0) await heard.waitFor();
    // "Next" may first scroll to text that is out of view.
    while ((await heard.count()) === 0)
      await ((await choice.count()) > 0 ? choice : page.locator('.scenes .next')).click();
    yield i + 1;
  }
}

/** Makes a task's prediction, and then watches its solution. Yields the name of each phase. */
async function* playTask(page: Page, id: string, lang: Lang): AsyncGenerator<string> {
  const task = page.locator(`[data-task="${id}"]`);
  const choice = task.locator('.choice').first();
  if ((await choice.count()) > 0) {
    yield 'prediction';
    await choice.click();
    await page.waitForSelector(`[data-of="${id}"][data-cluster=on]`);
  }
  yield 'start';

  await task.locator('summary').click();
  await task.getByRole('button', { name: lessonMessages(lang).showSolution }).click();
  await page.waitForSelector(`[data-of="${id}"][data-cluster=on]`);
  await setPace(page, '10');
  await waitForTaskEnd(page, id);
  yield 'end';
}

/**
 * Shows each picture of the open lesson, and yields its name, such as "2-sentence-3" or "2-two-majorities-end". The
 * browser must prefer reduced motion, so that a sentence ends at once.
 */
export async function* showPictures(page: Page, lang: Lang): AsyncGenerator<string> {
  await page.waitForSelector('.scenes[data-ready]');
  for (const [i, link] of (await page.locator('.scenes li a').all()).entries()) {
    if (i > 0) await link.click();
    const scene = page.locator('.lesson-scene').nth(i).and(page.locator('.open'));
    if ((await scene.getAttribute('data-picture')) !== 'cluster') continue;
    await waitForPicture(page);
    if ((await scene.locator('.narration, .task').count()) === 0) yield `${i + 1}`;

    for await (const sentence of playSentences(page)) yield `${i + 1}-sentence-${sentence}`;
    for (const task of await scene.locator('.task').all()) {
      const id = (await task.getAttribute('data-task'))!;
      for await (const phase of playTask(page, id, lang)) yield `${i + 1}-${id}-${phase}`;
    }
  }
}
