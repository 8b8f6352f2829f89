// Checks the learner's repair of a case in two stages, like the check of an exercise:
//
// 1. The case's own test runs while the learner waits. Its result appears at once.
// 2. If it passes, the lab's other tests run in the background.
//
// The Go package grader/internal/learn/repair then decides whether the server is repaired, as it does for
// `grade clinic`, and explains a failure of either stage.
import type { Lang } from '../base/lang.ts';
import type { Files, RepairVerdict } from '../grader/api.ts';
import { CancelledError } from '../grader/workerClient.ts';
import type { ResultRecorder } from '../workbench/keepVersion.ts';
import type { Workbench } from '../workbench/workbench.svelte.ts';
import type { Verdict } from '../workbench/workerPool.ts';
import type { Case, CheckedRepair } from './cases.ts';

export class RepairCheck {
  /** The finished fraction of the second stage, or undefined unless that stage is running. */
  progress = $state<number>();
  /** Whether the case's own test has failed, and the search for the cause is running. */
  searching = $state(false);
  /** The last finished check. Its subject is that of the workbench's grading. */
  result = $state.raw<CheckedRepair & { verdict: RepairVerdict }>();

  private readonly workbench: Workbench;
  private readonly clinicCase: Case;
  /** The path of the learner's file. */
  private readonly file: string;
  private stopper = new AbortController();

  constructor(workbench: Workbench, clinicCase: Case, file: string) {
    this.workbench = workbench;
    this.clinicCase = clinicCase;
    this.file = file;
  }

  /** Stops the unfinished check, if any. */
  stop(): void {
    this.stopper.abort();
    this.stopper = new AbortController();
    this.progress = undefined;
    this.searching = false;
  }

  /** Checks the files, and sets `result` unless the check is stopped. Throws a CancelledError after "Cancel". */
  async run(files: Files, lang: Lang, recordResult: ResultRecorder): Promise<void> {
    this.stop();
    this.result = undefined;
    const { signal } = this.stopper;
    // With the case's seed, the first run is the one that the learner has studied.
    const ownTest = { lang, lab: 'raft', run: `^${this.clinicCase.test}$`, seed: this.clinicCase.seed };
    if (!(await this.workbench.grade(ownTest, { files, reusesRuns: true })))
      throw new CancelledError('ended');

    const { grading } = this.workbench;
    const ownVerdict = grading.verdict;
    const ownTestPassed = ownVerdict?.result.status === 'passed';
    recordResult(ownTestPassed ? 'unfinished' : grading);
    if (signal.aborted || !ownVerdict) return;

    this.workbench.showResult();
    try {
      if (!ownTestPassed) {
        this.searching = true;
        await this.judge(ownVerdict, ownVerdict, signal);
        return;
      }

      this.progress = 0;
      const pool = this.workbench.downloads.workerPool!;
      const lab = await pool.gradeInBackground(files, { lang, lab: 'raft' }, signal, (done, total) => {
        this.progress = done / total;
      });
      if (await this.judge(lab, ownVerdict, signal)) recordResult({ verdict: lab }, [this.clinicCase.test]);
      else recordResult(lab.result.status === 'passed' ? 'notRepaired' : { verdict: lab });
    } catch (e) {
      if (!signal.aborted) throw e;
    } finally {
      if (!signal.aborted) {
        this.stop();
        this.workbench.showResult();
      }
    }
  }

  /** Sets `result` from the tests that have run, and reports whether the server is repaired. */
  private async judge(graded: Verdict, ownTest: Verdict, signal: AbortSignal): Promise<boolean> {
    signal.throwIfAborted();
    // As on a lab page, a separate worker searches for causes and races, so that the next check need not wait for it.
    const workerPool = this.workbench.downloads.workerPool!;
    const judge = workerPool.createWorker();
    signal.addEventListener('abort', () => judge.client.terminate());

    // As an exam, the program also has the judge's scripts, so the cluster can play a failed one.
    const program = { ...graded, options: { ...graded.options, exam: true } };
    await judge.open(program.options, program.wasm);
    const { test, needs } = this.clinicCase;
    const verdict = await judge.call('repair', graded.rawOutcomes, { file: this.file, test, needs });

    const repaired = !verdict.failed;
    this.result = { ...this.runToPlay(verdict, program, ownTest), verdict, workerPool, repaired };
    return repaired;
  }

  /** Returns the run with the mistake. If there is none to play, it returns the run that used to fail. */
  private runToPlay(
    { failed, run, outcome }: RepairVerdict,
    program: Verdict,
    ownTest: Verdict,
  ): Pick<CheckedRepair, 'program' | 'run'> {
    if (failed && outcome)
      return { program, run: { name: `${failed.part}/${failed.name}`, index: run, outcome } };
    return { program: ownTest, run: { name: this.clinicCase.test, index: 0, outcome: ownTest.outcomes[0]! } };
  }
}
