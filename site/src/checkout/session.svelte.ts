// The state of an opened checkout: its labs, the running tests and the report. It lives only in memory, apart from
// the learner's stored lab files. The grader detects the labs and writes the report (grader/web/checkout.go).
import { tick } from 'svelte';
import { formatMegabytes, LoadError } from '../base/fetchFile.ts';
import type { Lang } from '../base/lang.ts';
import {
  type Analysis,
  type CheckoutContents,
  type ErrorResponse,
  type Files,
  GraderError,
  type RaceCheck,
} from '../grader/api.ts';
import type { GraderWorker } from '../grader/grader.ts';
import { missingBrowserFeatures, type ProgressCallback } from '../grader/load.ts';
import { CancelledError } from '../grader/workerClient.ts';
import { sameFiles } from '../storage/files.ts';
import { ArchiveError } from '../workbench/archiveRules.ts';
import { FolderError } from '../workbench/folder.ts';
import { Grading } from '../workbench/grading.svelte.ts';
import { describeImportError } from '../workbench/importErrors.ts';
import { standingOf } from '../workbench/subject.ts';
import { hasOutcome, type TestRow, testRows } from '../workbench/testRows.ts';
import { type TestSelection, type Verdict, WorkerPool } from '../workbench/workerPool.ts';
import { type Choice, readChoice, writeChoice } from './memory.ts';
import { checkoutMessages } from './messages.ts';
import { readCheckout } from './read.ts';
import type { Source } from './source.ts';

export const MAX_SEEDS = 1000;
/** The largest first seed for which JavaScript can represent all seeds. */
export const MAX_SEED = Number.MAX_SAFE_INTEGER - MAX_SEEDS;

const clamp = (n: number | null, min: number, max: number): number =>
  Math.min(Math.max(Math.floor(n ?? 0), min), max);

/** Writes a report with ANSI colors. `width` is in columns. */
export type ReportWriter = (options: { width: number; verbose: boolean; hints: number }) => Promise<string>;

/** Awaits one step of a task. If the task is cancelled, it throws at once, so the task changes no more state. */
type Step = <T>(work: Promise<T>) => Promise<T>;

export class CheckoutSession {
  contents = $state.raw<CheckoutContents>();
  /** The files that the last run has read. */
  files = $state.raw<Files>({});
  /** The folder's files when the student last came back to the page, if that was after the last run began. */
  private filesOnDisk = $state.raw<Files>();
  choice = $state.raw(readChoice());
  readonly lab = $derived(this.contents?.labs.find(({ name }) => name === this.choice.lab));
  /** The tests of the chosen part. */
  readonly tests = $derived(
    (this.lab?.parts.find(({ name }) => name === this.choice.part) ?? this.lab)?.tests ?? [],
  );
  /** The only test to run, or ''. */
  test = $state('');
  /** The first seed, and the number of seeds per test. An empty field is null, and means the default. */
  seed = $state<number | null>(1);
  seeds = $state<number | null>(null);
  /** Whether `repeat` has set the seeds. They then apply only until the student chooses other tests. */
  private repeatsRun = false;

  /** Each task gets a new Grading, so that a cancelled one can't change the page. */
  grading = $state.raw(new Grading(() => this.m));
  readonly rows = $derived(testRows(this.grading.runs, this.grading.outcomes, this.grading.verdict?.result));
  /** Identifies the chosen tests. */
  private readonly selection = $derived.by(() => (this.lab ? JSON.stringify(this.chosenTests()) : ''));
  /** Whether the grading is about the present files and the chosen tests. */
  readonly standing = $derived.by(() =>
    standingOf(this.grading.subject, { files: this.filesOnDisk ?? this.files, selection: this.selection }),
  );
  lastSelection = $state.raw<TestSelection>();
  runCount = $state(0);
  /** The last result of each test in earlier gradings, by the lab's and the test's name. */
  private earlierRows = $state.raw(new Map<string, TestRow>());
  analysis = $state.raw<Analysis>();
  races = $state.raw<RaceCheck>();
  pool!: WorkerPool;

  busy = $state(false);
  looksForEdits = $state(false);
  status = $state('');
  progress = $state.raw<{ done: number; total: number; text: string }>();
  report = $state.raw<ReportWriter>();
  error = $state.raw<{ text: string; details?: string[]; canRetry?: boolean }>();

  private readonly lang: Lang;
  private source!: Source;
  private task = new AbortController();
  private openingPool: Promise<WorkerPool> | undefined;
  /** The pool's unfinished grading, if any. The pool accepts no other grading until this one has ended. */
  private running: Promise<unknown> | undefined;
  /** The worker that detects the labs and writes the reports. It keeps the last result. */
  private reporter: GraderWorker | undefined;

  constructor(lang: Lang) {
    this.lang = lang;
  }

  private get m() {
    return checkoutMessages(this.lang);
  }

  /** Reads a checkout and lists its labs. An unusable folder is rejected before anything is downloaded. */
  open(source: Source): Promise<void> {
    this.source = source;
    this.contents = undefined;
    return this.start(async (step) => {
      this.earlierRows = new Map();
      const missing = missingBrowserFeatures();
      if (missing.length > 0) {
        this.error = { text: this.m.missing(missing.join(', ')) };
        return;
      }

      this.setStatus(this.m.reading);
      const files = await step(readCheckout(source));
      this.setStatus(this.m.detecting);
      this.pool = await step(this.openPool());
      await this.detect(files, step);
    });
  }

  choose(change: Partial<Choice>): void {
    this.choice = { ...this.choice, ...change };
    writeChoice(this.choice);
    if ('part' in change) this.chooseTest('');
  }

  chooseTest(test: string): void {
    this.test = test;
    if (!this.repeatsRun) return;

    this.repeatsRun = false;
    this.seed = 1;
    this.seeds = null;
  }

  /** Returns the state of one of the chosen tests, if it is true of the present files and settings. */
  rowOf(test: string): TestRow | undefined {
    return this.standing === 'current' ? this.rows.find(({ name }) => name === test) : undefined;
  }

  /** Returns a test's last result, whichever files and settings it had. */
  earlierRowOf(test: string): TestRow | undefined {
    const rows = this.lastSelection?.lab === this.choice.lab ? this.rows.filter(hasOutcome) : [];
    return rows.find(({ name }) => name === test) ?? this.earlierRows.get(`${this.choice.lab} ${test}`);
  }

  /** Finds out whether the student has edited the folder since it was last read. */
  async lookForEdits(): Promise<void> {
    const { grading, source } = this;
    if (source.kind !== 'handle' || !this.contents || this.looksForEdits) return;

    // An unreadable folder counts as changed. The next run reports the error.
    this.looksForEdits = true;
    const files = await readCheckout(source).catch(() => ({}));
    this.looksForEdits = false;
    if (grading === this.grading) this.filesOnDisk = files;
  }

  /** Repeats one run of the last grading, and makes it the student's choice. */
  repeat(test: string, seed: number): Promise<void> {
    this.test = test;
    this.seed = seed;
    this.seeds = 1;
    this.repeatsRun = true;
    return this.run();
  }

  /** Completes a grading that stopped early. */
  runRest(): Promise<void> {
    return this.run({ ...this.lastSelection!, all: true }, this.grading.verdict);
  }

  private chosenTests(): TestSelection {
    const { lab, part, onReference } = this.choice;
    return {
      lang: this.lang,
      lab,
      raft: onReference && this.lab!.onRaft ? 'reference' : '',
      ...(this.test ? { run: `^${this.test}$` } : { parts: part ? [part] : [] }),
      seed: clamp(this.seed, 1, MAX_SEED),
      seeds: clamp(this.seeds, 0, MAX_SEEDS),
    };
  }

  /**
   * Runs tests on the checkout's current files, by default the chosen ones. The runs of `stopped` are not repeated,
   * unless the files have changed.
   */
  run(selection?: TestSelection, stopped?: Verdict): Promise<void> {
    this.runCount++;
    return this.start(async (step) => {
      if (this.source.kind === 'handle') await this.reread(step);
      if (!this.contents) return;

      this.setStatus(this.m.phaseDownload);
      await step(this.pool.loadCompiler(this.showDownload));
      try {
        const began = performance.now();
        const verdict = await this.grade(selection, stopped, step);
        await this.explain(verdict, performance.now() - began, step);
      } catch (e) {
        if (!(e instanceof GraderError && e.response.problems)) throw e;
        this.showReport(e.response);
      }
    });
  }

  /** Repeats the task that failed or was cancelled. */
  retry(): Promise<void> {
    return this.contents ? this.run() : this.open(this.source);
  }

  cancel(): void {
    if (!this.busy) return;

    this.task.abort();
    if (this.running) this.pool.cancel();
    this.stopReporter();
    this.busy = false;
    this.setStatus(this.m.cancelled);
  }

  /** Cancels the current task, and runs `work` instead. */
  private async start(work: (step: Step) => Promise<void>): Promise<void> {
    this.cancel();
    this.task = new AbortController();
    const { signal } = this.task;
    const aborted = new Promise<never>((_, fail) => {
      signal.onabort = () => fail(new CancelledError('ended'));
    });

    this.busy = true;
    this.filesOnDisk = undefined;
    this.error = undefined;
    this.report = undefined;
    this.analysis = undefined;
    this.races = undefined;
    const finished = this.rows
      .filter(hasOutcome)
      .map((row) => [`${this.lastSelection!.lab} ${row.name}`, row] as const);
    this.earlierRows = new Map([...this.earlierRows, ...finished]);
    this.grading = new Grading(() => this.m);
    try {
      await work((promise) => Promise.race([aborted, promise]));
    } catch (e) {
      if (signal.aborted) return;
      this.stopReporter();
      this.showError(e);
    }
    this.busy = false;
    this.setStatus(this.report ? this.m.finished : '');
  }

  private openPool(): Promise<WorkerPool> {
    this.openingPool ??= WorkerPool.open(this.showDownload).catch((e: unknown) => {
      this.openingPool = undefined;
      throw e;
    });
    return this.openingPool;
  }

  private startReporter(): GraderWorker {
    return (this.reporter ??= this.pool.createWorker());
  }

  /** Discards the reporter with its result. After a crash, such as running out of memory, it would fail every call. */
  private stopReporter(): void {
    this.reporter?.client.terminate();
    this.reporter = undefined;
    this.report = undefined;
  }

  /** Reads the folder again. If files were added or removed, it may now contain other labs. */
  private async reread(step: Step): Promise<void> {
    this.setStatus(this.m.reading);
    const files = await step(readCheckout(this.source));
    if (Object.keys(files).join() === Object.keys(this.files).join()) this.files = files;
    else await this.detect(files, step);
  }

  /** Adopts the files, and lists their labs. It keeps the student's choice if that part still exists. */
  private async detect(files: Files, step: Step): Promise<void> {
    this.setStatus(this.m.detecting);
    try {
      this.contents = await step(this.startReporter().call('contents', files));
    } catch (e) {
      if (!(e instanceof GraderError && e.response.problems)) throw e;
      const reasons = e.response.problems.map((p) => (p.file ? `${p.file}: ` : '') + p.reason[this.lang]);
      this.error = {
        text: reasons.join('\n'),
        details: [this.m.noLab],
        canRetry: this.source.kind === 'handle',
      };
      this.contents = undefined;
      return;
    }
    this.files = files;

    const { part } = this.choice;
    if (!this.tests.some(({ name }) => name === this.test)) this.chooseTest('');
    if (this.lab && (part === '' || this.lab.parts.some(({ name }) => name === part))) return;
    const { labs, lastBegun } = this.contents;
    const lab =
      labs.find(({ name }) => name === lastBegun) ?? labs.find(({ parts }) => parts.length > 0) ?? labs[0]!;
    this.choose({ lab: lab.name, part: lab.parts[0]?.name ?? '' });
  }

  private async grade(
    wanted: TestSelection | undefined,
    stopped: Verdict | undefined,
    step: Step,
  ): Promise<Verdict> {
    await step(Promise.resolve(this.running));

    const selection = wanted ?? this.chosenTests();
    const { files, grading } = this;
    const input =
      stopped && sameFiles(stopped.options.files!, files) ? { files, started: stopped.started } : { files };
    this.lastSelection = selection;
    this.setStatus(this.m.phaseCompile);
    this.running = grading.run(this.pool, input, selection, this.selection).finally(() => {
      this.running = undefined;
    });
    await step(this.running);
    if (!grading.verdict) throw grading.error?.exception ?? new CancelledError('ended');
    return grading.verdict;
  }

  /** Shows the report. As in the terminal, the report of a failure doesn't wait for the search for data races. */
  private async explain(verdict: Verdict, milliseconds: number, step: Step): Promise<void> {
    const { options, wasm, result, rawOutcomes } = verdict;
    const failed = result.status === 'failed';
    this.setStatus(this.m.analyzing);

    // Running a failing service on the reference Raft shows which of the two to check first. Not every service
    // builds that way.
    const isService = this.contents!.labs.some(({ name, onRaft }) => onRaft && name === result.lab);
    const onReference =
      failed && isService && !options.raft
        ? await step(this.pool.build(this.files, result.lab, 'reference', this.lang).catch(() => undefined))
        : undefined;

    const analyze = async (): Promise<void> => {
      const reporter = this.startReporter();
      await step(reporter.open(options, wasm));
      this.analysis = await step(reporter.call('analyze', rawOutcomes, milliseconds, onReference?.wasm));
    };
    await analyze();
    if (failed) {
      this.showReport();
      // Let the page request the text before the search occupies the worker.
      await step(tick());
    }

    this.setStatus(this.m.findingRaces);
    try {
      this.races = await step(this.startReporter().call('warn'));
    } catch (e) {
      if (e instanceof CancelledError) throw e;
      // The search may have crashed the worker that holds the result.
      this.stopReporter();
      await analyze();
      this.error = { text: this.m.racesOff };
    }
    this.showReport();
  }

  private showReport(buildError?: ErrorResponse): void {
    const { lang, files } = this;
    const lastBegun = this.contents?.lastBegun ?? '';
    const reporter = this.startReporter();
    this.report = (options) => reporter.call('report', { ...options, lang, files, lastBegun, buildError });
  }

  private setStatus(text: string): void {
    this.status = text;
    this.progress = undefined;
  }

  private readonly showDownload: ProgressCallback = (done, total) => {
    this.progress = { done, total, text: `${formatMegabytes(done)} / ${formatMegabytes(total)}` };
  };

  showError(e: unknown): void {
    const { m } = this;
    if (e instanceof CancelledError || (e instanceof LoadError && e.needsReload)) return;

    if (e instanceof FolderError && e.code !== 'bad-name') this.error = { text: m.rejected[e.code] };
    else if (e instanceof ArchiveError)
      this.error = { text: describeImportError(e, this.lang), details: [m.chooseFolderInstead] };
    else if (e instanceof LoadError) this.error = { text: m.loadFailed(e.file), canRetry: true };
    else if (e instanceof DOMException) this.error = { text: m.unreadable, details: [e.message] };
    else {
      const isUsage = e instanceof GraderError && e.response.cause === 'usage';
      const details = [e instanceof Error ? e.message : String(e)];
      this.error = { text: isUsage ? m.nothing : m.engineFailed, details };
    }
  }
}
