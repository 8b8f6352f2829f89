// What the tests of single pages share.
import type { Page } from 'playwright-core';

/** Bytes that a page may have without the wasm, compressed. */
export const MAX_PAGE_BYTES = 230_000;
export const PHONE = { width: 390, height: 844 };

/** Waits until the interactive parts of a page work. */
export async function waitForHydration(page: Page, path: string): Promise<void> {
  if (/lessons\/./.test(path)) await page.waitForSelector('[data-cluster=on]', { state: 'attached' });
  else if (/^(zh\/)?$/.test(path)) await page.waitForSelector('.hero [data-live]');
  else if (/clinic\/./.test(path)) await page.waitForSelector('[data-case=on]');
  else if (path.includes('playground')) await page.waitForSelector('.raftlab-player .node');
  else if (path.includes('lessons')) await page.waitForSelector('[data-keep][data-ready]');
}
