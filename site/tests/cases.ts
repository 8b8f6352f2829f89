// `npm test` runs every test with at least one case. RAFTLAB_TEST_ALL=1 adds the remaining cases, and other browsers.

export const TEST_ALL: boolean = process.env['RAFTLAB_TEST_ALL'] === '1';

/**
 * Returns the cases to run: those in `always`, and with RAFTLAB_TEST_ALL=1 also those in `more`. The lists may overlap,
 * as in `cases(['03-majority'], lessonNames())`. The type of `always` rules out a test without a case.
 */
export function cases<const T>(always: readonly [T, ...T[]], more: readonly T[]): T[] {
  return [...new Set(TEST_ALL ? [...always, ...more] : always)];
}
