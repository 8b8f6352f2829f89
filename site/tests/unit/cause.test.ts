// Tests how the cause of a failure appears in its replay and in the editor.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { failureHighlight, ProgramModel } from '../../src/livecluster/model.ts';
import {
  findCauseRecord,
  findEventRecord,
  findRowRecord,
  markCause,
  markSharedCause,
  quotedCodeByRecord,
  timelineOf,
  withSharedCause,
} from '../../src/player/cause.ts';
import type { Failure } from '../../src/player/decodedRun.ts';
import { operationCard } from '../../src/player/failureLabels.ts';
import { playerMessages } from '../../src/player/messages.ts';
import { Model } from '../../src/player/model.ts';
import { eventCaption, keyEventsOf } from '../../src/player/playback.ts';
import { openRun } from '../../src/player/recordedRun.ts';
import {
  decodeTrace,
  Kind,
  newRecord,
  type TraceHeader,
  type TraceRecord,
  traceIsIntact,
} from '../../src/player/trace.ts';

const what = { en: 'Server 1 breaks a rule.', zh: '服务器 1 违反了规则。' };
const { Apply, Boot, Crash, Drop, Receive, Send, Violation } = Kind;

function failureAt(time: number, fields: object = {}): Failure {
  const cause = { rule: 'rule', time: 5, server: 1, what };
  return { kind: 'safety', time, cause, opening: { proven: true }, ...fields } as Failure;
}

/** Returns a run with the given records of server 1 at time 5, then one of server 2, and the violation. */
function runWith(kinds: TraceRecord['kind'][], failure: Failure): Model {
  const model = new Model(3, 0, undefined, true);
  model.append([
    ...kinds.map((kind) => ({ ...newRecord(5, kind), node: 1, peer: 0, id: 2, index: 1 })),
    { ...newRecord(5, Receive), node: 2 },
    { ...newRecord(failure.time, Violation), node: 1 },
  ]);
  return model;
}

test('the broken rule is a stop with its own caption, and the replay opens there', () => {
  const cases: [string, TraceRecord['kind'][], Failure][] = [
    ['a reply', [Receive, Send], failureAt(9)],
    ['a restart right after the mistake', [Receive, Send, Crash, Boot], failureAt(9)],
    ['a mistake in the restart', [Crash, Boot], failureAt(9)],
    ['a client’s wrong result', [Receive, Apply], failureAt(9, { history: [], opening: {} })],
    ['a violation at the same instant', [Receive, Apply], failureAt(5)],
    [
      'a rule that fails an exam',
      [Receive, Send],
      failureAt(5, {
        message: what,
        property: 'rule',
        opening: {},
        cause: { rule: 'rule', time: 5, server: 1 },
      }),
    ],
  ];
  for (const [name, kinds, failure] of cases) {
    const model = runWith(kinds, failure);
    assert.equal(markCause(model, failure), 1, name);
    const stop = keyEventsOf(model).find((k) => k.at === 1)!;
    assert.equal(eventCaption(playerMessages('zh'), model, stop).what, what.zh, name);
  }
});

test('an ID tells apart the steps that a server takes at one instant', () => {
  const model = runWith([Receive, Send, Drop, Send, Receive, Send, Crash, Boot, Send], failureAt(9));
  const cases: [string, object | undefined, number][] = [
    ['a record of the first step', { record: 1 }, 3],
    ['a statement after a lost message', { record: 2, nth: 4 }, 3],
    ['a statement of the second step', { record: 4, nth: 1 }, 5],
    ['the restart', { record: 7, nth: 2 }, 8],
    ['a stored result without an ID', undefined, 5],
    ['an ID that the run lacks', { record: 99 }, 5],
  ];
  for (const [name, step, want] of cases) {
    const failure = failureAt(9, { cause: { rule: 'rule', time: 5, server: 1, what, step } });
    assert.equal(findCauseRecord(model, failure, failure.cause!), want, name);
  }
  assert.equal(findEventRecord(model, { time: 5, server: 1, step: { record: 6 } }), 6, 'the crash itself');
});

test('each of several mistakes is a stop, a row of the timeline and a part of a shared trace', () => {
  const mistake = (name: string, record: number) => {
    const text = { en: `${name}.`, zh: `${name}。` };
    return { rule: name, kind: 'wrong', time: 5, server: 1, step: { record }, what: text, title: text };
  };
  const also = [mistake('B', 0), mistake('C', 1)];
  const failure = failureAt(5, { cause: mistake('A', 2), also, opening: {}, steps: [{ time: 1 }] });
  const captionsIn = (model: Model) =>
    keyEventsOf(model).flatMap((k) => (k.cause ? [[k.at, k.cause.en]] : []));

  const model = runWith([Receive, Send, Receive, Send], failure);
  assert.equal(markCause(model, failure), 3, 'the replay opens at number 1');
  assert.deepEqual(captionsIn(model), [
    [1, 'B. C.'],
    [3, 'A.'],
  ]);
  assert.deepEqual(
    timelineOf(failure).map((row) => row.what?.en),
    [undefined, 'A.', 'B.', 'C.'],
  );

  const header = '{"servers":3,"clients":0}';
  const trace = Buffer.from(`RAFTLAB\x01${String.fromCharCode(header.length)}${header}${'\0'.repeat(33)}`);
  const shared = runWith([Receive, Send, Receive, Send], failure);
  markSharedCause(shared, decodeTrace(withSharedCause(trace, failure)).header);
  assert.deepEqual(
    captionsIn(shared).map(([at]) => at),
    [1, 3],
  );
});

test('a panic and a failure without a cause open at the violation', () => {
  for (const failure of [failureAt(5, { opening: {} }), failureAt(9, { cause: undefined })])
    assert.equal(markCause(runWith([Send], failure), failure), 2);
});

test('the broken rule is a row of the timeline, unlike missing code', () => {
  const steps = [{ time: 1 }, { time: 9 }];
  assert.deepEqual(
    timelineOf(failureAt(9, { steps })).map((row) => row.what),
    [undefined, what, undefined],
  );
  assert.deepEqual(timelineOf(failureAt(9, { steps, unfinished: true })), steps);
});

test('the editor highlights the whole path, and only a panic is an error', () => {
  const [first, line] = [
    { file: 'a.go', line: 3 },
    { file: 'b.go', line: 7 },
  ] as const;
  const path = failureHighlight({ line, code: [{ lines: [first, line] }] })!;
  assert.deepEqual(
    [path.main.from, new Set(path.spans.map((s) => s.from)), path.panic],
    [7, new Set([3, 7]), undefined],
  );
  assert.equal(failureHighlight({ code: [{ lines: [first, { ...line, panics: true }] }] })!.panic?.line, 7);
  assert.equal(failureHighlight({ code: [{ lines: [first, { ...line, isFocus: true }] }] })!.main.from, 7);
});

test('the steps that a service’s report quotes lead to its lines, and not to the handler in Raft', () => {
  const inService = (line: number) => ({ file: 'kv/server.go', line });
  const commit = {
    field: 'commitIndex',
    before: '3',
    after: '7',
    line: { file: 'raft.go', from: 160, to: 160 },
  };
  const step = { handler: { file: 'raft.go', from: 153, to: 170 }, changes: [commit] };
  const model = new ProgramModel(3, 1);
  model.append([
    { ...newRecord(2, Receive), node: 1, step },
    { ...newRecord(3, Receive), node: 1, step },
    { ...newRecord(5, Receive), node: 1, step },
    { ...newRecord(5, Drop), node: 1 },
    newRecord(9, Violation),
  ]);
  const rows = [2, 3, 5].map((time) => ({ time, server: 1 }));
  const failure = failureAt(9, {
    opening: { cause: rows[2], line: inService(172) },
    keyHistory: { rows },
    historyCode: [{ lines: [inService(100)] }, { lines: null }, { lines: [inService(170), inService(172)] }],
  });
  model.quotedCode = quotedCodeByRecord(model, failure);

  const highlights = rows.map((row) => model.highlightAt(findRowRecord(model, failure, row))!);
  assert.deepEqual(
    highlights.map(({ main }) => `${main.file}:${main.from}`),
    ['kv/server.go:100', 'raft.go:160', 'kv/server.go:172'],
  );
  assert.deepEqual(new Set(highlights[2]!.spans.map((s) => s.from)), new Set([170, 172]));
  assert.deepEqual(
    model.highlightAt(2, 'commitIndex')!.main,
    commit.line,
    'a variable leads to its own line',
  );
});

test('from the cause on, a client’s card shows the results that are still to come', () => {
  const history = [
    { id: 1, client: 'C0', operation: 'Put', result: 'OK', call: 1, return: 6 },
    { id: 2, client: 'C0', operation: 'Get', result: '1', call: 7, return: 8 },
    { id: 3, client: 'C1', operation: 'Put', result: '', call: 2, return: -1 },
  ];
  const model = new Model(3, 2, undefined, true, history);
  model.append([{ ...newRecord(5, Send), node: 1 }]);
  markCause(model, failureAt(9, { history }));

  const valuesAt = (t: number): string[][] =>
    [3, 4].map((client) => operationCard(playerMessages('en'), model, client, t).map((line) => line.value));
  assert.deepEqual(valuesAt(4), [['…'], ['…']]);
  assert.deepEqual(valuesAt(5), [['later → OK', 'later → 1'], ['…']]);
  assert.deepEqual(valuesAt(9), [['→ OK', '→ 1'], ['…']]);
});

test('a shared trace opens at the cause, and keeps its hash and the rest of its header', async () => {
  const header = '{"seed":18446744073709551615,"servers":3,"clients":0,"extra":{"history":"[]"}}';
  const start = Buffer.from(`RAFTLAB\x01${String.fromCharCode(header.length)}${header}\0`);
  const trace = Buffer.concat([start, createHash('sha256').digest()]);
  const title = { en: 'A rule is broken', zh: '违反了一条规则' };
  const failure = failureAt(9, { cause: { rule: 'rule', time: 5, server: 1, what, title } });

  const shared = withSharedCause(trace, failure);
  const text = Buffer.from(shared).toString();
  assert.ok(await traceIsIntact(shared));
  assert.match(text, /"seed":18446744073709551615,.*"history":"\[\]"/);
  assert.ok(!text.includes(what.en), 'the sentence may quote code');

  const model = runWith([Receive, Send], failure);
  markSharedCause(model, decodeTrace(shared).header);
  assert.deepEqual(model.markAt(1)?.cause, title);
});

test('a shared trace with a missing or malformed cause marks none', () => {
  const title = JSON.stringify(what);
  for (const cause of [
    undefined,
    '{',
    '7',
    '{"time":5,"server":1}',
    '{"time":5,"server":1,"title":null}',
    `{"time":"5","server":1,"title":${title}}`,
    `{"time":5,"server":99,"title":${title}}`,
    `{"time":5,"server":1,"step":{"record":"0"},"title":${title}}`,
    '{"also":[null,7]}',
  ]) {
    const header = { extra: { cause } } as unknown as TraceHeader;
    const model = runWith([Send], failureAt(9));
    markSharedCause(model, header);
    assert.ok(!model.marks.some((k) => k.cause), cause);
  }
});

test('a stalled run ends at the time of its failure, although its trace goes on', () => {
  const records = [newRecord(5, Receive), newRecord(12, Send), newRecord(14, Violation)];
  const open = (failedAt: string): Model =>
    openRun({ header: { servers: 3, clients: 0, extra: { failedAt } }, records });
  for (const ignored of ['14', '99', '', '-1', 'soon'])
    assert.deepEqual(open(ignored).records, records, ignored);

  const model = open('9');
  assert.deepEqual(model.records, [newRecord(5, Receive), newRecord(9, Violation)]);
  assert.deepEqual(
    model.marks.map((k) => [k.kind, k.at, k.t]),
    [['broken', 1, 9]],
  );
  assert.equal(model.end, 9);
});
