// Compares the beginning of a failure on a page with the result of the grade command.
import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import type { Lang } from '../../src/base/lang.ts';
import type { StoredFailure } from '../../src/grader/api.ts';

const normalize = (text: string): string => text.replace(/\s+/g, ' ').trim().toLowerCase();

/**
 * Asserts that the page shows each sentence of a failure's opening without a click. `failure` comes from
 * `grade --json`, and not from the page's grader, so a sentence that only the terminal computes is missed too.
 */
export async function assertOpeningVisible(
  page: Page,
  failure: StoredFailure,
  lang: Lang = 'en',
): Promise<void> {
  const view = page.locator('.failure[aria-busy=false]');
  await view.waitFor();
  const blocks = view.locator('> :not(.evidence)').filter({ visible: true });
  const visible = normalize((await blocks.allInnerTexts()).join(' '));

  const { message, keyEvidence = [], cause, also = [], keyHistory, conclusion, evidence, property } = failure;
  const contradiction = keyHistory?.rows.find((row) => row.mark)?.mark;
  const sentences = [message, ...keyEvidence, cause?.what, contradiction ?? conclusion, evidence?.[0]];
  sentences.push(...also.map((further) => further.what));
  const place = cause?.place && `${cause.place.file}:${cause.place.line}`;
  const aboutCode = [place, cause?.place?.label[lang], cause?.omission?.what[lang], cause?.lines?.[0]?.file];
  for (const want of [...sentences.map((s) => s?.[lang]), ...aboutCode, property])
    if (want) assert.ok(visible.includes(normalize(want)), `"${want}" is not visible in: ${visible}`);

  assert.equal(
    await view.locator('.cause.proven').count(),
    cause?.kind === 'wrong' && also.length === 0 ? 1 : 0,
    'proof or guess',
  );
}

/** Asserts that the replay has opened at the cause, and that stepping stops there too. */
export async function assertOpensAtCause(page: Page): Promise<void> {
  const caption = page.locator('.caption .is-cause');
  const sentence = await caption.innerText();
  const finding = await page.innerText('.finding');
  assert.ok(finding.endsWith(sentence), `${sentence} in ${finding}`);
  const milliseconds = Number.parseFloat((await page.textContent('.clock'))!);
  assert.ok(Math.abs(milliseconds - 1000 * Number.parseFloat(finding)) < 1);

  await page.getByRole('button', { name: 'One event back' }).click();
  await caption.waitFor({ state: 'detached' });
  await page.getByRole('button', { name: 'One event forward' }).click();
  await caption.waitFor();
  await page.locator('.chain .is-cause [aria-current]', { hasText: sentence }).waitFor();
}

/** Waits for a label on the stage, and returns the names of the nodes that have it, such as S1. */
export async function nodesLabelled(page: Page, label: RegExp): Promise<string[]> {
  await page.locator('.stage :is(.label.about-event, .state-card)', { hasText: label }).first().waitFor();
  const descriptions = await page.locator('.stage + [hidden] > span').allTextContents();
  return descriptions.filter((text) => label.test(text)).map((text) => text.split(':')[0]!);
}
