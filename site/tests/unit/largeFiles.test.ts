// Tests how the build fits the website into a host's limit for the size of a file.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { checkFileSizes, readIndex, splitLargeFiles } from '../../scripts/large-files.ts';
import { zipPacks } from '../../scripts/zip-packs.mjs';

const LIMIT = 1000;

for (const [bytes, partCount] of [
  [LIMIT, 1],
  [LIMIT + 1, 2],
  [3 * LIMIT, 3],
] as const) {
  test(`a grader of ${bytes} bytes is published in ${partCount} parts`, (t) => {
    const dist = mkdtempSync(`${tmpdir()}/raftlab-`);
    t.after(() => rmSync(dist, { recursive: true }));
    const grader = Buffer.alloc(bytes, 'raftlab');
    const files = { 'grader.wasm': { bytes, parts: [{ path: 'toolchain/0/grader.wasm', bytes }] } };
    mkdirSync(`${dist}/toolchain/0`, { recursive: true });
    writeFileSync(`${dist}/toolchain/0/grader.wasm`, grader);
    writeFileSync(`${dist}/toolchain/0/sizes.json`, JSON.stringify({ files }));

    splitLargeFiles(dist, LIMIT);
    zipPacks(dist);
    checkFileSizes(dist, LIMIT);
    const parts = readIndex(dist).files['grader.wasm']!.parts!.map(({ path }) =>
      readFileSync(`${dist}/${path}`),
    );
    assert.equal(parts.length, partCount);
    assert.deepEqual(Buffer.concat(partCount > 1 ? parts.map((part) => gunzipSync(part)) : parts), grader);

    writeFileSync(`${dist}/preview.jpg`, Buffer.alloc(LIMIT + 1));
    assert.throws(() => checkFileSizes(dist, LIMIT), /preview\.jpg has 1001 bytes/);
  });
}
