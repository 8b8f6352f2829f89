// Tests that the actions of "Cut off" and "Heal its links" stay together, even after a reload.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { groupActions, isolationLines, reconnectionLines } from '../../src/cluster/isolation.ts';
import { INITIAL_SCRIPT } from '../../src/playground/scenarios.ts';
import { Engine } from './engine.ts';

test('after a reload, undo and redo take one press of a button at a time', async () => {
  const engine = await Engine.load();
  const presses = [
    'crash S3',
    isolationLines('S0'),
    reconnectionLines('S0', []),
    'cut S1 C1',
    reconnectionLines('S1', ['C1']),
  ];
  const original = engine.openSession(INITIAL_SCRIPT);
  for (const lines of presses) await original.act(lines);

  const reloaded = engine.openSession(original.scriptUntil(0));
  for (const lines of presses.toReversed()) assert.equal((await reloaded.undo())?.line, lines);
  assert.deepEqual(reloaded.actions, original.initialScript.actions);
  for (const lines of presses) assert.equal((await reloaded.redo())?.line, lines);
});

test('two directions that were cut at different times are two actions', () => {
  const actions = [
    { at: 1, line: 'cut S0 all' },
    { at: 2, line: 'cut all S0' },
  ];
  assert.deepEqual(groupActions(actions), actions);
});
