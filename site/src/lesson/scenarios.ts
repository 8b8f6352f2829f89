// Helpers for reading a Lesson, mainly for building its scenarios. A scenario consists of a cluster's configuration
// (the field `script`) and of timed actions, such as "2000 crash leader".
//
// Each lesson has a default scenario, which a task can override. A lesson can also define more scenarios in
// Lesson.scripts, which are called named scripts. A named script may have a story: a narration in which each sentence
// adds some actions.
import type { Lang } from '../base/lang.ts';
import type { Lesson, Scenario, ScenarioOverride, Task } from './schema.ts';

export type { Lesson, Question, Subgoal, Task, Text } from './schema.ts';

/** Returns the IDs of the tasks and questions that the learner must complete to finish a lesson. */
export const requiredIds = ({ tasks, questions }: Lesson): string[] =>
  [...tasks.filter((t) => !t.challenge), ...questions].map((x) => x.id);

/** Returns a copy of a lesson that has only the texts in `lang`, and lacks the fields that only tests read. */
export function stripForBrowser(lesson: Lesson, lang: Lang): Lesson {
  const droppedKeys = [lang === 'en' ? 'zh' : 'en', 'mistakes'];
  const strip = (key: string, value: unknown): unknown => {
    // The claims about the network stay, because they tell the stage which messages to label.
    if (key === 'shows') return { network: (value as Record<string, string>)['network'] };
    return droppedKeys.includes(key) ? undefined : value;
  };
  return JSON.parse(JSON.stringify(lesson, strip));
}

/** Returns the lesson's scenario with a task's overrides applied. */
export const scenarioOf = (lesson: Lesson, task: Task): Scenario =>
  applyOverride(lesson, task.scenario ?? {});

/**
 * Applies an override to a base scenario. The base is the script named in the field `from`, or by default the lesson's
 * scenario. The override's configuration lines are appended to the base's lines. But if the first line starts with
 * "kind", the lines describe a whole new cluster, and replace the base's lines.
 */
function applyOverride(
  lesson: Lesson,
  { from, script = [], actions, ...viewOptions }: ScenarioOverride,
): Scenario {
  const base = from ? scenarioToScriptEnd(lesson, from) : lesson.scenario;
  return {
    ...base,
    ...viewOptions,
    script: script[0]?.startsWith('kind ') ? script : [...base.script, ...script],
    actions: from ? [...base.actions!, ...(actions ?? [])] : (actions ?? base.actions ?? []),
  };
}

/**
 * Returns the scenario that runs a named script to its end, including the actions of its story. A reference such as
 * "name:3" stops after the story's third sentence.
 */
export function scenarioToScriptEnd(lesson: Lesson, reference: string): Scenario {
  const [name = '', sentences = Infinity] = reference.split(':');
  const script = lesson.scripts?.[name];
  if (!script) throw new Error(`lesson.json has no script "${name}"`);

  const { story = [], shows: _shows, ...override } = script;
  const scenario = applyOverride(lesson, override);
  const storyActions = story
    .slice(0, Number(sentences))
    .flatMap((s) => [...(s.actions ?? []), `${s.until} wait`]);
  return { ...scenario, actions: [...scenario.actions!, ...storyActions] };
}

/** Returns the virtual time at which the story of a named script begins. */
export const storyStartMs = (lesson: Lesson, name: string): number =>
  parseTimedAction(scenarioToScriptEnd(lesson, `${name}:0`).actions!.at(-1) ?? '0 wait').at;

/** Returns a scenario's configuration, without its actions, in the format of wasm/internal/session/script.go. */
export const scriptOf = (s: Scenario): string => ['raftlab-cluster 1', ...s.script, ''].join('\n');

/** Splits a line such as "2000 crash leader" into a time in ms and an action. */
export function parseTimedAction(action: string): { at: number; line: string } {
  const [at = '', ...words] = action.split(' ');
  return { at: Number(at), line: words.join(' ') };
}

/** Returns the actions of a task's solution, without the waits. Their times are in ms. */
export const solutionActions = (task: Task): { at: number; line: string }[] =>
  task.solution.map(parseTimedAction).filter((a) => a.line !== 'wait');

/**
 * Returns the shortcuts that the nodes' menus offer during a task. They are taken from the task's solution: election
 * timeouts, proposals, client operations, and crashes in the middle of handling an event.
 *
 * Except in client operations, "*" replaces the server's name, as in "timeOut *". So the learner gets the right
 * values, but still has to choose the server and the time.
 */
export function quickActionsFor(task: Task | null): string[] {
  const lines = task ? solutionActions(task).map((a) => a.line) : [];
  const shortcuts = lines.filter((line) => /^(timeOut|propose|client) |^crash \S+ ./.test(line));
  return [
    ...new Set(shortcuts.map((line) => (line.startsWith('client') ? line : line.replace(/ \S+/, ' *')))),
  ];
}
