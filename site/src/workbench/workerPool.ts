// Manages the web workers that check, compile and test the learner's code. One worker runs the Go compiler, and all
// others run the grader (wasm/grader). A grading has four phases:
//
// 1. Check. The editor's worker checks the files, adds the lab's support packages, and plans the compiler and linker
//    commands. The go command can't do this in a browser, because it needs to start processes.
// 2. Compile. The compiler's worker runs cmd/compile and cmd/link, and caches unchanged packages. Both tools are
//    unmodified, because trimming them would save little and would break with each Go release.
// 3. Run. Up to six grader workers share the compiled module and divide the runs among themselves. A run is one test
//    with one seed. Between its runs, the first worker searches for the cause of the failure that the page displays.
// 4. Review. On a lab page, one more worker then searches for the causes of all failures, and compares them with the
//    causes in earlier gradings. This worker has a copy of the results, so it can't change them, and the next grading
//    doesn't wait for it.
//
// builder.ts implements the first two phases, and runs.ts the third. The exercises also grade in the background, so
// several gradings can be unfinished at a time. jobQueue.ts decides which of them uses the grader workers.

import {
  type BlameAnswer,
  type BlameQuestion,
  type BriefQuestion,
  type BrokenRule,
  type CodeErrors,
  type CompiledProgram,
  type Counterexample,
  type EditorResponses,
  type ExamBrief,
  type Failure,
  type Files,
  type Finding,
  type FinishedRun,
  type Fix,
  type GraderArguments,
  GraderError,
  type GraderResults,
  type GradingOptions,
  type Json,
  type Lab,
  type Outcome,
  type RaceCheck,
  type Result,
  type Review,
  type Run,
  type RunResponse,
} from '../grader/api.ts';
import { GraderWorker } from '../grader/grader.ts';
import { fromJson, jsonArray, toJson } from '../grader/json.ts';
import { type EditorAssets, loadDocs, loadEditorAssets, type ProgressCallback } from '../grader/load.ts';
import { CancelledError } from '../grader/workerClient.ts';
import type { ExplainedFailure } from '../player/decodedRun.ts';
import { readLastFailures, writeLastFailures } from '../storage/lastFailures.ts';
import { type Build, Builder } from './builder.ts';
import { JobQueue, type Urgency } from './jobQueue.ts';
import { codeMessages } from './messages.ts';
import { executeRuns, type Runner, runKey, type StartedRuns } from './runs.ts';

/** Receives progress reports during a grading. */
export interface GradingListener {
  onPhase(phase: 'wait' | 'download' | 'check' | 'compile' | 'prepare' | 'run' | 'hunt' | 'shrink'): void;
  onProgress(done: number, total: number): void;
  /** Called once with all planned runs, before the first run starts. */
  onRuns(runs: Run[]): void;
  /** Called when a run finishes. `index` is the run's position in the list passed to `onRuns`. */
  onOutcome(index: number, outcome: Outcome, trace: Uint8Array | undefined): void;
  /** Receives a function that finds the cause of a failed run while the remaining tests are still running. */
  onCauseFinder?(withCause: EarlyCauseFinder): void;
}

/**
 * Searches for the cause of the failed run with the given index, and resolves to the failure with its cause. Returns
 * undefined instead of a promise if the search must wait until all tests finish.
 */
export type EarlyCauseFinder = (run: number) => Promise<Failure | undefined> | undefined;

/** How many failures may be searched for a cause while tests are still running. Each search slows the tests down. */
const MAX_EARLY_SEARCHES = 2;

/** The maximum number of workers that run tests in parallel on any machine. */
const MAX_GRADERS = 6;
/** Phones and tablets have many cores, but close a tab that uses much memory. */
const MAX_GRADERS_ON_TOUCH_DEVICES = 2;

const ignore = (): void => undefined;
const silentListener: GradingListener = {
  onPhase: ignore,
  onProgress: ignore,
  onRuns: ignore,
  onOutcome: ignore,
};

/** The outcomes of all runs, with null for a skipped run. */
type RawOutcomes = Json<(Outcome | null)[]>;

/** The result of a finished grading, with methods that start the slower analyses on demand. */
export interface Verdict extends CompiledProgram {
  result: Result;
  runs: Run[];
  /** The outcome of each run, or undefined if the grading skipped the run. */
  outcomes: (Outcome | undefined)[];
  /** All outcomes as the grader wrote them, for passing them back to it. */
  rawOutcomes: RawOutcomes;
  /** The executed runs. If the grading stopped early, another grading can go on from them. */
  started: StartedRuns;
  /** Returns a run's failure with its cause, which is found by repeating the run. Never rejects. */
  withCause(run: number): Promise<ExplainedFailure | undefined>;
  /** Finds the causes of all failures, and compares them with the causes in earlier gradings. Never rejects. */
  review(): Promise<Review | undefined>;
  /** Repeats a few tests to find data races. The search is abandoned when the next grading starts. Never rejects. */
  races(): Promise<RaceCheck>;
  /** Starts a worker for another analysis of the program. The caller must terminate it. */
  createWorker(): GraderWorker;
}

/**
 * The code to grade: source files, or a module that was already compiled with `grade build`. With `reusesRuns`, a run
 * that another such grading has executed on the same files is not repeated. Neither are the runs in `started`, which
 * must come from a verdict on the same files.
 */
export type GradingInput =
  { files: Files; reusesRuns?: boolean; started?: StartedRuns } | { wasm: Uint8Array };

export type TestSelection = Pick<
  GradingOptions,
  'lab' | 'raft' | 'parts' | 'run' | 'seed' | 'seeds' | 'all' | 'exam' | 'scenario' | 'lang'
>;

/** The result of a hunt, which is a search for a failure in random scenarios. */
export interface HuntResult {
  /** The number of scenarios that ran. If this hunt continued earlier hunts, their scenarios count too. */
  scenarios: number;
  /** The failing scenario, if one was found. It is shrunk by removing actions that the failure doesn't need. */
  found?: Counterexample;
}

/** The time after which a hunt stops starting new scenarios. */
const HUNT_DURATION_MS = 60_000;

/** A program that is ready to be loaded, and the runs that need not be started again. */
interface BuiltProgram extends CompiledProgram {
  started: StartedRuns;
}

/** A program that is loaded in the first grader worker, with everything needed to load it in other workers. */
interface LoadedProgram extends BuiltProgram {
  hash: string;
  module: WebAssembly.Module;
  runs: Run[];
}

/** Drops the outcomes of the runs that the result omits. Whether they ran depends on the speed of the workers. */
function countedOutcomes(result: Result, runs: Run[], outcomes: Outcome[]): (Outcome | undefined)[] {
  const counted = new Set<string>();
  for (const t of result.parts.flatMap((p) => p.tests))
    for (const { seed } of t.runs ?? []) counted.add(runKey({ part: t.part, test: t.name, seed }));
  return runs.map((run, i) => (counted.has(runKey(run)) ? outcomes[i] : undefined));
}

export class WorkerPool {
  private readonly assets: EditorAssets;
  /** The worker for quick requests, such as type checks, completion and formatting. */
  private readonly editorWorker: GraderWorker;
  /** The download of the standard library's documentation, which the first editor query starts. */
  private docs: Promise<void> | undefined;
  /** The workers that run tests. They are created on demand. */
  private readonly graders: GraderWorker[] = [];
  /**
   * The worker that finds the causes of all failures after a grading. It remembers the causes of earlier gradings.
   */
  private reviewWorker: GraderWorker | undefined;
  /** Resolves when all reviews requested so far are finished. */
  private reviewQueue: Promise<unknown> = Promise.resolve();
  /** The worker that runs the race detector. If it is still busy when a new grading starts, it is terminated. */
  private raceWorker: GraderWorker | undefined;
  private findingRaces = false;
  private readonly builder: Builder;
  private readonly jobs = new JobQueue();
  private readonly startedRuns = new WeakMap<Build, StartedRuns>();
  /** Whether the learner is waiting for a grading or a hunt. */
  private running = false;
  /** The number of gradings and hunts that have started in the foreground. */
  private foregroundCount = 0;
  /** The maximum number of workers that run tests in parallel. */
  private readonly maxGraders: number;

  private constructor(assets: EditorAssets) {
    this.assets = assets;
    this.editorWorker = this.createWorker();
    this.builder = new Builder(assets, this.editorWorker);
    // The browser may keep the page for its Back button. Each WorkerClient then ends its web worker.
    globalThis.addEventListener?.('pagehide', (e) => e.persisted && this.builder.unload());

    const isTouchDevice = globalThis.matchMedia?.('(pointer: coarse)').matches;
    const limit = isTouchDevice ? MAX_GRADERS_ON_TOUCH_DEVICES : MAX_GRADERS;
    this.maxGraders = Math.min(navigator.hardwareConcurrency || 2, limit);
  }

  /** Downloads the grader and creates a pool. The compiler is downloaded separately, by `loadCompiler`. */
  static async open(progress: ProgressCallback): Promise<WorkerPool> {
    return new WorkerPool(await loadEditorAssets(progress));
  }

  get goVersion(): string {
    return this.assets.manifest.go;
  }

  /** Whether a core stays free for other work while all grader workers are busy. */
  get hasSpareCore(): boolean {
    return navigator.hardwareConcurrency > this.maxGraders;
  }

  /** Returns the description of a lab, including its parts and tests. */
  lab(name: string): Promise<Lab> {
    return this.editorWorker.call('lab', name);
  }

  /** Type-checks the files without compiling them, and returns the errors. */
  async check(files: Files, lab: string, raft: string): Promise<CodeErrors> {
    try {
      await this.editorWorker.call('check', files, lab, raft);
      return { problems: [] };
    } catch (e) {
      if (e instanceof GraderError && e.response.problems) return e.codeErrors;
      throw e;
    }
  }

  /** Returns quick fixes that remove unused imports and variables, and add missing imports. */
  fixes(files: Files): Promise<Fix[]> {
    return this.editorWorker.call('fixes', files);
  }

  /**
   * Answers an editor query, such as 'hover', about a place in a file. The parameter `at` is a byte offset, and `name`
   * is the new name for a 'rename' query.
   */
  async query<Q extends keyof EditorResponses>(
    op: Q,
    files: Files,
    file: string,
    at: number,
    name?: string,
  ): Promise<EditorResponses[Q]> {
    this.docs ??= loadDocs(this.assets)
      .then((text) => this.editorWorker.provide('docs', text))
      .catch(() => globalThis.pageLoading?.report('failed'));
    if (op === 'hover') await this.docs; // the other queries are useful without it
    return this.editorWorker.call(op, { files, file, at, name });
  }

  /** Returns the warnings of `grade vet`. The files must be free of compile errors. */
  vet(files: Files, lab: string, raft: string): Promise<Finding[]> {
    return this.editorWorker.call('vet', files, lab, raft);
  }

  /**
   * Determines which exercise contains the mistake that made the tests fail. This uses the editor's worker, because
   * the grader workers may be busy searching for the failure's cause.
   */
  blame(question: BlameQuestion): Promise<BlameAnswer> {
    return this.editorWorker.call('blame', question);
  }

  /** Returns the short explanation of an exam's failed test. Like `blame`, this uses the editor's worker. */
  brief(question: BriefQuestion): Promise<ExamBrief> {
    return this.editorWorker.call('brief', question);
  }

  /** Starts a new grader worker. The caller must terminate it. */
  createWorker(): GraderWorker {
    return new GraderWorker(this.assets);
  }

  /**
   * Compiles the files without progress reports, and returns a program that the live cluster can load. Aborting
   * `signal` drops the build unless the compiler has started it.
   */
  async build(
    files: Files,
    lab: string,
    raft: string,
    lang: string,
    signal?: AbortSignal,
  ): Promise<CompiledProgram> {
    const { wasm, options } = await this.buildProgram({ files }, { lab, raft, lang }, silentListener, signal);
    return { wasm, options };
  }

  /** Formats Go source with gofmt. Throws a GraderError with the error's position if the text does not parse. */
  format(text: string): Promise<string> {
    return this.editorWorker.call('format', text);
  }

  /** Downloads the compiler and the linker. Later calls reuse the download, unless it failed. */
  async loadCompiler(progress: ProgressCallback): Promise<void> {
    await this.builder.loadCompiler(progress);
  }

  /** Compiles the input if necessary, and runs the selected tests. */
  grade(input: GradingInput, selection: TestSelection, listener: GradingListener): Promise<Verdict> {
    return this.runInForeground(async (turn) =>
      this.doGrade(await this.buildProgram(input, selection, listener), 'foreground', listener, turn),
    );
  }

  /**
   * Runs the selected tests whenever no newer grading needs the workers. Aborting `signal` rejects the promise with a
   * CancelledError.
   */
  async gradeInBackground(
    files: Files,
    selection: TestSelection,
    signal: AbortSignal,
    onProgress: ProgressCallback,
  ): Promise<Verdict> {
    const program = await this.buildProgram({ files, reusesRuns: true }, selection, silentListener, signal);
    const listener = { ...silentListener, onProgress };
    return this.jobs.run('background', (turn) => this.doGrade(program, 'background', listener, turn), signal);
  }

  /**
   * Compiles the files ahead of time, and runs each selection of tests in turn until one fails. A later grading finds
   * the build ready, and with `reusesRuns` the outcomes too. Errors are ignored, because that grading reports them.
   *
   * Does nothing while the learner waits for a grading, or if the compiler is not started yet.
   */
  async rehearse(
    { files, lab, raft }: { files: Files; lab: string; raft: string },
    selections: TestSelection[],
    signal: AbortSignal,
  ): Promise<void> {
    if (!this.builder.started || this.running) return;

    const work = async (): Promise<void> => {
      await this.builder.build(files, lab, raft, { signal });
      for (const selection of selections) {
        const program = await this.buildProgram(
          { files, reusesRuns: true },
          selection,
          silentListener,
          signal,
        );
        const { result } = await this.jobs.run(
          'speculative',
          (turn) => this.doGrade(program, 'speculative', silentListener, turn),
          signal,
        );
        if (result.status !== 'passed') return;
      }
    };
    await work().catch(ignore);
  }

  /** Runs random scenarios until one fails or a minute passes. `from` is the number of the first scenario. */
  hunt(
    input: GradingInput,
    selection: TestSelection,
    from: number,
    listener: Pick<GradingListener, 'onPhase' | 'onProgress'>,
  ): Promise<HuntResult> {
    return this.runInForeground(() => this.doHunt(input, selection, from, listener));
  }

  /** Runs a grading or a hunt for which the learner waits. Throws if another one is already in progress. */
  private async runInForeground<T>(work: (turn: AbortSignal) => Promise<T>): Promise<T> {
    if (this.running) throw new Error('grading is already in progress');

    this.running = true;
    this.foregroundCount++;
    this.stopFindingRaces();
    // Create the first worker now, so that it starts up while the compiler is running.
    this.grader(0);
    try {
      const job = this.jobs.run('foreground', work);
      globalThis.pageLoading?.postponeOfflineCopy(job);
      return await job;
    } finally {
      this.running = false;
    }
  }

  /** Compiles the input if necessary. */
  private async buildProgram(
    input: GradingInput,
    selection: TestSelection,
    listener: Pick<GradingListener, 'onPhase' | 'onProgress'>,
    signal?: AbortSignal,
  ): Promise<BuiltProgram> {
    const lastFailures = readLastFailures(selection.lab);
    if ('wasm' in input)
      return { wasm: input.wasm, options: { ...selection, lastFailures, go: '' }, started: new Map() };

    const { files, reusesRuns } = input;
    const build = await this.builder.build(files, selection.lab ?? '', selection.raft ?? '', {
      listener,
      signal,
    });
    const options = { ...selection, lastFailures, go: this.goVersion, files, hash: build.hash ?? '' };
    if (!reusesRuns) return { wasm: build.wasm, options, started: new Map(input.started) };

    if (!this.startedRuns.has(build)) this.startedRuns.set(build, new Map());
    return { wasm: build.wasm, options, started: this.startedRuns.get(build)! };
  }

  /** Loads the program in the first grader worker. */
  private async loadProgram(program: BuiltProgram): Promise<LoadedProgram> {
    const { module: hash, runs, compiled } = await this.grader(0).open(program.options, program.wasm);
    return { ...program, hash, module: compiled, runs };
  }

  /** Loads the program in grader worker n, and returns the worker. Worker 0 already has it from `loadProgram`. */
  private async prepareGrader(
    n: number,
    { options, wasm, hash, module }: LoadedProgram,
  ): Promise<GraderWorker> {
    const worker = this.grader(n);
    if (n > 0) await worker.open(options, wasm, { hash, module });
    return worker;
  }

  private async doHunt(
    input: GradingInput,
    selection: TestSelection,
    from: number,
    listener: Pick<GradingListener, 'onPhase' | 'onProgress'>,
  ): Promise<HuntResult> {
    const built = await this.buildProgram(input, selection, listener);
    listener.onPhase('prepare');
    const program = await this.loadProgram(built);
    listener.onPhase('hunt');

    const deadline = performance.now() + HUNT_DURATION_MS;
    let next = from;
    let done = from;
    let found: Counterexample | undefined;
    let shrinking = false;

    const work = async (n: number): Promise<void> => {
      const worker = await this.prepareGrader(n, program);
      while (!shrinking && performance.now() < deadline) {
        const response = await worker.hunt(next++, (runs) => {
          shrinking = true;
          listener.onPhase('shrink');
          listener.onProgress(runs, 0);
        });
        // Several workers may find a failure. Keep the one with the lowest scenario number, so that the result is the
        // same on every machine. Scenarios start in order, so no earlier scenario is skipped.
        if (response.found && (!found || response.found.scenario < found.scenario)) found = response.found;
        done++;
        if (!shrinking) listener.onProgress(done, 0);
      }
    };

    await Promise.all(Array.from({ length: this.maxGraders }, (_, n) => work(n)));
    return { scenarios: done, ...(found && { found }) };
  }

  private async doGrade(
    built: BuiltProgram,
    urgency: Urgency,
    listener: GradingListener,
    turn: AbortSignal,
  ): Promise<Verdict> {
    turn.throwIfAborted();
    listener.onPhase('prepare');
    const program = await this.loadProgram(built);
    turn.throwIfAborted();
    listener.onRuns(program.runs);
    listener.onPhase('run');

    const outcomeTexts = new Map<number, Json<Outcome>>();
    const outcomes: Outcome[] = new Array<Outcome>(program.runs.length);

    // The causes of failed runs are cached by run index.
    const { foregroundCount } = this;
    const isOutdated = (): boolean => foregroundCount !== this.foregroundCount;
    const causes = new Map<number, Promise<Failure | undefined>>();
    const withCause = (i: number): Promise<Failure | undefined> => {
      const cause =
        causes.get(i) ?? this.findCause(program, i, outcomeTexts.get(i)!, isOutdated).catch(() => undefined);
      causes.set(i, cause);
      return cause;
    };
    listener.onCauseFinder?.((i) => {
      // If the run failed because some code is not written yet, postpone the search until all tests finish. Another
      // run may reveal other missing code that the learner has to write first.
      const certain = !outcomes[i]?.failure?.unfinished;
      return certain && (causes.has(i) || causes.size < MAX_EARLY_SEARCHES) ? withCause(i) : undefined;
    });

    let done = 0;
    listener.onProgress(0, program.runs.length);
    const onResponse = (i: number, response: RunResponse): void => {
      outcomeTexts.set(i, response.outcome);
      const outcome = fromJson(response.outcome);
      outcomes[i] = outcome;
      listener.onOutcome(i, outcome, response.trace);
      done++;
      listener.onProgress(done, outcomes.length);
    };
    const updateSchedule = async (worker: GraderWorker, finished: Json<FinishedRun[]>): Promise<number[]> => {
      const schedule = await worker.call('schedule', finished);
      if (!turn.aborted) writeLastFailures(program.options.lab, schedule.lastFailures);
      return schedule.pending;
    };
    const prepareWorker = async (n: number): Promise<Runner> => {
      const worker = await this.prepareGrader(n, program);
      return {
        run: (i) => worker.call('run', i),
        pending: (finished) => updateSchedule(worker, finished),
      };
    };
    // During a speculative grading, the learner may resume typing, so leave the other cores to the editor.
    const maxWorkers = urgency === 'speculative' ? 1 : this.maxGraders;
    await executeRuns({ ...program, maxWorkers, prepareWorker, onResponse }, turn);

    turn.throwIfAborted();
    const rawOutcomes = jsonArray<Outcome | null>(
      program.runs.map((_, i) => outcomeTexts.get(i) ?? toJson(null)),
    );
    const result = await this.grader(0).call('result', rawOutcomes);
    turn.throwIfAborted();
    // The result has changed the list of last failures.
    await updateSchedule(this.grader(0), jsonArray([]));

    const counted = countedOutcomes(result, program.runs, outcomes);
    const broken = program.options.exam ? await this.findBrokenRule(rawOutcomes, turn) : null;
    if (broken) {
      counted[broken.run] = broken.outcome;
      causes.set(broken.run, Promise.resolve(broken.outcome.failure));
    }

    let review: Promise<Review | undefined> | undefined;
    let races: Promise<RaceCheck> | undefined;
    return {
      result: broken?.result ?? result,
      runs: broken?.runs ?? program.runs,
      outcomes: counted,
      rawOutcomes,
      started: program.started,
      review: () => (review ??= this.review(program, rawOutcomes)),
      races: () => (races ??= this.findRaces(program, rawOutcomes)),
      withCause,
      createWorker: () => this.createWorker(),
      wasm: program.wasm,
      options: program.options,
    };
  }

  private async findBrokenRule(rawOutcomes: RawOutcomes, turn: AbortSignal): Promise<BrokenRule | null> {
    const broken = await this.grader(0).call('exam', rawOutcomes);
    turn.throwIfAborted();
    return broken;
  }

  /** Searches for the cause of a failed run in worker 0. */
  private async findCause(
    program: LoadedProgram,
    run: number,
    outcome: Json<Outcome>,
    isOutdated: () => boolean,
  ): Promise<ExplainedFailure | undefined> {
    const failure = await this.analyzeRun(program, isOutdated, 'cause', run, outcome);
    if (!failure?.needsReference || isOutdated()) return failure;

    // Running a failing service on the reference Raft shows which of the two to check first. That takes another build,
    // so the cause doesn't wait for it.
    const compare = async (): Promise<Failure> => {
      const { files, lab = '' } = program.options;
      // Not every service builds on the reference Raft.
      const onReference = await this.builder.build(files!, lab, 'reference').catch(() => undefined);
      const compared = this.analyzeRun(
        program,
        isOutdated,
        'compare',
        run,
        outcome,
        failure,
        onReference?.wasm,
      );
      return (await compared) ?? failure;
    };
    return { ...failure, compared: compare().catch(() => failure) };
  }

  /** Calls the grader's function `name` in worker 0, with the program loaded. */
  private async analyzeRun<Name extends 'cause' | 'compare'>(
    program: LoadedProgram,
    isOutdated: () => boolean,
    name: Name,
    ...args: GraderArguments[Name]
  ): Promise<GraderResults[Name] | undefined> {
    const search = (): Promise<GraderResults[Name]> => this.grader(0).call(name, ...args);
    if (this.graders[0]?.options === program.options) return search();

    // The worker has loaded another program, for example because an older grading resumed in the background. The
    // cause is still wanted, unless the learner has started a newer grading.
    if (isOutdated()) return undefined;
    return this.jobs.run('background', async (turn) => {
      if (isOutdated()) return undefined;
      await this.loadProgram(program);
      turn.throwIfAborted();
      return search();
    });
  }

  /**
   * Queues the search for the causes of all failures in a grading. The searches run in order, because each result is
   * compared with the earlier results.
   */
  private review(
    { options, wasm, hash, module }: LoadedProgram,
    outcomes: RawOutcomes,
  ): Promise<Review | undefined> {
    const work = async (): Promise<Review | undefined> => {
      this.reviewWorker ??= this.createWorker();
      const worker = this.reviewWorker;
      await worker.open(options, wasm, { hash, module });
      return worker.call('review', outcomes, options.lang);
    };

    const review = this.reviewQueue.then(work).catch(() => undefined);
    this.reviewQueue = review;
    return review;
  }

  private async findRaces(
    { options, wasm, hash, module }: LoadedProgram,
    outcomes: RawOutcomes,
  ): Promise<RaceCheck> {
    if (this.running || options.scenario || !options.files) return { races: [], problems: [] };

    this.raceWorker ??= this.createWorker();
    const worker = this.raceWorker;
    this.findingRaces = true;
    try {
      await worker.open(options, wasm, { hash, module });
      return await worker.call('races', outcomes);
    } catch (e) {
      if (e instanceof CancelledError) return { races: [], problems: [] };
      this.terminateRaceWorker();
      return {
        races: [],
        problems: [],
        unchecked: { en: codeMessages('en').racesOff, zh: codeMessages('zh').racesOff },
      };
    } finally {
      this.findingRaces = false;
    }
  }

  /** Abandons the search for data races, if one is running. */
  stopFindingRaces(): void {
    if (this.findingRaces) this.terminateRaceWorker();
  }

  private terminateRaceWorker(): void {
    this.raceWorker?.client.terminate();
    this.raceWorker = undefined;
  }

  private grader(n: number): GraderWorker {
    this.graders[n] ??= this.createWorker();
    return this.graders[n];
  }

  /**
   * Compiles and loads the files once in the background. This lets the browser optimize the WebAssembly of the
   * compiler and the grader before the learner has to wait for them.
   */
  async warmUp(files: Files, lab: string, raft: string, lang: string): Promise<void> {
    try {
      const { wasm, options } = await this.build(files, lab, raft, lang);
      if (this.jobs.idle) await this.grader(0).open({ ...options, seeds: 1 }, wasm);
    } catch (e) {
      if (!(e instanceof CancelledError || e instanceof GraderError)) throw e;
    }
  }

  /** Cancels the running compilation and tests by terminating their workers. Pending calls throw CancelledError. */
  cancel(): void {
    for (const worker of this.graders) worker.client.terminate();
    this.graders.length = 0;
    this.builder.cancel();
  }

  close(): void {
    this.jobs.cancelAll();
    this.cancel();
    this.editorWorker.client.terminate();
    this.reviewWorker?.client.terminate();
    this.terminateRaceWorker();
  }
}
