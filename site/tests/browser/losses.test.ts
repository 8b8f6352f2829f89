// Tests everyday actions and accidents that must not cost the learner any code.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Page } from 'playwright-core';
import { diagnose } from './clinic.ts';
import { clickMenuItem, importFiles, waitForSave } from './coding.ts';
import {
  downloadFiles,
  editorShows,
  editorText,
  fillStorage,
  openProfile,
  press,
  typeLine,
  undo,
} from './learner.ts';
import { exercisePage } from './steps.ts';

async function clearStorage(page: Page): Promise<void> {
  const session = await page.context().newCDPSession(page);
  await session.send('Storage.clearDataForOrigin', {
    origin: new URL(page.url()).origin,
    storageTypes: 'all',
  });
}

test('undo after a reload takes back only the new edits', async (t) => {
  const { page } = await (await openProfile(t)).open('code/election/');
  await typeLine(page, '// an hour of work');
  const written = await editorText(page);
  await page.reload();
  await typeLine(page, '// a typo');
  await undo(page);
  await undo(page);
  assert.equal(await editorText(page), written);
});

for (const path of ['code/election/', 'steps/', 'clinic/04-forgotten-vote/'])
  test(`on ${path}, another tab’s edit keeps the cursor, and can’t be undone`, async (t) => {
    const site = await openProfile(t);
    const isClinic = path.startsWith('clinic');
    const { page } = await (isClinic ? diagnose(site, 'en', '04-forgotten-vote') : site.open(path));
    await typeLine(page, '// ac');
    for (let i = 0; i < 2; i++) await page.keyboard.press('ArrowLeft');
    if (path.startsWith('code')) await waitForSave(page);

    const { page: other } = await site.open(path);
    if (isClinic) await press(other, 'Edit the code');
    await typeLine(other, '// other tab');
    await editorShows(page, '// other tab');

    await undo(page);
    await page.keyboard.insertText('b');
    assert.match(await editorText(page), /\/\/ other tab\n\/\/ abc\n/);
  });

test('opening a file with Windows line endings doesn’t change it', async (t) => {
  const { page } = await (await openProfile(t)).open('code/election/');
  const files = { 'raft/raft.go': 'package raft\r\n\r\n// mine\r\n' };
  await importFiles(page, files);
  await page.getByRole('tab', { name: 'raft.go' }).click();
  assert.deepEqual(await downloadFiles(page), files);
});

test('restoring or importing an old Raft keeps the key/value service', async (t) => {
  const site = await openProfile(t);
  const { page } = await site.open('code/election/');
  await typeLine(page, '// my first Raft');
  const first = await downloadFiles(page);
  await clickMenuItem(page, 'Start over');
  await page.getByText('were reset').waitFor();
  await page.goto(`${site.url}code/service/`);
  await typeLine(page, '// my service');
  const expected = { ...(await downloadFiles(page)), ...first };

  await page.goto(`${site.url}code/election/`);
  await waitForSave(page);
  assert.deepEqual(await page.locator('.bar [role=tab]').allInnerTexts(), ['raft.go']);
  await press(page, 'Versions');
  assert.equal(await page.locator('dialog summary').first().innerText(), 'raft/raft.go');
  await press(page, 'Restore this version');
  await page.getByText('The version was restored').waitFor();
  assert.deepEqual(await downloadFiles(page), expected);

  await typeLine(page, '// a mistake');
  await importFiles(page, first);
  await page.getByText('Imported from the zip: Raft.').waitFor();
  assert.deepEqual(await downloadFiles(page), expected);
});

test('starting over in the Raft lab or the lock lab keeps the key/value service', async (t) => {
  const site = await openProfile(t);
  const { page } = await site.open('code/service/');
  await typeLine(page, '// my service');

  for (const part of ['election', 'lock']) {
    await page.goto(`${site.url}code/${part}/`);
    await typeLine(page, '// my attempt');
    await clickMenuItem(page, 'Start over');
    await page.getByText('were reset').waitFor();
    const files = await downloadFiles(page);
    assert.match(files['kv/server.go']!, /my service/);
    assert.doesNotMatch(Object.values(files).join(), /my attempt/);
  }
});

test('a Go file that is dropped on the editor goes only into its own package', async (t) => {
  const { page } = await (await openProfile(t)).open('code/service/');
  await waitForSave(page);
  const before = await downloadFiles(page);

  const dataTransfer = await page.evaluateHandle(() => {
    const data = new DataTransfer();
    data.items.add(new File(['package raft\n'], 'util.go'));
    return data;
  });
  await page.locator('.cm-content').dispatchEvent('drop', { dataTransfer, clientX: 500, clientY: 300 });
  await page.getByText('One file was opened').waitFor();
  assert.deepEqual(await downloadFiles(page), { ...before, 'raft/util.go': 'package raft\n' });
});

test('a page that has missed later steps doesn’t overwrite them', async (t) => {
  const site = await openProfile(t);
  // A page in WebKit's back/forward cache gets no storage events.
  await site.context.addInitScript(() => addEventListener('storage', (e) => e.stopImmediatePropagation()));
  const { page } = await site.open('steps/');
  await typeLine(page, '// step 1');
  const { page: later } = await site.open('steps/#term');
  await typeLine(later, '// later work');
  await page.waitForFunction(() => localStorage.getItem('raftlab-steps/0')?.includes('later work'));

  await page.evaluate(() => dispatchEvent(new PageTransitionEvent('pageshow', { persisted: true })));
  await typeLine(page, '// small edit');
  await later.waitForFunction(() => localStorage.getItem('raftlab-steps/0')!.includes('small edit'));

  // Without any event, the save itself notices the newer draft.
  await typeLine(later, '// unaware');
  await later.getByText('your edit started a new one').waitFor();
  const stored = await exercisePage(later).stored();
  assert.match(stored['raftlab-steps/0']!, /later work/);
  assert.match(stored['raftlab-steps/0']!, /small edit/);
  assert.match(stored['raftlab-steps/1']!, /unaware/);
});

test('an edit after the storage was cleared saves all drafts again', async (t) => {
  const { page } = await (await openProfile(t)).open('steps/#count');
  const steps = exercisePage(page);
  await steps.write('// first draft');
  await steps.fromWorkingCode();
  await clearStorage(page);
  await steps.write('// an evening of work');

  await page.reload();
  await editorShows(page, 'an evening of work');
  await steps.draft(0);
  await editorShows(page, 'first draft');

  // Release 79a04838 left only the second draft in this situation.
  await page.evaluate(() => localStorage.removeItem('raftlab-steps/0'));
  await page.reload();
  await editorShows(page, 'an evening of work');
});

test('an edit after the storage was cleared saves the lab folder again', async (t) => {
  const { page } = await (await openProfile(t)).open('code/election/');
  await typeLine(page, '// before');
  await waitForSave(page);
  await clearStorage(page);
  await typeLine(page, '// after');
  await waitForSave(page);
  await page.reload();
  await editorShows(page, '// after// before');
});

for (const path of ['steps/', 'code/election/'])
  test(`leaving ${path} asks first, but only if code is unsaved`, async (t) => {
    const { page } = await (await openProfile(t)).open(path);
    const dialogs: string[] = [];
    page.on('dialog', (dialog) => {
      dialogs.push(dialog.type());
      void dialog.accept();
    });
    await typeLine(page, '// saved');
    await page.reload();
    await editorShows(page, '// saved');
    assert.deepEqual(dialogs, []);

    await fillStorage(page);
    await typeLine(page, '// unsaved');
    await page.locator('.result').getByText('were not saved').click();
    await page.reload();
    assert.deepEqual(dialogs, ['beforeunload']);
  });
