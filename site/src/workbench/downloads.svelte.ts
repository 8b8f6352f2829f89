// Fetches what the coding pages need: first the editor's part, then the compiler.

import { fetchSizes, formatMegabytes, LoadError, loadEditorAssets } from '../grader/load.ts';
import { CancelledError } from '../grader/workerClient.ts';
import type { SourceSnapshot } from './checker.svelte.ts';
import type { CodeMessages } from './messages.ts';
import { WorkerPool } from './workerPool.ts';

export class Downloads {
  workerPool = $state.raw<WorkerPool>();
  /** How much there is to fetch. */
  sizes = $state.raw<{ editor: string; tools: string }>();
  fetching = $state.raw<{ what: 'editor' | 'tools'; done: number; total: number }>();
  error = $state('');
  /** The compiler comes only when it is asked for. */
  compilerDeferred = $state(false);
  /** The compiler is here. */
  compilerReady = $state(false);
  /** The compiler runs once unseen, so that the browser has fast code for it. */
  warming = $state(false);
  private readonly m: () => CodeMessages;

  constructor(m: () => CodeMessages) {
    this.m = m;
  }

  /** Opens the studio, calls ready, and fetches the compiler. */
  async load(
    onReady: (workerPool: WorkerPool) => Promise<void>,
    source: () => SourceSnapshot,
    lang: string,
  ): Promise<void> {
    this.error = '';
    try {
      await this.loadSizes();
      await loadEditorAssets((done, total) => {
        this.fetching = { what: 'editor', done, total };
      });
      this.workerPool = await WorkerPool.open(() => undefined);
      this.fetching = undefined;
      await onReady(this.workerPool);
      // Phones fetch the compiler when it is needed, because it is large.
      this.compilerDeferred = matchMedia('(pointer: coarse) and (max-width: 45rem)').matches;
      if (!this.compilerDeferred) await this.loadCompiler(this.workerPool, source, lang);
    } catch (e) {
      this.fail(e);
    }
  }

  /** Fetches the compiler where load has left it out. */
  fetchCompiler(source: () => SourceSnapshot, lang: string): Promise<void> {
    this.compilerDeferred = false;
    return this.loadCompiler(this.workerPool!, source, lang).catch((e: unknown) => this.fail(e));
  }

  private fail(e: unknown): void {
    this.fetching = undefined;
    if (e instanceof LoadError) this.error = this.m().loadFailed(e.file);
    else if (!(e instanceof CancelledError)) this.error = String(e instanceof Error ? e.message : e);
  }

  private async loadSizes(): Promise<void> {
    const { files } = await fetchSizes();
    const totalSize = (names: RegExp): string =>
      formatMegabytes(
        Object.entries(files).reduce((n, [name, size]) => (names.test(name) ? n + size.packed : n), 0),
      );
    this.sizes = {
      editor: totalSize(/^(grader\.wasm|go\/export)/),
      tools: totalSize(/^go\/(compile|link|objects|kit)/),
    };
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
