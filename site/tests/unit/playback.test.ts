// Tests the Pacer, which controls how fast the player moves through a run.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Model } from '../../src/player/model.ts';
import { frameDuration, keyEventsOf, Pacer } from '../../src/player/playback.ts';
import { decodeTrace } from '../../src/player/trace.ts';
import { runNative } from './engine.ts';

test('playback of a heartbeat round ends when no message is in flight', () => {
  // Vary the run's length (in ms), so that the run ends at different points between two heartbeats.
  for (let until = 3_000; until < 3_100; until += 7) {
    const script = `raftlab-cluster 1\nkind raft\nservers 5\nclients 0\nseed 3\nuntil ${until}000000\n`;
    const model = new Model(5, 0);
    model.append(decodeTrace(runNative(script).trace).records);

    const pacer = new Pacer();
    let time = 2e9;
    let at = model.countAt(time);
    assert.ok(pacer.planNext(model, keyEventsOf(model), at, time, false) && pacer.idle);
    // Play frames of 16 ms.
    while (pacer.idle) ({ at, time } = pacer.advance(model, at, time, 16));
    assert.ok(time > 2.05e9, `${until}: ${time}`);
    assert.equal(model.stateAfter(at).flights.size, 0, `${until}: ${time}`);
  }
});

test('a frame that began before the playback leaves the playhead in place', () => {
  // The crash happens exactly at the playhead, so the pacer plans a segment of 0 ms to reach it.
  const time = 2e9;
  const script = `raftlab-cluster 1\nkind raft\nservers 5\nclients 0\nseed 3\nat ${time} crash S1\nuntil ${time}\n`;
  const model = new Model(5, 0);
  model.append(decodeTrace(runNative(script).trace).records);

  const pacer = new Pacer();
  const at = model.countAt(time - 1);
  assert.ok(pacer.planNext(model, keyEventsOf(model), at, time, false));
  assert.equal(pacer.advance(model, at, time, frameDuration(1000, 995)).time, time);
});
