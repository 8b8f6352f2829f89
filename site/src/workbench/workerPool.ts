// Checks, compiles and grades: the workers behind the coding pages.

import {
  type BlameAnswer,
  type BlameQuestion,
  type BuildCommand,
  type CompiledProgram,
  type Counterexample,
  type EditorResponses,
  type Failure,
  type Files,
  type Finding,
  type Fix,
  GraderError,
  type GradingOptions,
  type Lab,
  type Outcome,
  type Problem,
  type RaceCheck,
  type Result,
  type Review,
  type Run,
} from '../grader/api.ts';
import { GraderWorker } from '../grader/grader.ts';
import {
  type CompilerAssets,
  type EditorAssets,
  loadCompilerAssets,
  loadDocs,
  loadEditorAssets,
  loadPack,
  type ProgressCallback,
} from '../grader/load.ts';
import { CancelledError, CompileError, WorkerClient } from '../grader/workerClient.ts';
import { codeMessages } from './messages.ts';

/** What a grading tells while it runs. */
export interface GradingListener {
  onPhase(phase: 'wait' | 'download' | 'check' | 'compile' | 'prepare' | 'run' | 'hunt' | 'shrink'): void;
  onProgress(done: number, total: number): void;
  onRuns(runs: Run[]): void;
  onOutcome(index: number, outcome: Outcome, trace: Uint8Array | undefined): void;
  /** Gets a function that looks for causes while the other tests go on. */
  onCauseFinder?(withCause: EarlyCauseFinder): void;
}

/** Like `Verdict.withCause`, but returns nothing for a run that has to wait for the verdict. */
export type EarlyCauseFinder = (run: number) => Promise<Failure | undefined> | undefined;

/** Each search before the verdict takes time from the tests. */
const MAX_EARLY_SEARCHES = 2;

const silentListener = { onPhase: () => undefined, onProgress: () => undefined };

export interface Verdict extends CompiledProgram {
  result: Result;
  outcomes: Outcome[];
  /** The failure of a run with its cause, which takes further runs. Never rejects. */
  withCause(run: number): Promise<Failure | undefined>;
  /** Looks for all causes, and compares them with the gradings that were reviewed before. Never rejects. */
  review(): Promise<Review | undefined>;
  /** Repeats a few tests to find data races. It gives up when the next grading begins. Never rejects. */
  races(): Promise<RaceCheck>;
}

/** What is to be graded: a folder, or a module compiled elsewhere. */
export type GradingInput = { files: Files } | { wasm: Uint8Array };

export type TestSelection = Pick<
  GradingOptions,
  'lab' | 'raft' | 'parts' | 'run' | 'seed' | 'seeds' | 'scenario' | 'lang'
>;

/** What a hunt has come to. */
export interface HuntResult {
  /** How many scenarios have run, from the first one on. */
  scenarios: number;
  found?: Counterexample;
}

/** How long a hunt starts new scenarios, in ms. */
const HUNT_DURATION_MS = 60_000;

/** A server that is ready to run in the first worker. */
interface LoadedProgram {
  wasm: Uint8Array;
  options: GradingOptions;
  hash: string;
  module: WebAssembly.Module;
  runs: Run[];
  /** In which order to start them. */
  queue: number[];
}

export class WorkerPool {
  private readonly assets: EditorAssets;
  private readonly editorWorker: GraderWorker;
  private readonly graders: GraderWorker[] = [];
  /** Remembers the causes of earlier gradings. It has a separate worker, so that it delays no grading. */
  private reviewWorker: GraderWorker | undefined;
  private reviewQueue: Promise<unknown> = Promise.resolve();
  /** Looks for data races. A grading ends it if it is busy. */
  private raceWorker: GraderWorker | undefined;
  private findingRaces = false;
  private compiler: WorkerClient | undefined;
  private compilerAssets: Promise<CompilerAssets> | undefined;
  private readonly extraPacks = new Map<string, Uint8Array>();
  private compilerReady: Promise<unknown> = Promise.resolve();
  private running = false;
  /** Counts cancellations: work that began before the last one must not go on. */
  private cancelCount = 0;
  /** Workers that a grading may use. */
  private readonly maxGraders: number;

  private constructor(assets: EditorAssets) {
    this.assets = assets;
    this.editorWorker = new GraderWorker(assets, assets);
    this.maxGraders = Math.max(1, Math.min(navigator.hardwareConcurrency || 2, 6));
  }

  /** Fetches what is needed to write. */
  static async open(progress: ProgressCallback): Promise<WorkerPool> {
    const workerPool = new WorkerPool(await loadEditorAssets(progress));
    // Without the comments of the standard library, all else still works.
    void loadDocs()
      .then((text) => workerPool.editorWorker.callJson('docs', text))
      .catch(() => undefined);
    return workerPool;
  }

  get goVersion(): string {
    return this.assets.manifest.go;
  }

  lab(name: string): Promise<Lab> {
    return this.editorWorker.callJson<Lab>('lab', name);
  }

  /** What is wrong with a folder, as far as the types tell. */
  async check(files: Files, lab: string, raft: string): Promise<Problem[]> {
    try {
      await this.editorWorker.callJson('check', JSON.stringify(files), lab, raft);
      return [];
    } catch (e) {
      if (e instanceof GraderError && e.response.problems) return e.response.problems;
      throw e;
    }
  }

  /** What would remove unused imports and variables, and add missing imports. */
  fixes(files: Files): Promise<Fix[]> {
    return this.editorWorker.callJson<Fix[]>('ask', JSON.stringify({ op: 'fix', files }));
  }

  /** Answers a question about a position, in bytes. */
  query<Q extends keyof EditorResponses>(
    op: Q,
    files: Files,
    file: string,
    at: number,
    name?: string,
  ): Promise<EditorResponses[Q]> {
    return this.editorWorker.callJson<EditorResponses[Q]>(
      'ask',
      JSON.stringify({ op, files, file, at, name }),
    );
  }

  /** What the lab's checks suspect in a folder that compiles. */
  async vet(files: Files, lab: string, raft: string): Promise<Finding[]> {
    return (
      await this.editorWorker.callJson<{ findings: Finding[] }>('vet', JSON.stringify(files), lab, raft)
    ).findings;
  }

  /** Which step has the mistake. The editor's worker answers, because the others may be looking for a cause. */
  blame(question: BlameQuestion): Promise<BlameAnswer> {
    return this.editorWorker.callJson<BlameAnswer>('blame', JSON.stringify(question));
  }

  /** A new worker, which the caller has to end. */
  createWorker(): GraderWorker {
    return new GraderWorker(this.assets, this.assets);
  }

  /** Compiles a folder for the stage; see compile. */
  async build(files: Files, lab: string, raft: string, lang: string): Promise<CompiledProgram> {
    return {
      wasm: await this.compile(files, lab, raft, silentListener),
      options: { go: this.goVersion, files, lab, raft, lang },
    };
  }

  /** gofmt; throws a GraderError with the place if the text does not parse. */
  async format(text: string): Promise<string> {
    return (await this.editorWorker.callJson<{ text: string }>('format', text)).text;
  }

  /** Fetches the compiler and the linker, once. */
  loadCompiler(progress: ProgressCallback): Promise<CompilerAssets> {
    return (this.compilerAssets ??= loadCompilerAssets(this.assets, progress).catch((e: unknown) => {
      this.compilerAssets = undefined;
      throw e;
    }));
  }

  private async startCompiler(tools: CompilerAssets): Promise<WorkerClient> {
    if (!this.compiler) {
      this.compiler = new WorkerClient(
        new Worker(new URL('./compiler-worker.ts', import.meta.url), { type: 'module', name: 'compiler' }),
      );
      const packs = { ...tools.packs, ...Object.fromEntries(this.extraPacks) };
      this.compilerReady = this.compiler.call({
        op: 'start',
        manifest: this.assets.manifest,
        tools: tools.tools,
        packs,
      });
    }
    await this.compilerReady;
    return this.compiler;
  }

  /**
   * Compiles a folder for a lab, on the Raft of that name. Throws a GraderError that names the problems if the
   * compiler refuses it.
   */
  async compile(
    files: Files,
    lab: string,
    raft: string,
    listener: Pick<GradingListener, 'onPhase' | 'onProgress'>,
  ): Promise<Uint8Array> {
    const { cancelCount } = this;
    listener.onPhase('download');
    const tools = await this.loadCompiler(listener.onProgress);
    listener.onPhase('check');
    const { commands } = await this.editorWorker.callObject<{ commands: BuildCommand[] }>(
      'plan',
      JSON.stringify(files),
      lab,
      raft,
    );
    if (cancelCount !== this.cancelCount) throw new CancelledError('ended');
    const compiler = await this.startCompiler(tools);
    for (const importPath of commands.at(-1)!.imports) {
      const pack = this.assets.manifest.objects[importPath]?.file;
      if (pack && !(pack in tools.packs) && !this.extraPacks.has(pack)) {
        listener.onPhase('download');
        const bytes = await loadPack(this.assets, pack, listener.onProgress);
        this.extraPacks.set(pack, bytes);
        await compiler.call({ op: 'pack', name: pack, bytes });
      }
    }
    listener.onPhase('compile');
    try {
      return await compiler.call<Uint8Array>({ op: 'build', commands }, (p) =>
        listener.onProgress(p.done, p.total),
      );
    } catch (e) {
      if (e instanceof CompileError) await this.editorWorker.callJson('explain', e.output);
      throw e;
    }
  }

  /** Grades. */
  grade(input: GradingInput, selection: TestSelection, listener: GradingListener): Promise<Verdict> {
    return this.runExclusively(() => this.doGrade(input, selection, listener));
  }

  /** Runs random scenarios from an index on, until one fails or a minute is over. */
  hunt(
    input: GradingInput,
    selection: TestSelection,
    from: number,
    listener: Pick<GradingListener, 'onPhase' | 'onProgress'>,
  ): Promise<HuntResult> {
    return this.runExclusively(() => this.doHunt(input, selection, from, listener));
  }

  /** Only one grading or hunt runs at a time. */
  private async runExclusively<T>(work: () => Promise<T>): Promise<T> {
    if (this.running) throw new Error('a grading is running');
    this.running = true;
    if (this.findingRaces) this.terminateRaceWorker();
    try {
      return await work();
    } finally {
      this.running = false;
    }
  }

  private async loadProgram(
    input: GradingInput,
    selection: TestSelection,
    listener: Pick<GradingListener, 'onPhase' | 'onProgress'>,
  ): Promise<LoadedProgram> {
    const first = this.grader(0); // starts while the compiler works
    const wasm =
      'wasm' in input
        ? input.wasm
        : await this.compile(input.files, selection.lab ?? '', selection.raft ?? '', listener);
    listener.onPhase('prepare');
    const options: GradingOptions = {
      ...selection,
      go: 'files' in input ? this.goVersion : '',
      ...('files' in input ? { files: input.files } : {}),
    };
    const { module: hash, runs, order: queue, compiled: module } = await first.open(options, wasm);
    return { wasm, options, hash, module, runs, queue };
  }

  /** A worker in which the server is ready, too. */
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
    const program = await this.loadProgram(input, selection, listener);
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
        // All scenarios before the one that failed have run, so every machine finds the same.
        if (response.found && (!found || response.found.scenario < found.scenario)) ({ found } = response);
        done++;
        if (!shrinking) listener.onProgress(done, 0);
      }
    };
    await Promise.all(Array.from({ length: this.maxGraders }, (_, n) => work(n)));
    return { scenarios: done, ...(found && { found }) };
  }

  private async doGrade(
    input: GradingInput,
    selection: TestSelection,
    listener: GradingListener,
  ): Promise<Verdict> {
    const program = await this.loadProgram(input, selection, listener);
    listener.onRuns(program.runs);
    listener.onPhase('run');
    const rawOutcomes: string[] = []; // seeds can be larger than JavaScript's whole numbers
    const outcomes: Outcome[] = new Array<Outcome>(program.runs.length);
    const first = this.grader(0);
    const causes = new Map<number, Promise<Failure | undefined>>();
    const findCause = async (i: number): Promise<Failure | undefined> =>
      first.options === program.options ? first.callJson<Failure>('cause', i, rawOutcomes[i]) : undefined;
    const withCause = (i: number): Promise<Failure | undefined> => {
      const cause = causes.get(i) ?? findCause(i).catch(() => undefined);
      causes.set(i, cause);
      return cause;
    };
    listener.onCauseFinder?.((i) => {
      // If some code isn't written yet, another run may find a gap that has to be filled first.
      const certain = !outcomes[i]?.failure?.unfinished;
      return certain && (causes.has(i) || causes.size < MAX_EARLY_SEARCHES) ? withCause(i) : undefined;
    });
    let done = 0;
    listener.onProgress(0, program.runs.length);
    const work = async (n: number): Promise<void> => {
      const worker = await this.prepareGrader(n, program);
      for (let i = program.queue.shift(); i !== undefined; i = program.queue.shift()) {
        const response = await worker.callObject<{ outcome: string; trace?: Uint8Array }>('run', i);
        rawOutcomes[i] = response.outcome;
        const outcome = JSON.parse(response.outcome) as Outcome;
        outcomes[i] = outcome;
        listener.onOutcome(i, outcome, response.trace);
        listener.onProgress(++done, outcomes.length);
      }
    };
    const workerCount = Math.min(this.maxGraders, outcomes.length);
    await Promise.all(Array.from({ length: workerCount }, (_, n) => work(n)));
    const result = await this.grader(0).callJson<Result>('result', `[${rawOutcomes.join()}]`);
    let review: Promise<Review | undefined> | undefined;
    let races: Promise<RaceCheck> | undefined;
    return {
      result,
      outcomes,
      review: () => (review ??= this.review(program, `[${rawOutcomes.join()}]`)),
      races: () => (races ??= this.findRaces(program, `[${rawOutcomes.join()}]`)),
      withCause,
      wasm: program.wasm,
      options: program.options,
    };
  }

  /** Reviews one grading after another, because each is compared with those before it. */
  private review(
    { options, wasm, hash, module }: LoadedProgram,
    outcomes: string,
  ): Promise<Review | undefined> {
    const work = async (): Promise<Review | undefined> => {
      if (options.scenario) return undefined;
      const worker = (this.reviewWorker ??= this.createWorker());
      await worker.open(options, wasm, { hash, module });
      return worker.callJson<Review>('review', outcomes, options.lang);
    };
    const review = this.reviewQueue.then(work).catch(() => undefined);
    this.reviewQueue = review;
    return review;
  }

  private async findRaces(
    { options, wasm, hash, module }: LoadedProgram,
    outcomes: string,
  ): Promise<RaceCheck> {
    if (this.running || options.scenario || !options.files) return { races: [] };
    const worker = (this.raceWorker ??= this.createWorker());
    this.findingRaces = true;
    try {
      await worker.open(options, wasm, { hash, module });
      return await worker.callJson<RaceCheck>('races', outcomes);
    } catch (e) {
      if (e instanceof CancelledError) return { races: [] };
      this.terminateRaceWorker();
      return { races: [], unchecked: { en: codeMessages('en').racesOff, zh: codeMessages('zh').racesOff } };
    } finally {
      this.findingRaces = false;
    }
  }

  private terminateRaceWorker(): void {
    this.raceWorker?.client.terminate();
    this.raceWorker = undefined;
  }

  private grader(n: number): GraderWorker {
    return (this.graders[n] ??= this.createWorker());
  }

  /**
   * Compiles and runs once, unseen, so that the browser has made fast code by
   * the time somebody waits for it.
   */
  async warmUp(files: Files, lab: string, raft: string, lang: string): Promise<void> {
    try {
      const { wasm, options } = await this.build(files, lab, raft, lang);
      if (!this.running) await this.grader(0).open({ ...options, seeds: 1 }, wasm);
    } catch (e) {
      if (!(e instanceof CancelledError || e instanceof GraderError)) throw e;
    }
  }

  /** Compiles what will probably be run next, unless the compiler is busy or not here. */
  async precompile(files: Files, lab: string, raft: string): Promise<void> {
    if (!this.compiler || this.running) return;
    await this.compile(files, lab, raft, silentListener).catch(() => undefined); // Run tells what is wrong
  }

  /** Ends what is under way: pending calls get Cancelled. */
  cancel(): void {
    this.cancelCount++;
    for (const worker of this.graders) worker.client.terminate();
    this.graders.length = 0;
    this.compiler?.terminate();
    this.compiler = undefined;
  }

  close(): void {
    this.cancel();
    this.editorWorker.client.terminate();
    this.reviewWorker?.client.terminate();
    this.terminateRaceWorker();
  }
}
