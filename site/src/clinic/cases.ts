// The cases of the bug clinic, as labs/clinic/clinic.go describes them.
import type { Text } from '../lesson/scenarios.ts';
import type { Verdict, WorkerPool } from '../workbench/workerPool.ts';

export interface Fix {
  code: string;
  correct?: boolean;
  why: Text;
}

export interface Case {
  title: Text;
  story: Text;
  /** PART/TEST */
  test: string;
  seed: number;
  property: string;
  others: string[];
  clue: { match: string; nth?: number };
  moment: Text;
  file: string;
  broken: string;
  fixes: Fix[];
  section: string;
  rule: Text;
}

/** A learner's change that has passed the case's test, and the studio that can run it again. */
export interface PassedRepair {
  verdict: Verdict;
  workerPool: WorkerPool;
}

/** The names that labs/clinic/server gives the values of its variables. A recorded run has only the numbers. */
export const ENUM_NAMES = new Map([['role', ['follower', 'candidate', 'leader']]]);

/** Which of the steps that led to the failure are the responsible moment. */
export function findCauseSteps(c: Case, eventTexts: string[]): number[] {
  const found = eventTexts.flatMap((s, i) => (new RegExp(c.clue.match).test(s) ? [i] : []));
  return c.clue.nth ? found.slice(c.clue.nth - 1, c.clue.nth) : found;
}

/** Lines of code with narrow indentation. */
export function reindent(code: string): string {
  const baseIndent = /^\t*/.exec(code)![0].length;
  return code.replace(/^\t+/gm, (tabs) => '  '.repeat(Math.max(0, tabs.length - baseIndent)));
}
