// Decides when a solved question is due for review. The intervals are fixed, because an adaptive scheduler such as
// FSRS needs hundreds of rated answers.
import type { ProgressData, ReviewState } from '../progress/progress.ts';

/**
 * The days until the next review, indexed by the number of consecutive correct reviews. After the fourth correct
 * review, a question never returns.
 */
const INTERVAL_DAYS = [1, 3, 7, 21];

/**
 * Returns the IDs of the questions that are due on the date `today` (YYYY-MM-DD), the most overdue first. Only the IDs
 * in `cardIds` are considered, because the progress also lists work that can't be reviewed, such as coding exercises.
 */
export function dueCards(
  { done, answered }: ProgressData,
  cardIds: readonly string[],
  today: string,
): string[] {
  const dueDate = (id: string): string => {
    // If a completed question has no stored date, use a date long ago, so that the question is due immediately.
    const [last, reviews] = answered[id] ?? ['2000-01-01', 0];
    const days = INTERVAL_DAYS[reviews];
    // A day has 864e5 ms. A question that has passed all reviews gets the year 9999, so it is never due.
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
