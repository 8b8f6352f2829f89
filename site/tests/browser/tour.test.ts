// A smoke test of the website: one lesson and one failed grading.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { openSite, type Site } from './browser.ts';
import { openCoding, openFile, readFolder, root, runTests, waitForCompiler } from './coding.ts';
import { completeLesson } from './lessons.ts';
import { assertOpensAtCause } from './opening.ts';

let site: Site;
before(async () => {
  site = await openSite({ serviceWorkers: 'block' });
});
after(() => site?.close());

test('the tour solves a lesson', () => completeLesson(site, 'en', '00-crash-the-leader'));

test('the tour compiles a bug, and sees its line', async () => {
  const bug = readFolder(`${root}grader/testdata/example-bug`);
  const { page, errors } = await openCoding(site, 'code/persistence/', bug);
  await waitForCompiler(page);
  await page.locator('.runbar select.what').selectOption('persistence/two_candidates');
  assert.match(await runTests(page), /FAILED/);

  const failure = page.locator('.failure[aria-busy=false]');
  assert.match(await failure.innerText(), /Election Safety/);
  const line = failure.locator('.cause .place', { hasText: 'raft/election.go:41' }).first();
  const shown = page.locator('.cm-activeLine', { hasText: 'rf.votedFor = args.CandidateID' });
  await shown.waitFor();
  await openFile(page, 'raft/raft.go');
  await line.click();
  await shown.waitFor();
  await assertOpensAtCause(page);
  assert.deepEqual(errors, []);
});
