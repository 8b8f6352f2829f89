// A case of the bug clinic up to its repair. coding-grading.test.ts compiles one, and tests/long
// solves all.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { openSite, type Site } from './browser.ts';
import { caseOf, diagnose } from './clinic.ts';
import { TOOLCHAIN, withhold } from './coding.ts';

let site: Site;
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
  await withhold(site, TOOLCHAIN);
});
after(async () => {
  await site?.close();
});

test('a learner names the property, finds the moment, and chooses a change', async () => {
  const name = '14-longer-is-not-newer';
  const { page, errors } = await diagnose(site, 'zh', name);
  const fix = caseOf(name).fixes.find((f) => f.correct)!;
  const first = fix.code.split('\n')[0]!.trim();
  await page.locator('.repair .cm-line', { hasText: first }).waitFor();

  // The editor follows the theme.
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

test('a case opens with the variables that matter', async () => {
  const { page } = await site.open('clinic/04-forgotten-vote/');
  const names = page.locator('.servers tbody th');
  await names.first().waitFor();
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
