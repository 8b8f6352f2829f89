// Checks the download size of cluster.wasm, the simulator of the lessons and the playground.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { brotliCompressSync, constants } from 'node:zlib';
import { root } from '../unit/engine.ts';

test('cluster.wasm has at most 820,000 bytes in brotli', () => {
  const wasm = readFileSync(`${root}site/public/wasm/cluster.wasm`);
  const packed = brotliCompressSync(wasm, {
    params: { [constants.BROTLI_PARAM_QUALITY]: 11, [constants.BROTLI_PARAM_LGWIN]: 24 },
  });
  assert.ok(packed.length <= 820_000, `${packed.length} bytes`);
});
