// Decides whether a task is solved, or what has gone wrong: labs/lessons/FORMAT.md, section 5.

import type { ParsedScript } from '../cluster/session.ts';
import type { TraceRecord } from '../player/trace.ts';
import {
  actionKind,
  changesLinks,
  expandPattern,
  isNoOp,
  LinkChangeMatcher,
  matchesAction,
} from './actionPatterns.ts';
import { type ClusterEvent, ClusterTracker } from './clusterTracker.ts';
import { evaluateState, matchesEvent } from './predicates.ts';
import type { ActionKind, Predicate, Subgoal } from './schema.ts';

const MS = 1e6;

/** Virtual ms that a checklist waits for something to happen, unless the step has `withinMs`. */
const PATIENCE_MS = 10_000;

type Reason =
  /** The learner has done an action that the open step doesn't ask for, or that the goal forbids. */
  | { kind: 'stray' | 'forbidden'; line: string }
  /** The learner has changed only some of the step's links, or other ones. */
  | { kind: 'partialCut' | 'otherCut' }
  /** The step's time is over, or its `without` or its `miss` has happened. */
  | { kind: 'late' | 'spoiled' | 'miss' }
  /** A client got another answer than the step waits for. */
  | { kind: 'result'; got: string };

/** Something that has gone wrong at the open step. */
export type Mistake = Reason & {
  /** When it happened, ns. */
  at: number;
  /** The try is lost: no step matches any more. Otherwise, the setback ends when the step matches. */
  final: boolean;
  /** How many of the learner's actions remain when they go back. */
  actionsToKeep: number;
  /** An earlier action that wasn't on the list, and may be the cause. */
  earlierUnlistedAction?: string | undefined;
};

export class GoalChecker {
  /** The steps name the learner's actions. Those of a challenge, or of an older lesson file, don't. */
  readonly isChecklist: boolean;
  /** When the last step matched, or null. */
  solvedAt: number | null = null;
  mistake: Mistake | null = null;
  /** When the step before the open one matched. */
  subgoalStartedAt = 0;
  /** How many actions the learner has done. */
  actionCount = 0;

  private readonly steps: readonly Subgoal[];
  private readonly forbids: readonly ActionKind[];
  private readonly world: ClusterTracker;
  /** When the learner got the cluster, ns. */
  private readonly handedAt: number;
  private step = 0;
  /** When the open step's time began to run. For an action, that is when it was last possible. */
  private since = 0;
  private count = 0;
  /** The state of this step has held since then, in this identity. */
  private held: { t: number; id: string } | null = null;
  /** Time of the last record or action; -1: none yet. */
  private last = -1;
  /** The learner's changes to the links during the open step, and how many actions came before them. */
  private rewiring: { links: LinkChangeMatcher; keep: number } | null = null;
  /** The last action that a step asked for, and how many actions came before it. */
  private listed = { step: -1, keep: 0 };
  /** The first action that was tolerated although no step asked for it. */
  private stray: { line: string; keep: number } | null = null;
  /** Restarts that were asked for, each with the server's life. A server needs a moment to start. */
  private readonly restarts = new Set<string>();

  constructor(
    goal: { steps: readonly Subgoal[]; forbids?: readonly ActionKind[] | undefined },
    cluster: ParsedScript,
    handedAt = Infinity,
  ) {
    this.handedAt = handedAt;
    this.steps = goal.steps;
    this.forbids = goal.forbids ?? [];
    this.isChecklist = goal.steps[0]?.do !== undefined;
    this.world = new ClusterTracker(cluster);
  }

  get solved(): boolean {
    return this.solvedAt !== null;
  }

  /** How many steps have matched. */
  get completedSubgoals(): number {
    return this.step;
  }

  /** The step that has to match next. */
  get currentSubgoal(): Subgoal | undefined {
    return this.steps[this.step];
  }

  /** The checklist asks the learner to wait. */
  get isWaiting(): boolean {
    return this.isChecklist && !this.solved && this.currentSubgoal!.do === undefined;
  }

  /** The actions that the open step would accept now; see expandPattern. */
  get acceptedActions(): string[] {
    const pattern = this.currentSubgoal?.do;
    const lines = pattern ? expandPattern(pattern, this.world) : [];
    return lines.filter((line) => !isNoOp(line, this.world));
  }

  /** The times between which the present state has to last, once it holds. */
  get waitInterval(): { from: number; to: number } | null {
    const ms = this.currentSubgoal?.forMs;
    return this.held && ms && this.judges ? { from: this.held.t, to: this.held.t + ms * MS } : null;
  }

  /** Steps can match. A checklist ignores what happens before the learner's first action. */
  private get judges(): boolean {
    return !this.solved && !this.mistake?.final && (!this.isChecklist || this.actionCount > 0);
  }

  /** Takes records in, in order. */
  addRecords(records: readonly TraceRecord[]): void {
    for (const r of records) {
      if (r.t > this.last && this.last >= 0) this.instant(this.last, r.t, false);
      if (this.solved) return;
      this.last = r.t;
      this.record(r);
    }
  }

  /** Tells that nothing more comes at or before time `now`. */
  advanceTo(now: number): void {
    if (this.last >= 0) this.instant(this.last, now, true);
  }

  /** Takes in an action that the learner does at time t, before the records that it causes. */
  addAction(line: string, t: number): void {
    this.advanceTo(t);
    if (this.solved) return;
    if (this.actionCount === 0 && this.isChecklist) this.since = t;
    this.last = t;
    const keep = this.actionCount++;
    if (isNoOp(line, this.world) || this.restartsAgain(line)) return;

    if (this.adjusts(line)) this.openStep(this.listed.step, t);
    if (!this.judges) {
      this.completeGesture(line, t);
      return;
    }
    if (this.forbids.includes(actionKind(line)))
      this.mistake = { kind: 'forbidden', line, at: t, final: true, actionsToKeep: keep };
    else if (this.isChecklist) this.follow(line, t, keep);
  }

  /** One press of "Cut off" makes two actions. A setback names them both, as the learner knows them. */
  private completeGesture(line: string, t: number): void {
    const { mistake } = this;
    if (mistake?.at !== t || !('line' in mistake)) return;
    const both = `${mistake.line}\n${line}`;
    if (/^(cut|heal) (\S+) all\n\1 all \2$/.test(both)) this.mistake = { ...mistake, line: both };
  }

  private restartsAgain(line: string): boolean {
    const [verb, name = ''] = line.split(' ');
    if (verb !== 'restart') return false;
    const restart = `${name}/${this.world.servers[this.world.nodeIndex(name)]!.incarnation}`;
    const again = this.restarts.has(restart);
    this.restarts.add(restart);
    return again;
  }

  /** Whether an action moves the sliders of the last action again. That opens its step again. */
  private adjusts(line: string): boolean {
    const pattern = this.steps[this.listed.step]?.do;
    if (!pattern?.includes('..') || (this.mistake?.final && this.mistake.kind === 'stray')) return false;
    return sameSetting(line, pattern);
  }

  /** Compares an action with the open step of a checklist. */
  private follow(line: string, t: number, keep: number): void {
    const { do: pattern = '', count = 1 } = this.currentSubgoal!;
    if (changesLinks(line) && changesLinks(pattern)) {
      this.rewiring ??= { links: new LinkChangeMatcher(pattern, this.world), keep };
      const kind = this.rewiring.links.match(line);
      if (kind !== 'done') {
        this.mistake = { kind, at: t, final: false, actionsToKeep: this.rewiring.keep };
        return;
      }
      this.listed = { step: this.step, keep: this.rewiring.keep };
      this.match(t);
      return;
    }

    if (this.acceptedActions.some((wanted) => matchesAction(line, wanted))) {
      this.listed = { step: this.step, keep };
      this.mistake = null;
      this.count += actionKind(line) === 'propose' ? Number(line.split(' ')[2]) : 1;
      if (this.count >= count) this.match(t);
      return;
    }

    // Another fault would make the lesson's text untrue. Another command rarely does, and a slider
    // has to pass other values on its way.
    const final = !['propose', 'client'].includes(actionKind(line)) && !sameSetting(line, pattern);
    this.mistake = { kind: 'stray', line, at: t, final, actionsToKeep: this.mistake?.actionsToKeep ?? keep };
    if (!final) this.stray ??= { line, keep };
  }

  private record(r: TraceRecord): void {
    if (this.judges) this.expire(r.t);
    const s = this.currentSubgoal!;
    const held = s.event !== undefined && this.allHold(s.while);
    const facts = this.world.applyRecord(r);
    // The moment for an urgent first action can pass before the learner has done anything.
    const urgent = s.pause && !this.mistake && r.t > this.handedAt;
    if (facts.length === 0 || !(this.judges || urgent)) return;

    const those = (p: Predicate): ClusterEvent[] =>
      facts.filter((f) => matchesEvent(p, f, this.world.serverCount));
    if (s.without?.some((p) => those(p).length > 0)) {
      this.lose({ kind: 'spoiled' }, r.t);
      return;
    }
    const found = those(s).length;
    if (found > 0) {
      if (held) this.count += found;
      if (this.count >= (s.count ?? 1)) this.match(r.t);
      return;
    }

    const [answer] = s.result === undefined ? [] : those({ ...s, result: undefined });
    if (s.miss && those(s.miss.when).length > 0) this.lose({ kind: 'miss' }, r.t);
    else if (answer) this.lose({ kind: 'result', got: answer.result! }, r.t);
  }

  /** Judges states at the end of the instant t, and up to `until`. */
  private instant(t: number, until: number, inclusive: boolean): void {
    let now = t;
    while (this.judges) {
      const s = this.currentSubgoal!;
      if (s.without?.some((p) => p.state !== undefined && evaluateState(this.world, p) !== null)) {
        this.lose({ kind: 'spoiled' }, now);
        return;
      }
      // The learner may take any time for an action, as long as a server is there to do it to.
      if (s.do !== undefined && this.acceptedActions.length > 0) this.since = until;

      const due = this.dueAt(s, now);
      const reached = due === now || (inclusive ? due <= until : due < until);
      if (this.expire(reached ? due : until) || !reached) return;
      this.match(due);
      now = due;
    }
  }

  /** Returns when a step's state will have held long enough, or Infinity if it doesn't hold. */
  private dueAt(s: Subgoal, now: number): number {
    const id = s.state !== undefined && this.allHold(s.while) ? evaluateState(this.world, s) : null;
    if (id === null) {
      this.held = null;
      return Infinity;
    }
    if (this.held?.id !== id) this.held = { t: Math.max(now, this.subgoalStartedAt), id };
    return Math.max(this.held.t + (s.forMs ?? 0) * MS, now);
  }

  private allHold(states: readonly Predicate[] = []): boolean {
    return states.every((p) => evaluateState(this.world, p) !== null);
  }

  /** Gives up the open step if its time is over at t, and reports whether it is. */
  private expire(t: number): boolean {
    const s = this.currentSubgoal!;
    const ms = s.withinMs ?? (this.isChecklist ? (s.forMs ?? 0) + PATIENCE_MS : Infinity);
    const end = this.since + ms * MS;
    if (t <= end) return false;

    if (this.isChecklist) this.lose({ kind: 'late' }, end);
    else this.openStep(0, 0);
    return true;
  }

  private lose(reason: Reason, at: number): void {
    const last = this.isChecklist ? (this.rewiring ?? this.listed).keep : Math.max(0, this.actionCount - 1);
    const keep = Math.min(last, this.stray?.keep ?? Infinity);
    this.mistake = {
      ...reason,
      at,
      final: true,
      actionsToKeep: keep,
      earlierUnlistedAction: this.stray?.line,
    };
  }

  private match(t: number): void {
    this.openStep(this.step + 1, t);
    if (this.step === this.steps.length) this.solvedAt = t;
  }

  private openStep(step: number, t: number): void {
    this.step = step;
    this.subgoalStartedAt = this.since = t;
    this.count = 0;
    this.held = this.rewiring = this.mistake = null;
  }
}

/** Whether two lines change the same setting. */
function sameSetting(a: string, b: string): boolean {
  return actionKind(a) === 'set' && actionKind(b) === 'set' && a.split(' ')[1] === b.split(' ')[1];
}
