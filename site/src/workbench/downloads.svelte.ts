// Fetches what the coding pages need: first the editor's part, then the compiler.

import { LoadError, loadStock, mb, sizes } from '../grader/load.ts';
import { Cancelled } from '../grader/workerClient.ts';
import type { Checked } from './checker.svelte.ts';
import type { CodeMessages } from './messages.ts';
import { Studio } from './workerPool.ts';

export class Downloads {
  studio = $state.raw<Studio>();
  /** How much there is to fetch. */
  sizes = $state.raw<{ editor: string; tools: string }>();
  fetching = $state.raw<{ what: 'editor' | 'tools'; done: number; total: number }>();
  error = $state('');
  /** The compiler comes only when it is asked for. */
  deferred = $state(false);
  /** The compiler is here. */
  compiler = $state(false);
  /** The compiler runs once unseen, so that the browser has fast code for it. */
  warming = $state(false);
  private readonly m: () => CodeMessages;

  constructor(m: () => CodeMessages) {
    this.m = m;
  }

  /** Opens the studio, calls ready, and fetches the compiler. */
  async load(ready: (studio: Studio) => Promise<void>, source: () => Checked, lang: string): Promise<void> {
    this.error = '';
    try {
      await this.measure();
      await loadStock((done, total) => {
        this.fetching = { what: 'editor', done, total };
      });
      this.studio = await Studio.open(() => undefined);
      this.fetching = undefined;
      await ready(this.studio);
      // Phones fetch the compiler when it is needed, because it is large.
      this.deferred = matchMedia('(pointer: coarse) and (max-width: 45rem)').matches;
      if (!this.deferred) await this.loadCompiler(this.studio, source, lang);
    } catch (e) {
      this.fail(e);
    }
  }

  /** Fetches the compiler where load has left it out. */
  fetchCompiler(source: () => Checked, lang: string): Promise<void> {
    this.deferred = false;
    return this.loadCompiler(this.studio!, source, lang).catch((e: unknown) => this.fail(e));
  }

  private fail(e: unknown): void {
    this.fetching = undefined;
    if (e instanceof LoadError) this.error = this.m().loadFailed(e.file);
    else if (!(e instanceof Cancelled)) this.error = String(e instanceof Error ? e.message : e);
  }

  private async measure(): Promise<void> {
    const { files } = await sizes();
    const sum = (names: RegExp): string =>
      mb(Object.entries(files).reduce((n, [name, size]) => (names.test(name) ? n + size.packed : n), 0));
    this.sizes = {
      editor: sum(/^(grader\.wasm|go\/export)/),
      tools: sum(/^go\/(compile|link|objects|kit)/),
    };
  }

  private async loadCompiler(studio: Studio, source: () => Checked, lang: string): Promise<void> {
    await studio.loadTools((done, total) => {
      this.fetching = { what: 'tools', done, total };
    });
    this.fetching = undefined;
    this.compiler = true;
    this.warming = true;
    const { files, lab, raft } = source();
    await studio.warm(files, lab, raft, lang).finally(() => {
      this.warming = false;
    });
  }
}
