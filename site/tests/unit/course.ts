// Helpers that load the lessons from labs/lessons, and start their clusters without a browser.
import { readFileSync } from 'node:fs';
import { runActions } from '../../src/cluster/session.ts';
import { initialTaskScenario } from '../../src/lesson/initialScenario.ts';
import { lessonNames } from '../../src/lesson/names.mjs';
import { type Lesson, parseTimedAction, scriptOf, type Task } from '../../src/lesson/scenarios.ts';
import { lessonSchema } from '../../src/lesson/schema.ts';
import { type Engine, root } from './engine.ts';

export const readLabFile = (file: string): string => readFileSync(`${root}labs/${file}`, 'utf8');

export const readLesson = (name: string): Lesson =>
  lessonSchema.parse(JSON.parse(readLabFile(`lessons/${name}/lesson.json`)));

/** Returns the distinct server and client names in a text, sorted, such as ['C1', 'S0']. */
export const nodeNamesIn = (text: string): string[] => [...new Set(text.match(/\b[SC]\d\b/g))].sort();

/** All tasks of all lessons. `name`, such as "03-majority: even-split", serves as a test title. */
export const TASKS = (lessonNames() as string[]).flatMap((name) => {
  const all = readLesson(name);
  return all.tasks.map((task) => ({ name: `${name}: ${task.id}`, lesson: all, task }));
});

/** Starts a task's cluster, and runs it to the state in which the learner takes over. */
export async function startTask(engine: Engine, all: Lesson, task: Task): Promise<void> {
  const scenario = initialTaskScenario(all, task);
  engine.now = 0;
  engine.create(scriptOf(scenario));
  await runActions(engine, (scenario.actions ?? []).map(parseTimedAction));
}
