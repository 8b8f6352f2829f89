// This folder implements the live cluster, which runs the learner's program next to the editor. The Go package
// grader/internal/learn/livecluster translates the program's variables into the same records that raftlab's own Raft
// emits, so one player can draw both.
//
// ClusterController (this file) decides which run is shown, and depends on no page or editor. There are three kinds of
// runs:
// - The user's scenario is a cluster with the actions, such as crashes, that the learner performed on it. The scenario
//   is replayed after every code edit. Its type is LiveScenario.
// - A guided scenario is an exercise's scripted sequence of actions (guidedScenario.svelte.ts).
// - A test run comes from a grading, and can only be watched.
//
// engine.ts runs the program in a grader's web worker, model.ts stores the records, and ProgramPlayer.svelte draws
// them. Until the program is compiled, RecordingPlayer.svelte plays a recording instead.
//
// After its first violation, a scenario reports only panics and busy loops. The full linearizability check runs only
// in `grade replay`. All times are virtual nanoseconds.

import type { Lang } from '../base/lang.ts';
import { readSetting, writeSetting } from '../base/settings.ts';
import { LiveSession, type TimedAction } from '../cluster/session.ts';
import type { CompiledProgram, Failure, LiveScenario, Meaning, Outcome } from '../grader/api.ts';
import type { GraderWorker } from '../grader/grader.ts';
import { CancelledError } from '../grader/workerClient.ts';
import { describeRecord } from '../player/describe.ts';
import { playerMessages } from '../player/messages.ts';
import type { Mark, Model } from '../player/model.ts';
import { ProgramEngine } from './engine.ts';
import { type GuidedScenario, ScenarioRunner } from './guidedScenario.svelte.ts';
import { firstDifference, type ProgramModel, TIME_TOLERANCE_NS } from './model.ts';

/**
 * The seed of all guided scenarios. With our solutions, it lets each scenario reach its result, which a split vote
 * could prevent. Another Go release gives other runs, and may need another seed.
 */
const GUIDED_SEED = 4;

/** The localStorage key for the learner's answers to questions such as "Which field is the log?". */
const VARIABLES_STORAGE_KEY = 'raftlab-variables';
/** When a scenario is replayed after a code edit, the replay ends at most this long after the last action. */
const REPLAY_TAIL_NS = 6e9;
/**
 * Reading the servers' variables is slow. The replay of a failed test therefore reads them only for about this many
 * server steps before the failure.
 */
const STEPS_WITH_VARIABLES = 4000;

/** One run of a test. `index` is its position among all runs of the grading. */
export interface TestRun {
  name: string;
  index: number;
  outcome: Outcome;
}

/** The first event that differs between the runs before and after an edit. */
export interface Difference {
  t: number;
  /** A description of the old run's event, or '' if only the new run has an event at time t. */
  old: string;
  /** A description of the new run's event, or '' if only the old run has an event at time t. */
  now: string;
  /** The record index of the server step that behaved differently in the new run, or -1 if there is none. */
  step: number;
}

/** A guided scenario to play. If `interactive` is set, it pauses at each prompt until the learner acts. */
export interface ScenarioRequest {
  scenario: GuidedScenario;
  interactive: boolean;
}

/** A run of the learner's program, with everything that ProgramPlayer needs to show it. */
export interface ClusterRun {
  session: LiveSession;
  engine: ProgramEngine;
  model: ProgramModel;
  program: CompiledProgram;
  /** The initial position of the playhead. */
  startTime: number;
  autoplay: boolean;
  /** Set if this is the run of a test. */
  test?: TestRun;
  /** The time from which a test's run has the servers' variables. */
  readFrom?: number;
  /** Set if this is the run of a guided scenario. */
  runner?: ScenarioRunner;
  /** The first event that differs from the run before the last code edit, or null if the two runs agree. */
  difference?: Difference | null;
}

export class ClusterController {
  activeRun = $state.raw<ClusterRun>();
  /** A test's failure, and the same failure with its cause, which may arrive after the run. */
  explanation = $state.raw<{ of: Failure; explained: Failure }>();
  /** For each piece of Raft state that the player draws, such as the log, the learner's variable that holds it. */
  meanings = $state.raw<Meaning[]>([]);
  /** The number of queued or running changes of `activeRun`. The player ignores input until all have finished. */
  pendingChanges = $state(0);
  /** The number of runs shown so far. */
  runCount = $state(0);
  error = $state('');
  /** The playhead in virtual nanoseconds. ProgramPlayer keeps it up to date. */
  time = $state(0);
  /** The guided scenario to play, if any. It restarts after each edit, until the learner deviates from it. */
  scenarioRequest = $state.raw<ScenarioRequest>();
  /** Whether the learner clicked or typed in the player since `scenarioRequest` last changed. */
  userInteracted = $state(false);

  private readonly worker: GraderWorker;
  private readonly lang: Lang;
  private latestProgram: CompiledProgram | undefined;
  /** The program that is loaded in the web worker. */
  private openedProgram: CompiledProgram | undefined;
  /** The user's scenario and its most recent run. Both are kept while a test is shown. */
  private userScenario: { scenario: LiveScenario; clusterRun?: ClusterRun } | undefined;
  /** The learner's answers. Maps a piece of Raft state, such as "log", to the variable that holds it. */
  private variableAssignments = loadVariableAssignments();
  /** Resolves when the last queued change has finished. */
  private queueTail: Promise<void> = Promise.resolve();
  /** Resolves when a guided scenario may continue; see holdScenario. */
  private scenarioReleased: Promise<void> = Promise.resolve();

  /** The controller takes ownership of `worker`, and terminates it in `close`. */
  constructor(worker: GraderWorker, lang: Lang) {
    this.worker = worker;
    this.lang = lang;
    globalThis.addEventListener?.('pageshow', this.onPageShow);
  }

  /** Repeats the run when the visitor comes back to the page, because leaving it has ended the web worker. */
  private readonly onPageShow = ({ persisted }: PageTransitionEvent): void => {
    if (!persisted) return;
    void this.enqueueChange(() => {
      const { activeRun } = this;
      return activeRun?.test ? this.runTest(activeRun.program, activeRun.test) : this.replayScenario();
    });
  };

  /**
   * Replays the current scenario with a new version of the program. If the player is already showing a test run of the
   * new version, the test stays on the screen instead.
   */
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

      // Skip this version if a newer one arrived while the change was queued.
      if (program === this.latestProgram) await this.replayScenario();
    });
  }

  /**
   * Plays a guided scenario from its start. The parameter `files` is the source code that the scenario should run on.
   * If the latest program was compiled from other files, the scenario waits for the next call of loadProgram.
   */
  playGuidedScenario(request: ScenarioRequest, files = this.latestProgram?.options.files): void {
    if (request !== this.scenarioRequest) this.userInteracted = false;
    this.scenarioRequest = request;
    void this.enqueueChange(async () => {
      this.userScenario = undefined;
      if (this.latestProgram?.options.files === files) await this.replayScenario();
    });
  }

  /** Stops simulating a guided scenario that is not shown yet, until the returned function is called. */
  holdScenario(): () => void {
    let release!: () => void;
    this.scenarioReleased = new Promise((resolve) => (release = resolve));
    return release;
  }

  /** Takes the active run off the screen. No run is shown until the next call of loadProgram or showTest. */
  clear(): void {
    const shownRun = this.activeRun;
    this.activeRun = undefined;
    this.latestProgram = undefined;
    this.error = '';
    void this.enqueueChange(async () => {
      await shownRun?.session.close();
      // A change that was already queued may have shown another run meanwhile.
      await this.activeRun?.session.close();
      this.activeRun = undefined;
    });
  }

  /** Makes `scenario` the user's scenario and plays it from its start, as soon as a program is loaded. */
  playScenario(scenario: LiveScenario): Promise<void> {
    return this.enqueueChange(() => {
      this.userScenario = { scenario };
      return this.replayScenario();
    });
  }

  /** Replaces the user's scenario with a new cluster that has no actions. */
  async restart(servers: number, seed: number): Promise<void> {
    await this.queueTail;
    await this.playScenario(await this.worker.call('liveNew', servers, seed));
  }

  /** Shows a test run. A failed run opens paused at its failure, and a passed run plays from its start. */
  showTest(program: CompiledProgram, test: TestRun): Promise<void> {
    this.latestProgram ??= program;
    return this.enqueueChange(() => this.runTest(program, test));
  }

  /** Adds the cause to a failed test. The player moves there when it shows that test. */
  explain(of: Failure, explained: Failure): void {
    this.explanation = { of, explained };
    if (!this.activeRun) return;

    const { program, test, readFrom = 0 } = this.activeRun;
    // In a long run, the cause may precede the part in which we have read the servers' logs.
    if (test?.outcome.failure === of && this.causeTime(of) < readFrom) void this.showTest(program, test);
  }

  /**
   * Returns the time of a failure's first mistake, or Infinity if none is known. The beginning of a stall doesn't count,
   * because reading the variables during the whole wait would take too long.
   */
  private causeTime(failure: Failure): number {
    const opening = this.explanation?.of === failure ? this.explanation.explained.opening : undefined;
    if (!opening?.cause || !(opening.proven || opening.also || failure.kind === 'safety')) return Infinity;
    return Math.min(opening.cause.time, ...(opening.also ?? []).map(({ cause }) => cause.time));
  }

  /** Switches from a test run back to the user's scenario. */
  leaveTest(): Promise<void> {
    return this.enqueueChange(async () => {
      if (this.activeRun?.test) await this.replayScenario();
    });
  }

  /**
   * Lets the learner continue a test run by hand from the current playback time. The test's earlier actions become
   * the learner's scenario.
   */
  forkFromTest(): Promise<void> {
    const until = Math.floor(this.time);
    return this.enqueueChange(async () => {
      const oldRun = this.activeRun!;
      const scenario = await this.worker.call('liveScenario', until);

      const clusterRun = await this.runScenario(oldRun.program, scenario, until);
      // If readFrom is positive, the servers' variables were not read at the start of the run. Events that are
      // inferred from the variables are then missing, so the two runs are not compared.
      const difference =
        (scenario.readFrom ?? 0) > 0
          ? null
          : this.markFirstDifference(oldRun.model, clusterRun.model, until - 1);
      this.activate({ ...clusterRun, startTime: until, autoplay: false, ...(difference && { difference }) });
    });
  }

  /**
   * Stores the learner's answer to a question such as "Which field is the log?", and replays the run with that answer.
   * The parameter `meaning` names the piece of Raft state, such as "log". The parameter `option` is the chosen
   * variable, or '' if no variable holds that state.
   */
  assignVariable(meaning: string, option: string): Promise<void> {
    this.variableAssignments = {
      ...loadVariableAssignments(),
      ...this.variableAssignments,
      [meaning]: option,
    };
    writeSetting(VARIABLES_STORAGE_KEY, JSON.stringify(this.variableAssignments));

    return this.enqueueChange(async () => {
      const { program, test, model } = this.activeRun!;
      if (test) return this.runTest(program, test);
      const startTime = this.time;
      this.activate({ ...(await this.runScenario(program, this.currentScenario()!, model.end)), startTime });
    });
  }

  /** Returns the scenario as a Starlark file for `grade replay`. The scenario ends at its first violation, if any. */
  async exportScenario(): Promise<string> {
    await this.queueTail;
    const { model } = this.activeRun!;
    const until = model.marks.find((k) => k.kind === 'broken')?.t ?? model.end;
    return this.worker.call('liveFile', until);
  }

  /** Checks the scenario as `grade replay` would. Returns the failure, or null if the scenario passes. */
  async checkScenario(): Promise<Failure | null> {
    return this.worker.call('replay', await this.exportScenario());
  }

  close(): void {
    globalThis.removeEventListener?.('pageshow', this.onPageShow);
    this.worker.client.terminate();
  }

  /** Returns the user's scenario, including the actions that the learner added during its most recent run. */
  private currentScenario(): LiveScenario | undefined {
    const { userScenario } = this;
    return userScenario?.clusterRun
      ? { ...userScenario.scenario, gestures: [...userScenario.clusterRun.session.actions] }
      : userScenario?.scenario;
  }

  /**
   * Runs the guided scenario or the user's scenario on the latest program, and shows the run. If the code changed
   * since the user's scenario last ran, the run opens near the first event that differs.
   */
  private async replayScenario(): Promise<void> {
    if (this.scenarioRequest) await this.scenarioReleased;
    const program = this.latestProgram;
    if (!program) return;
    await this.openProgram(program);
    if (this.userScenario?.clusterRun && !isSameLab(this.userScenario.clusterRun.program, program))
      this.userScenario = undefined;

    const oldRun = this.userScenario?.clusterRun;
    const followsGuide = !this.userScenario || (oldRun?.runner && oldRun.runner.state !== 'left');
    if (this.scenarioRequest && followsGuide) return this.runGuidedScenario(program, this.scenarioRequest);

    const scenario = this.currentScenario() ?? (await this.worker.call('liveNew', 5, 1));
    const lastActionTime = scenario.gestures.at(-1)?.at ?? 0;
    const until = Math.min(oldRun?.model.end ?? lastActionTime, lastActionTime + REPLAY_TAIL_NS);
    const clusterRun = await this.runScenario(program, scenario, until);
    if (!oldRun || oldRun.program.options.files === program.options.files) return this.activate(clusterRun);

    const difference = this.markFirstDifference(oldRun.model, clusterRun.model, until);
    // Start playback one event before the difference, so that the learner sees its cause.
    const previousEvent =
      difference && clusterRun.model.marks.findLast((k) => k.t < difference.t - TIME_TOLERANCE_NS);
    this.activate({
      ...clusterRun,
      difference,
      startTime: difference ? (previousEvent?.t ?? 0) : lastActionTime,
    });
  }

  /**
   * Runs a guided scenario and shows it. An interactive scenario opens at its first prompt, and any other scenario
   * opens at its result.
   *
   * If the cluster never reaches an expected state, playback starts at the first action that has a prompt. If the
   * scenario did not get that far, playback starts at time 0.
   */
  private async runGuidedScenario(program: CompiledProgram, request: ScenarioRequest): Promise<void> {
    const { scenario, interactive } = request;
    const waitForTurn = async (): Promise<void> => {
      await this.scenarioReleased;
      // The change that plays the newer request or program is already queued.
      if (request !== this.scenarioRequest || program !== this.latestProgram)
        throw new CancelledError('replaced');
    };

    await waitForTurn();
    const empty = await this.worker.call('liveNew', scenario.servers, GUIDED_SEED);

    const plainRun = await this.runScenario(program, empty, 0);
    const runner = new ScenarioRunner(scenario, interactive, plainRun.session, plainRun.model);
    const clusterRun = { ...plainRun, runner };
    this.userScenario = { scenario: empty, clusterRun };
    await runner.run(waitForTurn);
    await waitForTurn();

    if (scenario.autoplay) return this.activate(clusterRun);
    const missed = runner.state === 'missed';
    const startTime = missed ? (runner.firstPromptTime ?? 0) : runner.pauseTime;
    this.activate({ ...clusterRun, startTime, autoplay: missed || !scenario.resultText });
  }

  /** Finds the first event up to time `until` that differs between two runs, and marks it in `newModel`. */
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

  /**
   * Simulates `scenario` up to the time `until`, and stores it as the user's scenario. To show the returned run,
   * pass it to the method `activate`.
   */
  private async runScenario(
    program: CompiledProgram,
    scenario: LiveScenario,
    until: number,
  ): Promise<ClusterRun> {
    await this.openProgram(program);
    const engine = new ProgramEngine(this.worker);
    await engine.startScenario(scenario);
    const clusterRun = await this.createRun(engine, program, scenario.gestures, until);
    this.userScenario = { scenario, clusterRun };
    return clusterRun;
  }

  private async runTest(program: CompiledProgram, test: TestRun): Promise<void> {
    await this.openProgram(program);
    const { failure, run } = test.outcome;
    const end = failure?.time ?? run.virtual;
    const span = (run.virtual * STEPS_WITH_VARIABLES) / Math.max(1, run.steps);
    const readFrom = failure ? Math.max(0, Math.floor(Math.min(end, this.causeTime(failure)) - span)) : 0;

    const engine = new ProgramEngine(this.worker, failure);
    await engine.startTest(test.index, readFrom, end);
    engine.model.failedAt = failure?.time;
    engine.model.stuckOperation = failure?.stuckOperation;

    // Simulate a failed test up to its failure. Simulate a test with several Raft groups to its end, because the
    // placement of the shards is known only from a complete run. Other tests are simulated during playback.
    const until = failure || engine.model.groupSize > 0 ? end : 0;
    const clusterRun = await this.createRun(engine, program, [], until);
    this.activate({ ...clusterRun, test, readFrom, startTime: failure ? end : 0, autoplay: !failure });
  }

  /** Advances a started engine to time `until`, and wraps it in a session whose history consists of `actions`. */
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

  /**
   * Loads `program` into the web worker. The active run's session uses the same web worker, so the session is closed
   * first. The old run stays on the screen until a new run is activated.
   */
  private async openProgram(program: CompiledProgram): Promise<void> {
    await this.activeRun?.session.close();
    if (this.openedProgram !== program) {
      this.openedProgram = undefined;
      await this.worker.open({ ...program.options, stage: true }, program.wasm);
      this.openedProgram = program;
    }
    this.meanings = await this.worker.call('liveInterpret', this.variableAssignments);
  }

  private activate(clusterRun: ClusterRun): void {
    this.activeRun = clusterRun;
    this.time = clusterRun.startTime;
    this.error = '';
    this.runCount++;
  }

  /**
   * Runs `work` after all earlier changes have finished. An exception is stored in `error` instead of being thrown.
   */
  private enqueueChange(work: () => Promise<void>): Promise<void> {
    this.pendingChanges++;
    this.queueTail = this.queueTail
      .then(work)
      .catch((e: unknown) => {
        if (!(e instanceof CancelledError)) this.error = e instanceof Error ? e.message : String(e);
      })
      .finally(() => this.pendingChanges--);
    return this.queueTail;
  }
}

/** The lab "raft-steps" counts as "raft", whose tests its exams run. */
const labOf = ({ options }: CompiledProgram): string => (options.lab ?? 'raft').replace(/-steps$/, '');
const isSameLab = (a: CompiledProgram, b: CompiledProgram): boolean => labOf(a) === labOf(b);

function loadVariableAssignments(): Record<string, string> {
  try {
    const all = Object.entries(JSON.parse(readSetting(VARIABLES_STORAGE_KEY) ?? '{}') as object);
    return Object.fromEntries(all.filter(([, option]) => typeof option === 'string'));
  } catch {
    return {};
  }
}
