// Compiles the learner's files to WebAssembly. The editor's worker plans the commands, and the compiler's worker runs
// them. The compiler can't be interrupted, so builds wait here for their turn. A build that nobody needs any more when
// its turn comes is dropped.

import type { Files } from '../grader/api.ts';
import type { GraderWorker } from '../grader/grader.ts';
import {
  type CompilerAssets,
  type EditorAssets,
  loadCompilerAssets,
  loadPack,
  type ProgressCallback,
} from '../grader/load.ts';
import { CancelledError, CompileError, WorkerClient } from '../grader/workerClient.ts';

export interface BuildListener {
  onPhase(phase: 'download' | 'check' | 'compile'): void;
  onProgress(done: number, total: number): void;
}

/** A compiled program. `hash` is its SHA-256, which is absent if the browser doesn't offer to compute it. */
export interface Build {
  wasm: Uint8Array;
  hash?: string;
}

/** One call of Builder.build. Aborting `signal` means that the caller no longer needs the build. */
interface Caller {
  listener?: BuildListener | undefined;
  signal?: AbortSignal | undefined;
}

/** A build with all calls that share it. `source` is the JSON of its input. */
interface SharedBuild {
  source: string;
  callers: Caller[];
  result: Promise<Build>;
  finished: boolean;
}

/** The number of finished builds to keep. Two allow for the code as typed, and the same code after gofmt. */
const KEPT_BUILDS = 2;

export class Builder {
  private readonly assets: EditorAssets;
  private readonly editorWorker: GraderWorker;
  private compiler: WorkerClient | undefined;
  private compilerAssets: Promise<CompilerAssets> | undefined;
  /** The callers that wait for `compilerAssets`. */
  private readonly downloadListeners = new Set<ProgressCallback>();
  /** The packs (archives of precompiled packages) that were downloaded on demand, by name. */
  private readonly extraPacks = new Map<string, Uint8Array>();
  /** The number of calls to `cancel`. If it changes while a compilation is waiting, that compilation stops. */
  private cancelCount = 0;
  /** The unfinished builds and the kept ones. The build that was asked for last comes last. */
  private recent: SharedBuild[] = [];
  /** Resolves when the last queued build has ended. */
  private queueTail: Promise<unknown> = Promise.resolve();

  constructor(assets: EditorAssets, editorWorker: GraderWorker) {
    this.assets = assets;
    this.editorWorker = editorWorker;
  }

  /** Whether the compiler's worker exists. */
  get started(): boolean {
    return this.compiler !== undefined;
  }

  /** Downloads the compiler and the linker. Later calls reuse the download, unless it failed. */
  loadCompiler(progress: ProgressCallback): Promise<CompilerAssets> {
    const report: ProgressCallback = (done, total) => {
      for (const listener of this.downloadListeners) listener(done, total);
    };
    this.downloadListeners.add(progress);
    this.compilerAssets ??= loadCompilerAssets(this.assets, report).catch((e: unknown) => {
      this.compilerAssets = undefined;
      throw e;
    });
    return this.compilerAssets.finally(() => this.downloadListeners.delete(progress));
  }

  /**
   * Compiles the files for a lab. If `raft` is "reference", a service is built on the grader's Raft instead of the
   * learner's. Throws a GraderError with the errors if the code does not compile.
   *
   * The tests and the live cluster ask for the same code, so a call may share the build of an earlier call. If all
   * callers abort before the compiler starts, they get a CancelledError.
   */
  build(files: Files, lab: string, raft: string, caller: Caller = {}): Promise<Build> {
    const source = JSON.stringify([files, lab, raft]);
    const shared =
      this.recent.find((other) => other.source === source) ?? this.enqueue(source, files, lab, raft);
    this.recent = [...this.recent.filter((other) => other !== shared), shared];

    if (!shared.finished) shared.callers.push(caller);
    caller.listener?.onPhase(this.started ? 'compile' : 'download');
    return shared.result;
  }

  private enqueue(source: string, files: Files, lab: string, raft: string): SharedBuild {
    const { cancelCount } = this;
    const callers: Caller[] = [];
    const listener: BuildListener = {
      onPhase: (phase) => {
        for (const caller of callers) caller.listener?.onPhase(phase);
      },
      onProgress: (done, total) => {
        for (const caller of callers) caller.listener?.onProgress(done, total);
      },
    };
    const forget = (): void => {
      this.recent = this.recent.filter((other) => other !== shared);
    };
    const throwIfUnwanted = (): void => {
      if (cancelCount === this.cancelCount && callers.some(({ signal }) => !signal?.aborted)) return;
      // Forget the build at once, so that no new caller joins it.
      forget();
      throw new CancelledError('ended');
    };

    const result = this.queueTail
      .then(() => this.compile(files, lab, raft, listener, throwIfUnwanted))
      .then(withHash);
    const shared = { source, callers, result, finished: false };
    this.queueTail = result.then(() => this.keep(shared), forget);
    return shared;
  }

  /** Marks a build as finished, and forgets the finished builds that were asked for longest ago. */
  private keep(shared: SharedBuild): void {
    shared.finished = true;
    const surplus = this.recent.filter((other) => other.finished).slice(0, -KEPT_BUILDS);
    this.recent = this.recent.filter((other) => !surplus.includes(other));
  }

  /** Terminates the compiler's worker. Unfinished builds throw CancelledError. */
  cancel(): void {
    this.cancelCount++;
    this.recent = [];
    this.compiler?.terminate();
    this.compiler = undefined;
  }

  /** Frees the compiler's memory. The next build loads it again, normally from the stored copy. */
  unload(): void {
    this.cancel();
    this.compilerAssets = undefined;
  }

  private async startCompiler(tools: CompilerAssets): Promise<WorkerClient> {
    if (this.compiler) return this.compiler;

    const compiler = new WorkerClient(
      'compiler-worker.js',
      () =>
        new Worker(new URL('./compiler-worker.ts', import.meta.url), { type: 'module', name: 'compiler' }),
    );
    this.compiler = compiler;
    const packs = { ...tools.packs, ...Object.fromEntries(this.extraPacks) };
    await compiler.setUp('start', { op: 'start', manifest: this.assets.manifest, tools: tools.tools, packs });
    return compiler;
  }

  private async compile(
    files: Files,
    lab: string,
    raft: string,
    listener: BuildListener,
    throwIfUnwanted: () => void,
  ): Promise<Uint8Array> {
    throwIfUnwanted();
    listener.onPhase('download');
    const tools = await this.loadCompiler(listener.onProgress);

    listener.onPhase('check');
    const { commands } = await this.editorWorker.call('plan', files, lab, raft);
    throwIfUnwanted();

    const compiler = await this.startCompiler(tools);
    // Rarely used Go packages are in separate archives, called packs. Download the missing packs that the last
    // command, the linker, needs.
    for (const importPath of commands.at(-1)!.imports) {
      const pack = this.assets.manifest.objects[importPath]?.file;
      if (pack && !(pack in tools.packs) && !this.extraPacks.has(pack)) {
        listener.onPhase('download');
        const bytes = await loadPack(this.assets, pack, listener.onProgress);
        this.extraPacks.set(pack, bytes);
        await compiler.setUp(pack, { op: 'pack', name: pack, bytes });
      }
    }

    listener.onPhase('compile');
    try {
      return await compiler.call<Uint8Array>({ op: 'build', commands }, (p) =>
        listener.onProgress(p.done, p.total),
      );
    } catch (e) {
      // The 'explain' call parses the compiler's output, and throws a GraderError with the errors' positions.
      if (e instanceof CompileError) await this.editorWorker.call('explain', e.output);
      throw e;
    }
  }
}

/** Hashes a module with the browser's native code, which is much faster than the grader's. That requires HTTPS. */
async function withHash(wasm: Uint8Array): Promise<Build> {
  if (!crypto.subtle) return { wasm };

  const sum = new Uint8Array(await crypto.subtle.digest('SHA-256', wasm as Uint8Array<ArrayBuffer>));
  return { wasm, hash: Array.from(sum, (b) => b.toString(16).padStart(2, '0')).join('') };
}
