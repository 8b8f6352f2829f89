// Tests the player with a screen reader's announcements, reduced motion, forced colors and 400 % zoom.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { Page } from 'playwright-core';
import { recordAnnouncements } from './announcements.ts';
import { openSite } from './browser.ts';
import { openLink, player, startLink } from './playground.ts';

const site = await openSite({ serviceWorkers: 'block', reducedMotion: 'reduce' });
after(() => site.close());
await recordAnnouncements(site);

const announcements = (page: Page) => page.locator('[data-announcements] p');

test('with reduced motion, the playground waits for Play', async () => {
  const { page } = await site.open('playground/');
  assert.equal(await page.getAttribute('.transport .play', 'aria-label'), 'Play');
  await page.close();
});

test('a cluster speaks only while it has the focus', async () => {
  const { page } = await site.open('playground/');
  await openLink(page, startLink);
  await announcements(page).waitFor();
  await announcements(page).waitFor({ state: 'detached' });
  assert.equal(await page.locator(`${player} :is([aria-live], [role=status], output)`).count(), 0);

  // Unlike a real click, this event leaves the focus where it is.
  await page.getByRole('button', { name: 'One event forward' }).dispatchEvent('click');
  await page.locator('.caption', { hasText: 'becomes a candidate' }).waitFor();
  const unheard = await page.innerText('.caption');
  await page.press(player, 'ArrowRight');
  await page.locator('.caption', { hasNotText: unheard }).waitFor();
  await announcements(page).first().waitFor();
  assert.deepEqual(await announcements(page).allTextContents(), [await page.innerText('.caption')]);
  await page.close();
});

test('with forced colors, the key’s marks differ, and the current item has an outline', async () => {
  const { page } = await site.open('lessons/10-divergence/');
  await page.emulateMedia({ forcedColors: 'active' });
  const fillOf = (mark: string): Promise<string | undefined> =>
    page
      .locator(`.key .${mark}`)
      .evaluate((e) => getComputedStyle(e, '::before').backgroundColor.match(/\d+/g)?.slice(0, 3).join());
  assert.notEqual(await fillOf('committed'), await fillOf('uncommitted'));

  const current = page.locator('main [aria-current]:not([aria-current=false]):visible').first();
  assert.equal(await current.evaluate((e) => getComputedStyle(e).outlineStyle), 'solid');
  await page.close();
});

test('at 400 % zoom, the clinic shows its cluster', async () => {
  const { page } = await site.open('clinic/04-forgotten-vote/');
  await page.setViewportSize({ width: 320, height: 256 });
  await page.locator('.node').first().waitFor({ state: 'attached' });
  const { height } = (await page.locator('.stage').boundingBox())!;
  assert.ok(height >= 150, `${height} pixels`);
  await page.close();
});
