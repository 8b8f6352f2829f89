// A learner's first steps, and the way to the terminal and back.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fromZip, toZip } from '../../src/code/folder.ts';
import { nextOf } from '../../src/home/next.ts';
import { oddLine } from '../../src/steps/blame.ts';
import { grown, solvedFolder } from '../../src/steps/folder.ts';
import { loadPath } from '../../src/steps/load.ts';
import { GRADE } from '../tools.ts';
import { openSite, saved } from './browser.ts';
import { folder } from './coding.ts';

test('a build without solutions contains none', async () => {
  const without = JSON.stringify(await loadPath('en', false));
  for (const { name, solution } of (await loadPath('en', true)).steps)
    assert.ok(!without.includes(JSON.stringify(solution).slice(1, -1)), name);
});

test('the page and the terminal have the same code at each step', async (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'steps-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const path = await loadPath('zh', true);
  for (const { number, name } of path.steps) {
    execFileSync(GRADE, ['init', '--lang', 'zh', '--step', `${number}`, join(dir, name)]);
    const terminal = folder(join(dir, name));
    assert.deepEqual({ ...terminal, ...solvedFolder(path, number - 1) }, terminal);
    assert.deepEqual(grown(path, terminal, 1), terminal);
  }
});

test('only a single line that differs from the solution is named', async () => {
  const path = await loadPath('en', true);
  const step = path.steps[0]!;
  const odd = (code: string) => code.split('\n')[(oddLine(step, { [step.file]: code }) ?? 0) - 1]?.trim();
  const right = solvedFolder(path, 1)[step.file]!;
  const wrong = right.replace('rf.currentTerm++', '\n// new term\nrf.currentTerm = 1');
  assert.equal(odd(right), undefined);
  assert.equal(odd(wrong), 'rf.currentTerm = 1');
  assert.equal(odd(wrong.replace('= candidate', '= leader')), undefined);
});

test('Continue leads to no step that lacks the code before it', () => {
  const kinds = { l: 'lesson', s: 'step', e: 'exam' } as const;
  const route = 'l1 s1 l2 s2 e1 s3 l3'.split(' ').map((id) => ({ kind: kinds[id[0] as 'l'], ids: [id] }));
  for (const [done, next] of [
    ['l1', 's1'],
    ['l1 s1', 'l2'],
    ['l1 l2', 's1'],
    ['l1 l2 l3', 's1'],
    ['l1 e1', 's1'],
    ['s2', 'e1'],
    ['s2 e1', 's3'],
    ['l1 s1 l2 s2 e1 s3 l3', undefined],
  ])
    assert.equal(nextOf(route, new Set(done!.split(' ')))?.ids[0], next, done!);
});

test('a learner solves a step, skips ahead, and loses nothing', async (t) => {
  const site = await openSite({ serviceWorkers: 'block', viewport: { width: 1366, height: 768 } });
  const dir = mkdtempSync(join(tmpdir(), 'steps-'));
  t.after(() => rmSync(dir, { recursive: true }));
  t.after(() => site.close());
  const { page, errors } = await site.open('lessons/06-terms-and-elections/');
  const press = (name: string) => page.getByRole('button', { name, exact: true }).first().click();
  const follow = (name: string) => page.getByRole('link', { name }).click();
  const zip = async () => fromZip((await saved(page, () => press('Save as zip'))).bytes);
  const own = 'rf.role = candidate; rf.votedFor = rf.me; rf.votes = 1';

  await page.waitForSelector('[data-cluster=on]');
  await page.locator('ol:has([aria-current=step]) a').last().click();
  await follow('Code it');
  await press('raft/election.go:10');
  await page.keyboard.press('End');
  await page.keyboard.insertText('\nrf.currentTerm += 1\nrf.role = leader');
  await press('Check');
  await page.locator('.news', { hasText: 'Check fails' }).waitFor();
  await page.locator('.news').getByRole('button', { name: 'raft/election.go:12' }).first().click();
  await page.keyboard.press('Shift+End');
  await page.keyboard.insertText(own);
  await press('Check');
  await page.getByRole('link', { name: 'Next: Lesson 7' }).waitFor();
  await press('Skip to the next step');
  await page.locator('.news', { hasText: 'Check fails: Each timeout is random' }).waitFor();
  for (const help of ['Hint', 'Pseudocode', 'Solution']) await press(help);
  await page.locator('.reader pre', { hasText: 'randomMillis(300, 600)' }).waitFor();

  await page.getByLabel('Step', { exact: true }).selectOption('restrict');
  await page.getByText('haven’t written yet: 2. Wait').waitFor();
  await page.waitForFunction(() => {
    const line = document.querySelector('.cm-activeLine');
    return line?.textContent.includes('STEP 20') && line.getBoundingClientRect().bottom < innerHeight;
  });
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
