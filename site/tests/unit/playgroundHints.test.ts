// Checks the playground's hint after each sequence of actions on the default cluster, whose leader is S0.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findHint, type Hint } from '../../src/playground/hints.ts';
import { INITIAL_SCRIPT } from '../../src/playground/scenarios.ts';
import { Engine } from './engine.ts';

const engine = await Engine.load();

/** A step that lets the cluster run for 100 ms. That is too short for an election timeout. */
const RUN = 'run';
const CUT = 'partition S0/rest';
const ELECTED = [CUT, 'propose S0 1 x', 'timeOut S1', RUN];
const COMMITTED = [...ELECTED, 'propose S1 1 y', RUN];

const CASES: [steps: string[], wanted: Hint | undefined][] = [
  [[], undefined],
  [['partition S1/rest'], undefined],
  [[CUT], { step: 'writeToOld', old: 0 }],
  [['partition S0,S4/S1,S2,S3'], { step: 'writeToOld', old: 0 }],
  [[CUT, 'crash S1', 'crash S2'], undefined],
  [[CUT, 'crash S0'], undefined],
  [[CUT, 'healAll'], undefined],
  [[CUT, 'timeOut S1', RUN], { step: 'writeToOld', old: 0 }],
  [[CUT, 'propose S0 1 x'], { step: 'awaitElection', old: 0 }],
  [ELECTED, { step: 'writeToNew', old: 0, leader: 1 }],
  [[...ELECTED, 'propose S1 1 y'], { step: 'awaitCommit', old: 0, leader: 1 }],
  [COMMITTED, { step: 'heal', old: 0, leader: 1 }],
  [[CUT, 'timeOut S1', RUN, 'propose S1 1 y', RUN, 'propose S0 1 x'], { step: 'heal', old: 0, leader: 1 }],
  [[...COMMITTED, 'healAll'], { step: 'awaitReplacement', old: 0, leader: 1 }],
  [[...COMMITTED, 'healAll', RUN, RUN], undefined],
  // S0 rejoins the majority as the leader of an earlier term.
  [[...COMMITTED, 'healAll', 'partition S1/rest', 'propose S1 1 z'], { step: 'awaitElection', old: 1 }],
  // Nobody hears S1 and S2, so S3 and S4 can't elect a leader.
  [[CUT, 'propose S0 1 x', 'cut S1 all', 'cut S2 all'], undefined],
];

for (const [steps, wanted] of CASES)
  test(`${steps.join(', ') || 'no action'}: ${wanted?.step ?? 'no hint'}`, async () => {
    const session = engine.openSession(INITIAL_SCRIPT);
    const { model } = session;
    for (const step of steps) await (step === RUN ? session.runTo(model.end + 100e6) : session.act(step));
    assert.deepEqual(findHint(model, model.stateAfter(model.count)), wanted);
  });
