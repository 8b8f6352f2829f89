// Adds compressed copies of the toolchain's packs for hosts that compress only types of files that they
// know, such as Cloudflare and GitHub Pages: node scripts/zip-packs.mjs dist. The page unpacks them.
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
  rmSync(sizesFile); // it may be linked to the one of another folder
  writeFileSync(sizesFile, JSON.stringify(sizes));
}

if (process.argv[1] && import.meta.filename === resolve(process.argv[1])) zipPacks(process.argv[2] ?? 'dist');
