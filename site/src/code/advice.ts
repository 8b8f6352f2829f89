// Collects the advice in the test results, for Advice.svelte. Advice is a remark from a passed test, and costs no
// points. There are three kinds:
//
// - a wrong step, in which a server did something that Raft forbids
// - a violated property that had no consequences in the run
// - wasted resources, such as too many RPCs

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
 * Returns one piece of advice for each Raft rule or property that the learner's code violated. If there are several
 * violations of the same rule, a violation with a known source line is preferred. Otherwise the first is used.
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

      // The causes of wrong steps were handled above. The remaining causes explain wasted resources.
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
    // A Map keeps only the last entry for each name. The list is in ascending order, so that entry has the highest
    // value.
    return [...new Map(exceeded.map((b) => [b.name.en, b])).values()].map((b) => ({
      test: nameOf(t),
      text: m.adviceLine(b.name[lang], formatNumber(b.used), b.unit[lang], formatNumber(b.limit)),
    }));
  });
}
