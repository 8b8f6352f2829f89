// Packages the website and its Cloudflare Worker (wasm/edge), which stores the runs behind short links.
//
//   node scripts/edge.mjs build   writes both to bin/edge/
//   node scripts/edge.mjs dev     serves bin/edge/ locally in workerd, Cloudflare's runtime
//
// Tests import `startEdge`.
import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { checkFileSizes, splitLargeFiles } from './large-files.ts';
import { zipPacks } from './zip-packs.mjs';

const root = fileURLToPath(new URL('../../', import.meta.url));
export const dist = join(root, 'site/dist');
export const outDir = join(root, 'bin/edge');
/** Cloudflare's limit for a static file. */
const MAX_FILE_BYTES = 25 << 20;

const go = (args, env = {}) =>
  execFileSync('go', args, {
    cwd: root,
    env: { ...process.env, GOTOOLCHAIN: 'local', ...env },
    stdio: ['ignore', 'inherit', 'inherit'],
  });

/** Builds the Go package `pkg` as a Cloudflare Worker in `folder`. `entry` is an optional JavaScript entry point. */
export function buildWorker(folder, pkg, entry) {
  // The generator of the JavaScript glue code must run first, because it empties the folder.
  go(['run', 'github.com/syumai/workers/cmd/workers-assets-gen', '-mode=go', '-o', folder]);
  go(['build', '-trimpath', '-ldflags=-s -w', '-o', join(folder, 'app.wasm'), pkg], {
    GOOS: 'js',
    GOARCH: 'wasm',
  });
  if (entry) cpSync(join(root, entry), join(folder, 'entry.mjs'));
}

/**
 * Hard-links the built website into the folder `to`, with these changes for Cloudflare:
 * - The .br copies are left out, because Cloudflare compresses responses itself.
 * - The toolchain's .pack files get .gz copies, because Cloudflare does not compress that file type.
 * - Toolchain files above MAX_FILE_BYTES are split into parts. Any other file above that limit fails the build.
 * - share.json gets the URL of the Worker's API, which enables short links.
 */
function assembleSite(to) {
  if (!existsSync(join(dist, 'index.html'))) throw new Error('site/dist is missing: run `make site` first');
  rmSync(to, { recursive: true, force: true });

  for (const f of readdirSync(dist, { recursive: true, withFileTypes: true })) {
    const path = join(f.parentPath, f.name).slice(dist.length + 1);
    if (!f.isFile() || path.endsWith('.br')) continue;
    mkdirSync(dirname(join(to, path)), { recursive: true });
    linkSync(join(dist, path), join(to, path));
  }

  splitLargeFiles(to, MAX_FILE_BYTES);
  zipPacks(to);
  // Writing in place would also change the hard-linked original in site/dist.
  rmSync(join(to, 'share.json'));
  writeFileSync(join(to, 'share.json'), '{"runs": "/api/runs"}\n');
  checkFileSizes(to, MAX_FILE_BYTES);
}

export function build() {
  mkdirSync(outDir, { recursive: true });
  buildWorker(join(outDir, 'worker'), './wasm/edge', 'wasm/edge/entry.mjs');
  assembleSite(join(outDir, 'site'));
}

/** Returns the modules of the Worker in `folder`, as a manifest for Miniflare. */
export function readManifest(folder = join(outDir, 'worker'), mainModule = 'entry.mjs') {
  const files = readdirSync(folder).filter((f) => /\.(mjs|js|wasm)$/.test(f));
  const read = (f) =>
    f.endsWith('.wasm')
      ? { type: 'wasm', contents: readFileSync(join(folder, f)) }
      : { type: 'esm', contents: readFileSync(join(folder, f), 'utf8') };
  return { mainModule, modules: Object.fromEntries(files.map((f) => [f, read(f)])) };
}

/** Reads the deployed Worker's settings from wasm/edge/wrangler.toml, so that the local Worker can use them too. */
function readWranglerSettings() {
  const text = readFileSync(join(root, 'wasm/edge/wrangler.toml'), 'utf8');
  const limits = [
    ...text.matchAll(/name = "(\w+)"\nnamespace_id = "(\d+)"\nsimple = \{ limit = (\d+), period = (\d+) \}/g),
  ];
  return {
    compatibilityDate: /compatibility_date = "([\d-]+)"/.exec(text)[1],
    notFound: /not_found_handling = "([\w-]+)"/.exec(text)[1],
    html: /html_handling = "([\w-]+)"/.exec(text)[1],
    workerRoutes: JSON.parse(/run_worker_first = (\[.*\])/.exec(text)[1]),
    days: Number(/LIFETIME_DAYS = (\d+)/.exec(text)[1]),
    limits: Object.fromEntries(
      limits.map(([, name, id, limit, period]) => [
        name,
        { namespace_id: id, simple: { limit: Number(limit), period: Number(period) } },
      ]),
    ),
  };
}

/**
 * Serves a Worker in workerd. It listens on loopback only and contacts no external service.
 * - `config` describes the Worker, in Miniflare's format.
 * - `persist` is a folder in which to keep the stored data. Without it, the data is discarded.
 * - `onLog` receives each message that workerd or the Worker logs.
 */
export async function startWorker(config, { port = 0, persist = '', onLog = console.error } = {}) {
  const { Miniflare, Log, LogLevel } = await import('miniflare');
  const { compatibilityDate } = readWranglerSettings();
  const mf = new Miniflare({
    host: '127.0.0.1',
    port,
    cf: false,
    telemetry: { enabled: false },
    log: new Log(LogLevel.ERROR),
    handleStructuredLogs: ({ message }) => onLog(message),
    resourcePersistencePath: persist || undefined,
    workers: [{ config: { name: 'worker', compatibilityDate, ...config } }],
  });
  return { url: (await mf.ready).href, mf, close: () => mf.dispose() };
}

/**
 * Serves our Worker and the website. Besides the options of `startWorker`, it has these:
 * - `limits` overrides rate limits of wrangler.toml, by name.
 * - `manifest` replaces the Worker's modules.
 */
export async function startEdge({
  limits = {},
  manifest = readManifest(),
  port = 0,
  persist = '',
  onLog = console.error,
} = {}) {
  const s = readWranglerSettings();
  const rateLimits = Object.entries({ ...s.limits, ...limits }).map(([name, limit]) => [
    name,
    { type: 'rate-limit', namespace: limit.namespace_id, simple: limit.simple },
  ]);
  const config = {
    manifest,
    env: {
      ASSETS: { type: 'assets' },
      LIFETIME_DAYS: { type: 'json', value: s.days },
      RUNS: { type: 'kv', id: 'RUNS' },
      ...Object.fromEntries(rateLimits),
    },
    assets: {
      directory: join(outDir, 'site'),
      hasUserWorker: true,
      runWorkerFirst: s.workerRoutes,
      htmlHandling: s.html,
      notFoundHandling: s.notFound,
    },
  };
  return { ...(await startWorker(config, { port, persist, onLog })), days: s.days, limits: s.limits };
}

if (process.argv[1] && import.meta.filename === resolve(process.argv[1])) {
  const [, , command] = process.argv;
  if (command === 'build') {
    build();
    console.log('edge: the Worker is in bin/edge/worker, and the website in bin/edge/site');
  } else if (command === 'dev') {
    const s = await startEdge({ port: Number(process.env.PORT ?? 8787), persist: join(outDir, 'state') });
    console.log(`raftlab is at ${s.url} in workerd; shared runs stay in bin/edge/state (Ctrl+C ends it)`);
    for (const signal of ['SIGINT', 'SIGTERM'])
      process.on(signal, () => void s.close().then(() => process.exit(0)));
  } else {
    throw new Error('usage: node scripts/edge.mjs build|dev');
  }
}
