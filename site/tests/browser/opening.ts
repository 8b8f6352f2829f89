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

  const { message, keyEvidence = [], cause, keyHistory, conclusion, evidence, code, property } = failure;
  const contradiction = keyHistory?.rows.find((row) => row.mark)?.mark;
  const sentences = [
    message,
    ...keyEvidence,
    cause?.title,
    cause?.what,
    contradiction ?? conclusion,
    evidence?.[0],
  ];
  const places = cause?.lines?.map((l) => `${l.file}:${l.line}`) ?? [code];
  for (const want of [...sentences.map((s) => s?.[lang]), ...places, property])
    if (want) assert.ok(visible.includes(normalize(want)), `"${want}" is not visible in: ${visible}`);

  assert.equal(
    await view.locator('.cause.proven').count(),
    cause?.kind === 'wrong' ? 1 : 0,
    'proof or guess',
  );
}

/** Waits for a label on the stage, and returns the names of the nodes that have it, such as S1. */
export async function nodesLabelled(page: Page, label: RegExp): Promise<string[]> {
  await page.locator('.stage :is(.label.about-event, .state-card)', { hasText: label }).first().waitFor();
  const descriptions = await page.locator('.stage + [hidden] > span').allTextContents();
  return descriptions.filter((text) => label.test(text)).map((text) => text.split(':')[0]!);
}
