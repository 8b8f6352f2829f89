// The state in which each page of a lesson opens.
import { type Lesson, scenarioOf, solutionOf, type Task } from './format.ts';
import type { Scenario } from './schema.ts';

/** Virtual ms after which an untouched cluster has a leader. */
const SETTLED = 2000;
/** Virtual ms between a task's opening and the first action of its solution. */
const LEAD = 50;

const andThen = (s: Scenario, ...actions: string[]): Scenario => ({
  ...s,
  actions: [...(s.actions ?? []), ...actions],
});

/** A task opens when its first action is possible. */
export const taskOpening = (lesson: Lesson, task: Task): Scenario =>
  andThen(scenarioOf(lesson, task), `${solutionOf(task)[0]!.at - LEAD} wait`);

/** A page without a task, by its number from 1. `after` is the task that its text follows. */
export function pageOpening(lesson: Lesson, page: number, after: Task | undefined): Scenario {
  const actions = lesson.pages?.[page];
  if (actions) return { ...lesson.scenario, actions };
  if (!after) return andThen(lesson.scenario, `${SETTLED} wait`);
  const end = solutionOf(after).at(-1)!.at + SETTLED;
  return andThen(scenarioOf(lesson, after), ...after.solution, `${end} wait`);
}
