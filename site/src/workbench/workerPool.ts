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
  onPhase(stage: 'wait' | 'download' | 'check' | 'compile' | 'prepare' | 'run' | 'hunt' | 'shrink'): void;
  onProgress(done: number, total: number): void;
  onRuns(runs: Run[]): void;
  onOutcome(index: number, outcome: Outcome, trace: Uint8Array | undefined): void;
  /** Gets a function that looks for causes while the other tests go on. */
  onCauseFinder?(withCause: EarlyCauseFinder): void;
}

/** Like `Verdict.withCause`, but returns nothing for a run that has to wait for the verdict. */
export type EarlyCauseFinder = (run: number) => Promise<Failure | undefined> | undefined;

/** Each search before the verdict takes time from the tests. */
const EARLY_SEARCHES = 2;

const quiet = { onPhase: () => undefined, onProgress: () => undefined };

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
const HUNT = 60_000;

/** A server that is ready to run in the first worker. */
interface Opened {
  wasm: Uint8Array;
  order: GradingOptions;
  hash: string;
  module: WebAssembly.Module;
  runs: Run[];
  /** In which order to start them. */
  next: number[];
}

export class WorkerPool {
  private readonly stock: EditorAssets;
  private readonly editor: GraderWorker;
  private readonly graders: GraderWorker[] = [];
  /** Remembers the causes of earlier gradings. It has a separate worker, so that it delays no grading. */
  private reviewer: GraderWorker | undefined;
  private reviews: Promise<unknown> = Promise.resolve();
  /** Looks for data races. A grading ends it if it is busy. */
  private racer: GraderWorker | undefined;
  private racing = false;
  private compiler: WorkerClient | undefined;
  private tools: Promise<CompilerAssets> | undefined;
  private readonly extra = new Map<string, Uint8Array>();
  private compilerReady: Promise<unknown> = Promise.resolve();
  private running = false;
  /** Counts cancellations: work that began before the last one must not go on. */
  private cancelled = 0;
  /** Workers that a grading may use. */
  private readonly width: number;

  private constructor(stock: EditorAssets) {
    this.stock = stock;
    this.editor = new GraderWorker(stock, stock);
    this.width = Math.max(1, Math.min(navigator.hardwareConcurrency || 2, 6));
  }

  /** Fetches what is needed to write. */
  static async open(progress: ProgressCallback): Promise<WorkerPool> {
    const workerPool = new WorkerPool(await loadEditorAssets(progress));
    // Without the comments of the standard library, all else still works.
    void loadDocs()
      .then((text) => workerPool.editor.callJson('docs', text))
      .catch(() => undefined);
    return workerPool;
  }

  get goVersion(): string {
    return this.stock.manifest.go;
  }

  lab(name: string): Promise<Lab> {
    return this.editor.callJson<Lab>('lab', name);
  }

  /** What is wrong with a folder, as far as the types tell. */
  async check(files: Files, lab: string, raft: string): Promise<Problem[]> {
    try {
      await this.editor.callJson('check', JSON.stringify(files), lab, raft);
      return [];
    } catch (e) {
      if (e instanceof GraderError && e.response.problems) return e.response.problems;
      throw e;
    }
  }

  /** What would remove unused imports and variables, and add missing imports. */
  fixes(files: Files): Promise<Fix[]> {
    return this.editor.callJson<Fix[]>('ask', JSON.stringify({ op: 'fix', files }));
  }

  /** Answers a question about a position, in bytes. */
  query<Q extends keyof EditorResponses>(
    op: Q,
    files: Files,
    file: string,
    at: number,
    name?: string,
  ): Promise<EditorResponses[Q]> {
    return this.editor.callJson<EditorResponses[Q]>('ask', JSON.stringify({ op, files, file, at, name }));
  }

  /** What the lab's checks suspect in a folder that compiles. */
  async vet(files: Files, lab: string, raft: string): Promise<Finding[]> {
    return (await this.editor.callJson<{ findings: Finding[] }>('vet', JSON.stringify(files), lab, raft))
      .findings;
  }

  /** Which step has the mistake. The editor's worker answers, because the others may be looking for a cause. */
  blame(question: BlameQuestion): Promise<BlameAnswer> {
    return this.editor.callJson<BlameAnswer>('blame', JSON.stringify(question));
  }

  /** A new worker, which the caller has to end. */
  createWorker(): GraderWorker {
    return new GraderWorker(this.stock, this.stock);
  }

  /** Compiles a folder for the stage; see compile. */
  async build(files: Files, lab: string, raft: string, lang: string): Promise<CompiledProgram> {
    return {
      wasm: await this.compile(files, lab, raft, quiet),
      options: { go: this.goVersion, files, lab, raft, lang },
    };
  }

  /** gofmt; throws a GraderError with the place if the text does not parse. */
  async format(text: string): Promise<string> {
    return (await this.editor.callJson<{ text: string }>('format', text)).text;
  }

  /** Fetches the compiler and the linker, once. */
  loadCompiler(progress: ProgressCallback): Promise<CompilerAssets> {
    return (this.tools ??= loadCompilerAssets(this.stock, progress).catch((e: unknown) => {
      this.tools = undefined;
      throw e;
    }));
  }

  private async startCompiler(tools: CompilerAssets): Promise<WorkerClient> {
    if (!this.compiler) {
      this.compiler = new WorkerClient(
        new Worker(new URL('./compiler-worker.ts', import.meta.url), { type: 'module', name: 'compiler' }),
      );
      const packs = { ...tools.packs, ...Object.fromEntries(this.extra) };
      this.compilerReady = this.compiler.call({
        op: 'start',
        manifest: this.stock.manifest,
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
    watch: Pick<GradingListener, 'onPhase' | 'onProgress'>,
  ): Promise<Uint8Array> {
    const { cancelled } = this;
    watch.onPhase('download');
    const tools = await this.loadCompiler(watch.onProgress);
    watch.onPhase('check');
    const { commands } = await this.editor.callObject<{ commands: BuildCommand[] }>(
      'plan',
      JSON.stringify(files),
      lab,
      raft,
    );
    if (cancelled !== this.cancelled) throw new CancelledError('ended');
    const compiler = await this.startCompiler(tools);
    for (const imp of commands.at(-1)!.imports) {
      const pack = this.stock.manifest.objects[imp]?.file;
      if (pack && !(pack in tools.packs) && !this.extra.has(pack)) {
        watch.onPhase('download');
        const bytes = await loadPack(this.stock, pack, watch.onProgress);
        this.extra.set(pack, bytes);
        await compiler.call({ op: 'pack', name: pack, bytes });
      }
    }
    watch.onPhase('compile');
    try {
      return await compiler.call<Uint8Array>({ op: 'build', commands }, (p) =>
        watch.onProgress(p.done, p.total),
      );
    } catch (e) {
      if (e instanceof CompileError) await this.editor.callJson('explain', e.output);
      throw e;
    }
  }

  /** Grades. */
  grade(subject: GradingInput, choice: TestSelection, watch: GradingListener): Promise<Verdict> {
    return this.alone(() => this.doGrade(subject, choice, watch));
  }

  /** Runs random scenarios from an index on, until one fails or a minute is over. */
  hunt(
    subject: GradingInput,
    choice: TestSelection,
    from: number,
    watch: Pick<GradingListener, 'onPhase' | 'onProgress'>,
  ): Promise<HuntResult> {
    return this.alone(() => this.doHunt(subject, choice, from, watch));
  }

  /** Only one grading or hunt runs at a time. */
  private async alone<T>(work: () => Promise<T>): Promise<T> {
    if (this.running) throw new Error('a grading is running');
    this.running = true;
    if (this.racing) this.endRacer();
    try {
      return await work();
    } finally {
      this.running = false;
    }
  }

  private async open(
    subject: GradingInput,
    choice: TestSelection,
    watch: Pick<GradingListener, 'onPhase' | 'onProgress'>,
  ): Promise<Opened> {
    const first = this.grader(0); // starts while the compiler works
    const wasm =
      'wasm' in subject
        ? subject.wasm
        : await this.compile(subject.files, choice.lab ?? '', choice.raft ?? '', watch);
    watch.onPhase('prepare');
    const order: GradingOptions = {
      ...choice,
      go: 'files' in subject ? this.goVersion : '',
      ...('files' in subject ? { files: subject.files } : {}),
    };
    const { module: hash, runs, order: next, compiled: module } = await first.open(order, wasm);
    return { wasm, order, hash, module, runs, next };
  }

  /** A worker in which the server is ready, too. */
  private async ready(n: number, { order, wasm, hash, module }: Opened): Promise<GraderWorker> {
    const g = this.grader(n);
    if (n > 0) await g.open(order, wasm, { hash, module });
    return g;
  }

  private async doHunt(
    subject: GradingInput,
    choice: TestSelection,
    from: number,
    watch: Pick<GradingListener, 'onPhase' | 'onProgress'>,
  ): Promise<HuntResult> {
    const opened = await this.open(subject, choice, watch);
    watch.onPhase('hunt');
    const end = performance.now() + HUNT;
    let next = from;
    let done = from;
    let found: Counterexample | undefined;
    let shrinking = false;
    const work = async (n: number): Promise<void> => {
      const g = await this.ready(n, opened);
      while (!shrinking && performance.now() < end) {
        const r = await g.hunt(next++, (runs) => {
          shrinking = true;
          watch.onPhase('shrink');
          watch.onProgress(runs, 0);
        });
        // All scenarios before the one that failed have run, so every machine finds the same.
        if (r.found && (!found || r.found.scenario < found.scenario)) ({ found } = r);
        done++;
        if (!shrinking) watch.onProgress(done, 0);
      }
    };
    await Promise.all(Array.from({ length: this.width }, (_, n) => work(n)));
    return { scenarios: done, ...(found && { found }) };
  }

  private async doGrade(
    subject: GradingInput,
    choice: TestSelection,
    watch: GradingListener,
  ): Promise<Verdict> {
    const opened = await this.open(subject, choice, watch);
    watch.onRuns(opened.runs);
    watch.onPhase('run');
    const texts: string[] = []; // seeds can be larger than JavaScript's whole numbers
    const outcomes: Outcome[] = new Array<Outcome>(opened.runs.length);
    const first = this.grader(0);
    const causes = new Map<number, Promise<Failure | undefined>>();
    const find = async (i: number): Promise<Failure | undefined> =>
      first.options === opened.order ? first.callJson<Failure>('cause', i, texts[i]) : undefined;
    const withCause = (i: number): Promise<Failure | undefined> => {
      const cause = causes.get(i) ?? find(i).catch(() => undefined);
      causes.set(i, cause);
      return cause;
    };
    watch.onCauseFinder?.((i) => {
      // If some code isn't written yet, another run may find a gap that has to be filled first.
      const certain = !outcomes[i]?.failure?.unfinished;
      return certain && (causes.has(i) || causes.size < EARLY_SEARCHES) ? withCause(i) : undefined;
    });
    let done = 0;
    watch.onProgress(0, opened.runs.length);
    const work = async (n: number): Promise<void> => {
      const g = await this.ready(n, opened);
      for (let i = opened.next.shift(); i !== undefined; i = opened.next.shift()) {
        const r = await g.callObject<{ outcome: string; trace?: Uint8Array }>('run', i);
        texts[i] = r.outcome;
        const outcome = JSON.parse(r.outcome) as Outcome;
        outcomes[i] = outcome;
        watch.onOutcome(i, outcome, r.trace);
        watch.onProgress(++done, outcomes.length);
      }
    };
    const width = Math.min(this.width, outcomes.length);
    await Promise.all(Array.from({ length: width }, (_, n) => work(n)));
    const result = await this.grader(0).callJson<Result>('result', `[${texts.join()}]`);
    let review: Promise<Review | undefined> | undefined;
    let races: Promise<RaceCheck> | undefined;
    return {
      result,
      outcomes,
      review: () => (review ??= this.review(opened, `[${texts.join()}]`)),
      races: () => (races ??= this.races(opened, `[${texts.join()}]`)),
      withCause,
      wasm: opened.wasm,
      options: opened.order,
    };
  }

  /** Reviews one grading after another, because each is compared with those before it. */
  private review({ order, wasm, hash, module }: Opened, outcomes: string): Promise<Review | undefined> {
    const work = async (): Promise<Review | undefined> => {
      if (order.scenario) return undefined;
      const g = (this.reviewer ??= this.createWorker());
      await g.open(order, wasm, { hash, module });
      return g.callJson<Review>('review', outcomes, order.lang);
    };
    const review = this.reviews.then(work).catch(() => undefined);
    this.reviews = review;
    return review;
  }

  private async races({ order, wasm, hash, module }: Opened, outcomes: string): Promise<RaceCheck> {
    if (this.running || order.scenario || !order.files) return { races: [] };
    const g = (this.racer ??= this.createWorker());
    this.racing = true;
    try {
      await g.open(order, wasm, { hash, module });
      return await g.callJson<RaceCheck>('races', outcomes);
    } catch (e) {
      if (e instanceof CancelledError) return { races: [] };
      this.endRacer();
      return { races: [], unchecked: { en: codeMessages('en').racesOff, zh: codeMessages('zh').racesOff } };
    } finally {
      this.racing = false;
    }
  }

  private endRacer(): void {
    this.racer?.client.terminate();
    this.racer = undefined;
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
    await this.compile(files, lab, raft, quiet).catch(() => undefined); // Run tells what is wrong
  }

  /** Ends what is under way: pending calls get Cancelled. */
  cancel(): void {
    this.cancelled++;
    for (const g of this.graders) g.client.terminate();
    this.graders.length = 0;
    this.compiler?.terminate();
    this.compiler = undefined;
  }

  close(): void {
    this.cancel();
    this.editor.client.terminate();
    this.reviewer?.client.terminate();
    this.endRacer();
  }
}
