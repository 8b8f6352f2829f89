// A Web Worker that compiles and links.

import { Toolchain, ToolError } from '../../../wasm/toolchain/toolchain.mjs';
import type { BuildCommand, Manifest } from '../grader/api.ts';

export type WorkerRequest =
  | {
      id: number;
      op: 'start';
      manifest: Manifest;
      tools: Record<string, WebAssembly.Module>;
      packs: Record<string, Uint8Array>;
    }
  | { id: number; op: 'pack'; name: string; bytes: Uint8Array }
  | { id: number; op: 'build'; commands: BuildCommand[] };

let toolchain: Toolchain;
const packs: Record<string, Uint8Array> = {};

self.onmessage = (e: MessageEvent<WorkerRequest>) => {
  const request = e.data;
  try {
    let answer: unknown = null;
    switch (request.op) {
      case 'start':
        Object.assign(packs, request.packs);
        toolchain = new Toolchain(
          request.manifest,
          (name) => request.tools[name]!,
          (name) => packs[name],
        );
        break;
      case 'pack':
        packs[request.name] = request.bytes;
        break;
      case 'build':
        answer = toolchain.build(request.commands, (done, total) =>
          self.postMessage({ id: request.id, progress: { done, total } }),
        );
        break;
    }
    self.postMessage({ id: request.id, answer });
  } catch (err) {
    if (err instanceof ToolError) self.postMessage({ id: request.id, output: err.output });
    else self.postMessage({ id: request.id, thrown: String(err instanceof Error ? err.message : err) });
  }
};
