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
const DEFAULT_TIMEOUT_MS = 10_000;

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

  private readonly subgoals: readonly Subgoal[];
  private readonly forbiddenKinds: readonly ActionKind[];
  private readonly tracker: ClusterTracker;
  /** When the learner got the cluster, ns. */
  private readonly handoverTime: number;
  private subgoalIndex = 0;
  /** When the open step's time began to run. For an action, that is when it was last possible. */
  private timerStart = 0;
  private matchCount = 0;
  /** The state of this step has held since then, in this identity. */
  private stateSince: { t: number; id: string } | null = null;
  /** Time of the last record or action; -1: none yet. */
  private lastInputTime = -1;
  /** The learner's changes to the links during the open step, and how many actions came before them. */
  private linkChanges: { links: LinkChangeMatcher; actionsBefore: number } | null = null;
  /** The last action that a step asked for, and how many actions came before it. */
  private lastListedAction = { subgoal: -1, actionsBefore: 0 };
  /** The first action that was tolerated although no step asked for it. */
  private firstUnlistedAction: { line: string; actionsBefore: number } | null = null;
  /** Restarts that were asked for, each with the server's life. A server needs a moment to start. */
  private readonly requestedRestarts = new Set<string>();

  constructor(
    goal: { steps: readonly Subgoal[]; forbids?: readonly ActionKind[] | undefined },
    cluster: ParsedScript,
    handoverTime = Infinity,
  ) {
    this.handoverTime = handoverTime;
    this.subgoals = goal.steps;
    this.forbiddenKinds = goal.forbids ?? [];
    this.isChecklist = goal.steps[0]?.do !== undefined;
    this.tracker = new ClusterTracker(cluster);
  }

  get solved(): boolean {
    return this.solvedAt !== null;
  }

  /** How many steps have matched. */
  get completedSubgoals(): number {
    return this.subgoalIndex;
  }

  /** The step that has to match next. */
  get currentSubgoal(): Subgoal | undefined {
    return this.subgoals[this.subgoalIndex];
  }

  /** The checklist asks the learner to wait. */
  get isWaiting(): boolean {
    return this.isChecklist && !this.solved && this.currentSubgoal!.do === undefined;
  }

  /** The actions that the open step would accept now; see expandPattern. */
  get acceptedActions(): string[] {
    const pattern = this.currentSubgoal?.do;
    const lines = pattern ? expandPattern(pattern, this.tracker) : [];
    return lines.filter((line) => !isNoOp(line, this.tracker));
  }

  /** The times between which the present state has to last, once it holds. */
  get waitInterval(): { from: number; to: number } | null {
    const ms = this.currentSubgoal?.forMs;
    return this.stateSince && ms && this.isActive ? { from: this.stateSince.t, to: this.stateSince.t + ms * MS } : null;
  }

  /** Steps can match. A checklist ignores what happens before the learner's first action. */
  private get isActive(): boolean {
    return !this.solved && !this.mistake?.final && (!this.isChecklist || this.actionCount > 0);
  }

  /** Takes records in, in order. */
  addRecords(records: readonly TraceRecord[]): void {
    for (const r of records) {
      if (r.t > this.lastInputTime && this.lastInputTime >= 0) this.checkStates(this.lastInputTime, r.t, false);
      if (this.solved) return;
      this.lastInputTime = r.t;
      this.checkRecord(r);
    }
  }

  /** Tells that nothing more comes at or before time `now`. */
  advanceTo(now: number): void {
    if (this.lastInputTime >= 0) this.checkStates(this.lastInputTime, now, true);
  }

  /** Takes in an action that the learner does at time t, before the records that it causes. */
  addAction(line: string, t: number): void {
    this.advanceTo(t);
    if (this.solved) return;
    if (this.actionCount === 0 && this.isChecklist) this.timerStart = t;
    this.lastInputTime = t;
    const actionsBefore = this.actionCount++;
    if (isNoOp(line, this.tracker) || this.noteRestart(line)) return;

    if (this.readjustsSlider(line)) this.startSubgoal(this.lastListedAction.subgoal, t);
    if (!this.isActive) {
      this.joinLinkPair(line, t);
      return;
    }
    if (this.forbiddenKinds.includes(actionKind(line)))
      this.mistake = { kind: 'forbidden', line, at: t, final: true, actionsToKeep: actionsBefore };
    else if (this.isChecklist) this.checkAction(line, t, actionsBefore);
  }

  /** One press of "Cut off" makes two actions. A setback names them both, as the learner knows them. */
  private joinLinkPair(line: string, t: number): void {
    const { mistake } = this;
    if (mistake?.at !== t || !('line' in mistake)) return;
    const both = `${mistake.line}\n${line}`;
    if (/^(cut|heal) (\S+) all\n\1 all \2$/.test(both)) this.mistake = { ...mistake, line: both };
  }

  private noteRestart(line: string): boolean {
    const [verb, name = ''] = line.split(' ');
    if (verb !== 'restart') return false;
    const restart = `${name}/${this.tracker.servers[this.tracker.nodeIndex(name)]!.incarnation}`;
    const isRepeat = this.requestedRestarts.has(restart);
    this.requestedRestarts.add(restart);
    return isRepeat;
  }

  /** Whether an action moves the sliders of the last action again. That opens its step again. */
  private readjustsSlider(line: string): boolean {
    const pattern = this.subgoals[this.lastListedAction.subgoal]?.do;
    if (!pattern?.includes('..') || (this.mistake?.final && this.mistake.kind === 'stray')) return false;
    return isSameSetting(line, pattern);
  }

  /** Compares an action with the open step of a checklist. */
  private checkAction(line: string, t: number, actionsBefore: number): void {
    const { do: pattern = '', count = 1 } = this.currentSubgoal!;
    if (changesLinks(line) && changesLinks(pattern)) {
      this.linkChanges ??= { links: new LinkChangeMatcher(pattern, this.tracker), actionsBefore };
      const kind = this.linkChanges.links.match(line);
      if (kind !== 'done') {
        this.mistake = { kind, at: t, final: false, actionsToKeep: this.linkChanges.actionsBefore };
        return;
      }
      this.lastListedAction = { subgoal: this.subgoalIndex, actionsBefore: this.linkChanges.actionsBefore };
      this.completeSubgoal(t);
      return;
    }

    if (this.acceptedActions.some((wanted) => matchesAction(line, wanted))) {
      this.lastListedAction = { subgoal: this.subgoalIndex, actionsBefore };
      this.mistake = null;
      this.matchCount += actionKind(line) === 'propose' ? Number(line.split(' ')[2]) : 1;
      if (this.matchCount >= count) this.completeSubgoal(t);
      return;
    }

    // Another fault would make the lesson's text untrue. Another command rarely does, and a slider
    // has to pass other values on its way.
    const final = !['propose', 'client'].includes(actionKind(line)) && !isSameSetting(line, pattern);
    this.mistake = { kind: 'stray', line, at: t, final, actionsToKeep: this.mistake?.actionsToKeep ?? actionsBefore };
    if (!final) this.firstUnlistedAction ??= { line, actionsBefore };
  }

  private checkRecord(r: TraceRecord): void {
    if (this.isActive) this.expireIfLate(r.t);
    const subgoal = this.currentSubgoal!;
    const conditionsHeld = subgoal.event !== undefined && this.allHold(subgoal.while);
    const events = this.tracker.applyRecord(r);
    // The moment for an urgent first action can pass before the learner has done anything.
    const isTimeCritical = subgoal.pause && !this.mistake && r.t > this.handoverTime;
    if (events.length === 0 || !(this.isActive || isTimeCritical)) return;

    const eventsMatching = (p: Predicate): ClusterEvent[] =>
      events.filter((event) => matchesEvent(p, event, this.tracker.serverCount));
    if (subgoal.without?.some((p) => eventsMatching(p).length > 0)) {
      this.fail({ kind: 'spoiled' }, r.t);
      return;
    }
    const found = eventsMatching(subgoal).length;
    if (found > 0) {
      if (conditionsHeld) this.matchCount += found;
      if (this.matchCount >= (subgoal.count ?? 1)) this.completeSubgoal(r.t);
      return;
    }

    const [answer] = subgoal.result === undefined ? [] : eventsMatching({ ...subgoal, result: undefined });
    if (subgoal.miss && eventsMatching(subgoal.miss.when).length > 0) this.fail({ kind: 'miss' }, r.t);
    else if (answer) this.fail({ kind: 'result', got: answer.result! }, r.t);
  }

  /** Judges states at the end of the instant t, and up to `until`. */
  private checkStates(t: number, until: number, inclusive: boolean): void {
    let now = t;
    while (this.isActive) {
      const subgoal = this.currentSubgoal!;
      if (subgoal.without?.some((p) => p.state !== undefined && evaluateState(this.tracker, p) !== null)) {
        this.fail({ kind: 'spoiled' }, now);
        return;
      }
      // The learner may take any time for an action, as long as a server is there to do it to.
      if (subgoal.do !== undefined && this.acceptedActions.length > 0) this.timerStart = until;

      const matchTime = this.updateMatchTime(subgoal, now);
      const reached = matchTime === now || (inclusive ? matchTime <= until : matchTime < until);
      if (this.expireIfLate(reached ? matchTime : until) || !reached) return;
      this.completeSubgoal(matchTime);
      now = matchTime;
    }
  }

  /** Returns when a step's state will have held long enough, or Infinity if it doesn't hold. */
  private updateMatchTime(subgoal: Subgoal, now: number): number {
    const id = subgoal.state !== undefined && this.allHold(subgoal.while) ? evaluateState(this.tracker, subgoal) : null;
    if (id === null) {
      this.stateSince = null;
      return Infinity;
    }
    if (this.stateSince?.id !== id) this.stateSince = { t: Math.max(now, this.subgoalStartedAt), id };
    return Math.max(this.stateSince.t + (subgoal.forMs ?? 0) * MS, now);
  }

  private allHold(states: readonly Predicate[] = []): boolean {
    return states.every((p) => evaluateState(this.tracker, p) !== null);
  }

  /** Gives up the open step if its time is over at t, and reports whether it is. */
  private expireIfLate(t: number): boolean {
    const subgoal = this.currentSubgoal!;
    const ms = subgoal.withinMs ?? (this.isChecklist ? (subgoal.forMs ?? 0) + DEFAULT_TIMEOUT_MS : Infinity);
    const end = this.timerStart + ms * MS;
    if (t <= end) return false;

    if (this.isChecklist) this.fail({ kind: 'late' }, end);
    else this.startSubgoal(0, 0);
    return true;
  }

  private fail(reason: Reason, at: number): void {
    const beforeLastAction = this.isChecklist ? (this.linkChanges ?? this.lastListedAction).actionsBefore : Math.max(0, this.actionCount - 1);
    const actionsToKeep = Math.min(beforeLastAction, this.firstUnlistedAction?.actionsBefore ?? Infinity);
    this.mistake = {
      ...reason,
      at,
      final: true,
      actionsToKeep,
      earlierUnlistedAction: this.firstUnlistedAction?.line,
    };
  }

  private completeSubgoal(t: number): void {
    this.startSubgoal(this.subgoalIndex + 1, t);
    if (this.subgoalIndex === this.subgoals.length) this.solvedAt = t;
  }

  private startSubgoal(index: number, t: number): void {
    this.subgoalIndex = index;
    this.subgoalStartedAt = this.timerStart = t;
    this.matchCount = 0;
    this.stateSince = this.linkChanges = this.mistake = null;
  }
}

/** Whether two lines change the same setting. */
function isSameSetting(a: string, b: string): boolean {
  return actionKind(a) === 'set' && actionKind(b) === 'set' && a.split(' ')[1] === b.split(' ')[1];
}
