// Tests the lessons' stories (narrated animations that play sentence by sentence), the "Next" button, and the display
// of a finished lesson.
import assert from 'node:assert/strict';
import { after, before, type TestContext, test } from 'node:test';
import type { Page } from 'playwright-core';
import { requiredIds } from '../../src/lesson/scenarios.ts';
import { emptyProgress, encodeProgress } from '../../src/progress/progress.ts';
import { readLesson } from '../unit/course.ts';
import { openEmpty, openSite, type Site } from './browser.ts';
import { playStory, waitForTaskEnd } from './lessons.ts';
import { PHONE } from './pages.ts';
import { setPace } from './playground.ts';
import { keepAnnouncements } from './spokenCopies.ts';

let site: Site;
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
});
after(async () => {
  await site?.close();
});

/** The lesson page whose story plays Figure 8 of the Raft paper. */
const FIGURE_8 = '10-divergence/#scene-5';

/**
 * Opens a lesson, and closes it when the test ends. The option `done` lists the IDs of finished tasks and questions.
 * The option `still` turns on the browser's preference for reduced motion.
 */
async function open(
  t: TestContext,
  path: string,
  { still = true, done = [] as string[] } = {},
): Promise<Page> {
  const { page, errors } = await openEmpty(site);
  t.after(async () => {
    await page.close();
    assert.deepEqual(errors, []);
  });

  await page.evaluate(
    (progress) => {
      localStorage.clear();
      localStorage.setItem('raftlab-progress', progress);
    },
    encodeProgress({ ...emptyProgress(), done: new Set(done) }),
  );
  await page.emulateMedia({ reducedMotion: still ? 'reduce' : 'no-preference' });
  await page.goto(`${site.url}lessons/${path}`);
  await page.waitForSelector('[data-cluster=on] .node');
  return page;
}

const waitForSentence = (page: Page, n: number) =>
  page.waitForSelector(`.open .narration[data-heard="${n}"]`);
const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();

async function act(page: Page, node: string, name: string): Promise<void> {
  await page.click(`[data-name=${node}]`);
  await press(page, name);
  await page.locator('.pop').waitFor({ state: 'detached' });
}

test('the first sentence plays at once, and a story can be paused', async (t) => {
  const page = await open(t, FIGURE_8, { still: false });
  await waitForSentence(page, 1);
  assert.equal(await page.locator('.sentence:visible').count(), 1);
  await page.evaluate(async () => {
    document.querySelector<HTMLElement>('.scenes .next')!.click();
    await new Promise(requestAnimationFrame);
    document.querySelector<HTMLElement>('[aria-label="Pause the story"]')!.click();
  });
  await press(page, 'Continue the story');
  await waitForSentence(page, 2);
});

test('the arrow keys move through a story, which is announced, and names light up', async (t) => {
  const page = await open(t, FIGURE_8);
  await keepAnnouncements(page);
  const lit = () => page.locator('[data-lit]').evaluateAll((all) => all.map((e) => e.dataset['name']));
  for (let i = 0; i < 2; i++) await page.keyboard.press('ArrowRight');
  await page.waitForSelector('[data-name=S4].leader');
  await page.locator('[data-announcements]', { hasText: 'S4 wins term 2' }).waitFor();
  await page.keyboard.press('ArrowLeft');
  await page.waitForSelector('[data-name=S0].leader');

  await page.focus('.sentence[aria-current]');
  assert.deepEqual(await lit(), ['S0', 'S1']);
  await page.hover('.open .sentence [data-mention=S4]');
  assert.deepEqual(await lit(), ['S4']);
});

test('on a small phone, five servers form a ring, and a story shows one sentence once', async (t) => {
  for (const [path, sentences] of [
    ['00-crash-the-leader/', 0],
    ['09-old-leader/', 3],
  ] as const) {
    const page = await open(t, path);
    await page.setViewportSize({ width: 390, height: 664 });
    for (let sentence = 1; sentence <= Math.max(1, sentences); sentence++) {
      while (sentences > 0 && !(await page.locator(`.open [data-heard="${sentence}"]`).count()))
        await page.click('.scenes .next');
      await page.waitForFunction(() => {
        const tops = [...document.querySelectorAll('.node[data-name^=S] .name')].map(
          (e) => e.getBoundingClientRect().top,
        );
        return innerWidth === 390 && Math.max(...tops) - Math.min(...tops) >= 120;
      });
      assert.equal(await page.locator(':is(.sentence, .subtitle p):visible').count(), Math.min(1, sentences));
    }
  }
});

test('on a phone, the last sentence and the prediction are in view, and “Next” stops there', async (t) => {
  const page = await open(t, FIGURE_8);
  await page.setViewportSize(PHONE);
  await playStory(page);
  assert.match(await page.innerText('.subtitle'), /S4 still has c/);
  await page.waitForFunction(() => {
    const [prediction, text] = ['.open .prediction', '.lesson > .text'].map((s) =>
      document.querySelector(s)!.getBoundingClientRect(),
    );
    return prediction!.top >= text!.top && prediction!.bottom <= text!.bottom;
  });

  await page.click('.scenes .next');
  assert.match(await page.innerText('.reminder'), /still open/);
  await page.getByRole('link', { name: 'Skip →' }).click();
  await page.getByText('It can!').waitFor();
  // "Next" turns the page only when the rest of the text has been in view.
  await page.locator('.lesson > .text').evaluate((pane) => pane.scrollTo(0, pane.scrollHeight));
  await page.click('.scenes .next');
  await page.waitForURL('**/#scene-6');
});

test('skipping a task ends the reminder', async (t) => {
  const page = await open(t, '10-divergence/#task-figure-eight');
  await playStory(page);
  await page.click('.scenes .next');
  await page.getByText('is still open').waitFor();
  await page.click('.open .task .skip');
  await page.getByText('is still open').waitFor({ state: 'detached' });
});

test('“Next” stops at a prediction in a story, and at an open question', async (t) => {
  const page = await open(t, '10-divergence/#scene-4');
  for (let i = 0; i < 2; i++) await page.click('.scenes .next');
  await page.waitForSelector('.narration fieldset:focus');
  await press(page, 'Yes, because S2 asks first.');
  await page.getByText('In fact:').waitFor();
  for (let i = 0; i < 2; i++) await page.click('.scenes .next');
  await page.waitForSelector('[data-question=who-can-win]:focus');
  await page.click('.scenes .next');
  await page.waitForURL('**/#scene-5');
});

test('a learner takes over in the middle of a story, returns, and solves the task', async (t) => {
  const page = await open(t, FIGURE_8);
  await page.click('.scenes .next');
  await act(page, 'S1', 'Crash');
  await page.waitForSelector('[data-name=S1].down');
  await press(page, 'Back to the story');
  await page.waitForSelector('.narration:focus');
  await page.waitForSelector('[data-name=S1]:not(.down)');
  assert.match(await page.innerText('.subtitle'), /The network splits/);

  await playStory(page);
  await press(page, 'Yes.');
  await act(page, 'S4', 'Restart');
  await page.waitForSelector('[data-name=S4]:not(.down)');

  // Replaying a sentence of the story must not discard the learner's actions in the task.
  await page.locator('.open .sentence').nth(5).click();
  await page.waitForSelector('[data-name=S4].down');
  await page.click('.scenes .next');
  await page.waitForSelector('[data-name=S4]:not(.down)');
  await setPace(page, '1');
  for (let i = 0; i < 2; i++) await act(page, 'S4', 'Time out');
  await waitForTaskEnd(page, 'figure-eight');
});

test('an action resumes the cluster after a replay that began right at the end of the story', async (t) => {
  const page = await open(t, FIGURE_8);
  await playStory(page);
  // Start the task and replay a sentence in the same callback, so that the playhead can't advance in between.
  await page.getByRole('button', { name: 'Yes.', exact: true }).evaluate((choice: HTMLElement) => {
    choice.click();
    document.querySelectorAll<HTMLElement>('.open .sentence')[5]!.click();
  });
  await page.waitForSelector('[data-name=S0]:not(.down)');
  await page.click('.scenes .next');
  await page.waitForSelector('[data-name=S0].down');

  await setPace(page, '1');
  for (const action of ['Restart', 'Time out', 'Time out']) await act(page, 'S4', action);
  await waitForTaskEnd(page, 'figure-eight');
});

test('a learner who lets the moment for the first action pass is told so', async (t) => {
  const page = await open(t, '10-divergence/#task-keep-the-unknown');
  await press(page, 'It keeps the entry.');
  await press(page, 'Play');
  await press(page, 'Go back');
  await act(page, 'S0', 'Crash');
  await page.waitForSelector('.open .steps .on');
});

test('after “Back”, “Next” first returns to an open prediction, and then stops there', async (t) => {
  const page = await open(t, '10-divergence/#scene-4');
  for (const key of ['ArrowRight', 'ArrowLeft', 'ArrowRight']) await page.keyboard.press(key);
  assert.match(await page.innerText('.subtitle'), /S2 times out first/);
  await page.keyboard.press('ArrowRight');
  await page.waitForSelector('.narration fieldset:focus');
});

test('a task that was solved on an earlier visit starts again with its tools and its help', async (t) => {
  const page = await open(t, '10-divergence/#task-three-histories', {
    done: ['10-divergence/three-histories'],
  });
  await press(page, 'Start again');
  await page.getByRole('button', { name: 'Heal all links' }).waitFor();
  await page.click('.open .task summary');
  await page.locator('.open .task details button').first().click();
  await page.locator('.pop .now', { hasText: 'Restart' }).waitFor();
});

test('a learner who returns to an open checklist has the tools for it', async (t) => {
  const page = await open(t, '10-divergence/#task-three-histories');
  await press(page, 'It merges all entries.');
  for (const n of [1, 0]) await page.locator('.scenes li a').nth(n).click();
  await playStory(page);
  await page.getByRole('button', { name: 'Heal all links' }).waitFor();
});

test('a learner who acts before a task’s start time is told to start again', async (t) => {
  const page = await open(t, '10-divergence/#task-challenge');
  await page.press('.raftlab-player', 'Home');
  await act(page, 'S0', 'Crash');
  const alert = page.getByText('this try doesn’t count');
  await alert.waitFor();
  await press(page, 'Start again');
  await alert.waitFor({ state: 'detached' });
});

test('“Skip to content” keeps the page, and “Let the cluster run” keeps the focus', async (t) => {
  const page = await open(t, '10-divergence/#scene-10');
  await playStory(page);
  await page.getByRole('link', { name: 'Skip to content' }).press('Enter');
  await press(page, 'Let the cluster run');
  await page.waitForSelector('.transport .play:focus');
  assert.equal(await page.innerText('.open h2'), 'One question repairs a log');
});

test('without WebAssembly, a story is plain text and its task is shown', async (t) => {
  const page = await open(t, FIGURE_8);
  await page.addInitScript('delete globalThis.WebAssembly');
  await page.reload();
  await page.waitForSelector('[data-task=figure-eight]');
  assert.equal(await page.locator('.sentence:visible').count(), 7);
});

test('lesson 0 moves at once, and offers only what its task needs', async (t) => {
  const page = await open(t, '00-crash-the-leader/', { still: false });
  await page.getByText('Its heartbeats tell the others').waitFor();
  await page.click('.node.leader');
  await page.waitForSelector('.pop');
  assert.equal(await page.locator('.lesson-stage button:visible').count(), 2, '“Crash” and “Pause”');
});

test('a link to a deleted page opens the summary, and a finished lesson looks finished', async (t) => {
  const done = requiredIds(readLesson('10-divergence')).map((id) => `10-divergence/${id}`);
  const page = await open(t, '10-divergence/#scene-7', { done });
  await page.getByText('You have finished this lesson').waitFor();
  assert.equal(await page.locator('.scenes li a:not(.done, .optional)').count(), 0);
});
