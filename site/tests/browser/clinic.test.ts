// Tests the bug clinic, where a learner diagnoses a failing run and then repairs the bug. These tests stop before the
// repair is compiled. coding-grading.test.ts compiles the repair of one case, and tests/long/clinic.test.ts covers all
// cases.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { openSite, type Site } from './browser.ts';
import { diagnose, readCase } from './clinic.ts';
import { stallRequests, TOOLCHAIN } from './coding.ts';

let site: Site;
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
  await stallRequests(site, TOOLCHAIN);
});
after(async () => {
  await site?.close();
});

test('a learner names the property, finds the moment, and chooses a change', async () => {
  const name = '14-longer-is-not-newer';
  const { page, errors } = await diagnose(site, 'zh', name);
  const fix = readCase(name).fixes.find((f) => f.correct)!;
  const first = fix.code.split('\n')[0]!.trim();
  await page.locator('.repair .cm-line', { hasText: first }).waitFor();

  // The player for the repaired server (.program-stage) is imported on demand. Check that the build did not drop the
  // player's CSS as dead code.
  const css = await page.evaluate(() =>
    [...document.styleSheets].flatMap((s) => [...s.cssRules].map((r) => r.cssText)).join(),
  );
  assert.ok(css.includes('.program-stage.svelte-'));

  // The editor's colors change with the website's light or dark theme.
  const colour = (theme: string) =>
    page.evaluate(async (name) => {
      document.documentElement.dataset['theme'] = name;
      await new Promise(requestAnimationFrame);
      return getComputedStyle(document.querySelector('.repair .cm-line span')!).color;
    }, theme);
  assert.notEqual(await colour('light'), await colour('dark'));
  assert.deepEqual(errors, []);
  await page.close();
});

test('the details have the variables that matter, with the roles by name', async () => {
  const { page } = await site.open('clinic/04-forgotten-vote/');
  const names = page.locator('.servers tbody th');
  await page.locator('.node').first().waitFor();
  assert.equal(await page.locator('.raftlab-player.details').count(), 0);

  await page.getByRole('button', { name: 'Details' }).click();
  await page.locator('.raftlab-player').press('End');
  await page.locator('.servers td button', { hasText: 'leader' }).first().waitFor();
  assert.equal(
    await page.locator('.servers td button', { hasText: 'leader' }).count(),
    await page.locator('.node.leader').count(),
  );
  assert.deepEqual(await names.allInnerTexts(), [
    'role',
    'currentTerm',
    'votedFor',
    'log',
    'commitIndex',
    'nextIndex',
  ]);

  await page.getByLabel('Show all 16 variables').check();
  assert.equal(await names.count(), 16);
  await page.close();
});

test('the variables of five servers fit into the panel', async () => {
  const { page } = await site.open('clinic/03-two-of-five/');
  await page.setViewportSize({ width: 1440, height: 900 });
  await page.getByRole('button', { name: 'Details' }).click();
  await page.locator('.raftlab-player').press('End');
  assert.ok(await page.locator('.servers .frame').evaluate((e) => e.scrollWidth <= e.clientWidth));
  await page.close();
});

test('a right answer by keyboard moves the focus to the next question', async () => {
  const { page } = await site.open('clinic/05-too-sure/');
  await page.waitForSelector('[data-case=on]');
  await page.locator('[data-correct] input').press('Space');
  await page.locator('[data-question$=moment] input:focus').waitFor();
  assert.doesNotMatch(await page.locator('.text').innerText(), /\.\d+ ms:/);
  await page.close();
});
