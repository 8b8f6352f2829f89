// Tests the list of the lab pages, and that all labs can share one folder.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MAIN_LABS, MIT_LABS } from '../../src/base/labPath.ts';
import { hashSkeletons, readSkeleton } from '../../src/code/handoutLoader.ts';
import { pathForImport, placeLooseFiles, tabsOf } from '../../src/code/labFiles.ts';
import type { Files } from '../../src/grader/api.ts';
import { listMessages } from '../../src/home/listMessages.ts';
import { LAB_LESSONS } from '../../src/lesson/labLessons.ts';
import { lessonNames } from '../../src/lesson/names.mjs';
import { DOCUMENTS, readRepositoryFile } from '../../src/manual/documents.ts';
import { changedFiles, filterFiles } from '../../src/storage/files.ts';
import {
  changedLabs,
  importLabs,
  labOf,
  mixesModules,
  nestKvlock,
  resetLab,
  restoreLab,
  withOwnStore,
} from '../../src/storage/labBorders.ts';
import { stripTopFolder } from '../../src/workbench/folder.ts';
import {
  availableLabs,
  LAB_PARTS,
  MAIN_FILES,
  nextPage,
  PART_TITLES,
  readPackages,
} from '../../src/workbench/labs.ts';
import { parseTxtar } from '../../src/workbench/txtar.ts';

const packages = readPackages((lab) => readRepositoryFile(`labs/${lab}/lab.star`));
const labs = Object.keys(LAB_PARTS);
const pages = Object.values(LAB_PARTS).flat();
const allSkeletons: Files = Object.assign({}, ...labs.map(readSkeleton));

test('each lab with a handout has pages, and each page has a unique name and its texts', () => {
  for (const { name, files } of DOCUMENTS)
    if (files.en.startsWith('labs/')) assert.ok(labs.includes(name), name);

  assert.equal(new Set(pages).size, pages.length);
  for (const page of pages)
    assert.ok(
      PART_TITLES[page] && listMessages('en').aboutPart[page] && listMessages('zh').aboutPart[page],
      page,
    );
  for (const [page, lesson] of Object.entries(LAB_LESSONS))
    assert.ok(pages.includes(page) && lessonNames().includes(lesson), page);
});

test('no skeleton replaces a file of another, or makes an unrelated lab look begun', () => {
  for (const lab of labs) {
    assert.ok(MAIN_FILES[lab]! in readSkeleton(lab), lab);
    // The store has two versions. The next test is about them.
    const replaced = changedFiles(allSkeletons, { ...allSkeletons, ...readSkeleton(lab) });
    assert.deepEqual(replaced, MIT_LABS.includes(lab) ? ['kvsrv/client.go', 'kvsrv/server.go'] : [], lab);
  }
  const files = { ...readSkeleton('kv'), ...readSkeleton('kvlock') };
  assert.deepEqual(availableLabs(files, packages), ['raft', 'kv', 'kvsrv', 'kvlock']);
});

test('an untouched store is finished in shardkv, and unwritten in its own lab', () => {
  const [given, task] = [readSkeleton('shardkv'), readSkeleton('kvsrv')];
  assert.ok(!('kvsrv/lock/lock.go' in given));
  assert.deepEqual(only(withOwnStore(task, given, hashes), 'kvsrv'), only(given, 'kvsrv'));
  assert.deepEqual(only(withOwnStore(given, task, hashes), 'kvsrv'), only(task, 'kvsrv'));

  const begun = { ...task, 'kvsrv/server.go': 'package kvsrv' };
  for (const files of [begun, given, readSkeleton('raft')])
    assert.equal(withOwnStore(files, given, hashes), files);
  assert.equal(withOwnStore(given, readSkeleton('kv'), hashes), given);
});

test('the lock in a folder from “grade init --lab kvlock” makes room for the other lock', () => {
  const files = parseTxtar(readRepositoryFile('labs/kvlock/skeleton.txtar'));
  assert.deepEqual(availableLabs(files, packages), ['raft', 'kvsrv', 'kvlock']);
  assert.equal(nestKvlock(files)['kvsrv/lock/lock.go'], files['lock/lock.go']);
  assert.deepEqual(nestKvlock(readSkeleton('lock')), readSkeleton('lock'));
});

test('starting over resets only the packages of the open lab', () => {
  const edited = Object.fromEntries(
    Object.entries(allSkeletons).map(([path, text]) => [path, `${text}// mine`]),
  );
  for (const [lab, want] of Object.entries({
    lock: ['lock'],
    kvsrv: ['kvsrv'],
    kvlock: ['kvsrv/lock'],
    shardkv: ['rsm', 'shardcfg', 'shardctrler', 'shardgrp', 'shardkv'],
  })) {
    const reset = resetLab(edited, lab, readSkeleton(lab));
    const changed = Object.keys(edited).filter((path) => reset[path] !== edited[path]);
    assert.deepEqual(new Set(changed.map((path) => path.replace(/\/[^/]+$/, ''))), new Set(want));
  }
});

test('a dropped lock.go replaces the lock of the lab that it was written for', () => {
  for (const path of ['lock/lock.go', 'kvsrv/lock/lock.go'])
    for (const openLab of ['lock', 'kvlock'])
      assert.equal(pathForImport(allSkeletons, 'lock.go', allSkeletons[path]!, openLab), path);
});

const marked = (files: Files, mark: string): Files =>
  Object.fromEntries(Object.entries(files).map(([path, text]) => [path, `${text}// ${mark}`]));
const mine = marked(allSkeletons, 'mine');
const older = marked(allSkeletons, 'older');
const only = (files: Files, lab: string): Files => filterFiles(files, (path) => labOf(files, path) === lab);
const hashes = hashSkeletons();

test('each lab owns the packages that its definition lists, also in other layouts', () => {
  for (const [lab, names] of Object.entries(packages))
    for (const name of names.filter((n) => n === lab || !(n in packages)))
      assert.equal(labOf({ [`${lab}/a.go`]: '' }, `${name}/a.go`), lab, name);

  for (const [path, text, lab] of [
    ['src/raft1/raft.go', '', 'raft'],
    ['src/kvraft1/rsm/rsm.go', '', 'kvraft'],
    ['src/kvsrv1/lock/lock.go', '', 'kvlock'],
    ['raft/raft.go.other.txt', '', 'raft'],
    ['consensus/node.go', 'package raft', 'raft'],
    ['vendor/example.org/raft/raft.go', 'package raft', undefined],
    ['util/log.go', 'package util', undefined],
  ] as const)
    assert.equal(labOf({ [path]: text }, path), lab, path);
});

test('restoring or importing a lab replaces all of its files, and no others', () => {
  for (const lab of labs) {
    const files = { ...mine, [MAIN_FILES[lab]!.replace('.go', '2.go')]: '' };
    const want = { ...mine, ...only(older, lab) };
    assert.deepEqual(restoreLab(files, lab, older), want, lab);
    assert.deepEqual(restoreLab(files, lab, only(older, lab)), want, lab);
    assert.deepEqual(importLabs(files, only(older, lab), hashes), want, lab);
    assert.deepEqual(changedLabs(files, want), [lab]);
  }
  assert.deepEqual(restoreLab(mine, 'kv', only(older, 'raft')), mine);
});

test('a folder with one lab is replaced as a whole', () => {
  const checkout = { 'src/go.mod': 'module 6.5840', 'src/raft1/raft.go': 'package raft' };
  assert.deepEqual(importLabs(readSkeleton('raft'), checkout, hashes), checkout);
  assert.deepEqual(restoreLab(checkout, 'raft', readSkeleton('raft')), readSkeleton('raft'));
});

test('an imported skeleton replaces no work, but begins a missing lab', () => {
  const imported = { ...allSkeletons, ...only(older, 'kv') };
  const changed = changedFiles(mine, importLabs(mine, imported, hashes));
  assert.deepEqual(
    changed.filter((path) => path.endsWith('.go')),
    Object.keys(only(older, 'kv')).sort(),
  );
  assert.deepEqual(importLabs(only(mine, 'raft'), imported, hashes), { ...imported, ...only(mine, 'raft') });
});

test('importing one lock keeps the other, although both are in a folder named lock', () => {
  const kvlock = marked(parseTxtar(readRepositoryFile('labs/kvlock/skeleton.txtar')), 'kvlock');
  for (const files of [importLabs(mine, kvlock, hashes), importLabs(kvlock, only(mine, 'lock'), hashes)]) {
    assert.equal(files['lock/lock.go'], mine['lock/lock.go']);
    assert.equal(files['kvsrv/lock/lock.go'], kvlock['lock/lock.go']);
  }
});

test('a zip of one package returns to that package’s folder', () => {
  assert.deepEqual(placeLooseFiles(mine, stripTopFolder(only(older, 'kv')), 'raft'), only(older, 'kv'));
  for (const other of ['go.mod', 'raft/raft.go']) {
    const zip = { 'raft.go': 'package raft', [other]: '' };
    assert.deepEqual(placeLooseFiles(mine, zip, 'raft'), zip);
  }
});

test('the tabs begin with the open lab, and omit unrelated labs', () => {
  const files = { 'notes.txt': '', ...mine };
  const tabs = (lab: string): string[] => tabsOf(files, Object.keys(files), lab, packages);
  assert.deepEqual(tabs('raft'), ['raft/raft.go', 'notes.txt']);
  assert.deepEqual(tabs('kv'), ['kv/server.go', 'kv/client.go', 'notes.txt', 'raft/raft.go']);
});

test('tests and notes next to an untouched skeleton are imported', () => {
  const written = { 'raft/raft_test.go': 'package raft', 'raft/notes.md': 'mine', 'kvraft/plan.txt': 'mine' };
  const imported = { ...allSkeletons, ...written };
  assert.deepEqual(importLabs(readSkeleton('raft'), imported, hashes), imported);

  const kvlock = parseTxtar(readRepositoryFile('labs/kvlock/skeleton.txtar'));
  const files = importLabs(mine, { ...kvlock, 'lock/lock_test.go': 'package lock' }, hashes);
  assert.equal(files['kvsrv/lock/lock_test.go'], 'package lock');
  assert.deepEqual(only(files, 'lock'), only(mine, 'lock'));
});

test('a skeleton with Windows line endings replaces no work', () => {
  const imported = { 'raft/raft.go': allSkeletons['raft/raft.go']!.replaceAll('\n', '\r\n') };
  assert.deepEqual(importLabs(mine, imported, hashes), mine);
});

test('an import mixes modules if it renames or moves the module of the remaining labs', () => {
  const raft = only(older, 'raft');
  assert.ok(mixesModules(mine, { ...raft, 'go.mod': 'module other' }));
  assert.ok(mixesModules(mine, { 'src/raft/raft.go': '', 'src/go.mod': mine['go.mod']! }));
  assert.ok(!mixesModules(mine, raft));
  assert.ok(!mixesModules(mine, { ...raft, 'go.mod': older['go.mod']! }));
  assert.ok(!mixesModules(mine, { ...older, 'go.mod': 'module other' }));
});

test('the next part follows the order in the list of labs', () => {
  const walk = (page: string | undefined): string[] => (page ? [page, ...walk(nextPage(page))] : []);
  const pagesOf = (...names: string[]): string[] => names.flatMap((lab) => LAB_PARTS[lab]!);

  const path = /^var Path = \[\]string\{(.*)\}$/m.exec(readRepositoryFile('labs/labs.go'))![1];
  assert.deepEqual(MAIN_LABS, JSON.parse(`[${path}]`));
  assert.deepEqual([...MAIN_LABS, ...MIT_LABS].sort(), labs.toSorted());
  assert.deepEqual(walk('election'), pagesOf('raft', 'kv', 'lock', 'shardkv'));
  assert.deepEqual(walk('kvsrv-basic'), pagesOf('kvsrv', 'kvlock'));
});
