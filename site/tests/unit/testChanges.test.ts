// Tests the counts of newly passing and newly failing tests that a lab page shows after each grading.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { countTestChanges } from '../../src/code/testChanges.ts';
import type { Result } from '../../src/grader/api.ts';

test('each test is compared with its last run on the same seeds', () => {
  const earlier = new Map<string, boolean>();
  // Each row is one grading: the tests, the seed, and the expected numbers of newly passing and newly failing tests.
  // Each letter is a test, which passes if the letter is a capital.
  for (const [letters, seed, fixed, broke] of [
    ['Abc', 1, 0, 0],
    ['aBC', 1, 2, 1],
    ['Ad', 1, 1, 0],
    ['abc', 2, 0, 0],
    ['ABc', 1, 0, 1],
  ] as const) {
    const tests = [...letters].map((c) => ({ name: c.toLowerCase(), status: c < 'a' ? 'passed' : 'failed' }));
    assert.deepEqual(
      countTestChanges(earlier, { seed }, { parts: [{ tests }] } as Result),
      { fixed, broke },
      letters,
    );
  }
});

test('a test without a verdict neither breaks nor gets fixed', () => {
  const earlier = new Map<string, boolean>();
  for (const status of ['passed', 'not graded', 'passed']) {
    const result = { parts: [{ tests: [{ name: 'a', status }] }] } as Result;
    assert.deepEqual(countTestChanges(earlier, {}, result), { fixed: 0, broke: 0 }, status);
  }
});
