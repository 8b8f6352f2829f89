// Publishes the simulator and the Go toolchain, which are built into public/ without Vite.
//
// Each file moves into a folder that is named after the hash of its contents, such as toolchain/1f0c…/compile.wasm, and
// the scripts contain the hash of the index that lists these paths. So a page can't get a file of another release, and
// visitors keep the files that a new release leaves unchanged.
import { createHash } from 'node:crypto';
import {
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import type { AstroIntegration } from 'astro';
import type { ToolchainIndex } from '../src/grader/load.ts';

const SIMULATOR = 'wasm/cluster.wasm';
const INDEX = 'toolchain/sizes.json';

/** Returns the path at which a file of the folder `root` is published. */
function hashedPath(root: string, path: string): string {
  const hash = createHash('sha256')
    .update(readFileSync(join(root, path)))
    .digest('hex');
  return `${path.split('/')[0]}/${hash.slice(0, 16)}/${basename(path)}`;
}

/** Moves a file and its Brotli copy to the hashed path, and returns that path. */
function publish(dist: string, path: string): string {
  const hashed = hashedPath(dist, path);
  mkdirSync(join(dist, dirname(hashed)), { recursive: true });
  for (const suffix of ['', '.br'])
    if (existsSync(join(dist, path + suffix)))
      renameSync(join(dist, path + suffix), join(dist, hashed + suffix));
  return hashed;
}

/** Returns the path of a file in a built website, such as "wasm/1f0c…/cluster.wasm" for "cluster.wasm". */
export function publishedPath(dist: string, name: string): string {
  const [path] = globSync(`{wasm,toolchain}/*/${name}`, { cwd: dist });
  if (!path) throw new Error(`${dist} has no ${name}: run \`make site\``);
  return path;
}

export const readIndex = (dist: string): ToolchainIndex =>
  JSON.parse(readFileSync(join(dist, publishedPath(dist, 'sizes.json')), 'utf8'));

export function writeIndex(dist: string, index: ToolchainIndex): void {
  const file = join(dist, publishedPath(dist, 'sizes.json'));
  // The file may be a hard link to the index in site/dist, which must not change.
  rmSync(file);
  writeFileSync(file, JSON.stringify(index));
}

/**
 * Replaces each toolchain file above `maxBytes` with parts. Smaller files stay whole, because browsers can't cache the
 * machine code of a split WebAssembly module.
 */
export function splitLargeFiles(dist: string, maxBytes: number): void {
  const index = readIndex(dist);
  for (const file of Object.values(index.files)) {
    if (file.bytes <= maxBytes) continue;

    const path = file.parts![0]!.path.replace(/\.gz$/, '');
    const whole = readFileSync(join(dist, path));
    rmSync(join(dist, path));
    file.parts = [];
    for (let at = 0; at < whole.length; at += maxBytes) {
      const data = whole.subarray(at, at + maxBytes);
      const part = { path: `${path}-${file.parts.length}.part`, bytes: data.length };
      writeFileSync(join(dist, part.path), data);
      file.parts.push(part);
    }
  }
  writeIndex(dist, index);
}

/** Throws if any file of the website is larger than `maxBytes`. */
export function checkFileSizes(dist: string, maxBytes: number): void {
  for (const path of globSync('**', { cwd: dist })) {
    const stats = statSync(join(dist, path));
    if (stats.isFile() && stats.size > maxBytes)
      throw new Error(`${path} has ${stats.size} bytes, but the host allows only ${maxBytes} for a file`);
  }
}

export default function largeFiles(): AstroIntegration {
  return {
    name: 'raftlab-large-files',
    hooks: {
      'astro:config:setup': ({ command, config, updateConfig }) => {
        const root = fileURLToPath(config.publicDir);
        if (!existsSync(join(root, SIMULATOR)))
          throw new Error(`${SIMULATOR} is missing: run \`npm run wasm\``);

        // The development server serves public/ as it is. The lessons can also be built without the toolchain.
        const pathOf = (path: string): string =>
          command === 'build' && existsSync(join(root, path)) ? hashedPath(root, path) : path;
        const simulator = readFileSync(join(root, SIMULATOR));
        const sizes = { bytes: simulator.length, packed: gzipSync(simulator).length };
        const define = {
          TOOLCHAIN_INDEX_PATH: JSON.stringify(pathOf(INDEX)),
          SIMULATOR_FILE: JSON.stringify({ path: pathOf(SIMULATOR), ...sizes }),
        };
        updateConfig({ vite: { define } });
      },

      'astro:build:done': ({ dir }) => {
        const dist = fileURLToPath(dir);
        publish(dist, SIMULATOR);
        // Go's loader is bundled into the scripts of the web workers.
        rmSync(join(dist, 'wasm/wasm_exec.js'));
        if (!existsSync(join(dist, INDEX))) return;

        publish(dist, INDEX);
        const index = readIndex(dist);
        for (const [name, file] of Object.entries(index.files))
          file.parts = [{ path: publish(dist, `toolchain/${name}`), bytes: file.bytes }];
        writeIndex(dist, index);
      },
    },
  };
}
