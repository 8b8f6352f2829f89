// The state in which each page of a lesson opens.

import type { Page } from './pages.ts';
import { type Lesson, scenarioOf, scenarioToScriptEnd, solutionActions, type Task } from './scenarios.ts';
import type { Scenario } from './schema.ts';

/** Virtual ms after which an untouched cluster has a leader. */
const SETTLE_MS = 2000;
/** Virtual ms between a task's opening and the first action of its solution. */
const LEAD_TIME_MS = 50;

const appendActions = (s: Scenario, ...actions: string[]): Scenario => ({
  ...s,
  actions: [...(s.actions ?? []), ...actions],
});

/** A task opens where its named script ends, or else when its first action is possible. */
export function initialTaskScenario(lesson: Lesson, task: Task): Scenario {
  const scenario = scenarioOf(lesson, task);
  return task.scenario?.from ? scenario : appendActions(scenario, `${solutionActions(task)[0]!.at - LEAD_TIME_MS} wait`);
}

/** A page shows its first task, or its script, or else the end of the task that its text follows. */
export function initialPageScenario(lesson: Lesson, page: Page): Scenario {
  const firstTask = lesson.tasks.find((t) => t.id === page.tasks[0]);
  if (firstTask) return initialTaskScenario(lesson, firstTask);
  if (page.script) return scenarioToScriptEnd(lesson, page.script);

  const previousTask = lesson.tasks.find((t) => t.id === page.previousTask);
  if (!previousTask) return appendActions(lesson.scenario, `${SETTLE_MS} wait`);
  const end = solutionActions(previousTask).at(-1)!.at + SETTLE_MS;
  return appendActions(scenarioOf(lesson, previousTask), ...previousTask.solution, `${end} wait`);
}
