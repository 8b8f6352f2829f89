// Tests the editor's habits: managing files, completing, formatting, and keeping the cursor across a reload.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Page } from 'playwright-core';
import { openSite } from './browser.ts';
import {
  COMPILER,
  clickMenuItem,
  importFiles,
  openCoding,
  openFile,
  readFolder,
  root,
  stallRequests,
  waitForCompiler,
  waitForSave,
} from './coding.ts';
import { downloadFiles, editorShows, editorText, openProfile, press, typeLine } from './learner.ts';
import { PHONE } from './pages.ts';
import { exercisePage } from './steps.ts';
import { openWarmSite } from './warm.ts';

const correct = readFolder(`${root}grader/testdata/correct`);
const tab = (page: Page, name: string) => page.getByRole('tab', { name, exact: true });

async function enterName(page: Page, name: string): Promise<void> {
  await page.locator('form input:focus').fill(name);
  await page.keyboard.press('Enter');
}

test('adding, renaming and removing a file loses no code', async (t) => {
  const { page, errors } = await openCoding(await openProfile(t), 'code/election/', correct);
  await waitForSave(page);
  await press(page, 'New file');
  await enterName(page, 'log');
  await page.locator('.cm-content:focus').waitFor();
  await page.keyboard.insertText('// mine');

  await tab(page, 'log.go').dblclick();
  for (const [name, refusal] of [
    ['raft.go', 'already exists'],
    ['../x.go', 'not a valid file name'],
    ['RAFT.go', 'already exists'],
    ['.hidden.go', 'not a valid file name'],
    ['raft/raft.go/x.go', 'already exists'],
  ] as const) {
    await enterName(page, name);
    await page.locator('form').getByText(refusal).waitFor();
  }
  await enterName(page, 'entries.go');
  await page.locator('.cm-content:focus').press('ControlOrMeta+z');
  assert.doesNotMatch(await page.locator('.cm-content').innerText(), /mine/, 'undo survives a rename');
  await page.keyboard.insertText('// mine');
  await tab(page, 'entries.go').press('Delete');
  await press(page, 'Undo');
  const expected = { ...correct, 'raft/entries.go': 'package raft\n\n// mine' };
  assert.deepEqual(await downloadFiles(page), expected);

  await clickMenuItem(page, 'Remove raft/entries.go');
  await tab(page, 'entries.go').waitFor({ state: 'detached' });
  await page.reload();
  await waitForSave(page);
  await press(page, 'Versions');
  await press(page, 'Restore this version');
  await tab(page, 'entries.go').waitFor();
  assert.deepEqual(await downloadFiles(page), expected);
  assert.deepEqual(errors, []);
});

test('renaming a file keeps the edit of another tab that hasn’t heard of it', async (t) => {
  const site = await openProfile(t);
  await site.context.addInitScript(() => {
    BroadcastChannel.prototype.postMessage = () => {};
  });
  const { page } = await openCoding(site, 'code/election/', correct);
  const { page: other } = await site.open('code/election/');
  await waitForSave(other);
  await tab(page, 'raft.go').dblclick();
  await typeLine(other, '// before');
  await waitForSave(other);
  await enterName(page, 'server.go');
  await tab(page, 'server.go').waitFor();
  await waitForSave(page);
  await typeLine(other, '// after');
  await waitForSave(other);

  const files = await downloadFiles(other);
  assert.ok(files['raft/server.go']!.includes('// before'));
  assert.ok(files['raft/raft.go']!.includes('// after'));
});

test('a reload keeps the file and the cursor, in a lab and in an exam', async (t) => {
  const site = await openProfile(t);
  const { page } = await openCoding(site, 'code/election/', correct);
  const assertKept = async (): Promise<void> => {
    await page.locator('.cm-content').press('ControlOrMeta+End');
    await page.keyboard.insertText('// ac');
    await page.keyboard.press('ArrowLeft');
    await page.reload();
    await editorShows(page, '// ac');
    await page.locator('.cm-content').press('b');
    await editorShows(page, '// abc');
  };

  await tab(page, 'snapshot.go').click();
  await tab(page, 'snapshot.go').press('ArrowLeft');
  await page.getByRole('tab', { name: 'replication.go', selected: true }).waitFor();
  await assertKept();

  await page.goto(`${site.url}steps/#exam-election`);
  await exercisePage(page).fromWorkingCode();
  await tab(page, 'raft.go').click();
  await assertKept();
});

test('Tab accepts a completion, and Format fixes the imports', async (t) => {
  const site = await openSite({ serviceWorkers: 'block' });
  t.after(() => site.close());
  await stallRequests(site, COMPILER);
  const body = 'func (rf *Raft) x() {\n\tunused := 1\n\tfmt.Println("é", rand.Int())\n}\n';
  const source = `package raft\n\nimport (\n"sync"\n"time"\n)\n\n${body}`;
  const { page } = await openCoding(site, 'code/election/', { ...correct, 'raft/x.go': source });
  await page.locator('.coding[data-ready=yes]').waitFor();
  await openFile(page, 'raft/x.go');
  await page.locator('.cm-content').press('ControlOrMeta+s');
  await editorShows(page, '"math/rand"');
  assert.equal(
    (await downloadFiles(page))['raft/x.go'],
    `package raft\n\nimport (\n\t"fmt"\n\t"math/rand"\n)\n\n${body}`,
  );

  await page.locator('.cm-line', { hasText: 'unused' }).click();
  await page.keyboard.type('\nrf.persiste');
  await page.locator('.cm-tooltip-autocomplete:not(.cm-tooltip-autocomplete-disabled) li').first().waitFor();
  // A screen reader speaks the name and the type as separate words.
  assert.match(await page.locator('.cm-tooltip-autocomplete li').first().ariaSnapshot(), /"persister +\S/);
  // CodeMirror ignores keys in the first 75 ms of a list, which the typist can't have seen yet.
  await page.clock.setSystemTime(Date.now() + 1000);
  await page.keyboard.press('Tab');
  await editorShows(page, 'rf.persister');

  // A complete word needs no accepting, so Enter adds a line.
  await page.keyboard.type('\nvar votedFor int');
  await page.locator('.cm-tooltip-autocomplete:not(.cm-tooltip-autocomplete-disabled) li').first().waitFor();
  await page.clock.setSystemTime(Date.now() + 60_000);
  await page.keyboard.type('\n// next');
  assert.match((await downloadFiles(page))['raft/x.go']!, /votedFor int\n\s*\/\/ next/);

  // Without a list, Tab still indents.
  await typeLine(page, '');
  await page.keyboard.press('Tab');
  assert.match((await downloadFiles(page))['raft/x.go']!, /^\n\tpackage/);
});

for (const viewport of [{ width: 1366, height: 657 }, PHONE])
  test(`completions are visible at the end of a file, at a width of ${viewport.width}`, async (t) => {
    const site = await openSite({ serviceWorkers: 'block', viewport });
    t.after(() => site.close());
    await stallRequests(site, COMPILER);
    const { page } = await site.open('code/election/');
    await page.locator('.coding[data-ready=yes] .cm-content').press('ControlOrMeta+End');
    await page.keyboard.insertText('\nfunc (rf *Raft) campaign() {\n\t\n}');
    await page.keyboard.press('ArrowUp');
    await page.keyboard.type('rf.pe');

    // The error for the half-typed name shrinks the editor.
    await page.locator('.result').getByText('rf.pe').first().waitFor();
    await page.waitForFunction(() => {
      const choice = document.querySelector('.cm-tooltip-autocomplete li');
      const box = choice?.getBoundingClientRect();
      return box && choice!.contains(document.elementFromPoint(box.x + 20, box.y + box.height / 2));
    });
  });

test('a quick fix and a rename edit the right place in a file with Windows line endings', async (t) => {
  const site = await openSite({ serviceWorkers: 'block' });
  t.after(() => site.close());
  await stallRequests(site, COMPILER);
  const { page } = await openCoding(site, 'code/election/', correct);
  await page.locator('.coding[data-ready=yes]').waitFor();
  const head = `${'// a comment\n'.repeat(8)}package raft\n\n`;
  const open = async (code: string): Promise<void> => {
    await importFiles(page, { ...correct, 'raft/x.go': (head + code).replaceAll('\n', '\r\n') });
    await tab(page, 'x.go').click();
  };

  await open('var _ = strings.ToUpper\n');
  await press(page, 'Import strings');
  await editorShows(page, '"strings"');
  assert.match(
    await editorText(page),
    /\npackage raft\s+import[\s(]+"strings"[\s)]+var _ = strings.ToUpper\n$/,
  );

  await open('var before = 1\nvar _ = before');
  for (const key of ['ControlOrMeta+End', 'ArrowLeft', 'F2']) await page.locator('.cm-content').press(key);
  await enterName(page, 'renamed');
  await editorShows(page, 'renamed');
  assert.equal(await editorText(page), `${head}var renamed = 1\nvar _ = renamed`);
});

test('Run waits for Format, and a rename does not hide the version that passed', async (t) => {
  const site = await openWarmSite();
  t.after(() => site.close());
  // This file compiles only after Format has removed its import.
  const files = { ...correct, 'raft/x.go': 'package raft\n\nimport "time"\n' };
  const { page } = await openCoding(site, 'code/election/', files);
  await waitForCompiler(page);
  await openFile(page, 'raft/x.go');

  // Both keys arrive in one task, so Format can't end between them.
  await page.locator('.cm-content').evaluate((editor) => {
    const modifier = navigator.platform.startsWith('Mac') ? 'metaKey' : 'ctrlKey';
    for (const key of ['s', 'Enter'])
      editor.dispatchEvent(new KeyboardEvent('keydown', { key, [modifier]: true }));
  });
  await page.locator('.coding[data-ended="1"]').waitFor();
  assert.match(await page.locator('.grading').innerText(), /^(\d+) of \1 tests pass/);

  await tab(page, 'x.go').dblclick();
  await enterName(page, 'y.go');
  await tab(page, 'y.go').waitFor();
  await press(page, 'Versions');
  assert.match(await page.locator('dialog label:has(:checked)').innerText(), /tests pass/);
});

test('Tab still indents after an input method’s text was refused, and the search is in Chinese', async (t) => {
  const site = await openProfile(t);
  const { page } = await site.open('zh/steps/#candidate');
  await page.locator('.cm-line', { hasText: 'rf.persist()' }).click();
  const before = await editorText(page);
  const devTools = await site.context.newCDPSession(page);
  await devTools.send('Input.imeSetComposition', { text: 'c', selectionStart: 1, selectionEnd: 1 });
  await devTools.send('Input.insertText', { text: '存' });

  await page.locator('.cm-gap:not(.cm-mark)').first().click();
  await page.keyboard.press('Tab');
  assert.equal((await editorText(page)).length, before.length + 1);
  await page.keyboard.press('ControlOrMeta+f');
  assert.doesNotMatch(await page.innerText('.cm-search'), /[a-z]/);
});
