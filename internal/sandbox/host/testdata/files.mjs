// TestJavaScriptFileEdgeCases runs this file. The expected results are those of files.go.
import assert from 'node:assert/strict';
import { Files } from '../files_js.mjs';

const ROOT = 4, FD = 5, INVAL = 28;
const memory = Buffer.alloc(16);
const files = new Files({
  settings: { PathMax: 1024 },
  burn() {},
  view: () => new DataView(memory.buffer),
  has: (at, n) => at + n <= memory.length,
  at: (at, n) => memory.subarray(at, at + n),
  put32: () => 0,
});

// Writing an empty buffer past the end of a file succeeds.
files.open.set(FD, { write: true, node: { size: 0, data: new Uint8Array(0) } });
assert.equal(files.writeAt(FD, 0, 1, 100, 8), 0);

// Renaming "99" to an empty path fails, and the name is not mistaken for an error number.
memory.write('99');
assert.equal(files.rename(ROOT, 0, 2, ROOT, 0, 0), INVAL);
