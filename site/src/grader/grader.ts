// This folder runs the grader in the browser. The grader is the same Go code as in the `grade` command, compiled to
// WebAssembly from wasm/grader. It checks the learner's files, plans their build, and runs the tests.
//
// - grader.ts (this file) is the main thread's client for the web worker in grader-worker.ts.
// - workerClient.ts matches a web worker's responses to the requests.
// - api.ts declares the types of the messages.
// - load.ts downloads the grader and the Go toolchain, and storedFiles.ts keeps them for later visits.
//
// WorkerPool (workbench/workerPool.ts) spreads a grading over several of these web workers.

import type { Decoded } from '../player/decodedRun.ts';
import {
  type Counterexample,
  type ErrorResponse,
  GraderError,
  type GradingOptions,
  type Run,
} from './api.ts';
import { type EditorAssets, loadGrader, type ProgressCallback } from './load.ts';
import { WorkerClient } from './workerClient.ts';

/** The grader's response after it loads a learner's program. */
interface OpenedProgram {
  /** The hash of the program's WebAssembly module. */
  module: string;
  runs: Run[];
}

function startWorker(): Worker {
  const worker = new Worker(new URL('./grader-worker.ts', import.meta.url), {
    type: 'module',
    name: 'grader',
  });
  loadGrader().then(
    (module) => worker.postMessage({ op: 'start', module }),
    (error: unknown) => worker.dispatchEvent(new ErrorEvent('error', { error })),
  );
  return worker;
}

/** A GraderWorker owns one web worker that runs the grader. */
export class GraderWorker {
  readonly client: WorkerClient;
  /** The options of the last call of `open`. */
  options: GradingOptions | undefined;

  /**
   * Starts the web worker. `library` describes Go's standard library, and is needed to check code and plan builds.
   */
  constructor(library?: Pick<EditorAssets, 'manifest' | 'export'>) {
    this.client = new WorkerClient('grader-worker.js', startWorker);
    if (library) this.provide('library', JSON.stringify(library.manifest), library.export);
  }

  /** Gives the grader data that it keeps for later calls. If the grader can't start, those calls report it. */
  provide(name: 'library' | 'docs', ...args: unknown[]): void {
    this.client.setUp(name, { op: 'call', name, args }).catch(() => undefined);
  }

  /** Calls a function of the grader, and returns its result without parsing it or checking for an error. */
  private callRaw(name: string, ...args: unknown[]): Promise<unknown> {
    return this.client.call({ op: 'call', name, args });
  }

  /** Calls a function of the grader that returns JSON, and parses the result. Throws a GraderError on failure. */
  async callJson<T>(name: string, ...args: unknown[]): Promise<T> {
    return parseResponse<T>(await this.callRaw(name, ...args));
  }

  /** Calls a function of the grader that returns a JavaScript object. Throws a GraderError on failure. */
  async callObject<T>(name: string, ...args: unknown[]): Promise<T> {
    const v = await this.callRaw(name, ...args);
    return typeof v === 'string' ? parseResponse<T>(v) : (v as T);
  }

  /**
   * Loads a learner's program and lists its test runs. If another web worker already compiled `wasm` to machine code,
   * pass that module as `compiled` to avoid compiling it again.
   */
  async open(
    options: GradingOptions,
    wasm: Uint8Array,
    compiled?: { hash: string; module: WebAssembly.Module },
  ): Promise<OpenedProgram & { compiled: WebAssembly.Module }> {
    this.options = options;
    const response = await this.client.setUp<{ opened: string; compiled: WebAssembly.Module }>('open', {
      op: 'open',
      order: JSON.stringify(options),
      wasm,
      compiled,
    });
    return { ...parseResponse<OpenedProgram>(response.opened), compiled: response.compiled };
  }

  /**
   * Runs the random scenario with the given number. If the scenario fails, the grader shrinks it to a smaller failing
   * scenario. Shrinking takes many runs, and `onShrinkProgress` receives the number of runs so far.
   */
  async hunt(
    scenario: number,
    onShrinkProgress: (runs: number) => void,
  ): Promise<{ virtual: number; found?: Counterexample }> {
    return parseResponse(await this.client.call({ op: 'hunt', scenario }, (p) => onShrinkProgress(p.done)));
  }
}

/** Parses a JSON response of the grader, and throws a GraderError if it is an ErrorResponse. */
function parseResponse<T>(text: unknown): T {
  const v = JSON.parse(String(text)) as T | ErrorResponse;
  if (v && typeof v === 'object' && 'error' in v) throw new GraderError(v);
  return v as T;
}

let decoderWorker: GraderWorker | undefined;

/**
 * Decodes the messages, persisted state and commands in a trace. The page that shows shared runs uses this function,
 * because no grader is running on that page. The first call downloads the grader and starts a web worker.
 */
export async function decodePayloads(trace: Uint8Array, progress: ProgressCallback): Promise<Decoded> {
  await loadGrader(progress);
  decoderWorker ??= new GraderWorker();
  return decoderWorker.callJson<Decoded>('decoded', trace);
}
