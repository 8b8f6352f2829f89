// Tests how a Project saves the lab folder when the storage changes under it, and which files belong to a lab.
import './svelte.ts';
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { pathForImport } from '../../src/code/labFiles.ts';
import type { Files } from '../../src/grader/api.ts';
import { resetLab } from '../../src/storage/labBorders.ts';
import { load, save, writeUnloadBackup } from '../../src/storage/labFolder.ts';
import { fakeBrowser } from './fakeBrowser.ts';

const { Project } = await import('../../src/code/project.svelte.ts');

/** Edits raft.go while the given files are loading. Returns the files that are stored after the next save. */
async function editWhileLoading(files: Files): Promise<Files> {
  fakeBrowser();
  await save({ files, revision: 0 });

  const project = new Project({ 'raft.go': 'skeleton', 'log.go': 'skeleton' }, 'raft.go', () => {});
  void project.open();
  project.write('raft.go', 'early edit');
  await project.flush().finally(() => project.close());
  return (await load())!.files;
}

test('an early edit keeps the work in other files', async () => {
  const files = { 'raft.go': 'skeleton', 'log.go': 'work', 'vote.go': 'more work' };
  assert.deepEqual(await editWhileLoading(files), { ...files, 'raft.go': 'early edit' });
});

test('an early edit keeps a copy of the work in the same file', async () => {
  assert.deepEqual(await editWhileLoading({ 'raft.go': 'work' }), {
    'raft.go': 'early edit',
    'raft.go.other.txt': 'work',
  });
});

async function openTab(t: TestContext) {
  const project = new Project({ 'raft.go': 'skeleton' }, 'raft.go', () => {});
  t.after(() => project.close());
  await project.open();
  return project;
}

function edit(project: InstanceType<typeof Project>, file: string, text: string): Promise<void> {
  project.write(file, text);
  return project.flush();
}

test('a tab that shows the skeleton takes over another tab’s first edit', async (t) => {
  fakeBrowser();
  const idle = await openTab(t);
  await edit(await openTab(t), 'raft.go', 'work');
  await idle.refresh();
  assert.deepEqual(idle.files, { 'raft.go': 'work' });
});

test('after the storage was cleared, an old tab doesn’t overwrite a new tab’s work', async (t) => {
  const browser = fakeBrowser();
  const old = await openTab(t);
  await edit(old, 'old.go', 'before');
  browser.clear();
  await edit(await openTab(t), 'new.go', 'work');
  await edit(old, 'old.go', 'after');
  assert.deepEqual((await load())!.files, { 'raft.go': 'skeleton', 'new.go': 'work', 'old.go': 'after' });
});

test('if IndexedDB stays full, an edit survives even a tab that ends without an unload event', async (t) => {
  fakeBrowser().quota = 0;
  const closed = await openTab(t);
  await edit(closed, 'raft.go', 'work');
  assert.equal(closed.saveStatus, 'failed');
  assert.deepEqual((await openTab(t)).files, { 'raft.go': 'work' });
});

test('a reset replaces only its own lab’s package', () => {
  const skeleton = { 'go.mod': 'new', 'raft/a.go': 'new', 'kv/a.go': 'new', 'lock/a.go': 'new' };
  const files = {
    'go.mod': 'mine',
    'notes.md': 'mine',
    'raft/a.go': 'mine',
    'kv/a.go': 'package raft',
    'lock/a.go': 'mine',
  };
  for (const lab of ['raft', 'kv', 'lock'])
    assert.deepEqual(resetLab({ ...files, [`${lab}/b.go`]: 'mine' }, lab, skeleton), {
      ...files,
      [`${lab}/a.go`]: 'new',
    });

  for (const path of ['raft.go', 'src/raft1/raft.go'])
    assert.deepEqual(resetLab({ 'go.mod': 'mine', [path]: 'package raft' }, 'raft', skeleton), skeleton);
});

test('an imported file goes into the package that it declares', () => {
  const files = { 'src/raft1/raft.go': 'package raft', 'kv/server.go': 'package kv' };
  for (const [code, path] of [
    ['package raft', 'src/raft1/x.go'],
    ['\ufeff// package kv\r\n/*\npackage kv\n*/ package raft_test', 'src/raft1/x.go'],
    ['package lock', 'lock/x.go'],
    ['func f() {}', 'kv/x.go'],
  ])
    assert.equal(pathForImport(files, 'x.go', code!, 'kv'), path);
});

test('on a full disk, each reload opens the latest edit, without copies of earlier ones', async () => {
  const browser = fakeBrowser();
  let latest = 'skeleton';
  for (const [i, quota] of [Infinity, 0, 0, 0, Infinity, Infinity].entries()) {
    const project = new Project({ 'a.go': 'skeleton' }, 'a.go', () => {});
    await project.open();
    assert.deepEqual(project.files, { 'a.go': latest });

    browser.quota = quota;
    latest += ` edit ${i}`;
    project.write('a.go', latest);
    await project.flush();
    project.close();
  }
  assert.deepEqual([...browser.texts.keys()], ['raftlab-edited/labs']);
});

test('a tab that recovered another tab’s backup doesn’t delete that tab’s newer backup', async (t) => {
  fakeBrowser().quota = 0;
  const first = await openTab(t);
  await edit(first, 'raft.go', 'older work');
  const second = await openTab(t);
  await edit(first, 'raft.go', 'newer work');
  await edit(second, 'log.go', 'other work');

  const texts = Object.values((await load())!.files);
  for (const text of ['newer work', 'other work']) assert.ok(texts.includes(text), `${text} in ${texts}`);
});

test('a closed tab’s last edit is merged with another tab’s edit of a different file', async () => {
  fakeBrowser();
  const saved = { 'client.go': 'old', 'server.go': 'old', 'gone.go': 'old' };
  const revision = await save({ files: saved, revision: 0 });
  await save({ files: { ...saved, 'server.go': 'open tab' }, revision });

  const files = { 'client.go': 'closed tab', 'server.go': 'old', 'new.go': 'closed tab' };
  writeUnloadBackup({ files, revision, by: 'closed', change: 1, recovered: [] }, saved);
  assert.deepEqual((await load())!.files, { ...files, 'server.go': 'open tab' });
});

test('an edit that was recovered on a full disk survives another tab’s later save', async (t) => {
  const browser = fakeBrowser();
  const saved = { 'raft.go': 'old' };
  const revision = await save({ files: saved, revision: 0 });

  browser.quota = 0;
  await edit(await openTab(t), 'raft.go', 'recovered work');
  await edit(await openTab(t), 'log.go', 'later work');

  browser.quota = Infinity;
  await save({ files: { ...saved, 'other.go': 'other tab' }, revision });
  const texts = Object.values((await load())!.files);
  for (const text of ['recovered work', 'later work', 'other tab'])
    assert.ok(texts.includes(text), `${text} in ${texts}`);
});
