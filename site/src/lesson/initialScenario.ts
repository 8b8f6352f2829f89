// Chooses the setup of a lesson's cluster. The setup is a scenario (a configuration plus timed actions) that runs
// before the learner gets control. A page or a task opens in the state in which its setup ends. An action such as
// "2000 wait" only lets the cluster run until that time, in ms.

import type { Page } from './pages.ts';
import { type Lesson, scenarioOf, scenarioToScriptEnd, solutionActions, type Task } from './scenarios.ts';
import type { Scenario } from './schema.ts';

/** The virtual time that an undisturbed cluster gets to elect a leader. */
const SETTLE_MS = 2000;
/** A task opens this much virtual time before the first action of its solution. */
const LEAD_TIME_MS = 50;

const appendActions = (s: Scenario, ...actions: string[]): Scenario => ({
  ...s,
  actions: [...(s.actions ?? []), ...actions],
});

/**
 * Returns the setup of a task. If the field `from` of the task's scenario names one of the lesson's scripts, the task
 * opens at the end of that script. Otherwise the cluster runs until just before the first action of the task's
 * solution.
 */
export function initialTaskScenario(lesson: Lesson, task: Task): Scenario {
  const scenario = scenarioOf(lesson, task);
  return task.scenario?.from
    ? scenario
    : appendActions(scenario, `${solutionActions(task)[0]!.at - LEAD_TIME_MS} wait`);
}

/**
 * Returns the setup of a page. It is the first of these that exists: the setup of the page's first task, the page's
 * script, the solution of the previous task, and the lesson's default scenario.
 */
export function initialPageScenario(lesson: Lesson, page: Page): Scenario {
  const firstTask = lesson.tasks.find((t) => t.id === page.tasks[0]);
  if (firstTask) return initialTaskScenario(lesson, firstTask);
  if (page.script) return scenarioToScriptEnd(lesson, page.script);

  const previousTask = lesson.tasks.find((t) => t.id === page.previousTask);
  if (!previousTask) return appendActions(lesson.scenario, `${SETTLE_MS} wait`);
  const end = solutionActions(previousTask).at(-1)!.at + SETTLE_MS;
  return appendActions(scenarioOf(lesson, previousTask), ...previousTask.solution, `${end} wait`);
}
