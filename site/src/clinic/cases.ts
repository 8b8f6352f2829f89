// Types and helpers for the cases of the bug clinic. A case is a Raft server with one planted bug, which the learner
// finds and repairs. Case and Fix mirror the types in labs/clinic/clinic.go.
import type { Text } from '../lesson/scenarios.ts';
import type { TestRun } from '../livecluster/controller.svelte.ts';
import type { Verdict, WorkerPool } from '../workbench/workerPool.ts';

/** A proposed replacement for the buggy lines. The learner chooses among several. */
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
  /** The name of the Raft lab's test that the buggy server fails, in the form PART/TEST. */
  test: string;
  seed: number;
  /** The name of the property that the failing run violates. */
  property: string;
  /** The names of other properties, which serve as wrong answers. */
  others: string[];
  /** The explanation that is shown when the learner picks the event that reveals the bug. */
  moment: Text;
  file: string;
  /** The buggy lines of `file`. */
  broken: string;
  /** The proposed replacements for `broken`. Exactly one is correct. */
  fixes: Fix[];
  /** The section of the Raft paper that states the broken rule. */
  section: string;
  /** The rule of Raft that the bug breaks. It is shown once the case is solved. */
  rule: Text;
}

/** A repair that passed the case's test and has run the whole lab, with everything needed to play one of its runs. */
export interface CheckedRepair {
  repaired: boolean;
  /** The run that shows the remaining mistake, or the case's own run if the server is repaired. */
  run: TestRun;
  program: Verdict;
  workerPool: WorkerPool;
}

/**
 * Maps each enum variable of the server in labs/clinic/server to the names of its values. The player needs these
 * names, because a recorded run contains only numbers.
 */
export const ENUM_NAMES = new Map([['role', ['follower', 'candidate', 'leader']]]);

/** Removes the first line's indentation from all lines, and replaces each remaining leading tab with two spaces. */
export function reindent(code: string): string {
  const baseIndent = /^\t*/.exec(code)![0].length;
  return code.replace(/^\t+/gm, (tabs) => '  '.repeat(Math.max(0, tabs.length - baseIndent)));
}
