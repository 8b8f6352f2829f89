// Tells a screen reader the news of a page, such as a verdict. All news goes through one hidden live region, as plain
// text. A screen reader would read a visible region with markup in pieces, or out of order.
//
// A component can use Announce.svelte. A load error keeps its role="alert" element: it is one plain sentence,
// and must be heard even if this file didn't arrive.

/** A screen reader notices new text only in a region that it already knows, so a new region stays empty this long. */
const SETTLE_MS = 150;
/** Old news is removed, so that a learner who reads the page to its end doesn't hear it again. */
const KEEP_MS = 5000;
/** News waits until the user has stopped typing for this long. */
const TYPING_PAUSE_MS = 1000;

let waiting: string[] = [];
let isScheduled = false;
let typingUntil = 0;
let previous = '';

// Node.js has no such function when it prerenders a page.
globalThis.addEventListener?.('keydown', noteTyping, true);

/** Has a screen reader speak `text` once, after its current speech. An empty text is ignored. */
export function announce(text: string): void {
  enqueue(text, waiting.length);
}

/** Announces the result of a check, before all other news that is still waiting. */
export function announceVerdict(text: string): void {
  enqueue(text, 0);
}

/** Drops news that became outdated before it was spoken. */
export function withdraw(text: string): void {
  waiting = waiting.filter((news) => news !== oneLine(text));
}

const oneLine = (text: string): string => text.replace(/\s+/g, ' ').trim();

function enqueue(text: string, position: number): void {
  const news = oneLine(text);
  if (!news || waiting.includes(news)) return;

  waiting.splice(position, 0, news);
  findRegion();
  if (!isScheduled) setTimeout(speak, SETTLE_MS);
  isScheduled = true;
}

/** A shortcut such as Ctrl+Enter ends the typing, because the user then waits for its result. */
function noteTyping(e: KeyboardEvent): void {
  const isInField = (e.target as Element).matches?.('input:read-write, textarea, [contenteditable]');
  typingUntil = isInField && !e.ctrlKey && !e.metaKey ? performance.now() + TYPING_PAUSE_MS : 0;
}

function speak(): void {
  if (performance.now() < typingUntil) {
    setTimeout(speak, SETTLE_MS);
    return;
  }
  isScheduled = false;
  if (waiting.length === 0) return;

  const news = document.createElement('p');
  const text = waiting.join(' ');
  // Orca drops a text that equals the previous one, however old that is. A no-break space makes them differ.
  news.textContent = text === previous ? `${text}\u00a0` : text;
  previous = news.textContent;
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
