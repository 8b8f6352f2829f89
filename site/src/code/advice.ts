// Collects the advice in a grading's result, for Advice.svelte. Advice is a remark from a passed test, and costs no
// points. It reports a wrong step (a server did something that Raft forbids), a violation without consequences, or
// wasted resources.

import type { Lang } from '../base/lang.ts';
import type { CauseLine, Result, TestResult } from '../grader/api.ts';
import { codeMessages } from '../workbench/messages.ts';

export interface Advice {
  /** The full name of the test that produced the advice. */
  test: string;
  text: string;
  /** The responsible line of the learner's code, if it is known. */
  line?: CauseLine | undefined;
}

const formatNumber = (n: number): string => String(Math.round(n * 100) / 100);
const nameOf = (t: TestResult): string => `${t.part}/${t.name}`;

/** Returns the advice of all passed tests. */
export function collectAdvice(result: Result, lang: Lang): Advice[] {
  const passed = result.parts.flatMap((p) => p.tests).filter((t) => t.status === 'passed');
  // If any test failed, omit the advice about broken rules, because the failure matters more.
  return [...(result.status === 'passed' ? ruleAdvice(passed, lang) : []), ...budgetAdvice(passed, lang)];
}

/**
 * Returns one piece of advice for each rule or property that the tests saw broken. It prefers an occurrence with a
 * known source line, and otherwise uses the first occurrence.
 */
function ruleAdvice(tests: TestResult[], lang: Lang): Advice[] {
  const m = codeMessages(lang);
  const byRule = new Map<string, Advice>();
  for (const t of tests) {
    for (const { wrongSteps = [], causes = [], harmless = [] } of t.runs) {
      for (const { property, message, expected, time, cause } of harmless) {
        const line = cause?.lines?.[0];
        if (line || !byRule.has(property))
          byRule.set(property, {
            test: nameOf(t),
            text: m.harmless(message[lang], (time / 1e9).toFixed(3), expected?.[lang]),
            line,
          });
      }

      for (const { rule, what, time } of wrongSteps) {
        const line = causes.find((c) => c.rule === rule)?.lines?.[0];
        if (line || !byRule.has(rule))
          byRule.set(rule, {
            test: nameOf(t),
            text: m.harmlessStep(what[lang], (time / 1e9).toFixed(3)),
            line,
          });
      }

      // The causes that belong to no wrong step explain wasted resources.
      for (const { rule, what, lines } of causes) {
        if (what && !byRule.has(rule))
          byRule.set(rule, { test: nameOf(t), text: what[lang], line: lines?.[0] });
      }
    }
  }
  return [...byRule.values()];
}

/** Returns advice for each recommended limit that a test exceeded, with the highest value among the test's runs. */
function budgetAdvice(tests: TestResult[], lang: Lang): Advice[] {
  const m = codeMessages(lang);
  return tests.flatMap((t) => {
    const exceeded = t.runs
      .flatMap((run) => run.budgets ?? [])
      .filter((b) => b.advice && b.used > b.limit)
      .sort((a, b) => a.used - b.used);
    // The Map keeps the last entry for each name, which is the highest one after sorting.
    return [...new Map(exceeded.map((b) => [b.name.en, b])).values()].map((b) => ({
      test: nameOf(t),
      text: m.adviceLine(b.name[lang], formatNumber(b.used), b.unit[lang], formatNumber(b.limit)),
    }));
  });
}
