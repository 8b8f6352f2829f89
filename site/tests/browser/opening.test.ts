// Tests that a lab page begins a failure with the same sentences as the terminal.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Page } from 'playwright-core';
import type { Files } from '../../src/grader/api.ts';
import { storedEvidence } from '../storedResults.ts';
import { Cli } from '../unit/graders.ts';
import { openCoding, readFolder, root, waitForCompiler, withPlantedBug } from './coding.ts';
import { assertOpeningVisible, nodesLabelled } from './opening.ts';
import { openWarmSite } from './warm.ts';

const raft = readFolder(`${root}grader/testdata/correct`);
const service = { ...raft, ...readFolder(`${root}grader/testdata/correct-kv`) };

/**
 * Runs a failing test on its lab page and in the terminal, and compares the two. If the page shows the text `meanwhile`
 * during the grading, the cause must already be there.
 */
async function compare(
  t: TestContext,
  files: Files,
  lab: string,
  name: string,
  meanwhile = '',
): Promise<Page> {
  const cli = new Cli();
  t.after(() => cli.close());
  const result = cli.json(cli.folder(files), '--lab', lab, '--run', `^${name}$`);

  const site = await openWarmSite({ viewport: { width: 1366, height: 657 } });
  t.after(() => site.close());
  const { page, errors } = await openCoding(site, `code/${name.split('/')[0]}/`, files);
  await waitForCompiler(page);
  await page.locator('select.what').selectOption(name);
  await page.getByRole('button', { name: 'Run', exact: true }).click();
  if (meanwhile) await page.locator('.failure:has(.cause)', { hasText: meanwhile }).waitFor();
  await page.locator('.verdict').waitFor();

  await assertOpeningVisible(page, result.parts.flatMap((p) => p.tests)[0]!.failure!);
  assert.deepEqual(errors, []);
  return page;
}

test('an ignored error from Decode is right below the message', async (t) => {
  const persist = raft['raft/persist.go']!.replace(
    /(d\.Decode\(&base\))(.*)(d\.Decode\(&entries\))(.*\n).*log\.Fatalf.*/,
    '$3$2$1$4\t\treturn',
  ).replace('\t"log"\n', '');
  const page = await compare(t, { ...raft, 'raft/persist.go': persist }, 'raft', 'persistence/all_restart');
  assert.match(await page.innerText('.failure > h2 + p'), /decoding into local type/);
});

test('a service’s bug with a place needs no reference Raft, and the stage marks the server that answered', async (t) => {
  const { files } = withPlantedBug(service, 'read-from-leaders-map', 'bugs-kv');
  const page = await compare(t, files, 'kv', 'faults/lossy');
  assert.doesNotMatch(await page.innerText('.failure'), /reference Raft/);
  const [, server] = /Server (\d) answers/.exec(await page.innerText('.cause'))!;
  // A service's lab keeps its cluster collapsed until the learner asks for it.
  await page.locator('.watch').getByRole('button').click();
  await page.locator('.caption .is-cause').waitFor();
  await page.locator('.cm-activeLine', { hasText: 'kv.change(*op)' }).waitFor();
  assert.equal(await page.locator('.cm-wrong').count(), 0, 'only a panic is marked as an error');

  // The label appears when the answer has reached the client, which is after the cause.
  await page.locator('.raftlab-player').press('End');
  assert.deepEqual(await nodesLabelled(page, /answered C\d's Get/), [`S${server}`]);
});

test('the learner of a correct service hears that their Raft may be at fault', async (t) => {
  const apply = raft['raft/apply.go']!.replace('rf.applyCh <- msg', '_ = msg');
  const files = { ...service, 'raft/apply.go': apply };
  const page = await compare(t, files, 'kv', 'service/basic', 'Trying the reference Raft');
  assert.ok((await page.innerText('.failure > h2 + p')).includes(storedEvidence('kv-stuck-raft')));
});
