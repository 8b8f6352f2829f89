// Plays the solution of each task, and checks that each action is recognized as done. A lesson relies on this to
// suggest the next action to a learner who asks for help.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createModel, parseScript, runActions, type TimedAction } from '../../src/cluster/session.ts';
import { countCompletedActions, resolveRoles } from '../../src/interactive/suggestedAction.ts';
import { scenarioOf, scriptOf, solutionActions } from '../../src/lesson/scenarios.ts';
import { startTask, TASKS } from './course.ts';
import { Engine } from './engine.ts';

const engine = await Engine.load();

for (const { name, lesson, task } of TASKS) {
  test(name, async () => {
    const model = createModel(parseScript(scriptOf(scenarioOf(lesson, task))));
    engine.onrecords = (records, now) => model.append(records, now);
    await startTask(engine, lesson, task);

    const solution = solutionActions(task);
    const done: TimedAction[] = [];
    await runActions(
      {
        get now() {
          return engine.now;
        },
        runTo: (t) => engine.runTo(t),
        act: async (line) => {
          const own = resolveRoles(line, model.stateAfter(model.count), model);
          await engine.act(own);
          done.push({ at: engine.now, line: own });
          assert.equal(countCompletedActions(solution, done, model), done.length, `after ${own}`);
        },
      },
      solution,
    );
    assert.equal(done.length, solution.length);
  });
}
