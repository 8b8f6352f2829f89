// A Web Worker with one instance of wasm/grader. It answers calls in turn.

import { engine } from '../../../grader/internal/sandbox/host/engine_js.mjs';

interface GraderApi {
  [name: string]: (...args: unknown[]) => unknown;
}

export type WorkerRequest =
  | { id: number; op: 'start'; module: WebAssembly.Module; loader: string }
  | {
      id: number;
      op: 'open';
      order: string;
      wasm: Uint8Array;
      compiled?: { hash: string; module: WebAssembly.Module };
    }
  | { id: number; op: 'hunt'; scenario: number }
  | { id: number; op: 'call'; name: string; args: unknown[] };

declare const Go: new () => {
  importObject: WebAssembly.Imports;
  run(i: WebAssembly.Instance): Promise<void>;
};

const hostEngine = engine();
let api: GraderApi;

async function start(module: WebAssembly.Module, loader: string): Promise<void> {
  await import(/* @vite-ignore */ loader); // it defines the global Go
  const go = new Go();
  const instance = await WebAssembly.instantiate(module, {
    ...go.importObject,
    raftlab_engine: hostEngine.imports,
  });
  hostEngine.bind(instance);
  await new Promise<void>((ready) => {
    (self as unknown as { raftlabReady: (a: GraderApi) => void }).raftlabReady = (a) => {
      api = a;
      ready();
    };
    void go.run(instance);
  });
}

self.onmessage = async (e: MessageEvent<WorkerRequest>) => {
  const request = e.data;
  try {
    let answer: unknown;
    switch (request.op) {
      case 'start':
        await start(request.module, request.loader);
        answer = '{}';
        break;
      case 'open': {
        if (request.compiled) hostEngine.modules.set(request.compiled.hash, request.compiled.module);
        const opened = api['open']!(request.order, request.wasm) as string;
        const { module: hash } = JSON.parse(opened) as { module?: string };
        // Only the current module is kept, and the newest, which may be its copy with probes.
        for (const key of [...hostEngine.modules.keys()].slice(0, -1))
          if (key !== hash) hostEngine.modules.delete(key);
        answer = { opened, compiled: hash ? hostEngine.modules.get(hash) : undefined };
        break;
      }
      case 'hunt':
        answer = api['hunt']!(request.scenario, (done: number) =>
          self.postMessage({ id: request.id, progress: { done, total: 0 } }),
        );
        break;
      case 'call':
        answer = api[request.name]!(...request.args);
        break;
    }
    self.postMessage({ id: request.id, answer });
  } catch (err) {
    self.postMessage({ id: request.id, thrown: String(err instanceof Error ? err.message : err) });
  }
};
