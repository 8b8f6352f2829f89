// Waits for the service worker that stores the offline copy.
import type { Page } from 'playwright-core';
import type { Lang } from '../../src/base/lang.ts';

export async function waitForOfflineCopy(page: Page): Promise<void> {
  await page.waitForFunction(() => navigator.serviceWorker.controller?.state === 'activated');
}

/** Waits until the offline copy has exactly these languages, which were added in this order. */
export async function waitForLanguages(page: Page, ...languages: Lang[]): Promise<void> {
  await page.waitForFunction((wanted) => {
    const worker = navigator.serviceWorker.controller;
    return (
      worker?.state === 'activated' && new URL(worker.scriptURL).searchParams.getAll('lang').join() === wanted
    );
  }, languages.join());
}
