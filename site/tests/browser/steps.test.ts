// A learner's first steps, and the way to the terminal and back.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fromZip, toZip } from '../../src/code/folder.ts';
import { readPath } from '../../src/steps/steps.ts';
import { GRADE } from '../tools.ts';
import { openSite, saved } from './browser.ts';
import { folder, root } from './coding.ts';

test('a build without solutions contains none', () => {
  const data = folder(`${root}labs/steps`);
  const without = JSON.stringify(readPath(data, {}, 'en', false));
  for (const { name, solution } of readPath(data, {}, 'en', true).steps)
    assert.ok(!without.includes(JSON.stringify(solution).slice(1, -1)), name);
});

test('a learner solves a step, skips ahead, and loses nothing', async (t) => {
  const site = await openSite({ serviceWorkers: 'block', viewport: { width: 1366, height: 768 } });
  const dir = mkdtempSync(join(tmpdir(), 'steps-'));
  t.after(() => rmSync(dir, { recursive: true }));
  t.after(() => site.close());
  const { page, errors } = await site.open('steps/');
  const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
  const zip = async () => fromZip((await saved(page, () => press('Save as zip'))).bytes);
  const own = 'rf.currentTerm += 1; rf.role = candidate; rf.votedFor = rf.me; rf.votes = 1';

  await press('raft/election.go:7');
  await page.keyboard.press('End');
  await page.keyboard.insertText(`\n${own}`);
  await press('Check');
  await press('Next: see what still breaks');
  await page.locator('.news', { hasText: 'Check fails: Each timeout is random' }).waitFor();
  for (const help of ['Hint', 'Pseudocode', 'Solution']) await press(help);
  await page.locator('.reader pre', { hasText: 'randomMillis(300, 600)' }).waitFor();

  await page.getByLabel('Step', { exact: true }).selectOption('20');
  await press('Start here from working code');
  execFileSync(GRADE, ['init', '--lang', 'en', '--step', '20', dir]);
  const terminal = fromZip(toZip(folder(dir)));
  assert.deepEqual(await zip(), terminal);

  const buffer = Buffer.from(toZip({ ...terminal, 'raft-step.txt': '9\r\n' }));
  await page
    .locator('input[type=file]')
    .setInputFiles({ name: 'raft.zip', mimeType: 'application/zip', buffer });
  await page.waitForURL(/#follow$/);
  assert.deepEqual(errors, []);
  await page.reload();
  await page.getByLabel('Draft').selectOption('0');
  assert.ok((await zip())['raft/election.go']!.includes(own));
});
