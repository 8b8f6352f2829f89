// Runs the cluster simulator (wasm/cluster) in Node.js, for the website's build and for tests.
import { existsSync, readFileSync } from 'node:fs';
import { runInThisContext } from 'node:vm';
import type { ClusterFunctions } from '../base/go.d.ts';
import type { GoLoader } from './worker.ts';

/** Starts cluster.wasm from `folder`, the output folder of `npm run wasm`, and returns the module's API. */
export async function loadEngine(folder: string): Promise<ClusterFunctions> {
  const file = `${folder}/cluster.wasm`;
  if (!existsSync(file)) throw new Error(`${file} is missing: run \`npm run wasm\``);

  // Go's loader defines the global class Go. The Go program passes its API to the global function raftlabReady.
  runInThisContext(readFileSync(`${folder}/wasm_exec.js`, 'utf8'));
  const scope = globalThis as unknown as { Go: GoLoader; raftlabReady: (e: ClusterFunctions) => void };
  const go = new scope.Go();
  const { instance } = await WebAssembly.instantiate(readFileSync(file), go.importObject);

  return new Promise((ready) => {
    scope.raftlabReady = ready;
    void go.run(instance);
  });
}
