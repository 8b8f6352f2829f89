// Checks that each task of each lesson is solved by its reference solution, and not by waiting alone. Each
// solution must end on the picture that the task states.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseScript } from '../../src/cluster/session.ts';
import { findFalseClaimsAt } from '../../src/lesson/claims.ts';
import { drawScenery, layOutScenario } from '../../src/lesson/drawings.ts';
import { scenarioOf, scriptOf, solutionActions } from '../../src/lesson/scenarios.ts';
import { findEnding, MAX_ENDING_NS } from '../../src/lesson/taskEnding.ts';
import { Kind } from '../../src/player/trace.ts';
import { readLabFile, TASKS } from './course.ts';
import { Engine } from './engine.ts';
import { SimulatedLearner } from './learner.ts';

const engine = await Engine.load();

/** One minute of virtual time, in ms. */
const MINUTE = 60_000;

/** The properties of the Raft paper. Only their banners name the property after the problem. */
const NAMED = [
  'Election Safety',
  'Leader Append-Only',
  'Log Matching',
  'Leader Completeness',
  'State Machine Safety',
];

for (const { name, lesson, task } of TASKS) {
  const script = parseScript(scriptOf(scenarioOf(lesson, task)));
  const solve = async (learner: SimulatedLearner, late: number): Promise<void> => {
    await learner.play(task.solution, late);
    await learner.waitForGoal(15_000);
    await learner.assertSolved();
  };

  test(name, async () => {
    const learner = await SimulatedLearner.open(engine, lesson, task);
    await solve(learner, 0);

    // A banner names each of these properties when it breaks, so the lesson must have explained it by then.
    const broken = learner.model.records.filter((r) => r.kind === Kind.Violation && NAMED.includes(r.name));
    for (const lang of ['en', 'zh']) {
      const [before] = readLabFile(`lessons/${name.split(':')[0]}/${lang}.md`).split(`::task{id=${task.id}}`);
      for (const { name: property } of broken) assert.ok(before!.includes(property), `${lang}: ${property}`);
    }
  });

  test(`${name}, by a reader who first waits a minute`, async () => {
    const learner = await SimulatedLearner.open(engine, lesson, task);
    const { goal, model } = learner;
    const opened = model.count;
    await engine.runTo(engine.now + MINUTE * 1e6);
    assert.equal(goal.solved, false, 'waiting has solved it');

    // Some tasks pause the cluster because their first action is urgent. After a minute, the solution may no longer
    // work, but the learner must not be stuck: the task is solved, reports a mistake, or accepts another action.
    if (task.goal.steps[0]!.pause) {
      await learner.tryAction(solutionActions(task)[0]!.line);
      await learner.waitForGoal();
      assert.ok(goal.solved || goal.mistake || goal.acceptedActions.length > 0, learner.report);
      return;
    }

    // No election may start while the learner waits, unless the task's network loses messages.
    if (!Number(script.settings.get('loss')?.[0]))
      assert.deepEqual(
        model.marks.filter((k) => k.at >= opened && k.kind === 'campaign'),
        [],
      );
    await solve(learner, MINUTE);
  });
}

test('every task states its last picture', () => {
  for (const { name, task } of TASKS) assert.notDeepEqual(task.ends, {}, name);
});

test('a task ends at the first instant with its picture, or else after a limited wait', async () => {
  const { lesson, task } = TASKS.find((t) => t.name === '13-exactly-once: paid-twice')!;
  const learner = await SimulatedLearner.open(engine, lesson, task);
  await learner.play([...task.solution, '5000 wait']);
  const { model } = learner;
  const solvedAt = learner.goal.solvedAt!;

  // The followers apply the command after the client has its answer.
  const ending = findEnding(task.ends, model, solvedAt, model.end)!;
  assert.ok(ending > solvedAt && findFalseClaimsAt(task.ends, model, ending - 1).length > 0);
  assert.equal(findEnding(task.ends, model, solvedAt, ending - 1), null);
  assert.equal(findEnding({ S0: 'down' }, model, solvedAt, model.end), solvedAt + MAX_ENDING_NS);
});

test('a task that waits for three seconds ends on a client that has waited as long', async () => {
  const { lesson, task } = TASKS.find((t) => t.name === '02-split-brain: wait-for-both')!;
  const learner = await SimulatedLearner.open(engine, lesson, task);
  await learner.play(task.solution);
  await learner.waitForGoal(15_000);
  const ending = await learner.runToEnding();

  const { model } = learner;
  const scenario = scenarioOf(lesson, task);
  const state = model.stateAfter(model.countAt(ending));
  const layout = layOutScenario(scenario, model, state.cut, { width: 760, height: 500, inset: 0 });
  const { actors } = drawScenery(scenario, model, state, ending, layout, 'en', false);
  assert.equal(actors?.[model.servers]?.caption, 'waiting 3.0 s');
});

test('every lesson counts its servers from S0, as the exercises do', () => {
  for (const { name, lesson, task } of TASKS)
    for (const scenario of [lesson.scenario, scenarioOf(lesson, task)])
      assert.equal(parseScript(scriptOf(scenario)).firstServer, 0, name);
});
