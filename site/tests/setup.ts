// The global setup of the website's tests, which the npm scripts load with --test-global-setup. It builds the Go
// programs, and starts the browsers and one web server for all test files.
//
// The folders are:
//   - unit: tests that run in Node.js, without a browser
//   - browser: tests of the built website in Chromium
//   - edge: tests of the Cloudflare Worker, which stores the runs behind short links
//   - long: comparisons with the grade command, walks through the whole course, and other browsers
//   - released: data from earlier releases that must stay readable
//   - bench: benchmarks
import {
  LESS_OPTIMIZATION,
  launchChromium,
  SHARED_SERVERS_ENV,
  type SharedServers,
  serveSite,
} from './browser/browser.ts';
import { launchWarmBrowser } from './browser/warm.ts';
import { TEST_ALL } from './cases.ts';
import { buildTools } from './tools.ts';

/** One for each test file that runs at a time (--test-concurrency in package.json). */
const WARM_BROWSERS = 2;

let close = async (): Promise<void> => {};

export async function globalSetup(): Promise<void> {
  await buildTools();
  // Optimizing WebAssembly pays off only in the additional cases, which grade whole labs.
  const flags = TEST_ALL ? [] : [LESS_OPTIMIZATION];
  const [browser, server, ...warm] = await Promise.all([
    launchChromium(flags),
    serveSite({ quick: true }),
    ...Array.from({ length: WARM_BROWSERS }, () => launchWarmBrowser(flags)),
  ]);
  close = async () => {
    await Promise.all([browser, ...warm].map((b) => b.close()));
    server.close();
  };

  // Each test file runs in its own process, which inherits the environment.
  const shared: SharedServers = {
    browser: browser.wsEndpoint(),
    site: server.url,
    warmProfiles: warm.map((b) => b.profile),
  };
  process.env[SHARED_SERVERS_ENV] = JSON.stringify(shared);
}

export const globalTeardown = (): Promise<void> => close();
