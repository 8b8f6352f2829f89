// Tests the exams' copies, the callers that tasks refer to, and the conversion for a year of MIT's course.
import './svelte.ts';
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findCaller } from '../../src/steps/caller.ts';
import { convertForCourse } from '../../src/steps/course.ts';
import { solvedFolder } from '../../src/steps/folder.ts';
import { loadExercises } from '../../src/steps/load.ts';
import { emptied, findUnwritten } from '../../src/steps/rewrite.ts';
import { findMethod } from '../../src/steps/source.ts';
import { loadGraderApi } from './graders.ts';

const { Drafts } = await import('../../src/workbench/drafts.svelte.ts');
const exerciseSet = await loadExercises('en', true);
const { steps, courses } = exerciseSet;
const api = await loadGraderApi();

test('each exam’s copy compiles, and lacks exactly its methods', () => {
  const exams = steps.filter((s) => s.rewrite);
  assert.equal(exams.length, 4);
  for (const { number, rewrite } of exams)
    for (const solved of [number, steps.length]) {
      const own = solvedFolder(exerciseSet, solved);
      const copy = emptied(rewrite!, own);
      assert.deepEqual(findUnwritten(rewrite!, own), []);
      assert.deepEqual(findUnwritten(rewrite!, copy), rewrite!.methods);
      for (const helper of rewrite!.removed) assert.equal(findMethod(copy, helper), undefined);
      assert.deepEqual(JSON.parse(api.check(JSON.stringify(copy), 'raft-steps')).problems ?? [], []);
    }
});

test('a copy drops only the imports of its emptied methods', () => {
  const rest = '\t"log"\n\t"time"\n)\n\nvar _ time.Time\n\nfunc (o other) f() { g() }\n\nfunc (r *Raft) f() ';
  const code = `package raft\n\nimport (\n\t"fmt"\n${rest}{ fmt.Print("}", time.Now()) }\n`;
  const rewrite = { folder: '', methods: ['f', 'renamed'], removed: [], body: '{}', task: '' };
  assert.deepEqual(emptied(rewrite, { 'raft/a.go': code }), {
    'raft/a.go': `package raft\n\nimport (\n${rest}{}\n`,
  });
});

test('a draft stores a copy at its first edit, and keeps it apart from its own code', (t) => {
  const stored = new Map<string, string>();
  const value = { getItem: (key: string) => stored.get(key) ?? null, setItem: stored.set.bind(stored) };
  Object.defineProperty(globalThis, 'localStorage', { value, configurable: true });
  t.after(() => Reflect.deleteProperty(globalThis, 'localStorage'));

  const own = { 'go.mod': 'module', 'raft/a.go': 'a', 'raft/b.go': 'b' };
  const copy = { folder: 'exams/x', create: () => ({ ...own, 'raft/a.go': 'empty' }) };
  const load = () => {
    const drafts = new Drafts(own);
    drafts.open((files) => files);
    return drafts;
  };

  let drafts = load();
  drafts.showCopy(copy);
  assert.equal(drafts.files['raft/a.go'], 'empty');
  assert.equal(stored.size, 0);
  drafts.write('raft/a.go', 'rewritten');

  drafts = load();
  assert.deepEqual(drafts.files, own);
  drafts.write('raft/b.go', 'later');
  drafts.showCopy(copy);
  assert.deepEqual(drafts.files, { ...own, 'raft/a.go': 'rewritten' });
  assert.deepEqual(drafts.withoutCopy(copy.folder), { ...own, 'raft/b.go': 'later' });
  assert.deepEqual(JSON.parse(stored.get('raftlab-steps/0')!), {
    ...own,
    'raft/b.go': 'later',
    'exams/x/a.go': 'rewritten',
    'exams/x/b.go': 'b',
  });
});

test('a caller’s marked lines are its calls, at their lines in the file', () => {
  for (const exercise of steps) {
    const files = solvedFolder(exerciseSet, exercise.number - 1);
    const caller = findCaller(exercise, files);
    assert.equal(caller !== undefined, [7, 8, 12, 13, 16, 17].includes(exercise.number), exercise.name);
    for (const { number, text, isCall } of caller?.lines ?? []) {
      assert.equal(files[caller!.file]!.split('\n')[number - 1], text);
      assert.equal(isCall, text.includes(`rf.${exercise.method}(`));
    }
  }
});

test('a download for a course has only the package, without our imports', () => {
  const own = { ...solvedFolder(exerciseSet, steps.length), 'exams/election/raft.go': 'package raft' };
  for (const course of courses) {
    const files = convertForCourse(course, own);
    assert.equal(Object.keys(files).length, 6);
    for (const [name, code] of Object.entries(files)) {
      assert.ok(name.startsWith(`${course.folder}/`), name);
      assert.doesNotMatch(code, /raftlab\.example/);
    }
  }
});
