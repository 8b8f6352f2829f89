// Scores the solutions of a challenge. A challenge is an optional task in a lesson, and the learner chooses how to
// reach its goal. Task.svelte shows the learner's score next to the score of the reference solution.
import type { Model } from '../player/model.ts';
import { Kind } from '../player/trace.ts';
import { solutionActions, type Task } from './scenarios.ts';

export interface Solution {
  /** The actions, such as "crash S1". If one button press produced two actions, they share an element. */
  lines: string[];
  /** The number of actions, crashed servers or cut links, depending on Task.counts. Lower is better. */
  score: number;
}

/**
 * Joins pairs such as "cut S1 all" and "cut all S1" into one element. A single press of "Cut off" or "Heal its links"
 * produces both lines, so the pair counts as one action.
 */
const joinLinkPairs = (lines: string[]): string[] =>
  lines.join('\n').match(/^(cut|heal) (\S+) all\n\1 all \2$|^.+$/gm) ?? [];

/** Scores the learner's actions. `recordCount` is the number of trace records at the time the task was solved. */
export function scoreLearnerSolution(
  task: Task,
  actions: string[],
  model: Model,
  recordCount: number,
): Solution {
  const lines = joinLinkPairs(actions);
  if (!task.counts) return { lines, score: lines.length };

  const kind = { crash: Kind.Crash, cut: Kind.Cut }[task.counts];
  const faults = model.records.slice(0, recordCount - model.first).filter((r) => r.kind === kind);
  // A server counts once however often it crashes. The two directions of a link also count as one.
  return { lines, score: new Set(faults.map((r) => String([r.node, r.peer].sort()))).size };
}

/** Scores the solution that lesson.json provides. */
export function scoreReferenceSolution(task: Task): Solution {
  const lines = joinLinkPairs(solutionActions(task).map((a) => a.line));
  return { lines, score: lines.filter((line) => line.startsWith(task.counts ?? '')).length };
}
