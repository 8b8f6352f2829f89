// A learner's action on the live cluster, such as cutting off a server, takes several calls to the web worker. This
// test checks that no slow work runs between those calls. The slow work is logged as 'draw' (redrawing the cluster)
// and 'follow' (advancing a standby copy of the run, in preparation for the next action).
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { LiveSession } from '../../src/cluster/session.ts';
import type { GraderWorker } from '../../src/grader/grader.ts';
import { ProgramEngine } from '../../src/livecluster/engine.ts';

test('neither drawing nor preparing for the next action interrupts an action', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const log: string[] = [];
  const worker = {
    async call(name: string, argument: unknown) {
      const op = name.replace('live', '').toLowerCase();
      log.push(op);
      if (op === 'follow') return true;

      await setImmediate();
      // Imitate the player, which requests a 'follow' while the action is still in progress.
      if (op === 'play') void engine.prepareForActionAt(6);
      const update = JSON.stringify({ now: op === 'advance' ? argument : 5, servers: 3, clients: 0 });
      return { update, decoded: '{}', records: new Uint8Array(0), line: op === 'act' ? argument : '' };
    },
  };

  const engine: ProgramEngine = new ProgramEngine(worker as unknown as GraderWorker);
  const session = new LiveSession(engine, 'kind program', await engine.advance(9), engine.model);
  session.subscribe(() => {
    if (log.at(-1) !== 'draw') log.push('draw');
  });

  await session.act('cut S0 all\ncut all S0', 5);
  t.mock.timers.runAll();
  await setImmediate();
  assert.deepEqual(log, ['advance', 'play', 'act', 'act', 'draw', 'follow']);
});
