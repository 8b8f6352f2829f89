// Tests editing, compiling and grading on the lab pages, and compares the results with those of the grade command.
// coding-page.ts opens a fresh `page` for each test.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { beforeEach, test } from 'node:test';
import type { Page } from 'playwright-core';
import { extractBuggyFunction, withImports } from '../../src/clinic/serverSource.ts';
import { MAX_LINK_LENGTH } from '../../src/cluster/share.ts';
import type { Result } from '../../src/grader/api.ts';
import { decodeTrace } from '../../src/player/trace.ts';
import { fromZip } from '../../src/workbench/folder.ts';
import { GRADE } from '../tools.ts';
import { comparableResult } from '../unit/graders.ts';
import { captureDownload, openSite } from './browser.ts';
import { readCase } from './clinic.ts';
import {
  assertSameExplanation,
  clickMenuItem,
  importFiles,
  openFile,
  openReport,
  readFolder,
  root,
  runTests,
  selectLab,
  waitForCompiler,
  waitForSave,
  withPlantedBug,
} from './coding.ts';
import { button, cli, page, site } from './coding-page.ts';

const correct = readFolder(`${root}grader/testdata/correct`);

beforeEach(async () => {
  await page.locator('.files > summary').click();
  // Use as many seeds as the calls of the grade command with `--seeds 2`.
  await page.getByLabel('Seeds').fill('2');
  await page.locator('.files > summary').click();
});

async function selectTest(test: string): Promise<void> {
  await page.locator('.runbar select.what').selectOption(test);
}

/** Downloads the submission file. Returns its Result, the graded files, and the raw JSON as `text`. */
async function downloadSubmission(): Promise<
  Result & { format: number; files: Record<string, string>; text: string }
> {
  const { bytes } = await captureDownload(page, () => button('Save the submission').click());
  return {
    ...(JSON.parse(bytes.toString()) as Result & { format: number; files: Record<string, string> }),
    text: bytes.toString(),
  };
}

test('the correct server passes, and the command verifies the submission', async () => {
  await importFiles(page, correct);
  await selectTest('election/initial');
  assert.match(await runTests(page), /PASSED/);
  await page.locator('.tests summary').click();
  assert.match(await page.locator('li[data-test="election/initial"]').innerText(), /ok/);

  const s = await downloadSubmission();
  assert.equal(s.format, 2);
  assert.deepEqual(s.files, correct);

  // `grade batch verify` grades the submitted files again, and compares every run with the submitted result.
  const file = `${cli.folder({})}/submission.json`;
  writeFileSync(file, s.text);
  assert.match(cli.run('batch', 'verify', file), /every trace hash agrees/);
});

test('a server that saves in an endless loop fails as it does in the terminal', async () => {
  const loop = '\tfor i := rf.lastIndex(); i > rf.baseIndex+5; i++ {\n\t\trf.persist()\n\t}\n';
  const next = '\trf.matchIndex[rf.me] = rf.lastIndex()\n\trf.advanceCommit()\n';
  const files = { ...correct, 'raft/raft.go': correct['raft/raft.go']!.replace(next, loop + next) };
  await importFiles(page, files);
  await selectTest('agreement/payload');
  assert.match(await runTests(page), /FAILED/);

  const cliResult = cli.json(cli.folder(files), '--run', '^agreement/payload$', '--seeds', '2');
  assert.deepEqual(comparableResult(await downloadSubmission()), comparableResult(cliResult));
});

test('a wasteful server passes with advice', async () => {
  await importFiles(page, withPlantedBug(correct, 'retry-at-once').files);
  await selectTest('agreement/lossy_link');
  assert.match(await runTests(page), /PASSED/);
  assert.match(await page.innerText('.problem-list:has(.listed)'), /RPCs\/s\. Aim for at most 80 /);
});

test('data races come after the verdict, and are those that the command finds', async () => {
  const { files } = withPlantedBug(
    withPlantedBug(correct, 'getstate-without-lock', 'races').files,
    'log-shared-with-rpc',
    'races',
  );
  await importFiles(page, files);
  await selectTest('agreement/old_leader');
  assert.match(await runTests(page), /PASSED/);
  await page.locator('.problem-list[aria-busy=false]').waitFor();

  const folded = page.locator('[data-kind=race] [aria-expanded=false]');
  while (await folded.count()) await folded.first().click();
  const shown = await page.locator('[data-kind=race]').allTextContents();
  const found = cli.json(cli.folder(files), 'agreement/old_leader').parts[0]!.tests[0]!.races!;
  assert.deepEqual(found.map((r) => r.variable).sort(), ['rf.currentTerm', 'rf.log', 'rf.role']);
  assert.equal(shown.length, found.length);
  found.forEach(({ variable, accesses, advice, shared = [] }, i) => {
    const places = [...accesses!.map((a) => a.at), ...shared].map((p) => `${p.file}:${p.line}`);
    for (const want of [variable, advice.en, ...places, ...accesses!.map((a) => a.what.en)])
      assert.ok(shown[i]!.includes(want), `${want} in ${shown[i]}`);
  });

  // The static checks of `grade vet` also find one of the three races. The verdict must count that race only once.
  assert.match(await page.locator('.verdict').innerText(), /3 warnings/);
  await page.locator('[data-kind=race] .place').first().click();
  await page.locator('.cm-activeLine', { hasText: found[0]!.accesses![0].text }).waitFor();
});

test('advice leads to its line, and an edit shows how the points change', async () => {
  const change = async (): Promise<string> => page.locator('.change[aria-busy=false]').innerText();
  await importFiles(page, withPlantedBug(correct, 'vote-not-saved').files);
  await selectTest('election/heartbeats');
  assert.match(await runTests(page), /PASSED/);
  await page.locator('[data-kind=advice] .place', { hasText: 'raft/election.go:41' }).first().click();
  await page.locator('.cm-activeLine', { hasText: 'rf.votedFor = args.CandidateID' }).waitFor();

  await importFiles(page, withPlantedBug(correct, 'heartbeat-resets-no-timer').files);
  assert.match(await runTests(page), /FAILED 1 test broke/);
  assert.match(await change(), /from [\d.]+ to 0 points/);

  await importFiles(page, correct);
  assert.match(await runTests(page), /PASSED 1 more test passes, none broke/);
  const before = (await downloadSubmission()).text;
  assert.match(await change(), /from 0 to [\d.]+ points/);
  assert.equal((await downloadSubmission()).text, before, 'the comparison changes no result');
});

test('a violation that breaks neither safety nor liveness is advice, with its line', async () => {
  await importFiles(page, withPlantedBug(correct, 'heartbeat-resets-no-timer').files);
  await selectTest('election/initial');
  assert.match(await runTests(page), /PASSED/);
  await page.locator('[data-kind=advice] .place', { hasText: 'raft/replication.go' }).first().waitFor();
  const advice = await page.locator('[data-kind=advice]').first().innerText();
  assert.match(advice, /nothing failed.*Expected: /s);
});

test('a failing test shows the run at the failing moment, and a link carries that run', async () => {
  const { files } = withPlantedBug(correct, 'vote-not-saved');
  await importFiles(page, files);
  await selectTest('election/reelection');
  assert.match(await runTests(page), /PASSED/);

  assert.match(await page.locator('[data-kind=advice]').first().innerText(), /vote.*no failure/s);
  await selectTest('persistence/two_candidates');
  assert.match(await runTests(page), /FAILED/);

  // The website must produce the same compiled module, runs and failure messages as the grade command.
  const websiteResult = await downloadSubmission();
  const cliResult = cli.json(cli.folder(files), '--run', '^persistence/two_candidates$', '--seeds', '2');
  assert.deepEqual(comparableResult(websiteResult), comparableResult(cliResult));

  // The page explains the failure's cause after it shows the verdict. A click on a source location in the explanation
  // opens that line in the editor.
  await assertSameExplanation(page, cliResult);
  const failure = page.locator('.failure');
  await page.locator('.cm-activeLine.cm-lit', { hasText: 'rf.votedFor = args.CandidateID' }).waitFor();
  assert.doesNotMatch(await page.locator('.result').innerText(), /\.star|virtual time|compiled in/);
  await openFile(page, 'raft/raft.go');
  await failure.locator('.cause .place', { hasText: 'election.go:41' }).first().click();
  await page.locator('.cm-activeLine', { hasText: 'rf.votedFor = args.CandidateID' }).waitFor();
  assert.match(await failure.innerText(), /Election Safety/);

  // A click on an event in the failure's timeline moves the player to that event.
  const crash = failure.locator('.chain button', { hasText: /server \d crashes/ });
  await crash.click();
  assert.equal(await crash.getAttribute('aria-current'), 'step');
  const cluster = page.locator('.live');
  await cluster.locator('.caption', { hasText: 'crashes' }).waitFor();
  await page.getByRole('button', { name: 'Details', exact: true }).click();
  assert.match(await cluster.locator('.test').innerText(), /c\.\w+\(/);

  // Messages and persisted state are shown field by field.
  await cluster.locator('.servers').getByText('On its disk').first().waitFor();
  await cluster.locator('.servers tr', { hasText: 'votedFor' }).getByText('disk: -1').first().waitFor();
  await cluster.getByRole('tab', { name: 'Events' }).click();
  await cluster
    .getByText(/RequestVote.*\{Term: \d+/)
    .first()
    .waitFor();
  await page.getByRole('button', { name: 'Details', exact: true }).click();

  await button('Share this run').click();
  const link = (await page.getAttribute('a.short', 'href'))!;
  assert.match(link, /\/run\/#t1\.[\w-]+$/);
  assert.ok(link.length < MAX_LINK_LENGTH);
  assert.match(await page.locator('.share > p').innerText(), /^The link .*contains the whole run/);

  const other = await openSite({ serviceWorkers: 'block' });
  try {
    const opened = await other.open(link.slice(site.url.length));
    await assertShowsRun(opened.page, failedRunHash(websiteResult), 'Election Safety');

    // Only the grader can decode the RPC messages of a student's server. The page for shared runs downloads the grader
    // only when the visitor asks to see the messages' contents.
    assert.equal(await opened.page.getByText(/\{Term: \d+/).count(), 0);
    await opened.page.getByRole('button', { name: /Show the contents of messages.*MB/ }).click();
    await opened.page
      .getByText(/RequestVote.*\{Term: \d+/)
      .first()
      .waitFor();

    // Try a truncated link, and a link in a future format.
    for (const [fragment, says] of [
      [`${link.slice(link.indexOf('#'), -40)}`, 'damaged'],
      ['#t2.AAAA', 'newer version'],
    ] as const) {
      await opened.page.evaluate((f) => {
        location.hash = f;
      }, fragment);
      await opened.page.locator('p.notice', { hasText: says }).waitFor();
    }
    assert.deepEqual(opened.errors, []);
  } finally {
    await other.close();
  }
});

/** Returns the hash of the first failed run of the first failed test. */
const failedRunHash = (r: Result): string =>
  r.parts
    .flatMap((p) => p.tests)
    .find((t) => t.failure)!
    .runs.find((x) => x.status === 'failed')!.hash;

/** Asserts that the page for shared runs (/run/) displays the run's hash and the headline of its violation. */
async function assertShowsRun(at: Page, hash: string, headline: string): Promise<void> {
  await at.waitForSelector('.raftlab-player .node');
  assert.match(await at.locator('.about').innerText(), new RegExp(`hash ${hash.slice(0, 16)}`));
  assert.match(await at.locator('.raftlab-player').innerText(), new RegExp(headline));
}

test('the page lists the terminal’s problems, explains each, and marks only a panic as an error', async () => {
  const { files } = withPlantedBug(correct, 'election-quorum-too-small');
  files['raft/raft.go'] = prependToMake('if len(peers) == 7 {\npanic("seven")\n}', files)['raft/raft.go']!;
  await importFiles(page, files);
  await runTests(page);
  const heading = page.locator('.problem-heading');
  await page.locator('.problem-list[aria-busy=false] .listed').first().waitFor();
  // Like the page, --all runs a test's second seed even if the first has failed.
  const args = ['election', '--seeds', '2', '--all', '--lang', 'en'];
  const report = String(spawnSync(GRADE, args, { cwd: cli.folder(files) }).stdout).replace(/\s+/g, ' ');
  const [, explained] = /^(\S+) failed$/.exec(await heading.locator('b').innerText())!;
  assert.match(report, new RegExp(`${explained} \\([^)]*\\) failed: `));
  // The page shows a row's place in a separate paragraph.
  const withoutPlaces = report.replace(/ \(raft\/\w+\.go:\d+, in \w+\)/g, '');
  for (const row of await page.locator('.listed.fails p').allInnerTexts())
    assert.ok(report.includes(row) || withoutPlaces.includes(row), `${row} in ${report}`);

  for (const [hasText, line, errors] of [
    ['acts as leader', 'votes++', 0],
    ['seven', 'panic("seven")', 1],
  ] as const) {
    // The problem that is explained has no row.
    const row = page.locator('.listed.fails', { hasText });
    if (await row.count()) await row.locator('.choose').first().click();
    await page.locator('.cm-lit, .cm-wrong').filter({ hasText: line }).waitFor();
    assert.equal(await page.locator('.cm-wrong').count(), errors);
  }
});

test('the first cause appears while the other tests go on', async () => {
  await importFiles(page, withPlantedBug(correct, 'heartbeat-resets-no-timer').files);
  await selectTest('all');
  await button('Run').click();
  await page.locator('.failure .cause .place', { hasText: 'raft/replication.go' }).first().waitFor();
  assert.equal(await page.locator('.verdict').count(), 0);
  await button('Cancel').click();
  await button('Run').waitFor();
});

test('a service runs on the reference Raft, and a run too large for a link is saved as a file', async () => {
  const service = withPlantedBug(
    readFolder(`${root}grader/testdata/correct-kv`),
    'put-version-ignored',
    'bugs-kv',
  );
  // Import a service, but no working Raft. The correct server's go.mod lets the website use its precompiled copy of
  // the kit (the Go packages that the lab provides).
  await importFiles(page, { ...service.files, 'go.mod': correct['go.mod']! });
  await selectLab(page, 'kv');
  await page.locator('select.raft').selectOption('reference');
  await selectTest('service/concurrent');
  assert.match(await runTests(page), /FAILED[\s\S]*on the reference Raft/);

  // The client history marks exactly the operations that violate linearizability.
  const failure = page.locator('.failure').first();
  assert.match(await failure.innerText(), /Linearizability/);
  const operations = (where: string): Promise<(string | undefined)[]> =>
    page.locator(where).evaluateAll((l) => l.map((e) => (e as HTMLElement).dataset['operation']).sort());
  await page.getByRole('button', { name: 'Details', exact: true }).click();
  await page.locator('[role=tabpanel] li.witness').first().waitFor();
  const listed = await operations('section.witness li');
  assert.ok(listed.length >= 2);
  assert.deepEqual(await operations('[role=tabpanel] li.witness'), listed);
  assert.ok((await page.locator('[role=tabpanel] li.quiet').count()) > 0);
  await page.getByRole('button', { name: 'Details', exact: true }).click();

  // The whole log of the failed run can be filtered and saved.
  await button('Whole log').click();
  const log = page.getByRole('dialog', { name: 'Whole log' });
  await log.locator('.run-log[aria-busy=false]').waitFor();
  await log.getByRole('searchbox').fill('Put');
  const [matching, all] = (await log.getByText(/^Lines:/).innerText()).match(/\d+/g)!.map(Number);
  assert.ok(0 < matching! && matching! < all!, `${matching} of ${all} lines mention a Put`);
  const saved = await captureDownload(page, () => button('Save as a file').click());
  assert.match(saved.bytes.toString(), /^.*service\/concurrent[\s\S]*Put/);
  await log.getByRole('button', { name: 'Close' }).click();

  const file = await captureDownload(page, () => button('Share this run').click());
  assert.match(file.name, /^service-concurrent-\d+\.trace$/);
  assert.match(await page.locator('.share > p').innerText(), /does not fit into a link/);
  const { hash } = decodeTrace(file.bytes);

  const runs = await site.open('run/');
  await runs.page.setInputFiles('input[type=file]', {
    name: 'x.trace',
    mimeType: 'application/octet-stream',
    buffer: Buffer.from('no trace'),
  });
  await runs.page.waitForSelector('p.notice:has-text("not a raftlab trace")');

  await runs.page.setInputFiles('input[type=file]', {
    name: file.name,
    mimeType: 'application/octet-stream',
    buffer: file.bytes,
  });
  await assertShowsRun(runs.page, hash, 'A client got a wrong result');
  assert.equal(
    await runs.page.locator('[role=tabpanel] li.witness').count(),
    listed.length,
    'the trace names the operations',
  );
  assert.deepEqual(runs.errors, []);
  await runs.page.close();

  // The grade command reads the same trace file.
  const trace = `${cli.folder({})}/${file.name}`;
  writeFileSync(trace, file.bytes);
  assert.equal(
    (JSON.parse(cli.run('view', trace, '--json', '--html', `${trace}.html`)) as { hash: string }).hash,
    hash,
  );

  await page
    .locator('input[type=file]')
    .setInputFiles({ name: 'x.wasm', mimeType: 'application/wasm', buffer: Buffer.from('no module') });
  await page.locator('.told.bad', { hasText: 'WebAssembly module' }).waitFor();
});

test('a repaired function of the bug clinic fits into the correct server', async () => {
  const c = readCase('14-longer-is-not-newer');
  const { server, code } = extractBuggyFunction(c, correct);
  const fixed = code.replace(c.broken, () => c.fixes.find((f) => f.correct)!.code);
  await importFiles(page, { ...server, 'raft/x.go': withImports(server, fixed) });
  await selectTest(c.test);
  assert.match(await runTests(page), /PASSED/);
});

test('compile errors are marked while the learner types, and Run reports them too', async () => {
  await importFiles(page, { ...correct, 'raft/x.go': 'package raft\n\nfunc three() int {\n\treturn 3\n}\n' });
  await openFile(page, 'raft/x.go');
  await page.locator('.cm-line', { hasText: 'return 3' }).click();
  await page.keyboard.press('End');
  await page.keyboard.type(' + "x"');
  await page.locator('.cm-line:has(.cm-lintRange-error)', { hasText: 'return 3 + "x"' }).waitFor();
  await page.locator('.list', { hasText: 'raft/x.go:4' }).waitFor();
  assert.match(await runTests(page), /Does not compile/);

  for (const [src, want] of [
    ['package raft\n\nfunc f( {\n', /x\.go:3[\s\S]*syntax error/],
    ['package raft\n\nimport "net"\n', /import "net" is not allowed/],
  ] as const) {
    await importFiles(page, { ...correct, 'raft/x.go': src });
    await page.locator('.list', { hasText: want }).waitFor();
  }
});

test('the editor completes, explains, finds, fixes and renames', async () => {
  const src = 'package raft\n\nimport "time"\n\nfunc (rf *Raft) x() {\n\trf.\n}\n';
  await importFiles(page, { ...correct, 'raft/x.go': src });
  await waitForCompiler(page);
  await openFile(page, 'raft/x.go');
  await page.locator('.cm-line', { hasText: 'rf.' }).click();
  await page.keyboard.press('End');
  await page.keyboard.type('pers');
  await page.locator('.cm-tooltip-autocomplete li', { hasText: 'persister' }).click();
  const line = page.locator('.cm-line', { hasText: 'rf.persister' });
  await line.waitFor();

  await page.locator('.list', { hasText: /rf\.persister.*is not used/ }).waitFor();
  const end = await line.evaluate((e) => {
    const text = new Range();
    text.selectNodeContents(e);
    return text.getBoundingClientRect().right - e.getBoundingClientRect().left;
  });
  await line.hover({ position: { x: end - 20, y: 8 } });
  await page.locator('.cm-meaning', { hasText: 'field persister *tester.Persister' }).waitFor();

  await button('Remove the import').click();
  await page.locator('.cm-line', { hasText: 'import' }).waitFor({ state: 'detached' });

  await line.click();
  await page.keyboard.press('End');
  await page.keyboard.press('F2');
  await page.getByLabel('New name for persister').fill('disk');
  await page.keyboard.press('Enter');
  await page.locator('.told', { hasText: 'files were changed' }).waitFor();
  await page.locator('.cm-line', { hasText: 'rf.disk' }).waitFor();

  await page.keyboard.press('F12');
  await page.locator('.cm-activeLine', { hasText: /^\s*disk .*\*tester.Persister/ }).waitFor();
});

test('a hunt finds a scenario in which the server fails; after the fix, the scenario passes', async () => {
  await importFiles(page, prependToMake('panic("no")', correct));
  await button('Find more bugs').click();
  await page.locator('.verdict[data-status=failed]').waitFor();
  await openReport(page);
  assert.match(await page.locator('.result').innerText(), /failure in scenario 0[\s\S]*No Panic/);
  assert.equal(await page.locator('.runbar select.what').inputValue(), 'found');

  await importFiles(page, correct);
  assert.match(await runTests(page), /PASSED/);
});

test('the editor’s menu formats, compares, starts over, restores, and saves a zip', async () => {
  await importFiles(page, { ...correct, 'raft/x.go': 'package  raft\nvar  x=1\n' });
  await waitForCompiler(page);
  await openFile(page, 'raft/x.go');
  await clickMenuItem(page, 'Format');
  await page.locator('.cm-line', { hasText: 'var x = 1' }).waitFor();
  await clickMenuItem(page, 'Compare with the skeleton');
  await page.locator('.cm-changedLine, .cm-insertedLine').first().waitFor();
  await page.getByRole('dialog').getByRole('button', { name: 'Close' }).click();

  await clickMenuItem(page, 'Start over');
  await page.locator('select.file', { hasText: 'labrpc/labrpc.go' }).waitFor();
  await waitForSave(page);
  await button('Versions').click();
  await button('Restore this version').click();
  await page.getByText('The version was restored').waitFor();
  const { bytes } = await captureDownload(page, () => clickMenuItem(page, 'Save as zip'));
  assert.deepEqual(fromZip(bytes), { ...correct, 'raft/x.go': 'package raft\n\nvar x = 1\n' });
});

test('Cancel ends a run at once; in the next one an endless loop ends by itself', async () => {
  await importFiles(page, prependToMake('for {\n\t}', correct));
  await waitForCompiler(page);
  await selectTest('election/initial');
  await button('Run').click();
  await button('Cancel').click();
  await page.locator('.told', { hasText: 'Cancelled' }).waitFor();
  assert.match(await runTests(page), /FAILED/);
  assert.match(await page.locator('.failure').first().innerText(), /No Busy Loop/);
});

/** Returns a copy of the files in which Raft's Make function begins with the statement. */
function prependToMake(statement: string, files: Record<string, string>): Record<string, string> {
  const begin = /\nfunc Make\([^{]*\{\n/;
  assert.match(files['raft/raft.go']!, begin);
  return {
    ...files,
    'raft/raft.go': files['raft/raft.go']!.replace(begin, (head) => `${head}\t${statement}\n`),
  };
}
