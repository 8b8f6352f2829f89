// Tests the lessons' pictures as the browser draws them: their text is readable on a phone, and the player stops on a
// task's last picture.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Page } from 'playwright-core';
import { lessonNames } from '../../src/lesson/names.mjs';
import { cases } from '../cases.ts';
import { openSite, type Site } from './browser.ts';
import { showPictures, waitForPicture } from './lessonPictures.ts';
import { openPageWith, waitForTaskEnd } from './lessons.ts';
import { setPace } from './playground.ts';

let site: Site;
before(async () => {
  site = await openSite({
    viewport: { width: 390, height: 720 },
    hasTouch: true,
    isMobile: true,
    reducedMotion: 'reduce',
    serviceWorkers: 'block',
  });
});
after(async () => {
  await site?.close();
});

/** Returns each text of the picture and of the banner for a broken promise that is hidden or smaller than 11 px. */
const findUnreadableTexts = (page: Page): Promise<string[]> =>
  page.locator('.lesson-stage :is(.stage > svg text, .broken span)').evaluateAll((texts) =>
    texts.flatMap((text) => {
      const scale = text instanceof SVGTextElement ? text.getScreenCTM()! : new DOMMatrix();
      const px = (Number.parseFloat(getComputedStyle(text).fontSize) * Math.hypot(scale.c, scale.d)).toFixed(
        1,
      );
      const words = text.textContent.trim();
      const { top, bottom, height } = text.getBoundingClientRect();
      const stage = text.closest('.lesson-stage')!.getBoundingClientRect();
      const isHidden = height <= 1 || bottom <= stage.top || top >= stage.bottom;
      return words && (isHidden || Number(px) < 11)
        ? [`"${words}" ${isHidden ? 'is hidden' : `has ${px} px`}`]
        : [];
    }),
  );

const ALL_LESSONS = (lessonNames() as string[]).flatMap((name) => [
  `lessons/${name}/`,
  `zh/lessons/${name}/`,
]);

for (const path of cases(['lessons/14-membership/', 'zh/lessons/13-exactly-once/'], ALL_LESSONS)) {
  test(`${path}: on a phone, no label of a picture is smaller than 11 px`, async () => {
    const { page, errors } = await site.open(path);
    const unreadable: string[] = [];
    let count = 0;
    for await (const picture of showPictures(page, path.startsWith('zh') ? 'zh' : 'en')) {
      await waitForPicture(page);
      unreadable.push(...(await findUnreadableTexts(page)).map((text) => `${picture}: ${text}`));
      count++;
    }

    await page.evaluate(() => localStorage.clear());
    await page.close();
    assert.ok(count > 0);
    assert.deepEqual([unreadable, errors], [[], []]);
  });
}

test('the player stops on the last picture of a task, although its goal is reached earlier', async () => {
  const { page, errors } = await site.open('lessons/10-divergence/');
  const task = page.locator('[data-task="figure-eight"]');
  await openPageWith(page, '[data-task="figure-eight"]');
  await task.locator('.choice').first().click();
  await waitForPicture(page);
  for (const [action, items] of [
    [/^Restart/, 1],
    [/time out/i, 1],
    [/time out/i, 2],
  ] as const) {
    await page.click('[data-name=S4]');
    await page.locator('.pop').getByRole('button', { name: action }).click();
    await task
      .locator('.steps .on')
      .nth(items - 1)
      .waitFor();
    await page.waitForSelector('[data-name=S4]:not(.down)');
  }
  // A constant speed would hide the fault, because only the pace of key events stops in the middle of an instant.
  await setPace(page, 'fast');
  await waitForTaskEnd(page, 'figure-eight');

  const logs = await page
    .locator('.lesson-stage .node')
    .evaluateAll((nodes) =>
      nodes.map((n) =>
        [...n.querySelectorAll('.entry text:not(.detail)')].map((t) => t.textContent.trim()).join(''),
      ),
    );
  assert.deepEqual(logs, ['ab', 'ac', 'ac', 'ac', 'ac']);
  assert.equal(await task.and(page.locator('.done')).count(), 1);
  await page.evaluate(() => localStorage.clear());
  await page.close();
  assert.deepEqual(errors, []);
});
