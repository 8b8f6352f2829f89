// Importing this module registers hooks that open the election lab with empty storage before each test, so
// that no test depends on an earlier one. The hooks reassign `site` and `page`, and fail a test whose page logs an
// error.
import assert from 'node:assert/strict';
import { after, afterEach, beforeEach } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { Cli } from '../unit/graders.ts';
import type { Site } from './browser.ts';
import { openWarmSite } from './warm.ts';

export const cli = new Cli();
export let site: Site;
export let page: Page;
let errors: string[];

beforeEach(async () => {
  site = await openWarmSite({ viewport: { width: 1366, height: 768 } });
  ({ page, errors } = await site.open('code/election/'));
  await page.locator('.desk:not([data-saving=opening]) .editor .cm-content').waitFor();
});
afterEach(async () => {
  await site.close();
  assert.deepEqual(errors, []);
});
after(() => cli.close());

export const button = (name: string | RegExp): Locator => page.getByRole('button', { name, exact: true });
