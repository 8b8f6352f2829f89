// The scenes of all steps, the end of a chapter, and the end of the path.
import assert from 'node:assert/strict';
import { afterEach, beforeEach, test } from 'node:test';
import type { Page } from 'playwright-core';
import { loadPath } from '../../src/steps/load.ts';
import { openSite, type Site } from '../browser/browser.ts';
import { onSteps } from '../browser/steps.ts';

const path = await loadPath('en', true);
let site: Site;
let page: Page;
let errors: string[];
let steps: ReturnType<typeof onSteps>;

beforeEach(async () => {
  site = await openSite({ serviceWorkers: 'block', viewport: { width: 1366, height: 768 } });
  ({ page, errors } = await site.open('steps/'));
  steps = onSteps(page);
});
afterEach(async () => {
  await site.close();
  assert.deepEqual(errors, []);
});

test('each step’s solution ends its problem, and together they pass the last step', async () => {
  for (const { number, name, solution } of path.steps) {
    await steps.open(name);
    assert.equal(await steps.scene(), 'done', `the cluster shows the problem of step ${number}`);
    await page.locator('.prompt.problem').waitFor();
    await steps.write(solution);
    assert.equal(await steps.scene(), 'missed', `the problem of step ${number} is gone`);
  }

  await steps.fromWorkingCode(); // the learner's own code stays in the first draft
  await steps.draft(0);
  await steps.check();
  assert.equal(await steps.act(), 'You have written every step');
});

/** A step, a part of its solution, what replaces that part, and what the scene may then say. */
const MISTAKES: [string, string, string, RegExp?][] = [
  ...[0, 1, 2].map((peer): [string, string, string] => ['heartbeat', 'peer != rf.me', `peer == ${peer}`]),
  ['start', 'rf.log = append', '_ = append', /was given the command, but its log stays empty/],
  ['install', 'rf.commitUpTo(index)', ''],
];

for (const [name, right, wrong, says] of MISTAKES)
  test(`the scene of ${name} says only what happened, with “${wrong}” for “${right}”`, async () => {
    const { solution } = path.steps.find((s) => s.name === name)!;
    await steps.open(name);
    await steps.fromWorkingCode();
    await steps.write(solution.replace(right, wrong));
    assert.equal(await steps.scene(), says ? 'done' : 'missed');
    if (says) assert.match(await page.locator('.prompt.problem').innerText(), says);
  });

test('after a chapter’s exam, the home page continues with the next chapter', async () => {
  await steps.open('follow');
  await steps.fromWorkingCode();
  await steps.write(path.steps[8]!.solution);
  await steps.check();
  // The gesture can also be made on the server itself.
  await page.locator('.prompt.question', { hasText: 'Crash it' }).waitFor();
  await page.locator('.node.leader').click();
  await steps.press('Crash');
  await page.locator('.prompt.question', { hasText: 'has taken over' }).waitFor();
  assert.equal(await steps.act(), 'Your cluster survives a crash');
  await page.locator('.prompt').getByRole('link', { name: 'Next: Exam' }).click();
  await steps.check();
  await page.getByText('You passed the exam').waitFor();

  const { page: home } = await site.open('');
  await home.getByRole('link', { name: 'Continue: Step 10' }).first().waitFor();
  await home.close();
});

test('the finished Raft survives everything, and its link runs the same code', async () => {
  await steps.open('exam-compaction');
  await steps.fromWorkingCode();
  await steps.check();
  assert.equal(await steps.act(), 'You have built Raft');
  const files = await steps.files();

  await steps.press('Share your Raft');
  await page.getByRole('link', { name: 'This link' }).click();
  await page.getByText('This is someone else’s code').waitFor();
  await page.locator('.prompt.question', { hasText: 'Five servers' }).waitFor();
  assert.deepEqual(await steps.files(), files);
});
