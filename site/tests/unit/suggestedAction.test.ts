// A learner who does what the page suggests is led through each solution: after each action, the
// page suggests the next one.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Done, modelOf, readScript, runActions } from '../../src/cluster/session.ts';
import { scenarioOf, scriptOf, solutionOf } from '../../src/lesson/scenarios.ts';
import { followed, withNames } from '../../src/playground/suggestedAction.ts';
import { begin, TASKS } from './course.ts';
import { Engine } from './engine.ts';

const engine = await Engine.load();

for (const { name, lesson, task } of TASKS) {
  test(name, async () => {
    const model = modelOf(readScript(scriptOf(scenarioOf(lesson, task))));
    engine.onrecords = (records, now) => model.append(records, now);
    await begin(engine, lesson, task);
    const solution = solutionOf(task);
    const done: Done[] = [];
    await runActions(
      {
        get now() {
          return engine.now;
        },
        runTo: (t) => engine.runTo(t),
        act: async (line) => {
          const own = withNames(line, model.stateAfter(model.count), model);
          await engine.act(own);
          done.push({ at: engine.now, line: own });
          assert.equal(followed(solution, done, model), done.length, `after ${own}`);
        },
      },
      solution,
    );
    assert.equal(done.length, solution.length);
  });
}
