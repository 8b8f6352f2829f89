// Compares the latency of the Cloudflare Worker's routes with the latency of a hello-world Worker in Go. Run it with
// `npm run bench:edge`, after `make edge`.
//
// Each round requests every route once. Times are compared only within a round, so that other load on the machine
// affects both Workers equally.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildWorker, readManifest, startEdge, startWorker } from '../../scripts/edge.mjs';
import { buildTools } from '../tools.ts';
import { sampleRun, send } from './worker.ts';

const ROUNDS = Number(process.env['ROUNDS'] ?? 200);
const MAX_SLOWDOWN = 2;

await buildTools(); // sampleRun needs bin/replay

const folder = join(mkdtempSync(`${tmpdir()}/raftlab-hello-`), 'worker');
buildWorker(folder, './wasm/edge/testdata/hello');
const hello = await startWorker({ manifest: readManifest(folder, 'worker.mjs') });

const highLimit = { simple: { limit: 1_000_000, period: 60 as const } };
const edge = await startEdge({
  limits: { WRITES: { namespace_id: '1', ...highLimit }, READS: { namespace_id: '2', ...highLimit } },
});

const run = sampleRun().run;
const { id, link } = (await (await send(edge.url, run)).json()) as { id: string; link: string };
const routes: Record<string, () => Promise<Response>> = {
  'hello world': () => fetch(hello.url),
  'GET /s/ID': () => fetch(edge.url.slice(0, -1) + link, { redirect: 'manual' }),
  'GET /api/runs/ID': () => fetch(`${edge.url}api/runs/${id}`),
  'POST /api/runs': () => send(edge.url, run),
  'a file': () => fetch(`${edge.url}share.json`),
};

const times = new Map(Object.keys(routes).map((r) => [r, [] as number[]]));
// The first 20 rounds are a warm-up.
for (let i = 0; i < ROUNDS + 20; i++) {
  for (const [name, ask] of Object.entries(routes)) {
    const t = performance.now();
    const r = await ask();
    await r.arrayBuffer();
    if (r.status >= 400) throw new Error(`${name}: ${r.status}`);
    if (i >= 20) times.get(name)!.push(performance.now() - t);
  }
}

const p50 = (list: number[]): number => list.sort((a, b) => a - b)[list.length >> 1]!;
const base = times.get('hello world')!;
let worst = 0;
for (const [name, list] of times) {
  const ratio = p50(list.map((t, i) => t / base[i]!));
  if (name !== 'a file') worst = Math.max(worst, ratio);
  console.log(
    `  ${name.padEnd(18)} p50 ${p50([...list])
      .toFixed(1)
      .padStart(6)} ms, ${ratio.toFixed(2)} times hello world in pairs (p50)`,
  );
}

console.log(`slowest dynamic route: ${worst.toFixed(2)} times hello world, at most ${MAX_SLOWDOWN}`);

await edge.close();
await hello.close();
rmSync(join(folder, '..'), { recursive: true });
process.exit(worst <= MAX_SLOWDOWN ? 0 : 1);
