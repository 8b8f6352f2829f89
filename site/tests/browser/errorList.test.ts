// Tests the list of compile errors below the editor.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openWarmSite } from './warm.ts';

const THIRTY_ERRORS = Array.from({ length: 30 }, (_, i) => `var _ = missing${i}\n`).join('');

for (const [folder, more, count] of [
  ['', 'and 20 more', '30 problems'],
  ['zh/', '还有 20 处', '30 个问题'],
] as const)
  test(`the list of 30 errors ends with "${more}", as in the terminal`, async (t) => {
    const site = await openWarmSite({ viewport: { width: 1366, height: 768 } });
    t.after(() => site.close());
    const { page, errors } = await site.open(`${folder}code/election/`);
    const editor = page.locator('.desk:not([data-saving=opening]) .editor .cm-content');
    await editor.press('Control+End');
    await page.keyboard.insertText(`\n${THIRTY_ERRORS}`);

    const rows = page.locator('ul.list:not(.findings) > li');
    await rows.getByText(more, { exact: true }).waitFor();
    assert.equal(await rows.count(), 11);
    await page.getByText(count, { exact: true }).waitFor();

    await editor.press('Control+z');
    await rows.getByText(more).waitFor({ state: 'detached' });
    assert.deepEqual(errors, []);
  });
