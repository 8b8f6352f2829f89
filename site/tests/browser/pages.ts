// Limits and helpers that apply to every kind of page.
import type { Page } from 'playwright-core';

/** The budget for a page's compressed downloads, excluding .wasm files. */
export const MAX_PAGE_BYTES = 230_000;
export const PHONE = { width: 390, height: 844 };
export const SMALL_PHONE = { width: 390, height: 720 };

/** Waits until the interactive parts of a page work. */
export async function waitForHydration(page: Page, path: string): Promise<void> {
  if (/lessons\/./.test(path)) await page.waitForSelector('[data-cluster=on]', { state: 'attached' });
  else if (/^(zh\/)?$/.test(path)) await page.waitForSelector('.hero [data-live]');
  else if (/clinic\/./.test(path)) await page.waitForSelector('[data-case=on]');
  else if (path.includes('playground')) await page.waitForSelector('.raftlab-player .node');
  else if (path.includes('lessons')) await page.waitForSelector('[data-keep][data-ready]');
}
