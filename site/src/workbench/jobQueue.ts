// Decides which job may use the grader workers. A worker holds one program at a time, so jobs take turns.

import { CancelledError } from '../grader/workerClient.ts';

/**
 * The urgencies of jobs, from lowest to highest.
 *
 * - speculative: nobody has asked for the result yet.
 * - background: the learner will see the result, but can work meanwhile.
 * - foreground: the learner waits for the result.
 */
const URGENCIES = ['speculative', 'background', 'foreground'] as const;
export type Urgency = (typeof URGENCIES)[number];

interface Job {
  urgency: Urgency;
  /** Starts the work from its beginning. */
  start(turn: AbortSignal): void;
  cancel(): void;
}

/**
 * A JobQueue runs one job at a time: the most urgent one, and among equals the newest. If that interrupts another job,
 * the other job starts again later.
 */
export class JobQueue {
  /** The unfinished jobs, oldest first. */
  private jobs: Job[] = [];
  private active: { job: Job; turn: AbortController } | undefined;

  get idle(): boolean {
    return this.jobs.length === 0;
  }

  /**
   * Queues `work`, and resolves to its result. Aborting `signal` rejects the promise with a CancelledError.
   *
   * The next job doesn't wait for an interrupted job to notice. So `work` must check its argument `turn` before each
   * request to a worker, and stop once that signal is aborted.
   */
  run<T>(urgency: Urgency, work: (turn: AbortSignal) => Promise<T>, signal?: AbortSignal): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      const job: Job = {
        urgency,
        start: (turn) => {
          const result = work(turn);
          const settle = (): void => {
            if (turn.aborted) return;
            this.remove(job);
            resolve(result);
          };
          result.then(settle, settle);
        },
        cancel: () => {
          this.remove(job);
          reject(new CancelledError('ended'));
        },
      };
      if (signal?.aborted) return job.cancel();

      signal?.addEventListener('abort', job.cancel);
      this.jobs.push(job);
      this.startNext();
    });
  }

  cancelAll(): void {
    for (const job of this.jobs) job.cancel();
  }

  private remove(job: Job): void {
    this.jobs = this.jobs.filter((other) => other !== job);
    if (this.active?.job !== job) return;

    this.active.turn.abort();
    this.active = undefined;
    // The job's caller may continue with another job for the same program. Let it queue that job first, so that an
    // older job doesn't replace the program in the workers.
    setTimeout(() => this.startNext());
  }

  private startNext(): void {
    const rank = (job: Job): number => URGENCIES.indexOf(job.urgency);
    const next = this.jobs.toSorted((a, b) => rank(a) - rank(b)).at(-1);
    if (!next || next === this.active?.job) return;

    this.active?.turn.abort();
    this.active = { job: next, turn: new AbortController() };
    next.start(this.active.turn.signal);
  }
}
