// Announces the number of search results. The search's library, Pagefind, only shows it.
import { announce, withdraw } from './announce.ts';

/** Matches "3 results for vote", but not "Searching for vote…", which no list follows. */
const COUNT = '.pagefind-ui__message:has(+ .pagefind-ui__results)';

export function announceSearchResults(dialog: Element): void {
  let announced = '';
  const announceCount = (): void => {
    const count = dialog.querySelector(COUNT)?.textContent ?? '';
    if (count === announced) return;

    withdraw(announced);
    announce(count);
    announced = count;
  };
  new MutationObserver(announceCount).observe(dialog, {
    subtree: true,
    childList: true,
    characterData: true,
  });
  announceCount();
}
