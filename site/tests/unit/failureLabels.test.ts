// Tests which server the stage marks for a service's wrong answer.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findAnsweringServer, locateLabels } from '../../src/player/failureLabels.ts';
import { Model } from '../../src/player/model.ts';
import { Kind, MsgKind, newRecord, type TraceRecord } from '../../src/player/trace.ts';

const CLIENT = 3;
const record = (kind: TraceRecord['kind'], fields: Partial<TraceRecord>): TraceRecord => ({
  ...newRecord(5, kind),
  ...fields,
});
const ask = (server: number): TraceRecord =>
  record(Kind.Send, { node: CLIENT, peer: server, id: 10 + server });
const answer = (server: number): TraceRecord[] => [
  record(Kind.Send, { node: server, peer: CLIENT, id: 20 + server, call: 10 + server, term: MsgKind.Reply }),
  record(Kind.Receive, { node: CLIENT, peer: server, id: 20 + server }),
];
const returns = (t = 5): TraceRecord => record(Kind.Return, { t, peer: CLIENT, id: 1 });

test('a server is marked only if its reply ended the operation', () => {
  const cases: [string, TraceRecord[], number][] = [
    ['a retry', [ask(0), ...answer(0), ask(1), ...answer(1), returns()], 1],
    ['a lost request', [ask(0), ask(2), ...answer(2), returns()], 2],
    ['parallel requests', [ask(0), ask(1), ...answer(0), ...answer(1), returns()], -1],
    ['a reply to an earlier operation', [ask(1), ...answer(0), returns()], -1],
    ['a clerk that gives up later', [ask(0), ...answer(0), returns(9)], -1],
    ['a clerk with a cache', [returns()], -1],
    ['no result', [ask(0), ...answer(0)], -1],
  ];
  for (const [name, records, server] of cases) {
    const model = new Model(3, 1, undefined, true);
    model.append([record(Kind.Invoke, { peer: CLIENT, id: 1 }), ...records]);
    assert.equal(findAnsweringServer(model, 1), server, name);
  }
});

test('a label without an operation needs exactly one that returns at its time', () => {
  const model = new Model(3, 2, undefined, true);
  const locate = (time: number): unknown => locateLabels(model, [{ time, node: -1, lines: [] }], 'en');
  model.append([record(Kind.Invoke, { peer: CLIENT, id: 1 }), ask(2), ...answer(2), returns()]);
  assert.deepEqual(locate(5), [{ time: 5, node: 2, lines: [], client: CLIENT }]);
  assert.deepEqual(locate(6), []);

  model.append([Kind.Invoke, Kind.Return].map((kind) => record(kind, { peer: CLIENT + 1, id: 2 })));
  assert.deepEqual(locate(5), []);
});
