// Tells a screen reader the news of a page, such as a verdict. All news goes through one hidden live region, as plain
// text. A screen reader would read a visible region with markup in pieces, or out of order.

/** A screen reader notices new text only in a region that it already knows, so a new region stays empty this long. */
const SETTLE_MS = 150;
/** Old news is removed, so that a learner who reads the page to its end doesn't hear it again. */
const KEEP_MS = 5000;

let waiting: string[] = [];

/** Has a screen reader speak `text` once, after its current speech. An empty text is ignored. */
export function announce(text: string): void {
  const plain = text.replace(/\s+/g, ' ').trim();
  if (!plain || waiting.includes(plain)) return;

  waiting.push(plain);
  if (waiting.length > 1) return;
  findRegion();
  setTimeout(speak, SETTLE_MS);
}

function speak(): void {
  const news = document.createElement('p');
  news.textContent = waiting.join(' ');
  waiting = [];
  findRegion().append(news);
  setTimeout(() => news.remove(), KEEP_MS);
}

/** Returns the live region, and creates it if needed. A modal dialog silences the page, so it gets its own region. */
function findRegion(): Element {
  const parent = [...document.querySelectorAll('dialog:modal')].at(-1) ?? document.body;
  const existing = parent.querySelector(':scope > [data-announcements]');
  if (existing) return existing;

  const region = document.createElement('div');
  region.dataset.announcements = '';
  region.setAttribute('aria-live', 'polite');
  // The pages that grade writes use this file too, and don't have the website's style sheets.
  region.style.cssText =
    'position: fixed; top: 0; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%)';
  parent.append(region);
  return region;
}
