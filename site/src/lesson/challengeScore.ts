// What a challenge counts in a solution.
import type { Model } from '../player/model.ts';
import { Kind } from '../player/trace.ts';
import { solutionActions, type Task } from './scenarios.ts';

export interface Solution {
  /** One for each gesture. */
  lines: string[];
  score: number;
}

/** Joins the two lines that one press of "Cut off" or "Heal its links" makes. */
const joinLinkPairs = (lines: string[]): string[] =>
  lines.join('\n').match(/^(cut|heal) (\S+) all\n\1 all \2$|^.+$/gm) ?? [];

/** The learner's actions, which have solved a task within the first `at` records. */
export function scoreLearnerSolution(task: Task, actions: string[], model: Model, recordCount: number): Solution {
  const lines = joinLinkPairs(actions);
  if (!task.counts) return { lines, score: lines.length };
  const kind = { crash: Kind.Crash, cut: Kind.Cut }[task.counts];
  const faults = model.records.slice(0, recordCount - model.first).filter((r) => r.kind === kind);
  // A server counts once, and so does a link with its two directions.
  return { lines, score: new Set(faults.map((r) => String([r.node, r.peer].sort()))).size };
}

export function scoreReferenceSolution(task: Task): Solution {
  const lines = joinLinkPairs(solutionActions(task).map((a) => a.line));
  return { lines, score: lines.filter((line) => line.startsWith(task.counts ?? '')).length };
}
