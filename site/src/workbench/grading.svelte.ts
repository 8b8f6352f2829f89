// A grading compiles the learner's code and runs a selection of tests. This file holds the reactive state of the
// current or most recent grading, from which components show the progress and the results. WorkerPool does the actual
// work.

import { LoadError } from '../base/fetchFile.ts';
import {
  type CodeErrors,
  GraderError,
  type Lab,
  type Outcome,
  type RaceCheck,
  type Result,
  type Run,
} from '../grader/api.ts';
import { CancelledError } from '../grader/workerClient.ts';
import type { CodeMessages } from './messages.ts';
import { type Subject, standingOf } from './subject.ts';
import type {
  EarlyCauseFinder,
  GradingInput,
  GradingListener,
  HuntResult,
  TestSelection,
  Verdict,
  WorkerPool,
} from './workerPool.ts';

/** The reason why a grading ended without a verdict, such as a compile error. */
export interface GradingError extends CodeErrors {
  title: string;
  /** The error message, or '' if `title` and `problems` already describe the error. */
  text: string;
  exception?: unknown;
}

export class Grading {
  /** The current phase, or '' if no grading is in progress. */
  phase = $state<'' | Parameters<GradingListener['onPhase']>[0]>('');
  /** The progress of the current phase, out of `total`. The unit depends on the phase, such as bytes or runs. */
  done = $state(0);
  total = $state(0);
  /** The number of gradings that ended, including failed and cancelled ones. */
  endedCount = $state(0);
  /** The planned runs. A run is one test with one seed. */
  runs = $state.raw<Run[]>([]);
  /** The outcome of each entry in `runs`, or undefined if that run is unfinished or was skipped. */
  outcomes = $state.raw<(Outcome | undefined)[]>([]);
  /** The encoded traces, by run index. Not every run has a trace. */
  traces = $state.raw(new Map<number, Uint8Array>());
  verdict = $state.raw<Verdict>();
  /** The data races in the graded code, or undefined until `findRaces` finishes. */
  races = $state.raw<RaceCheck>();
  readonly raceProblems = $derived(this.races?.problems?.filter((p) => p.race) ?? []);
  /**
   * The index of the run that failed first, or -1. A page explains it until Go has chosen the best example. A run that
   * only needs unwritten code doesn't count.
   */
  earlyRun = $state(-1);
  /** Finds the cause of a failed run before the verdict is ready. It is set only while the tests are running. */
  earlyCause = $state.raw<EarlyCauseFinder>();
  error = $state.raw<GradingError>();
  /** The result of the last search for failures in random scenarios. Running the lab's regular tests clears it. */
  huntResult = $state.raw<HuntResult>();
  /** The graded code: source files or a compiled module. */
  input = $state.raw<GradingInput>();
  /** The code and the tests that the results above are about. */
  subject = $state.raw<Subject>();
  private readonly m: () => CodeMessages;
  private readonly onLoadError: ((e: LoadError) => void) | undefined;

  /** `onLoadError` receives failed downloads instead of the field `error`, for a page that shows them elsewhere. */
  constructor(m: () => CodeMessages, onLoadError?: (e: LoadError) => void) {
    this.m = m;
    this.onLoadError = onLoadError;
  }

  /** A description of the current phase for the learner, such as "3 of 12 runs". */
  get statusText(): string {
    const m = this.m();
    return {
      '': '',
      wait: m.phaseWait,
      download: m.phaseDownload,
      check: m.phaseCheck,
      compile: m.phaseCompile,
      prepare: m.phasePrepare,
      run: m.phaseRun(this.done, this.total),
      hunt: m.phaseHunt(this.done),
      shrink: m.phaseShrink(this.done),
    }[this.phase];
  }

  /**
   * Clears the previous results, and runs the callback `work`. If the callback throws, the field `error` describes the
   * exception. Returns false if the learner cancels.
   */
  private async track(input: GradingInput, subject: Subject, work: () => Promise<void>): Promise<boolean> {
    this.races = undefined;
    this.earlyRun = -1;
    this.verdict = undefined;
    this.error = undefined;
    this.outcomes = [];
    this.runs = [];
    this.traces = new Map();

    this.input = input;
    this.subject = subject;
    this.phase = 'check';
    this.total = 0;
    this.done = 0;

    try {
      await work();
    } catch (e) {
      if (e instanceof CancelledError) return false;
      if (e instanceof LoadError && this.onLoadError) this.onLoadError(e);
      else this.error = { ...this.toGradingError(e), exception: e };
    } finally {
      this.phase = '';
      this.endedCount++;
    }
    return true;
  }

  private readonly progressListener: Pick<GradingListener, 'onPhase' | 'onProgress'> = {
    onPhase: (phase) => {
      this.phase = phase;
      this.total = 0;
      this.done = 0;
    },
    onProgress: (done, total) => {
      this.done = done;
      this.total = total;
    },
  };

  /**
   * Starts a hunt, which runs random scenarios to find a failure. If the previous hunt of the same code found nothing,
   * this hunt continues with the next scenario. Returns false if the learner cancels.
   */
  hunt(workerPool: WorkerPool, selection: TestSelection, subject: Required<Subject>): Promise<boolean> {
    const input = { files: subject.files };
    const resumes =
      this.huntResult && !this.huntResult.found && standingOf(this.subject, subject) === 'current';
    const from = resumes ? this.huntResult!.scenarios : 0;
    this.huntResult = undefined;
    return this.track(input, subject, async () => {
      this.huntResult = await workerPool.hunt(input, selection, from, this.progressListener);
    });
  }

  /** Runs the selected tests, which the page knows as `choice`. Returns false if the learner cancels. */
  run(
    workerPool: WorkerPool,
    input: GradingInput,
    selection: TestSelection,
    choice: Subject['selection'],
  ): Promise<boolean> {
    if (!selection.scenario) this.huntResult = undefined;
    const subject = { selection: choice, ...('files' in input && { files: input.files }) };
    return this.track(input, subject, () => this.grade(workerPool, input, selection));
  }

  private async grade(workerPool: WorkerPool, input: GradingInput, selection: TestSelection): Promise<void> {
    const traces = new Map<number, Uint8Array>();
    let outcomes: (Outcome | undefined)[] = [];

    // Dozens of outcomes arrive each second, so the page is updated at most once per animation frame.
    let frame = 0;
    const scheduleUpdate = (): void => {
      frame ||= requestAnimationFrame(() => {
        frame = 0;
        this.outcomes = [...outcomes];
      });
    };

    try {
      this.verdict = await workerPool.grade(input, selection, {
        ...this.progressListener,
        onRuns: (runs) => {
          this.runs = runs;
          outcomes = new Array<Outcome | undefined>(runs.length);
        },
        onOutcome: (i, outcome, trace) => {
          outcomes[i] = outcome;
          if (this.earlyRun < 0 && outcome.failure && !outcome.failure.unfinished) this.earlyRun = i;
          if (trace) traces.set(i, trace);
          scheduleUpdate();
        },
        onCauseFinder: (withCause) => (this.earlyCause = withCause),
      });
    } finally {
      this.earlyCause = undefined;
      cancelAnimationFrame(frame);
      this.outcomes = this.verdict?.outcomes ?? outcomes;
      this.traces = traces;
    }
  }

  /**
   * Runs the race detector on a verdict's program, and stores the result in the field `races`. The result is dropped
   * if a newer grading has replaced the verdict. Call this method only after the causes of the verdict's failures are
   * shown.
   */
  async findRaces(verdict: Verdict): Promise<void> {
    if (verdict !== this.verdict) return;
    const races = await verdict.races();
    if (verdict === this.verdict) this.races = races;
  }

  /** Returns the result of a lab part if all of its tests ran and passed, and undefined otherwise. */
  passedPart(part: string, lab: Lab | undefined): Result['parts'][number] | undefined {
    const testCount = lab?.parts.find((p) => p.name === part)?.tests.length;
    return this.verdict?.result.parts.find(
      (p) => p.name === part && p.status === 'passed' && p.tests.length === testCount,
    );
  }

  private toGradingError(e: unknown): GradingError {
    const m = this.m();
    if (!(e instanceof GraderError))
      return { title: m.engineFailed, problems: [], text: String(e instanceof Error ? e.message : e) };

    const { kind, cause, problems, error } = e.response;
    let title = m.engineFailed;
    if (kind === 'refused') title = m.refused;
    else if (kind === 'unsupported') title = m.notGraded;
    else if (cause === 'build') title = m.doesNotCompile;
    else if (cause === 'usage') title = m.nothing;
    return { title, ...e.codeErrors, text: problems ? '' : error };
  }
}
