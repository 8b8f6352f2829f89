// What a grading has gained and lost, compared with the earlier ones.
import type { GradingOptions, Result } from '../grader/api.ts';

/**
 * Counts the tests that pass and failed when they last ran, and the other way around. It notes the result
 * in `passed`. Other seeds can give another result for the same code, so they aren't compared.
 */
export function countTestChanges(
  passed: Map<string, boolean>,
  { lab, raft, seed, seeds, scenario }: Partial<GradingOptions>,
  result: Result,
): { fixed: number; broke: number } {
  const change = { fixed: 0, broke: 0 };
  for (const { part, name, status } of result.parts.flatMap((p) => p.tests)) {
    const key = JSON.stringify([lab, raft, seed, seeds, scenario, part, name]);
    const passes = status === 'passed';
    if (passed.get(key) === !passes) change[passes ? 'fixed' : 'broke']++;
    passed.set(key, passes);
  }
  return change;
}
