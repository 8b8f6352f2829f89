// Tests the exercise page (steps/), including shared links and moving code to and from the grade command. In each
// exercise, which the page calls a step, the learner fills a gap between a STEP and an END comment.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, test } from 'node:test';
import type { Page } from 'playwright-core';
import { encodeCodeLink } from '../../src/cluster/share.ts';
import { nextItem } from '../../src/lesson/curriculum.ts';
import { ProgressStore } from '../../src/progress/progress.ts';
import { addCodeUpTo, solvedFolder, startingFolder } from '../../src/steps/folder.ts';
import { encodeFolderLink } from '../../src/steps/link.ts';
import { loadExercises } from '../../src/steps/load.ts';
import { withCluster } from '../../src/storage/realCluster.ts';
import { fromZip, toZip } from '../../src/workbench/folder.ts';
import { realCluster } from '../downloads.ts';
import { GRADE } from '../tools.ts';
import { memoryStorage } from '../unit/memoryStorage.ts';
import { findAxeViolations } from './accessibility.ts';
import { openSite, type Site } from './browser.ts';
import { readFolder, stepTo, TOOLCHAIN } from './coding.ts';
import { assertLogHas, exercisePage, recordFirstMovement } from './steps.ts';
import { openWarmSite } from './warm.ts';

test('a build without solutions contains none', async () => {
  const without = JSON.stringify(await loadExercises('en', false));
  for (const { name, solution } of (await loadExercises('en', true)).steps)
    assert.ok(!without.includes(JSON.stringify(solution).slice(1, -1)), name);
});

test('the website and grade init provide the same code for each exercise', async (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'steps-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const exerciseSet = await loadExercises('zh', true);
  for (const { number, name } of exerciseSet.steps) {
    execFileSync(GRADE, ['init', '--lang', 'zh', '--step', `${number}`, join(dir, name)]);
    const terminal = readFolder(join(dir, name));
    assert.deepEqual(
      { ...terminal, ...withCluster(startingFolder(exerciseSet, number - 1), realCluster())! },
      terminal,
    );
    assert.deepEqual(addCodeUpTo(exerciseSet, terminal, 1), terminal);
  }
});

test('Continue never skips an unwritten exercise', () => {
  // The first letter of an ID is the item's kind. Each case lists the finished items, and the expected next item.
  const kinds = { l: 'lesson', s: 'step', e: 'exam' } as const;
  const curriculum = 'l1 s1 l2 s2 e1 s3 l3'
    .split(' ')
    .map((id) => ({ kind: kinds[id[0] as 'l'], ids: [id] }));
  for (const [done, next] of [
    ['l1', 's1'],
    ['l1 s1', 'l2'],
    ['l1 l2', 's1'],
    ['l1 l2 l3', 's1'],
    ['l1 code/election', 's1'],
    ['l1 e1', 's3'],
    ['s2', 'e1'],
    ['s2 e1', 's3'],
    ['l1 s1 l2 s2 e1 s3 l3', undefined],
  ])
    assert.equal(nextItem(curriculum, new Set(done!.split(' ')))?.ids[0], next, done!);
});

test('an exercise plays its problem before the compiler has loaded, and the learner can type', async (t) => {
  const site = await openSite({ serviceWorkers: 'block' });
  t.after(() => site.close());

  let deliver = (): void => {};
  const delivery = new Promise<void>((resolve) => (deliver = resolve));
  await site.context.route(TOOLCHAIN, (route) => delivery.then(() => route.continue()));
  await site.context.addInitScript(recordFirstMovement);

  const { page, errors } = await site.open('steps/');
  const steps = exercisePage(page);
  await page.locator('html[data-moved]').waitFor();
  await page.locator('.recorded-stage .prompt', { hasText: 'nothing happens' }).waitFor();
  await steps.write('// early');
  assert.deepEqual(await findAxeViolations(page), []);

  await steps.open('vote');
  await page.locator('.recorded-stage .prompt', { hasText: /S\d and S\d now lead/ }).waitFor();
  assert.equal(await page.locator('.node.leader').count(), 2);

  // This recording ends during the pause at a key event. "Replay" must still go back to before the election.
  await steps.press('Replay');
  await page.locator('.recorded-stage .node.candidate').first().waitFor();

  // Let the stalled downloads finish. The live cluster must replace the recording, and the edit must survive.
  await steps.open('candidate');
  deliver();
  assert.equal(await steps.scene(), 'done');
  assert.equal(await page.locator('.recorded-stage').count(), 0);
  await page.locator('.cm-gap', { hasText: '// early' }).waitFor();

  // Undo and the timeline are hidden until the learner interacts with the cluster.
  const controls = page.locator('.dock .time:visible, .tools button:has-text("Undo")');
  assert.equal(await controls.count(), 0);
  await page.locator('.node').first().click();
  assert.equal(await controls.count(), 2);
  assert.deepEqual(errors, []);
});

describe('a learner on a laptop', () => {
  let site: Site;
  let page: Page;
  let errors: string[];
  let steps: ReturnType<typeof exercisePage>;
  const ownSolution = 'rf.currentTerm += 1; rf.role = candidate; rf.votedFor = rf.me; rf.votes = 1';
  const verdict = () => page.locator('.failed > h2').innerText();

  beforeEach(async () => {
    site = await openWarmSite({ viewport: { width: 1366, height: 768 } });
    ({ page, errors } = await site.open('steps/#candidate'));
    steps = exercisePage(page);
  });
  afterEach(async () => {
    await site.close();
    assert.deepEqual(errors, []);
  });

  test('code that uses the state without the lock is shown as a race', async () => {
    await steps.write(`${ownSolution}\ngo func() { println(rf.currentTerm) }()`);
    await steps.check();
    await page.locator('.passed').waitFor();
    const races = page.locator('.problem-list[aria-busy=false]');
    assert.match(
      await races.innerText(),
      /[Dd]ata race on rf\.currentTerm.*without a lock.*println.*Take rf\.mu/s,
    );
    await races.locator('.place').first().click();
    await page.locator('.cm-activeLine', { hasText: 'println' }).waitFor();

    await steps.open('timer');
    assert.equal(await races.count(), 0);
  });

  test('Esc and Tab leave the editor, also with a selection', async () => {
    await steps.write(ownSolution);
    for (const key of ['ControlOrMeta+a', 'Escape', 'Tab']) await page.keyboard.press(key);
    assert.equal(await page.locator('.cm-content:focus').count(), 0);
  });

  test('the optional lesson opens in another tab', async () => {
    const [lesson] = await Promise.all([
      site.context.waitForEvent('page'),
      page.getByRole('link', { name: 'Optional: lesson' }).click(),
    ]);
    await lesson.waitForURL(/lessons\/06/);
    assert.match(page.url(), /#candidate$/);
  });

  test('a missing brace is one error in the gap, and other exercises link to it', async () => {
    await steps.open('ask');
    await steps.write('for peer := range rf.peers {\ngo rf.ask(peer, args)');
    const problems = page.locator('.write .list li');
    await problems.getByText('is never closed').waitFor();
    assert.equal(await problems.count(), 1);
    assert.equal(await problems.getByRole('link').count(), 0);
    await page.locator('.cm-gap:has(.cm-lintRange-error)', { hasText: 'for peer' }).waitFor();

    await steps.open('candidate');
    await problems.getByRole('link', { name: 'This error is in step 3' }).click();
    await page.waitForURL(/#ask$/);
  });

  test('a lesson links to its exercise', async () => {
    await page.goto(`${site.url}lessons/06-terms-and-elections/`);
    await page.waitForSelector('.scenes[data-ready]');
    await page.locator('.scenes li a').last().click();
    await page.getByRole('link', { name: 'Code it' }).click();
    await page.waitForURL(/steps\/#candidate$/);
  });

  test('exercise 1 first shows its problem, and only its gap can be edited', async () => {
    await page.locator('.prompt', { hasText: 'nothing happens' }).waitFor();
    const height = async (hasText: string) =>
      (await page.locator('.cm-line', { hasText }).boundingBox())!.height;
    assert.equal(
      await height('// startElection runs'),
      await height('rf.persist()'),
      'the comment fits a line',
    );
    assert.ok((await page.locator('.cluster').boundingBox())!.width > 480);

    const code = () => page.locator('.cm-content').innerText();
    assert.doesNotMatch(await code(), /timedOut/);
    await page.locator('.cm-content').focus();
    for (const key of ['Backspace', 'Backspace', 'Backspace', 'Delete', 'Delete'])
      await page.keyboard.press(key);
    await page.getByText('Write between the STEP and END lines').waitFor();

    await page.getByLabel('Whole file').check();
    await steps.write('');
    await page.getByText('The STEP and END lines have to stay').waitFor();
    assert.match(await code(), /timedOut.*STEP 1: Become a candidate\s+\/\/ END 1/s);
    await page.getByLabel('Whole file').uncheck();

    await steps.check();
    assert.equal(await verdict(), 'Step 1 isn’t written yet');
  });

  test('an exercise fails, passes, and shows its success before the next problem', async () => {
    await steps.write(ownSolution.replace('votes = 1', 'votes = 0'));
    await steps.check();
    assert.equal(await verdict(), 'Step 1 isn’t right yet');
    assert.equal(await page.locator('.problem-list').count(), 0);

    await steps.write(ownSolution);
    await steps.check();
    assert.match(await page.locator('.passed').innerText(), /Step 1 works\s+Next: Step 2/);
    assert.equal(await steps.act(), 'Your servers run for election');
    assert.doesNotMatch(await page.locator('.stepper').innerText(), /Still to fix|time out together/);
    assert.equal(await page.getByRole('link', { name: 'Next: ' }).count(), 1);
    await page.locator('a:focus', { hasText: 'Next: Step 2' }).waitFor();
    assert.match((await steps.files())['raft/election.go']!, /\n\trf.currentTerm \+= 1\n\trf.role/, 'gofmt');
    assert.deepEqual(await findAxeViolations(page), []);

    await page.locator('.passed').getByRole('link', { name: 'Next: Step 2' }).click();
    await page.locator('.prompt.problem', { hasText: 'time out together' }).waitFor();
    await page.locator('.text h2:focus').waitFor();
    for (const help of ['Hint 1', 'Hint 2', 'Pseudocode', 'Solution']) await steps.press(help);
    await page.locator('.text pre', { hasText: 'randomMillis(300, 600)' }).waitFor();
  });

  test('a mistake in an earlier exercise is named and marked there, and then repaired', async () => {
    await steps.write(ownSolution);
    await steps.open('vote');
    await page.getByText('haven’t written yet: 2. Wait').waitFor();
    await steps.fromWorkingCode();
    const { steps: all } = await loadExercises('en', true);
    await steps.write(all[5]!.solution);
    await steps.open('term');
    await steps.write(all[3]!.solution.replace('term >', 'term >='));

    await steps.open('vote');
    await steps.check();
    assert.equal(await verdict(), 'The mistake is in step 4');
    assert.match(await page.locator('.cm-gap').first().innerText(), /STEP 4/);
    assert.match(await page.locator('.cm-lit').first().innerText(), /rf\.votedFor = nobody/);
    assert.doesNotMatch(await page.locator('.stepper').innerText(), /\.star|seed|points|grade /);
    const { y, height } = (await page.locator('.failed').boundingBox())!;
    assert.ok(y + height <= 768);

    await steps.write(all[3]!.solution);
    await steps.check();
    const ticks = page.locator('.stops option', { hasText: '✓' });
    assert.equal(await ticks.count(), 2, 'the learner typed steps 4 and 6, and the others are our code');

    await page.locator('.prompt.question button:focus').waitFor();
    assert.equal(await steps.act(), 'One vote in each term');
    await page.locator('.passed a:focus').waitFor();
    assert.equal(await page.locator('.node.leader').count(), 1);

    // Selecting a message highlights the lines of code that handled it.
    const player = page.locator('.raftlab-player');
    await player.press('Home');
    await stepTo(page, /leader/);
    while (!/sends.*reply/.test(await page.locator('.live .caption').innerText()))
      await player.press('Shift+ArrowLeft');
    await page.locator('.message').last().dispatchEvent('click');
    await page
      .locator('.cm-lit', { hasText: /role: candidate → leader/ })
      .first()
      .waitFor();
  });

  test('an exercise stays on its recording until the first edit', async () => {
    await steps.write(ownSolution);
    await steps.scene();
    await steps.open('timer');
    await page.locator('.recorded-stage').getByRole('button', { name: 'Run your code' }).waitFor();
    assert.equal(await page.locator('.live').getAttribute('data-busy'), 'false');

    await steps.write('// soon');
    await page.locator('.live[data-current=true] .program-stage').waitFor();
  });

  test('the learner can go on after the first verdict, and the pass or a late failure follows', async () => {
    const { steps: all } = await loadExercises('en', true);
    const ticks = page.locator('.stops option', { hasText: '✓' });
    /** Checks step 7, and opens step 8 as soon as the first verdict appears. */
    async function checkAndGoOn(): Promise<void> {
      await steps.open('late');
      await steps.press('Check');
      await page.waitForFunction(() => {
        if (!document.querySelector('.stepper:has(.earlier-tests) .passed')) return false;
        location.hash = 'heartbeat';
        return true;
      });
    }

    await steps.open('late');
    await steps.fromWorkingCode();
    await steps.write(all[6]!.solution);
    await steps.open('term');
    await steps.write(
      all[3]!.solution.replace('rf.votedFor = nobody', 'rf.votedFor = nobody; rf.resetTimer()'),
    );
    await checkAndGoOn();
    assert.match(
      await page.locator('.late').innerText(),
      /Step 7 isn’t finished after all.*timer should run on/s,
    );
    await assertLogHas(page, 'timer should run on');
    assert.equal(await ticks.count(), 0);

    await page
      .locator('.late')
      .getByRole('link', { name: /step 4/i })
      .click();
    await page.locator('.cm-gap', { hasText: 'STEP 4' }).waitFor();
    await steps.write(all[3]!.solution);
    await page.locator('.late').waitFor({ state: 'detached' });

    // A check of the unwritten step 8 interrupts the earlier tests of step 7, but must not lose the pass.
    await checkAndGoOn();
    await page.locator('.cm-gap', { hasText: 'STEP 8' }).waitFor();
    await steps.check();
    assert.equal(await verdict(), 'Step 8 isn’t written yet');
    assert.equal(await ticks.count(), 2, 'the learner typed steps 4 and 7');
  });

  test('the next lesson opens only after the pass is recorded', async () => {
    // Finish lesson 7, so that lesson 8 follows step 5. The page's source lists the lesson's IDs.
    const storage = memoryStorage();
    new ProgressStore(() => storage).add(new Set((await page.content()).match(/07-timeouts\/[\w-]+/g)));
    await page.evaluate(
      (entries) => void Object.assign(localStorage, entries),
      Object.fromEntries(storage.texts),
    );
    await page.reload();

    await steps.open('count');
    await steps.fromWorkingCode();
    await steps.write((await loadExercises('en', true)).steps[4]!.solution);
    await steps.press('Check');
    const clicked = await page.waitForFunction(() => {
      const next = document.querySelector<HTMLAnchorElement>('.stepper:has(.earlier-tests) .passed .next');
      if (!next) return false;
      const warnsOfUnload = !dispatchEvent(new Event('beforeunload', { cancelable: true }));
      next.click();
      return `${next.pathname} ${warnsOfUnload}`;
    });
    assert.match(String(clicked), /lessons\/08.* true$/);
    await page.waitForURL(/lessons\/08/);
    assert.match(await page.evaluate(() => localStorage.getItem('raftlab-progress-3')!), /count/);
  });

  test('a wrong log is drawn in three rows', async () => {
    await steps.open('conflict');
    await steps.fromWorkingCode();
    await steps.write('if index <= rf.lastIndex() {\nrf.deleteFrom(index)\n}');
    await steps.check();
    const rows = await page.locator('.failed .log-rows tbody tr').all();
    assert.deepEqual(await Promise.all(rows.map((row) => row.locator('th, .sr-only').allTextContents())), [
      ['Before', 'term 1', 'term 2', 'term 2'],
      ['Expected', 'term 1', 'term 2', 'term 2'],
      ['Yours', 'term 1', 'no entry, wrong', 'no entry, wrong'],
    ]);
    assert.match(await page.locator('.log-rows figcaption').innerText(), /without the placeholder/);
    assert.deepEqual(await findAxeViolations(page), []);
  });

  async function waitForGapInView(step: number): Promise<void> {
    for (const mark of [`STEP ${step}`, `END ${step}`])
      await page.waitForFunction((text) => {
        const line = [...document.querySelectorAll('.cm-gap')].find((l) => l.textContent.includes(text));
        const box = line?.getBoundingClientRect();
        // If the line is scrolled out of view, elementFromPoint returns null or another element.
        return (
          box && line!.contains(document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2))
        );
      }, mark);
  }

  test('a gap far down a file is in view when its exercise opens', async () => {
    await steps.open('restrict');
    await waitForGapInView(20);
  });

  test('a gap at the end of a long function stays in view when the editor loses room', async () => {
    await steps.open('learn');
    await waitForGapInView(15);
    await page.setViewportSize({ width: 1366, height: 568 });
    await waitForGapInView(15);
    await page.setViewportSize({ width: 1366, height: 768 });
  });

  test('zips go to the terminal and back, and no draft is lost', async (t) => {
    const dir = mkdtempSync(join(tmpdir(), 'steps-'));
    t.after(() => rmSync(dir, { recursive: true }));
    await steps.write(ownSolution);
    await steps.open('restrict');
    await steps.fromWorkingCode();
    execFileSync(GRADE, ['init', '--lang', 'en', '--step', '20', dir]);
    const terminal = fromZip(toZip(readFolder(dir)));
    assert.deepEqual(await steps.download(), terminal);

    const buffer = Buffer.from(toZip({ ...terminal, 'raft-step.txt': '9\r\n' }));
    await page
      .locator('input[type=file]')
      .setInputFiles({ name: 'raft.zip', mimeType: 'application/zip', buffer });
    await page.waitForURL(/#follow$/);
    await page.reload();
    await steps.draft(0);
    assert.ok((await steps.files())['raft/election.go']!.includes(ownSolution));
  });

  test('undo brings back nothing from another draft', async () => {
    await steps.open('timer');
    await steps.write('// only in the first draft');
    for (const change of [steps.fromWorkingCode, () => steps.draft(0)]) {
      await change();
      const drafts = await steps.stored();
      await page.locator('.cm-content').press('ControlOrMeta+z');
      assert.deepEqual(await steps.stored(), drafts);
    }
  });
});

describe('a visitor with a link', async () => {
  const exerciseSet = await loadExercises('en', true);
  const theirs = solvedFolder(exerciseSet, exerciseSet.steps.length);
  const link = await encodeFolderLink(exerciseSet.skeleton, theirs);
  let site: Site;
  let page: Page;
  let errors: string[];
  let steps: ReturnType<typeof exercisePage>;
  const notice = () => page.getByText('This is someone else’s code');
  async function readCode(): Promise<void> {
    await page.getByRole('link', { name: 'Read the code' }).click();
    await notice().waitFor();
  }
  const ticks = () => page.locator('.stops option', { hasText: '✓' }).count();
  const follow = (fragment: string | null) => page.goto(`${site.url}steps/#${fragment}`);

  beforeEach(async () => {
    site = await openWarmSite();
    ({ page, errors } = await site.open(`steps/#${link}`));
    steps = exercisePage(page);
  });
  afterEach(async () => {
    await site.close();
    assert.deepEqual(errors, []);
  });

  test('it opens on the running cluster, also after a reload', async () => {
    await page.getByText('Can you break this Raft?').waitFor();
    await page.reload();
    await page.locator('.prompt.question', { hasText: 'Five servers' }).waitFor();
    assert.doesNotMatch(await page.locator('.stepper').innerText(), /Check|Exam|You have built/);
    assert.deepEqual(await findAxeViolations(page), []);
    await steps.press('Write your own Raft');
    await page.waitForURL(/#candidate$/);
  });

  test('the shared code is not stored, and checking it finishes no exercise', async () => {
    await readCode();
    await steps.open('candidate');
    await steps.check();
    await page.getByText('This code passes').waitFor();
    assert.equal(await ticks(), 0);
    assert.deepEqual(await steps.stored(), {});

    await steps.press('Go to your own code');
    await notice().waitFor({ state: 'detached' });
    await steps.check();
    await page.getByText('Step 1 isn’t written yet').waitFor();
  });

  test('a link with too much code is refused', async () => {
    await readCode();
    await steps.press('Go to your own code');
    await notice().waitFor({ state: 'detached' });
    const drafts = await steps.stored();
    await follow(await encodeCodeLink({ 'raft/election.go': `// STEP 1:${'\n'.repeat(1e6)}` }));
    await page.getByText('more than 200 KB or 5000 lines').waitFor();
    assert.equal(await notice().count(), 0);
    assert.deepEqual(await steps.stored(), drafts);
  });

  test('the first edit makes a new draft, and keeps the first one', async () => {
    await readCode();
    await steps.open('candidate');
    await steps.write('// mine');
    await page.getByText('This is a new draft').waitFor();
    assert.equal(await notice().count(), 0);
    const drafts = await steps.stored();
    assert.equal(drafts['raftlab-steps'], '1');
    assert.deepEqual(JSON.parse(drafts['raftlab-steps/0']!), solvedFolder(exerciseSet, 0));
    assert.match(drafts['raftlab-steps/1']!, /\/\/ mine/);

    await follow(link);
    await readCode();
    assert.deepEqual(await steps.stored(), drafts);
    await page.reload();
    await steps.open('candidate');
    await page.locator('.cm-gap', { hasText: '// mine' }).waitFor();
  });
});
