// Tests how the cause of a failure appears in its replay and in the editor.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failureHighlight } from '../../src/livecluster/model.ts';
import { markCause, timelineOf } from '../../src/player/cause.ts';
import type { Failure } from '../../src/player/decodedRun.ts';
import { playerMessages } from '../../src/player/messages.ts';
import { Model } from '../../src/player/model.ts';
import { eventCaption, keyEventsOf } from '../../src/player/playback.ts';
import { Kind, newRecord, type TraceRecord } from '../../src/player/trace.ts';

const what = { en: 'Server 1 breaks a rule.', zh: '服务器 1 违反了规则。' };
const { Apply, Boot, Crash, Receive, Send, Violation } = Kind;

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

test('a panic, a client’s wrong result and a failure without a cause open at the violation', () => {
  for (const failure of [
    failureAt(5, { opening: {} }),
    failureAt(9, { history: [] }),
    failureAt(9, { cause: undefined }),
  ])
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
});
