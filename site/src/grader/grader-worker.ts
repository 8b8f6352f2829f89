// The web worker that runs one instance of the grader (wasm/grader). Its client is GraderWorker in grader.ts.

import { engine } from '../../../internal/sandbox/host/engine_js.mjs';
// Go's loader defines the global class Go.
import '../../public/wasm/wasm_exec.js';
import type { GraderFunctions, GradingOptions, Json } from './api.ts';
import { fromJson } from './json.ts';

/**
 * A request from the main thread. The response repeats its `id`.
 * - start: instantiates the grader. It has no response, and all other requests wait for it.
 * - open: loads a learner's program.
 * - hunt: runs a random scenario, and reports progress while it shrinks a failure.
 * - call: calls any other function of the grader.
 */
export type WorkerRequest =
  | { op: 'start'; module: WebAssembly.Module }
  | {
      id: number;
      op: 'open';
      order: Json<GradingOptions>;
      wasm: Uint8Array;
      compiled?: { hash: string; module: WebAssembly.Module };
    }
  | { id: number; op: 'hunt'; scenario: number }
  | { id: number; op: 'call'; name: keyof GraderFunctions; args: unknown[] };

declare const Go: new () => {
  importObject: WebAssembly.Imports;
  run(i: WebAssembly.Instance): Promise<void>;
};

/** Runs the learner's program on the browser's WebAssembly engine, on behalf of the grader. */
const hostEngine = engine();
let api: GraderFunctions;
let onModule: (module: WebAssembly.Module) => void;
const started = new Promise<WebAssembly.Module>((resolve) => (onModule = resolve)).then(start);

async function start(module: WebAssembly.Module): Promise<void> {
  const go = new Go();
  const instance = await WebAssembly.instantiate(module, {
    ...go.importObject,
    raftlab_engine: hostEngine.imports,
  });
  hostEngine.bind(instance);

  // The Go program passes its API to the global function raftlabReady once it is running.
  await new Promise<void>((ready) => {
    (self as unknown as { raftlabReady: (a: GraderFunctions) => void }).raftlabReady = (a) => {
      api = a;
      ready();
    };
    void go.run(instance);
  });
}

self.onmessage = async (e: MessageEvent<WorkerRequest>) => {
  const request = e.data;
  if (request.op === 'start') return onModule(request.module);

  try {
    await started;

    let answer: unknown;
    switch (request.op) {
      case 'open': {
        if (request.compiled) hostEngine.modules.set(request.compiled.hash, request.compiled.module);
        const opened = api.open(request.order, request.wasm);
        const { module: hash } = fromJson(opened); // undefined after an error

        // Evict the compiled modules of earlier programs. Keep the current program's module. Also keep the most
        // recently added module, because it may be an instrumented copy of the current program.
        for (const key of [...hostEngine.modules.keys()].slice(0, -1))
          if (key !== hash) hostEngine.modules.delete(key);
        answer = { opened, compiled: hash ? hostEngine.modules.get(hash) : undefined };
        break;
      }
      case 'hunt':
        answer = api.hunt(request.scenario, (done) =>
          self.postMessage({ id: request.id, progress: { done, total: 0 } }),
        );
        break;
      case 'call':
        answer = Reflect.apply(api[request.name], undefined, request.args);
        break;
    }
    self.postMessage({ id: request.id, answer });
  } catch (err) {
    self.postMessage({ id: request.id, thrown: String(err instanceof Error ? err.message : err) });
  }
};
