// Helpers that solve a case of the bug clinic in the browser. A case is a failing run of a Raft with one bug.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import type { Case, Study } from '../../src/clinic/cases.ts';
import { clinicMessages } from '../../src/clinic/messages.ts';
import { openEmpty, type Site } from './browser.ts';

const readJson = (path: string): unknown =>
  JSON.parse(readFileSync(new URL(`../../../${path}.json`, import.meta.url), 'utf8'));
export const readCase = (name: string) => readJson(`labs/clinic/cases/${name}`) as Case;
export const readStudy = (name: string) =>
  readJson(`grader/internal/learn/casestudy/studies/${name}`) as Study;

/**
 * Opens a case and answers its questions: which property is violated, and which event is the first forbidden one.
 * Then it takes the right change from the last hint. Returns the page once the editor has that change.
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
  const moment = page.locator('[data-events]');
  await property.locator('input').nth(order.indexOf('1')).check();
  assert.equal(await moment.count(), 0, 'that was the wrong one');
  await property.locator('input').nth(order.indexOf('0')).check();

  const { answer, hints } = readStudy(name);
  await moment.locator('.event').nth(answer).click();
  await moment.locator('.submit').click();
  await page.waitForSelector('.repair .cm-line');

  for (let i = 0; i <= hints.length; i++) await page.locator('.next-hint').click();
  const fix = readCase(name).fixes.findIndex((f) => f.correct);
  await page.getByRole('button', { name: clinicMessages(lang).change(fix + 1) }).click();
  await page.waitForSelector('.choice[aria-pressed=true]');
  return opened;
}

/** Diagnoses a case, runs its test on the repaired code, and checks that the page shows the success. */
export async function solve(site: Site, lang: 'en' | 'zh', name: string): Promise<void> {
  const { page, errors } = await diagnose(site, lang, name);
  await page.getByRole('button', { name: clinicMessages(lang).test, exact: true }).click();
  await page.waitForSelector('[data-verdict=passed]');
  await page.waitForSelector('[data-rule]');

  await page.locator('[data-verdict=passed] [aria-haspopup=dialog]').click();
  await page.locator('dialog .cm-line').first().waitFor();
  await page.keyboard.press('Escape');

  // The player now shows the repaired run. Even after a reload, the failing run stays hidden until the learner presses
  // "Watch the bug".
  const failure = page.locator('.over .broken');
  await page.locator('.program-stage .node.leader').first().waitFor();
  assert.equal(await failure.count(), 0);
  await page.reload();
  await page.waitForSelector('[data-case=on]');
  assert.equal(await failure.count(), 0);
  assert.equal(await page.locator('.answer').count(), 2, 'the property and the repair');
  await page.getByRole('button', { name: clinicMessages(lang).watchBug }).click();
  await failure.waitFor();
  assert.deepEqual(errors, []);
  await page.close();
}
