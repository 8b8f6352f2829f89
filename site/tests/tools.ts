// Builds the native programs that tests compare the website with: bin/grade, and bin/replay, which runs a cluster
// script outside the browser.
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const root = fileURLToPath(new URL('../..', import.meta.url));
export const GRADE = `${root}bin/grade`;
export const REPLAY = `${root}bin/replay`;

/** Ends a command that hangs. A test's own timeout can't, because execFileSync blocks the event loop. */
export const COMMAND_TIMEOUT_MS = 30 * 60_000;

export async function buildTools(): Promise<void> {
  await promisify(execFile)('go', ['build', '-o', 'bin/', './wasm/cluster/replay', './cmd/grade'], {
    cwd: root,
    env: { ...process.env, GOTOOLCHAIN: 'local' },
  });
}
