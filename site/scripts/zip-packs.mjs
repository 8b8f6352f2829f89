// Adds .gz copies of the toolchain's packs (files of precompiled Go packages), and lists them in sizes.json. Hosts
// such as Cloudflare and GitHub Pages need the copies, because they compress only file types that they know.
// src/base/fetchFile.ts decompresses them in the browser.
//
// Usage: node scripts/zip-packs.mjs dist
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { gzipSync } from 'node:zlib';

export function zipPacks(dist) {
  const folders = readdirSync(join(dist, 'toolchain'));
  const indexFile = folders.map((f) => join(dist, 'toolchain', f, 'sizes.json')).find(existsSync);
  const index = JSON.parse(readFileSync(indexFile, 'utf8'));

  for (const file of Object.values(index.files)) {
    // Such hosts don't serve the Brotli copies of the other files either, so correct all sizes.
    file.packed = 0;
    for (const part of file.parts) {
      const path = part.path.replace(/\.gz$/, '');
      const zipped = gzipSync(readFileSync(join(dist, path)));
      file.packed += zipped.length;
      if (!/\.(pack|part)$/.test(path)) continue;

      part.path = `${path}.gz`;
      writeFileSync(join(dist, part.path), zipped);
    }
  }

  // Delete the file first, because it may be a hard link to site/dist's sizes.json, which must not change.
  rmSync(indexFile);
  writeFileSync(indexFile, JSON.stringify(index));
}

if (process.argv[1] && import.meta.filename === resolve(process.argv[1])) zipPacks(process.argv[2] ?? 'dist');
