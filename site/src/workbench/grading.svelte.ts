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
import { Cancelled } from '../grader/workerClient.ts';
import type { CodeMessages } from './messages.ts';
import type { Choice, EarlyCause, Hunted, Studio, Subject, Verdict, Watch } from './workerPool.ts';

/** Why there is no verdict. */
export interface Trouble {
  head: string;
  problems: Problem[];
  text: string;
}

export class Grading {
  /** What is being done; '' if no grading is under way. */
  stage = $state<'' | Parameters<Watch['stage']>[0]>('');
  done = $state(0);
  total = $state(0);
  /** Counts gradings that have ended, for whatever reason. */
  ended = $state(0);
  runs = $state.raw<Run[]>([]);
  outcomes = $state.raw<(Outcome | undefined)[]>([]);
  traces = $state.raw(new Map<number, Uint8Array>());
  verdict = $state.raw<Verdict>();
  /** Those of the verdict, once findRaces has ended. */
  races = $state.raw<RaceCheck>();
  /** Is set only while the tests run. */
  earlyCause = $state.raw<EarlyCause>();
  trouble = $state.raw<Trouble>();
  /** What the last hunt came to, until other tests run. */
  hunted = $state.raw<Hunted>();
  /** What was graded, and the project's version at that time. */
  graded = $state.raw<{ subject: Subject; version: number }>();
  private readonly m: () => CodeMessages;

  constructor(m: () => CodeMessages) {
    this.m = m;
  }

  /** What is being done, in words. */
  get doing(): string {
    const m = this.m();
    return {
      '': '',
      wait: m.stageWait,
      download: m.stageDownload,
      check: m.stageCheck,
      compile: m.stageCompile,
      prepare: m.stagePrepare,
      run: m.stageRun(this.done, this.total),
      hunt: m.stageHunt(this.done),
      shrink: m.stageShrink(this.done),
    }[this.stage];
  }

  /** Does something and keeps its trouble. Returns false if it was cancelled. */
  private async attempt(subject: Subject, version: number, work: () => Promise<void>): Promise<boolean> {
    this.trouble = this.verdict = this.races = undefined;
    this.runs = this.outcomes = [];
    this.traces = new Map();
    this.graded = { subject, version };
    this.stage = 'check';
    this.done = this.total = 0;
    try {
      await work();
    } catch (e) {
      if (e instanceof Cancelled) return false;
      this.trouble = this.explain(e);
    } finally {
      this.stage = '';
      this.ended++;
    }
    return true;
  }

  private readonly watch: Pick<Watch, 'stage' | 'progress'> = {
    stage: (stage) => {
      this.stage = stage;
      this.done = this.total = 0;
    },
    progress: (done, total) => {
      this.done = done;
      this.total = total;
    },
  };

  /** Searches in random scenarios; it goes on where the last hunt of the same code ended. */
  hunt(studio: Studio, subject: Subject, choice: Choice, version: number): Promise<boolean> {
    const goesOn = this.hunted && !this.hunted.found && this.graded?.version === version;
    const from = goesOn ? this.hunted!.scenarios : 0;
    this.hunted = undefined;
    return this.attempt(subject, version, async () => {
      this.hunted = await studio.hunt(subject, choice, from, this.watch);
    });
  }

  /** Grades. */
  run(studio: Studio, subject: Subject, choice: Choice, version: number): Promise<boolean> {
    if (!choice.scenario) this.hunted = undefined;
    return this.attempt(subject, version, () => this.grade(studio, subject, choice));
  }

  private async grade(studio: Studio, subject: Subject, choice: Choice): Promise<void> {
    const traces = new Map<number, Uint8Array>();
    let outcomes: (Outcome | undefined)[] = [];
    // Dozens of outcomes come each second. The page shows them once a frame.
    let frame = 0;
    const draw = (): void => {
      frame ||= requestAnimationFrame(() => {
        frame = 0;
        this.outcomes = [...outcomes];
      });
    };
    try {
      this.verdict = await studio.grade(subject, choice, {
        ...this.watch,
        runs: (runs) => {
          this.runs = runs;
          outcomes = new Array<Outcome | undefined>(runs.length);
        },
        outcome: (i, outcome, trace) => {
          outcomes[i] = outcome;
          if (trace) traces.set(i, trace);
          draw();
        },
        explainer: (withCause) => (this.earlyCause = withCause),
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
  finished(part: string, lab: Lab | undefined): Result['parts'][number] | undefined {
    const tests = lab?.parts.find((p) => p.name === part)?.tests.length;
    return this.verdict?.result.parts.find(
      (p) => p.name === part && p.status === 'passed' && p.tests.length === tests,
    );
  }

  private explain(e: unknown): Trouble {
    const m = this.m();
    if (e instanceof LoadError) return { head: m.loadFailed(e.file), problems: [], text: '' };
    if (!(e instanceof GraderError))
      return { head: m.engineFailed, problems: [], text: String(e instanceof Error ? e.message : e) };
    const { kind, cause, problems, error } = e.failed;
    let head = m.engineFailed;
    if (kind === 'refused') head = m.refused;
    else if (cause === 'build') head = m.doesNotCompile;
    else if (cause === 'usage') head = m.nothing;
    return { head, problems: problems ?? [], text: problems ? '' : error };
  }
}
