// Checks the code in the background while the learner types. After a short pause in typing, the Checker runs the type
// checker. If there are no errors and the pause continues, the Checker runs the grader's static analysis (`grade vet`)
// and reports the pause, which the page can use to compile the code.

import type { CodeErrors, Files, Finding, Fix, Problem } from '../grader/api.ts';
import { CancelledError } from '../grader/workerClient.ts';
import type { WorkerPool } from './workerPool.ts';

/** The delay between the last keystroke and the type check. */
const CHECK_DELAY_MS = 80;
/** The delay between a successful type check and `grade vet`. The delay is long because `grade vet` is slow. */
const VET_DELAY_MS = 700;

/** One version of the learner's files, with the settings that are needed to check and compile them. */
export interface SourceSnapshot {
  files: Files;
  /** A counter that increases whenever the files change. */
  version: number;
  /** The name of the lab that the files implement, such as "kv". */
  lab: string;
  /** The Raft that a service runs on: the grader's Raft ("reference") or the learner's Raft ("submitted" or ''). */
  raft: string;
}

export class Checker {
  /** The current errors, from the type checker or the compiler. */
  problems = $state.raw<Problem[]>([]);
  /** The number of further errors, which the grader has left out of `problems`. */
  moreProblems = $state(0);
  /** Quick fixes for some of the problems, such as adding a missing import. */
  fixes = $state.raw<Fix[]>([]);
  /** The warnings of `grade vet`. The list is empty while the code has errors. */
  findings = $state.raw<Finding[]>([]);
  /** The most recent source that passed the type check. */
  lastValidSource = $state.raw<SourceSnapshot>();
  /** Set by the Workbench once the type checker is downloaded. Until then, nothing is checked. */
  workerPool: WorkerPool | undefined;

  private readonly source: () => SourceSnapshot;
  /** Called after `problems` or `findings` changes. */
  private readonly onChange: () => void;
  /** Called if the type checker itself fails. */
  private readonly onError: (e: unknown) => void;
  /** Called when the learner has paused, and the code has no errors. */
  private readonly onPause: () => void;
  /** Whether to run `grade vet`. Only pages that show warnings need it. */
  private readonly vetEnabled: boolean;
  private timer: ReturnType<typeof setTimeout> | undefined;
  private vetTimer: ReturnType<typeof setTimeout> | undefined;
  private checking = false;
  /** Whether another check was requested while a check is running. The running check's result is then out of date. */
  private stale = false;

  constructor(
    source: () => SourceSnapshot,
    onChange: () => void,
    onError: (e: unknown) => void,
    onPause: () => void,
    vetEnabled: boolean,
  ) {
    this.onPause = onPause;
    this.vetEnabled = vetEnabled;
    this.source = source;
    this.onChange = onChange;
    this.onError = onError;
  }

  /** Schedules a check after a delay, replacing any check that is already scheduled. */
  schedule(delayMs = CHECK_DELAY_MS): void {
    clearTimeout(this.timer);
    clearTimeout(this.vetTimer);
    this.timer = setTimeout(() => void this.check(), delayMs);
  }

  /** Replaces the list of errors. Callers use this to show the compiler's errors. */
  setProblems({ problems, more = 0 }: CodeErrors): void {
    this.moreProblems = more;
    this.problems = problems;
    if (problems.length) this.findings = [];
    this.onChange();
  }

  /** Type-checks the current source. If a check is already running, that check repeats when it ends. */
  private async check(): Promise<void> {
    if (!this.workerPool) return;
    if (this.checking) {
      this.stale = true;
      return;
    }

    this.checking = true;
    try {
      do {
        this.stale = false;
        const source = this.source();
        const { files, lab, raft } = source;
        const errors = await this.workerPool.check(files, lab, raft);
        const { problems } = errors;
        const fixes = problems.length ? await this.workerPool.fixes(files) : [];
        if (this.stale) continue;

        this.fixes = fixes;
        if (problems.length === 0) this.lastValidSource = source;
        this.setProblems(errors);

        clearTimeout(this.vetTimer);
        if (problems.length === 0) this.vetTimer = setTimeout(() => void this.vet(), VET_DELAY_MS);
      } while (this.stale);
    } catch (e) {
      if (!(e instanceof CancelledError)) this.onError(e);
    } finally {
      this.checking = false;
    }
  }

  /** Updates the warnings, and then reports the pause. */
  private async vet(): Promise<void> {
    const { files, version, lab, raft } = this.source();
    const findings = this.vetEnabled ? await this.workerPool!.vet(files, lab, raft).catch(() => []) : [];
    if (this.source().version !== version) return;

    this.findings = findings;
    this.onChange();
    this.onPause();
  }
}
