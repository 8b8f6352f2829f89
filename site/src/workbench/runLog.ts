// Gets the log of a whole run from the grader (grader/web/runlog.go), as `grade --prints` shows it in a terminal.
import type { Lang } from '../base/lang.ts';
import type { Failure } from '../grader/api.ts';
import type { TestRun } from '../livecluster/controller.svelte.ts';
import type { Verdict } from './workerPool.ts';

/** A run whose log RunLog.svelte can show. */
export interface LogSource {
  /** The name of the saved file, without its extension. */
  name: string;
  /** Whether the log opens at its last row, which is the failure. */
  opensAtEnd: boolean;
  /** Whether `read` can add every RPC. */
  hasVerbose: boolean;
  /** Returns the log with ANSI colors: a heading, and one line for each row. Aborting `signal` ends the work. */
  read(verbose: boolean, signal: AbortSignal): Promise<string>;
}

interface LogOptions {
  lang: Lang;
  /** Resolves to the run's failure as the page explains it. The log marks the rows of that explanation. */
  shownFailure?: Promise<Failure | undefined> | undefined;
  /** The only file that the learner can see: its path in the program, and its name on the page. */
  onlyFile?: { path: string; name: string };
}

/** Returns the log of one run of a grading. A separate worker repeats the run, so that it delays no grading. */
export function logOfRun(
  verdict: Verdict,
  { name, index, outcome }: TestRun,
  { shownFailure, ...options }: LogOptions,
): LogSource {
  return {
    name: `${name.replace('/', '-')}-${outcome.run.seed}`,
    opensAtEnd: outcome.failure !== undefined,
    hasVerbose: true,
    async read(verbose, signal) {
      const worker = verdict.createWorker();
      const stop = (): void => worker.client.terminate();
      signal.addEventListener('abort', stop);
      try {
        const [explained] = await Promise.all([shownFailure, worker.open(verdict.options, verdict.wasm)]);
        signal.throwIfAborted();
        const shown = { run: outcome.run, failure: explained ?? outcome.failure };
        return await worker.call('log', { ...options, index, outcome: shown, verbose });
      } finally {
        stop();
      }
    },
  };
}
