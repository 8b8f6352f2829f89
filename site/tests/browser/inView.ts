import assert from 'node:assert/strict';
import type { Locator } from 'playwright-core';

/** Waits for an element, and asserts that it is visible without scrolling, and that nothing covers it. */
export async function assertInView(what: Locator): Promise<void> {
  await what.waitFor();
  const { share, covers } = await what.evaluate(async (e) => {
    const seen = await new Promise<IntersectionObserverEntry>((done) =>
      new IntersectionObserver(([entry]) => done(entry!)).observe(e),
    );
    const { left, width, top, height } = seen.intersectionRect;
    // The next line's letters may reach a pixel or two into the element, so stay clear of its edges.
    const hits = [0.2, 0.5, 0.8].map((y) => document.elementFromPoint(left + width / 2, top + y * height));
    const others = hits.filter((hit) => hit && !e.contains(hit) && !hit.contains(e));
    return { share: seen.intersectionRatio, covers: others.map((hit) => hit!.outerHTML.slice(0, 80)) };
  });
  assert.ok(share > 0.95, `${share} of ${what} is in view`);
  assert.deepEqual(covers, [], `${what} is covered`);
}
