// Tests how the lab pages save the learner's files in the browser, and the features that work before the compiler is
// downloaded.
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import type { Page } from 'playwright-core';
import { readSkeleton } from '../../src/code/handoutLoader.ts';
import type { Files } from '../../src/grader/api.ts';
import { backupMessages } from '../../src/progress/backupMessages.ts';
import { filterFiles } from '../../src/storage/files.ts';
import { fromZip } from '../../src/workbench/folder.ts';
import { findAxeViolations, findOverflow } from './accessibility.ts';
import { captureDownload, openEmpty, openSite, type Site } from './browser.ts';
import {
  COMPILER,
  clickMenuItem,
  importFiles,
  openCoding,
  openFile,
  readFolder,
  root,
  stallRequests,
  TOOLCHAIN,
  waitForSave,
} from './coding.ts';
import { downloadFiles, openProfile, press, typeLine } from './learner.ts';
import { PHONE } from './pages.ts';

let site: Site;
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
  await stallRequests(site, TOOLCHAIN);
});
after(async () => {
  await site?.close();
});

// The tests share one browser profile. A page left open by a failed test could change the next test's storage.
afterEach(async () => {
  for (const page of site.context.pages()) await page.close();
});

/** Waits for the saved files to load, and puts the cursor at the start of the editor. */
async function focusEditor(page: Page): Promise<void> {
  await waitForSave(page);
  await page.locator('.cm-content').click();
  await page.keyboard.press('Control+Home');
}

async function openEditor(): Promise<Page> {
  const { page } = await site.open('code/agreement/');
  await focusEditor(page);
  return page;
}

const waitForLine = (page: Page, text: string): Promise<void> =>
  page.locator('.cm-line', { hasText: text }).waitFor();
const waitForError = (page: Page, text: string): Promise<void> =>
  page.locator('.told.bad', { hasText: text }).waitFor();
const waitForNoError = (page: Page): Promise<void> =>
  page.locator('.told.bad').waitFor({ state: 'detached' });

test('the list of lab parts links to their pages', async () => {
  const { page } = await site.open('zh/code/');
  assert.equal(await page.locator('main .lab ol a').count(), 18);
  await page.locator('main ol a:visible').last().click();
  await page.locator('.cm-content').waitFor();
  assert.match(page.url(), /\/zh\/code\/challenges\/$/);
});

test('a slow save is not mistaken for a conflict with another tab, and loses nothing', async () => {
  const page = await openEditor();
  // Simulate a slow disk: a transaction that stays open blocks the page's saves until it is released.
  const release = await page.evaluateHandle(
    () =>
      new Promise<() => void>((ready, fail) => {
        const open = indexedDB.open('raftlab-code', 1);
        open.onerror = () => fail(open.error ?? new Error('IndexedDB'));
        open.onsuccess = () => {
          const folders = open.result.transaction('folders', 'readwrite').objectStore('folders');
          let held = true;
          const hold = (): void => {
            if (held) folders.count().onsuccess = hold;
            else open.result.close();
          };
          hold();
          ready(() => {
            held = false;
          });
        };
      }),
  );

  for (const text of ['// first', '// second']) {
    await page.keyboard.type(text);
    // This event makes the page save immediately.
    await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
  }
  await release.evaluate((done) => done());
  await waitForSave(page);
  assert.equal(await page.locator('.told.bad').count(), 0);

  await page.keyboard.type('// third');
  await page.reload();
  await waitForLine(page, '// first// second// third');
});

test('a page restored by the Back button keeps its later edits', async () => {
  const { page } = await openEmpty(site);
  await page.addInitScript(() => {
    const put = IDBObjectStore.prototype.put;
    IDBObjectStore.prototype.put = function (this: IDBObjectStore, ...args: [unknown, IDBValidKey?]) {
      if ((globalThis as { full?: boolean }).full) throw new DOMException('full', 'QuotaExceededError');
      return put.apply(this, args);
    };
  });
  const setStorageFull = (is: boolean): Promise<void> =>
    page.evaluate((f) => {
      (globalThis as { full?: boolean }).full = f;
    }, is);
  await page.goto(`${site.url}code/agreement/`);
  await focusEditor(page);

  // The learner leaves while saves fail, so the page writes a backup to localStorage.
  await setStorageFull(true);
  await page.keyboard.type('// older');
  await page.evaluate(() => dispatchEvent(new PageTransitionEvent('pagehide', { persisted: true })));
  await waitForError(page, 'were not saved');
  assert.match(await page.locator('.cm-content').innerText(), /\/\/ older/);
  assert.match(await page.evaluate(() => Object.values(localStorage).join()), /\/\/ older/);

  // Continue as if the Back button had restored the page. The older backup must not overwrite later edits.
  await setStorageFull(false);
  await page.keyboard.type('// newer');
  await waitForSave(page);
  await waitForNoError(page);
  await page.reload();
  await waitForLine(page, '// older// newer');

  // An edit that never reached IndexedDB is restored from the backup.
  await focusEditor(page);
  await setStorageFull(true);
  await page.keyboard.type('// newest');
  await waitForError(page, 'were not saved');
  await page.reload();
  await waitForLine(page, '// newest// older// newer');
});

test('two tabs show the same files, and lose nothing when both write', async () => {
  const mine = await openEditor();
  const other = await openEditor();
  await other.keyboard.type('// other');
  await waitForLine(mine, '// other');

  await Promise.all([mine.keyboard.type('// mine'), other.keyboard.type('// more')]);
  await waitForSave(mine);
  await waitForSave(other);
  await mine.close();

  await other.reload();
  await waitForSave(other);
  const { bytes } = await captureDownload(other, () => clickMenuItem(other, 'Save as zip'));
  const all = Object.values(fromZip(bytes)).join();
  assert.match(all, /\/\/ mine/);
  assert.match(all, /\/\/ more/);
});

test('files that were chosen are added to the folder', async () => {
  const page = await openEditor();
  const file = (name: string) => ({ name, mimeType: 'text/plain', buffer: Buffer.from('package raft\n') });
  await page.locator('input[type=file]').setInputFiles([file('a.go'), file('b.go')]);
  await page.locator('.told', { hasText: '2 files were opened' }).waitFor();
  await openFile(page, 'raft/raft.go');
});

test('a service begins with its skeleton, next to the other files', async () => {
  const { page } = await openCoding(site, 'code/service/', {
    'raft/raft.go': 'package raft\n\n// nothing yet\n',
  });
  await page.getByLabel('Editor: kv/server.go').waitFor();
  await page.locator('.cm-activeLine', { hasText: 'TODO' }).waitFor();
  assert.equal(await page.locator('select.lab').inputValue(), 'kv');
  assert.equal(await page.locator('.runbar select.what').inputValue(), 'part');
  await openFile(page, 'raft/raft.go');
  await waitForLine(page, '// nothing yet');

  // The choice between the learner's Raft and the reference Raft survives a reload.
  await page.locator('select.raft').selectOption('reference');
  await page.reload();
  await page.locator('select.raft').waitFor();
  assert.equal(await page.locator('select.raft').inputValue(), 'reference');
});

test('shardkv offers its finished store instead of an unfinished one', async () => {
  const begun = { 'kvsrv/server.go': 'package kvsrv\n\n// half of it\n', 'kvsrv/more.go': 'package kvsrv\n' };
  const files = { ...readSkeleton('raft'), ...readSkeleton('kvlock'), ...begun };
  const { page } = await openCoding(site, 'code/shards/', files);
  await press(page, 'Use our kvsrv');
  await page.locator('.notice', { hasText: 'now runs on our finished kvsrv/' }).waitFor();
  assert.equal(await page.getByText('your own kvsrv/').count(), 0);

  // The lock in kvsrv/lock belongs to another lab, so it stays.
  const storeOf = (folder: Files): Files => filterFiles(folder, (path) => path.startsWith('kvsrv/'));
  const wanted = { ...readSkeleton('kvlock'), ...readSkeleton('shardkv') };
  assert.deepEqual(storeOf(await downloadFiles(page)), storeOf(wanted));
});

test('the Chinese page fits a phone, and is accessible', async () => {
  const phone = await openSite({
    serviceWorkers: 'block',
    viewport: PHONE,
    hasTouch: true,
    isMobile: true,
  });
  try {
    const requested: string[] = [];
    phone.context.on('request', (r) => requested.push(r.url()));
    const { page } = await phone.open('zh/code/persistence/');
    await page.getByRole('button', { name: '运行', exact: true }).waitFor();
    assert.ok((await page.locator('.editor').boundingBox())!.y < PHONE.height - 150, 'the editor is in view');

    await page.locator('.coding[data-ready=yes]').waitFor();
    await importFiles(page, {
      ...readFolder(`${root}grader/testdata/correct`),
      'raft/x.go': 'package raft\n\nimport "net"\n',
    });
    await page.locator('.list', { hasText: /raft\/x\.go:3[\s\S]*不(允许|能)/ }).waitFor();
    assert.deepEqual(await findAxeViolations(page), []);
    assert.equal(await findOverflow(page), '');
    assert.deepEqual(
      requested.filter((url) => COMPILER.test(url)),
      [],
      'a phone fetches the compiler when it is needed',
    );
  } finally {
    await phone.close();
  }
});

test('a service starts on the reference Raft until the learner has begun a Raft', async (t) => {
  const site = await openProfile(t);
  const { page } = await site.open('code/service/');
  assert.equal(await page.locator('select.raft').inputValue(), 'reference');
  await waitForSave(page);

  await page.goto(`${site.url}code/election/`);
  await typeLine(page, '// my Raft');
  await waitForSave(page);
  await page.goto(`${site.url}code/service/`);
  assert.equal(await page.locator('select.raft').inputValue(), 'submitted');
});

test('a backup replaces an untouched skeleton without a question', async (t) => {
  const { page: home } = await (await openProfile(t)).open('code/election/');
  await typeLine(home, '// from home');
  const { name, bytes } = await captureDownload(home, () => clickMenuItem(home, backupMessages('en').save));

  const { page } = await (await openProfile(t)).open('code/service/');
  await page.locator('select.raft').waitFor();
  await waitForSave(page);
  const questions: string[] = [];
  page.on('dialog', (dialog) => {
    questions.push(dialog.message());
    void dialog.dismiss();
  });
  await page.locator('input[type=file]').setInputFiles({ name, mimeType: 'application/json', buffer: bytes });
  await page.getByText(backupMessages('en').noNewProgress).waitFor();
  assert.deepEqual(questions, []);
  assert.match((await downloadFiles(page))['raft/raft.go']!, /from home/);
});

test('a file with the other side of a conflict has a notice when the page opens', async (t) => {
  const files = { 'raft/raft.go': 'package raft\n', 'raft/raft.go.other.txt': 'package raft // mine\n' };
  const { page } = await openCoding(await openProfile(t), 'code/election/', files);
  await page.locator('.notice', { hasText: 'raft/raft.go.other.txt' }).waitFor();
});
