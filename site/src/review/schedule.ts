// When a question comes back.
import type { ProgressData, ReviewState } from '../lesson/progress.ts';

/** Days until the next review, by how often in a row the question was answered correctly. */
const INTERVAL_DAYS = [1, 3, 7, 21];

/**
 * The questions that are due on a day, those that have waited longest first. `cards` names everything that
 * the review can ask. Challenges and code are done too, but have no question.
 */
export function dueCards(
  { done, answered }: ProgressData,
  cardIds: readonly string[],
  today: string,
): string[] {
  const dueDate = (id: string): string => {
    const [last, reviews] = answered[id] ?? ['2000-01-01', 0];
    const days = INTERVAL_DAYS[reviews];
    return days ? new Date(Date.parse(last) + days * 864e5).toISOString().slice(0, 10) : '9999';
  };
  return cardIds
    .filter((id) => done.has(id) && dueDate(id) <= today)
    .sort((a, b) => (dueDate(a) < dueDate(b) ? -1 : dueDate(a) > dueDate(b) ? 1 : a < b ? -1 : 1));
}

/** A question was answered again. After a mistake, it starts over. */
export function nextReviewState(before: ReviewState | undefined, right: boolean, today: string): ReviewState {
  return [today, right ? (before?.[1] ?? 0) + 1 : 0];
}
