// Tests the pages of the labs kvsrv, kvlock and shardkv, with their skeletons and with correct solutions.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readSkeleton } from '../../src/code/handoutLoader.ts';
import type { Lab } from '../../src/grader/api.ts';
import { decodeProgress } from '../../src/progress/progress.ts';
import { partOfPage } from '../../src/workbench/labs.ts';
import {
  openCoding,
  readFolder,
  readTxtar,
  root,
  runTests,
  stepTo,
  waitForCompiler,
  waitForSave,
} from '../browser/coding.ts';
import { openWarmSite } from '../browser/warm.ts';
import { cases } from '../cases.ts';
import { loadGraderApi } from '../unit/graders.ts';

test('the skeletons build and run in a folder that already has the other lock', async (t) => {
  const site = await openWarmSite({ reducedMotion: 'reduce' });
  t.after(() => site.close());
  const { page, errors } = await openCoding(site, 'code/', {
    ...readSkeleton('raft'),
    ...readSkeleton('lock'),
  });

  const grader = await loadGraderApi();
  for (const [lab, name] of cases<[string, string]>(
    [['kvlock', 'mutex']],
    [
      ['kvsrv', 'kvsrv-faults'],
      ['shardkv', 'shards'],
    ],
  )) {
    await page.goto(`${site.url}code/${name}/`);
    await waitForCompiler(page);
    // A part counts as finished only if the run has all tests that the grader lists for it.
    const { tests } = (JSON.parse(grader.lab(lab)) as Lab).parts.find((p) => p.name === partOfPage(name))!;
    assert.match(await runTests(page), new RegExp(`^FAILED.* of ${tests.length} tests`, 's'));
    await waitForSave(page);
  }
  assert.deepEqual(errors, []);
});

/** Returns the correct solutions of MIT's service labs, with the folders and imports of the website's skeletons. */
function readSolutions(): Record<string, string> {
  const ownPath = (path: string): string =>
    path
      .replace(/^src\//, '')
      .replace(/^\w+1\/(?=rsm|rpc|shard)/, '')
      .replace(/1\b/, '');
  const ownCode = (code: string): string =>
    code
      .replace(/"6\.5840\/(.+)"/g, (_, path: string) => `"raftlab.example/lab/${ownPath(path)}"`)
      .replaceAll('[]tester.IService', '[]any')
      .replace('StartKVServer(ends', 'StartKVServer(tc *tester.TesterClnt, ends');

  return Object.fromEntries(
    ['kvsrv/2025', 'kvsrv/lock', 'kvraft/2025', 'shardkv/2025']
      .flatMap((name) => Object.entries(readTxtar(`${root}grader/testdata/${name}.txtar`)))
      .map(([path, code]) => [ownPath(path), ownCode(code)] as const)
      .filter(([path]) => /^(kvsrv|rsm|shardctrler|shardgrp|shardkv)\//.test(path)),
  );
}

test('a correct solution finishes the part of its page, and no part of another lab', async (t) => {
  const site = await openWarmSite({ reducedMotion: 'reduce' });
  t.after(() => site.close());
  const { page, errors } = await openCoding(site, 'code/', {
    ...readFolder(`${root}grader/testdata/correct`),
    ...readSkeleton('lock'),
    ...readSkeleton('shardkv'),
    ...readSolutions(),
  });

  const names = cases(['kvsrv-faults'], ['challenges', 'mutex']).sort();
  for (const name of names) {
    await page.goto(`${site.url}code/${name}/`);
    await waitForCompiler(page);
    assert.match(await runTests(page), /^PASSED/);
  }
  const { done } = decodeProgress((await page.evaluate(() => localStorage.getItem('raftlab-progress-3')))!);
  assert.deepEqual(
    [...done].filter((id) => id.startsWith('code/')).sort(),
    names.map((name) => `code/${name}`),
  );
  assert.deepEqual(errors, []);
});

test('the live cluster of shardkv answers a client', async (t) => {
  const site = await openWarmSite({ reducedMotion: 'reduce' });
  t.after(() => site.close());
  const { page } = await openCoding(site, 'code/shards/', {
    ...readFolder(`${root}grader/testdata/correct`),
    ...readSkeleton('shardkv'),
    ...readSolutions(),
  });

  await page.getByRole('button', { name: 'Show the cluster' }).click();
  await stepTo(page, /leader/);
  await page.locator('.node.client').first().click();
  await page.getByRole('button', { name: 'append', exact: true }).click();
  await stepTo(page, /^C\d gets/);
});
