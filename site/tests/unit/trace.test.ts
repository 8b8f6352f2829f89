// Tests the player's trace decoder, and the Model that derives the cluster's state from the records. The native Go
// simulator writes the trace.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { parseViolatingOperations } from '../../src/player/decodedRun.ts';
import { describeRecord as sentence } from '../../src/player/describe.ts';
import { playerMessages } from '../../src/player/messages.ts';
import { Model } from '../../src/player/model.ts';
import { decodeRaftMessage } from '../../src/player/raftMessage.ts';
import {
  decodeTrace,
  Kind,
  RecordDecoder,
  Role,
  TraceError,
  type TraceHeader,
  traceIsIntact,
} from '../../src/player/trace.ts';
import { runNative } from './engine.ts';

const script = `raftlab-cluster 1
kind raft
servers 5
clients 1
seed 3
at 1000000000 client C1 put - x 1
at 1200000000 propose leader 3 a
at 1500000000 crash leader save
at 1500000000 propose leader 1 b
at 3000000000 restart down1
at 3500000000 cut S1 S2
at 4000000000 client C1 get - x
until 6000000000
`;
const { hash, trace } = runNative(script);

test('a whole trace is read, and its hash is the run’s', async () => {
  const t = decodeTrace(trace);
  assert.equal(t.hash, hash);
  assert.equal(t.header.servers, 5);
  assert.ok(t.records.length > 500);
  assert.ok(await traceIsIntact(trace));

  const spoiled = trace.slice();
  spoiled[spoiled.length - 100]! ^= 1;
  assert.ok(!(await traceIsIntact(spoiled)));
});

test('pieces of any size give the same records', () => {
  const whole = decodeTrace(trace).records;
  // The last 33 bytes are an end marker and the hash.
  const start = trace.length - 33 - bodyLength(trace);
  for (const size of [1, 7, 1000]) {
    const d = new RecordDecoder();
    const records = [];
    for (let p = start; p < trace.length; p += size) records.push(...d.push(trace.subarray(p, p + size)));
    assert.ok(d.ended);
    assert.ok(isDeepStrictEqual(records, whole), `pieces of ${size} bytes`);
  }
});

/** Returns the size of a trace's records in bytes. */
function bodyLength(b: Uint8Array): number {
  // The records begin after the closing brace of the JSON header. An end marker and a 32-byte hash follow them.
  const text = new TextDecoder('latin1').decode(b);
  return b.length - 33 - (text.indexOf('}') + 1);
}

test('a negative index and term are decoded', () => {
  // Encode a record by hand: its kind, a time delta of 0, a bit mask of the fields that are set (0x63: flag, node,
  // index and term), and the fields' values. The varint `index` is -1, and the varint `term` is the smallest int64.
  const index = [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x01];
  const term = [0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x01];
  const [r] = new RecordDecoder().push(Uint8Array.from([Kind.Respond, 0, 0x63, 1, ...index, ...term]));
  assert.deepEqual([r!.node, r!.index, r!.term], [0, -1, -(2 ** 63)]);
});

test('each kind of damage has a distinct error code', () => {
  const code = (b: Uint8Array): string => {
    try {
      decodeTrace(b);
      return 'read';
    } catch (e) {
      return e instanceof TraceError ? e.code : String(e);
    }
  };

  assert.equal(code(new TextEncoder().encode('hello world')), 'not-a-trace');
  assert.equal(code(trace.subarray(0, trace.length - 50)), 'cut-short');
  const newer = trace.slice();
  newer[7] = 2; // byte 7 is the format's version
  assert.equal(code(newer), 'version');
});

test('seeking forward and backward gives the same states', () => {
  const { records, header } = decodeTrace(trace);
  const model = new Model(header.servers, header.clients);
  model.append(records);

  const forward: string[] = [];
  for (let i = 0; i <= records.length; i += 37) forward.push(JSON.stringify(model.stateAfter(i).nodes));
  let k = forward.length;
  for (let i = (forward.length - 1) * 37; i >= 0; i -= 37)
    assert.equal(JSON.stringify(model.stateAfter(i).nodes), forward[--k]);
});

test('the timeline has a mark for each kind of event in the run', () => {
  const { records, header } = decodeTrace(trace);
  const model = new Model(header.servers, header.clients);
  model.append(records);
  const kinds = new Set(model.marks.map((m) => m.kind));
  for (const kind of [
    'elected',
    'committed',
    'crash',
    'restart',
    'network',
    'client',
    'request',
    'campaign',
  ] as const) {
    assert.ok(kinds.has(kind), kind);
  }
  assert.ok(!kinds.has('broken'));

  const end = model.stateAfter(model.count);
  const leaders = end.nodes.filter((n) => n.up && n.role === Role.Leader);
  assert.equal(leaders.length, 1);
  assert.equal(end.nodes.filter((n) => n.up).length, 6);
});

test('a truncated model accepts further records', () => {
  const { records, header } = decodeTrace(trace);
  const model = new Model(header.servers, header.clients);
  model.append(records);

  const half = records.length >> 1;
  const before = JSON.stringify(model.stateAfter(half).nodes);
  model.truncate(half, records[half - 1]!.t);
  assert.equal(model.count, half);
  assert.equal(JSON.stringify(model.stateAfter(half).nodes), before);

  model.append(records.slice(half));
  const again = new Model(header.servers, header.clients);
  again.append(records);
  assert.deepEqual(model.marks, again.marks);
  assert.equal(
    JSON.stringify(model.stateAfter(records.length).nodes),
    JSON.stringify(again.stateAfter(records.length).nodes),
  );
});

test('a graded run numbers servers from 0, and describes links and violations in the reader’s language', () => {
  const record = (kind: number, name: string, data: string) => ({
    ...decodeTrace(trace).records[0]!,
    kind,
    name,
    node: 2,
    peer: 0,
    term: 0,
    index: 0,
    data: new TextEncoder().encode(data),
  });

  const live = new Model(3, 0);
  const graded = new Model(3, 0, undefined, true);
  const link = record(Kind.Link, '', 'delay 80000-250000us loss 0.1 late 0.5 200000-2200000us');
  assert.equal(
    sentence(playerMessages('en'), live, link, 0),
    'Link from S3 to S1: delay 80–250 ms loss 0.1 late 0.5 200–2200 ms',
  );
  assert.equal(
    sentence(playerMessages('zh'), graded, link, 0),
    '从 S2 到 S0 的链路：延迟 80–250 ms 丢失率 0.1 迟到率 0.5 200–2200 ms',
  );

  const broken = record(Kind.Violation, 'Election Safety', '');
  assert.match(sentence(playerMessages('en'), live, broken, 0), /S1 and S3 were both leader in term 0/);
  graded.failureMessage = '任期 2 有两个领导者';
  assert.match(sentence(playerMessages('zh'), graded, broken, 0), /任期 2 有两个领导者/);
});

test('every record has a sentence in both languages, and the core’s messages are read', () => {
  const { records, header } = decodeTrace(trace);
  const model = new Model(header.servers, header.clients);
  model.append(records);
  let core = 0;
  records.forEach((r, i) => {
    for (const lang of ['en', 'zh'] as const) {
      const s = sentence(playerMessages(lang), model, r, i);
      assert.ok(s.length > 3 && !s.includes('undefined') && !s.includes('NaN'), s);
    }
    if (r.kind === Kind.Send && r.name === 'AppendEntries') {
      core++;
      assert.ok(decodeRaftMessage(r.name, r.data)!.term > 0);
    }
  });
  assert.ok(core > 50);
});

test('a jump in a long trace reads few records', () => {
  const { records, header } = decodeTrace(
    runNative(script.replace('until 6000000000', 'until 40000000000')).trace,
  );
  const model = new Model(header.servers, header.clients);
  model.append(records);

  let read = 0;
  const record = model.record.bind(model);
  model.record = (at) => {
    read++;
    return record(at);
  };

  // Jump to scattered records. The model saves its state every 512 records, so a jump replays at most that many.
  const jumps = 200;
  for (let i = 0; i < jumps; i++) model.stateAfter((i * 7919 * 13) % records.length);
  assert.ok(
    records.length > 10_000 && read > 0 && read <= jumps * 512,
    `${read} of ${records.length} records for ${jumps} jumps`,
  );
});

test('a malformed list of violating operations in a trace’s header is ignored', () => {
  const line = { id: 3, client: 'C0', call: 5, return: 9, operation: 'Get("a")', result: 'OK' };
  const header = (history: string): TraceHeader => ({ servers: 3, clients: 1, extra: { history } });
  assert.deepEqual(
    parseViolatingOperations(header(JSON.stringify([line, { ...line, id: 4, return: -1 }]))).map((o) => o.id),
    [3, 4],
  );
  for (const s of [
    '',
    '{',
    '{"id":1}',
    '[1]',
    '[null]',
    JSON.stringify([line, line]),
    JSON.stringify([{ ...line, call: '5' }]),
    JSON.stringify([{ ...line, id: 1e300 }]),
  ]) {
    assert.deepEqual(parseViolatingOperations(header(s)), [], s);
  }
  assert.deepEqual(parseViolatingOperations({ servers: 3, clients: 0 }), []);
});
