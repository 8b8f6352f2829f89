// Tests the stages of an exercise's check, on a fake page whose gradings end when the test says so.
import './svelte.ts';
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as nextTask } from 'node:timers/promises';
import type { Files } from '../../src/grader/api.ts';
import { CancelledError } from '../../src/grader/workerClient.ts';
import type { CheckedPage } from '../../src/steps/checkedPage.ts';
import { addCodeUpTo, padEmptyGaps, solvedFolder } from '../../src/steps/folder.ts';
import { loadExercises } from '../../src/steps/load.ts';
import type { TestSelection, Verdict } from '../../src/workbench/workerPool.ts';

const { BackgroundTests, selectTests } = await import('../../src/steps/backgroundTests.svelte.ts');
const { CheckRunner } = await import('../../src/steps/checkRunner.svelte.ts');
const exerciseSet = await loadExercises('en', true);
const { steps } = exerciseSet;

const ignore = (): void => undefined;
const verdictOf = (status: 'passed' | 'failed'): Verdict =>
  ({
    result: { status },
    runs: [{ part: 'own', test: 'term' }],
    outcomes: [status === 'failed' ? { failure: {} } : {}],
  }) as Verdict;

/** Returns a page on which exercise 7 is open. `next.verdict` is the verdict of its gradings in the foreground. */
function fakePage(files = solvedFolder(exerciseSet, 7)) {
  const next: { verdict: Verdict | undefined } = { verdict: verdictOf('passed') };
  const selections: TestSelection[] = [];
  const secondStages: ((verdict: Verdict) => void)[] = [];
  const passes: string[] = [];
  const background = new BackgroundTests('en', steps, () => ({
    gradeInBackground: (_files, _selection, signal) =>
      new Promise((resolve, reject) => {
        secondStages.push(resolve);
        signal.addEventListener('abort', () => reject(new CancelledError('ended')));
      }),
  }));

  const grading: { verdict?: Verdict | undefined } = {};
  const page = {
    exerciseSet,
    background,
    item: { kind: 'step' },
    isExam: false,
    exercise: steps[6],
    earlierExercises: steps.slice(0, 6),
    exercisesSoFar: steps.slice(0, 7),
    drafts: { files, whole: files },
    subject: { files, selection: 'step 7' },
    noteLabPass: ignore,
    suspects: [],
    keepRun: () => ignore,
    lastCheck: undefined as CheckedPage['lastCheck'],
    savePass: ({ kind }: { kind: string }) => passes.push(kind),
    workbench: {
      grading,
      downloads: { workerPool: { blame: async () => ({ step: 4, shown: 0, cluster: -1, lines: [] }) } },
      formatFiles: ignore,
      showResult: ignore,
      grade: (selection: TestSelection) => {
        selections.push(selection);
        grading.verdict = next.verdict;
      },
    },
  };

  const layout = { showPane: ignore };
  const runner = new CheckRunner(page as unknown as CheckedPage, 'en', layout);
  const check = (): Promise<void> => {
    void runner.run();
    return nextTask();
  };
  const endSecondStage = (status: 'passed' | 'failed'): Promise<void> => {
    secondStages.pop()!(verdictOf(status));
    return nextTask();
  };
  return { page, background, next, selections, passes, check, endSecondStage };
}

const allTests = selectTests(
  'en',
  steps.slice(0, 7).flatMap((s) => s.tests),
);
const edited = (files: Files, file: string, from: string | RegExp, to: string): Files => ({
  ...files,
  [file]: files[file]!.replace(from, to),
});

test('unloading the page can lose a pass only until the earlier tests end', async () => {
  const { background, passes, check, endSecondStage } = fakePage();
  await check();
  assert.deepEqual([background.mayEarnPass, passes], [true, []]);
  await endSecondStage('passed');
  assert.deepEqual([background.mayEarnPass, passes], [false, ['step']]);
});

test('an edit after a click on the next lesson keeps the page open', async () => {
  for (const edits of [false, true]) {
    const { background, check, endSecondStage } = fakePage();
    await check();
    const leaves = background.waitBeforeLeaving();
    if (edits) background.stopOutdated();
    await endSecondStage('passed');
    assert.equal(await leaves, !edits);
  }
});

test('a check has one stage while an earlier exercise is unwritten', async () => {
  const { background, selections, check } = fakePage(
    addCodeUpTo(exerciseSet, solvedFolder(exerciseSet, 3), 7),
  );
  await check();
  assert.deepEqual([selections, background.pending], [[allTests], []]);
});

test('a late failure outlasts a cancelled check, and that code gets no provisional pass again', async () => {
  const { page, background, next, selections, check, endSecondStage } = fakePage();
  await check();
  await endSecondStage('failed');

  next.verdict = undefined;
  await check();
  assert.ok(background.lateFailureOf(page.drafts.files));
  assert.deepEqual(selections.at(-1), allTests);
});

test('a late failure ends the provisional pass, even if the learner has edited the code meanwhile', async () => {
  const { page, check, endSecondStage } = fakePage();
  Object.assign(page, { passed: true });
  await check();
  assert.ok(page.lastCheck);

  page.subject = { ...page.subject, files: edited(page.subject.files, 'raft/raft.go', /^/, '// edited\n') };
  await endSecondStage('failed');
  assert.equal(page.lastCheck, undefined);
});

test('an exam’s pass leaves an exercise’s unfinished tests running', async () => {
  const { page, background, passes, check } = fakePage();
  await check();
  Object.assign(page, { item: { kind: 'exam' }, isExam: true });
  await check();
  assert.deepEqual([passes, background.pending.length], [['exam'], 1]);
});

test('a failure’s card keeps the verdict whose runs it refers to', async () => {
  const { page, next, check, endSecondStage } = fakePage();
  next.verdict = verdictOf('failed');
  await check();
  assert.equal(page.lastCheck?.verdict, next.verdict);
  await endSecondStage('failed');
  assert.notEqual(page.lastCheck?.verdict, next.verdict);
  assert.equal(page.lastCheck?.verdict, page.workbench.grading.verdict);
});

test('a late failure stays while the learner goes on, and goes with any change of the checked code', () => {
  for (const exercise of steps.slice(1, -1)) {
    const { number, file } = exercise;
    const following = steps[number]!;
    const solved = solvedFolder(exerciseSet, number - 1);
    const files = edited(solved, file, new RegExp(`// STEP ${number}:.*\n`), '$&mine()\n');
    const { background } = fakePage();
    background.reportLateFailure(
      { exercise, files, blamed: {} as never, verdict: verdictOf('failed') },
      files,
    );

    const opened = padEmptyGaps(steps, addCodeUpTo(exerciseSet, files, number + 1));
    const goneOn = edited(opened, following.file, new RegExp(`// STEP ${number + 1}:.*\n`), '$&more()\n');
    assert.ok(background.lateFailureOf(goneOn), `step ${number}`);
    assert.equal(background.lateFailureOf(edited(goneOn, file, 'mine()', 'fixed()')), undefined);
    assert.equal(background.lateFailureOf(edited(goneOn, file, /^func .*\n/m, '$&fixHelper()\n')), undefined);
  }
});
