// The global setup of the website's tests, which the npm scripts load with --test-global-setup. It builds the Go
// programs, and starts one Chromium and one web server for all test files.
//
// The folders are:
//   - unit: tests that run in Node.js, without a browser
//   - browser: tests of the built website in Chromium
//   - edge: tests of the Cloudflare Worker, which stores the runs behind short links
//   - long: comparisons with the grade command, walks through the whole course, and other browsers
//   - released: data from earlier releases that must stay readable
//   - bench: benchmarks
import { launchChromium, SHARED_SERVERS_ENV, serveSite } from './browser/browser.ts';
import { TEST_ALL } from './cases.ts';
import { buildTools } from './tools.ts';

let close = async (): Promise<void> => {};

export async function globalSetup(): Promise<void> {
  await buildTools();
  // Optimizing WebAssembly pays off only in the additional cases, which grade whole labs.
  const [browser, server] = await Promise.all([
    launchChromium({ quick: !TEST_ALL }),
    serveSite({ quick: true }),
  ]);
  close = async () => {
    await browser.close();
    server.close();
  };

  // Each test file runs in its own process, which inherits the environment.
  process.env[SHARED_SERVERS_ENV] = JSON.stringify({ browser: browser.wsEndpoint(), site: server.url });
}

export const globalTeardown = (): Promise<void> => close();
