// Works through the exercises, the exams that end the chapters, and the finale.
//
// Each exercise has two scenarios (scripted faults and requests) for the live cluster. The problem scenario shows what
// goes wrong without the exercise's code, and the success scenario shows the solution at work. A scenario's state is
// 'done' if it reached its end, and 'missed' if the cluster did not behave as the scenario expects.
import assert from 'node:assert/strict';
import { afterEach, beforeEach, test } from 'node:test';
import type { Page } from 'playwright-core';
import { solvedFolder } from '../../src/steps/folder.ts';
import { encodeFolderLink } from '../../src/steps/link.ts';
import { loadExercises } from '../../src/steps/load.ts';
import { EXAM_SCENARIOS, EXERCISE_SCENARIOS } from '../../src/steps/scenarios.ts';
import { captureDownload, type Site } from '../browser/browser.ts';
import { setPace } from '../browser/playground.ts';
import { exercisePage } from '../browser/steps.ts';
import { openWarmSite } from '../browser/warm.ts';
import { cases } from '../cases.ts';
import { openDownload } from '../downloads.ts';

const exerciseSet = await loadExercises('en', true);
const chapterEnds = exerciseSet.steps.filter((s) => s.exam.length > 0).map((s) => s.number);
const chapters = chapterEnds.map((end, i) => exerciseSet.steps.slice(chapterEnds[i - 1] ?? 0, end));
let site: Site;
let page: Page;
let errors: string[];
let steps: ReturnType<typeof exercisePage>;

beforeEach(async () => {
  site = await openWarmSite({ viewport: { width: 1366, height: 768 } });
  ({ page, errors } = await site.open('steps/'));
  steps = exercisePage(page);
});
afterEach(async () => {
  await site.close();
  assert.deepEqual(errors, []);
});

async function assertScenarioSucceeds(name: string): Promise<void> {
  assert.notEqual(await steps.scene(), 'missed', name);
  // At the normal speed, the player pauses at each event so that the learner can read its caption.
  await setPace(page, '1');
  assert.equal(await steps.act(), (EXERCISE_SCENARIOS[name]?.repaired ?? EXAM_SCENARIOS[name]!).title!.en);
}

// One test for each chapter keeps a failure from hiding the later exercises. A test for each exercise would have to
// start the compiler 26 times.
for (const exercises of cases([chapters[2]!], chapters)) {
  const range = `steps ${exercises[0]!.number} to ${exercises.at(-1)!.number}`;

  test(`${range}: each solution ends its problem, and its check shows the repair`, async () => {
    await steps.open(exercises[0]!.name);
    if (exercises !== chapters[0]) await steps.fromWorkingCode();

    for (const { number, name, solution } of exercises) {
      await steps.open(name);
      assert.equal(await steps.scene(), 'done', `the cluster shows the problem of step ${number}`);
      await page.locator('.prompt.problem').waitFor();
      await steps.write(solution);
      assert.equal(await steps.scene(), 'missed', `the problem of step ${number} is gone`);
      await steps.check();
      await assertScenarioSucceeds(name);
    }
  });
}

test('each success scenario also completes when all later exercises are solved', async () => {
  await page.goto(
    `${site.url}steps/#${await encodeFolderLink(exerciseSet.skeleton, solvedFolder(exerciseSet, exerciseSet.steps.length))}`,
  );
  await page.getByRole('link', { name: 'Read the code' }).click();
  const names = [...Object.keys(EXERCISE_SCENARIOS), ...Object.keys(EXAM_SCENARIOS)];
  for (const name of cases(['vote', 'commit', 'install', 'exam-persistence'], names)) {
    await steps.open(name);
    await assertScenarioSucceeds(name);
  }
});

test('a failed exam opens the likeliest exercise, and offers hints', async () => {
  await steps.open('exam-agreement');
  await steps.fromWorkingCode();
  await steps.open('apply');
  // Plant a bug at log index 45. Only the exam's logs grow that long, so the exercise's own check still passes.
  await steps.write(`if msg.CommandIndex == 45 { return }\n${exerciseSet.steps[15]!.solution}`);
  await steps.open('exam-agreement');
  await steps.skipRewrite();
  await steps.check();
  assert.match(await page.locator('.suspects [aria-pressed=true]').innerText(), /^16\. /);
  assert.match(await page.locator('.cm-gap').first().innerText(), /STEP 16/);
  await steps.press('Show a hint');
  await page.locator('.failed .hint').waitFor();
});

/**
 * Wrong solutions of exercises. Each entry contains the exercise's name, a piece of the correct solution, the wrong
 * code that replaces the piece, and the problem that the page must report. If an entry lists no problem, the scenario
 * that demonstrates the exercise's problem must not complete.
 */
const MISTAKES: [string, string, string, RegExp?][] = [
  ...[0, 1, 2].map((peer): [string, string, string] => ['heartbeat', 'peer != rf.me', `peer == ${peer}`]),
  ['start', 'rf.log = append', '_ = append', /was given the command, but its log stays empty/],
  ['install', 'rf.commitUpTo(index)', ''],
];

for (const [name, right, wrong, says] of cases([MISTAKES[0]!, MISTAKES[3]!], MISTAKES))
  test(`the scenario of ${name} reports only what happened, with “${wrong}” for “${right}”`, async () => {
    const { solution } = exerciseSet.steps.find((s) => s.name === name)!;
    await steps.open(name);
    await steps.fromWorkingCode();
    await steps.write(solution.replace(right, wrong));
    assert.equal(await steps.scene(), says ? 'done' : 'missed');
    if (says) assert.match(await page.locator('.prompt.problem').innerText(), says);
  });

test('after a chapter’s exam, the home page continues with the next chapter', async () => {
  await steps.open('follow');
  await steps.fromWorkingCode();
  await steps.write(exerciseSet.steps[8]!.solution);
  await steps.check();
  await page.locator('.passed').getByRole('link', { name: 'Next: Exam' }).click();
  await steps.skipRewrite();
  await steps.check();
  assert.match(await page.locator('.passed').innerText(), /You passed the exam.*split votes.*\d+ tests/s);

  // The scenario asks the learner to crash the leader. Do that in the server's menu, not with the prompt's button.
  await page.locator('.prompt.question', { hasText: 'Crash it' }).waitFor();
  await page.locator('.node.leader').click();
  await steps.press('Crash');
  await page.locator('.prompt.question', { hasText: 'has taken over' }).waitFor();
  assert.equal(await steps.act(), 'Your cluster survives two crashes');

  const { page: home } = await site.open('');
  await home.getByRole('link', { name: 'Continue: Step 10' }).first().waitFor();
  await home.close();
});

test('the finished Raft survives everything, and its link runs the same code', async () => {
  const { solution } = exerciseSet.steps.at(-1)!;
  await steps.open('install');
  await steps.fromWorkingCode();
  await steps.write(solution);
  await steps.check();
  await steps.open('exam-compaction');
  await steps.skipRewrite();
  await steps.check();
  assert.equal(await page.locator('.stops option', { hasText: '✓' }).count(), 2, 'the rest is our code');
  assert.equal(await page.locator('.passed li').count(), 5, 'the open exams have run too');

  const files = await steps.files();
  await page.getByRole('link', { name: 'Next: Finale' }).click();
  await page.getByRole('heading', { name: 'This Raft is complete' }).waitFor();
  await page.getByText(`You wrote ${solution.match(/\S.*/g)!.length} lines`).waitFor();
  assert.equal(await page.locator('.finale-tests').getAttribute('data-state'), 'passed', 'as in the exam');

  const { page: build } = await site.open('code/');
  await build.getByRole('link', { name: 'Finale: run it and share it' }).waitFor();
  assert.equal(await build.locator('.step-chapters .done').count(), 2);
  await build.close();
  assert.equal(await steps.act(), 'Nothing was lost');
  assert.equal(await page.locator('.trials .survived').count(), 3);

  await steps.press('Share your Raft');
  await page.getByRole('link', { name: 'This link' }).click();
  await page.getByText('Can you break this Raft?').waitFor();
  await page.locator('.prompt.question', { hasText: 'Five servers' }).waitFor();
  assert.deepEqual(
    openDownload((await captureDownload(page, () => steps.press('Download it'))).bytes),
    files,
  );
});
