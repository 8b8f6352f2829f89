// Tests that a pass credits the learner only with the learner's own exercises.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Files } from '../../src/grader/api.ts';
import { type CourseItem, finishedItems, hasReachedFinale, idsToStore } from '../../src/lesson/curriculum.ts';
import { countWrittenLines, findEarnedItems, findOwnExercises } from '../../src/steps/credit.ts';
import { fillGap, findGap, solvedFolder, startingFolder } from '../../src/steps/folder.ts';
import { loadExercises } from '../../src/steps/load.ts';

const exerciseSet = await loadExercises('en', true);
const { steps } = exerciseSet;
const solved = solvedFolder(exerciseSet, steps.length);
const given = startingFolder(exerciseSet, steps.length);
const items = steps.flatMap(({ name, exam }) => [
  { kind: 'step', name, ids: [`steps/${name}`] },
  ...exam.slice(0, 1).map((part) => ({ kind: 'exam', name: `exam-${part}`, ids: [`exams/${part}`] })),
]) as CourseItem[];

/** Passes the checks of the named items in turn, and returns the names of the finished items. */
function pass(done: Set<string>, names: string[], files = given): string[] {
  for (const name of names) {
    const own = findOwnExercises(steps, files);
    const earned = findEarnedItems(items, items.find((item) => item.name === name)!, own);
    for (const id of idsToStore(items, earned, done)) done.add(id);
  }
  return [...finishedItems(items, done)].map((item) => item.name);
}

/** Returns the draft of given code after an edit of one exercise's gap. */
function edited(number: number, edit: (code: string) => string): Files {
  const exercise = steps[number - 1]!;
  const code = edit(findGap(exercise, given)!.code);
  return { ...given, [exercise.file]: fillGap(exercise, given[exercise.file]!, code) };
}

test('a learner who writes only step 26 finishes only that step and its exam', () => {
  const { solution } = steps.at(-1)!;
  const files = edited(26, () => solution);
  const done = new Set<string>();
  assert.deepEqual(pass(done, ['install', 'exam-compaction'], files), ['install', 'exam-compaction']);
  assert.ok(hasReachedFinale(items, done));
  assert.equal(countWrittenLines(steps, files), solution.match(/\S.*/g)!.length);
});

test('the last exam finishes everything in a draft that was given nothing, even with our exact solutions', () => {
  assert.equal(pass(new Set(), ['exam-compaction'], solved).length, items.length);
});

test('no check of our code finishes anything', () => {
  assert.deepEqual(
    pass(
      new Set(),
      items.map((item) => item.name),
    ),
    [],
  );
  assert.equal(countWrittenLines(steps, given), 0);
});

test('an exam on our code earns no tick, even if the learner has finished its steps in another draft', () => {
  assert.equal(pass(new Set(['steps/follow']), ['exam-election']).length, 9);
});

for (const [what, edit, lineCount] of [
  ['types our lines again', () => steps[0]!.solution, 4],
  ['rewrites one line below the mark', (code) => code.replace('rf.currentTerm++', 'rf.currentTerm += 1'), 1],
  ['adds a print', (code) => `println()\n${code}`, 0],
  ['deletes a line', (code) => code.replace('rf.votes = 1', ''), 0],
  ['takes a note', (code) => code.replace('rf.votes = 1', 'rf.votes = 1 // my own vote'), 0],
  ['comments out a line', (code) => code.replace('rf.votes = 1', '// rf.votes = 1'), 0],
  ['gets Windows line endings', (code) => code.replaceAll('\n', '\r\n'), 0],
] satisfies [string, (code: string) => string, number][])
  test(`the credit of a learner who ${what} in a given step`, () => {
    const files = edited(1, edit);
    assert.equal(countWrittenLines(steps, files), lineCount);
    assert.deepEqual(pass(new Set(), [steps[1]!.name], files), lineCount > 0 ? [steps[0]!.name] : []);
  });

test('stored progress keeps its ticks', () => {
  assert.equal(pass(new Set(['steps/install']), [steps[0]!.name]).length, steps.length);
});
