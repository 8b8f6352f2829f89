// Makes each kind of mistake on a small phone, and finds the answer inside the window. Where code fails, the whole log
// must have the learner's prints.
import assert from 'node:assert/strict';
import { afterEach, beforeEach, test } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { clinicMessages } from '../../src/clinic/messages.ts';
import { cases } from '../cases.ts';
import type { Site } from './browser.ts';
import { diagnose } from './clinic.ts';
import { PART_1, waitForCompiler } from './coding.ts';
import { assertInView } from './inView.ts';
import { openPageWith, waitForTaskEnd } from './lessons.ts';
import { SMALL_PHONE } from './pages.ts';
import { setPace } from './playground.ts';
import { assertLogHas, exercisePage, FINAL_VERDICT, STEP_1 } from './steps.ts';
import { openWarmSite } from './warm.ts';

const PRINT = 'println("my print")';

let site: Site;
let page: Page;
let errors: string[];

beforeEach(async () => {
  site = await openWarmSite({ viewport: SMALL_PHONE });
});
afterEach(async () => {
  await site.close();
  assert.deepEqual(errors, []);
});

const compileError = () => page.locator('.result .list li', { hasText: 'oops' });
const runButton = () => page.locator('.runbar > .btn').first();
const scrollTop = (): Promise<number> => page.locator('.desk').evaluate((desk) => desk.scrollTop);
const cursorLine = (): Promise<string> => page.innerText('.cm-activeLineGutter:not(:empty)');

/** Starts the tests with a tap or with the shortcut, and waits for `answer`. It must be in view, and take no focus. */
async function runAndFind(how: 'tap' | 'shortcut', answer: Locator): Promise<void> {
  await page.locator('.runbar > .btn.main:enabled').waitFor();
  const control = how === 'tap' ? runButton() : page.locator('.cm-content');
  await (how === 'tap' ? control.click() : control.press('ControlOrMeta+Enter'));
  await assertInView(answer);
  assert.ok(await control.evaluate((e) => e === document.activeElement), 'the focus has moved');
}

/** Types a compile error at the cursor. Only the run button may scroll to it, and the cursor must stay. */
async function makeCompileError(): Promise<void> {
  await page.locator('.cm-content').focus();
  await page.keyboard.insertText('oops()');
  await assertInView(page.locator('.cm-activeLine'));
  const [top, line] = [await scrollTop(), await cursorLine()];
  await compileError().waitFor();
  assert.equal(await scrollTop(), top, 'typing has scrolled the page');

  await runAndFind('tap', page.locator('.refused b'));
  await assertInView(compileError());
  assert.equal(await cursorLine(), line);

  // Backspace removes the right text only if the cursor is still in its column.
  await page.locator('.cm-content').focus();
  for (const _ of 'oops()') await page.keyboard.press('Backspace');
  await page.locator('.result .list:not(.findings) li').first().waitFor({ state: 'detached' });
}

async function replaceAll(code: string): Promise<void> {
  await page.locator('.cm-content').press('ControlOrMeta+a');
  await page.keyboard.insertText(code);
}

test('a step shows a compile error, a wrong result, a panic and a hint', async () => {
  ({ page, errors } = await site.open('steps/#candidate'));
  const steps = exercisePage(page);
  await page.locator('.runbar > .btn.main:enabled').waitFor();
  await steps.write(''); // puts the cursor into the gap
  await makeCompileError();

  await steps.write(`${PRINT}\nrf.currentTerm++`);
  await runAndFind('tap', page.locator(`${FINAL_VERDICT} > h2`));
  await assertInView(page.locator('.failure > h2'));
  await assertLogHas(page, 'my print');

  // The editor has the focus, so its jump to the faulty line could take the page along.
  await steps.write(`${STEP_1}\nrf.peers[99] = nil`);
  await runAndFind('shortcut', page.locator(`${FINAL_VERDICT} .failure > h2`, { hasText: 'out of range' }));
  await assertInView(page.locator('.failed > h2'));

  await page.locator('.text .help button').click();
  await assertInView(page.locator('.text > section'));
});

test('an exam shows a compile error and a wrong result', async () => {
  ({ page, errors } = await site.open('steps/#exam-election'));
  const steps = exercisePage(page);
  await steps.fromWorkingCode();
  await steps.press('RequestVote');
  await makeCompileError();

  await page.keyboard.insertText(PRINT);
  await runAndFind('shortcut', page.locator(`${FINAL_VERDICT} > h2`));
  await assertInView(page.locator('.failed > .sentence'));
  await assertLogHas(page, 'my print');
});

test('a lab shows a compile error and a wrong result, unless the learner types on', async () => {
  ({ page, errors } = await site.open('code/election/'));
  await waitForCompiler(page);
  const vote = 'rf.votedFor = args.Candidate';
  await replaceAll(PART_1.replace(vote, `${PRINT}\nreturn\n${vote}`));
  await page.keyboard.insertText('func _() {\n\n}');
  await page.keyboard.press('ArrowUp');
  await makeCompileError();

  await runAndFind('tap', page.locator('.verdict h2'));
  await assertInView(page.locator('.failure > h2'));
  await assertLogHas(page, 'my print');

  await runButton().click();
  await page.locator('.cm-content').focus();
  // A new line keeps the code compiling, and opens no list of completions.
  await page.keyboard.press('Enter');
  await assertInView(page.locator('.cm-activeLine'));
  const top = await scrollTop();
  await page.locator('.verdict .edited').waitFor();
  await assertInView(page.locator('.cm-activeLine'));
  assert.equal(await scrollTop(), top);

  await page.locator('.desk').evaluate((desk) => desk.scrollTo(0, 0));
  const dataTransfer = await page.evaluateHandle(() => new DataTransfer());
  await page.locator('body').dispatchEvent('drop', { dataTransfer });
  assert.equal(await scrollTop(), 0, 'a drop without files has scrolled the page');

  const damaged = { name: 'raft.zip', mimeType: 'application/zip', buffer: Buffer.from('no zip') };
  await page.locator('input[type=file]').setInputFiles(damaged);
  await assertInView(page.locator('.notice.bad'));
});

test('a repair in the clinic shows a compile error, an endless loop and its success', async () => {
  ({ page, errors } = await diagnose(site, 'en', '02-one-vote-for-life'));
  await page.setViewportSize(SMALL_PHONE);
  const repair = (body: string) => `package raft\n\nfunc (rf *Raft) becomeFollower(term int) {\n${body}\n}`;
  await replaceAll(repair(''));
  await page.keyboard.press('ArrowUp');
  await makeCompileError();

  await replaceAll(repair(`${PRINT}\nfor rf.currentTerm < term { rf.votedFor = nobody }`));
  await runAndFind('tap', page.locator('[data-verdict=failed] > h2'));
  await assertInView(page.locator('[data-verdict=failed] .quoted').last());
  assert.match(await page.innerText('[data-verdict=failed]'), /becomeFollower is stuck in a loop/);
  assert.doesNotMatch(await page.innerText('[data-verdict=failed]'), /deadlock/i);
  assert.match(await page.innerText('.failure > h2'), /^Server \d is stuck in an endless loop\.$/);
  await assertLogHas(page, 'my print');

  await replaceAll(
    repair(`rf.role = follower
if term > rf.currentTerm { rf.currentTerm = term; rf.votedFor = nobody; rf.persist() }`),
  );
  await page.getByRole('button', { name: clinicMessages('en').test, exact: true }).click();
  await assertInView(page.locator('[data-verdict=passed] h2'));
  await assertInView(page.locator('[data-rule]'));

  // The edit removes the player of the repaired run, which is still simulating.
  await page.getByRole('tab', { name: 'Cluster' }).click();
  await page.locator('.program-stage .node').first().waitFor();
  await page.locator('.cm-content').press('Space');
  await page.locator('.program-stage').waitFor({ state: 'detached' });
});

/** Opens a task, and makes a prediction. */
async function predict(path: string, id: string): Promise<Locator> {
  ({ page, errors } = await site.open(path));
  await openPageWith(page, `[data-task="${id}"]`);
  const task = page.locator(`[data-task="${id}"]`);
  await task.locator('.choice').first().click();
  await page.waitForSelector(`[data-of="${id}"][data-cluster=on]`);
  return task;
}

for (const [path, id] of cases<[path: string, id: string]>(
  [
    ['lessons/06-terms-and-elections/', 'two-candidates'],
    ['zh/lessons/14-membership/', 'two-majorities'],
  ],
  [
    ['lessons/03-majority/', 'three-of-five'],
    ['lessons/08-split-votes/', 'let-chance-decide'],
    ['zh/lessons/14-membership/', 'joint-consensus'],
  ],
))
  test(`the task ${id} ends with the verdict on its prediction`, async () => {
    const task = await predict(path, id);
    await task.locator('summary').click();
    await task.locator('details button').last().click();
    await setPace(page, '10');
    await waitForTaskEnd(page, id);
    await assertInView(task.locator('.expected'));
    await assertInView(page.locator('.won h2'));
    if (id === 'two-majorities') await assertInView(page.locator('.lesson-stage .over .broken'));
  });

test('a lesson shows a wrong action, a broken promise and the verdict, and leaves the focus alone', async () => {
  const task = await predict('lessons/06-terms-and-elections/', 'forgotten-vote');
  const act = async (node: number, name: string): Promise<void> => {
    await page.locator(`[data-node="${node}"]`).click();
    await page.getByRole('button', { name, exact: true }).click();
  };

  await act(0, 'Crash');
  await assertInView(task.locator('.setback'));
  await task.locator('.setback button').click();
  await task.locator('.setback').waitFor({ state: 'detached' });
  await page.keyboard.press('Escape');

  for (const [node, name] of [
    [2, 'Crash'],
    [2, 'Restart'],
    [1, 'Time out'],
  ] as const) {
    await act(node, name);
    await page.locator('.pop').waitFor({ state: 'detached' });
    await assertInView(task.locator('.next'));
  }
  const focused = await page.evaluateHandle(() => document.activeElement);
  await waitForTaskEnd(page, 'forgotten-vote');
  await assertInView(task.locator('.expected'));
  await assertInView(page.locator('.lesson-stage .over .broken'));
  assert.ok(await focused.evaluate((e) => e === document.activeElement), 'the focus has moved');
});

test('a story shows the verdict on its prediction', async () => {
  ({ page, errors } = await site.open('lessons/07-timeouts/'));
  const story = page.locator('.lesson-scene.open .narration[data-ready]');
  await story.waitFor();
  // Check and click in the same callback, so that "Next" can't skip the question.
  await page.waitForFunction(() => {
    if (document.querySelector('.lesson-scene.open .narration .choice')) return true;
    document.querySelector<HTMLElement>('.scenes .next')!.click();
    return false;
  });
  await story.locator('.choice').first().click();
  await assertInView(story.locator('.expected', { hasText: /You were right|In fact/ }));
});

test('a question shows why the answer at the bottom of the text is wrong', async () => {
  ({ page, errors } = await site.open('lessons/00-crash-the-leader/'));
  await openPageWith(page, '[data-question=why-votes]');
  const wrong = page.locator('[data-question=why-votes] .choice:not([data-correct])').first();
  await wrong.evaluate((choice) => choice.scrollIntoView({ block: 'end' }));
  await wrong.locator('input').check();
  await assertInView(wrong.locator('.why'));
  assert.equal(await wrong.locator('input:focus').count(), 1);
});
