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
const VARIABLES_STORAGE_KEY = 'raftlab-variables';
/** Virtual ns after the last gesture up to which a story is repeated. */
const REPLAY_TAIL_NS = 6e9;
/** Variables are read for about so many steps before a failure. */
const STEPS_WITH_VARIABLES = 4000;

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
  private latestProgram: CompiledProgram | undefined;
  private openedProgram: CompiledProgram | undefined;
  /** The learner's story, and its last show. They wait while a test is on the stage. */
  private userScenario: { story: Story; clusterRun?: ClusterRun } | undefined;
  private variableAssignments = loadVariableAssignments();
  private queueTail: Promise<unknown> = Promise.resolve();

  /** The worker belongs to the director from now on. */
  constructor(worker: GraderWorker, lang: Lang) {
    this.worker = worker;
    this.lang = lang;
  }

  /** Takes a new version of the program, and repeats the story with it. A test of the same version stays on the stage. */
  loadProgram(program: CompiledProgram): Promise<void> {
    this.latestProgram = program;
    return this.enqueueChange(async () => {
      const testedProgram = this.activeRun?.test && this.activeRun.program;
      if (
        testedProgram &&
        testedProgram.options.files === program.options.files &&
        isSameLab(testedProgram, program)
      )
        return;
      if (program === this.latestProgram) await this.replayScenario();
    });
  }

  /** Plays a scene from its start, now or once these files are loaded. */
  playGuidedScenario(request: ScenarioRequest, files = this.latestProgram?.options.files): void {
    if (request !== this.scenarioRequest) this.userInteracted = false;
    this.scenarioRequest = request;
    void this.enqueueChange(async () => {
      this.userScenario = undefined;
      if (this.latestProgram?.options.files === files) await this.replayScenario();
    });
  }

  /** Plays a given story from its start, now or once a program is loaded. */
  playScenario(story: Story): Promise<void> {
    return this.enqueueChange(() => {
      this.userScenario = { story };
      return this.replayScenario();
    });
  }

  /** Begins a story without gestures. */
  async restart(servers: number, seed: number): Promise<void> {
    await this.queueTail;
    await this.playScenario(await callLiveCluster<Story>(this.worker, { op: 'new', servers, seed }));
  }

  /** Shows a test: at its failure, or else from its start. */
  showTest(program: CompiledProgram, test: TestRun): Promise<void> {
    this.latestProgram ??= program;
    return this.enqueueChange(() => this.runTest(program, test));
  }

  /** Returns from a test to the learner's story. */
  leaveTest(): Promise<void> {
    return this.enqueueChange(async () => {
      if (this.activeRun?.test) await this.replayScenario();
    });
  }

  /** Makes a story of what the test has done up to the moment shown. */
  forkFromTest(): Promise<void> {
    const until = Math.floor(this.time);
    return this.enqueueChange(async () => {
      const oldRun = this.activeRun!;
      const story = await callLiveCluster<Story>(this.worker, { op: 'story', until });

      const clusterRun = await this.runStory(oldRun.program, story, until);
      const difference =
        (story.readFrom ?? 0) > 0
          ? null
          : this.markFirstDifference(oldRun.model, clusterRun.model, until - 1);
      this.activate({ ...clusterRun, startTime: until, autoplay: false, ...(difference && { difference }) });
    });
  }

  /** Notes which variable has a meaning, '' for none, and draws the run again. */
  assignVariable(meaning: string, option: string): Promise<void> {
    this.variableAssignments = {
      ...loadVariableAssignments(),
      ...this.variableAssignments,
      [meaning]: option,
    };
    try {
      localStorage.setItem(VARIABLES_STORAGE_KEY, JSON.stringify(this.variableAssignments));
    } catch {
      // Then the next visit asks again.
    }
    return this.enqueueChange(async () => {
      const { program, test, model } = this.activeRun!;
      if (test) return this.runTest(program, test);
      const startTime = this.time;
      this.activate({ ...(await this.runStory(program, this.currentStory()!, model.end)), startTime });
    });
  }

  /** The story as a file for grade replay. It ends at its first violation. */
  async exportScenario(): Promise<string> {
    await this.queueTail;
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

  private currentStory(): Story | undefined {
    const { userScenario } = this;
    return userScenario?.clusterRun
      ? { ...userScenario.story, gestures: [...userScenario.clusterRun.session.actions] }
      : userScenario?.story;
  }

  private async replayScenario(): Promise<void> {
    const program = this.latestProgram;
    if (!program) return;
    await this.openProgram(program);
    if (this.userScenario?.clusterRun && !isSameLab(this.userScenario.clusterRun.program, program))
      this.userScenario = undefined;
    const oldRun = this.userScenario?.clusterRun;
    const followsGuide = !this.userScenario || (oldRun?.runner && oldRun.runner.state !== 'left');
    if (this.scenarioRequest && followsGuide) return this.runGuidedScenario(program, this.scenarioRequest);
    const story =
      this.currentStory() ?? (await callLiveCluster<Story>(this.worker, { op: 'new', servers: 5, seed: 1 }));
    const lastActionTime = story.gestures.at(-1)?.at ?? 0;
    const until = Math.min(oldRun?.model.end ?? lastActionTime, lastActionTime + REPLAY_TAIL_NS);
    const clusterRun = await this.runStory(program, story, until);
    if (!oldRun || oldRun.program.options.files === program.options.files) return this.activate(clusterRun);

    const difference = this.markFirstDifference(oldRun.model, clusterRun.model, until);
    // It begins one event earlier, so that the learner sees the cause.
    const previousEvent =
      difference && clusterRun.model.marks.findLast((k) => k.t < difference.t - TIME_TOLERANCE_NS);
    this.activate({
      ...clusterRun,
      difference,
      startTime: difference ? (previousEvent?.t ?? 0) : lastActionTime,
    });
  }

  /** Opens a scene at its result. If the learner acts, or the result doesn't come, it opens at its beginning. */
  private async runGuidedScenario(
    program: CompiledProgram,
    { scenario, interactive }: ScenarioRequest,
  ): Promise<void> {
    const story = await callLiveCluster<Story>(this.worker, {
      op: 'new',
      servers: scenario.servers,
      seed: 1,
    });
    const plainRun = await this.runStory(program, story, 0);
    const runner = new ScenarioRunner(scenario, interactive, plainRun.session, plainRun.model);
    const clusterRun = { ...plainRun, runner };
    this.userScenario = { story, clusterRun };
    await runner.run();
    if (scenario.autoplay) return this.activate(clusterRun);
    const missed = runner.state === 'missed';
    const startTime = missed ? (runner.firstPromptTime ?? 0) : runner.pauseTime;
    this.activate({ ...clusterRun, startTime, autoplay: missed || !scenario.resultText });
  }

  private markFirstDifference(oldModel: Model, newModel: ProgramModel, until: number): Difference | null {
    const found = firstDifference(oldModel, newModel, until);
    if (!found) return null;
    const describe = (model: Model, k: Mark | undefined): string =>
      k ? describeRecord(playerMessages(this.lang), model, model.record(k.at)!, k.at) : '';
    const { t, node } = (found.now ?? found.old)!;
    const step = newModel.findLastStep(
      found.now?.at ?? newModel.countAt(t + TIME_TOLERANCE_NS) - 1,
      node,
      t - TIME_TOLERANCE_NS,
    );
    newModel.markDifference(found.now?.at ?? (step >= 0 ? step : newModel.countAt(t) - 1));
    return { t, old: describe(oldModel, found.old), now: describe(newModel, found.now), step };
  }

  private async runStory(program: CompiledProgram, story: Story, until: number): Promise<ClusterRun> {
    await this.openProgram(program);
    const engine = new ProgramEngine(this.worker);
    await engine.startScenario(story);
    const clusterRun = await this.createRun(engine, program, story.gestures, until);
    this.userScenario = { story, clusterRun };
    return clusterRun;
  }

  private async runTest(program: CompiledProgram, test: TestRun): Promise<void> {
    await this.openProgram(program);
    const { failure, run } = test.outcome;
    const end = failure?.time ?? run.virtual;
    const from = failure
      ? Math.max(0, Math.floor(end - (run.virtual * STEPS_WITH_VARIABLES) / Math.max(1, run.steps)))
      : 0;
    const engine = new ProgramEngine(this.worker, failure);
    await engine.startTest(test.index, from, end);
    engine.model.failureMessage = failure?.message[this.lang] ?? '';
    // Only a whole run tells where the shards are.
    const clusterRun = await this.createRun(
      engine,
      program,
      [],
      failure || engine.model.groupSize > 0 ? end : 0,
    );
    this.activate({ ...clusterRun, test, startTime: failure ? end : 0, autoplay: !failure });
  }

  private async createRun(
    engine: ProgramEngine,
    program: CompiledProgram,
    actions: readonly TimedAction[],
    until: number,
  ): Promise<ClusterRun> {
    const { model } = engine;
    const script = [
      'kind program',
      `set lab ${program.options.lab ?? 'raft'}`,
      ...actions.map((action) => `at ${action.at} ${action.line}`),
    ];
    const session = new LiveSession(engine, script.join('\n'), await engine.advance(until, 0), model);
    return { session, engine, model, program, startTime: 0, autoplay: true };
  }

  /** Takes the worker from the present show, whose picture stays, and loads a program into it. */
  private async openProgram(program: CompiledProgram): Promise<void> {
    await this.activeRun?.session.close();
    if (this.openedProgram !== program) {
      this.openedProgram = undefined;
      await this.worker.open({ ...program.options, stage: true }, program.wasm);
      this.openedProgram = program;
    }
    this.meanings = await callLiveCluster<Meaning[]>(this.worker, {
      op: 'interpret',
      answers: this.variableAssignments,
    });
  }

  private activate(clusterRun: ClusterRun): void {
    this.activeRun = clusterRun;
    this.time = clusterRun.startTime;
    this.error = '';
    this.runCount++;
  }

  /** Changes the show, one change after another. */
  private enqueueChange(work: () => Promise<void>): Promise<void> {
    this.pendingChanges++;
    return (this.queueTail = this.queueTail
      .then(work)
      .catch((e: unknown) => {
        if (!(e instanceof CancelledError)) this.error = e instanceof Error ? e.message : String(e);
      })
      .finally(() => this.pendingChanges--));
  }
}

const isSameLab = (a: CompiledProgram, b: CompiledProgram): boolean =>
  (a.options.lab ?? 'raft') === (b.options.lab ?? 'raft');

function loadVariableAssignments(): Record<string, string> {
  try {
    const all = Object.entries(JSON.parse(localStorage.getItem(VARIABLES_STORAGE_KEY) ?? '{}') as object);
    return Object.fromEntries(all.filter(([, option]) => typeof option === 'string'));
  } catch {
    return {};
  }
}
