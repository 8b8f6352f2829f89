// Tests the cards that lessons draw next to the nodes to show state such as a vote, a session or a lease.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findFalseClaims } from '../../src/lesson/claims.ts';
import type { NodeCardKind } from '../../src/lesson/schema.ts';
import { ServiceState } from '../../src/lesson/serviceState.ts';
import { Kind } from '../../src/player/trace.ts';
import { Engine } from './engine.ts';
import { type Recording, recordScenario } from './storyClaims.ts';

const engine = await Engine.load();
// The election timeout is a whole day, so that only a `timeOut` action starts an election.
const CLUSTER =
  'kind raft; fromZero; servers 3; clients 2; exact; set electionMs 86400000 86400000; set latencyMs 10 10';

const run = (draws: NodeCardKind[], script: string, actions: string): Promise<Recording> =>
  recordScenario(engine, {
    draws,
    script: `${CLUSTER}; ${script}`.split('; '),
    actions: `100 timeOut S0; ${actions}; 3000 wait`.split('; '),
  });

const RESTART = '500 client C1 add - x 100; 800 crash S1; 900 restart S1';

/**
 * Each case has the kind of card, extra lines for the simulator's script, actions that start with their time in ms,
 * and the expected texts of the cards. The texts are keyed by the time in ms, and then by the nodes' names.
 */
const CASES: [NodeCardKind, string, string, Record<number, Record<string, string>>][] = [
  [
    'start',
    'set preVote false',
    '500 propose S0 1 a; 500 propose S1 1 b',
    {
      505: { S0: 'Start(a): index 1, applyCh: empty', S1: 'Start(b): refused' },
      700: { 'S0 S1 S2': 'applyCh: a' },
    },
  ],
  [
    'vote',
    'set persistence false',
    '500 crash S1; 600 restart S1',
    {
      400: { 'S0 S1': 'voted for: S0' },
      800: { S1: 'voted for: nobody' },
    },
  ],
  ['session', 'set sessions none', RESTART, { 700: { S0: 'sessions: empty' } }],
  ['session', 'set snapshotEvery 1', RESTART, { 1200: { 'S0 S1': 'C1’s session: #1 → 100' } }],
  [
    'session',
    'set snapshotEvery 1; set sessions memory',
    RESTART,
    {
      700: { S1: 'C1’s session: #1 → 100' },
      1200: { S0: 'C1’s session: #1 → 100', S1: 'sessions: empty' },
    },
  ],
  [
    'lease',
    'set leaseMs 1000; set fencing true',
    '500 client C1 lock -; 2000 client C2 lock -',
    {
      400: { S0: 'lock: free' },
      1010: { S0: 'C1’s lease: 0.5 s left' },
      1900: { S0: 'C1’s lease: expired' },
      2200: { 'S0 C2': 'token: 2', C1: 'believes: my lock, token: 1' },
    },
  ],
  [
    'members',
    'servers 5; set members 3; set snapshotEvery 1',
    '500 set members 5',
    {
      400: { S0: 'members: S0–S2', S4: 'members: empty' },
      501: { S0: 'old list: S0–S2, new list: S0–S4', S1: 'members: S0–S2' },
      2000: { 'S0 S4': 'members: S0–S4' },
    },
  ],
];

for (const [drawing, script, actions, moments] of CASES) {
  test(`the card ${drawing}, with ${script}`, async () => {
    const { claimsAt } = await run([drawing], script, actions);
    const forwards = Object.entries(moments);
    for (const [ms, shows] of [...forwards, ...forwards.toReversed()])
      assert.deepEqual(findFalseClaims(shows, claimsAt(Number(ms))), [], `at ${ms} ms`);
  });
}

test('the page’s copy of the service agrees with each snapshot of a server', async () => {
  const operations =
    'C1 put - x 1; C2 add - x 5; C1 get - x; C1 lock -; C2 lock -; C1 write - red; C2 lock -; C1 write - blue; C1 unlock -; C2 unlock -'.split(
      '; ',
    );
  const actions = operations.map((operation, i) => `${500 + 200 * i} client ${operation}`).join('; ');

  for (const lease of [0, 500]) {
    const { model } = await run([], `set snapshotEvery 1; set fencing true; set leaseMs ${lease}`, actions);
    const service = new ServiceState();
    let compared = 0;
    for (const r of model.records.filter(({ node }) => node === 0)) {
      if (r.kind === Kind.Apply) service.apply(Buffer.from(r.data).toString(), true);
      if (r.kind !== Kind.Save) continue;
      assert.deepEqual(service, new ServiceState(Buffer.from(r.more).toString()));
      compared++;
    }
    assert.equal(compared, operations.length);
  }
});
