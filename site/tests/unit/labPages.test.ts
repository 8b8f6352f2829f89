// Tests the list of the lab pages, and that all labs can share one folder.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readSkeleton } from '../../src/code/handoutLoader.ts';
import { pathForImport, resetLab } from '../../src/code/labFiles.ts';
import type { Files } from '../../src/grader/api.ts';
import { listMessages } from '../../src/home/listMessages.ts';
import { LAB_LESSONS } from '../../src/lesson/labLessons.ts';
import { lessonNames } from '../../src/lesson/names.mjs';
import { DOCUMENTS, readRepositoryFile } from '../../src/manual/documents.ts';
import {
  availableLabs,
  LAB_PARTS,
  MAIN_FILES,
  nestKvlock,
  PART_TITLES,
  pageOfPart,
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
  assert.deepEqual([pageOfPart('kv', 'faults'), pageOfPart('kvsrv', 'faults')], ['faults', 'kvsrv-faults']);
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
    assert.deepEqual({ ...allSkeletons, ...readSkeleton(lab) }, allSkeletons, lab);
  }
  const files = { ...readSkeleton('kv'), ...readSkeleton('kvlock') };
  assert.deepEqual(availableLabs(files, packages), ['raft', 'kv', 'kvsrv', 'kvlock']);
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
    const reset = resetLab(edited, lab, readSkeleton(lab), packages);
    const changed = Object.keys(edited).filter((path) => reset[path] !== edited[path]);
    assert.deepEqual(new Set(changed.map((path) => path.replace(/\/[^/]+$/, ''))), new Set(want));
  }
});

test('a dropped lock.go replaces the lock of the lab that it was written for', () => {
  for (const path of ['lock/lock.go', 'kvsrv/lock/lock.go'])
    for (const openLab of ['lock', 'kvlock'])
      assert.equal(pathForImport(allSkeletons, 'lock.go', allSkeletons[path]!, openLab), path);
});
