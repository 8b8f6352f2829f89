// Divides the runs of a grading among the grader workers. A run is one test with one seed.

import type { Run } from '../grader/api.ts';

/** The grader's response to a run. `outcome` is JSON, and only a failed run has a trace. */
export interface RunResponse {
  outcome: string;
  trace?: Uint8Array;
}

/**
 * The started runs of one program, by test and seed. A run always has the same outcome, so a later grading of the
 * program can use these responses instead of repeating the runs.
 */
export type StartedRuns = Map<string, Promise<RunResponse>>;

export interface RunPlan {
  runs: Run[];
  /** The indexes of the runs, in the order in which to start them. */
  order: number[];
  started: StartedRuns;
  maxWorkers: number;
  /** Loads the program in worker n, and returns a function that executes the run with a given index there. */
  prepareWorker(n: number): Promise<(index: number) => Promise<RunResponse>>;
  onResponse(index: number, response: RunResponse): void;
}

/** Executes the runs that are not started yet, and reports each run's response. Aborting `turn` stops the work. */
export function executeRuns(plan: RunPlan, turn: AbortSignal): Promise<void> {
  const { runs, order, started } = plan;
  const keys = runs.map(({ part, test, seed }) => `${part}/${test} ${seed}`);
  const queue = order.filter((i) => !started.has(keys[i]!));

  // The promise resolves with the last response, even if some workers are still loading the program.
  return new Promise((resolve, reject) => {
    let missing = runs.length;
    const report = async (i: number): Promise<void> => {
      const response = await started.get(keys[i]!)!;
      turn.throwIfAborted();
      plan.onResponse(i, response);
      missing--;
      if (missing === 0) resolve();
    };

    const work = async (n: number): Promise<void> => {
      const execute = await plan.prepareWorker(n);
      for (let i = queue.shift(); i !== undefined; i = queue.shift()) {
        turn.throwIfAborted();
        const key = keys[i]!;
        const response = execute(i);
        started.set(key, response);
        response.catch(() => started.delete(key));
        await report(i);
      }
    };

    for (const i of order) if (!queue.includes(i)) report(i).catch(reject);
    const workerCount = Math.min(plan.maxWorkers, queue.length);
    for (let n = 0; n < workerCount; n++) work(n).catch(reject);
  });
}
