// Compares the latest test results with earlier results, for a headline such as "2 more tests pass, none broke".
import type { GradingOptions, Result } from '../grader/api.ts';

/**
 * Counts the tests that went from failing to passing (`fixed`) and from passing to failing (`broke`).
 *
 * `passed` holds the previous result of each test, and this function updates it. Only results with the same options
 * are compared, because different seeds can give different results for the same code.
 */
export function countTestChanges(
  passed: Map<string, boolean>,
  { lab, raft, seed, seeds, scenario }: Partial<GradingOptions>,
  result: Result,
): { fixed: number; broke: number } {
  const change = { fixed: 0, broke: 0 };
  for (const { part, name, status } of result.parts.flatMap((p) => p.tests)) {
    if (status === 'not graded' || status === 'skipped') continue;

    const key = JSON.stringify([lab, raft, seed, seeds, scenario, part, name]);
    const passes = status === 'passed';
    if (passed.get(key) === !passes) change[passes ? 'fixed' : 'broke']++;
    passed.set(key, passes);
  }
  return change;
}
