// Builds the files that the coding pages download, in public/toolchain/: the grader, Go's compiler and linker, and the
// precompiled standard library. Each file gets a Brotli copy (.br) and an entry in sizes.json. Files that are up to
// date are reused. Go must be installed.
//
// The environment variable QUALITY sets the Brotli level. The default is 5, and 1 is enough for tests. Use 11 for a
// release, which takes about two minutes.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { brotliCompress, constants } from 'node:zlib';

const root = fileURLToPath(new URL('../..', import.meta.url));
const out = `${root}site/public/toolchain/`;
const quality = Number(process.env.QUALITY ?? 5);
mkdirSync(out, { recursive: true });

const go = (args, env = {}) =>
  execFileSync('go', args, {
    cwd: root,
    env: { ...process.env, GOTOOLCHAIN: 'local', ...env },
    stdio: ['ignore', 'inherit', 'inherit'],
  });
go(['run', './wasm/toolchain', '-o', `${out}go`]);

// The code that analyzes and prints a failure runs once for each report, so it is compiled without inlining. That saves
// 400 kB of the download. Package timeline sees every event of a run, and keeps the default: the last match wins.
const inlining = [
  'grader/explain/...=-l',
  'grader/report=-l',
  'internal/roles=-l',
  'internal/shards=-l',
  'internal/wording=-l',
  'grader/explain/internal/timeline=',
].map((flags) => `-gcflags=github.com/raftlab/raftlab/${flags}`);
go(['build', '-trimpath', '-ldflags=-s -w', ...inlining, '-o', `${out}grader.wasm`, './wasm/grader'], {
  GOOS: 'js',
  GOARCH: 'wasm',
});

const files = readdirSync(out, { recursive: true })
  .map((f) => f.replaceAll('\\', '/'))
  .filter((f) => /\.(wasm|pack|json)$/.test(f) && f !== 'sizes.json')
  .sort();

// Remove the compressed copies of files that no longer exist.
for (const f of readdirSync(out, { recursive: true })) {
  if (f.endsWith('.br') && !existsSync(out + f.slice(0, -3))) rmSync(out + f);
}

const sizes = {};
const old = existsSync(`${out}sizes.json`) ? JSON.parse(readFileSync(`${out}sizes.json`, 'utf8')) : {};
await Promise.all(
  files.map(async (f) => {
    const raw = readFileSync(out + f);
    const hash = createHash('sha256').update(raw).digest('hex');
    const previous = old.files?.[f];
    // Reuse the compressed copy if the file is unchanged and the copy has at least the requested quality.
    const reusable = previous?.hash === hash && previous.quality >= quality && existsSync(`${out}${f}.br`);
    if (!reusable) {
      writeFileSync(
        `${out}${f}.br`,
        await promisify(brotliCompress)(raw, {
          params: {
            [constants.BROTLI_PARAM_QUALITY]: quality,
            [constants.BROTLI_PARAM_LGWIN]: quality > 9 ? 24 : 22,
            [constants.BROTLI_PARAM_SIZE_HINT]: raw.length,
          },
        }),
      );
    }
    sizes[f] = {
      bytes: raw.length,
      packed: statSync(`${out}${f}.br`).size,
      quality: reusable ? previous.quality : quality,
      hash,
    };
  }),
);

writeFileSync(
  `${out}sizes.json`,
  JSON.stringify({
    quality: Math.min(...files.map((f) => sizes[f].quality)),
    // The order is fixed, because the hash of this file becomes part of its URL.
    files: Object.fromEntries(files.map((f) => [f, sizes[f]])),
  }),
);

let total = 0;
for (const f of files) {
  // The archive named "more" contains rarely imported Go packages. Browsers download it only on demand, so leave it
  // out of the total.
  total += f.includes('more') ? 0 : sizes[f].packed;
  if (process.argv.includes('--size'))
    console.log(`${f}: ${sizes[f].bytes} bytes, brotli ${sizes[f].packed}`);
}
console.log(
  `toolchain: ${(total / 1e6).toFixed(1)} MB with brotli ${quality}, without what is fetched on demand`,
);
