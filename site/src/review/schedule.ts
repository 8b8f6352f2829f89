// Decides when a solved question is due for review. The intervals are fixed, because an adaptive scheduler such as
// FSRS needs hundreds of rated answers.
import type { ProgressData, ReviewState } from '../lesson/progress.ts';

/**
 * The days until the next review, indexed by the number of consecutive correct reviews. After the fourth correct
 * review, a question never returns.
 */
const INTERVAL_DAYS = [1, 3, 7, 21];

/**
 * Returns the IDs of the cards that are due on `today` (YYYY-MM-DD), the most overdue first. `cardIds` lists the IDs
 * that have a question. The progress also contains other IDs, such as challenges and coding exercises.
 */
export function dueCards(
  { done, answered }: ProgressData,
  cardIds: readonly string[],
  today: string,
): string[] {
  const dueDate = (id: string): string => {
    // A completed question without a date is due at once.
    const [last, reviews] = answered[id] ?? ['2000-01-01', 0];
    const days = INTERVAL_DAYS[reviews];
    return days ? new Date(Date.parse(last) + days * 864e5).toISOString().slice(0, 10) : '9999';
  };

  return cardIds
    .filter((id) => done.has(id) && dueDate(id) <= today)
    .sort((a, b) => (dueDate(a) < dueDate(b) ? -1 : dueDate(a) > dueDate(b) ? 1 : a < b ? -1 : 1));
}

/** Returns a question's state after a review. A wrong answer resets it to the shortest interval. */
export function nextReviewState(before: ReviewState | undefined, right: boolean, today: string): ReviewState {
  return [today, right ? (before?.[1] ?? 0) + 1 : 0];
}
