// Checks the learner's repair of a case in two stages, like the check of an exercise:
//
// 1. The case's own test runs while the learner waits. Its result appears at once.
// 2. If it passes, the lab's other tests run in the background. The Go package grader/internal/learn/repair
//    then decides whether the server is repaired, as it does for `grade clinic`.
import type { Lang } from '../base/lang.ts';
import type { Failure, Files, Outcome, Text } from '../grader/api.ts';
import { CancelledError } from '../grader/workerClient.ts';
import type { ResultRecorder } from '../workbench/keepVersion.ts';
import type { Workbench } from '../workbench/workbench.svelte.ts';
import type { Verdict } from '../workbench/workerPool.ts';
import type { Case, CheckedRepair } from './cases.ts';

/** The clinic's decision about a repair. It mirrors Verdict in grader/internal/learn/repair. */
export interface RepairVerdict {
  headline: Text;
  /** The test to show to the learner. It is absent if the server is repaired. */
  failed?: { part: string; name: string; failure: Failure };
  /** The index of the failed run among the lab's runs and the judge's scripts. It is -1 if no replay shows a failure. */
  run: number;
  outcome?: Outcome;
}

export class RepairCheck {
  /** The finished fraction of the second stage, or undefined unless that stage is running. */
  progress = $state<number>();
  /** The result of the second stage for the code in the editor. */
  verdict = $state.raw<RepairVerdict>();

  private readonly workbench: Workbench;
  private readonly clinicCase: Case;
  /** The path of the learner's file. */
  private readonly file: string;
  private stop = new AbortController();

  constructor(workbench: Workbench, clinicCase: Case, file: string) {
    this.workbench = workbench;
    this.clinicCase = clinicCase;
    this.file = file;
  }

  /** Stops the second stage, and forgets its result. Call it when the code changes. */
  reset(): void {
    this.stop.abort();
    this.stop = new AbortController();
    this.progress = undefined;
    this.verdict = undefined;
  }

  /**
   * Checks the files, and returns the run to play. Returns undefined if the check ends before the second stage has a
   * result. Throws a CancelledError if the learner presses "Cancel".
   */
  async run(files: Files, lang: Lang, recordResult: ResultRecorder): Promise<CheckedRepair | undefined> {
    this.reset();
    const { signal } = this.stop;
    // With the case's seed, the first run is the one that the learner has studied.
    const ownTest = { lang, lab: 'raft', run: `^${this.clinicCase.test}$`, seed: this.clinicCase.seed };
    if (!(await this.workbench.grade(ownTest, { files, reusesRuns: true })))
      throw new CancelledError('ended');

    const { grading } = this.workbench;
    const ownVerdict = grading.verdict;
    const ownTestPassed = ownVerdict?.result.status === 'passed';
    recordResult(ownTestPassed ? 'unfinished' : grading);
    if (signal.aborted || !ownTestPassed) return undefined;

    // As on a lab page, a separate worker searches for causes and races, so that the next check need not wait for it.
    const pool = this.workbench.downloads.workerPool!;
    const judge = pool.createWorker();
    signal.addEventListener('abort', () => judge.client.terminate());
    this.progress = 0;
    try {
      const lab = await pool.gradeInBackground(files, { lang, lab: 'raft' }, signal, (done, total) => {
        this.progress = done / total;
      });
      // As an exam, the program also has the judge's scripts, so the cluster can play a failed one.
      const program = { ...lab, options: { ...lab.options, exam: true } };
      await judge.open(program.options, program.wasm);
      this.verdict = await judge.callJson<RepairVerdict>('repair', `[${lab.rawOutcomes.join()}]`, this.file);

      const repaired = !this.verdict.failed;
      if (repaired) recordResult({ verdict: lab }, [this.clinicCase.test]);
      else recordResult(lab.result.status === 'passed' ? 'notRepaired' : { verdict: lab });
      return { ...this.runToPlay(program, ownVerdict), workerPool: pool, repaired };
    } catch (e) {
      if (signal.aborted) return undefined;
      throw e;
    } finally {
      judge.client.terminate();
      if (!signal.aborted) this.progress = undefined;
    }
  }

  /** Returns the run with the mistake. If there is none to play, it returns the run that used to fail. */
  private runToPlay(program: Verdict, ownTest: Verdict): Pick<CheckedRepair, 'program' | 'run'> {
    const { failed, run, outcome } = this.verdict!;
    if (failed && outcome)
      return { program, run: { name: `${failed.part}/${failed.name}`, index: run, outcome } };
    return { program: ownTest, run: { name: this.clinicCase.test, index: 0, outcome: ownTest.outcomes[0]! } };
  }
}
