// The tests of an exercise that run while the learner works. The learner waits only for the open exercise's own tests.
//
// - Before a check, a rehearsal runs those tests during a pause in typing. The check then finds their outcomes ready.
// - After the check's first verdict, the tests of the earlier exercises run. Only their end decides the check.

import type { Lang } from '../base/lang.ts';
import type { Files } from '../grader/api.ts';
import { CancelledError } from '../grader/workerClient.ts';
import type { TestSelection, Verdict, WorkerPool } from '../workbench/workerPool.ts';
import type { Blame } from './blame.ts';
import { EXERCISE_LAB, type Exercise } from './exercises.ts';
import { findGap } from './folder.ts';

export const selectTests = (lang: Lang, tests: string[]): TestSelection => ({
  lang,
  seed: 1,
  lab: EXERCISE_LAB,
  run: `^(${tests.join('|')})$`,
});

/** A check whose own tests have ended, and which waits for the tests of the earlier exercises. */
interface PendingCheck {
  exercise: Exercise;
  ownTestsPassed: boolean;
  stop: AbortController;
  verdict: Promise<Verdict>;
}

/** A check that failed in an earlier exercise's test, after the page had said that its own tests passed. */
export interface LateFailure {
  exercise: Exercise;
  files: Files;
  blamed: Blame;
}

type Pool = Pick<WorkerPool, 'gradeInBackground' | 'rehearse'>;

export class BackgroundTests {
  /** The unfinished checks, oldest first. The newest one runs first. */
  pending = $state.raw<PendingCheck[]>([]);
  /** The finished fraction of the running check's runs. */
  progress = $state(0);
  lateFailure = $state.raw<LateFailure>();
  /** Whether the page will open a lesson when the pending checks end. */
  leaving = $state(false);

  private readonly lang: Lang;
  private readonly exercises: Exercise[];
  private readonly pool: () => Pool;
  private rehearsal: AbortController | undefined;

  constructor(lang: Lang, exercises: Exercise[], pool: () => Pool) {
    this.lang = lang;
    this.exercises = exercises;
    this.pool = pool;
  }

  /** Runs an exercise's own tests ahead of a check. Their result is not shown. */
  rehearse(exercise: Exercise, files: Files): void {
    this.rehearsal?.abort();
    this.rehearsal = new AbortController();
    void this.pool().rehearse(files, selectTests(this.lang, exercise.tests), this.rehearsal.signal);
  }

  /**
   * Stops the tests that only matter for the code on the screen. Call it when that code changes, or a new check starts.
   * A check whose own tests passed goes on, because it may still earn the learner a pass.
   */
  stopOutdated(): void {
    this.rehearsal?.abort();
    for (const check of this.pending) if (!check.ownTestsPassed) check.stop.abort();
  }

  /** Runs the tests of an exercise and of all earlier exercises. Returns undefined if the check was stopped. */
  async finishCheck(exercise: Exercise, files: Files, ownTestsPassed: boolean): Promise<Verdict | undefined> {
    const tests = this.exercises.slice(0, exercise.number).flatMap((s) => s.tests);
    const stop = new AbortController();
    const onProgress = (done: number, total: number): void => {
      this.progress = done / total;
    };
    const verdict = this.pool().gradeInBackground(
      files,
      selectTests(this.lang, tests),
      stop.signal,
      onProgress,
    );

    const check = { exercise, ownTestsPassed, stop, verdict };
    this.progress = 0;
    this.pending = [...this.pending, check];
    try {
      return await verdict;
    } catch (e) {
      if (e instanceof CancelledError) return undefined;
      throw e;
    } finally {
      this.pending = this.pending.filter((other) => other !== check);
    }
  }

  /** Stops the checks that a passed check of the first `upTo` exercises has made unnecessary. */
  stopCovered(upTo: number): void {
    for (const check of this.pending) if (check.exercise.number <= upTo) check.stop.abort();
  }

  /** Resolves when the checks that are pending now have ended. */
  async waitBeforeLeaving(): Promise<void> {
    this.leaving = true;
    await Promise.allSettled(this.pending.map((check) => check.verdict));
    this.leaving = false;
  }

  /** Returns the late failure, unless the learner has changed one of the checked exercises since. */
  lateFailureOf(files: Files): LateFailure | undefined {
    return this.lateFailure && this.isCurrent(this.lateFailure, files) ? this.lateFailure : undefined;
  }

  /** Stores a late failure, unless it is already out of date for the learner's current files. */
  reportLateFailure(failure: LateFailure, files: Files): void {
    if (this.isCurrent(failure, files)) this.lateFailure = failure;
  }

  private isCurrent(failure: LateFailure, files: Files): boolean {
    const isUnchanged = (s: Exercise): boolean => findGap(s, files)?.code === findGap(s, failure.files)?.code;
    return this.exercises.slice(0, failure.exercise.number).every(isUnchanged);
  }
}
