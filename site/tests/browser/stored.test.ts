// Tests that the website opens the browser storage, files and links of earlier releases (from tests/released), and
// preserves the data of later releases.
//
// The lab pages save the learner's folder in IndexedDB. A page that closes with unsaved edits writes them to
// localStorage as an unload backup.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, afterEach, before, describe, test } from 'node:test';
import type { Page } from 'playwright-core';
import { ENGINE_VERSION } from '../../src/cluster/share.ts';
import type { Files } from '../../src/grader/api.ts';
import { STUBS_FILE } from '../../src/steps/folder.ts';
import { asDownloaded } from '../downloads.ts';
import {
  draftsOf,
  learnersCode,
  progressOf,
  RELEASED,
  type Released,
  readSavedZip,
  savedFile,
} from '../released/released.ts';
import { captureDownload, openEmpty, openSite, type Site } from './browser.ts';
import { openFile, stallRequests, TOOLCHAIN, waitForSave } from './coding.ts';
import { downloadFiles, press } from './learner.ts';
import { exercisePage } from './steps.ts';

let site: Site;
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
  await stallRequests(site, TOOLCHAIN);
});
after(async () => {
  await site?.close();
});

// All tests share one browser profile. A page left open by a failed test could write to the storage that
// the next test prepares.
afterEach(async () => {
  for (const page of site.context.pages()) await page.close();
});

type Folders = Record<string, unknown>;

/**
 * Replaces the browser's storage, and then opens `path`. `storage.folders` contains the entries of the IndexedDB
 * database, and `storage.version` is the database's version.
 */
async function openWithStorage(
  storage: {
    localStorage?: Record<string, string>;
    sessionStorage?: Record<string, string>;
    folders: Folders;
    version?: number;
  },
  path = 'code/agreement/',
): Promise<Page> {
  const { page } = await openEmpty(site);
  await page.evaluate(
    async ({ localStorage: texts = {}, sessionStorage: session = {}, folders, version = 1 }) => {
      localStorage.clear();
      for (const [key, text] of Object.entries(texts)) localStorage.setItem(key, text);
      for (const [key, text] of Object.entries(session)) sessionStorage.setItem(key, text);
      await new Promise((done, fail) => {
        indexedDB.deleteDatabase('raftlab-code').onsuccess = () => {
          const open = indexedDB.open('raftlab-code', version);
          open.onerror = fail;
          open.onupgradeneeded = () => open.result.createObjectStore('folders');
          open.onsuccess = () => {
            const tx = open.result.transaction('folders', 'readwrite');
            for (const [key, v] of Object.entries(folders)) tx.objectStore('folders').put(v, key);
            tx.oncomplete = done;
            open.result.close();
          };
        };
      });
    },
    storage,
  );

  await page.goto(site.url + path);
  return page;
}

/** Returns all entries of the IndexedDB store "folders", by key. */
const readFolders = (page: Page): Promise<Folders> =>
  page.evaluate(
    () =>
      new Promise<Folders>((done, fail) => {
        const open = indexedDB.open('raftlab-code');
        open.onerror = fail;
        open.onsuccess = () => {
          const all: Folders = {};
          const r = open.result.transaction('folders').objectStore('folders').openCursor();
          r.onsuccess = () => {
            if (!r.result) {
              open.result.close();
              return done(all);
            }
            all[String(r.result.key)] = r.result.value;
            r.result.continue();
          };
        };
      }),
  );

async function write(page: Page, text: string): Promise<void> {
  await page.locator('.cm-content').click();
  await page.keyboard.press('Control+Home');
  await page.keyboard.type(text);
}

const waitForLine = (page: Page, text: string): Promise<void> =>
  page.locator('.cm-line', { hasText: text }).waitFor();

const releases = new Map(RELEASED);

/** Returns the browser storage that was captured from a release. */
const storageOf = (r: Released) => ({
  localStorage: r.localStorage,
  sessionStorage: r.sessionStorage ?? {},
  folders: r.indexedDB.folders,
});

test('the folder of release b13967f opens, including its unload backup', async () => {
  const page = await openWithStorage(storageOf(releases.get('b13967f')!));
  await waitForLine(page, '// written just before the page was closed');
});

for (const [release, r] of RELEASED) {
  test(`the folder of release ${release} opens whole`, async () => {
    const backups = Object.entries(r.localStorage)
      .filter(([key]) => key.startsWith('raftlab-code'))
      .map(([, text]) => (JSON.parse(text) as { files: Files }).files);
    const page = await openWithStorage(storageOf(r));
    await waitForSave(page);
    assert.deepEqual(
      await downloadFiles(page),
      asDownloaded(Object.assign({}, r.indexedDB.folders['raft']!.files, ...backups)),
    );
  });
}

/** Asserts that the exercise page marks exactly these exercises and exams as finished. */
async function assertFinishedItems(page: Page, names: string[]): Promise<void> {
  await page.locator('.cm-content').waitFor();
  const finished = await page
    .getByLabel('Step', { exact: true })
    .locator('option', { hasText: '✓' })
    .evaluateAll((options) => options.map((o) => (o as HTMLOptionElement).value));
  assert.deepEqual(new Set(finished), new Set(names));
}

/**
 * What the website must display for the data of each release:
 * - `finished`: the finished exercises and exams
 * - `crashed`: the server that is down in the shared playground run
 * - `run`, `property` and `time`: the title, violated property and time (ms) of the shared test failure
 */
const EXPECTED = {
  '47a1d1d5': {
    // The learner passed the last exercise, which also marks all earlier exercises as finished.
    finished: [...releases.get('47a1d1d5')!.steps!, 'exam-election', 'exam-agreement', 'exam-compaction'],
    crashed: /S1/,
    run: /agreement\/late_requests.*hash 26678dc83b593127/s,
    property: /Entries weren’t applied once each, in order/,
    time: /957\.89/,
  },
  '40a43ab2': {
    // The exercises after number 19 count as finished only because the learner passed the exams that follow them.
    finished: [...releases.get('40a43ab2')!.steps!, 'exam-agreement', 'exam-compaction'],
    crashed: /S2/,
    run: /agreement\/old_leader.*hash 3f479539e2d2fb3c/s,
    property: /State Machine Safety/,
    time: /3926\.5/,
  },
};

for (const [release, shows] of Object.entries(EXPECTED)) {
  describe(`the files and links of release ${release}`, () => {
    const r = releases.get(release)!;
    const { done, answered } = progressOf(r);

    test('the progress file is imported whole', async () => {
      const page = await openWithStorage({ folders: {} }, 'lessons/');
      await page.locator('[data-keep]').scrollIntoViewIfNeeded();
      await page.locator('[data-keep][data-ready] input').setInputFiles({
        name: 'raftlab-progress.json',
        mimeType: 'application/json',
        buffer: Buffer.from(r.progressFile),
      });
      await page.locator('[data-keep] .imported', { hasText: 'its progress was added' }).waitFor();

      const { bytes } = await captureDownload(page, () => press(page, 'Save a backup'));
      const now = JSON.parse(bytes.toString()) as { done: string[]; answered: unknown };
      assert.deepEqual([new Set(now.done), now.answered], [done, answered]);
      await page.goto(`${site.url}steps/`);
      await assertFinishedItems(page, shows.finished);
    });

    test('the zip of the exercises opens whole, at the saved exercise', async () => {
      const page = await openWithStorage({ folders: {} }, 'steps/');
      await page.locator('.cm-content').waitFor();
      await page.locator('input[type=file]').setInputFiles(savedFile(`${release}/step-26.zip`));
      await page.waitForURL(/#install$/);
      assert.deepEqual(
        await exercisePage(page).files(),
        asDownloaded(readSavedZip(`${release}/step-26.zip`)),
      );
    });

    test('the zip of the labs opens whole', async () => {
      const page = await openWithStorage({ folders: {} });
      await waitForSave(page);
      await page.locator('input[type=file]').setInputFiles(savedFile(`${release}/lab.zip`));
      await page.locator('.told', { hasText: 'from the zip' }).waitFor();
      assert.deepEqual(await downloadFiles(page), asDownloaded(readSavedZip(`${release}/lab.zip`)));
    });

    test('the link to the playground replays its run', async () => {
      const { page, errors } = await site.open(r.links.playground);
      // A link from another version of the simulator may replay differently, so the page must warn about that.
      assert.match(
        await page.locator('.playground > .notice').first().innerText(),
        r.links.playground.includes(`#r1.${ENGINE_VERSION}.`) ? /replays exactly/ : /made by another version/,
      );
      assert.match((await page.locator('.node.down .name').textContent())!, shows.crashed);
      assert.deepEqual(errors, []);
    });

    test('the link to a failed test shows the whole run, and its failure', async () => {
      const { page, errors } = await site.open(r.links.run);
      await page.locator('.raftlab-player .node').first().waitFor();
      assert.match(await page.locator('.about').innerText(), shows.run);
      const shown = await page.locator('.raftlab-player').innerText();
      assert.match(shown, shows.property);
      assert.match(shown, shows.time);
      assert.deepEqual(errors, []);
    });
  });
}

describe('release 47a1d1d5', () => {
  const r = releases.get('47a1d1d5')!;
  test('finished exercises, exams and cases stay finished', async () => {
    const page = await openWithStorage(storageOf(r), 'steps/');
    await assertFinishedItems(page, EXPECTED['47a1d1d5'].finished);
    await page.goto(`${site.url}clinic/03-two-of-five/`);
    // Expect three check marks: one for the case, and one for each of its two questions.
    await page.locator('[data-case=on] .kind', { hasText: '✓' }).nth(2).waitFor();
  });

  test('a passed lab part finishes no unwritten exercise, and the finale needs the code', async () => {
    const withEarlyDraft = (done: string[]) => {
      const localStorage = {
        'raftlab-progress': JSON.stringify({ raftlab: 'progress', version: 1, done }),
        'raftlab-steps/0': JSON.stringify(draftsOf(r)[1]),
      };
      return openWithStorage({ localStorage, folders: {} }, 'steps/#finale');
    };
    let page = await withEarlyDraft(['steps/term', 'code/compaction']);
    await waitForLine(page, '// STEP 26');
    assert.equal(await page.locator('option', { hasText: /✓ \d+\./ }).count(), 4);
    await page.close();

    page = await withEarlyDraft(['steps/install', 'code/compaction']);
    await page.getByText('The finale needs the code of all steps').waitFor();
  });

  test('both drafts of the exercises open whole', async () => {
    const [complete, { [STUBS_FILE]: _, ...begun } = {}] = draftsOf(r);
    const page = await openWithStorage(storageOf(r), 'steps/#install');
    await waitForLine(page, '// STEP 26');
    assert.deepEqual(await exercisePage(page).files(), {
      ...asDownloaded(complete!),
      'raft-step.txt': '26\n',
    });

    await page.getByLabel('Step', { exact: true }).selectOption('term');
    await exercisePage(page).draft(1);
    await waitForLine(page, 'fmt.Println("seeTerm"');
    // STUBS_FILE contains generated declarations for the later exercises. It may differ between releases, so leave it
    // out of the comparison.
    const { [STUBS_FILE]: later, ...now } = await exercisePage(page).files();
    assert.deepEqual(now, { ...asDownloaded(begun), 'raft-step.txt': '4\n' });
    assert.match(later!, /steps after 4\b/);
  });
});

describe('release 40a43ab2', () => {
  const r = releases.get('40a43ab2')!;

  test('finished exercises and exams stay finished, and the draft opens whole', async () => {
    const page = await openWithStorage(storageOf(r), 'steps/#install');
    await assertFinishedItems(page, EXPECTED['40a43ab2'].finished);
    await waitForLine(page, '// STEP 26');
    assert.deepEqual(await exercisePage(page).files(), {
      ...asDownloaded(draftsOf(r)[0]!),
      'raft-step.txt': '26\n',
    });
  });

  test('the finale tests the open exams, and asks before it replaces the lab’s Raft', async () => {
    const raft = (files: Files) =>
      Object.entries(files)
        .filter(([name]) => name.startsWith('raft/'))
        .sort();
    for (const folders of [{}, r.indexedDB.folders]) {
      const page = await openWithStorage({ ...storageOf(r), folders }, 'steps/#finale');
      await page.locator('.finale-tests[data-state=running]').waitFor();
      await page.getByRole('link', { name: 'Open the key/value lab' }).click();
      if (folders === r.indexedDB.folders) {
        await page.getByText('That replaces the files').waitFor();
        assert.deepEqual(raft(await downloadFiles(page)), raft(r.indexedDB.folders['raft']!.files));
        await press(page, 'Use that Raft');
        await page.getByText('now runs on the Raft from your steps').waitFor();
        await press(page, 'Versions');
        await page.getByRole('radio', { name: 'Before an import' }).first().check();
        await page.locator('dialog summary', { hasText: 'raft/raft.go' }).waitFor();
        await press(page, 'Close');
      }
      await page.getByText('now runs on the Raft from your steps').waitFor();
      assert.deepEqual(raft(await downloadFiles(page)), raft(draftsOf(r)[0]!));
      await waitForSave(page);
      await page.close();
    }
  });

  test('Continue leads to where the learner last worked', async () => {
    const page = await openWithStorage(storageOf(r), '');
    assert.equal(await page.locator('.go[data-ready] a').getAttribute('href'), '/clinic/04-forgotten-vote/');
  });

  test('the link to a finished Raft opens all of its code', async () => {
    const page = await openWithStorage({ folders: {} }, r.links.code);
    await page.getByRole('link', { name: 'Read the code' }).click();
    await page.getByText('This is someone else’s code').waitFor();
    assert.deepEqual(
      learnersCode(await exercisePage(page).files()),
      learnersCode(readSavedZip('40a43ab2/step-26.zip')),
    );
  });
});

/** Returns the storage of a release that added only a few entries. */
const additionsOf = (release: string) => ({
  ...(JSON.parse(readFileSync(savedFile(`${release}/storage.json`), 'utf8')) as object),
  folders: {},
});

test('release d35a2f3d: a part that passed in the lab finishes no exercise', async () => {
  const page = await openWithStorage(additionsOf('d35a2f3d'), '');
  assert.equal(await page.locator('.go[data-ready] a').getAttribute('href'), '/code/election/');
  await page.goto(`${site.url}steps/`);
  await assertFinishedItems(page, []);
});

test('release 1a771119: the playground continues its run', async () => {
  const page = await openWithStorage(additionsOf('1a771119'), 'playground/');
  await page.locator('.node.leader').waitFor();
  assert.equal(await page.locator('.node[data-name^=S]').count(), 3);
});

describe('release 79a04838', () => {
  const r = releases.get('79a04838')!;

  test('the exam stays passed, and its copy and both drafts open whole', async () => {
    const page = await openWithStorage(storageOf(r), 'steps/#exam-election');
    await assertFinishedItems(page, ['exam-election']);
    await waitForLine(page, '// my exam');
    assert.deepEqual(await downloadFiles(page), { ...asDownloaded(draftsOf(r)[1]!), 'raft-step.txt': '9\n' });

    await exercisePage(page).open(r.steps![0]!);
    await exercisePage(page).draft(0);
    assert.deepEqual(await downloadFiles(page), { ...asDownloaded(draftsOf(r)[0]!), 'raft-step.txt': '1\n' });
  });

  test('the zip with an exam opens whole', async () => {
    const page = await openWithStorage({ folders: {} }, 'steps/');
    await page.locator('input[type=file]').setInputFiles(savedFile('79a04838/exam.zip'));
    await page.waitForURL(/#follow$/);
    assert.deepEqual(await downloadFiles(page), asDownloaded(readSavedZip('79a04838/exam.zip')));
  });
});

test('saving preserves unknown fields from a later release', async () => {
  const raft = { files: { 'raft/raft.go': 'package raft // theirs\n' }, revision: 7, history: [1, 2] };
  const page = await openWithStorage({ folders: { raft, other: 'x' } });
  await waitForLine(page, '// theirs');
  await write(page, '// mine ');
  await waitForSave(page);

  const { raft: now, other } = await readFolders(page);
  const { history, revision, files } = now as typeof raft;
  assert.deepEqual(
    { history, revision, files, other },
    {
      history: [1, 2],
      revision: 8,
      files: { 'raft/raft.go': '// mine package raft // theirs\n' },
      other: 'x',
    },
  );
});

test('a later format is never overwritten', async () => {
  const later = { raft: { tree: 'later' } };
  const page = await openWithStorage({ folders: later, version: 2 });
  await page.locator('.told.bad', { hasText: 'newer version of this website' }).waitFor();
  await write(page, '// mine ');
  await page.reload();
  await page.locator('.told.bad', { hasText: 'newer version of this website' }).waitFor();
  assert.deepEqual(await readFolders(page), later);
  assert.deepEqual(await page.evaluate(() => Object.keys(localStorage).sort()), [
    'raftlab-edited/labs',
    'raftlab-last',
  ]);
});

test('a damaged folder is backed up, and an unreadable unload backup is left alone', async () => {
  const broken = { files: { 'raft/raft.go': 7 }, revision: 3 };
  const page = await openWithStorage({
    folders: { raft: broken },
    localStorage: { 'raftlab-code': '{"mine":' },
  });
  await waitForSave(page);
  await write(page, '// mine ');
  await waitForSave(page);

  const now = await readFolders(page);
  assert.deepEqual(now['raft-broken'], broken);
  assert.match(JSON.stringify(now['raft']), /\/\/ mine/);
  assert.equal(await page.evaluate(() => localStorage.getItem('raftlab-code')), '{"mine":');
});

test('two pages that could not save before they were closed lose nothing', async () => {
  const unloadBackup = (name: string): string =>
    JSON.stringify({ files: { [`raft/${name}.go`]: 'package raft\n' }, revision: 3, by: name, change: 1 });
  const page = await openWithStorage({
    folders: { raft: { files: { 'raft/raft.go': 'package raft\n' }, revision: 3, by: 'x', change: 9 } },
    localStorage: { 'raftlab-code-a': unloadBackup('a'), 'raftlab-code-b': unloadBackup('b') },
  });
  for (const name of ['a', 'b']) await openFile(page, `raft/${name}.go`);
  assert.equal(await page.evaluate(() => localStorage.length), 0);
});
