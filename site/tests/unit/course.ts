// The lessons, and their clusters without a page.
import { readFileSync } from 'node:fs';
import { runActions } from '../../src/cluster/session.ts';
import { type Lesson, scriptOf, type Task, timed } from '../../src/lesson/scenarios.ts';
import { lessonNames } from '../../src/lesson/names.mjs';
import { taskOpening } from '../../src/lesson/initialScenario.ts';
import { lesson } from '../../src/lesson/schema.ts';
import { type Engine, root } from './engine.ts';

export const read = (file: string): string => readFileSync(`${root}labs/${file}`, 'utf8');

export const lessonOf = (name: string): Lesson =>
  lesson.parse(JSON.parse(read(`lessons/${name}/lesson.json`)));

/** The servers and clients that a text names. */
export const namesIn = (text: string): string[] => [...new Set(text.match(/\b[SC]\d\b/g))].sort();

/** Every task, and a name for its test. */
export const TASKS = (lessonNames() as string[]).flatMap((name) => {
  const all = lessonOf(name);
  return all.tasks.map((task) => ({ name: `${name}: ${task.id}`, lesson: all, task }));
});

/** Starts a task's cluster, as learners get it. */
export async function begin(engine: Engine, all: Lesson, task: Task): Promise<void> {
  const scenario = taskOpening(all, task);
  engine.now = 0;
  engine.create(scriptOf(scenario));
  await runActions(engine, (scenario.actions ?? []).map(timed));
}
