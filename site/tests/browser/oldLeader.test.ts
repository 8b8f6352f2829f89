// Follows the playground's hints, and nothing else, from the default cluster to the old leader's replaced entry.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Page } from 'playwright-core';
import { DEFAULT_VIEWPORT, openSite } from './browser.ts';
import { SMALL_PHONE } from './pages.ts';

/** The words by which a visitor recognizes each hint, and the buttons that it names. A pattern captures a server. */
const WORDS = {
  en: {
    path: 'playground/',
    hints: [
      /cut off the leader (S\d)/,
      /Select (S\d), and propose/,
      /new leader (S\d), and propose/,
      /Heal the links/,
    ],
    buttons: ['Cut off', 'Propose', 'Value', 'Heal all links'],
  },
  zh: {
    path: 'zh/playground/',
    hints: [/隔离领导者 (S\d)/, /选中 (S\d)，向它提议/, /新领导者 (S\d)，向它提议/, /恢复链路/],
    buttons: ['隔离', '提议', '值', '恢复所有链路'],
  },
} as const;

/** Waits for a hint, checks that it is inside the window, and returns the server that it names. */
async function readHint(page: Page, pattern: RegExp): Promise<string> {
  const hint = page.locator('.instruction', { hasText: pattern });
  const box = (await hint.boundingBox())!;
  assert.ok(box.y >= 0 && box.y + box.height <= page.viewportSize()!.height, JSON.stringify(box));
  return pattern.exec(await hint.innerText())![1] ?? '';
}

for (const [lang, options] of [
  ['en', { viewport: DEFAULT_VIEWPORT }],
  ['zh', { viewport: SMALL_PHONE, hasTouch: true }],
] as const) {
  test(`the hints lead to the old leader’s replaced entry (${lang}, ${options.viewport.width} px)`, async (t) => {
    const site = await openSite({ serviceWorkers: 'block', ...options });
    t.after(() => site.close());
    const { page, errors } = await site.open(WORDS[lang].path);
    const [begin, writeToOld, writeToNew, heal] = WORDS[lang].hints;
    const [cutOff, propose, value, healAll] = WORDS[lang].buttons;
    const select = (server: string) => page.click(`[data-name=${server}] .body`);
    const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
    const entry = (server: string, command: string) =>
      page.locator(`[data-name=${server}] .entry`, { has: page.getByText(command, { exact: true }) });

    const old = await readHint(page, begin);
    await select(old);
    await press(cutOff);

    assert.equal(await readHint(page, writeToOld), old);
    await select(old);
    assert.equal((await page.locator('.pop button').first().innerText()).trim(), propose);
    await press(propose);
    await entry(old, 'x').and(page.locator('.open')).waitFor();

    const leader = await readHint(page, writeToNew);
    await select(leader);
    const field = page.getByRole('textbox', { name: value });
    assert.equal(await field.inputValue(), 'y');
    await field.fill('new');
    await field.press('Enter');

    await readHint(page, heal);
    await entry(leader, 'new').and(page.locator(':not(.open)')).waitFor();
    assert.equal(await entry(old, 'x').and(page.locator('.open')).count(), 1);
    await press(healAll);

    await entry(old, 'new').waitFor();
    assert.equal(await entry(old, 'x').count(), 0);
    await page.locator('.instruction').waitFor({ state: 'detached' });
    assert.deepEqual(errors, []);
  });
}
