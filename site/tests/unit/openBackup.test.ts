// Tests the question that a backup asks before it replaces code, and both answers.
import './svelte.ts';
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeBackup } from '../../src/progress/backup.ts';
import { emptyProgress } from '../../src/progress/progress.ts';
import { type AllCode, adoptCode, collectCode, noCode } from '../../src/storage/allCode.ts';
import { readEditTime, recordEdit } from '../../src/storage/editTimes.ts';
import { fakeBrowser } from './fakeBrowser.ts';

const { openBackup } = await import('../../src/progress/openBackup.ts');

const codeOf = (text: string): AllCode => ({
  labs: { 'raft/raft.go': text },
  drafts: [{ 'raft/raft.go': text }],
  activeDraft: 0,
  repairs: { '04-forgotten-vote': text },
  settings: { 'raftlab-last': text, 'raftlab-article': text, 'raftlab-variables': text },
});

/** Opens a backup from 2027, and returns the question, if there was one, and the notice. */
async function open(code: AllCode, answer: boolean): Promise<{ question: string; notice: string }> {
  let question = '';
  globalThis.confirm = (text = '') => {
    question = text;
    return answer;
  };
  const file = new File(
    [encodeBackup({ progress: emptyProgress(), code, saved: Date.UTC(2027, 5, 15) })],
    'b.json',
  );
  const { text } = await openBackup('en', file, [], adoptCode);
  return { question, notice: text };
}

test('a backup asks nothing if it replaces no code', async () => {
  fakeBrowser();
  for (const code of [codeOf('mine'), codeOf('mine'), { ...noCode(), labs: { 'kv/server.go': '' } }])
    assert.equal((await open(code, false)).question, '');
});

test('even a later backup asks, and its code doesn’t inherit the date of the replaced code', async () => {
  fakeBrowser();
  await adoptCode(codeOf('mine'));
  recordEdit('labs', Date.UTC(2026, 5, 15));
  const { question } = await open(codeOf('theirs'), true);
  assert.match(question, /saved: Jun \d+, 2027/);
  assert.match(question, /^Labs .*Jun \d+, 2026.*\nClinic case 4 .*date unknown/m);
  assert.deepEqual((await collectCode()).code.labs, codeOf('theirs').labs);
  assert.equal(readEditTime('labs'), undefined);
});

test('cancelling keeps the browser’s code, draft and settings, and adds the rest', async () => {
  fakeBrowser();
  const [mine, theirs] = [codeOf('mine'), codeOf('theirs')];
  await adoptCode(mine);
  theirs.repairs['01-no-patience'] = 'theirs';
  const { notice } = await open(theirs, false);
  assert.deepEqual((await collectCode()).code, {
    ...mine,
    drafts: [...mine.drafts, ...theirs.drafts],
    repairs: { ...mine.repairs, '01-no-patience': 'theirs' },
  });
  assert.match(notice, /Not imported: Labs, Clinic case 4\./);
  assert.doesNotMatch(notice, /replaced|current code/);
});

test('a backup may have a byte order mark, but one that is not UTF-8 changes nothing', async () => {
  fakeBrowser();
  const text = encodeBackup({ progress: emptyProgress(), code: codeOf('// é'), saved: 1 });
  const openBytes = (bytes: Buffer) =>
    openBackup('en', new File([new Uint8Array(bytes)], 'b.json'), [], adoptCode);

  assert.match((await openBytes(Buffer.from(text, 'latin1'))).text, /^b\.json is damaged/);
  assert.equal((await collectCode()).code.labs, null);
  await openBytes(Buffer.from(`\uFEFF${text}`));
  assert.deepEqual((await collectCode()).code.labs, codeOf('// é').labs);
});
