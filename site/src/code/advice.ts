// Collects the advice in a result.

import type { Lang } from '../base/lang.ts';
import type { CauseLine, Result, TestResult } from '../grader/api.ts';
import { codeMessages } from '../workbench/messages.ts';

export interface Advice {
  test: string;
  text: string;
  line?: CauseLine | undefined;
}

const formatNumber = (n: number): string => String(Math.round(n * 100) / 100);
const nameOf = (t: TestResult): string => `${t.part}/${t.name}`;

/** Returns a wrong step or harmless violation of each kind, and the waste that tests have measured. */
export function collectAdvice(result: Result, lang: Lang): Advice[] {
  const passed = result.parts.flatMap((p) => p.tests).filter((t) => t.status === 'passed');
  // While a test fails, its failure matters more than a harmless step.
  return [...(result.status === 'passed' ? ruleAdvice(passed, lang) : []), ...budgetAdvice(passed, lang)];
}

/** Of each kind, takes the step that has a line, or else the first one. */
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
      // The other causes are about waste.
      for (const { rule, what, lines } of causes) {
        if (what && !byRule.has(rule))
          byRule.set(rule, { test: nameOf(t), text: what[lang], line: lines?.[0] });
      }
    }
  }
  return [...byRule.values()];
}

/** Of each kind in a test, takes the highest value. */
function budgetAdvice(tests: TestResult[], lang: Lang): Advice[] {
  const m = codeMessages(lang);
  return tests.flatMap((t) => {
    const exceeded = t.runs
      .flatMap((run) => run.budgets ?? [])
      .filter((b) => b.advice && b.used > b.limit)
      .sort((a, b) => a.used - b.used);
    return [...new Map(exceeded.map((b) => [b.name.en, b])).values()].map((b) => ({
      test: nameOf(t),
      text: m.adviceLine(b.name[lang], formatNumber(b.used), b.unit[lang], formatNumber(b.limit)),
    }));
  });
}
