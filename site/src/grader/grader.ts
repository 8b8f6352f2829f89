// This folder runs the grader in the browser. The grader is the same Go code as in the `grade` command, compiled to
// WebAssembly from wasm/grader. It checks the learner's files, plans their build, and runs the tests.
//
// - grader.ts (this file) is the main thread's client for the web worker in grader-worker.ts.
// - workerClient.ts matches a web worker's responses to the requests.
// - api.ts declares the types of the calls, and json.ts keeps JSON as text where parsing would change it.
// - load.ts downloads the grader and the Go toolchain, and storedFiles.ts keeps them for later visits.
//
// WorkerPool (workbench/workerPool.ts) spreads a grading over several of these web workers.

import {
  type Decoded,
  encodeArguments,
  type GraderArguments,
  type GraderResults,
  type GradingOptions,
  type HuntResult,
  type Json,
  type OpenedProgram,
  parseResponse,
} from './api.ts';
import { toJson } from './json.ts';
import { type EditorAssets, loadGrader, type ProgressCallback } from './load.ts';
import { WorkerClient } from './workerClient.ts';

/** The functions that give the grader data for later calls. */
type SetupFunction = 'library' | 'docs';
/** The functions that GraderWorker.call accepts. The others need a special request. */
export type PlainFunction = Exclude<keyof GraderArguments, SetupFunction | 'open' | 'hunt'>;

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
    if (library) this.provide('library', library.manifest, library.export);
  }

  /** Gives the grader data that it keeps for later calls. If the grader can't start, those calls report it. */
  provide<Name extends SetupFunction>(name: Name, ...args: GraderArguments[Name]): void {
    this.client.setUp(name, { op: 'call', name, args: encodeArguments(args) }).catch(() => undefined);
  }

  /** Calls a function of the grader. Throws a GraderError if it fails. */
  async call<Name extends PlainFunction>(
    name: Name,
    ...args: GraderArguments[Name]
  ): Promise<GraderResults[Name]> {
    return parseResponse<GraderResults[Name]>(
      await this.client.call({ op: 'call', name, args: encodeArguments(args) }),
    );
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
    const response = await this.client.setUp<{ opened: Json<OpenedProgram>; compiled: WebAssembly.Module }>(
      'open',
      {
        op: 'open',
        order: toJson(options),
        wasm,
        compiled,
      },
    );
    return { ...parseResponse<OpenedProgram>(response.opened), compiled: response.compiled };
  }

  /**
   * Runs the random scenario with the given number. If the scenario fails, the grader shrinks it to a smaller failing
   * scenario. Shrinking takes many runs, and `onShrinkProgress` receives the number of runs so far.
   */
  async hunt(scenario: number, onShrinkProgress: (runs: number) => void): Promise<HuntResult> {
    return parseResponse<HuntResult>(
      await this.client.call({ op: 'hunt', scenario }, (p) => onShrinkProgress(p.done)),
    );
  }
}

let decoderWorker: GraderWorker | undefined;

/**
 * Decodes the messages, persisted state and commands in a trace. The page that shows shared runs uses this function,
 * because no grader is running on that page. The first call downloads the grader and starts a web worker.
 */
export async function decodePayloads(trace: Uint8Array, progress: ProgressCallback): Promise<Decoded> {
  await loadGrader(progress);
  decoderWorker ??= new GraderWorker();
  return decoderWorker.call('decoded', trace);
}
