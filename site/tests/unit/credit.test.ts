// Tests that a pass credits the learner only with the learner's own exercises.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type CourseItem, finishedItems, hasReachedFinale, idsToStore } from '../../src/lesson/curriculum.ts';
import {
  countWrittenLines,
  findCreditedExercises,
  findEarnedItems,
  findOwnExercises,
} from '../../src/steps/credit.ts';
import { fillGap, solvedFolder } from '../../src/steps/folder.ts';
import { loadExercises } from '../../src/steps/load.ts';

const exerciseSet = await loadExercises('en', true);
const { steps } = exerciseSet;
const solved = solvedFolder(exerciseSet, steps.length);
const items = steps.flatMap(({ name, exam }) => [
  { kind: 'step', name, ids: [`steps/${name}`] },
  ...exam.slice(0, 1).map((part) => ({ kind: 'exam', name: `exam-${part}`, ids: [`exams/${part}`] })),
]) as CourseItem[];

/** Passes the checks of the named items in turn, and returns the names of the finished items. */
function pass(done: Set<string>, names: string[], files = solved, givenCount = steps.length): string[] {
  for (const name of names) {
    const checked = [name, ...[...finishedItems(items, done)].map((item) => item.name)];
    const own = findOwnExercises(steps, files, givenCount);
    const credited = findCreditedExercises(steps, own, checked);
    const earned = findEarnedItems(items, items.find((item) => item.name === name)!, credited);
    for (const id of idsToStore(items, earned, done)) done.add(id);
  }
  return [...finishedItems(items, done)].map((item) => item.name);
}

test('a learner who starts step 26 from working code finishes only that step and its exam', () => {
  const done = new Set<string>();
  assert.deepEqual(pass(done, ['install', 'exam-compaction']), ['install', 'exam-compaction']);
  assert.ok(hasReachedFinale(items, done));

  const own = findOwnExercises(steps, solved, steps.length - 1);
  assert.equal(countWrittenLines(own, solved), steps.at(-1)!.solution.match(/\S.*/g)!.length);
});

test('the last exam finishes everything in a draft that was given nothing, even with our exact solutions', () => {
  assert.equal(pass(new Set(), ['exam-compaction'], solved, 0).length, items.length);
});

test('an exam on our code alone finishes nothing', () => {
  assert.deepEqual(pass(new Set(), ['exam-compaction']), []);
});

test('a learner who checks every step finishes everything, even with our exact solutions', () => {
  const done = new Set<string>();
  const names = [...steps.map((s) => s.name), 'exam-compaction'];
  assert.equal(pass(done, names).length, items.length);
  assert.deepEqual([...done].sort(), items.flatMap((item) => item.ids).sort());
});

test('a later check finishes an unchecked step that the learner rewrote, but not one with an added print', () => {
  const [first, second] = steps;
  const withFirst = (code: string) => ({
    ...solved,
    [first!.file]: fillGap(first!, solved[first!.file]!, code),
  });
  const rewritten = withFirst(first!.solution.replace('rf.currentTerm++', 'rf.currentTerm += 1'));
  assert.deepEqual(pass(new Set(), [second!.name], rewritten), [first!.name, second!.name]);
  assert.deepEqual(pass(new Set(), [second!.name], withFirst(`println()\n${first!.solution}`)), [
    second!.name,
  ]);
});

test('stored progress keeps its ticks', () => {
  assert.equal(pass(new Set(['steps/install']), [steps[0]!.name]).length, steps.length);
});
