// As tests/setup.ts, with a Chromium that optimizes: whole suites are graded here.
import { startSharedServers } from '../setup.ts';

export { globalTeardown } from '../setup.ts';
export const globalSetup = (): Promise<void> => startSharedServers({ quick: false });
