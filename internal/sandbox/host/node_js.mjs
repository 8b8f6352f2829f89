// This script uses Node to run a Go program that imports package host and is built for GOOS=js. It works like Go's
// go_js_wasm_exec, but also provides the engine of engine_js.mjs. Tests start it directly or with go test -exec:
//
//	node node_js.mjs GOROOT PROGRAM [ARGUMENTS]
import crypto from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { createRequire } from 'node:module';
import { engine } from './engine_js.mjs';

const require = createRequire(import.meta.url);
const [goroot, program, ...args] = process.argv.slice(2);
globalThis.require = require;
globalThis.fs = fs;
globalThis.path = path;
globalThis.crypto ??= crypto.webcrypto;
require(path.join(goroot, 'lib/wasm/wasm_exec.js'));

const go = new globalThis.Go();
go.argv = [program, ...args];
go.env = { ...process.env, TMPDIR: os.tmpdir() };
go.exit = process.exit;

const eng = engine();
const { instance } = await WebAssembly.instantiate(fs.readFileSync(program), { ...go.importObject, raftlab_engine: eng.imports });
eng.bind(instance);

process.on('exit', (code) => {
  // If Node runs out of work before the Go program exits, the program is deadlocked. Let Go print its stacks.
  if (code === 0 && !go.exited) {
    go._pendingEvent = { id: 0 };
    go._resume();
  }
});
await go.run(instance);
