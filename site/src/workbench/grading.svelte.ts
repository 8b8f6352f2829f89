// One grading after another, and what the last one has shown so far.

import {
  GraderError,
  type Lab,
  type Outcome,
  type Problem,
  type RaceCheck,
  type Result,
  type Run,
} from '../grader/api.ts';
import { LoadError } from '../grader/load.ts';
import { CancelledError } from '../grader/workerClient.ts';
import type { CodeMessages } from './messages.ts';
import type {
  EarlyCauseFinder,
  GradingInput,
  GradingListener,
  HuntResult,
  TestSelection,
  Verdict,
  WorkerPool,
} from './workerPool.ts';

/** Why there is no verdict. */
export interface GradingError {
  title: string;
  problems: Problem[];
  text: string;
}

export class Grading {
  /** What is being done; '' if no grading is under way. */
  phase = $state<'' | Parameters<GradingListener['onPhase']>[0]>('');
  done = $state(0);
  total = $state(0);
  /** Counts gradings that have ended, for whatever reason. */
  endedCount = $state(0);
  runs = $state.raw<Run[]>([]);
  outcomes = $state.raw<(Outcome | undefined)[]>([]);
  traces = $state.raw(new Map<number, Uint8Array>());
  verdict = $state.raw<Verdict>();
  /** Those of the verdict, once findRaces has ended. */
  races = $state.raw<RaceCheck>();
  /** Is set only while the tests run. */
  earlyCause = $state.raw<EarlyCauseFinder>();
  error = $state.raw<GradingError>();
  /** What the last hunt came to, until other tests run. */
  huntResult = $state.raw<HuntResult>();
  /** What was graded, and the project's version at that time. */
  graded = $state.raw<{ subject: GradingInput; version: number }>();
  private readonly m: () => CodeMessages;

  constructor(m: () => CodeMessages) {
    this.m = m;
  }

  /** What is being done, in words. */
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

  /** Does something and keeps its trouble. Returns false if it was cancelled. */
  private async track(input: GradingInput, version: number, work: () => Promise<void>): Promise<boolean> {
    this.error = this.verdict = this.races = undefined;
    this.runs = this.outcomes = [];
    this.traces = new Map();
    this.graded = { subject: input, version };
    this.phase = 'check';
    this.done = this.total = 0;
    try {
      await work();
    } catch (e) {
      if (e instanceof CancelledError) return false;
      this.error = this.toGradingError(e);
    } finally {
      this.phase = '';
      this.endedCount++;
    }
    return true;
  }

  private readonly progressListener: Pick<GradingListener, 'onPhase' | 'onProgress'> = {
    onPhase: (phase) => {
      this.phase = phase;
      this.done = this.total = 0;
    },
    onProgress: (done, total) => {
      this.done = done;
      this.total = total;
    },
  };

  /** Searches in random scenarios; it goes on where the last hunt of the same code ended. */
  hunt(
    workerPool: WorkerPool,
    input: GradingInput,
    selection: TestSelection,
    version: number,
  ): Promise<boolean> {
    const resumes = this.huntResult && !this.huntResult.found && this.graded?.version === version;
    const from = resumes ? this.huntResult!.scenarios : 0;
    this.huntResult = undefined;
    return this.track(input, version, async () => {
      this.huntResult = await workerPool.hunt(input, selection, from, this.progressListener);
    });
  }

  /** Grades. */
  run(
    workerPool: WorkerPool,
    input: GradingInput,
    selection: TestSelection,
    version: number,
  ): Promise<boolean> {
    if (!selection.scenario) this.huntResult = undefined;
    return this.track(input, version, () => this.grade(workerPool, input, selection));
  }

  private async grade(workerPool: WorkerPool, input: GradingInput, selection: TestSelection): Promise<void> {
    const traces = new Map<number, Uint8Array>();
    let outcomes: (Outcome | undefined)[] = [];
    // Dozens of outcomes come each second. The page shows them once a frame.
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
          if (trace) traces.set(i, trace);
          scheduleUpdate();
        },
        onCauseFinder: (withCause) => (this.earlyCause = withCause),
      });
    } finally {
      this.earlyCause = undefined;
      cancelAnimationFrame(frame);
      this.outcomes = outcomes;
      this.traces = traces;
    }
  }

  /** Looks for the data races of a verdict, unless there is a newer one. Call it once its causes are shown. */
  async findRaces(verdict: Verdict): Promise<void> {
    if (verdict !== this.verdict) return;
    const races = await verdict.races();
    if (verdict === this.verdict) this.races = races;
  }

  /** The result of a part if all its tests ran and passed. */
  passedPart(part: string, lab: Lab | undefined): Result['parts'][number] | undefined {
    const testCount = lab?.parts.find((p) => p.name === part)?.tests.length;
    return this.verdict?.result.parts.find(
      (p) => p.name === part && p.status === 'passed' && p.tests.length === testCount,
    );
  }

  private toGradingError(e: unknown): GradingError {
    const m = this.m();
    if (e instanceof LoadError) return { title: m.loadFailed(e.file), problems: [], text: '' };
    if (!(e instanceof GraderError))
      return { title: m.engineFailed, problems: [], text: String(e instanceof Error ? e.message : e) };
    const { kind, cause, problems, error } = e.response;
    let title = m.engineFailed;
    if (kind === 'refused') title = m.refused;
    else if (cause === 'build') title = m.doesNotCompile;
    else if (cause === 'usage') title = m.nothing;
    return { title: title, problems: problems ?? [], text: problems ? '' : error };
  }
}
