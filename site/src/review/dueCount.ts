// Counts the questions that are due, for the menu of every page.
import { href } from '../base/i18n.ts';
import { ProgressStore, today } from '../lesson/progress.ts';
import { dueCards } from './schedule.ts';

/** Returns the names of the review's cards, or none if they can't be loaded. */
async function loadCardIds(): Promise<string[]> {
  try {
    return (await (await fetch(href('en', 'cards.json'))).json()) as string[];
  } catch {
    return [];
  }
}

/** Reports the count now, and whenever another page may have changed it. */
export function watchDueCount(report: (count: number) => void): void {
  const store = new ProgressStore(() => localStorage);
  let cardIds: string[] = [];
  const update = async (): Promise<void> => {
    store.load();
    const mayBeDue = dueCards(store.all, [...store.all.done], today()).length > 0;
    if (mayBeDue && cardIds.length === 0) cardIds = await loadCardIds();
    report(dueCards(store.all, cardIds, today()).length);
  };
  void update();
  addEventListener('pageshow', (e) => {
    if (e.persisted) void update();
  });
  addEventListener('storage', (e) => {
    if (ProgressStore.ownsKey(e.key)) void update();
  });
}
