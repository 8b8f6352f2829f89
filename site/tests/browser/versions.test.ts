// Tests the versions of the learner's code and the backup, on all coding pages.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Page } from 'playwright-core';
import { clinicMessages } from '../../src/clinic/messages.ts';
import { decodeBackup } from '../../src/progress/backup.ts';
import { findAxeViolations, findOverflow } from './accessibility.ts';
import { captureDownload } from './browser.ts';
import { diagnose } from './clinic.ts';
import { clickMenuItem, importFiles, openCoding, readFolder, root, runTests, waitForSave } from './coding.ts';
import { downloadFiles, editorShows, fillStorage, openProfile, press, typeLine } from './learner.ts';
import { PHONE } from './pages.ts';
import { exercisePage } from './steps.ts';
import { openWarmSite } from './warm.ts';

/** Restores the newest version with this title. */
async function restore(page: Page, name: string): Promise<void> {
  await press(page, 'Versions');
  await page.getByRole('radio', { name }).first().check();
  await press(page, 'Restore this version');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

/** Opens the versions, and returns the lines that were added since the one that is selected at first. */
async function addedLines(page: Page): Promise<string> {
  await press(page, 'Versions');
  await page.locator('dialog .cm-changedLine').first().waitFor();
  return (await page.locator('dialog .cm-changedLine').allInnerTexts()).join('\n').trim();
}

test('one click shows what has changed since a part or a step passed', async (t) => {
  const site = await openWarmSite();
  t.after(() => site.close());
  const { page, errors } = await openCoding(
    site,
    'code/election/',
    readFolder(`${root}grader/testdata/correct`),
  );
  assert.match(await runTests(page), /PASSED.*Save a backup/s);
  await typeLine(page, 'mistake');
  await runTests(page);

  assert.equal(await addedLines(page), 'mistake');
  const [broken, passed] = await page.locator('dialog label').allInnerTexts();
  assert.match(broken!, /✗ Does not compile/);
  assert.match(passed!, /Elect a leader\s+✓ (\d+) of \1 tests pass.*\d:\d\d/s);

  // Step 2 has passed only once the tests of step 1 have run too.
  await page.goto(`${site.url}steps/#term`);
  const steps = exercisePage(page);
  await steps.fromWorkingCode();
  await page.getByLabel('Step', { exact: true }).selectOption({ index: 1 });
  await steps.check();
  await typeLine(page, 'mistake');
  assert.equal(await addedLines(page), 'mistake');
  assert.match(await page.locator('dialog label:has(.passes)').innerText(), /^Step 2/);
  await press(page, 'Restore this version');
  await page.getByText('The version was restored').waitFor();
  assert.doesNotMatch(await page.locator('.cm-content').innerText(), /mistake/);
  assert.deepEqual(errors, []);
});

test('a reset, a zip and a restore can each be taken back after a reload', async (t) => {
  const { page, errors } = await (await openProfile(t)).open('code/service/');
  await typeLine(page, '// my service');
  const written = await downloadFiles(page);
  await clickMenuItem(page, 'Start over');
  await page.getByText('were reset').waitFor();
  const reset = await downloadFiles(page);
  const zip = { 'raft/raft.go': 'package raft\n', 'kv/server.go': 'package kv\n' };
  await importFiles(page, zip);
  await page.reload();

  for (const [title, files] of [
    ['Before an import', reset],
    ['Before a restore', zip],
    ['Before starting over', written],
  ] as const) {
    await press(page, 'Versions');
    await page.getByRole('radio', { name: title }).first().check();
    await page.getByText('Changes to other labs').click();
    await press(page, 'Restore all labs');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    assert.deepEqual(await downloadFiles(page), files, title);
  }

  await press(page, 'Versions');
  await page
    .locator('dialog details', { hasText: 'kv/server.go' })
    .getByText('Restore only this file')
    .click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  assert.deepEqual(await downloadFiles(page), { ...written, 'kv/server.go': zip['kv/server.go'] });
  assert.deepEqual(errors, []);
});

test('restoring an exam leaves the steps’ code alone', async (t) => {
  const { page } = await (await openProfile(t)).open('steps/#exam-election');
  const steps = exercisePage(page);
  await steps.fromWorkingCode();
  await steps.press('RequestVote');
  await page.keyboard.insertText('// my attempt');
  await steps.press('Start the rewrite again');
  await steps.open('count');
  await typeLine(page, '// later step');
  await steps.open('exam-election');

  await restore(page, 'Before starting over');
  await editorShows(page, 'my attempt');
  const files = await steps.files();
  assert.match(files['raft/election.go']!, /later step/);
  assert.doesNotMatch(files['raft/election.go']!, /my attempt/);
});

test('on a full disk, a reset asks first, and a backup has the unsaved code', async (t) => {
  const site = await openProfile(t);
  for (const path of ['steps/', 'code/election/']) {
    const { page } = await site.open(path);
    await fillStorage(page);
    await typeLine(page, '// unsaved');
    if (path !== 'steps/') {
      const asked = page.waitForEvent('dialog').then((dialog) => dialog.dismiss());
      await Promise.all([asked, clickMenuItem(page, 'Start over')]);
    }
    const { bytes } = await captureDownload(page, () => clickMenuItem(page, 'Save a backup'));
    assert.match(bytes.toString(), /\/\/ unsaved/);
  }
});

test('the Chinese comparison and versions fit a phone, and are accessible', async (t) => {
  const { page } = await (await openProfile(t, { viewport: PHONE })).open('zh/code/service/');
  await typeLine(page, '// 我的代码');
  await clickMenuItem(page, '与骨架比较');
  await page.locator('dialog .cm-changedLine', { hasText: '我的代码' }).waitFor();
  assert.deepEqual(await page.locator('dialog[open] button').allInnerTexts(), ['关闭']);
  assert.deepEqual(await findAxeViolations(page), []);
  await page.keyboard.press('Escape');
  await page.locator('.editor .cm-content:focus').waitFor();

  await clickMenuItem(page, '重新开始');
  await page.getByText('已换成它的骨架').waitFor();
  assert.equal(await findOverflow(page), '');

  await press(page, '版本');
  await page.locator('.cm-deletedChunk', { hasText: '我的代码' }).waitFor();
  assert.deepEqual(await findAxeViolations(page), []);
  await page.keyboard.press('Escape');
  await page.locator('button:focus', { hasText: '版本' }).waitFor();
});

test('a backup from a chapter’s end continues in another browser, and keeps that browser’s code', async (t) => {
  const home = await openProfile(t);
  const { page } = await diagnose(home, 'en', '04-forgotten-vote');
  await typeLine(page, '// my repair');
  await page.goto(`${home.url}code/service/`);
  await typeLine(page, '// my service');
  await page.goto(`${home.url}steps/#exam-election`);
  await exercisePage(page).fromWorkingCode();
  await press(page, 'RequestVote');
  await page.keyboard.insertText('// my exam');
  const { name, bytes } = await captureDownload(page, () => clickMenuItem(page, 'Save a backup'));

  await page.goto(`${home.url}lessons/03-majority/`);
  await page.locator('nav ol:has([aria-current=step]) a').last().click();
  await page.locator('.summary').getByText('Save a backup').scrollIntoViewIfNeeded();
  const offer = page.locator('.summary astro-island:not([ssr]) button', { hasText: 'Save a backup' });
  const offered = await captureDownload(page, () => offer.click());
  const codeIn = (file: Buffer) => ({ ...decodeBackup(file.toString()).code, settings: {} });
  assert.deepEqual(codeIn(offered.bytes), codeIn(bytes));

  const library = await openProfile(t);
  const { page: lab } = await library.open('code/service/');
  await typeLine(lab, '// in the library');
  await waitForSave(lab);
  const { page: other, errors } = await library.open('lessons/');
  other.once('dialog', (question) => question.accept());
  await other
    .locator('[data-keep][data-ready] input')
    .setInputFiles({ name, mimeType: 'application/json', buffer: bytes });
  await other.getByRole('link', { name: 'Continue where you stopped' }).click();
  await editorShows(other, 'my exam');

  await editorShows(lab, 'my service');
  await restore(lab, 'Before an import');
  await editorShows(lab, 'in the library');

  await other.goto(`${library.url}clinic/04-forgotten-vote/`);
  await press(other, 'Edit the code');
  await editorShows(other, 'my repair');
  await press(other, clinicMessages('en').reset);
  await other.getByText('my repair').waitFor({ state: 'detached' });
  await restore(other, 'Before starting over');
  await editorShows(other, 'my repair');
  assert.deepEqual(errors, []);
});

for (const path of ['code/election/', 'steps/'])
  test(`"Open…" on ${path} accepts a backup, and keeps the code that it replaces`, async (t) => {
    const home = await openProfile(t);
    const { page } = await home.open(path);
    await typeLine(page, '// at home');
    const { name, bytes } = await captureDownload(page, () => clickMenuItem(page, 'Save a backup'));

    const { page: other, errors } = await (await openProfile(t)).open(path);
    const open = async (buffer: Buffer): Promise<void> => {
      const [chooser] = await Promise.all([other.waitForEvent('filechooser'), clickMenuItem(other, 'Open…')]);
      await chooser.setFiles({ name, mimeType: 'application/json', buffer });
    };
    await typeLine(other, '// in the library');
    await open(Buffer.from('{}'));
    await other.getByText('is not a raftlab backup').waitFor();
    other.once('dialog', (question) => question.accept());
    await open(bytes);
    await other.getByText('Its code is now your current code').waitFor();
    await editorShows(other, 'at home');

    if (path === 'steps/') await other.locator('.files select').selectOption('0', { force: true });
    else await restore(other, 'Before an import');
    await editorShows(other, 'in the library');
    assert.deepEqual(errors, []);
  });

test('an older backup shows both dates, and replaces no code if the learner declines', async (t) => {
  const site = await openProfile(t, { timezoneId: 'UTC' });
  await site.context.clock.setFixedTime('2027-01-04T10:00Z');
  const { page } = await site.open('code/election/');
  await typeLine(page, '// on Monday');
  const { name, bytes } = await captureDownload(page, () => clickMenuItem(page, 'Save a backup'));
  await site.context.clock.setFixedTime('2027-01-06T10:00Z');
  await typeLine(page, '// on Wednesday');
  await waitForSave(page);

  await page.goto(site.url);
  await page.getByRole('link', { name: 'Open a backup' }).click();
  let question = '';
  page.once('dialog', (dialog) => {
    question = dialog.message();
    void dialog.dismiss();
  });
  await page
    .locator('[data-keep][data-ready] input')
    .setInputFiles({ name, mimeType: 'application/json', buffer: bytes });
  await page.getByText('You kept this browser’s code').waitFor();
  assert.match(question, /saved: Jan 4, 2027.*\nLabs \(last edit in this browser: Jan 6, 2027/s);
  await page.goto(`${site.url}code/election/`);
  await editorShows(page, 'on Wednesday');
});
