// Groups the runs of a grading by test, for the lists of tests on the lab pages and the checkout page.
import type { Failure, Outcome, ReportProblem, Result, Run, TestResult } from '../grader/api.ts';
import type { CodeMessages } from './messages.ts';

/** One test of a grading. A test has one run for each seed. */
export interface TestRow {
  /** The full name, "part/test". */
  name: string;
  status: 'passed' | 'failed' | 'ungraded' | 'skipped' | 'running';
  /** The number of planned runs. */
  total: number;
  /** The number of finished runs. */
  done: number;
  /** The index of the test's first run. */
  firstRun: number;
  /** The index of the test's first run that failed or has no verdict, or -1 if there is none. */
  failedRun: number;
  /** The test's result, or undefined until the whole grading ends. */
  result: TestResult | undefined;
}

export function testRows(
  runs: Run[],
  outcomes: (Outcome | undefined)[],
  result: Result | undefined,
): TestRow[] {
  const results = new Map(result?.parts.flatMap((p) => p.tests).map((t) => [`${t.part}/${t.name}`, t]));
  const rows = new Map<string, TestRow>();
  runs.forEach((run, i) => {
    const name = `${run.part}/${run.test}`;
    if (!rows.has(name))
      rows.set(name, {
        name,
        status: 'running',
        total: 0,
        done: 0,
        firstRun: i,
        failedRun: -1,
        result: results.get(name),
      });

    const row = rows.get(name)!;
    const outcome = outcomes[i];
    row.total++;
    if (outcome) row.done++;
    // A test can pass despite a failed run, if another test already lost points for the same mistake. And if some runs
    // failed and others have no verdict, the test's result decides which kind is shown.
    const counts = !row.result || row.result.status === outcome?.run.status;
    if (outcome?.failure && counts && row.failedRun < 0) row.failedRun = i;
  });

  for (const row of rows.values()) {
    const soFar = row.done === row.total ? 'passed' : 'running';
    const status = row.result?.status ?? outcomes[row.failedRun]?.run.status ?? soFar;
    row.status = status === 'not graded' ? 'ungraded' : (status as TestRow['status']);
  }
  return [...rows.values()];
}

/** Returns the index of the run that stands for a test: its failure, or else its first run. */
export const shownRunOf = (row: TestRow): number => (row.failedRun < 0 ? row.firstRun : row.failedRun);

/** Reports whether a problem has a failed run to show, unlike advice and data races. */
export const isFailure = ({ kind }: ReportProblem): boolean => kind !== 'race' && kind !== 'advice';

/** Returns the problem that fails the named test. */
export const problemOf = (problems: ReportProblem[], test = ''): ReportProblem | undefined =>
  problems.find((p) => isFailure(p) && p.tests.includes(test));

/** Reports whether a test has a run to look at. */
export const hasOutcome = ({ status }: TestRow): boolean => status !== 'running' && status !== 'skipped';

/** Returns a test's status as text, such as "ok" or "1/3". */
export function statusLabel(m: CodeMessages, { status, done, total }: TestRow): string {
  const labels = {
    passed: m.testPassed,
    failed: m.testFailed,
    ungraded: m.notGraded,
    skipped: m.testSkipped,
  };
  return status === 'running' ? `${done}/${total}` : labels[status];
}

/**
 * Reports whether a failure's replay waits for a click. Recording an endless loop costs much more than the grading, and
 * shows only a silent server.
 */
export const replaysOnRequest = (failure: Failure | undefined): boolean =>
  failure?.property === 'No Busy Loop';

/** Reports whether a grading skipped tests. Its points then mean nothing. */
export const stoppedEarly = (result: Result): boolean =>
  result.parts.some((p) => p.tests.some((t) => t.status === 'skipped'));

/** Returns a headline such as "11 of 13 tests pass" or "Stopped after 4 of 23 tests". */
export function countLabel(m: CodeMessages, result: Result): string {
  const tests = result.parts.flatMap((p) => p.tests);
  return stoppedEarly(result)
    ? m.stopped(tests.filter((t) => t.status !== 'skipped').length, tests.length)
    : m.testsPass(tests.filter((t) => t.status === 'passed').length, tests.length);
}

export const formatPoints = (n: number): string => String(Math.round(n * 100) / 100);
