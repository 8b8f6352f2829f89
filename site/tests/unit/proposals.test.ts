// Tests how a replay matches applied commands with the calls of Start, and which of those calls it stops at.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DecodedRun } from '../../src/player/decodedRun.ts';
import { Model } from '../../src/player/model.ts';
import { keyEventsOf } from '../../src/player/playback.ts';
import { Kind, newRecord, type TraceRecord } from '../../src/player/trace.ts';

/** Two commands that are invalid as UTF-8. */
const A = Uint8Array.of(0xfe, 0x07, 0xd2);
const B = Uint8Array.of(0xfe, 0x07, 0xd4);

const record = (kind: number, fields: Partial<TraceRecord>): TraceRecord => ({
  ...newRecord(0, kind),
  node: 0,
  ...fields,
});
const start = (id: number, data: Uint8Array): TraceRecord =>
  record(Kind.Request, { name: 'start', id, data });
const accept = (id: number, index: number): TraceRecord => record(Kind.Respond, { id, index, flag: true });
const refuse = (id: number): TraceRecord => record(Kind.Respond, { id });
const apply = (index: number, data: Uint8Array): TraceRecord => record(Kind.Apply, { index, data });
const decode = (records: TraceRecord[]): DecodedRun => new DecodedRun({ values: [], at: {} }, records);

/** Returns the indexes at which each call's command was applied. */
const appliedAt = (...records: TraceRecord[]): number[][] =>
  decode(records).proposals.map((p) => p.applied.map(({ index }) => index));

test('binary commands are told apart', () => {
  assert.deepEqual(appliedAt(start(1, A), accept(1, 1), start(2, B), accept(2, 1), apply(1, A)), [[1], []]);
});

test('a command that is submitted twice may be applied twice, even if the first call never returned', () => {
  const retry = [start(2, A), accept(2, 2), apply(1, A), apply(2, A)];
  assert.deepEqual(appliedAt(start(1, A), accept(1, 1), ...retry), [[1], [2]]);
  assert.deepEqual(appliedAt(start(1, A), ...retry), [[1], [2]]);
});

test('a command at a wrong index belongs to the call that accepted it', () => {
  assert.deepEqual(appliedAt(start(1, A), accept(1, 1), start(2, A), refuse(2), apply(5, A)), [[5], []]);
});

test('in the live cluster, a single refusal is a stop, but the search for a leader is not', () => {
  const records = [start(1, A), refuse(1), start(2, B), refuse(2), start(3, B), accept(3, 1)];
  const model = new Model(3, 0, decode(records));
  model.hasInferredState = true;
  model.append(records);
  assert.deepEqual(
    keyEventsOf(model).map((k) => k.at),
    [0, 4],
  );
});
