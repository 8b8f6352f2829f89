// announce.ts keeps a hidden copy of each piece of news for some seconds. A test that looks for the visible text would
// find it once or twice, depending on its timing. So tabs remove these copies at once, unless a test listens.
import type { Page } from 'playwright-core';

/** Runs in the page. A test listens by setting the global variable `announced`, as announcements.ts does. */
export function removeAnnouncements(): void {
  const observer = new MutationObserver((records) => {
    if ('announced' in globalThis) return;
    for (const { target } of records)
      if (target instanceof HTMLElement && 'announcements' in target.dataset) target.replaceChildren();
  });
  observer.observe(document, { subtree: true, childList: true });
}

/** Leaves later announcements in the page, until it loads again. */
export async function keepAnnouncements(page: Page): Promise<void> {
  await page.evaluate(() => Object.assign(globalThis, { announced: [] }));
}
