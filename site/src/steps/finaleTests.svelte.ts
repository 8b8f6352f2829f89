// Runs the last tests when the finale opens. An exam's rewrite tests only a copy, so the exercises' own code may not
// have passed that exam. The tests run in the background, while the learner plays with the cluster.

import type { Lang } from '../base/lang.ts';
import type { Files, Text } from '../grader/api.ts';
import type { Verdict } from '../workbench/workerPool.ts';
import { selectExamTests } from './backgroundTests.svelte.ts';
import { failedRuns } from './blame.ts';
import type { CheckedPage } from './checkedPage.ts';

export class FinaleTests {
  /** The finished fraction of the lab's runs. */
  progress = $state(0);
  /** The description of the first failed run, if there is one. */
  reason = $state.raw<Text>();
  private hasFailed = $state(false);
  private passedFiles = $state.raw<Files>();

  private readonly page: CheckedPage;
  private readonly lang: Lang;

  constructor(page: CheckedPage, lang: Lang) {
    this.page = page;
    this.lang = lang;
  }

  /** Whether the exercises' code still has to pass an exam. */
  readonly areNeeded = $derived.by(() => this.page.unprovenExams.length > 0);
  /**
   * The state is 'none' if all exams were passed before the finale opened. The page then claims nothing about the
   * current code, which may have changed since.
   */
  readonly state = $derived.by(() => {
    if (this.areNeeded) return this.hasFailed ? 'failed' : 'running';
    return this.passedFiles === this.page.drafts.files ? 'passed' : 'none';
  });

  /** Starts the tests, and returns a function that stops them and forgets their result. */
  start(files: Files): () => void {
    const stop = new AbortController();
    void this.run(files, stop.signal);
    return () => {
      stop.abort();
      this.progress = 0;
      this.reason = undefined;
      this.hasFailed = false;
    };
  }

  private async run(files: Files, signal: AbortSignal): Promise<void> {
    const { item } = this.page;
    // There is no verdict if the code doesn't compile, for example. A check in the editor shows such an error.
    const verdict = await this.grade(files, signal).catch(() => undefined);
    if (signal.aborted) return;

    if (verdict?.result.status === 'passed') {
      this.passedFiles = files;
      this.page.savePass(item);
      return;
    }
    this.reason = verdict && failedRuns(verdict)[0]?.failure.message;
    this.hasFailed = true;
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
