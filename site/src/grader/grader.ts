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
interface Ready {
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
      .then(() => library && this.raw('library', JSON.stringify(library.manifest), library.export));
    this.ready.catch(() => undefined); // told by the next call
  }

  /** Calls a function of the grader whatever it answers. */
  private raw(name: string, ...args: unknown[]): Promise<unknown> {
    return this.client.call({ op: 'call', name, args });
  }

  /** Calls a function that answers text. */
  async callJson<T>(name: string, ...args: unknown[]): Promise<T> {
    await this.ready;
    return parsed<T>(await this.raw(name, ...args));
  }

  /** Calls a function that answers an object, or text if it fails. */
  async callObject<T>(name: string, ...args: unknown[]): Promise<T> {
    await this.ready;
    const v = await this.raw(name, ...args);
    return typeof v === 'string' ? parsed<T>(v) : (v as T);
  }

  async open(
    order: GradingOptions,
    wasm: Uint8Array,
    compiled?: { hash: string; module: WebAssembly.Module },
  ): Promise<Ready & { compiled: WebAssembly.Module }> {
    this.options = order;
    await this.ready;
    const a = await this.client.call<{ opened: string; compiled: WebAssembly.Module }>({
      op: 'open',
      order: JSON.stringify(order),
      wasm,
      compiled,
    });
    return { ...parsed<Ready>(a.opened), compiled: a.compiled };
  }

  /** Runs a random scenario; one that fails is shrunk, which takes many runs. */
  async hunt(
    scenario: number,
    shrinking: (runs: number) => void,
  ): Promise<{ virtual: number; found?: Counterexample }> {
    return parsed(await this.client.call({ op: 'hunt', scenario }, (p) => shrinking(p.done)));
  }
}

function parsed<T>(text: unknown): T {
  const v = JSON.parse(String(text)) as T | ErrorResponse;
  if (v && typeof v === 'object' && 'error' in v) throw new GraderError(v);
  return v as T;
}

let reader: Promise<GraderWorker> | undefined;

/**
 * What a run's messages, disks and commands hold, where there is no WorkerPool: the
 * grader is fetched for it, once.
 */
export async function decodePayloads(trace: Uint8Array, progress: ProgressCallback): Promise<Decoded> {
  reader ??= loadGrader(progress)
    .then((g) => new GraderWorker(g))
    .catch((e: unknown) => {
      reader = undefined; // another try may do better
      throw e;
    });
  return (await reader).callJson<Decoded>('decoded', trace);
}
