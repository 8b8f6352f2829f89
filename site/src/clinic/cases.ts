// Types and helpers for the cases of the bug clinic. A case is a Raft server with one planted bug, which the learner
// finds and repairs.
import type { TestRun } from '../livecluster/controller.svelte.ts';
import type { Verdict, WorkerPool } from '../workbench/workerPool.ts';

export type { Case, CaseEvent, CaseFix, Study } from '../base/go.d.ts';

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
