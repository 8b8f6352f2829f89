// The web worker that runs Go's compiler and linker as WebAssembly. WorkerPool starts it and sends it requests.

import { Toolchain, ToolError } from '../../../wasm/toolchain/toolchain.mjs';
import type { BuildCommand, Manifest } from '../grader/api.ts';

/**
 * A request to the worker. The response carries the same `id`.
 *
 * - 'start' supplies the compiler, the linker and the common packs. A pack is an archive of precompiled Go packages.
 * - 'pack' adds a pack that was downloaded on demand.
 * - 'build' runs the build commands, and responds with the linked module.
 */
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
    // A ToolError means that the compiler or the linker rejected the code. Any other error is a failure of the worker.
    if (err instanceof ToolError) self.postMessage({ id: request.id, output: err.output });
    else self.postMessage({ id: request.id, thrown: String(err instanceof Error ? err.message : err) });
  }
};
