// Tests the menu of actions that opens on a selected server, on a phone and with the keyboard.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ENGINE_VERSION, encodeLink } from '../../src/cluster/share.ts';
import { emptyClusterScript } from '../../src/playground/scenarios.ts';
import { openSite, type Site } from './browser.ts';
import { PHONE, SMALL_PHONE } from './pages.ts';
import { hash, openLink } from './playground.ts';

let site: Site;
before(async () => {
  site = await openSite({ serviceWorkers: 'block', viewport: PHONE });
});
after(async () => {
  await site?.close();
});

for (const [name, path] of [
  ['a lesson', 'zh/lessons/10-divergence/#task-figure-eight'],
  ['the playground', 'zh/playground/'],
] as const) {
  test(`in ${name}, a menu leaves its server visible`, async () => {
    const { page, errors } = await site.open(path);
    const waitForNoOverlap = (server: number) =>
      page.waitForFunction((node) => {
        const menu = document.querySelector('.pop')?.getBoundingClientRect();
        const body = document.querySelector(`.selected[data-node="${node}"] .body`)?.getBoundingClientRect();
        if (!menu || !body) return false;
        return (
          menu.left > body.right || menu.right < body.left || menu.top > body.bottom || menu.bottom < body.top
        );
      }, server);

    for (let i = 0; i < 5; i++) {
      await page.click(`[data-node="${i}"] .body`);
      await waitForNoOverlap(i);
      await page.click('.pop [aria-expanded=false]');
      await waitForNoOverlap(i);
      await page.click('.pop [aria-expanded=true]');
      await page.keyboard.press('Escape');
      await page.locator('.pop').waitFor({ state: 'detached' });
    }
    assert.deepEqual(errors, []);
    await page.close();
  });

  test(`in ${name}, Tab leads through a server’s menu, and out of the cluster view`, async () => {
    const { page, errors } = await site.open(path);
    /**
     * Presses a key, and returns where the focus is: a node's number, 'menu', 'stage' (elsewhere in the cluster view),
     * or 'out' (outside the cluster view).
     */
    const press = async (key: string): Promise<string> => {
      await page.keyboard.press(key);
      return page.evaluate(() => {
        const e = document.activeElement!;
        return (
          e.getAttribute('data-node') ?? (e.closest('.pop') ? 'menu' : e.closest('.stage') ? 'stage' : 'out')
        );
      });
    };
    const leaveMenu = async (): Promise<string> => {
      for (let n = await page.locator('.pop :is(button, input)').count(); n > 1; n--)
        assert.equal(await press('Tab'), 'menu');
      return press('Tab');
    };

    await page.focus('[data-node="1"]:not(.down)');
    await press('Enter');
    await page.waitForSelector('.pop button');
    assert.equal(await press('Tab'), 'menu');
    assert.equal(await press('Shift+Tab'), '1');
    assert.equal(await press('Tab'), 'menu');
    assert.equal(await leaveMenu(), '2');

    let at = '2';
    for (let i = 0; i < 20 && at !== 'out'; i++) at = await press('Tab');
    assert.equal(at, 'out');

    // Pressing "Crash" replaces that button with "Restart". The focus must then move to the server.
    await page.getByRole('button', { name: '崩溃', exact: true }).focus();
    await press('Enter');
    await page.waitForSelector('.down[data-node="1"]:focus');
    assert.equal(await press('Tab'), 'menu');
    assert.equal(await press('Escape'), '1');
    assert.deepEqual(errors, []);
    await page.close();
  });
}

for (const [name, options] of [
  ['a phone', { viewport: SMALL_PHONE, hasTouch: true }],
  ['a laptop', { viewport: { width: 1280, height: 720 } }],
] as const) {
  test(`on ${name}, the playground’s menu covers no server, short or expanded`, async (t) => {
    const device = await openSite({ serviceWorkers: 'block', ...options });
    t.after(() => device.close());
    const { page, errors } = await device.open('playground/');
    /** Waits until the menu has found its place, which takes a frame after it is measured. */
    const waitForNoOverlap = () =>
      page.waitForFunction(() => {
        const menu = document.querySelector('.pop')?.getBoundingClientRect();
        const stage = document.querySelector('.stage')!.getBoundingClientRect();
        if (!menu || menu.bottom > stage.bottom) return false;
        return [...document.querySelectorAll('.node:not(.client) .body')]
          .map((body) => body.getBoundingClientRect())
          .every(
            (b) => menu.left > b.right || menu.right < b.left || menu.top > b.bottom || menu.bottom < b.top,
          );
      });

    for (let servers = 3; servers <= 7; servers++)
      for (const clients of [0, 1]) {
        // The cut gives S0 and S1 the longest menu, which can both cut and heal.
        const script = `${emptyClusterScript(servers, clients, 1)}at 1000000 cut S0 S1\nuntil 2000000\n`;
        await openLink(page, await encodeLink({ engine: ENGINE_VERSION, hash, script }));
        await page.getByRole('button', { name: 'Close' }).click();
        await page.press('[data-node="0"]', 'Enter');
        for (const _ of ['short', 'expanded']) {
          for (let i = servers - 1; i >= 0; i--) {
            await page.press(`[data-node="${i}"]`, 'Enter');
            await waitForNoOverlap();
          }
          await page.press('.pop [aria-expanded]', 'Enter');
        }
      }
    assert.deepEqual(errors, []);
  });
}
