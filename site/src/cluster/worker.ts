// The web worker that runs the cluster simulator (wasm/cluster). Its client is ClusterWorker in api.ts.

// Go's loader defines the global class Go.
import '../../public/wasm/wasm_exec.js';
import type { ClusterFunctions } from '../base/go.d.ts';
import type { WorkerMessage, WorkerRequest, WorkerResponse } from './api.ts';

/** The class Go that Go's loader, wasm_exec.js, defines. */
export type GoLoader = new () => {
  importObject: WebAssembly.Imports;
  run(i: WebAssembly.Instance): Promise<void>;
};
declare const Go: GoLoader;

declare const fs: { writeSync(fd: number, bytes: Uint8Array): number };
/** The output of the Go program. It prints only when it dies from a panic or a fatal error. */
let output = '';

/** Redirects the program's output, which Go's loader passes to its global object `fs`. */
function keepOutput(): void {
  output = '';
  fs.writeSync = (_, bytes) => {
    output += new TextDecoder().decode(bytes);
    return bytes.length;
  };
}

async function load(): Promise<ClusterFunctions> {
  keepOutput();
  const go = new Go();
  const instance = await WebAssembly.instantiate(simulator, go.importObject);

  // The Go program passes its API to the global function raftlabReady once it is running.
  return new Promise((ready) => {
    (self as unknown as { raftlabReady: (e: ClusterFunctions) => void }).raftlabReady = ready;
    void go.run(instance);
  });
}

let simulator: WebAssembly.Module;

/** An instance of the Go program, which has one cluster at a time. */
interface Instance {
  engine: Promise<ClusterFunctions>;
  /** The cluster's current virtual time in nanoseconds. */
  now: number;
  /** Whether a call has thrown an exception. The program may then be unusable, for example if it failed to load. */
  hasThrown?: boolean;
}

/** The instances of the open clusters, by the cluster's ID. */
const instances = new Map<number, Instance>();
/** The instances of closed clusters. A Go program can't be stopped from outside, so later clusters reuse them. */
const unused: Instance[] = [];

function instanceFor(cluster: number): Instance {
  const instance = instances.get(cluster) ?? unused.pop() ?? { engine: load(), now: 0 };
  instances.set(cluster, instance);
  return instance;
}

function close(cluster: number): void {
  const instance = instances.get(cluster);
  if (instance && !instance.hasThrown) unused.push(instance);
  instances.delete(cluster);
}

function handleRequest(
  instance: Instance,
  cluster: ClusterFunctions,
  request: WorkerRequest,
): WorkerResponse {
  const response: WorkerResponse = { now: instance.now };
  const setTimeOrError = (r: number | { error: string }) => {
    if (typeof r === 'object') response.error = r.error;
    else instance.now = r;
  };

  switch (request.op) {
    case 'create':
      setTimeOrError(cluster.create(request.script));
      break;
    case 'rewind':
      setTimeOrError(cluster.rewind(request.t, request.actions));
      break;
    case 'advance':
      setTimeOrError(cluster.advance(request.t, request.budget));
      break;

    case 'act': {
      const r = cluster.act(request.action);
      if (typeof r === 'object') return { ...response, ...r };
      response.text = r;
      break;
    }
    case 'hash':
      response.text = cluster.hash();
      response.script = cluster.script();
      return response;
    case 'election':
      response.ms = cluster.election(request.seed, request.min, request.max, request.limit);
      return response;
  }

  response.now = instance.now;
  if (response.error === undefined) {
    response.records = cluster.take();
    const f = cluster.flights();
    response.flights = new Float64Array(f.buffer, f.byteOffset, f.length / 8);
  }
  return response;
}

self.onmessage = async (m: MessageEvent<WorkerMessage | WebAssembly.Module>) => {
  if (!('id' in m.data)) {
    simulator = m.data;
    return;
  }

  const { id, cluster, call } = m.data;
  if (!call) return close(cluster);

  const instance = instanceFor(cluster);
  let response: WorkerResponse;
  try {
    response = handleRequest(instance, await instance.engine, call);
  } catch (e) {
    instance.hasThrown = true;
    response = { error: e instanceof Error ? e.message : String(e), now: instance.now };
  }

  if (output !== '') {
    console.warn(output); // includes the stack trace
    response = { error: output.split('\n')[0]!, panicked: true, now: 0 };
    instance.engine = load();
  }

  const transfer: Transferable[] = [];
  if (response.records) transfer.push(response.records.buffer);
  if (response.flights) transfer.push(response.flights.buffer);
  self.postMessage({ id, answer: response }, { transfer });
};

// load.ts responds to this message with the compiled simulator.
self.postMessage({});
