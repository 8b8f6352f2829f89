// Checks that the current code reads the storage, files and links of earlier releases (from tests/released).
// tests/browser/stored.test.ts opens the same data in the browser.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { decodeLink, decodeTraceLink } from '../../src/cluster/share.ts';
import type { Files, Result } from '../../src/grader/api.ts';
import { lessonNames } from '../../src/lesson/names.mjs';
import type { Lesson, Question } from '../../src/lesson/scenarios.ts';
import { decodeTrace } from '../../src/player/trace.ts';
import { decodeBackup } from '../../src/progress/backup.ts';
import { ProgressStore } from '../../src/progress/progress.ts';
import { EXERCISE_LAB } from '../../src/steps/exercises.ts';
import { addCodeUpTo, findGap } from '../../src/steps/folder.ts';
import { decodeFolderLink } from '../../src/steps/link.ts';
import { loadExercises } from '../../src/steps/load.ts';
import { LAB_PARTS } from '../../src/workbench/labs.ts';
import {
  draftsOf,
  learnersCode,
  progressOf,
  RELEASED,
  readSavedZip,
  savedFile,
} from '../released/released.ts';
import { GRADE } from '../tools.ts';
import { root } from './engine.ts';
import { memoryStorage } from './memoryStorage.ts';

const json = (file: string): unknown => JSON.parse(readFileSync(`${root}labs/${file}`, 'utf8'));
const exerciseSet = await loadExercises('en', true);

/** Returns all IDs that stored progress can refer to, including the "retired" IDs of removed tasks and questions. */
function ids(): Set<string> {
  const lessons = lessonNames().flatMap((name) => {
    const { tasks, questions, retired = {} } = json(`lessons/${name}/lesson.json`) as Lesson;
    const present = [...tasks, ...questions].map((t) => t.id);
    return [...present, ...Object.keys(retired)].map((id) => `${name}/${id}`);
  });
  const cases = readdirSync(`${root}labs/clinic/cases`).map((f) => `clinic/${f.replace('.json', '')}`);
  const parts = Object.values(LAB_PARTS).flatMap((p) => p.map((name) => `code/${name}`));
  return new Set([...lessons, ...cases, ...parts, ...exerciseSet.steps.map((s) => `steps/${s.name}`)]);
}

for (const [release, r] of RELEASED) {
  test(`${release}: every task, question, case, part and exercise keeps its ID`, () => {
    const now = ids();
    assert.deepEqual(
      r.ids.filter((id) => !now.has(id)),
      [],
    );

    const quiz = (json('lessons/quiz/questions.json') as Question[]).map((q) => q.id);
    assert.deepEqual(
      r.quiz.filter((id) => !quiz.includes(id)),
      [],
    );
  });

  test(`${release}: progress is read, also from a file, and one more task loses nothing of it`, () => {
    const was = progressOf(r);
    const file = decodeBackup(r.progressFile).progress;
    assert.deepEqual([file.done, file.answered, file.quiz], [was.done, was.answered, was.quiz]);

    const storage = memoryStorage(r.localStorage);
    new ProgressStore(() => storage).add(new Set(['03-majority/why-odd']));
    const { all } = new ProgressStore(() => storage);
    assert.deepEqual(all.done, new Set([...was.done, '03-majority/why-odd']));
    assert.deepEqual(all.quiz, was.quiz);
    for (const [id, a] of Object.entries(was.answered)) assert.deepEqual(all.answered[id], a);
  });

  test(`${release}: links open`, async () => {
    const fragment = (link: string): string => link.slice(link.indexOf('#') + 1);
    assert.equal((await decodeLink(fragment(r.links.playground)))!.script, r.playground);
    const trace = (await decodeTraceLink(fragment(r.links.run)))!;
    assert.ok(decodeTrace(trace).records.length > 0);
  });
}

const releases = new Map(RELEASED);
const withSteps = releases.get('47a1d1d5')!;

// A draft is a saved copy of the learner's files, in which STEP and END comments mark the gap of each exercise. For
// each draft, `removed` lists the exercises that lack these comments. The only one is exercise 7 in the first draft of
// release 47a1d1d5, where the learner deleted the comments.
for (const [release, removed] of Object.entries({ '47a1d1d5': [[7], []], '40a43ab2': [[]] })) {
  test(`${release}: every exercise keeps its number, and finds its gap in the drafts`, () => {
    const r = releases.get(release)!;
    assert.deepEqual(
      exerciseSet.steps.slice(0, 26).map((s) => s.name),
      r.steps,
    );
    const withoutGap = (files: Files): number[] =>
      exerciseSet.steps
        .slice(0, 26)
        .flatMap((s) => (findGap(s, addCodeUpTo(exerciseSet, files, s.number)) ? [] : [s.number]));
    assert.deepEqual(draftsOf(r).map(withoutGap), removed);
  });
}

test('40a43ab2: the link to a finished Raft has all of its code', async () => {
  const files = await decodeFolderLink(
    exerciseSet.skeleton,
    releases.get('40a43ab2')!.links.code!.split('#')[1]!,
  );
  assert.deepEqual(learnersCode(files!), learnersCode(readSavedZip('40a43ab2/step-26.zip')));
});

/** Writes the files to a temporary folder, and returns its path. The folder is deleted when the test ends. */
function writeTempFolder(t: TestContext, files: Files): string {
  const dir = mkdtempSync(join(tmpdir(), 'released-'));
  t.after(() => rmSync(dir, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, name)), { recursive: true });
    writeFileSync(join(dir, name), text);
  }
  return dir;
}

function grade(...args: string[]): unknown {
  return JSON.parse(execFileSync(GRADE, [...args, '--json'], { encoding: 'utf8' }));
}

test('47a1d1d5: a draft at exercise 4 still passes with the later code added', (t) => {
  const dir = writeTempFolder(t, addCodeUpTo(exerciseSet, draftsOf(withSteps)[1]!, exerciseSet.steps.length));
  const tests = exerciseSet.steps.slice(0, 4).flatMap((s) => s.tests);
  const result = grade(
    '--lab',
    EXERCISE_LAB,
    '--run',
    `^(${tests.join('|')})$`,
    '--seeds',
    '1',
    dir,
  ) as Result;
  assert.deepEqual(
    result.parts.flatMap((p) => p.tests.map((x) => x.status)),
    tests.map(() => 'passed'),
  );
});

test('47a1d1d5: grade replays the saved scenario on the zip of the exercises', (t) => {
  const dir = writeTempFolder(t, readSavedZip('47a1d1d5/step-26.zip'));
  const { status, runs } = grade('replay', savedFile('47a1d1d5/story.star'), dir) as {
    status: string;
    runs: { virtual: number }[];
  };
  assert.equal(status, 'passed');
  assert.ok(runs[0]!.virtual >= 7_833_883_433, 'the story runs to its end');
});

for (const zip of ['47a1d1d5/lab.zip', '40a43ab2/lab.zip', '40a43ab2/step-26.zip']) {
  test(`the command grades ${zip}`, (t) => {
    const dir = writeTempFolder(t, readSavedZip(zip));
    assert.equal((grade('election/initial', '--seeds', '1', dir) as Result).status, 'passed');
  });
}
