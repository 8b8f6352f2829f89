import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Failure } from '../../src/player/decodedRun.ts';
import { relevantWaits } from '../../src/player/waits.ts';

const wait = (name: string, text: string, state: string) => ({
  count: 1,
  function: name,
  at: { file: 'raft/a.go', line: 3, text },
  state: { en: state, zh: state },
});

test('only relevant waits appear', () => {
  const ticker = wait('ticker', 'time.Sleep(wait)', 'sleeps');
  const failure = { servers: 3 } as Failure;
  for (const [node, other, wanted] of [
    [0, wait('applier', 'rf.cond.Wait()', 'waits in Cond.Wait'), ''],
    [0, wait('clock', 'rf.alarm <- true', 'sends on a nil channel'), 'clock'],
    [0, wait('Submit', 'time.Sleep(poll)', 'sleeps'), 'Submit'],
    [0, wait('locker', 'rf.mu.Lock()', 'waits for a lock'), 'ticker locker'],
    [3, wait('retry', 'time.Sleep(poll)', 'sleeps'), 'ticker retry'],
  ] as const) {
    const waits = relevantWaits(failure, { node, peer: -1, since: 0, waits: [ticker, other] });
    assert.equal(waits.map((w) => w.function).join(' '), wanted);
  }
});
