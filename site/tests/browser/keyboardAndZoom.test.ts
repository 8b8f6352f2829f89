// Tests the lessons and the review with the keyboard, and in the small window that 200 % zoom leaves.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { Locator } from 'playwright-core';
import { plainText } from '../../src/lesson/inlineMarkdown.ts';
import { emptyProgress, encodeProgress } from '../../src/progress/progress.ts';
import { readLesson } from '../unit/course.ts';
import { findOverflow } from './accessibility.ts';
import { openEmpty, openSite } from './browser.ts';
import { playStory } from './lessons.ts';
import { keepAnnouncements } from './spokenCopies.ts';

/** A window of 1440×800 pixels at 200 % zoom. */
const ZOOMED = { width: 720, height: 400 };

const site = await openSite({ serviceWorkers: 'block', reducedMotion: 'reduce', viewport: ZOOMED });
after(() => site.close());

async function openWithProgress(path: string, done: string[]) {
  const { page } = await openEmpty(site);
  const progress = encodeProgress({ ...emptyProgress(), done: new Set(done) });
  await page.evaluate((p) => localStorage.setItem('raftlab-progress', p), progress);
  await page.goto(site.url + path);
  return page;
}

const boundsOf = (element: Locator): Promise<DOMRect> =>
  element.evaluate((e) => e.getBoundingClientRect().toJSON());

test('arrow keys submit no answer, Enter and Space do, and the focus follows the review', async () => {
  const page = await openWithProgress('review/', ['03-majority/why-odd', '02-split-brain/go-on-alone']);
  const stored = () => page.evaluate(() => localStorage.getItem('raftlab-progress-3'));

  for (const [key, focused] of [
    ['Enter', 'h2'],
    ['Space', 'p'],
  ] as const) {
    await page.locator('[data-question][data-ready] [type=radio]').first().focus();
    const before = await stored();
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('ArrowDown');
    await page.getByRole('button', { name: 'Check' }).waitFor();
    assert.equal(await stored(), before);

    await page.keyboard.press(key);
    await page.waitForSelector('.choice:has(:focus) .why');
    assert.notEqual(await stored(), before);

    const next = page.getByRole('button', { name: 'Next' });
    await next.focus();
    const ring = await next.evaluate((e) => [
      getComputedStyle(e).outlineWidth,
      getComputedStyle(e).outlineOffset,
    ]);
    assert.deepEqual(ring, ['3px', '2px']);
    await page.keyboard.press('Enter');
    await page.waitForSelector(`.review > ${focused}:focus`);
  }
  await page.close();
});

test('the instructions that follow a prediction are announced', async () => {
  const page = await openWithProgress('lessons/00-crash-the-leader/', []);
  await keepAnnouncements(page);
  await page.waitForSelector('[data-cluster=on]');
  await playStory(page);
  const announcement = page.locator('[data-announcements]');
  const { text } = readLesson('00-crash-the-leader').tasks[0]!;
  assert.equal(await announcement.filter({ hasText: plainText(text.en) }).count(), 0);

  await page.locator('.task.mine .choice').first().press('Enter');
  const item = await page.innerText('.task.mine .next .item');
  await announcement.filter({ hasText: item }).waitFor();
  await page.close();
});

test('at 200 % zoom, the text, the cluster and “Next” are in view together', async () => {
  const page = await openWithProgress('lessons/10-divergence/#scene-5', []);
  await page.waitForSelector('[data-cluster=on] .node');
  await page.focus('.scenes .next');

  const stage = await boundsOf(page.locator('.lesson-stage'));
  assert.deepEqual([stage.top, stage.bottom], [0, ZOOMED.height]);
  for (const selector of ['.lesson > .text', '.scenes .next']) {
    const { right, bottom } = await boundsOf(page.locator(selector));
    assert.ok(right <= stage.left && bottom <= ZOOMED.height, selector);
  }
  assert.equal(await findOverflow(page), '');
  await page.close();
});

test('200 % zoom enlarges the labels, and a prediction brings the first instruction into view', async () => {
  const page = await openWithProgress('lessons/10-divergence/#scene-5', []);
  await page.waitForSelector('[data-cluster=on] .node');
  await playStory(page);
  await page.locator('.task.mine .choice').first().press('Enter');
  const item = await boundsOf(page.locator('.task.mine .next'));
  const pane = await boundsOf(page.locator('.lesson > .text'));
  assert.ok(item.top >= pane.top && item.bottom <= pane.bottom);

  const labelHeights = () =>
    Promise.all(
      ['.token .name', '.token .term', '.entry text'].map(
        async (label) => (await boundsOf(page.locator(`.lesson-stage ${label}`).first())).height,
      ),
    );
  const zoomed = await labelHeights();
  await page.setViewportSize({ width: 2 * ZOOMED.width, height: 2 * ZOOMED.height });
  await page.waitForFunction(
    (width) => document.querySelector('.stage svg')!.clientWidth > width,
    ZOOMED.width,
  );
  for (const [i, height] of (await labelHeights()).entries())
    assert.ok(2 * zoomed[i]! > height, `${zoomed[i]} pixels at 200 %, and ${height} at 100 %`);
  await page.close();
});

test('“Next” shows all text after a solved task before it turns the page', async () => {
  const page = await openWithProgress('lessons/06-terms-and-elections/#scene-1', [
    '06-terms-and-elections/king-maker',
  ]);
  await page.waitForSelector('[data-cluster=on] .node');
  await playStory(page);
  const pane = page.locator('.lesson > .text');
  const view = await boundsOf(pane);
  const text = page.locator('.lesson-scene.open astro-island:has(.task) + .words');

  // The height of the part of the text that the learner has seen without a gap.
  let seen = 0;
  const { height } = await boundsOf(text);
  while (page.url().endsWith('#scene-1')) {
    const { top } = await boundsOf(text);
    if (top + seen >= view.top) seen = Math.max(seen, view.bottom - top);
    await page.click('.scenes .next');
  }
  assert.ok(height > 0 && seen >= height - 1, `${seen} of ${height} pixels`);
  await page.close();
});
