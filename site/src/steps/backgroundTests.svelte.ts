// The second stage of a check: the tests of the earlier exercises. They run after the check's first verdict, while the
// learner goes on working, and only their end decides the check.

import type { Lang } from '../base/lang.ts';
import type { Files } from '../grader/api.ts';
import { CancelledError } from '../grader/workerClient.ts';
import type { TestSelection, Verdict, WorkerPool } from '../workbench/workerPool.ts';
import type { Blame } from './blame.ts';
import { EXERCISE_LAB, type Exercise, isUnitTest } from './exercises.ts';
import { findGap, isUntouched, STUBS_FILE } from './folder.ts';

export const selectTests = (lang: Lang, tests: string[]): TestSelection => ({
  lang,
  seed: 1,
  lab: EXERCISE_LAB,
  run: `^(${tests.join('|')})$`,
});

/**
 * Selects the tests of an exam on the exercises' code. The unit tests run first, because only a unit test identifies
 * the faulty exercise for sure.
 */
export function selectExamTests(
  lang: Lang,
  exercises: Exercise[],
  parts: string[],
): { unitTests: TestSelection; labTests: TestSelection } {
  return {
    unitTests: selectTests(lang, exercises.flatMap((s) => s.tests).filter(isUnitTest)),
    labTests: { lang, seed: 1, lab: 'raft', parts, exam: true },
  };
}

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
  /** The grading whose runs `blamed` refers to. */
  verdict: Verdict;
}

type Pool = Pick<WorkerPool, 'gradeInBackground'>;

export class BackgroundTests {
  /** The unfinished checks, oldest first. The newest one runs first. */
  pending = $state.raw<PendingCheck[]>([]);
  /** The finished fraction of the running check's runs. */
  progress = $state(0);
  lateFailure = $state.raw<LateFailure>();
  /** Whether the page will open a lesson when the pending checks end. */
  leaving = $state(false);
  /** Whether the learner has asked to watch a run since the last check. The cluster then doesn't wait for the tests. */
  learnerWatches = $state(false);

  private readonly lang: Lang;
  private readonly exercises: Exercise[];
  private readonly pool: () => Pool;

  constructor(lang: Lang, exercises: Exercise[], pool: () => Pool) {
    this.lang = lang;
    this.exercises = exercises;
    this.pool = pool;
  }

  /** Whether a pending check may still record a pass, which unloading the page would lose. */
  get mayEarnPass(): boolean {
    return this.pending.some((check) => check.ownTestsPassed);
  }

  /**
   * Stops the tests that only matter for the code on the screen. Call it when that code changes, or a new check starts.
   * The page then no longer opens a lesson. A check whose own tests passed goes on, because it may earn a pass.
   */
  stopOutdated(): void {
    this.leaving = false;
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
    this.learnerWatches = false;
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

  /** Waits until the checks that are pending now have ended. Returns false if the learner did something else since. */
  async waitBeforeLeaving(): Promise<boolean> {
    this.leaving = true;
    await Promise.allSettled(this.pending.map((check) => check.verdict));
    // A check records its pass in a callback of the same verdict, so let all such callbacks run first.
    await new Promise((resolve) => setTimeout(resolve));

    const { leaving } = this;
    this.leaving = false;
    return leaving;
  }

  /** Returns the late failure, unless the learner has changed the checked code since. */
  lateFailureOf(files: Files): LateFailure | undefined {
    return this.lateFailure && this.isCurrent(this.lateFailure, files) ? this.lateFailure : undefined;
  }

  /** Stores a late failure, unless it is already out of date for the learner's current files. */
  reportLateFailure(failure: LateFailure, files: Files): void {
    if (this.isCurrent(failure, files)) this.lateFailure = failure;
  }

  /** Drops the late failure if the final verdict of a check of other files, up to `exercise`, replaces it. */
  replaceLateFailure(exercise: Exercise, files: Files): void {
    const late = this.lateFailure;
    if (late && late.files !== files && late.exercise.number <= exercise.number) this.lateFailure = undefined;
  }

  /**
   * Reports whether the files still contain the code that failed. Going on with later exercises doesn't count as a
   * change: the learner may fill their gaps, and opening them appends code to the files.
   */
  private isCurrent(failure: LateFailure, files: Files): boolean {
    const unwritten = this.exercises
      .slice(failure.exercise.number)
      .filter((s) => isUntouched(s, failure.files));
    const checked = withoutGaps(unwritten, failure.files);
    const current = withoutGaps(unwritten, files);
    return Object.entries(checked).every(
      ([name, text]) => name === STUBS_FILE || current[name]?.startsWith(text),
    );
  }
}

/** Returns a copy of the files in which the gaps of the given exercises are empty. */
function withoutGaps(exercises: Exercise[], old: Files): Files {
  const files = { ...old };
  for (const exercise of exercises) {
    const gap = findGap(exercise, files);
    if (!gap) continue;

    const lines = files[exercise.file]!.split('\n');
    files[exercise.file] = [...lines.slice(0, gap.first), ...lines.slice(gap.last - 1)].join('\n');
  }
  return files;
}
