// Tests GoalChecker, which decides whether a lesson's task is solved, on handwritten simulator records. A goal is a
// list of subgoals that must be reached in order. Section 5 of labs/lessons/FORMAT.md defines the language of goals.
//
// The helpers that create records take the time in ms first, and then the node: crash(2, 0) crashes node 0 at 2 ms. In
// goals, nodes 0 to 2 are named S1 to S3, and node 3 is client C1.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseScript } from '../../src/cluster/session.ts';
import { GoalChecker } from '../../src/lesson/goals.ts';
import type { Subgoal } from '../../src/lesson/scenarios.ts';
import { Kind, Role, type Status, type TraceRecord } from '../../src/player/trace.ts';

const bytes = (s: string): Uint8Array => new TextEncoder().encode(s);

function rec(ms: number, kind: number, fields: Partial<TraceRecord> = {}): TraceRecord {
  return {
    t: ms * 1e6,
    kind,
    flag: false,
    node: -1,
    peer: -1,
    id: 0,
    call: 0,
    index: 0,
    term: 0,
    name: '',
    data: bytes(''),
    more: bytes(''),
    status: null,
    entries: null,
    ...fields,
  };
}

const boot = (ms: number, node: number, incarnation = 1): TraceRecord =>
  rec(ms, Kind.Boot, { node, id: incarnation });
const crash = (ms: number, node: number, midStep = false): TraceRecord =>
  rec(ms, Kind.Crash, { node, flag: midStep });

/** Returns a record in which a server reports its role and term. */
function observe(
  ms: number,
  node: number,
  role: number,
  term: number,
  more: Partial<Status> = {},
): TraceRecord {
  const status: Status = {
    term,
    role,
    full: true,
    vote: -1,
    lead: -1,
    commit: 0,
    applied: 0,
    first: 1,
    last: 0,
    deadline: Infinity,
    ...more,
  };
  return rec(ms, Kind.Observe, { node, status });
}

/** Returns the record of a log write. Each entry has the form "term:command". */
function write(ms: number, node: number, index: number, ...entries: string[]): TraceRecord {
  return rec(ms, Kind.LogWrite, {
    node,
    index,
    entries: entries.map((e) => ({
      term: Number(e.split(':')[0]),
      data: bytes(e.slice(e.indexOf(':') + 1)),
    })),
  });
}

const request = (ms: number, node: number, id: number, text: string): TraceRecord =>
  rec(ms, Kind.Request, { node, id, name: 'start', data: bytes(text) });
const respond = (ms: number, node: number, id: number, flag: boolean): TraceRecord =>
  rec(ms, Kind.Respond, { node, id, flag });
const cut = (ms: number, node: number, peer: number): TraceRecord => rec(ms, Kind.Cut, { node, peer });
const heal = (ms: number, node: number, peer: number): TraceRecord => rec(ms, Kind.Heal, { node, peer });

/** The records of three servers that start as followers. */
const three = [
  boot(0, 0),
  boot(0, 1),
  boot(0, 2),
  observe(0, 0, Role.Follower, 0),
  observe(0, 1, Role.Follower, 0),
  observe(0, 2, Role.Follower, 0),
];

/**
 * Feeds the records to a GoalChecker, and advances the time to `until` (in ms). Returns the time in ms at which the
 * goal was reached, or null if it was not reached.
 */
function solvedAtMs(
  steps: Subgoal[],
  records: TraceRecord[],
  until: number,
  servers = 3,
  clients = 1,
): number | null {
  const script = `servers ${servers}\nclients ${clients}\nset electionMs 150 300\nset preVote true`;
  const g = new GoalChecker({ steps }, parseScript(script));

  // Add the records in two batches, because the simulator may split them anywhere.
  const half = Math.floor(records.length / 2);
  g.addRecords(records.slice(0, half));
  g.addRecords(records.slice(half));
  g.advanceTo(until * 1e6);
  return g.solvedAt === null ? null : g.solvedAt / 1e6;
}

/**
 * Each case has a name, the subgoals, the records, the time at which the run ends, and the time at which the goal must
 * be reached (null if never). Times are in ms.
 */
const cases: [string, Subgoal[], TraceRecord[], number, number | null][] = [
  [
    'events match in order',
    [{ event: 'crash' }, { event: 'restart' }],
    [...three, boot(1, 0, 2), crash(2, 1), boot(3, 1, 2)],
    9,
    3,
  ],
  [
    'events in the wrong order don’t match',
    [{ event: 'restart' }, { event: 'crash' }],
    [...three, crash(2, 1), boot(3, 1, 2)],
    9,
    null,
  ],
  ['one record, one subgoal', [{ event: 'crash' }, { event: 'crash' }], [...three, crash(2, 1)], 9, null],
  [
    'a crash matches the role that the server had before it',
    [{ event: 'crash', server: 'leader' }],
    [...three, observe(1, 0, Role.Leader, 1), crash(2, 0)],
    9,
    2,
  ],
  [
    'a follower’s crash is not a leader’s crash',
    [{ event: 'crash', server: 'leader' }],
    [...three, observe(1, 0, Role.Leader, 1), crash(2, 1)],
    9,
    null,
  ],
  [
    'a crash between two effects',
    [{ event: 'crash', between: true }],
    [...three, crash(1, 1), crash(2, 0, true)],
    9,
    2,
  ],
  ['count', [{ event: 'crash', count: 2 }], [...three, crash(1, 0), crash(4, 1)], 9, 4],
  [
    'a state at the end of an instant',
    [{ state: 'down', servers: 2 }],
    [...three, crash(1, 0), crash(1, 1)],
    9,
    1,
  ],
  [
    'a state between two records of one instant doesn’t count',
    [{ state: 'down', servers: 1 }],
    [...three, crash(1, 0), boot(1, 0, 2)],
    9,
    null,
  ],
  [
    'forMs passes without a record',
    [{ state: 'down', servers: 1, forMs: 100 }],
    [...three, crash(1, 0)],
    150,
    101,
  ],
  ['forMs not yet over', [{ state: 'down', servers: 1, forMs: 100 }], [...three, crash(1, 0)], 100, null],
  [
    'forMs restarts when the state is interrupted',
    [{ state: 'down', servers: 1, forMs: 100 }],
    [...three, crash(1, 0), boot(60, 0, 2), crash(61, 0)],
    160,
    null,
  ],
  [
    'forMs is over before a change much later',
    [{ state: 'down', servers: 1, forMs: 100 }],
    [...three, crash(1, 0), boot(500, 0, 2)],
    500,
    101,
  ],
  [
    'forMs needs the same leader in the same term',
    [{ state: 'leader', forMs: 100 }],
    [...three, observe(1, 0, Role.Leader, 1), observe(60, 0, Role.Leader, 2)],
    140,
    null,
  ],
  [
    'a leader doesn’t count if another server has a higher term',
    [{ state: 'leader' }],
    [...three, observe(1, 0, Role.Leader, 1), observe(1, 1, Role.Candidate, 2)],
    9,
    null,
  ],
  [
    'withinMs',
    [{ event: 'crash' }, { event: 'restart', withinMs: 50 }],
    [...three, crash(1, 0), boot(51, 0, 2)],
    99,
    51,
  ],
  [
    'missing withinMs restarts the goal',
    [{ event: 'crash' }, { event: 'restart', withinMs: 50 }],
    [...three, crash(1, 0), boot(52, 0, 2), crash(60, 0), boot(70, 0, 3)],
    99,
    70,
  ],
  [
    'a record that misses withinMs may match the first subgoal',
    [{ event: 'crash' }, { event: 'crash', withinMs: 50 }],
    [...three, crash(1, 0), crash(90, 1), crash(99, 2)],
    99,
    99,
  ],
  [
    'without an event',
    [{ event: 'crash' }, { event: 'elected', without: [{ event: 'restart' }] }],
    [...three, crash(1, 0), boot(2, 0, 2), observe(3, 1, Role.Leader, 1)],
    9,
    null,
  ],
  [
    'without a state',
    [{ event: 'crash' }, { event: 'elected', without: [{ state: 'down', servers: 2 }] }],
    [...three, crash(1, 0), crash(2, 1), observe(3, 2, Role.Leader, 1)],
    9,
    null,
  ],
  [
    'a forbidden event fails the goal, also in the first subgoal',
    [{ event: 'crash', count: 2, without: [{ event: 'restart' }] }],
    [...three, crash(1, 0), boot(2, 0, 2), crash(3, 1), crash(4, 2)],
    9,
    null,
  ],
  [
    'a forbidden state fails the goal, also in the first subgoal',
    [{ event: 'crash', count: 2, without: [{ state: 'cut', from: 'S1', to: 'S2' }] }],
    [...three, crash(1, 0), cut(2, 0, 1), heal(3, 0, 1), crash(4, 1), crash(5, 2)],
    9,
    null,
  ],
  [
    'while checks the state before the event',
    [{ event: 'restart', while: [{ state: 'down', servers: 1 }] }],
    [...three, crash(1, 0), boot(2, 0, 2)],
    9,
    2,
  ],
  [
    'while, for a state',
    [{ state: 'noLeader', forMs: 50, while: [{ state: 'down', servers: 1 }] }],
    [...three, crash(100, 0)],
    200,
    150,
  ],
  [
    'elected and stepDown',
    [
      { event: 'elected', server: 'S1' },
      { event: 'stepDown', server: 'leader' },
    ],
    [...three, observe(1, 0, Role.Leader, 1), observe(2, 0, Role.Follower, 2)],
    9,
    2,
  ],
  [
    'a stale leader',
    [{ event: 'accepted', server: 'staleLeader', value: 'x' }],
    [
      ...three,
      observe(1, 0, Role.Leader, 1),
      observe(2, 1, Role.Leader, 2),
      request(3, 0, 7, 'x'),
      respond(3, 0, 7, true),
    ],
    9,
    3,
  ],
  [
    'refused by a follower is not busy',
    [{ event: 'busy' }],
    [...three, request(3, 0, 7, 'x'), respond(3, 0, 7, false)],
    9,
    null,
  ],
  [
    'busy',
    [{ event: 'busy', server: 'leader' }],
    [...three, observe(1, 0, Role.Leader, 1), request(3, 0, 7, 'x'), respond(3, 0, 7, false)],
    9,
    3,
  ],
  [
    'a split vote',
    [{ event: 'splitVote' }],
    [
      ...three,
      observe(1, 0, Role.Candidate, 1),
      observe(1, 1, Role.Candidate, 1),
      observe(5, 2, Role.Candidate, 2),
    ],
    9,
    5,
  ],
  [
    'no split vote where one won',
    [{ event: 'splitVote' }],
    [
      ...three,
      observe(1, 0, Role.Candidate, 1),
      observe(1, 1, Role.Candidate, 1),
      observe(2, 0, Role.Leader, 1),
      observe(5, 2, Role.Candidate, 2),
    ],
    9,
    null,
  ],
  [
    'entries restored at boot don’t count as appended',
    [{ event: 'appended', server: 'S1' }],
    [boot(0, 0), write(0, 0, 1, '1:a'), rec(1, Kind.Tick, { node: 0 }), write(2, 0, 2, '1:b')],
    9,
    2,
  ],
  [
    'overwritten',
    [{ event: 'overwritten', value: 'a' }],
    [...three, write(1, 0, 1, '1:a'), write(2, 0, 1, '2:b')],
    9,
    2,
  ],
  [
    'overwritten though on a majority',
    [{ event: 'overwritten', wasOn: 'majority' }],
    [
      ...three,
      rec(1, Kind.Tick, { node: 0 }),
      write(1, 0, 1, '1:a'),
      write(2, 0, 1, '2:b'),
      write(3, 0, 1, '3:c'),
      write(4, 1, 1, '3:c'),
      write(5, 1, 1, '4:d'),
    ],
    9,
    5,
  ],
  [
    'a client’s entry is known by its operation',
    [{ event: 'committed', value: 'put x 1' }],
    [...three, write(1, 0, 1, '1:put x 1 #C1.1'), observe(2, 0, Role.Leader, 1, { commit: 1 })],
    9,
    2,
  ],
  [
    'committed of an old term',
    [{ event: 'committed', oldTerm: true }],
    [...three, write(1, 0, 1, '1:a', '2:b'), observe(2, 0, Role.Leader, 2, { commit: 2 })],
    9,
    2,
  ],
  [
    'one record may commit several',
    [{ event: 'committed', count: 2 }],
    [...three, write(1, 0, 1, '1:a', '1:b'), observe(2, 0, Role.Leader, 1, { commit: 2 })],
    9,
    2,
  ],
  [
    'applied by all',
    [{ event: 'applied', servers: 'all' }],
    [...three, ...[0, 1, 2].map((n) => rec(n + 1, Kind.Apply, { node: n, index: 1, data: bytes('a') }))],
    9,
    3,
  ],
  [
    'a client’s requests are counted',
    [{ event: 'returned', client: 'C1', result: 'ok', requests: 2 }],
    [
      ...three,
      rec(1, Kind.Invoke, { peer: 3, id: 1, name: 'put' }),
      rec(1, Kind.Send, { node: 3 }),
      rec(2, Kind.Send, { node: 3 }),
      rec(3, Kind.Return, { peer: 3, id: 1, data: bytes('ok') }),
    ],
    9,
    3,
  ],
  [
    'too few requests don’t match',
    [{ event: 'returned', client: 'C1', requests: 2 }],
    [
      ...three,
      rec(1, Kind.Invoke, { peer: 3, id: 1, name: 'put' }),
      rec(1, Kind.Send, { node: 3 }),
      rec(3, Kind.Return, { peer: 3, id: 1 }),
    ],
    9,
    null,
  ],
  [
    'waiting is for one and the same operation',
    [{ state: 'waiting', client: 'C1', forMs: 50 }],
    [
      ...three,
      rec(1, Kind.Invoke, { peer: 3, id: 1, name: 'get' }),
      rec(30, Kind.Return, { peer: 3, id: 1 }),
      rec(30, Kind.Invoke, { peer: 3, id: 2, name: 'get' }),
    ],
    70,
    null,
  ],
  [
    'sides of a partition',
    [{ state: 'partition', sizes: [2, 1], minority: 'S3' }],
    [...three, cut(1, 0, 2), cut(1, 2, 0), cut(1, 1, 2), cut(1, 2, 1)],
    9,
    1,
  ],
  ['a single one-way cut is not a partition', [{ state: 'partition' }], [...three, cut(1, 0, 2)], 9, null],
  ['deaf', [{ state: 'oneWay', deaf: 'S1' }], [...three, cut(1, 1, 0), cut(1, 2, 0)], 9, 1],
  [
    'a deaf server is not mute',
    [{ state: 'oneWay', mute: 'S1' }],
    [...three, cut(1, 1, 0), cut(1, 2, 0)],
    9,
    null,
  ],
  [
    'conflicting logs',
    [{ state: 'logsDiffer', conflict: true }],
    [...three, write(1, 0, 1, '1:a'), write(2, 1, 1, '2:b')],
    9,
    2,
  ],
  [
    'a setting changed',
    [
      { state: 'config', name: 'electionMs', atMost: 110 },
      { state: 'config', name: 'preVote', is: false },
    ],
    [
      ...three,
      rec(1, Kind.Phase, { name: 'set electionMs 110 200' }),
      rec(2, Kind.Phase, { name: 'set preVote false' }),
    ],
    9,
    2,
  ],
  [
    'a list of properties',
    [{ event: 'violated', property: ['Log Matching', 'Vote Once'] }],
    [...three, rec(1, Kind.Violation, { name: 'Vote Once' })],
    9,
    1,
  ],
];

for (const [name, steps, records, until, want] of cases) {
  test(name, () => assert.equal(solvedAtMs(steps, records, until), want));
}
