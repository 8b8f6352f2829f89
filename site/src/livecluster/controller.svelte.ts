// Decides what is on the stage: a story or a scene with the learner's newest program, or the run of a test.
// It knows no page and no editor.

import type { Lang } from '../base/lang.ts';
import { LiveSession, type TimedAction } from '../cluster/session.ts';
import type { CompiledProgram, Failure, Meaning, Outcome, Story } from '../grader/api.ts';
import type { GraderWorker } from '../grader/grader.ts';
import { CancelledError } from '../grader/workerClient.ts';
import { describeRecord } from '../player/describe.ts';
import { playerMessages } from '../player/messages.ts';
import type { Mark, Model } from '../player/model.ts';
import { callLiveCluster, ProgramEngine } from './engine.ts';
import { type GuidedScenario, ScenarioRunner } from './guidedScenario.svelte.ts';
import { firstDifference, type ProgramModel, TIME_TOLERANCE_NS } from './model.ts';

/** Where this browser keeps which variables the learner has named. */
const ANSWERS = 'raftlab-variables';
/** Virtual ns after the last gesture up to which a story is repeated. */
const AFTERMATH = 6e9;
/** Variables are read for about so many steps before a failure. */
const STEPS = 4000;

/** A run of a test, by its number among the runs of a grading. */
export interface TestRun {
  name: string;
  index: number;
  outcome: Outcome;
}

/** The first event that an edit has changed, as sentences; '' where a run has none. */
export interface Difference {
  t: number;
  old: string;
  now: string;
  /** The record of the step that went another way, or -1. */
  step: number;
}

/** A scene, and whether the learner acts in it. */
export interface ScenarioRequest {
  scenario: GuidedScenario;
  interactive: boolean;
}

/** What is on the stage. */
export interface ClusterRun {
  session: LiveSession;
  engine: ProgramEngine;
  model: ProgramModel;
  program: CompiledProgram;
  /** The moment at which it opens, and whether it plays from there. */
  startTime: number;
  autoplay: boolean;
  test?: TestRun;
  runner?: ScenarioRunner;
  /** After an edit; null: the story goes as before. */
  difference?: Difference | null;
}

export class ClusterController {
  activeRun = $state.raw<ClusterRun>();
  meanings = $state.raw<Meaning[]>([]);
  /** How many changes of the show are under way. Meanwhile, it takes no gestures. */
  pendingChanges = $state(0);
  /** Counts the shows. */
  runCount = $state(0);
  error = $state('');
  /** The moment shown, ns. */
  time = $state(0);
  /** It plays instead of a story, until the learner goes their own way. */
  scenarioRequest = $state.raw<ScenarioRequest>();
  /** The learner has clicked or typed on the stage since the script began. */
  userInteracted = $state(false);
  private readonly worker: GraderWorker;
  private readonly lang: Lang;
  private latest: CompiledProgram | undefined;
  private opened: CompiledProgram | undefined;
  /** The learner's story, and its last show. They wait while a test is on the stage. */
  private own: { story: Story; show?: ClusterRun } | undefined;
  private answers = savedAnswers();
  private tail: Promise<unknown> = Promise.resolve();

  /** The worker belongs to the director from now on. */
  constructor(worker: GraderWorker, lang: Lang) {
    this.worker = worker;
    this.lang = lang;
  }

  /** Takes a new version of the program, and repeats the story with it. A test of the same version stays on the stage. */
  loadProgram(program: CompiledProgram): Promise<void> {
    this.latest = program;
    return this.change(async () => {
      const tested = this.activeRun?.test && this.activeRun.program;
      if (tested && tested.options.files === program.options.files && sameLab(tested, program)) return;
      if (program === this.latest) await this.repeat();
    });
  }

  /** Plays a scene from its start, now or once these files are loaded. */
  playGuidedScenario(script: ScenarioRequest, files = this.latest?.options.files): void {
    if (script !== this.scenarioRequest) this.userInteracted = false;
    this.scenarioRequest = script;
    void this.change(async () => {
      this.own = undefined;
      if (this.latest?.options.files === files) await this.repeat();
    });
  }

  /** Plays a given story from its start, now or once a program is loaded. */
  playScenario(story: Story): Promise<void> {
    return this.change(() => {
      this.own = { story };
      return this.repeat();
    });
  }

  /** Begins a story without gestures. */
  async restart(servers: number, seed: number): Promise<void> {
    await this.tail;
    await this.playScenario(await callLiveCluster<Story>(this.worker, { op: 'new', servers, seed }));
  }

  /** Shows a test: at its failure, or else from its start. */
  showTest(program: CompiledProgram, test: TestRun): Promise<void> {
    this.latest ??= program;
    return this.change(() => this.runTest(program, test));
  }

  /** Returns from a test to the learner's story. */
  leaveTest(): Promise<void> {
    return this.change(async () => {
      if (this.activeRun?.test) await this.repeat();
    });
  }

  /** Makes a story of what the test has done up to the moment shown. */
  forkFromTest(): Promise<void> {
    const until = Math.floor(this.time);
    return this.change(async () => {
      const old = this.activeRun!;
      const story = await callLiveCluster<Story>(this.worker, { op: 'story', until });

      const show = await this.play(old.program, story, until);
      const difference = (story.readFrom ?? 0) > 0 ? null : this.compare(old.model, show.model, until - 1);
      this.present({ ...show, startTime: until, autoplay: false, ...(difference && { difference }) });
    });
  }

  /** Notes which variable has a meaning, '' for none, and draws the run again. */
  assignVariable(meaning: string, option: string): Promise<void> {
    this.answers = { ...savedAnswers(), ...this.answers, [meaning]: option };
    try {
      localStorage.setItem(ANSWERS, JSON.stringify(this.answers));
    } catch {
      // Then the next visit asks again.
    }
    return this.change(async () => {
      const { program, test, model } = this.activeRun!;
      if (test) return this.runTest(program, test);
      const begin = this.time;
      this.present({ ...(await this.play(program, this.story()!, model.end)), startTime: begin });
    });
  }

  /** The story as a file for grade replay. It ends at its first violation. */
  async exportScenario(): Promise<string> {
    await this.tail;
    const { model } = this.activeRun!;
    const until = model.marks.find((k) => k.kind === 'broken')?.t ?? model.end;
    return callLiveCluster<string>(this.worker, { op: 'scenario', until });
  }

  /** What grade replay says about the story. */
  async checkScenario(): Promise<Failure | null> {
    return this.worker.callJson<Failure | null>('replay', await this.exportScenario());
  }

  close(): void {
    this.worker.client.terminate();
  }

  private story(): Story | undefined {
    const { own } = this;
    return own?.show ? { ...own.story, gestures: [...own.show.session.actions] } : own?.story;
  }

  private async repeat(): Promise<void> {
    const program = this.latest;
    if (!program) return;
    await this.open(program);
    if (this.own?.show && !sameLab(this.own.show.program, program)) this.own = undefined;
    const old = this.own?.show;
    const scripted = !this.own || (old?.runner && old.runner.state !== 'left');
    if (this.scenarioRequest && scripted) return this.perform(program, this.scenarioRequest);
    const story =
      this.story() ?? (await callLiveCluster<Story>(this.worker, { op: 'new', servers: 5, seed: 1 }));
    const last = story.gestures.at(-1)?.at ?? 0;
    const until = Math.min(old?.model.end ?? last, last + AFTERMATH);
    const show = await this.play(program, story, until);
    if (!old || old.program.options.files === program.options.files) return this.present(show);

    const difference = this.compare(old.model, show.model, until);
    // It begins one event earlier, so that the learner sees the cause.
    const before = difference && show.model.marks.findLast((k) => k.t < difference.t - TIME_TOLERANCE_NS);
    this.present({ ...show, difference, startTime: difference ? (before?.t ?? 0) : last });
  }

  /** Opens a scene at its result. If the learner acts, or the result doesn't come, it opens at its beginning. */
  private async perform(program: CompiledProgram, { scenario, interactive }: ScenarioRequest): Promise<void> {
    const story = await callLiveCluster<Story>(this.worker, {
      op: 'new',
      servers: scenario.servers,
      seed: 1,
    });
    const played = await this.play(program, story, 0);
    const runner = new ScenarioRunner(scenario, interactive, played.session, played.model);
    const show = { ...played, runner };
    this.own = { story, show };
    await runner.run();
    if (scenario.autoplay) return this.present(show);
    const missed = runner.state === 'missed';
    const begin = missed ? (runner.firstPromptTime ?? 0) : runner.pauseTime;
    this.present({ ...show, startTime: begin, autoplay: missed || !scenario.resultText });
  }

  private compare(old: Model, now: ProgramModel, until: number): Difference | null {
    const found = firstDifference(old, now, until);
    if (!found) return null;
    const say = (model: Model, k: Mark | undefined): string =>
      k ? describeRecord(playerMessages(this.lang), model, model.record(k.at)!, k.at) : '';
    const { t, node } = (found.now ?? found.old)!;
    const step = now.findLastStep(
      found.now?.at ?? now.countAt(t + TIME_TOLERANCE_NS) - 1,
      node,
      t - TIME_TOLERANCE_NS,
    );
    now.markDifference(found.now?.at ?? (step >= 0 ? step : now.countAt(t) - 1));
    return { t, old: say(old, found.old), now: say(now, found.now), step };
  }

  private async play(program: CompiledProgram, story: Story, until: number): Promise<ClusterRun> {
    await this.open(program);
    const engine = new ProgramEngine(this.worker);
    await engine.startScenario(story);
    const show = await this.run(engine, program, story.gestures, until);
    this.own = { story, show };
    return show;
  }

  private async runTest(program: CompiledProgram, test: TestRun): Promise<void> {
    await this.open(program);
    const { failure, run } = test.outcome;
    const end = failure?.time ?? run.virtual;
    const from = failure ? Math.max(0, Math.floor(end - (run.virtual * STEPS) / Math.max(1, run.steps))) : 0;
    const engine = new ProgramEngine(this.worker, failure);
    await engine.startTest(test.index, from, end);
    engine.model.failureMessage = failure?.message[this.lang] ?? '';
    // Only a whole run tells where the shards are.
    const show = await this.run(engine, program, [], failure || engine.model.groupSize > 0 ? end : 0);
    this.present({ ...show, test, startTime: failure ? end : 0, autoplay: !failure });
  }

  private async run(
    engine: ProgramEngine,
    program: CompiledProgram,
    gestures: readonly TimedAction[],
    until: number,
  ): Promise<ClusterRun> {
    const { model } = engine;
    const script = [
      'kind program',
      `set lab ${program.options.lab ?? 'raft'}`,
      ...gestures.map((g) => `at ${g.at} ${g.line}`),
    ];
    const session = new LiveSession(engine, script.join('\n'), await engine.advance(until, 0), model);
    return { session, engine, model, program, startTime: 0, autoplay: true };
  }

  /** Takes the worker from the present show, whose picture stays, and loads a program into it. */
  private async open(program: CompiledProgram): Promise<void> {
    await this.activeRun?.session.close();
    if (this.opened !== program) {
      this.opened = undefined;
      await this.worker.open({ ...program.options, stage: true }, program.wasm);
      this.opened = program;
    }
    this.meanings = await callLiveCluster<Meaning[]>(this.worker, { op: 'interpret', answers: this.answers });
  }

  private present(show: ClusterRun): void {
    this.activeRun = show;
    this.time = show.startTime;
    this.error = '';
    this.runCount++;
  }

  /** Changes the show, one change after another. */
  private change(work: () => Promise<void>): Promise<void> {
    this.pendingChanges++;
    return (this.tail = this.tail
      .then(work)
      .catch((e: unknown) => {
        if (!(e instanceof CancelledError)) this.error = e instanceof Error ? e.message : String(e);
      })
      .finally(() => this.pendingChanges--));
  }
}

const sameLab = (a: CompiledProgram, b: CompiledProgram): boolean =>
  (a.options.lab ?? 'raft') === (b.options.lab ?? 'raft');

function savedAnswers(): Record<string, string> {
  try {
    const all = Object.entries(JSON.parse(localStorage.getItem(ANSWERS) ?? '{}') as object);
    return Object.fromEntries(all.filter(([, option]) => typeof option === 'string'));
  } catch {
    return {};
  }
}
