// The state in which each page of a lesson opens.
import { type Lesson, scenarioOf, scriptEnd, solutionOf, type Task } from './scenarios.ts';
import type { Page } from './pages.ts';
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
export function taskOpening(lesson: Lesson, task: Task): Scenario {
  const scenario = scenarioOf(lesson, task);
  return task.scenario?.from ? scenario : andThen(scenario, `${solutionOf(task)[0]!.at - LEAD} wait`);
}

/** A page shows its first task, or its script, or else the end of the task that its text follows. */
export function pageOpening(lesson: Lesson, page: Page): Scenario {
  const first = lesson.tasks.find((t) => t.id === page.tasks[0]);
  if (first) return taskOpening(lesson, first);
  if (page.script) return scriptEnd(lesson, page.script);

  const after = lesson.tasks.find((t) => t.id === page.after);
  if (!after) return andThen(lesson.scenario, `${SETTLED} wait`);
  const end = solutionOf(after).at(-1)!.at + SETTLED;
  return andThen(scenarioOf(lesson, after), ...after.solution, `${end} wait`);
}
