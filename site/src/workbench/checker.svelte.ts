// Finds problems while the learner types.

import type { Files, Finding, Fix, Problem } from '../grader/api.ts';
import { CancelledError } from '../grader/workerClient.ts';
import type { WorkerPool } from './workerPool.ts';

/** Real ms without a key before the types are checked. */
const CHECK_DELAY_MS = 80;
/** The lab's own checks take longer, so they wait for a longer pause. */
const VET_DELAY_MS = 700;

/** What is checked: a folder as a server of a lab, on the Raft of that name. */
export interface SourceSnapshot {
  files: Files;
  version: number;
  lab: string;
  raft: string;
}

export class Checker {
  problems = $state.raw<Problem[]>([]);
  /** What would remove some of the problems. */
  fixes = $state.raw<Fix[]>([]);
  /** What the lab's checks suspect. Only code that compiles has findings. */
  findings = $state.raw<Finding[]>([]);
  /** The last folder in which the check has found no problem. */
  lastValidSource = $state.raw<SourceSnapshot>();
  workerPool: WorkerPool | undefined;
  private readonly source: () => SourceSnapshot;
  private readonly onChange: () => void;
  private readonly onError: (e: unknown) => void;
  /** The page shows findings. */
  private readonly vetEnabled: boolean;
  private timer: ReturnType<typeof setTimeout> | undefined;
  private vetTimer: ReturnType<typeof setTimeout> | undefined;
  private checking = false;
  /** The text changed during a check. */
  private stale = false;

  constructor(
    source: () => SourceSnapshot,
    onChange: () => void,
    onError: (e: unknown) => void,
    vetEnabled: boolean,
  ) {
    this.vetEnabled = vetEnabled;
    this.source = source;
    this.onChange = onChange;
    this.onError = onError;
  }

  /** Checks after the next pause. */
  schedule(delayMs = CHECK_DELAY_MS): void {
    clearTimeout(this.timer);
    clearTimeout(this.vetTimer);
    this.timer = setTimeout(() => void this.check(), delayMs);
  }

  /** Shows the problems that the compiler found. */
  setProblems(problems: Problem[]): void {
    this.problems = problems;
    if (problems.length) this.findings = [];
    this.onChange();
  }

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
        const problems = await this.workerPool.check(files, lab, raft);
        const fixes = problems.length ? await this.workerPool.fixes(files) : [];
        if (this.stale) continue;
        this.fixes = fixes;
        if (problems.length === 0) this.lastValidSource = source;
        this.setProblems(problems);
        clearTimeout(this.vetTimer);
        if (problems.length === 0) this.vetTimer = setTimeout(() => void this.vet(), VET_DELAY_MS);
      } while (this.stale);
    } catch (e) {
      if (!(e instanceof CancelledError)) this.onError(e);
    } finally {
      this.checking = false;
    }
  }

  private async vet(): Promise<void> {
    const { files, version, lab, raft } = this.source();
    const findings = this.vetEnabled ? await this.workerPool!.vet(files, lab, raft).catch(() => []) : [];
    if (this.source().version !== version) return;
    this.findings = findings;
    this.onChange();
    void this.workerPool!.precompile(files, lab, raft);
  }
}
