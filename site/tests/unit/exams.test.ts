// Tests the exams' copies, the callers that tasks refer to, and the conversion for a year of MIT's course.
import './svelte.ts';
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import type { Files } from '../../src/grader/api.ts';
import { findCaller } from '../../src/steps/caller.ts';
import { convertForCourse } from '../../src/steps/course.ts';
import { fillGap, findAnswers, solvedFolder } from '../../src/steps/folder.ts';
import { loadExercises } from '../../src/steps/load.ts';
import { emptied, findDiffering, findObstacle, findUnwritten, takenOver } from '../../src/steps/rewrite.ts';
import { findMethod } from '../../src/steps/source.ts';
import { listVersions, readVersion } from '../../src/storage/versions.ts';
import { fakeBrowser } from './fakeBrowser.ts';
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
      assert.equal(findObstacle(rewrite!, own), undefined);
      const copy = emptied(rewrite!, own);
      assert.deepEqual(findUnwritten(rewrite!, own), []);
      assert.deepEqual(findUnwritten(rewrite!, copy), rewrite!.methods);
      for (const helper of rewrite!.removed) assert.equal(findMethod(copy, helper), undefined);
      assert.deepEqual(JSON.parse(api.check(JSON.stringify(copy), 'raft-steps')).problems ?? [], []);
    }
});

test('copies and downloads are the same as in the terminal', () => {
  // The fixture explains its format. TestSourceEdits runs it through the Go code.
  const fixture = new URL('../../../grader/internal/learn/steps/testdata/source.txtar', import.meta.url);
  const folders: Record<string, Files> = {};
  for (const section of readFileSync(fixture, 'utf8').split(/^-- /m).slice(1)) {
    const [, folder, name, code] = /^([^/]+\/[^/]+)\/(\S+) --\n(.*)/s.exec(section)!;
    folders[folder!] = { ...folders[folder!], [name!]: code! };
  }

  const rewrite = { ...steps[8]!.rewrite!, methods: ['f'], removed: ['helper'] };
  const apply = (edit: string, own: Files): Files => {
    if (edit !== 'copy') return convertForCourse(courses.find((c) => c.name === edit)!, own);
    return findObstacle(rewrite, own) ? { refused: '' } : emptied(rewrite, own);
  };
  const mapCode = (files: Files, change: (code: string) => string): Files =>
    Object.fromEntries(Object.entries(files).map(([name, code]) => [name, change(code)]));
  const toWindows = (code: string) => `\ufeff${code.replaceAll('\n', '\r\n')}`;
  const normalize = (code: string) => code.replace(/[\ufeff\r]/g, '').replaceAll('\n\t\n', '\n');

  assert.ok('imports/copy' in folders);
  for (const [folder, want] of Object.entries(folders)) {
    const [name, edit] = folder.split('/');
    if (edit === 'own') continue;
    const own = folders[`${name}/own`]!;
    for (const files of [own, mapCode(own, toWindows)])
      assert.deepEqual(mapCode(apply(edit!, files), normalize), want, folder);
  }
});

test('a copy takes over a corrected step, and keeps the rewrite', () => {
  const [count, vote, rewrite] = [steps[4]!, steps[5]!, steps[8]!.rewrite!];
  const { file } = count;
  const own = solvedFolder(exerciseSet, 9);
  const copy = emptied(rewrite, own);
  copy[file] = copy[file]!.replace('// EXAM:', 'mine() //');

  // Neither spacing nor a step inside RequestVote counts.
  own[file] = fillGap(vote, fillGap(count, own[file]!, count.solution.replaceAll('\t', '  ')), 'other()\n');
  assert.deepEqual(findDiffering(rewrite, steps, own, copy), []);

  own[file] = fillGap(count, own[file], 'log.Print()\n').replace('package raft\n', '$&\nimport "log"\n');
  assert.deepEqual(findDiffering(rewrite, steps, own, copy), [count]);
  copy[file] = takenOver(count, own, copy);
  assert.deepEqual(findDiffering(rewrite, steps, own, copy), []);
  for (const want of ['mine()', 'log.Print()', 'import "log"']) assert.ok(copy[file].includes(want), want);
});

test('a draft stores a copy at its first edit, and keeps it apart from its own code', () => {
  const stored = fakeBrowser().texts;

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

test('each of our answers is kept if a key overwrites it, however much the other steps contain', async () => {
  for (const step of steps) {
    fakeBrowser();
    const solved = solvedFolder(exerciseSet, steps.length);
    const drafts = new Drafts(solved, (files) => findAnswers(steps, files));
    drafts.open((files) => files);
    drafts.write(step.file, fillGap(step, solved[step.file]!, 'c\n'));

    const [version] = await listVersions('steps');
    assert.deepEqual(
      version && (await readVersion(version.id)),
      solved,
      `a version with step ${step.number}`,
    );
  }
});

test('a short answer in an exam’s copy is kept if a key overwrites it', async () => {
  fakeBrowser();
  const drafts = new Drafts({ 'raft/a.go': 'own' });
  drafts.open((files) => files);
  drafts.showCopy({ folder: 'exams/x', create: () => ({ 'raft/a.go': 'given\n' }) });
  const answer = 'given\nreply.Term = rf.currentTerm\n';
  for (const text of [answer, 'given\nc']) drafts.write('raft/a.go', text);

  const [version] = await listVersions('exams/x');
  assert.deepEqual(version && (await readVersion(version.id)), { 'raft/a.go': answer });
});
