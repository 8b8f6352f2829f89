// This folder runs the simulated clusters of the lessons and the playground. The simulator and raftlab's own Raft
// implementation are written in Go, and compiled to WebAssembly from wasm/cluster.
//
// - api.ts (this file) is the main thread's client for the web worker in worker.ts, which runs the module.
// - load.ts downloads the module.
// - session.ts adds the history of a run, with undo and redo.
// - isolation.ts keeps together the actions that cut a server off, or reconnect it.
// - share.ts and short.ts turn a run into a link.
// - nodeLoader.ts runs the same module in Node.js.
//
// An action is a fault or request written as a line of text, such as "crash S1" (package internal/sim/action). A script
// is a cluster's configuration followed by timed actions (wasm/internal/session/script.go). A record is one event of
// the simulator. The simulation is deterministic, so a script always produces the same records. Unlike a model checker,
// the simulator follows a single execution. The simulated disks never corrupt data.
//
// Times are nanoseconds of virtual time unless a comment gives another unit.

import type { ClusterRefusal } from '../base/go.d.ts';
import { RecordDecoder, type TraceRecord } from '../player/trace.ts';
import { sendSimulator } from './load.ts';

export type { ClusterRefusal };

/** A request to the web worker. Each `op` is documented at the method of ClusterWorker that has the same name. */
export type WorkerRequest =
  | { op: 'create'; script: string }
  | { op: 'rewind'; t: number; actions: number }
  | { op: 'act'; action: string }
  | { op: 'advance'; t: number; budget: number }
  | { op: 'hash' }
  | { op: 'election'; seed: number; min: number; max: number; limit: number };

/** The web worker's response to a request. A cluster's responses arrive in the order of its requests. */
export interface WorkerResponse {
  /** The error message, or undefined if the request succeeded. */
  error?: string;
  /** For `act`, the reason for the error. */
  refusal?: ClusterRefusal;
  /** Whether the error is a panic of the Go program. */
  panicked?: boolean;
  /** The cluster's current virtual time. */
  now: number;
  /**
   * The records since the last response, in the binary trace format. The first record stores an absolute time rather
   * than a difference, so each response can be decoded by itself.
   */
  records?: Uint8Array;
  /** The messages in flight, as a flat list of pairs: message ID, arrival time. */
  flights?: Float64Array;
  /**
   * The response to `act` contains the action, with roles such as "leader" replaced by server names. The response to
   * `hash` contains the run's hash.
   */
  text?: string;
  /** For `hash`, the script that reproduces the run. */
  script?: string;
  /** For `election`, the duration of the election in virtual milliseconds. */
  ms?: number;
}

/** The cluster rejected an action or another request. The message is English, so show the user the `reason`. */
export class ActionError extends Error {
  readonly reason: ClusterRefusal;

  constructor(message: string, reason: ClusterRefusal = 'unsupported') {
    super(message);
    this.reason = reason;
  }
}

/** The Go program panicked. Its cluster is lost, so the next request must be `create`. */
export class PanicError extends Error {}

/** The browser lacks WebAssembly or web workers. */
export class NoWasmError extends Error {}

/** The cluster's progress during one call of an Engine. */
export interface ClusterUpdate {
  records: TraceRecord[];
  /** The cluster's virtual time after the call. */
  now: number;
  /** The messages in flight, as a flat list of pairs: message ID, arrival time. */
  flights: Float64Array;
}

const NO_FLIGHTS = new Float64Array(0);
/** The default limit on the wall-clock time of one `advance` call. It is shorter than an animation frame. */
const ADVANCE_BUDGET_MS = 12;

/**
 * An Engine runs the simulation behind a LiveSession. ClusterWorker runs raftlab's own servers, and ProgramEngine
 * (livecluster/engine.ts) runs the learner's program.
 */
export interface Engine {
  /** Whether the run is over, so that `advance` makes no more progress. */
  readonly ended?: boolean;
  /** Replaces the cluster with a new one and runs `script`. The update may omit records before time `from`. */
  create(script: string, from: number): Promise<ClusterUpdate>;
  /**
   * Goes back to time t. The parameter `actions` is the maximum number of actions to keep, counted from the start of
   * the run. Callers ignore the returned records.
   */
  rewind(t: number, actions: number): Promise<ClusterUpdate>;
  /** Performs an action at the current time. `line` is the action with roles replaced by server names. */
  act(action: string): Promise<{ line: string; update: ClusterUpdate }>;
  /** Runs until time t, or until `budget` milliseconds of wall-clock time have passed. */
  advance(t: number, budget?: number): Promise<ClusterUpdate>;
  /** Returns the run's hash and script. Only engines whose runs can be shared as links implement this method. */
  hash?(): Promise<{ hash: string; script: string }>;
  close(): void;
}

/** A message to the web worker. Without `call`, it closes the cluster, and gets no response. */
export interface WorkerMessage {
  /** The ID of the call, which the web worker repeats in its response. */
  id: number;
  /** The ID of the cluster. Its first call opens it. */
  cluster: number;
  call?: WorkerRequest;
}

interface PendingCall {
  cluster: number;
  done(response: WorkerResponse): void;
  fail(e: Error): void;
}

/**
 * The connection to the web worker that runs all clusters of a page. It lasts as long as the page, because another web
 * worker would request its script again, and the host no longer has that after a new release.
 */
class Connection {
  private static current: Connection | undefined;
  private readonly worker = new Worker(new URL('./worker.ts', import.meta.url), {
    type: 'module',
    name: 'cluster',
  });
  readonly ready = sendSimulator(this.worker);
  private nextId = 0;
  /** The calls that await a response, by their IDs. */
  private readonly pendingCalls = new Map<number, PendingCall>();

  /** Returns the page's connection. After a failed download, the next call tries again. */
  static get(): Connection {
    Connection.current ??= new Connection();
    return Connection.current;
  }

  private constructor() {
    this.worker.onmessage = (e: MessageEvent<{ id: number; answer: WorkerResponse }>) => {
      const pending = this.pendingCalls.get(e.data.id);
      this.pendingCalls.delete(e.data.id);
      pending?.done(e.data.answer);
    };
    this.worker.onerror = (e) => {
      e.preventDefault();
      for (const pending of this.pendingCalls.values()) pending.fail(new Error(e.message));
      this.pendingCalls.clear();
    };
    this.ready.catch(() => {
      this.worker.terminate();
      Connection.current = undefined;
    });
  }

  newId(): number {
    return this.nextId++;
  }

  call(cluster: number, call: WorkerRequest): Promise<WorkerResponse> {
    const id = this.newId();
    return new Promise((done, fail) => {
      this.pendingCalls.set(id, { cluster, done, fail });
      this.worker.postMessage({ id, cluster, call } satisfies WorkerMessage);
    });
  }

  close(cluster: number): void {
    for (const [id, pending] of this.pendingCalls)
      if (pending.cluster === cluster) this.pendingCalls.delete(id);
    this.worker.postMessage({ id: this.newId(), cluster } satisfies WorkerMessage);
  }
}

/** A ClusterWorker owns one instance of wasm/cluster in the page's web worker, with one cluster at a time. */
export class ClusterWorker implements Engine {
  private readonly connection = Connection.get();
  private readonly id = this.connection.newId();
  private closed = false;

  private constructor() {}

  /** Starts an instance and runs `script` in it. */
  static async create(script: string): Promise<{ cluster: ClusterWorker; update: ClusterUpdate }> {
    const cluster = ClusterWorker.start();
    try {
      const update = toUpdate(await cluster.call({ op: 'create', script }));
      return { cluster, update };
    } catch (e) {
      cluster.close();
      throw e;
    }
  }

  /** Starts an instance without a cluster, which is enough for calls of `election`. */
  static start(): ClusterWorker {
    if (typeof WebAssembly !== 'object' || typeof Worker !== 'function')
      throw new NoWasmError('no WebAssembly');
    return new ClusterWorker();
  }

  /** Replaces the cluster with a new one and runs `script`. */
  async create(script: string): Promise<ClusterUpdate> {
    return toUpdate(await this.call({ op: 'create', script }));
  }

  /**
   * Goes back to time t by replaying the run from the start. The parameter `actions` is the maximum number of actions
   * to replay. Actions later than t are dropped in any case. The update contains all records of the replay.
   */
  async rewind(t: number, actions: number): Promise<ClusterUpdate> {
    return toUpdate(await this.call({ op: 'rewind', t, actions }));
  }

  /** Performs an action, such as "crash S1", at the cluster's current time. */
  async act(action: string): Promise<{ line: string; update: ClusterUpdate }> {
    const response = await this.call({ op: 'act', action });
    return { line: response.text ?? action, update: toUpdate(response) };
  }

  /** Runs until time t, or until `budget` milliseconds of wall-clock time have passed. */
  async advance(t: number, budget = ADVANCE_BUDGET_MS): Promise<ClusterUpdate> {
    return toUpdate(await this.call({ op: 'advance', t, budget }));
  }

  /** Returns the hash of the run so far, and the script that reproduces the run. */
  async hash(): Promise<{ hash: string; script: string }> {
    const response = await this.call({ op: 'hash' });
    return { hash: response.text ?? '', script: response.script ?? '' };
  }

  /**
   * Runs one trial of the experiment in Figure 16 of the Raft paper, with election timeouts between `min` and `max`.
   * Returns the time from a leader's crash to the election of the next leader, capped at `limit`. All of these times
   * are in milliseconds.
   */
  async election(seed: number, min: number, max: number, limit: number): Promise<number> {
    return (await this.call({ op: 'election', seed, min, max, limit })).ms ?? 0;
  }

  /** Releases the instance. The promises of pending and later calls never settle. */
  close(): void {
    this.closed = true;
    this.connection.close(this.id);
  }

  private async call(request: WorkerRequest): Promise<WorkerResponse> {
    await this.connection.ready;
    if (this.closed) return new Promise(() => undefined);

    const response = await this.connection.call(this.id, request);
    if (response.error === undefined) return response;
    if (response.panicked) throw new PanicError(response.error);
    throw new ActionError(response.error, response.refusal);
  }
}

function toUpdate(response: WorkerResponse): ClusterUpdate {
  const records =
    response.records && response.records.length > 0 ? new RecordDecoder().push(response.records) : [];
  return { records, now: response.now, flights: response.flights ?? NO_FLIGHTS };
}
