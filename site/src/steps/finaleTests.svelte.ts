// Runs the tests of all exams when the finale opens, unless their verdict on this code is known. The learner's progress
// proves nothing here: a rewrite tests only a copy, and the code may have changed since it passed an exam. The tests run
// in the background, while the learner plays with the cluster.

import type { Lang } from '../base/lang.ts';
import { type Files, GraderError } from '../grader/api.ts';
import type { LogSource } from '../workbench/runLog.ts';
import { type Subject, standingOf } from '../workbench/subject.ts';
import type { Verdict } from '../workbench/workerPool.ts';
import { selectExamTests } from './backgroundTests.svelte.ts';
import { failedRuns, logOfFailedRun } from './blame.ts';
import type { CheckedPage } from './checkedPage.ts';
import { type FinaleVerdict, readFinaleVerdict, writeFinaleVerdict } from './finaleVerdicts.ts';

const subjectOf = (files: Files): Required<Subject> => ({ files, selection: 'finale' });

export class FinaleTests {
  /** The finished fraction of the lab's runs. */
  progress = $state(0);
  /** This page's last verdict. The storage may have refused it. */
  private last = $state.raw<{ subject: Subject; verdict: FinaleVerdict }>();
  /** The tests that this page ran last, with their code. */
  private graded: { files: Files; verdict: Verdict } | undefined;

  /** Whether the tests ended without a verdict, for example because a worker crashed. Each visit tries again. */
  hasError = $state(false);

  private readonly page: CheckedPage;
  private readonly lang: Lang;

  constructor(page: CheckedPage, lang: Lang) {
    this.page = page;
    this.lang = lang;
  }

  /** The verdict on the page's code, or undefined if the tests still have to run. */
  readonly verdict = $derived.by(() => {
    const { files } = this.page.drafts;
    const isLast = standingOf(this.last?.subject, subjectOf(files)) === 'current';
    return isLast ? this.last!.verdict : readFinaleVerdict(files);
  });
  /** The state 'error' says nothing about the code: the tests couldn't start or finish. */
  readonly state = $derived.by(() => {
    if (this.verdict) return this.verdict.status === 'passed' ? 'passed' : 'failed';

    const { compilerReady, error } = this.page.workbench.downloads;
    const lacksCompiler = !compilerReady && Boolean(error);
    return this.hasError || lacksCompiler ? 'error' : 'running';
  });

  /** The log of the failed run, once the page can repeat that run. */
  readonly log = $derived.by((): LogSource | undefined => {
    const { drafts, workbench } = this.page;
    if (this.verdict?.status !== 'failed' || !workbench.downloads.compilerReady) return undefined;

    const { files } = drafts;
    const read = async (verbose: boolean, signal: AbortSignal): Promise<string> => {
      // The verdict of an earlier visit was stored without its program, so the tests have to run again.
      const verdict = this.graded?.files === files ? this.graded.verdict : await this.grade(files, signal);
      this.graded = { files, verdict };
      return logOfFailedRun(this.lang, verdict, failedRuns(verdict)[0]!).read(verbose, signal);
    };
    return { name: 'finale', opensAtEnd: true, hasVerbose: true, read };
  });

  /** Stores the verdict of all exams' tests on some code. */
  record(files: Files, verdict: FinaleVerdict): void {
    this.last = { subject: subjectOf(files), verdict };
    writeFinaleVerdict(files, verdict);
  }

  /** Starts the tests, and returns a function that stops them. */
  start(files: Files): () => void {
    const stop = new AbortController();
    void this.run(files, stop.signal);
    return () => {
      stop.abort();
      this.progress = 0;
    };
  }

  private async run(files: Files, signal: AbortSignal): Promise<void> {
    const { item } = this.page;
    try {
      const verdict = await this.grade(files, signal);
      if (signal.aborted) return;

      this.graded = { files, verdict };
      const passed = verdict.result.status === 'passed';
      if (passed) this.page.savePass(item, files);
      this.record(files, {
        status: passed ? 'passed' : 'failed',
        reason: passed ? undefined : failedRuns(verdict)[0]?.failure.message,
      });
    } catch (e) {
      if (signal.aborted) return;

      const problem = e instanceof GraderError ? e.response.problems?.[0] : undefined;
      if (problem) this.record(files, { status: 'noBuild', reason: problem.reason });
      else this.hasError = true;
    }
  }

  /** Runs the tests of all exams, as the page's `checkAfterFinale` does. */
  private async grade(files: Files, signal: AbortSignal): Promise<Verdict> {
    const { workbench, exercisesSoFar, parts } = this.page;
    const pool = workbench.downloads.workerPool!;
    const { unitTests, labTests } = selectExamTests(this.lang, exercisesSoFar, parts);

    const verdict = await pool.gradeInBackground(files, unitTests, signal, () => {});
    if (verdict.result.status !== 'passed') return verdict;
    return pool.gradeInBackground(files, labTests, signal, (done, total) => {
      this.progress = done / total;
    });
  }
}
