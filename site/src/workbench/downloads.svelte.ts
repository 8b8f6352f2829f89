// Downloads the tools of the coding pages, and exposes the progress as reactive state.
//
// There are two downloads. The first, 'editor', contains the grader and its type checker, so that the learner sees
// errors early. The second, 'tools', contains the Go compiler and linker.

import { formatMegabytes, LoadError } from '../base/fetchFile.ts';
import { fetchSizes } from '../grader/load.ts';
import { CancelledError } from '../grader/workerClient.ts';
import type { SourceSnapshot } from './checker.svelte.ts';
import type { CodeMessages } from './messages.ts';
import { WorkerPool } from './workerPool.ts';

export class Downloads {
  /** Undefined until the first download is complete. */
  workerPool = $state.raw<WorkerPool>();
  /** The compressed size of each download, formatted like "4.2 MB". */
  sizes = $state.raw<{ editor: string; tools: string }>();
  /** The progress of the running download in bytes, or undefined if none is running. */
  fetching = $state.raw<{ what: 'editor' | 'tools'; done: number; total: number }>();
  /** The error message of a failed download, or ''. */
  error = $state('');
  private needsReload = $state(false);
  /** The error to show with a retry button, or '' if the page's notice already offers the only remedy. */
  readonly shownError = $derived(this.needsReload ? '' : this.error);
  /** Whether the compiler's download is postponed until the compiler is needed. This is the case on phones. */
  compilerDeferred = $state(false);
  /** Whether the compiler is downloaded. */
  compilerReady = $state(false);
  /** Whether the warm-up build is running. That build lets the browser optimize the compiler's WebAssembly early. */
  warming = $state(false);
  private onLoaded!: (workerPool: WorkerPool) => void;
  /** Resolves when the first download is complete, which may take retries. */
  readonly loaded = new Promise<WorkerPool>((resolve) => {
    this.onLoaded = resolve;
  });
  private compilerRequested = false;
  private readonly m: () => CodeMessages;

  constructor(m: () => CodeMessages) {
    this.m = m;
  }

  /**
   * Downloads the grader, creates the worker pool and calls `onReady`. Then downloads the compiler, except on phones.
   * A failure is stored in `error`, and the next call continues where it happened.
   */
  async load(
    onReady: (workerPool: WorkerPool) => Promise<void>,
    source: () => SourceSnapshot,
    lang: string,
  ): Promise<void> {
    this.error = '';
    try {
      const { editor, tools } = await fetchSizes();
      this.sizes = { editor: formatMegabytes(editor), tools: formatMegabytes(tools) };
      this.workerPool ??= await WorkerPool.open((done, total) => {
        this.fetching = { what: 'editor', done, total };
      });
      this.fetching = undefined;
      this.onLoaded(this.workerPool);
      await onReady(this.workerPool);

      // The compiler is large, so phones download it only when it is needed.
      this.compilerDeferred =
        !this.compilerRequested && matchMedia('(pointer: coarse) and (max-width: 45rem)').matches;
      if (!this.compilerDeferred) await this.loadCompiler(this.workerPool, source, lang);
    } catch (e) {
      this.fail(e);
    }
  }

  /** Downloads the compiler on a phone, where the method `load` skips that download. */
  fetchCompiler(source: () => SourceSnapshot, lang: string): Promise<void> {
    this.compilerDeferred = false;
    this.compilerRequested = true;
    return this.loadCompiler(this.workerPool!, source, lang).catch((e: unknown) => this.fail(e));
  }

  /** Shows an error, with a button that retries the downloads. */
  fail(e: unknown): void {
    this.fetching = undefined;
    this.needsReload = e instanceof LoadError && e.needsReload;
    if (e instanceof LoadError) this.error = this.m().loadFailed(e.file);
    else if (!(e instanceof CancelledError)) this.error = String(e instanceof Error ? e.message : e);
  }

  private async loadCompiler(
    workerPool: WorkerPool,
    source: () => SourceSnapshot,
    lang: string,
  ): Promise<void> {
    await workerPool.loadCompiler((done, total) => {
      this.fetching = { what: 'tools', done, total };
    });
    this.fetching = undefined;
    this.compilerReady = true;

    this.warming = true;
    const { files, lab, raft } = source();
    await workerPool.warmUp(files, lab, raft, lang).finally(() => {
      this.warming = false;
    });
  }
}
