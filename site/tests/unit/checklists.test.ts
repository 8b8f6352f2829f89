// Tests the tasks of all lessons with a simulated learner.
//
// Most tasks have a checklist, whose items are called subgoals (`task.goal.steps`). In a subgoal, `say` is the
// displayed text, and `do` is the action that the learner must take, if any. Following the checklist must solve the
// task, and no other action may complete an item.
//
// The remaining tasks are challenges, which have no checklist. A challenge must fail if the learner takes an action
// that the challenge's text forbids.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseScript } from '../../src/cluster/session.ts';
import { actionKind, changesLinks, matchesAction } from '../../src/lesson/actionPatterns.ts';
import { layOutScenario } from '../../src/lesson/drawings.ts';
import { scenarioOf, scriptOf, solutionActions, type Task } from '../../src/lesson/scenarios.ts';
import type { Scenario } from '../../src/lesson/schema.ts';
import { controlActions, hasControl, settingOf } from '../../src/lesson/settingScales.ts';
import { nodeName } from '../../src/player/describe.ts';
import { nodeNamesIn, TASKS } from './course.ts';
import { Engine } from './engine.ts';
import { SimulatedLearner } from './learner.ts';

const engine = await Engine.load();
const CHECKLISTS = TASKS.filter(({ task }) => !task.challenge);
const CHALLENGES = TASKS.filter(({ task }) => task.challenge);

/** For each kind of action, a pattern for the first words of a checklist item that asks for the action. */
const VERBS: Record<string, RegExp> = {
  crash: /^Crash /,
  restart: /^Restart /,
  timeOut: /^Make S\d time out/,
  cut: /^(Cut|Divide) /,
  heal: /^Heal /,
  propose: /^Propose /,
  client: /^Let C\d /,
  set: /^(Raise|Set|Turn|Change) /,
};

test('an item names one action, and checks each server, client and value that it names', () => {
  for (const { name, task } of CHECKLISTS) {
    assert.ok(task.goal.steps[0]!.do, name);
    for (const { say, advice: _advice, miss: _miss, ...step } of task.goal.steps) {
      const item = `${name}: ${say.en}`;
      const kinds = Object.keys(VERBS).filter((kind) => VERBS[kind]!.test(say.en));
      assert.deepEqual(kinds, step.do ? [actionKind(step.do)] : [], item);
      assert.doesNotMatch(
        say.en,
        /\b(and|then) (let|make|crash|restart|cut|heal|propose|change|wait|watch)\b/,
        item,
      );
      assert.deepEqual(nodeNamesIn(say.zh), nodeNamesIn(say.en), item);

      const checked = JSON.stringify(step);
      for (const [, value] of say.en.matchAll(/`(.+?)`/g))
        assert.match(checked, RegExp(`[ "]${value}"`), item);
      if (step.do) {
        for (const node of nodeNamesIn(step.do)) assert.ok(say.en.includes(node), item);
      }

      // Each node in the item's text must also appear in the item's conditions. There are three exceptions:
      // - An item that waits for a property violation has no condition about a node.
      // - A clause such as "before C1 asks again" is checked by the separate field `miss`.
      // - The phrase "S0 or S1" requires neither server in particular.
      if (step.event === 'violated') continue;
      const subject = say.en.replace(/ before .*|S0 or S1/, '');
      for (const node of nodeNamesIn(subject)) assert.ok(checked.includes(node), item);
    }
  }
});

/** The behavior of a simulated learner who follows a checklist. */
interface Habit {
  /**
   * How long the learner waits before an action, in virtual ms. It is ignored while the lesson pauses the cluster.
   */
  thinksMs: number;
  /** Which option the learner picks if an item allows several servers or values: the first (0) or the last (-1). */
  picks: 0 | -1;
}
const HASTY: Habit = { thinksMs: 0, picks: 0 };
const SLOW: Habit = { thinksMs: 3210, picks: -1 };

/** Follows the checklist item by item, without using the task's solution, until the task is solved or lost. */
async function followList(learner: SimulatedLearner, { thinksMs, picks }: Habit): Promise<void> {
  const { goal } = learner;
  for (let actions = 0; actions < 50; actions++) {
    await learner.waitForGoal();
    if (goal.solved || goal.mistake?.final) return;
    if (!goal.currentSubgoal!.pause) await learner.runTo(learner.now + thinksMs * 1e6);

    // The goal describes the actions that it accepts as patterns. Turn one pattern into a concrete action: pick a
    // number from each range such as 100..200, and add missing arguments.
    const line = goal.acceptedActions
      .at(picks)
      ?.replace(/\d+\.\.\d+/g, (range) => range.split('..').at(picks)!)
      .replace(/^(propose \S+)(.*)/, (_, head: string, value: string) => `${head} 1${value || ' v'}`)
      .replace(/^client \S+ put \S+$/, '$& x 1');

    // The cluster can refuse the action, for example if the client is still busy. Run for 100 ms before retrying. Do
    // the same after a restart, to give the server time to start.
    const done = line !== undefined && (await learner.tryAction(line));
    if (!done || line.startsWith('restart')) await learner.runTo(learner.now + 100e6);
  }
}

/** Plays the task's solution, and stops just before the action with index i. */
async function playUpTo(learner: SimulatedLearner, task: Task, i: number): Promise<void> {
  const actions = solutionActions(task);
  await learner.play([...actions.slice(0, i).map((a) => `${a.at} ${a.line}`), `${actions[i]!.at} wait`]);
}

/**
 * Returns all variants of an action in which one node is replaced by another. In each variant, `was` is the original
 * node and `is` the replacement. If the action names both nodes, they swap places: "cut S0 S1" becomes "cut S1 S0".
 */
function swaps(line: string, { model }: SimulatedLearner): { line: string; was: string; is: string }[] {
  const servers = Array.from({ length: model.servers }, (_, i) => `S${i}`);
  const clients = Array.from({ length: model.clients }, (_, i) => `C${i + 1}`);
  const sideOf = (name: string): number => line.split('/').findIndex((side) => side.includes(name));
  return nodeNamesIn(line).flatMap((was) =>
    (was.startsWith('S') ? servers : clients)
      .filter((is) => is !== was && !(line.startsWith('partition') && sideOf(is) === sideOf(was)))
      .map((is) => ({ was, is, line: line.replace(/[SC]\d/g, (n) => ({ [was]: is, [is]: was })[n] ?? n) })),
  );
}

/**
 * Reports whether the text of a checklist item forbids acting on a different node than the solution does. The
 * parameter `was` is the solution's node, and the parameter `is` is the replacement.
 */
function rulesOut(item: string, was: string, is: string, leaders: string[]): boolean {
  if (item.includes(was)) return !(item.includes(is) && / or |between/.test(item));
  if (/^Let C\d/.test(item) || item.startsWith('Restart')) return false;
  return /leader|follower/.test(item) && (leaders.includes(was) || leaders.includes(is));
}

/** Returns the texts of the items that are not completed yet. The first one is the current item. */
const openItems = ({ goal }: SimulatedLearner): string[] =>
  goal.subgoals.slice(goal.completedSubgoals).map((s) => s.say!.en);

for (const { name, lesson, task } of CHECKLISTS) {
  const open = (): Promise<SimulatedLearner> => SimulatedLearner.open(engine, lesson, task);
  const actions = solutionActions(task);

  test(`${name}: following the list solves it`, async () => {
    for (const habit of [HASTY, SLOW]) {
      const learner = await open();
      await followList(learner, habit);
      await learner.assertSolved();
    }
  });

  test(`${name}: an action that is left out keeps its item open`, async () => {
    for (const [i, left] of actions.entries()) {
      const learner = await open();
      const { goal } = learner;
      await playUpTo(learner, task, i);
      const [item] = openItems(learner);
      for (const { at, line } of actions.slice(i + 1)) {
        await learner.runTo(at * 1e6);
        await learner.tryAction(line);
      }
      await learner.waitForGoal();

      const report = `without ${left.line}: ${learner.report}`;
      // The solution may contain the omitted action a second time, which then completes the open item. In that case,
      // require only that the task as a whole stays unsolved.
      const repeated = actions.slice(i + 1).some((a) => a.line === left.line);
      assert.ok(repeated ? !goal.solved : openItems(learner)[0] === item, report);
      assert.ok(goal.mistake || goal.acceptedActions.length > 0, `a silent dead end ${report}`);
    }
  });

  test(`${name}: another server is refused with a reason, or works too`, async () => {
    for (const [i, action] of actions.entries()) {
      const reference = await open();
      await playUpTo(reference, task, i);
      const words = openItems(reference)[0]!;
      const leaders = ['leader', 'oldLeader'].map((role) => reference.resolveRoles(role));

      for (const { line, was, is } of swaps(reference.resolveRoles(action.line), reference)) {
        const learner = await open();
        const { goal } = learner;
        await playUpTo(learner, task, i);
        if (!(await learner.tryAction(line))) continue;

        if (rulesOut(words, was, is, leaders)) assert.equal(openItems(learner)[0], words, learner.report);
        // A 'partialCut' means that only some of the requested links were changed so far, so the learner can go on.
        if (goal.mistake && goal.mistake.kind !== 'partialCut') {
          assert.ok(goal.mistake.actionsToKeep <= i, `going back keeps the mistake: ${learner.report}`);
          continue;
        }

        // No mistake was reported, so the rest of the checklist must still solve the task.
        await followList(learner, HASTY);
        await learner.assertSolved();
      }
    }
  });

  test(`${name}: the solution needs no going back`, async () => {
    const learner = await open();
    for (const { at, line } of actions) {
      await learner.play([`${at} ${line}`]);
      const kind = learner.goal.mistake?.kind;
      assert.ok(!kind || (kind === 'partialCut' && changesLinks(line)), learner.report);
    }
  });
}

// After a story, the diagram zooms out to keep the story in view. Each idle second would shrink what the task compares.
test('a task that is compared with its story in the space-time diagram is shorter than the story', async () => {
  const comparisons = CHECKLISTS.filter(({ lesson, task }) => {
    const script = lesson.scripts?.[task.scenario?.from ?? ''];
    return script?.story && scenarioOf(lesson, task).view === 'spacetime';
  });
  assert.ok(comparisons.length > 0);

  for (const { name, lesson, task } of comparisons) {
    const learner = await SimulatedLearner.open(engine, lesson, task);
    const storyEnd = learner.now;
    await followList(learner, SLOW);
    assert.ok((await learner.runToEnding()) < 2 * storyEnd, name);
  }
});

/** Reports whether a straight line can separate the sides of a partition in a cluster view of this size. */
function isDrawable(
  scenario: Scenario,
  partition: string,
  { model }: SimulatedLearner,
  width: number,
  height: number,
): boolean {
  const { positions } = layOutScenario(scenario, model, new Uint8Array(model.nodes ** 2), {
    width,
    height,
    inset: 0,
  });
  const nodes = positions.map((place, i) => ({ ...place, name: nodeName(model, i) }));
  const first = partition.split('/')[0]!;
  const one = nodes.filter(({ name }) => first.includes(name));
  const other = nodes.filter(
    ({ name }) => !first.includes(name) && (name[0] === 'S' || partition.includes(name)),
  );

  // Project the nodes onto an axis at each angle. A line fits if the two sides are more than 20 px apart on some axis.
  return Array.from({ length: 360 }, (_, degrees) => (degrees * Math.PI) / 180).some((angle) => {
    const along = ({ x, y }: { x: number; y: number }): number => x * Math.cos(angle) + y * Math.sin(angle);
    return Math.max(...one.map(along)) + 20 < Math.min(...other.map(along));
  });
}

test('a straight line can draw each partition that a checklist asks for', async () => {
  const impossible: string[] = [];
  for (const { name, lesson, task } of CHECKLISTS) {
    for (const [i, { line }] of solutionActions(task).entries()) {
      if (!line.startsWith('partition')) continue;
      const learner = await SimulatedLearner.open(engine, lesson, task);
      await playUpTo(learner, task, i);
      const fits = (wanted: string): boolean =>
        isDrawable(scenarioOf(lesson, task), wanted, learner, 900, 560) &&
        isDrawable(scenarioOf(lesson, task), wanted, learner, 390, 250);
      if (!learner.goal.acceptedActions.some(fits)) impossible.push(name);
    }
  }
  assert.deepEqual(impossible, []);
});

/** Each pair is a phrase with which a challenge's text forbids something, and actions that do the forbidden thing. */
const BANS: [RegExp, string][] = [
  [/crash nothing/i, 'crash S1'],
  [/cut nothing/i, 'cut S0 S1'],
  [/change no setting/, 'set latencyMs 7 9'],
  [/restart nothing/, 'crash S0; restart S0'],
  [/leave timers/, 'timeOut follower1'],
  [/no client does anything else/, 'client C2 add - x 100'],
];

test('a challenge fails on a forbidden action, and states all its bans', async () => {
  for (const { name, lesson, task } of CHALLENGES) {
    const bans = BANS.filter(([words]) => words.test(task.text.en));
    const announced = bans.map(([, lines]) => actionKind(lines.split('; ').at(-1)!));
    if (/messages alone/.test(task.text.en)) announced.push('message');
    for (const kind of task.goal.forbids ?? []) assert.ok(announced.includes(kind), `${name}: ${kind}`);

    for (const [, lines] of bans) {
      const learner = await SimulatedLearner.open(engine, lesson, task);
      await learner.play(lines.split('; ').map((line) => `0 ${line}`));
      assert.ok(learner.goal.mistake?.final, `${name}: ${learner.report}`);
    }
  }
});

test('a challenge needs each action of its solution', async () => {
  for (const { name, lesson, task } of CHALLENGES) {
    const actions = solutionActions(task);
    for (const left of actions) {
      const learner = await SimulatedLearner.open(engine, lesson, task);
      for (const { at, line } of actions.filter((a) => a !== left)) {
        await learner.runTo(at * 1e6);
        await learner.tryAction(line);
      }
      await learner.waitForGoal(15_000);
      assert.ok(!learner.goal.solved, `${name} without ${left.line}`);
    }
  }
});

/** Plays actions in the named task, and then runs the cluster until the task ends or needs another action. */
async function playTask(name: string, actions: string[]): Promise<SimulatedLearner> {
  const { lesson, task } = TASKS.find((t) => t.name === name)!;
  const learner = await SimulatedLearner.open(engine, lesson, task);
  await learner.play(actions);
  await learner.waitForGoal();
  return learner;
}

// A task can list typical mistakes, each with the expected result: the number of completed items (`ticks`), the kind
// of mistake (`setback`), whether the try has failed (`lost`), and how many actions "Go back" keeps (`keeps`).
for (const { name, task } of TASKS) {
  for (const { actions, ...want } of task.mistakes ?? []) {
    test(`${name}: the page explains ${actions.join('; ')}`, async () => {
      const { goal, report } = await playTask(name, actions);
      const { kind, final, actionsToKeep } = goal.mistake ?? {};
      assert.deepEqual(
        { ticks: goal.completedSubgoals, setback: kind, lost: final, keeps: actionsToKeep },
        want,
        report,
      );
    });
  }
}

test('the challenge of lesson 14 takes any two commands', async () => {
  const { task } = TASKS.find((t) => t.name === '14-membership: challenge')!;
  const actions = task.solution.map((a) => a.replace(/ [ab]$/, ' hello'));
  const learner = await playTask('14-membership: challenge', actions);
  await learner.assertSolved();
});

/** Runs that solve their task, although they do two actions in the other order than the checklist. */
const OTHER_ORDERS: [string, string[]][] = [
  ['06-terms-and-elections: two-candidates', ['500 timeOut S1', '500 timeOut S0']],
  [
    '02-split-brain: held-twice',
    ['500 partition C1,S0/C2,S1', '1000 client C2 lock -', '3000 client C1 lock -'],
  ],
  [
    '02-split-brain: three-servers',
    ['2000 partition C1,leader/C2,rest', '2500 client C2 lock -', '5000 client C1 lock -', '8000 healAll'],
  ],
  ['10-divergence: three-histories', ['1750 healAll', '4000 restart S1']],
];

for (const [name, actions] of OTHER_ORDERS) {
  test(`${name}: equivalent actions work in either order`, async () => {
    const learner = await playTask(name, actions);
    await learner.assertSolved();
  });
}

test('an action that works in either order counts only once', async () => {
  const { goal, report } = await playTask('06-terms-and-elections: two-candidates', [
    '500 timeOut S1',
    '500 timeOut S1',
  ]);
  assert.deepEqual([goal.completedSubgoals, goal.mistake?.kind], [1, 'stray'], report);
});

test('lost messages solve the challenge of lesson 7 too, so its success message names no cause', async () => {
  const { task } = TASKS.find((t) => t.name === '07-timeouts: challenge')!;
  const learner = await playTask('07-timeouts: challenge', ['2000 set loss 0.9']);
  await learner.assertSolved();
  assert.doesNotMatch(`${task.won.title.en} ${task.won.text.en}`, /slow|arrive|lost/i);
});

for (const { name, lesson, task } of CHECKLISTS) {
  const subgoal = task.goal.steps.find(settingOf);
  if (!subgoal) continue;

  test(`${name}: its control is easy to hit, and each accepted position solves it`, async () => {
    const { servers } = parseScript(scriptOf(scenarioOf(lesson, task)));
    const accepted = controlActions(subgoal, servers).filter((line) => matchesAction(line, subgoal.do!));
    assert.ok(accepted.length >= (subgoal.do!.includes('..') ? 3 : 1), String(accepted));

    for (const line of accepted) {
      const learner = await SimulatedLearner.open(engine, lesson, task);
      await learner.act(line);
      await followList(learner, SLOW);
      await learner.assertSolved();
    }
  });
}

test('an item has a control only if some position completes it', () => {
  for (const [pattern, want] of [
    ['set electionMs 101..150 140..300', true],
    ['set electionMs 101..130 140..180', false],
    ['set members 5', true],
    ['set members 6', false],
    ['set preVote false', true],
    ['set loss 0.5', false],
    ['crash leader', false],
  ] as const)
    assert.equal(hasControl({ do: pattern }, 5), want, pattern);
});

test('the positions on a slider’s way to its goal are no mistakes, but the wrong direction is', async () => {
  const { lesson, task } = TASKS.find((t) => t.name === '07-timeouts: too-nervous')!;
  const learner = await SimulatedLearner.open(engine, lesson, task);
  const moveTo = async (ms: number): Promise<string | undefined> => {
    await learner.act(`set electionMs ${ms} ${2 * ms}`);
    await learner.runTo(learner.now + 10e6);
    return learner.goal.mistake?.kind;
  };

  assert.equal(await moveTo(800), 'stray');
  for (const ms of [600, 500, 400, 300, 250, 200]) assert.equal(await moveTo(ms), undefined, `${ms} ms`);
  assert.equal(learner.goal.completedSubgoals, 0);
  assert.equal(await moveTo(150), undefined);
  assert.equal(learner.goal.completedSubgoals, 1);
});
