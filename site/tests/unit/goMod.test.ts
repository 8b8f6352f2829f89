import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readSkeleton } from '../../src/code/handoutLoader.ts';
import { withTodaysGo } from '../../src/storage/goMod.stored.ts';

test("the download of an earlier release's draft has today's go.mod", () => {
  const skeleton = readSkeleton('raft');
  const earlier = { ...skeleton, 'go.mod': 'module raftlab.example/lab\n\ngo 1.24\n' };
  assert.deepEqual(withTodaysGo(earlier), skeleton);
});

test("a learner's own go.mod stays as it is", () => {
  for (const own of ['module 6.5840\n\ngo 1.24\n', 'module raftlab.example/lab\n\ngo 1.21\n'])
    assert.deepEqual(withTodaysGo({ 'go.mod': own }), { 'go.mod': own });
  assert.deepEqual(withTodaysGo({}), {});
});
