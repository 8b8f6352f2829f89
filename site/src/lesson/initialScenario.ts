// Chooses the scenario that runs before the learner gets control of a lesson's cluster. The end of that scenario is
// the state in which a page or a task opens.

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
 * Returns the setup of a task. If the task continues a named script (`from`), it opens at the end of that script.
 * Otherwise it opens just before the time of its solution's first action.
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
