// Tests the cluster view's captions, its legend, and the dots that count a server's votes or acknowledgments.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createModel, parseScript } from '../../src/cluster/session.ts';
import { actionText, interactiveMessages } from '../../src/interactive/messages.ts';
import { DecodedRun } from '../../src/player/decodedRun.ts';
import { describeRecord, serverCaption } from '../../src/player/describe.ts';
import { visibleLegendItems } from '../../src/player/legendItems.ts';
import { playerMessages } from '../../src/player/messages.ts';
import { fullRingOf, Model, timerLeft } from '../../src/player/model.ts';
import { eventCaption, idleCaption, isOfKind, keyEventsOf } from '../../src/player/playback.ts';
import { talliesOf } from '../../src/player/tallies.ts';
import { Kind, MsgKind, newRecord, Role, type TraceRecord } from '../../src/player/trace.ts';
import { emptyClusterScript, INITIAL_SCRIPT } from '../../src/playground/scenarios.ts';
import { Engine } from './engine.ts';

const engine = await Engine.load();

/** Runs the playground's initial script, then the actions, and then 100 ms more. */
async function run(...actions: string[]) {
  const model = createModel(parseScript(INITIAL_SCRIPT));
  engine.onrecords = (records, now) => model.append(records, now);
  engine.create(INITIAL_SCRIPT);
  for (const action of actions) await engine.act(action);
  await engine.runTo(engine.now + 100e6);
  return { model, state: model.stateAfter(model.count) };
}

test('a violation says what went wrong, with the whole reason', () => {
  // Each case has a language, the violated property, the failure's message, and the expected caption.
  for (const [lang, name, message, wanted] of [
    ['en', 'Leader Elected', 'no server sent an RPC', 'Leader election went wrong. No server sent an RPC.'],
    ['en', 'No Deadlock', 'server 0 waits for a lock', 'The program is stuck. Server 0 waits for a lock.'],
    ['zh', 'Leader Elected', '', '领导者选举出了问题。'],
    ['en', 'Election Safety', '', 'Two servers could lead one term (Election Safety).'],
    ['zh', 'Leader Completeness', '', '已提交的条目可能丢失（领导者完整性）。'],
    ['en', 'Fairness', '', '“Fairness” is violated.'],
    ['en', '', 'a spoiler', 'A property is violated. Which one?'],
  ] as const) {
    const model = new Model(3, 0, undefined, true);
    model.failureMessage = message;
    const record = { kind: Kind.Violation, name, node: -1, peer: -1 } as TraceRecord;
    assert.equal(describeRecord(playerMessages(lang), model, record, 0), wanted);
  }
});

test('a test’s call of Snapshot shows its index, and not its bytes', () => {
  const record = { kind: Kind.Request, name: 'snapshot', node: 1, peer: -1, index: 9 } as TraceRecord;
  const caption = describeRecord(playerMessages('en'), new Model(3, 0, undefined, true), record, 0);
  assert.equal(caption, 'The service gives S1 a snapshot up to index 9');
});

test('a changed setting has a readable caption', async () => {
  const { model } = await run('set electionMs 110 150');
  const mark = model.marks.findLast((k) => k.kind === 'phase')!;
  assert.equal(eventCaption(playerMessages('en'), model, mark).what, 'Election timeout: 110–150 ms');
  assert.equal(eventCaption(playerMessages('zh'), model, mark).what, '选举超时：110–150 毫秒');
});

test('the Chinese status line is a sentence', () => {
  const m = interactiveMessages('zh');
  assert.equal(m.done(actionText(m, 'propose S0 1 left')), '已向 S0 提议命令 left');
  assert.equal(m.done(actionText(m, 'crash S1 save')), '已让 S1 在下一次写磁盘之后崩溃');
});

test('the dots count only the replies that have arrived', async () => {
  for (const [server, actions] of [
    [0, ['cut S2,S3,S4 S0', 'propose S0 1 d']],
    [1, ['cut S2,S3,S4 S1', 'timeOut S1']],
  ] as const) {
    const { model, state } = await run(...actions);
    assert.deepEqual(talliesOf(model, state, server), [{ yes: 2, of: 5 }], actions[1]);
  }
});

test('the legend lists only the symbols that are in the cluster view', async () => {
  const calm = await run();
  assert.deepEqual(visibleLegendItems(calm.model, calm.state), [
    'follower',
    'leader',
    'committed',
    'heartbeat',
  ]);

  const election = await run('crash S0', 'cut all S1', 'timeOut S1');
  const signs = visibleLegendItems(election.model, election.state);
  assert.deepEqual(signs, ['follower', 'committed', 'down', 'uncommitted', 'candidate', 'ballot', 'vote']);
});

test('a rule that holds back messages is not described as a crash', () => {
  const model = new Model(3, 0, undefined, true);
  for (const name of ['hold 1 reply by 5000us skip 0', 'block each message']) {
    const record = { kind: Kind.Arm, name, node: 1, peer: 0 } as TraceRecord;
    assert.equal(
      describeRecord(playerMessages('en'), model, record, 0),
      'Messages from S1 to S0 may be held back',
    );
  }
});

test('a server is shown as frozen until it continues or crashes', () => {
  const m = playerMessages('en');
  const model = new Model(3, 0, undefined, true);
  const kinds = [Kind.Boot, Kind.Freeze, Kind.Thaw, Kind.Freeze, Kind.Crash];
  model.append(kinds.map((kind, t) => ({ kind, t, id: 1, node: 1, peer: -1 }) as TraceRecord));

  const captions = kinds.map((_, i) => serverCaption(m, model.stateAfter(i + 1).nodes[1]!, ''));
  assert.deepEqual(captions, ['', 'frozen', '', 'frozen', '']);
  assert.match(eventCaption(m, model, model.marks[0]!).what, /^The test freezes S1/);
});

test('a restart is neither a vote nor a write', async () => {
  const { model, state } = await run('crash S1', 'restart S1');
  assert.equal(state.nodes[1]!.vote, 0, 'S1 restarts with its vote for S0');

  const restart = model.marks.findLast((k) => k.kind === 'restart')!;
  assert.deepEqual(
    model.marks.filter((k) => k.at > restart.at && k.kind === 'vote'),
    [],
  );
  const [before, after] = [
    model.records.findIndex((r) => r.kind === Kind.LogWrite && r.node === 1),
    model.records.findIndex((r, at) => r.kind === Kind.LogWrite && r.node === 1 && at > restart.at),
  ].map((at) => describeRecord(playerMessages('en'), model, model.record(at)!, at));
  assert.match(before!, /^S1 writes entr/);
  assert.match(after!, /^S1 loads entries 1 to \d+ from its disk$/);
});

test('a vote right after a restart is still a vote', async () => {
  const { model } = await run('crash S1', 'restart S1', 'timeOut S2');
  const last = model.marks.findLast((k) => k.kind === 'vote' && k.node === 1)!;
  assert.match(eventCaption(playerMessages('en'), model, last).what, /^S1 votes for S2/);
});

/** Returns the record in which a server reports its status at time t. By default, it is a follower without a timer. */
function statusAt(t: number, node: number, fields: Partial<TraceRecord['status']>): TraceRecord {
  const status = {
    term: 1,
    role: Role.Follower,
    full: true,
    vote: -1,
    commit: 0,
    deadline: Infinity,
    ...fields,
  };
  return { ...newRecord(t, Kind.Observe), node, status } as TraceRecord;
}

const bootAt = (t: number, node: number, id = 1): TraceRecord => ({ ...newRecord(t, Kind.Boot), node, id });

test('a snapshot that a restart loads is not a compaction', () => {
  const compact = { ...newRecord(5, Kind.LogCompact), node: 0, index: 7 };
  const model = new Model(1, 0, undefined, true);
  model.append([bootAt(5, 0, 2), compact, statusAt(5, 0, {}), compact]);
  assert.deepEqual(
    [1, 3].map((at) => describeRecord(playerMessages('en'), model, compact, at)),
    ['S0 loads its snapshot up to 7 from its disk', 'S0 compacts its log up to 7'],
  );
});

test('an entry is not committed again after a restart and a rewind', () => {
  const model = new Model(1, 0);
  model.append([bootAt(0, 0), statusAt(1, 0, { commit: 2 }), bootAt(2, 0, 2), statusAt(2, 0, {})]);
  model.truncate(model.countAt(2), 2);
  model.append([statusAt(3, 0, { commit: 2 }), statusAt(4, 0, { commit: 3 })]);
  assert.deepEqual(
    model.marks.filter((k) => k.kind === 'committed').map((k) => k.t),
    [1, 4],
  );
});

test('all rings have one scale, so a shorter timeout has a shorter ring', () => {
  const model = new Model(3, 0);
  const ringsAfter = (...records: TraceRecord[]): number[] => {
    model.append(records);
    const state = model.stateAfter(model.count);
    return state.nodes.map((n) => timerLeft(n, state.t, fullRingOf(state)));
  };
  const timeout = (t: number, node: number, ns: number): TraceRecord =>
    statusAt(t, node, { deadline: t + ns });

  model.append([0, 1, 2].map((node) => bootAt(0, node)));
  assert.deepEqual(ringsAfter(timeout(0, 0, 500), timeout(0, 1, 1000), timeout(0, 2, 750)), [0.5, 1, 0.75]);
  assert.deepEqual(ringsAfter(timeout(100, 1, 600)), [0.4, 0.6, 0.65], 'a heartbeat keeps the scale');
  assert.deepEqual(ringsAfter(timeout(100, 2, 8.64e13)), [0.4, 0.6, 0], 'a disabled timer has no ring');
  const leads = statusAt(100, 2, { role: Role.Leader, deadline: 9000 });
  assert.deepEqual(ringsAfter(leads), [0.4, 0.6, 0], 'a leader has no ring');

  const shorter = { ...newRecord(100, Kind.Phase), name: 'set electionMs 100 200' };
  assert.deepEqual(ringsAfter(shorter, timeout(100, 0, 150)), [0.25, 1, 0], 'an old timer still fits');
  assert.deepEqual(ringsAfter(timeout(100, 1, 200)), [0.75, 1, 0], 'the scale follows the setting');
});

test('the only member of a cluster has nobody to reach', () => {
  const model = new Model(1, 0);
  model.append([bootAt(0, 0), statusAt(1, 0, { role: Role.Leader })]);
  assert.equal(
    idleCaption(playerMessages('en'), model, model.stateAfter(model.count)),
    'S1 leads. It is the only member, so it is a majority by itself.',
  );
});

test('the caption doesn’t claim that anybody hears an isolated leader', async () => {
  for (const [actions, wanted] of [
    [['crash S1'], 'S0 leads. Its heartbeats tell the others that it is alive.'],
    [['crash S1', 'cut S0 S2,S3,S4'], 'S0 still leads, but its heartbeats reach no other server.'],
    [['crash S0'], ''],
  ] as const) {
    const { model, state } = await run(...actions);
    assert.equal(idleCaption(playerMessages('en'), model, state), wanted);
  }
});

/** Returns the captions of the leaders that step down, and of the entries that are replaced. */
function captionsOfOldLeaders(model: Model, lang: 'en' | 'zh'): string[] {
  return keyEventsOf(model)
    .filter((k) => k.kind === 'steppedDown' || k.kind === 'replaced')
    .map((k) => eventCaption(playerMessages(lang), model, k).what);
}

test('a leader that is cut off keeps accepting writes, and later steps down and loses them', async () => {
  const session = engine.openSession(INITIAL_SCRIPT);
  const { model } = session;
  await session.act('partition S0/rest');
  await session.act('timeOut S1');
  await session.runTo(20e9);
  assert.equal(
    idleCaption(playerMessages('en'), model, model.stateAfter(model.count)),
    'S1 leads term 2. S0 doesn’t know, and still leads term 1.',
  );

  await session.act('propose S0 1 x');
  assert.equal(model.stateAfter(model.count).nodes[0]!.log.length, 4);
  await session.act('healAll');
  await session.runTo(21e9);
  await session.act('propose S1 1 y');
  await session.runTo(22e9);
  assert.deepEqual(captionsOfOldLeaders(model, 'en'), [
    'S0 learns of term 2, and steps down',
    'S0 replaces its entry 4 (“x”)',
  ]);
  assert.deepEqual(captionsOfOldLeaders(model, 'zh'), [
    'S0 得知已是任期 2，于是退位',
    'S0 覆盖了自己的条目 4（“x”）',
  ]);
});

test('one message that deposes a leader and replaces its entries has one caption', async () => {
  const session = engine.openSession(INITIAL_SCRIPT);
  const { model } = session;
  for (const action of ['partition S0/rest', 'propose S0 2 x', 'timeOut S1']) await session.act(action);
  await session.runTo(1e9);
  await session.act('heal S1 S0');
  await session.act('propose S1 1 y');
  await session.runTo(2e9);
  assert.deepEqual(captionsOfOldLeaders(model, 'en'), ['S0 steps down, and replaces its entries 4 to 5']);
  assert.equal(keyEventsOf(model).filter((k) => isOfKind(model, k, 'replaced')).length, 1);
});

test('the caption says why a leader steps down without a new term', async () => {
  for (const [setting, actions, wanted] of [
    ['set checkQuorum true', ['partition S1/rest'], 'S1 hears from no majority, and steps down'],
    ['set members 3', ['set members 1'], 'S1 is no longer a member, and steps down'],
  ] as const) {
    const session = engine.openSession(
      `${emptyClusterScript(3, 0, 1)}${setting}\nat 100000000 timeOut S1\nuntil 500000000\n`,
    );
    for (const action of actions) await session.act(action);
    await session.runTo(3e9);
    assert.equal(captionsOfOldLeaders(session.model, 'en')[0], wanted);
  }
});

test('an arriving reply is not called a request', () => {
  const rpc = { name: 'AppendEntries', id: 1 };
  const records = [
    { ...newRecord(1, Kind.Send), ...rpc, node: 1, peer: 0, term: MsgKind.Reply },
    { ...newRecord(2, Kind.Receive), ...rpc, node: 0, peer: 1 },
  ];
  const model = new Model(2, 0, new DecodedRun({ values: [], at: {} }, records));
  model.append(records);
  assert.equal(
    describeRecord(playerMessages('en'), model, records[1]!, 1),
    'S0 receives S1’s reply to AppendEntries',
  );
});
