// Records what a screen reader would announce, which is the new text of any live region.
import type { Page } from 'playwright-core';
import type { Site } from './browser.ts';

declare global {
  /** The texts that recordLiveRegions has collected in this tab. */
  var announced: string[];
}

/** Records the announcements of every tab that opens later. */
export const recordAnnouncements = (site: Site): Promise<unknown> =>
  site.context.addInitScript(recordLiveRegions);

/** Runs in the page. It also hears regions other than that of announce.ts, so that a test notices a new one. */
function recordLiveRegions(): void {
  const LIVE = '[aria-live]:not([aria-live=off]), [role=status], [role=alert], [role=log]';
  globalThis.announced = [];
  const observer = new MutationObserver((records) => {
    for (const { type, target, addedNodes } of records) {
      const parent = target instanceof Element ? target : target.parentElement;
      // The text with which a region arrives isn't announced.
      if (document.readyState === 'loading' || !parent?.closest(LIVE)?.checkVisibility()) continue;

      const nodes = type === 'characterData' ? [target] : [...addedNodes];
      const text = nodes.map((node) => (node instanceof Comment ? '' : node.textContent)).join('');
      if (text.trim()) announced.push(text.replace(/\s+/g, ' ').trim());
    }
  });
  observer.observe(document, { subtree: true, childList: true, characterData: true });
}

/**
 * Returns all that was announced since the last call, as one text, because news of the same moment is joined. It first
 * waits for `last`, and then a little for anything that shouldn't follow.
 */
export async function takeAnnouncements(page: Page, last = ''): Promise<string> {
  await page.waitForFunction((text) => announced.join(' ').includes(text), last);
  await page.waitForTimeout(1500);
  return page.evaluate(() => announced.splice(0).join(' '));
}
