// Tests the exams' rewrites and the finale on the exercise page (steps/).
import assert from 'node:assert/strict';
import { afterEach, beforeEach, test } from 'node:test';
import type { Page } from 'playwright-core';
import type { Files } from '../../src/grader/api.ts';
import { convertForCourse } from '../../src/steps/course.ts';
import { solvedFolder } from '../../src/steps/folder.ts';
import { loadExercises } from '../../src/steps/load.ts';
import { fromZip, toZip } from '../../src/workbench/folder.ts';
import { findAxeViolations } from './accessibility.ts';
import { captureDownload, type Site } from './browser.ts';
import { assertLogHas, exercisePage } from './steps.ts';
import { openWarmSite } from './warm.ts';

const exerciseSet = await loadExercises('en', true);
const ANSWER = `rf.mu.Lock(); defer rf.mu.Unlock(); rf.seeTerm(args.Term); reply.Term = rf.currentTerm
if args.Term < rf.currentTerm || (rf.votedFor != nobody && rf.votedFor != args.CandidateId) { return }
rf.votedFor = args.CandidateId; rf.resetTimer(); `;

let site: Site;
let page: Page;
let errors: string[];
let steps: ReturnType<typeof exercisePage>;

beforeEach(async () => {
  site = await openWarmSite({ viewport: { width: 1366, height: 768 } });
  ({ page, errors } = await site.open('steps/#exam-election'));
  steps = exercisePage(page);
});
afterEach(async () => {
  await site.close();
  assert.deepEqual(errors, []);
});

const editorShows = (text: string) => page.locator('.cm-content', { hasText: text }).waitFor();

/** Types at the end of RequestVote in the exam's copy. */
async function type(code: string): Promise<void> {
  await steps.press('RequestVote');
  await page.keyboard.insertText(code);
}

test('a rewrite fails until it is right, survives a reload, and leaves the steps’ code alone', async () => {
  await steps.fromWorkingCode();
  await editorShows('EXAM: Write this function');
  const before = await steps.files();
  await steps.check();
  assert.equal(await page.locator('.failed > h2').innerText(), 'Not written yet: RequestVote');
  assert.deepEqual(await findAxeViolations(page), []);

  await type(ANSWER);
  await steps.check();
  await page.locator('.failed.wrong .own').waitFor();

  await page.reload();
  await type('\nreply.VoteGranted = true');
  await steps.check();
  assert.match(await page.locator('.passed').innerText(), /You passed the exam/);
  assert.equal(await page.locator('.stops option', { hasText: '✓' }).count(), 1, 'only the exam');
  assert.equal(await steps.act(), 'Your cluster survives two crashes');

  // Each check has left a version with its result, and the chapter's end offers a backup.
  await page.locator('.passed').getByRole('button', { name: 'Save a backup' }).waitFor();
  await steps.press('Versions');
  await page.getByRole('radio', { name: /✓ (\d+) of \1 tests pass/, checked: true }).waitFor();
  assert.equal(await page.getByRole('radio', { name: '✗' }).count(), 2);
  await steps.press('Close');

  // Step 9 is in a file of the same name, but undo must not bring the exam's code there.
  await steps.open('follow');
  await editorShows('STEP 9');
  await page.locator('.cm-content').press('ControlOrMeta+z');
  const after = await steps.files();
  assert.equal(after['raft/election.go'], before['raft/election.go']);
  assert.match(
    after['exams/election/election.go']!,
    /rf\.seeTerm\(args\.Term\)[^}]*\}[^}]*VoteGranted = true/,
  );
});

test('a failed rewrite quotes its line, marks it in the editor, and shows its run', async () => {
  await steps.fromWorkingCode();
  await type('reply.Term = rf.log[99].Term');
  await steps.check();
  assert.match(await page.locator('.failed .own').innerText(), /election\.go:\d+.*reply\.Term = rf\.log/s);
  await page.locator('.cm-wrong', { hasText: 'rf.log[99]' }).waitFor();
  await page.locator('.live[data-busy=false] [data-test^="election/"]').waitFor();
});

test('a rewrite that passes the tests but breaks a rule fails with its line', async () => {
  await steps.fromWorkingCode();
  await type(`rf.mu.Lock(); defer rf.mu.Unlock(); rf.seeTerm(args.Term)
if rf.votedFor != nobody && rf.votedFor != args.CandidateId { return }
rf.votedFor = args.CandidateId; reply.VoteGranted = true`);
  await steps.check();
  assert.match(await page.locator('.failed .own').innerText(), /election\.go:\d+/);
  assert.equal(await page.locator('.failed .failure').isVisible(), false);
  await page.locator('.failed summary').click();
  assert.equal(await page.innerText('.caption .is-cause'), await page.innerText('.failure > h2'));
  assert.doesNotMatch(await page.innerText('.failed'), /later\.go/);
  await page.locator('.own-code summary').click();
  assert.match(await page.innerText('.own-code pre'), /func \(rf \*Raft\) RequestVote.*STEP 6/s);
  assert.equal(await page.locator('.stops option', { hasText: '✓' }).count(), 0);
});

test('a rewrite fails for a script, whose run the cluster shows, and then for a data race', async () => {
  await steps.fromWorkingCode();
  await type(`${ANSWER.replace('args.Term < rf.currentTerm || ', '')}reply.VoteGranted = true`);
  await steps.check();
  assert.match(
    await page.innerText('.failed > h2'),
    /breaks this rule: a request of an older term gets no vote/,
  );
  await page.locator('.live[data-busy=false] [data-test="rules_election/old_request"]').waitFor();

  await steps.press('Start the rewrite again');
  await type(`${ANSWER.replace('rf.mu.Lock(); defer rf.mu.Unlock(); ', '')}reply.VoteGranted = true`);
  await steps.check();
  assert.equal(await page.innerText('.failed > h2'), 'The server has a data race');
  assert.equal(await page.locator('.stops option', { hasText: '✓' }).count(), 0);
});

test('a rewrite can be skipped or begun again, and comes back from a zip', async () => {
  await steps.fromWorkingCode();
  await type('// my attempt');
  const saved = await steps.files();

  await steps.skipRewrite();
  await editorShows('STEP 9');
  // The button is gone, so a screen reader reads on at the heading.
  await page.locator('.text h2:focus').waitFor();
  await steps.press('Write this chapter’s functions yourself');
  await editorShows('my attempt');

  await steps.press('Start the rewrite again');
  await page.getByText('This is a new draft').waitFor();
  assert.ok(!('exams/election/election.go' in (await steps.files())));
  await steps.draft(0);
  await editorShows('my attempt');

  const buffer = Buffer.from(toZip(saved));
  await page
    .locator('input[type=file]')
    .setInputFiles({ name: 'raft.zip', mimeType: 'application/zip', buffer });
  await editorShows('STEP 9');
  await steps.open('exam-election');
  await editorShows('my attempt');
});

test('a copy takes over a corrected step, and its later.go can be edited', async () => {
  await steps.fromWorkingCode();
  await type('// my attempt');
  await steps.open('count');
  await steps.write(`${exerciseSet.steps[4]!.solution}_ = "corrected"`);
  await steps.open('exam-election');
  await page.getByText('Step 5 differs from your copy').waitFor();
  await steps.press('Take over step 5');
  await page.getByText('Step 5 differs from your copy').waitFor({ state: 'detached' });
  await type(' goes on');

  await page.getByLabel('File', { exact: true }).selectOption('raft/later.go');
  await page.locator('.cm-content').press('ControlOrMeta+End');
  await page.keyboard.insertText('// my edit');
  const files = await steps.files();
  assert.match(files['exams/election/election.go']!, /corrected/);
  assert.match(files['exams/election/election.go']!, /my attempt goes on/);
  assert.match(files['exams/election/later.go']!, /my edit/);
  assert.doesNotMatch(files['raft/later.go']!, /my edit/);
});

test('code with a syntax error is not copied', async () => {
  await steps.fromWorkingCode();
  await steps.open('count');
  await steps.write('if true {');
  await steps.open('exam-election');
  await page.getByText('because raft/election.go has a syntax error').waitFor();
  await editorShows('STEP 9');
});

test('a task’s caller is shown with the call marked', async () => {
  await steps.open('late');
  assert.match(await page.locator('.caller mark').innerText(), /rf\.still\(candidate/);
  assert.deepEqual(await findAxeViolations(page), []);
});

/** Opens the finale as a learner who has passed the last exam with a rewrite, so that the steps' code is untested. */
async function openFinaleAfterRewrite(own: Files, passed: string[] = []): Promise<void> {
  const draft = JSON.stringify({ ...own, 'exams/compaction/raft.go': 'package raft\n' });
  await page.evaluate(
    ({ text, done }) => {
      localStorage.setItem('raftlab-progress', JSON.stringify({ raftlab: 'progress', version: 1, done }));
      localStorage.setItem('raftlab-steps/0', text);
      history.replaceState(null, '', '#finale');
    },
    { text: draft, done: [...passed, 'rewrite/code/compaction'] },
  );
  await page.reload();
}

const finaleTestsAre = (state: string) => page.locator(`.finale-tests[data-state=${state}]`).waitFor();

test('the finale runs the last tests while the learner plays, and then congratulates', async () => {
  const { finale } = exerciseSet;
  const own = solvedFolder(exerciseSet, exerciseSet.steps.length);
  await openFinaleAfterRewrite(own, ['steps/install']);
  await finaleTestsAre('running');
  assert.equal(await page.getByText(finale.unproven).count(), 0);

  assert.equal(await steps.act(), 'Nothing was lost');
  await finaleTestsAre('passed');
  await page.getByRole('heading', { name: finale.built }).waitFor();
  assert.equal(await page.locator('.stops option', { hasText: '✓' }).count(), 30, 'all steps and exams');
  assert.deepEqual(await findAxeViolations(page), []);

  await page.locator('.card .command', { hasText: finale.runCommand }).waitFor();
  // The button has got the focus, so its name begins with the scenario's result.
  const download = page.getByRole('button', { name: /^Nothing was lost\. .* Download it\.$/ });
  const zip = fromZip((await captureDownload(page, () => download.click())).bytes);
  assert.equal(zip['raft/election.go'], own['raft/election.go']);
  assert.ok('main.go' in zip, 'the download has the program for that command');

  await page.reload();
  assert.equal(await page.locator('.finale-tests').getAttribute('data-state'), 'passed');
});

test('the finale leads to a mistake in the steps’ code, and records no pass', async () => {
  const { finale } = exerciseSet;
  const own = solvedFolder(exerciseSet, exerciseSet.steps.length);
  const alwaysTrue = 'func() bool { println("my print"); return true }()';
  own['raft/election.go'] = own['raft/election.go']!.replace('rf.currentTerm == term', alwaysTrue);
  await openFinaleAfterRewrite(own);
  await finaleTestsAre('failed');
  await page.getByRole('heading', { name: finale.failing }).waitFor();
  assert.equal(await page.getByText(finale.unproven).count(), 2, 'at the top, and next to the course’s zip');
  assert.equal(await page.locator('.stops option', { hasText: /✓ \d+\./ }).count(), 0);
  assert.deepEqual(await findAxeViolations(page), []);

  await assertLogHas(page, 'my print');
  // The next visit knows only the verdict, and has to run the tests again for their log.
  await page.reload();
  await assertLogHas(page, 'my print');

  await steps.press('Find the mistake');
  await page.locator('.failed[data-step="7"]').waitFor();
  assert.equal(await page.locator('.stops option:checked').getAttribute('value'), 'exam-compaction');
});

test('the finale downloads the steps’ code for a year, and leads to the Raft lab', async () => {
  const own = solvedFolder(exerciseSet, exerciseSet.steps.length);
  await openFinaleAfterRewrite(own);

  await page.getByText(exerciseSet.finale.course.text).waitFor();
  await page.getByText(/src\/raft1\/apply\.go, .*commit your work first/).waitFor();
  const course = exerciseSet.courses.find((c) => c.name === '6.824-2021')!;
  await page.getByLabel('Course year').selectOption({ label: course.name });
  const { bytes } = await captureDownload(page, () => steps.press('Download for this year'));
  // Importing a zip strips its top folder.
  const files = Object.entries(fromZip(bytes)).map(([name, code]) => [`src/${name}`, code]);
  assert.deepEqual(Object.fromEntries(files), convertForCourse(course, own));

  await page.getByRole('link', { name: 'Open the Raft lab' }).click();
  await page.waitForURL(/code\/election/);
});
