// Adds .gz copies of the toolchain's packs (files of precompiled Go packages), and lists them in sizes.json. Hosts
// such as Cloudflare and GitHub Pages need the copies, because they compress only file types that they know.
// src/grader/load.ts decompresses them in the browser.
//
// Usage: node scripts/zip-packs.mjs dist
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { gzipSync } from 'node:zlib';

export function zipPacks(dist) {
  const folder = join(dist, 'toolchain/go');
  const sizesFile = join(dist, 'toolchain/sizes.json');
  const sizes = JSON.parse(readFileSync(sizesFile, 'utf8'));

  for (const f of readdirSync(folder)) {
    if (!/\.(pack|part)$/.test(f)) continue;
    const zipped = gzipSync(readFileSync(join(folder, f)));
    writeFileSync(join(folder, `${f}.gz`), zipped);
    Object.assign(sizes.files[`go/${f}`], { packed: zipped.length, zipped: true });
  }

  // Delete the file first, because it may be a hard link to site/dist's sizes.json, which must not change.
  rmSync(sizesFile);
  writeFileSync(sizesFile, JSON.stringify(sizes));
}

if (process.argv[1] && import.meta.filename === resolve(process.argv[1])) zipPacks(process.argv[2] ?? 'dist');
