// Tests the format of a backup, and how its code joins the code that a browser already has.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { openDB } from 'idb';
import type { Files } from '../../src/grader/api.ts';
import { decodeBackup, encodeBackup } from '../../src/progress/backup.ts';
import { emptyProgress, ProgressStore } from '../../src/progress/progress.ts';
import { isGiven } from '../../src/steps/credit.ts';
import { loadExercises } from '../../src/steps/load.ts';
import { type AllCode, adoptCode, collectCode, noCode } from '../../src/storage/allCode.ts';
import { readDrafts, writeDraft } from '../../src/storage/draftStore.ts';
import { withoutGivenMarks } from '../../src/storage/givenMarks.ts';
import { load, save } from '../../src/storage/labFolder.ts';
import { REPAIR_FILE, writeRepair } from '../../src/storage/repairs.ts';
import { listVersions, readVersion, type Version } from '../../src/storage/versions.ts';
import { draftsOf, progressOf, RELEASED, savedFile } from '../released/released.ts';
import { fakeBrowser } from './fakeBrowser.ts';

const codeOf = (text: string): AllCode => ({
  labs: { 'raft/raft.go': text },
  drafts: [{ 'raft/raft.go': text }, { 'raft/raft.go': 'common' }],
  activeDraft: 0,
  repairs: { '04-forgotten-vote': text },
  settings: { 'raftlab-last': text },
});

for (const [release, r] of RELEASED)
  test(`${release}: a backup carries all work to another browser`, async () => {
    const { texts, clear } = fakeBrowser();
    for (const [key, text] of Object.entries(r.localStorage)) texts.set(key, text);
    await save(r.indexedDB.folders['raft']!);
    const labs = (await load())!.files;
    const file = encodeBackup({
      progress: new ProgressStore(() => localStorage).all,
      ...(await collectCode()),
    });

    clear();
    const { progress, code } = decodeBackup(file);
    assert.equal(await adoptCode(code), false);
    assert.deepEqual(progress, { ...progressOf(r), more: {} });
    assert.deepEqual((await load())!.files, labs);
    assert.deepEqual(draftsOf({ ...r, localStorage: Object.fromEntries(texts) }), draftsOf(r));
    for (const key of ['raftlab-steps', 'raftlab-last', 'raftlab-raft'])
      if (key in r.localStorage) assert.equal(texts.get(key), r.localStorage[key]);
  });

test('a backup adds drafts and keeps replaced code as versions, and opening it again changes nothing', async () => {
  fakeBrowser();
  await adoptCode(codeOf('mine'));
  assert.equal(await adoptCode(codeOf('theirs')), true);
  assert.equal(await adoptCode(codeOf('theirs')), false);

  const drafts = [...codeOf('mine').drafts, { 'raft/raft.go': 'theirs' }];
  assert.deepEqual((await collectCode()).code, { ...codeOf('theirs'), drafts, activeDraft: 2 });
  for (const scope of ['labs', 'clinic/04-forgotten-vote']) {
    const versions = await Promise.all((await listVersions(scope)).map((v) => readVersion(v.id)));
    assert.deepEqual(
      versions.flatMap((files) => Object.values(files!)),
      ['mine'],
    );
  }
});

test('a backup replaces nothing if there is no room for a version', async () => {
  const browser = fakeBrowser();
  await adoptCode(codeOf('my long code'));
  browser.quota = browser.usage();
  await assert.rejects(adoptCode(codeOf('short')));
  await assert.rejects(adoptCode({ ...codeOf('short'), labs: null, drafts: [] }));
  assert.deepEqual((await collectCode()).code, codeOf('my long code'));
});

test('a backup’s settings can’t overwrite code', async () => {
  fakeBrowser();
  await adoptCode({ ...codeOf('mine'), settings: { 'raftlab-steps/0': '{}' } });
  assert.deepEqual((await collectCode()).code.drafts, codeOf('mine').drafts);
});

test('an unusable backup is refused with the right reason, even if it is large', () => {
  const code = codeOf('键'.repeat(200_000));
  const text = encodeBackup({ progress: emptyProgress(), code });
  assert.deepEqual(decodeBackup(text).code, code);
  assert.throws(() => decodeBackup(text.slice(0, -9)), { code: 'damaged' });
  assert.throws(() => decodeBackup(text.replace('"version": 3', '"version": 4')), { code: 'newer' });
  assert.throws(() => decodeBackup('{"version":2}'), { code: 'foreign' });

  for (const field of Object.keys(code))
    for (const value of [undefined, 'text', [7], { a: 7 }]) {
      const damaged = encodeBackup({ progress: emptyProgress(), code: { ...codeOf(''), [field]: value } });
      assert.throws(() => decodeBackup(damaged), { code: 'damaged' }, damaged);
    }
});

test('a backup keeps its date, and a wrong one is refused', () => {
  const backup = { progress: emptyProgress(), code: noCode(), saved: 2000 };
  assert.deepEqual(decodeBackup(encodeBackup(backup)), backup);
  for (const wrong of [{ saved: 'today' }, { saved: 1e300 }]) {
    const text = JSON.stringify({ ...JSON.parse(encodeBackup(backup)), ...wrong });
    assert.throws(() => decodeBackup(text), { code: 'damaged' }, text);
  }
});

test('a backup with a path outside its folder is refused', () => {
  for (const path of ['../x.go', 'raft/../../x.go', '/x.go', '..\\x.go'])
    for (const part of [{ labs: { [path]: '' } }, { drafts: [{ [path]: '' }] }]) {
      const text = encodeBackup({ progress: emptyProgress(), code: { ...codeOf(''), ...part } });
      assert.throws(() => decodeBackup(text), { code: 'damaged' }, path);
    }
});

test('a repair that another tab edits during an import stays as a version', async () => {
  fakeBrowser();
  writeRepair('x', 'mine');
  const adopted = adoptCode({ ...noCode(), repairs: { x: 'theirs' } });
  writeRepair('x', 'mine, edited');
  await adopted;
  const [version] = await listVersions('clinic/x');
  assert.deepEqual(await readVersion(version!.id), { [REPAIR_FILE]: 'mine, edited' });
});

test('a backup keeps the labs that it doesn’t contain', async () => {
  fakeBrowser();
  await save({ files: { 'raft/log.go': 'mine', 'kv/server.go': 'mine' }, revision: 0 });
  await adoptCode(codeOf('theirs'));
  assert.deepEqual((await load())!.files, { 'raft/raft.go': 'theirs', 'kv/server.go': 'mine' });
});

/** Everything that a browser has stored for the website. */
interface StorageDump {
  localStorage: Record<string, string>;
  indexedDB: { name: string; version: number; stores: Record<string, Record<string, unknown>> }[];
}

async function loadStorage(dump: StorageDump): Promise<void> {
  for (const [key, text] of Object.entries(dump.localStorage)) localStorage.setItem(key, text);
  for (const { name, version, stores } of dump.indexedDB) {
    const db = await openDB(name, version, {
      upgrade(created) {
        for (const store of Object.keys(stores)) created.createObjectStore(store);
      },
    });
    for (const [store, entries] of Object.entries(stores))
      for (const [key, value] of Object.entries(entries)) await db.put(store, value, key);
    db.close();
  }
}

for (const [release, versionCount] of Object.entries({ b3066cee: 8, '85545d8e': 5 })) {
  test(`${release}: the stored code, its versions and its backup open whole`, async () => {
    const dump = JSON.parse(readFileSync(savedFile(`${release}/storage.json`), 'utf8')) as StorageDump;
    const text = readFileSync(savedFile(`${release}/backup.json`), 'utf8');
    const saved = JSON.parse(text) as { code: AllCode; done: string[] };

    const browser = fakeBrowser();
    await loadStorage(dump);
    assert.deepEqual((await collectCode()).code, saved.code);
    assert.deepEqual(new ProgressStore(() => localStorage).all.done, new Set(saved.done));

    const { stores } = dump.indexedDB.find(({ name }) => name === 'raftlab-versions')!;
    const versions = Object.values(stores['versions']!) as Version[];
    assert.equal(versions.length, versionCount);
    for (const version of versions) {
      assert.deepEqual(
        (await listVersions(version.scope)).find(({ id }) => id === version.id),
        version,
      );
      assert.deepEqual(await readVersion(version.id), stores['files']![version.id]);
    }

    browser.clear();
    const { progress, code } = decodeBackup(text);
    await adoptCode(code);
    assert.deepEqual((await collectCode()).code, saved.code);
    assert.deepEqual(progress.done, new Set(saved.done));
  });
}

/** Returns the numbers of the exercises that are marked as given. */
const markedIn = (files: Files): number[] =>
  [
    ...Object.values(files)
      .join()
      .matchAll(/\/\/ GIVEN (\d+)/g),
  ]
    .map((m) => Number(m[1]))
    .sort();

const storedDraft = async (): Promise<Files> => (await collectCode()).code.drafts[0]!;

/** Loads a draft that started at step 4 from working code. The learner has then rewritten step 2. */
async function loadGivenDraft() {
  const dump = JSON.parse(readFileSync(savedFile('19d72072/storage.json'), 'utf8')) as StorageDump;
  const browser = fakeBrowser();
  await loadStorage(dump);
  return { browser, dump, old: JSON.parse(dump.localStorage['raftlab-steps/0']!) as Files };
}

test('19d72072: a draft and its versions open whole, with marks on the given steps', async () => {
  const { browser, dump, old } = await loadGivenDraft();
  const draft = await storedDraft();
  assert.deepEqual(markedIn(draft), [1, 2, 3]);
  assert.deepEqual(withoutGivenMarks(draft), old);
  assert.deepEqual(Object.fromEntries(browser.texts), dump.localStorage, 'reading writes nothing');

  const { steps } = await loadExercises('en', true);
  assert.deepEqual(
    steps.filter((s) => isGiven(s, draft)).map((s) => s.number),
    [1, 3],
  );

  writeDraft(0, draft);
  const { id } = (await listVersions('steps')).find(({ reason }) => reason === 'deletion')!;
  const version = (await readVersion(id))!;
  assert.deepEqual(markedIn(version), [1, 2, 3]);
  const { stores } = dump.indexedDB.find(({ name }) => name === 'raftlab-versions')!;
  assert.deepEqual(withoutGivenMarks(version), stores['files']![id]);
});

test('19d72072: an open tab of that release can still edit the draft, and keeps its count', async () => {
  const { browser, old } = await loadGivenDraft();
  browser.texts.set('raftlab-steps/0', JSON.stringify({ ...old, 'notes.txt': 'from the old tab' }));
  const draft = await storedDraft();
  assert.deepEqual([markedIn(draft), draft['notes.txt']], [[1, 2, 3], 'from the old tab']);

  writeDraft(0, draft);
  assert.equal(browser.texts.get('raftlab-given/0'), '3');
});

test('19d72072: a removed mark stays away, but only if the edit was stored', async (t) => {
  const { browser, old } = await loadGivenDraft();
  const store = browser.texts.set.bind(browser.texts);
  const setItem = t.mock.method(browser.texts, 'set', (key: string, text: string) => {
    if (text.length > 100) throw new DOMException('full', 'QuotaExceededError');
    return store(key, text);
  });
  assert.throws(() => writeDraft(0, old), /full/);
  assert.deepEqual(markedIn(await storedDraft()), [1, 2, 3]);

  setItem.mock.restore();
  const written = writeDraft(0, old);
  assert.equal(readDrafts().get(0), written);
});

test('19d72072: its backup opens whole, and adds no unmarked copy of a draft to the same browser', async () => {
  const { browser, old } = await loadGivenDraft();
  const { code } = decodeBackup(readFileSync(savedFile('19d72072/backup.json'), 'utf8'));
  await adoptCode(code);
  assert.deepEqual((await collectCode()).code.drafts.map(markedIn), [[1, 2, 3]]);

  browser.clear();
  await adoptCode(code);
  assert.deepEqual((await collectCode()).code.drafts, [old]);
});

test('the drafts in a backup of version 2 decide which exercises are finished, as in a profile', () => {
  const done = ['steps/candidate', 'code/election', 'code/agreement'];
  const code = { ...noCode(), drafts: [{ 'raft/raft.go': '// STEP 9: follow' }] };
  const { progress } = decodeBackup(JSON.stringify({ raftlab: 'progress', version: 2, done, code }));
  assert.deepEqual(progress.done, new Set([...done, 'exams/election', 'rewrites/agreement']));
});
