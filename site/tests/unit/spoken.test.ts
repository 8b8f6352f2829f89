// Tests what the player says to a screen reader, and at which pace.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { playerMessages } from '../../src/player/messages.ts';
import { Model } from '../../src/player/model.ts';
import { Narrator } from '../../src/player/narrator.ts';
import { describeServerLines } from '../../src/player/spaceTimeText.ts';
import { describeCuts, describeNetwork } from '../../src/player/spoken.ts';
import { Kind, newRecord, Role, type TraceRecord } from '../../src/player/trace.ts';

const [en, zh] = [playerMessages('en'), playerMessages('zh')];

function startNarrator(t: TestContext) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const learner = { isListening: true, heard: [] as string[] };
  const narrator = new Narrator(
    () => learner.isListening,
    (text) => learner.heard.push(text),
  );
  return { narrator, learner };
}

test('while a text is spoken, routine events are skipped and major ones wait', (t) => {
  const { narrator, learner } = startNarrator(t);
  narrator.tell('S1 campaigns.');
  narrator.tell('S2 votes.');
  narrator.tell('S1 is elected.', 'elected');
  narrator.tell('S3 votes.');
  narrator.tell('S4 votes.');
  assert.deepEqual(learner.heard, ['S1 campaigns.']);

  t.mock.timers.tick(60_000);
  assert.deepEqual(learner.heard, ['S1 campaigns.', 'S1 is elected. S4 votes.']);
});

test('the answer to a key press does not wait', (t) => {
  const { narrator, learner } = startNarrator(t);
  narrator.tellNow('S1 campaigns.');
  narrator.tellNow('S2 votes.');
  assert.deepEqual(learner.heard, ['S1 campaigns.', 'S2 votes.']);
});

test('a learner who has left the cluster hears nothing more', (t) => {
  const { narrator, learner } = startNarrator(t);
  narrator.tell('S1 campaigns.');
  narrator.tell('S1 is elected.', 'elected');
  learner.isListening = false;
  t.mock.timers.tick(60_000);
  narrator.tellNow('S1 crashes.', 'crash');
  assert.deepEqual(learner.heard, ['S1 campaigns.']);
});

test('partitions and single cuts are put into words', () => {
  const model = new Model(5, 0);
  const cut = new Uint8Array(25);
  assert.equal(describeNetwork(en, model, cut), '');

  // S4 and S5 are a partition. In the other one, S1 and S3 have no link, and that from S1 to S2 works only backwards.
  for (const a of [0, 1, 2]) for (const b of [3, 4]) cut[a * 5 + b] = cut[b * 5 + a] = 1;
  cut[0 * 5 + 2] = cut[2 * 5 + 0] = cut[0 * 5 + 1] = 1;
  assert.deepEqual(describeCuts(en, model, cut, 0), ['cut off from S3, S4, and S5', 'can’t send to S2']);
  assert.deepEqual(describeCuts(en, model, cut, 1), ['cut off from S4 and S5', 'can’t receive from S1']);
  assert.equal(
    describeNetwork(en, model, cut),
    'The network is divided into 2 parts: S1, S2, and S3; S4 and S5. S1 is cut off from S3. S1 can’t send to S2.',
  );
  assert.equal(
    describeNetwork(zh, model, cut),
    '网络被分成 2 个部分：S1、S2和S3；S4和S5。 S1 与 S3 断开。 S1 无法向 S2 发送消息。',
  );
});

test('the space-time diagram names the roles and terms of each server', () => {
  const record = (kind: number, ms: number, node: number): TraceRecord => ({
    ...newRecord(ms * 1e6, kind),
    node,
    id: 1,
  });
  const observe = (ms: number, role: number, term: number): TraceRecord => ({
    ...record(Kind.Observe, ms, 0),
    status: { role, term, vote: -1, commit: 0 } as NonNullable<TraceRecord['status']>,
  });
  const model = new Model(2, 0);
  model.append([
    record(Kind.Boot, 0, 0),
    record(Kind.Boot, 0, 1),
    observe(0, Role.Follower, 1),
    observe(150, Role.Candidate, 2),
    observe(170, Role.Leader, 2),
    observe(190, Role.Leader, 2),
    record(Kind.Crash, 200, 1),
  ]);
  assert.deepEqual(describeServerLines(en, model, 3, model.count), [
    'S1: follower in term 1, then candidate in term 2 from 150.00 ms, then leader in term 2 from 170.00 ms.',
    'S2: up, then down from 200.00 ms.',
  ]);
});
