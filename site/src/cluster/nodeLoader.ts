// Runs wasm/cluster in Node.js, for the site's build and for tests.
import { existsSync, readFileSync } from 'node:fs';
import { runInThisContext } from 'node:vm';
import type { GoLoader, WasmCluster } from './worker.ts';

/** Starts the module that `npm run wasm` has put into a folder. */
export async function loadEngine(folder: string): Promise<WasmCluster> {
  const file = `${folder}/cluster.wasm`;
  if (!existsSync(file)) throw new Error(`${file} is missing: run \`npm run wasm\``);
  runInThisContext(readFileSync(`${folder}/wasm_exec.js`, 'utf8'));
  const scope = globalThis as unknown as { Go: GoLoader; raftlabReady: (e: WasmCluster) => void };
  const go = new scope.Go();
  const { instance } = await WebAssembly.instantiate(readFileSync(file), go.importObject);
  return new Promise((ready) => {
    scope.raftlabReady = ready;
    void go.run(instance);
  });
}
