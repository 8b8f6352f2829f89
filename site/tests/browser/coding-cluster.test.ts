// Tests the live cluster of the lab pages, which runs the code in the editor and lets the learner inject faults.
// coding-page.ts opens a fresh `page` for each test.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { beforeEach, test } from 'node:test';
import { GRADE } from '../tools.ts';
import { captureDownload } from './browser.ts';
import {
  importFiles,
  openFile,
  PART_1,
  readFolder,
  readTxtar,
  replaceCode,
  root,
  runTests,
  selectLab,
  stepTo,
  waitForNewRun,
} from './coding.ts';
import { button, cli, page } from './coding-page.ts';
import { assertInView } from './inView.ts';

beforeEach(() => page.locator('.live .node').first().waitFor());

const leader = () => page.locator('.node.leader');
const activeLine = () => page.locator('.cm-activeLine').innerText();
/** The statement that records a vote in PART_1, a correct leader election. Tests plant bugs by replacing it. */
const VOTE = 'rf.votedFor = args.Candidate';

/** Enters correct election code, crashes the first leader, and pauses when the next leader is elected. */
async function replaceTheLeader(): Promise<void> {
  await replaceCode(page, PART_1);
  await stepTo(page, /leader/);
  await leader().click();
  await button('Crash').click();
  await page.locator('.node.down').waitFor();
  await stepTo(page, /leader/);
}

test('the editor opens at the first TODO, next to the skeleton’s five servers', async () => {
  assert.match(await activeLine(), /TODO part 1/);
  assert.equal(await page.locator('select.file > option').count(), 1);
  await page.getByText('they send no messages').waitFor();
  assert.equal(await page.locator('.node:not(.down)').count(), 5);
});

test('a correct part 1 elects a leader, and another one after a crash', async () => {
  await replaceCode(page, PART_1);
  await page.locator('.node.candidate', { hasText: 'I stand in' }).waitFor();
  await stepTo(page, /leader/);

  const first = await leader().getAttribute('data-node');
  await leader().click();
  await button('Crash').click();
  await page.locator(`[data-node="${first}"].down`).waitFor();

  await button(/Undo/).click();
  await page.locator(`[data-node="${first}"].leader`).waitFor();
  await button('Redo').click();
  await page.locator(`[data-node="${first}"].down`).waitFor();

  await stepTo(page, /leader/);
  assert.notEqual(await leader().getAttribute('data-node'), first);
});

test('the notice of an action tells what the learner’s servers did', async () => {
  await replaceCode(page, PART_1);
  await stepTo(page, /leader/);
  const follower = page.locator('.node:not(.leader)').first();
  const name = await follower.getAttribute('data-name');
  for (const [action, notice] of [
    ['Propose a', `${name} refuses`],
    ['Cut off', `Done: Cut off ${name}`],
    ['Heal its links', `Done: Heal ${name}`],
  ] as const) {
    await page.click(`.node[data-name=${name}]`);
    await button(action).click();
    await page.locator('.said', { hasText: notice }).waitFor();
  }
});

test('the run of the previous edit doesn’t play if it appears while the tests need the CPU', async () => {
  // Hold back the start of the cluster's next run, and all runs of tests.
  const held = await page.evaluateHandle(() => {
    const { postMessage } = Worker.prototype;
    const start: { release?: () => void } = {};
    Worker.prototype.postMessage = function (request) {
      const send = (): void => postMessage.call(this, request);
      if (request.name === 'livePlay') start.release = send;
      else if (request.name !== 'run') send();
    };
    return start;
  });
  const shown = replaceCode(page, PART_1);
  await page.waitForFunction((start) => start.release, held);
  await button('Run').click();
  await button('Cancel').waitFor();

  await held.evaluate((start) => start.release!());
  await shown;
  assert.equal(await page.locator('.live').getByRole('button', { name: 'Play', exact: true }).count(), 1);
});

test('a message leads to its handler, and a variable to its last change', async () => {
  await replaceTheLeader();
  await stepTo(page, /votes for .* 1/, 'ArrowLeft');
  await page.locator('.raftlab-player').press('ArrowLeft');
  await page.locator('.message:has(.ballot)').first().dispatchEvent('click');
  await page.locator('.cm-lit', { hasText: ') RequestVote(' }).waitFor();
  assert.match(await activeLine(), /args\.Candidate\s*votedFor: -1 → \d/);
  await page.locator('.cm-lit', { hasText: 'Granted = true' }).waitFor();

  await page.locator('.raftlab-player').press('Escape');
  await page.getByRole('button', { name: 'Details' }).click();
  await page
    .locator('.servers tr', { hasText: 'role' })
    .getByRole('button', { name: 'candidate' })
    .first()
    .click();
  assert.match(await activeLine(), /rf\.role = "candidate"\s*role: "follower" → "candidate"/);
});

test('after an edit the scenario replays, and a click on the difference opens the code', async () => {
  await replaceTheLeader();
  await replaceCode(page, `${PART_1}\n// A harmless edit.\n`);
  await page.locator('.notes .same').waitFor();
  await page.locator('.node.down').waitFor();

  await replaceCode(
    page,
    PART_1.replace(VOTE, 'rf.votedFor = rf.me').replace('Granted = true', 'Granted = false'),
  );
  assert.match(await page.locator('.notes .difference').innerText(), /No longer: S\d votes for S\d/);
  await page.locator('.notes .difference button').click();
  assert.match(await activeLine(), /rf\.votedFor = rf\.me\s*votedFor: -1 → \d/);
  await page.locator('.mark.differs').waitFor();
  await page.locator('.raftlab-player').press('End');
  assert.equal(await leader().count(), 0);
});

for (const [fault, says] of [
  ['for {}', /without (sleeping or )?waiting/],
  ['panic("no")', /[Ss]erver 2 panic/],
] as const) {
  test(`${fault} stops one server and shows its line; grade replay agrees`, async () => {
    const code = PART_1.replace(VOTE, `if rf.me == 2 { ${fault} }\n${VOTE}`);
    await replaceCode(page, code);
    await page.locator('.raftlab-player').press('Home');
    await stepTo(page, /^S2 (fails|keeps running)/);
    // The other servers keep running and must elect a leader. With the busy loop, they already did so before the loop
    // was detected.
    if ((await leader().count()) === 0) await stepTo(page, /leader/);
    assert.equal(await page.locator('.node:has(.fault)').getAttribute('data-node'), '2');
    const trouble = page.locator('.trouble', { hasText: says });
    await trouble.getByRole('button').click();
    assert.ok((await activeLine()).includes(fault));

    // Save the scenario, and check that `grade replay` reports the same failure at the same line.
    await page.locator('.tools .menu > summary').click();
    const scenario = (await captureDownload(page, () => button('Save as a test').click())).bytes.toString();
    const dir = cli.folder({
      ...readTxtar(`${root}labs/raft/skeleton.txtar`),
      'raft/raft.go': code,
      'story.star': scenario,
    });
    const { status, stdout } = spawnSync(GRADE, ['replay', '--json', `${dir}/story.star`, dir], {
      encoding: 'utf8',
    });
    assert.equal(status, 1);
    assert.match(stdout, says);
    assert.ok(stdout.includes(`"${await trouble.getByRole('button').innerText()}"`), 'the same line');
  });
}

test('the best example fits on the screen, at the moment that its text describes', async () => {
  await replaceCode(page, PART_1.replace(VOTE, `return\n${VOTE}`));
  await waitForNewRun(page, () => runTests(page));
  await page.locator('.explained:has(.problem-heading) .failure[aria-busy=false]').waitFor();
  await page.locator('.live[data-busy=false] [data-test="election/initial"]').waitFor();
  for (const what of ['.failure h2', '.failure .place', '.live .stage'])
    await assertInView(page.locator(what).first());
  await assertInView(button('Show a hint'));

  const seconds = Number(/([\d.]+) s/.exec(await page.innerText('.finding'))![1]);
  assert.ok(Math.abs(Number.parseFloat(await page.locator('.clock').innerText()) - 1000 * seconds) < 1);

  // The run leaves the cluster pane with its results, and returns with them.
  const shownTest = page.locator('.live [data-test="election/initial"]');
  await page.locator('.runbar select.what').selectOption('all');
  await shownTest.waitFor({ state: 'detached' });
  await page.locator('.runbar select.what').selectOption('part');
  await shownTest.waitFor();
});

test('a result has the count, the cause and one button, and folds the rest', async () => {
  await page.locator('.runbar select.what').selectOption('election/initial');
  await replaceCode(page, PART_1.replace(VOTE, `return\n${VOTE}`));
  await waitForNewRun(page, () => button('Run').click());
  await page.locator('.failure[aria-busy=false] .cause').waitFor();

  const result = page.locator('.result');
  const folded = [/points/, /The run failed after/, /seed \d/, /Share this run/, /All tests/];
  assert.match(await result.innerText(), /0 of 1 test[\s\S]*Failed check/);
  assert.deepEqual(await result.locator('button:not(.link):visible').allInnerTexts(), ['Show a hint']);
  for (const text of folded) assert.doesNotMatch(await result.innerText(), text);

  await button('Full report').click();
  for (const text of folded) assert.match(await result.innerText(), text);
});

test('a test that passes opens too, and the learner takes over', async () => {
  const renamedLog = Object.fromEntries(
    Object.entries(readFolder(`${root}grader/testdata/correct`)).map(([name, text]) => [
      name,
      text.replace(/(rf\.|\t)log\b(?!\.)/g, '$1buch'),
    ]),
  );
  await waitForNewRun(page, () => importFiles(page, renamedLog));
  await page.locator('.runbar select.what').selectOption('agreement/basic');
  await waitForNewRun(page, async () => assert.match(await runTests(page), /PASSED/));

  // The table of variables shows "disk: ..." if a saved value differs from the value in memory. This server saves its
  // vote while it handles the request, so there must be no difference.
  await page.getByRole('button', { name: 'Details' }).click();
  await page.locator('.raftlab-player').press('Home');
  await stepTo(page, /votes for/);
  assert.doesNotMatch(await page.locator('.servers table').first().innerText(), /disk:/);

  await stepTo(page, /commit/);
  await waitForNewRun(page, () => button('Take over from here').click());
  assert.equal(await page.locator('.notes .difference').count(), 0);

  // This test renamed the field `log` to `buch`, so the live cluster has to ask which field contains the log.
  assert.equal(await page.locator('.node .entry').count(), 0);
  await waitForNewRun(page, () => page.getByLabel('Which field is the log?').selectOption('buch'));
  await leader().click();
  await button('Propose a').click();
  await leader().locator('.entry:not(.open)', { hasText: 'a' }).waitFor();

  await openFile(page, 'raft/raft.go');
  await replaceCode(page, `${renamedLog['raft/raft.go']}\n`);
  await leader().locator('.entry', { hasText: 'a' }).waitFor();
  assert.equal(await page.locator('.question').count(), 0, 'it asks only once');
});

test('the learner can send operations from the clients of a service', async () => {
  await importFiles(page, {
    ...readFolder(`${root}grader/testdata/correct`),
    ...readFolder(`${root}grader/testdata/correct-kv`),
  });
  for (const [lab, operation, answer] of [
    ['kv', 'append', /→ OK/],
    ['lock', 'acquire', /→ .*\d/],
  ] as const) {
    await waitForNewRun(page, () => selectLab(page, lab));
    await stepTo(page, /leader/);
    await page.locator('.node.client').first().click();
    await button(operation).click();
    await stepTo(page, /^C0 gets/);
    await page.locator('.live [hidden] span', { hasText: answer }).waitFor({ state: 'attached' });
  }
});
