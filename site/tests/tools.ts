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

/** Whether only the quick tests run, as in `make test`. Only tour.test.ts may then compile a Raft server. */
export const SHORT = process.env['SHORT'] === '1';

/** Throws if only the quick tests should run. Slow helpers call this function to keep `make test` fast. */
export function refuseIfShort(): void {
  if (SHORT) throw new Error('This is too slow for make test. Give the test the option { skip: SHORT }.');
}

export async function globalSetup(): Promise<void> {
  const programs = ['./wasm/cluster/replay', ...(SHORT ? [] : ['./cmd/grade'])];
  await promisify(execFile)('go', ['build', '-o', 'bin/', ...programs], {
    cwd: root,
    env: { ...process.env, GOTOOLCHAIN: 'local' },
  });
}
