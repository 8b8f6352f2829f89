// Counts the questions that are due for review. The header of every page shows this number.
import { href } from '../base/i18n.ts';
import { ProgressStore, today } from '../progress/progress.ts';
import { dueCards } from './schedule.ts';
import { watchToday } from './today.ts';

/** Fetches the IDs of all questions that can be reviewed. Returns an empty list if the request fails. */
async function loadCardIds(): Promise<string[]> {
  try {
    return (await (await fetch(href('en', 'cards.json'))).json()) as string[];
  } catch {
    return [];
  }
}

/** Passes the number of due questions to `report`, now, on each new day, and after another page's progress. */
export function watchDueCount(report: (count: number) => void): void {
  const store = new ProgressStore(() => localStorage);
  let cardIds: string[] = [];
  const update = async (): Promise<void> => {
    store.load();
    // Download the list of questions only if some completed work is old enough to be due.
    const mayBeDue = dueCards(store.all, [...store.all.done], today()).length > 0;
    if (mayBeDue && cardIds.length === 0) cardIds = await loadCardIds();
    report(dueCards(store.all, cardIds, today()).length);
  };

  void update();
  watchToday(() => void update());
  addEventListener('pageshow', (e) => {
    if (e.persisted) void update();
  });
  addEventListener('storage', (e) => {
    if (ProgressStore.ownsKey(e.key)) void update();
  });
}
