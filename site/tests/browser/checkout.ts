// Helpers that drive the page for a checkout of MIT's course.
import type { Page } from 'playwright-core';

/** Waits until the drop area works. */
export async function waitForDropArea(page: Page): Promise<void> {
  await page.locator('.checkout').scrollIntoViewIfNeeded();
  await page.locator('astro-island:not([ssr]) .checkout').waitFor();
}

/** Drops files or folders from the disk, as the operating system does. */
export async function drop(page: Page, ...paths: string[]): Promise<void> {
  await waitForDropArea(page);
  const devTools = await page.context().newCDPSession(page);
  const data = { items: [], files: paths, dragOperationsMask: 1 };
  for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
    await devTools.send('Input.dispatchDragEvent', { type, x: 200, y: 300, data });
}

export const openTab = (page: Page, tab: string): Promise<void> => page.click(`.results [data-tab=${tab}]`);

/** Waits until the report is complete, and returns its text. */
export async function readReport(page: Page): Promise<string> {
  const results = page.locator('.results[data-busy=false]');
  await results.waitFor();
  if (await results.locator('[data-tab=report]').count()) await openTab(page, 'report');
  return results.locator('pre[aria-busy=false], .error').first().innerText();
}

/** Runs a part, such as "3A", and returns the report. */
export async function runPart(page: Page, part: string): Promise<string> {
  await page.getByRole('radio', { name: part }).check();
  await page.locator('.results form').getByRole('button', { name: part }).click();
  return readReport(page);
}
