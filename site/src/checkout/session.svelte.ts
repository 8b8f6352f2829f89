// The state of an opened checkout: its labs, the running tests and the report. It lives only in memory, apart from
// the learner's stored lab files. The grader detects the labs and writes the report (wasm/grader/checkout.go).
import { tick } from 'svelte';
import { formatMegabytes, LoadError } from '../base/fetchFile.ts';
import type { Lang } from '../base/lang.ts';
import { type ErrorResponse, type Files, GraderError, type Run, type Text } from '../grader/api.ts';
import type { GraderWorker } from '../grader/grader.ts';
import { missingBrowserFeatures, type ProgressCallback } from '../grader/load.ts';
import { CancelledError } from '../grader/workerClient.ts';
import { FolderError } from '../workbench/folder.ts';
import { codeMessages } from '../workbench/messages.ts';
import { type GradingListener, type Verdict, WorkerPool } from '../workbench/workerPool.ts';
import { checkoutMessages } from './messages.ts';
import { readCheckout } from './read.ts';
import type { Source } from './source.ts';

/** The labs in a checkout. This type mirrors Contents in the Go package internal/courselabs. */
interface Contents {
  year: string;
  why: Text;
  labs: { name: string; title: Text; onRaft: boolean; parts: { name: string; titles: Text[] }[] }[];
}

/** Writes a report with ANSI colors. `width` is in columns. */
export type ReportWriter = (options: { width: number; verbose: boolean; hints: number }) => Promise<string>;

/** Awaits one step of a task. If the task is cancelled, it throws at once, so the task changes no more state. */
type Step = <T>(work: Promise<T>) => Promise<T>;

export class CheckoutSession {
  contents = $state.raw<Contents>();
  /** The selected tests. The part '' stands for the whole lab. */
  choice = $state.raw({ lab: '', part: '' });
  onReference = $state(false);
  readonly lab = $derived(this.contents?.labs.find(({ name }) => name === this.choice.lab));

  busy = $state(false);
  status = $state('');
  progress = $state.raw<{ done: number; total: number; text: string }>();
  /** The message of each test that has failed in the current run, by the test's name. */
  failures = $state<Record<string, string>>({});
  report = $state.raw<ReportWriter>();
  error = $state.raw<{ text: string; details?: string[]; canRetry?: boolean }>();

  private readonly lang: Lang;
  private source!: Source;
  private files: Files = {};
  private task = new AbortController();
  private openingPool: Promise<WorkerPool> | undefined;
  private pool!: WorkerPool;
  /** The pool's unfinished grading, if any. The pool accepts no other grading until this one has ended. */
  private grading: Promise<Verdict> | undefined;
  /** The worker that detects the labs and writes the reports. It keeps the last result. */
  private reporter: GraderWorker | undefined;

  constructor(lang: Lang) {
    this.lang = lang;
  }

  private get m() {
    return { ...codeMessages(this.lang), ...checkoutMessages(this.lang) };
  }

  /** Reads a checkout and lists its labs. An unusable folder is rejected before anything is downloaded. */
  open(source: Source): Promise<void> {
    this.source = source;
    this.contents = undefined;
    return this.start(async (step) => {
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

  /** Runs the selected tests on the checkout's current files. */
  run(): Promise<void> {
    return this.start(async (step) => {
      if (this.source.kind === 'handle') await this.reread(step);
      if (!this.contents) return;

      this.setStatus(this.m.phaseDownload);
      await step(this.pool.loadCompiler(this.showDownload));
      try {
        const began = performance.now();
        const verdict = await this.grade(step);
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
    if (this.grading) this.pool.cancel();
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
    this.error = undefined;
    this.report = undefined;
    this.failures = {};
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
      this.contents = await step(this.startReporter().callJson<Contents>('contents', JSON.stringify(files)));
    } catch (e) {
      if (!(e instanceof GraderError && e.response.problems)) throw e;
      const details = e.response.problems.map((p) => (p.file ? `${p.file}: ` : '') + p.reason[this.lang]);
      this.error = { text: this.m.noLab, details, canRetry: this.source.kind === 'handle' };
      this.contents = undefined;
      return;
    }
    this.files = files;

    const { part } = this.choice;
    if (this.lab && (part === '' || this.lab.parts.some(({ name }) => name === part))) return;
    const first = this.contents.labs.find(({ parts }) => parts.length > 0) ?? this.contents.labs[0]!;
    this.choice = { lab: first.name, part: first.parts[0]?.name ?? '' };
  }

  private async grade(step: Step): Promise<Verdict> {
    await step(Promise.allSettled([this.grading]));

    const { lab, part } = this.choice;
    const raft = this.onReference && this.lab!.onRaft ? 'reference' : '';
    const selection = { lab, raft, parts: part ? [part] : [], lang: this.lang };
    this.grading = this.pool.grade({ files: this.files }, selection, this.createListener()).finally(() => {
      this.grading = undefined;
    });
    return step(this.grading);
  }

  private createListener(): GradingListener {
    const { m } = this;
    let runs: Run[] = [];
    this.setStatus(m.phaseCompile);
    return {
      onPhase: () => undefined,
      onRuns: (planned) => {
        runs = planned;
        this.setStatus(m.testing);
      },
      onProgress: (done, total) => {
        if (runs.length > 0) this.progress = { done, total, text: m.phaseRun(done, total) };
      },
      onOutcome: (i, { failure }) => {
        if (failure) this.failures[`${runs[i]!.part}/${runs[i]!.test}`] ??= failure.message[this.lang] ?? '';
      },
    };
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
      await step(reporter.callJson('analyze', `[${rawOutcomes.join()}]`, milliseconds, onReference?.wasm));
    };
    await analyze();
    if (failed) {
      this.showReport();
      // Let the page request the text before the search occupies the worker.
      await step(tick());
    }

    this.setStatus(this.m.findingRaces);
    try {
      await step(this.startReporter().callJson('warn'));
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
    const reporter = this.startReporter();
    this.report = (options) =>
      reporter.callJson<string>('report', JSON.stringify({ ...options, lang, files, buildError }));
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
    if (e instanceof CancelledError) return;

    if (e instanceof FolderError) this.error = { text: m.rejected[e.code] };
    else if (e instanceof LoadError) this.error = { text: m.loadFailed(e.file), canRetry: true };
    else if (e instanceof DOMException) this.error = { text: m.unreadable, details: [e.message] };
    else {
      const isUsage = e instanceof GraderError && e.response.cause === 'usage';
      const details = [e instanceof Error ? e.message : String(e)];
      this.error = { text: isUsage ? m.nothing : m.engineFailed, details };
    }
  }
}
