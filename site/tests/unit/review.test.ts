// Tests the schedule by which solved questions return for review.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { emptyProgress, type ReviewState } from '../../src/progress/progress.ts';
import { dueCards, nextReviewState } from '../../src/review/schedule.ts';

/**
 * Returns the days (MM-DD) on which a question is due after a first answer on December 1. `results` lists whether each
 * review is answered correctly. Any further reviews are correct.
 */
function days(results: boolean[]): string[] {
  const id = '03-majority/why-odd';
  let last: ReviewState = ['2026-12-01', 0];
  const found: string[] = [];
  for (const day of Array.from({ length: 60 }, (_, i) =>
    new Date(Date.UTC(2026, 11, 1 + i)).toISOString().slice(0, 10),
  )) {
    if (
      dueCards({ ...emptyProgress(), done: new Set([id]), answered: { [id]: last } }, [id], day).length === 0
    )
      continue;
    found.push(day.slice(5));
    last = nextReviewState(last, results[found.length - 1] ?? true, day);
  }
  return found;
}

test('a question comes back after 1, 3, 7 and 21 days', () => {
  assert.deepEqual(days([]), ['12-02', '12-05', '12-12', '01-02']);
});

test('a wrong answer restarts the intervals', () => {
  assert.deepEqual(days([true, false]), ['12-02', '12-05', '12-06', '12-09', '12-16', '01-06']);
});

test('only completed items that have a review card become due', () => {
  const done = new Set([
    '03-majority/challenge',
    'code/election',
    'steps/vote',
    'clinic/04-forgotten-vote-moment',
    'clinic/04-forgotten-vote',
  ]);
  const cards = ['03-majority/why-odd', 'clinic/04-forgotten-vote'];
  assert.deepEqual(dueCards({ ...emptyProgress(), done }, cards, '2026-12-01'), ['clinic/04-forgotten-vote']);
});
