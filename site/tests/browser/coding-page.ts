// The one page that all tests of coding.test.ts use, because the compiler takes long to start.
import { after, before } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { Cli } from '../unit/studio.ts';
import { openSite, type Site } from './browser.ts';

export const cli = new Cli();
export let site: Site;
export let page: Page;
export let errors: string[];

before(async () => {
  site = await openSite({ serviceWorkers: 'block', viewport: { width: 1366, height: 768 } });
  ({ page, errors } = await site.open('code/election/'));
  await page.locator('.live .node').first().waitFor();
});
after(async () => {
  await site?.close();
  cli.close();
});

export const button = (name: string | RegExp): Locator => page.getByRole('button', { name, exact: true });
