// The page's side of a grader-worker.

import type { Decoded } from '../player/decodedRun.ts';
import {
  type Counterexample,
  type ErrorResponse,
  GraderError,
  type GradingOptions,
  type Run,
} from './api.ts';
import { type EditorAssets, type GraderModule, loadGrader, type ProgressCallback } from './load.ts';
import { WorkerClient } from './workerClient.ts';

/** What a grader says of a module that it has opened. */
interface OpenedProgram {
  /** The module's hash. */
  module: string;
  runs: Run[];
  /** Indexes of the runs, those first that fail most often. */
  order: number[];
}

/** A grader in its own worker; with a library it can check and plan. */
export class GraderWorker {
  readonly client: WorkerClient;
  /** What it was last told to open. */
  options: GradingOptions | undefined;
  private readonly ready: Promise<unknown>;
  constructor(grader: GraderModule, library?: Pick<EditorAssets, 'manifest' | 'export'>) {
    this.client = new WorkerClient(
      new Worker(new URL('./grader-worker.ts', import.meta.url), { type: 'module', name: 'grader' }),
    );
    this.ready = this.client
      .call({ op: 'start', module: grader.grader, loader: grader.loader })
      .then(() => library && this.callRaw('library', JSON.stringify(library.manifest), library.export));
    this.ready.catch(() => undefined); // told by the next call
  }

  /** Calls a function of the grader whatever it answers. */
  private callRaw(name: string, ...args: unknown[]): Promise<unknown> {
    return this.client.call({ op: 'call', name, args });
  }

  /** Calls a function that answers text. */
  async callJson<T>(name: string, ...args: unknown[]): Promise<T> {
    await this.ready;
    return parseResponse<T>(await this.callRaw(name, ...args));
  }

  /** Calls a function that answers an object, or text if it fails. */
  async callObject<T>(name: string, ...args: unknown[]): Promise<T> {
    await this.ready;
    const v = await this.callRaw(name, ...args);
    return typeof v === 'string' ? parseResponse<T>(v) : (v as T);
  }

  async open(
    options: GradingOptions,
    wasm: Uint8Array,
    compiled?: { hash: string; module: WebAssembly.Module },
  ): Promise<OpenedProgram & { compiled: WebAssembly.Module }> {
    this.options = options;
    await this.ready;
    const response = await this.client.call<{ opened: string; compiled: WebAssembly.Module }>({
      op: 'open',
      order: JSON.stringify(options),
      wasm,
      compiled,
    });
    return { ...parseResponse<OpenedProgram>(response.opened), compiled: response.compiled };
  }

  /** Runs a random scenario; one that fails is shrunk, which takes many runs. */
  async hunt(
    scenario: number,
    onShrinkProgress: (runs: number) => void,
  ): Promise<{ virtual: number; found?: Counterexample }> {
    return parseResponse(await this.client.call({ op: 'hunt', scenario }, (p) => onShrinkProgress(p.done)));
  }
}

function parseResponse<T>(text: unknown): T {
  const v = JSON.parse(String(text)) as T | ErrorResponse;
  if (v && typeof v === 'object' && 'error' in v) throw new GraderError(v);
  return v as T;
}

let decoderWorker: Promise<GraderWorker> | undefined;

/**
 * What a run's messages, disks and commands hold, where there is no WorkerPool: the
 * grader is fetched for it, once.
 */
export async function decodePayloads(trace: Uint8Array, progress: ProgressCallback): Promise<Decoded> {
  decoderWorker ??= loadGrader(progress)
    .then((g) => new GraderWorker(g))
    .catch((e: unknown) => {
      decoderWorker = undefined; // another try may do better
      throw e;
    });
  return (await decoderWorker).callJson<Decoded>('decoded', trace);
}
