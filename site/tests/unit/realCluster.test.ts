// Tests that a download has the program for "go run .", and that opening it gives the learner's folder back.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { readSkeleton } from '../../src/code/handoutLoader.ts';
import type { Files } from '../../src/grader/api.ts';
import { filterFiles } from '../../src/storage/files.ts';
import { withCluster, withoutCluster } from '../../src/storage/realCluster.ts';
import { toZip } from '../../src/workbench/folder.ts';
import { readFolder } from '../browser/coding.ts';
import { openDownload, realCluster } from '../downloads.ts';
import { GRADE } from '../tools.ts';

const cluster = realCluster();
const STUB = 'labrpc/labrpc.go';
const raft = readSkeleton('raft');
const complete = withCluster(raft, cluster)!;

/** Returns the program and the READMEs of release 0.14. */
function readRelease(): Files {
  const file = '../../../grader/internal/learn/realcluster/testdata/release-0.14.txtar';
  const [, ...parts] = readFileSync(new URL(file, import.meta.url), 'utf8').split(/^-- (.+) --\n/m);
  const files: Files = {};
  for (let i = 0; i < parts.length; i += 2) files[parts[i]!] = parts[i + 1]!;
  return filterFiles(files, (path) => path !== cluster.storeFile);
}
const outdated = { ...raft, ...readRelease() };

const untouched: Record<string, Files> = {
  raft,
  steps: filterFiles(raft, (path) => !path.startsWith('README')),
  'all labs': { ...raft, ...readSkeleton('lock'), ...readSkeleton('shardkv') },
  notes: { ...raft, 'README.md': 'My notes, without a line break' },
};
const changed: Record<string, Files> = {
  'another module': { ...raft, 'go.mod': 'module 6.5840\n' },
  'Windows line endings': { ...raft, [STUB]: raft[STUB]!.replaceAll('\n', '\r\n') },
  'helper in a stub': { ...raft, [STUB]: `${raft[STUB]}func Retry() {}\n` },
  'own package kv': { ...raft, 'kv/mine.go': 'package kv\n' },
  'own program': { ...raft, 'try.go': 'package main\n' },
  'changed program': { ...complete, 'main.go': 'package main\n', ...readSkeleton('kv') },
  'stub is back': { ...complete, [STUB]: raft[STUB]! },
  'earlier release': outdated,
  'earlier release with notes': { ...outdated, 'README.md': `${outdated['README.md']}\n## Notes\n` },
  'earlier release, changed': { ...outdated, 'main.go': 'package main\n' },
  'earlier release, extended': { ...outdated, 'mine.go': 'package main\n' },
};

test('a download has the same files as the folder after grade init', (t) => {
  for (const [name, files] of Object.entries({ ...untouched, ...changed })) {
    const dir = mkdtempSync(join(tmpdir(), 'raftlab-'));
    t.after(() => rmSync(dir, { recursive: true }));
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(dir, path)), { recursive: true });
      writeFileSync(join(dir, path), text);
    }

    try {
      execFileSync(GRADE, ['init', dir], { stdio: 'ignore' });
    } catch {
      // The command has refused the folder, so the download must add nothing either.
    }
    assert.deepEqual(withCluster(files, cluster) ?? files, readFolder(dir), name);
  }
});

test('a download opens as the folder that was saved', () => {
  for (const [name, files] of Object.entries(untouched)) {
    const download = withCluster(files, cluster)!;
    assert.ok('main.go' in download, name);
    assert.deepEqual(openDownload(toZip(download)), files, name);
  }
});

test('a download of an earlier release opens without its program', () => {
  assert.deepEqual(openDownload(toZip(outdated)), untouched.steps);
});

test('a program that the learner has changed or extended is kept', () => {
  for (const path of ['main.go', 'mine.go', STUB]) {
    const files = { ...complete, [path]: '// mine\n' };
    assert.deepEqual(withoutCluster(files, cluster), files, path);
  }
});
