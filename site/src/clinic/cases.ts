// Types and helpers for the cases of the bug clinic. A case is a Raft server with one planted bug, which the learner
// finds and repairs. Case and Fix mirror the types in labs/clinic/clinic.go.
import type { Text } from '../lesson/scenarios.ts';
import type { Verdict, WorkerPool } from '../workbench/workerPool.ts';

/** One of the replacements for the buggy lines that the learner can choose from. */
export interface Fix {
  code: string;
  correct?: boolean;
  /** Explains the effect of this replacement. */
  why: Text;
}

export interface Case {
  title: Text;
  /** The introduction that the learner reads first. */
  story: Text;
  /** The test of the Raft lab that fails, in the form PART/TEST. */
  test: string;
  seed: number;
  /** The name of the property that the failing run violates. */
  property: string;
  /** The names of other properties, which serve as wrong answers. */
  others: string[];
  /**
   * Selects the timeline event that reveals the bug: the nth event, counting from 1, whose English text matches the
   * regular expression `match`. Without `nth`, every matching event is a correct answer.
   */
  clue: { match: string; nth?: number };
  /** Explains why the event that `clue` selects reveals the bug. */
  moment: Text;
  file: string;
  /** The buggy lines of `file`. */
  broken: string;
  /** The proposed replacements for `broken`. Exactly one is correct. */
  fixes: Fix[];
  /** The section of the Raft paper that states `rule`. */
  section: string;
  /** The rule of Raft that the bug breaks. It is shown once the case is solved. */
  rule: Text;
}

/** The verdict of a repair that passed the case's test, and the worker pool that can replay the test. */
export interface PassedRepair {
  verdict: Verdict;
  workerPool: WorkerPool;
}

/** The names of the enum constants in labs/clinic/server, by variable. A recorded run contains only their numbers. */
export const ENUM_NAMES = new Map([['role', ['follower', 'candidate', 'leader']]]);

/** Returns the indexes of the timeline events that reveal the case's bug. `eventTexts` must be in English. */
export function findCauseSteps(c: Case, eventTexts: string[]): number[] {
  const found = eventTexts.flatMap((s, i) => (new RegExp(c.clue.match).test(s) ? [i] : []));
  return c.clue.nth ? found.slice(c.clue.nth - 1, c.clue.nth) : found;
}

/** Removes the first line's indentation from all lines, and replaces each remaining leading tab with two spaces. */
export function reindent(code: string): string {
  const baseIndent = /^\t*/.exec(code)![0].length;
  return code.replace(/^\t+/gm, (tabs) => '  '.repeat(Math.max(0, tabs.length - baseIndent)));
}
