// The state in which each page of a lesson opens.

import type { Page } from './pages.ts';
import { type Lesson, scenarioOf, scenarioToScriptEnd, solutionActions, type Task } from './scenarios.ts';
import type { Scenario } from './schema.ts';

/** Virtual ms after which an untouched cluster has a leader. */
const SETTLED = 2000;
/** Virtual ms between a task's opening and the first action of its solution. */
const LEAD = 50;

const andThen = (s: Scenario, ...actions: string[]): Scenario => ({
  ...s,
  actions: [...(s.actions ?? []), ...actions],
});

/** A task opens where its named script ends, or else when its first action is possible. */
export function initialTaskScenario(lesson: Lesson, task: Task): Scenario {
  const scenario = scenarioOf(lesson, task);
  return task.scenario?.from ? scenario : andThen(scenario, `${solutionActions(task)[0]!.at - LEAD} wait`);
}

/** A page shows its first task, or its script, or else the end of the task that its text follows. */
export function initialPageScenario(lesson: Lesson, page: Page): Scenario {
  const first = lesson.tasks.find((t) => t.id === page.tasks[0]);
  if (first) return initialTaskScenario(lesson, first);
  if (page.script) return scenarioToScriptEnd(lesson, page.script);

  const after = lesson.tasks.find((t) => t.id === page.previousTask);
  if (!after) return andThen(lesson.scenario, `${SETTLED} wait`);
  const end = solutionActions(after).at(-1)!.at + SETTLED;
  return andThen(scenarioOf(lesson, after), ...after.solution, `${end} wait`);
}
