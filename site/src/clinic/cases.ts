// Types and helpers for the cases of the bug clinic. A case is a Raft server with one planted bug, which the learner
// finds and repairs. Case and Fix mirror the types in grader/internal/learn/clinic/clinic.go.
import type { Quote } from '../base/go.d.ts';
import type { Text } from '../lesson/scenarios.ts';
import type { TestRun } from '../livecluster/controller.svelte.ts';
import type { Verdict, WorkerPool } from '../workbench/workerPool.ts';

/** A proposed replacement for the buggy lines. The last hint offers several. */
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
  /** Explains why Raft forbids the event that the learner must find. */
  moment: Text;
  file: string;
  /** The buggy lines of `file`. */
  broken: string;
  /** The proposed replacements for `broken`. Exactly one is correct. */
  fixes: Fix[];
  /** The state that the hidden code needs from the learner's function. It explains a panic in that code. */
  needs?: Text;
  /** The section of the Raft paper that states the broken rule. */
  section: string;
  /** The rule of Raft that the bug breaks. It is the first hint, and is shown once the case is solved. */
  rule: Text;
}

/** An event among which the learner chooses. It mirrors Event in grader/internal/learn/casestudy. */
export interface CaseEvent {
  time: number;
  /** The number of the trace record after which the event is complete. */
  record: number;
  what: Text;
  /** The parts of the state that the learner needs to judge the event. */
  facts: Text[];
  /** The reply to a learner who chooses this event. */
  response: Text;
}

/** All that a case says about its failing run. It mirrors Study in grader/internal/learn/casestudy. */
export interface Study {
  /** The message of the failure. */
  ending: Text;
  events: CaseEvent[];
  /** The index of the first forbidden event. */
  answer: number;
  /** The lines of the learner's function that ran in that event. */
  code: Quote[];
  /** The hints before the last one. */
  hints: Text[];
}

/** A repair that has its verdict, with everything needed to play one of its runs. */
export interface CheckedRepair {
  repaired: boolean;
  /** The run that shows the remaining mistake, or the case's own run if the server is repaired. */
  run: TestRun;
  program: Verdict;
  workerPool: WorkerPool;
}

/** Removes the first line's indentation from all lines, and replaces each remaining leading tab with two spaces. */
export function reindent(code: string): string {
  const baseIndent = /^\t*/.exec(code)![0].length;
  return code.replace(/^\t+/gm, (tabs) => '  '.repeat(Math.max(0, tabs.length - baseIndent)));
}
