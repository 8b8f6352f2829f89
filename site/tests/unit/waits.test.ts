import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Failure } from '../../src/player/decodedRun.ts';
import { relevantWaits } from '../../src/player/waits.ts';

const wait = (name: string, text: string, kind?: 'cond' | 'nil-channel') => ({
  count: 1,
  function: name,
  at: { file: 'raft/a.go', line: 3, text },
  state: { en: 'waits', zh: '等待' },
  ...(kind && { kind }),
});

test('only relevant waits appear', () => {
  const ticker = wait('ticker', 'time.Sleep(wait)');
  const failure = { servers: 3 } as Failure;
  for (const [node, other, wanted] of [
    [0, wait('applier', 'rf.cond.Wait()', 'cond'), ''],
    [0, wait('clock', 'rf.alarm <- true', 'nil-channel'), 'clock'],
    [0, wait('reader', 'for m := range ch {'), ''],
    [0, wait('unmade', 'for m := range ch {', 'nil-channel'), 'unmade'],
    [0, wait('Submit', 'time.Sleep(poll)'), 'Submit'],
    [0, wait('locker', 'rf.mu.Lock()'), 'ticker locker'],
    [3, wait('retry', 'time.Sleep(poll)'), 'ticker retry'],
  ] as const) {
    const waits = relevantWaits(failure, { node, peer: -1, since: 0, waits: [ticker, other] });
    assert.equal(waits.map((w) => w.function).join(' '), wanted);
  }
});
