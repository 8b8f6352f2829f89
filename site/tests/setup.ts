// Starts what all test files share: one Chromium and one server of the built site.
// The npm scripts load it with --test-global-setup.
import { launchChromium, SHARED_SERVERS_ENV, serveSite } from './browser/browser.ts';
import { globalSetup as buildTools } from './tools.ts';

let close = async (): Promise<void> => {};

export const globalSetup = (): Promise<void> => startSharedServers({ quick: true });

export async function startSharedServers(how: { quick: boolean }): Promise<void> {
  const [browser, server] = await Promise.all([launchChromium(how), serveSite(how), buildTools()]);
  close = async () => {
    await browser.close();
    server.close();
  };
  // Each test file runs in its own process and inherits this.
  process.env[SHARED_SERVERS_ENV] = JSON.stringify({ browser: browser.wsEndpoint(), site: server.url });
}

export const globalTeardown = (): Promise<void> => close();
