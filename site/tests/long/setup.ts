// The global setup of the long tests. Unlike tests/setup.ts, it lets Chromium optimize WebAssembly as usual, because
// these tests grade whole labs.
import { startSharedServers } from '../setup.ts';

export { globalTeardown } from '../setup.ts';
export const globalSetup = (): Promise<void> => startSharedServers({ quick: false });
