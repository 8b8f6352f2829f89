// Helpers that solve a case of the bug clinic in the browser. A case is a failing run of a Raft with one bug.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import type { Case } from '../../src/clinic/cases.ts';
import { clinicMessages } from '../../src/clinic/messages.ts';
import { openEmpty, type Site } from './browser.ts';

export const readCase = (name: string): Case =>
  JSON.parse(
    readFileSync(new URL(`../../../labs/clinic/cases/${name}.json`, import.meta.url), 'utf8'),
  ) as Case;

/**
 * Opens a case and answers its questions: which property is violated, which event reveals the bug, and which change
 * repairs the code. Returns the page once the editor is open.
 */
export async function diagnose(
  site: Site,
  lang: 'en' | 'zh',
  name: string,
): Promise<{ page: Page; errors: string[] }> {
  const opened = await openEmpty(site);
  const { page } = opened;
  // Clear the progress, because an earlier call may have solved this case in the other language.
  await page.evaluate(() => localStorage.clear());
  await page.goto(`${site.url}${lang === 'zh' ? 'zh/' : ''}clinic/${name}/`);
  await page.waitForSelector('[data-case=on]');

  const property = page.locator(`[data-question="${name}-property"]`);
  // The choices are shuffled, and data-order lists their original indexes. Choice 0 is correct.
  const order = (await property.getAttribute('data-order'))!.split(',');
  const moment = page.locator(`[data-question="${name}-moment"]`);
  await property.locator('input').nth(order.indexOf('1')).check();
  assert.equal(await moment.count(), 0, 'that was the wrong one');
  await property.locator('input').nth(order.indexOf('0')).check();

  await moment.waitFor();
  for (let i = 0; (await moment.locator('.right').count()) === 0; i++)
    await moment.locator('input').nth(i).check();

  const fix = readCase(name).fixes.findIndex((f) => f.correct);
  await page.getByRole('button', { name: clinicMessages(lang).change(fix + 1) }).click();
  await page.waitForSelector('.repair .cm-line');
  return opened;
}

/** Diagnoses a case, runs its test on the repaired code, and checks that the page shows the success. */
export async function solve(site: Site, lang: 'en' | 'zh', name: string): Promise<void> {
  const { page, errors } = await diagnose(site, lang, name);
  await page.getByRole('button', { name: clinicMessages(lang).test, exact: true }).click();
  await page.waitForSelector('[data-verdict=passed]');
  await page.waitForSelector('[data-rule]');

  // The player now shows the repaired run. Even after a reload, the failing run stays hidden until the learner presses
  // "Watch the bug".
  const failure = page.locator('.over .broken');
  await page.locator('.program-stage .node.leader').first().waitFor();
  assert.equal(await failure.count(), 0);
  await page.reload();
  await page.waitForSelector('[data-case=on]');
  assert.equal(await failure.count(), 0);
  await page.getByRole('button', { name: clinicMessages(lang).watchBug }).click();
  await failure.waitFor();
  assert.deepEqual(errors, []);
  await page.close();
}
