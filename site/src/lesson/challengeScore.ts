// Scores the solutions of a challenge, which is an optional task that accepts any way to its goal. Task.svelte shows
// the learner's score next to the score of the lesson's own solution.
import type { Model } from '../player/model.ts';
import { Kind } from '../player/trace.ts';
import { solutionActions, type Task } from './scenarios.ts';

export interface Solution {
  /** The actions. Each element is one input of the learner, and can consist of two lines. */
  lines: string[];
  /** The number of actions, crashed servers or cut links, depending on Task.counts. Lower is better. */
  score: number;
}

/**
 * Joins pairs such as "cut S1 all" and "cut all S1" into one element. A single press of "Cut off" or "Heal its links"
 * produces such a pair, so it counts as one action.
 */
const joinLinkPairs = (lines: string[]): string[] =>
  lines.join('\n').match(/^(cut|heal) (\S+) all\n\1 all \2$|^.+$/gm) ?? [];

/** Scores the learner's actions, which solved the task within the first `recordCount` records of the run. */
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
