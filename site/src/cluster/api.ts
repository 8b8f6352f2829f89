// The page's side of the live cluster: one class per cluster, whose methods are
// answered by a Web Worker that runs wasm/cluster. Times are virtual ns.
//
// The worker's protocol is the two types Call and Answer: every call has a
// number, which its answer repeats; answers come in the order of the calls.

import { RecordDecoder, type TraceRecord } from '../player/trace.ts';

/** What can be asked of the worker. */
export type WorkerRequest =
  | { op: 'create'; script: string }
  | { op: 'rewind'; t: number; actions: number }
  | { op: 'act'; action: string }
  | { op: 'advance'; t: number; budget: number }
  | { op: 'hash' }
  | { op: 'election'; seed: number; min: number; max: number; limit: number };

/** What came of it: everything new since the last answer. */
export interface WorkerResponse {
  /** What went wrong, or undefined. */
  error?: string;
  /** The virtual time reached. */
  now: number;
  /** New records in the trace format; the first has its time from 0. */
  records?: Uint8Array;
  /** Messages under way: id, arrival, id, arrival, ... */
  flights?: Float64Array;
  /** Of act: the action with its names resolved. Of hash: the run's. */
  text?: string;
  /** Of hash: the script that leads to it. */
  script?: string;
  /** Of election: ms. */
  ms?: number;
}

/** An action that could not be done. `nobody`: a name stands for nobody now. */
export class ActionError extends Error {
  readonly isUnresolvedName: boolean;
  constructor(message: string) {
    super(message);
    this.isUnresolvedName = message === 'nobody';
  }
}

/** The page cannot run a cluster at all. */
export class NoWasmError extends Error {}

export interface ClusterUpdate {
  records: TraceRecord[];
  now: number;
  flights: Float64Array;
}

const NO_FLIGHTS = new Float64Array(0);
/** Real ms that one advance may take: less than a frame. */
const ADVANCE_BUDGET_MS = 12;

/** What runs a live cluster: Cluster for the core, which describes the methods, or a learner's program. */
export interface Engine {
  /** It goes no further. */
  readonly ended?: boolean;
  /** Records before the time `from` may be left out. */
  create(script: string, from: number): Promise<ClusterUpdate>;
  /** Its records aren't used. */
  rewind(t: number, actions: number): Promise<ClusterUpdate>;
  act(action: string): Promise<{ line: string; news: ClusterUpdate }>;
  advance(t: number, budget?: number): Promise<ClusterUpdate>;
  /** Only runs that a link can repeat have one. */
  hash?(): Promise<{ hash: string; script: string }>;
  close(): void;
}

export class ClusterWorker implements Engine {
  private readonly worker: Worker;
  private nextId = 0;
  private readonly pendingCalls = new Map<
    number,
    { done: (response: WorkerResponse) => void; fail: (e: Error) => void }
  >();

  private constructor(worker: Worker) {
    this.worker = worker;
    worker.onmessage = (e: MessageEvent<{ id: number; answer: WorkerResponse }>) => {
      const pending = this.pendingCalls.get(e.data.id);
      this.pendingCalls.delete(e.data.id);
      pending?.done(e.data.answer);
    };
    worker.onerror = (e) => {
      e.preventDefault();
      this.failAll(new NoWasmError(e.message || 'the worker could not start'));
    };
  }

  /** Starts a worker and makes in it the cluster that a script tells of. */
  static async create(script: string): Promise<{ cluster: ClusterWorker; news: ClusterUpdate }> {
    const cluster = ClusterWorker.start();
    try {
      const news = toUpdate(await cluster.call({ op: 'create', script }));
      return { cluster, news };
    } catch (e) {
      cluster.close();
      throw e;
    }
  }

  /** Starts a worker without a cluster, for elections. */
  static start(): ClusterWorker {
    if (typeof WebAssembly !== 'object' || typeof Worker !== 'function')
      throw new NoWasmError('no WebAssembly');
    return new ClusterWorker(
      new Worker(new URL('./worker.ts', import.meta.url), { type: 'module', name: 'cluster' }),
    );
  }

  /** Begins another cluster in the same worker. */
  async create(script: string): Promise<ClusterUpdate> {
    return toUpdate(await this.call({ op: 'create', script }));
  }

  /**
   * Goes back to time t by doing the first `actions` actions, of those up to t,
   * again. The news are all records of the run that leads there.
   */
  async rewind(t: number, actions: number): Promise<ClusterUpdate> {
    return toUpdate(await this.call({ op: 'rewind', t, actions }));
  }

  /** Does an action (see wasm/cluster/session/act.go) at the present moment. */
  async act(action: string): Promise<{ line: string; news: ClusterUpdate }> {
    const response = await this.call({ op: 'act', action });
    return { line: response.text ?? action, news: toUpdate(response) };
  }

  /** Runs up to time t, or as far as it gets in `budget` ms of real time. */
  async advance(t: number, budget = ADVANCE_BUDGET_MS): Promise<ClusterUpdate> {
    return toUpdate(await this.call({ op: 'advance', t, budget }));
  }

  /** The run's identity, and the script that leads to the present. */
  async hash(): Promise<{ hash: string; script: string }> {
    const response = await this.call({ op: 'hash' });
    return { hash: response.text ?? '', script: response.script ?? '' };
  }

  /** One trial of Figure 16: ms from a leader's crash to the next leader, `limit` at most. */
  async election(seed: number, min: number, max: number, limit: number): Promise<number> {
    return (await this.call({ op: 'election', seed, min, max, limit })).ms ?? 0;
  }

  /** Ends the worker. Calls under way are never answered. */
  close(): void {
    this.worker.terminate();
    this.pendingCalls.clear();
  }

  private failAll(e: Error): void {
    for (const pending of this.pendingCalls.values()) pending.fail(e);
    this.pendingCalls.clear();
  }

  private call(request: WorkerRequest): Promise<WorkerResponse> {
    const id = this.nextId++;
    return new Promise((done, fail) => {
      this.pendingCalls.set(id, {
        done: (response) =>
          response.error === undefined ? done(response) : fail(new ActionError(response.error)),
        fail,
      });
      this.worker.postMessage({ id, call: request });
    });
  }
}

function toUpdate(response: WorkerResponse): ClusterUpdate {
  const records =
    response.records && response.records.length > 0 ? new RecordDecoder().push(response.records) : [];
  return { records, now: response.now, flights: response.flights ?? NO_FLIGHTS };
}
