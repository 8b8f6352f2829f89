// Tests which items of the website's course (such as lessons, exercises and exams) count as finished, and where the
// home page's "Continue" button leads.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ARTICLE_ID,
  type CourseItem,
  findContinueTarget,
  finishedItems,
  hasAllIds,
  rewriteId,
} from '../../src/lesson/curriculum.ts';
import { emptyProgress, type ProgressData } from '../../src/progress/progress.ts';

const KINDS = { a: 'article', l: 'lesson', s: 'step', e: 'exam', p: 'part', c: 'case' } as const;

/**
 * Creates course items from names such as "l1 s1". The first letter gives the kind: article (a), lesson (l),
 * exercise (s), exam (e), lab part (p) or bug clinic case (c).
 *
 * Progress is stored as a set of IDs, and an item's ID is normally its name. A lesson has two tasks, so l1 has the IDs
 * "l1" and "l1+". The exam e1 has the ID "exams/1".
 */
const makeItems = (names: string): CourseItem[] =>
  names.split(' ').map((name) => ({
    kind: KINDS[name[0] as 'l'],
    name,
    label: '',
    title: '',
    href: `/zh/${name}`,
    ids: name[0] === 'l' ? [name, `${name}+`] : [name.replace('e', 'exams/')],
  }));
const curriculum = makeItems('a l1 l2 s1 l3 s2 s3 e1 s4 l4');
const extraItems = makeItems('c1 c2 p1 p2');

/** Returns the target of "Continue", given the finished IDs and the item at which the learner last worked. */
function next(done: string, place: string, answered: ProgressData['answered'] = {}): string {
  const target = findContinueTarget(
    curriculum,
    extraItems,
    { ...emptyProgress(), done: new Set(done.split(' ')), answered },
    place,
  );
  return typeof target === 'string' ? target : target.name;
}

// Each case has a description, the finished IDs, the item at which the learner last worked, and the expected target.
for (const [what, done, place, want] of [
  ['nothing is done', '', '', 'a'],
  ['the article is read', ARTICLE_ID, '', 's1'],
  ['the article is read during a lab', ARTICLE_ID, 'p1', 'p1'],
  ['an earlier release stored the article as the place', 'p1', 'a', 'p1'],
  ['a step is edited, but not passed', '', 's1', 's1'],
  ['a lesson was left for the steps', 'l1 s1 s2', 's2', 's3'],
  ['the steps were left for a lesson', 'l1 s1 s2', 'l1', 'l1'],
  ['an earlier step was edited', 's3', 's1', 'e1'],
  ['the learner skips the lessons', 'l1 l1+ s1', 's1', 's2'],
  ['the learner reads the lessons', 'l2 l2+ s1', 's1', 'l3'],
  ['the learner has read ahead of the code', 'l3 l3+', 'l3', 's1'],
  ['an exam is passed', 's1 exams/1', 'e1', 's4'],
  ['only an exam is left of the code', 's4', 's4', 'e1'],
  ['all steps are done', 's4 exams/1', 's4', 'end'],
  ['a skipped lesson is begun after all steps', 'l1 s4 exams/1', 'l1', 'l1'],
  ['everything is done', 'l1 l1+ l2 l2+ l3 l3+ l4 l4+ s4 exams/1', 'l4', 'end'],
  ['a lab is open whose exam is passed', 's3 exams/1', 'p1', 'p1'],
  ['a case is repaired', 'c1', 'c1', 'c2'],
  ['all cases are repaired', 'c1 c2 l2', 'c2', 'l2'],
  ['the place no longer exists', 'l2', 'gone', 'l2'],
  ['older progress has a lesson, steps and an exam', 'l1 s3 p1 exams/1', '', 's4'],
  ['older progress has only a lab', 'p1', '', 'p1'],
] as const)
  test(`Continue: ${what}`, () => assert.equal(next(done, place), want));

test('without a last location, the latest work counts, and reviews don’t', () => {
  // The last argument maps an ID to the date of its last answer and its number of correct reviews.
  assert.equal(next('l1 s2', '', { l1: ['2026-12-02', 0], s2: ['2026-12-01', 0] }), 'l1');
  assert.equal(next('l1 s2', '', { l1: ['2026-12-02', 1], s2: ['2026-12-01', 0] }), 's3');
  assert.equal(next('s3 exams/1', '', { 'exams/1': ['2026-12-02', 0], s3: ['2026-12-01', 0] }), 's4');
  assert.equal(next('s3 p1', '', { p1: ['2026-12-02', 0], s3: ['2026-12-01', 0] }), 'p1');
});

test('an exercise or exam finishes the earlier exercises, and a lab finishes no exam', () => {
  const names = (done: string) => [...finishedItems(curriculum, new Set(done.split(' ')))].map((s) => s.name);
  assert.deepEqual(names('l1 s2'), ['s1', 's2']);
  assert.deepEqual(names('p1'), []);
  assert.deepEqual(names('s1 p1'), ['s1']);
  assert.deepEqual(names('exams/1'), ['s1', 's2', 's3', 'e1']);
});

test('a rewrite finishes only its exam, and proves nothing about the exercises’ code', () => {
  const exam = curriculum.find((s) => s.name === 'e1')!;
  const done = new Set(['s1', rewriteId(exam)]);
  assert.deepEqual(
    [...finishedItems(curriculum, done)].map((s) => s.name),
    ['s1', 'e1'],
  );
  assert.equal(hasAllIds(exam, done), false);
});
