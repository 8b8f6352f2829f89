// Tests the statistics of the lesson experiment that measures election times, as in the Raft paper's Figure 16.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  canAddRange,
  computeStatistics,
  createSeries,
  cumulativePath,
  insertSorted,
  quantile,
} from '../../src/lesson/electionTrials.ts';

test('times are kept sorted', () => {
  const t: number[] = [];
  for (const v of [5, 1, 3, 3, 9, 0]) insertSorted(t, v);
  assert.deepEqual(t, [0, 1, 3, 3, 5, 9]);
});

test('quantiles are measured values', () => {
  const t = Array.from({ length: 1000 }, (_, i) => i + 1);
  assert.deepEqual([quantile(t, 0.5), quantile(t, 0.99), quantile(t, 1)], [500, 990, 1000]);
  assert.deepEqual(computeStatistics(t), { median: 500, p99: 990, largest: 1000 });
  assert.equal(computeStatistics(t.slice(0, 99))!.p99, null, 'too few trials for a 99th percentile');
  assert.equal(computeStatistics([]), null);
});

test('a curve does not count trials that were given up', () => {
  assert.equal(
    cumulativePath(
      [100, 5000],
      5000,
      (x) => x,
      (y) => y,
    ),
    'M100.0 0.0L100.0 0.5',
  );
});

test('duplicate, reversed and out-of-bounds ranges cannot be added', () => {
  const there = [createSeries(150, 300, false)];
  assert.ok(canAddRange(12, 24, there));
  for (const [a, b] of [
    [150, 300],
    [300, 150],
    [3, 9],
    [NaN, 9],
    [10, 9999],
  ] as const)
    assert.ok(!canAddRange(a, b, there), `${a}-${b}`);
});
