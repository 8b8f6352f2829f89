// Tests the animated cluster on the home page with the real simulator. The class Autopilot drives the animation by
// proposing commands and crashing leaders.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createModel, parseScript } from '../../src/cluster/session.ts';
import { Autopilot, captionOf, INITIAL_SCRIPT, lastFrame } from '../../src/home/heroAnimation.ts';
import { heroMessages } from '../../src/home/messages.ts';
import type { Model } from '../../src/player/model.ts';
import { Engine } from './engine.ts';

const engine = await Engine.load();
const m = heroMessages('en');

function open(): Model {
  const model = createModel(parseScript(INITIAL_SCRIPT));
  engine.onrecords = (records, now) => model.append(records, now);
  engine.create(INITIAL_SCRIPT);
  return model;
}

/**
 * Plays ten virtual seconds, advancing by `frame` ns at a time, and returns the distinct captions that appear. With
 * `onlyProposes`, the autopilot crashes and restarts no servers.
 */
async function play(model: Model, frame: number, onlyProposes: boolean): Promise<string[]> {
  const autopilot = new Autopilot();
  const captions = new Set<string>();
  for (const end = engine.now + 10e9; engine.now < end; await engine.runTo(engine.now + frame)) {
    const picture = lastFrame(model);
    captions.add(captionOf(m, picture).replace(/S\d/, 'S'));
    const action = autopilot.nextAction(picture, onlyProposes);
    if (action) await engine.act(action);
  }
  return [...captions];
}

test('the initial script ends with three terms in the logs, and a command in flight', () => {
  const { servers, leader, flights } = lastFrame(open());
  assert.equal(leader, 0);
  assert.deepEqual(
    servers.map((s) => s.log.map((e) => e.term).join('')),
    ['112233', '11223', '11223', '11223', '11223'],
  );
  assert.equal(flights.filter((f) => f.flight.from === leader).length, 4);
});

test('the autopilot crashes one leader at a time, at any frame rate', async () => {
  for (const frame of [1.1e6, 2.3e6, 3.5e6]) {
    const model = open();
    assert.deepEqual(await play(model, frame, false), [
      m.leads('S'),
      m.noLeader,
      m.election,
      m.enough('S', 4, 5),
    ]);
    assert.ok(lastFrame(model).servers.every((s) => s.term > 8 && s.log.length > 20));
  }
});

test('the autopilot leaves the faults to a visitor, and waits without a majority', async () => {
  const model = open();
  assert.deepEqual(await play(model, 3e6, true), [m.leads('S')]);
  for (const server of ['S1', 'S2', 'S3']) await engine.act(`crash ${server}`);
  const { log } = lastFrame(model).servers[0]!;
  assert.deepEqual(await play(model, 3e6, true), [m.noMajority]);
  assert.deepEqual(lastFrame(model).servers[0]!.log, log);
});
