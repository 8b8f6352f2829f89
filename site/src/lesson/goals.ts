// Decides whether the learner has solved a lesson's task, or has made a mistake.
//
// A task's goal is a list of subgoals (`steps` in lesson.json) that must complete in order. A subgoal waits for an
// action of the learner ("crash leader"), for an event ("elected"), or for a state ("noLeader"). A goal that lists the
// learner's actions is called a checklist, and treats any other action as a mistake. Section 5 of
// labs/lessons/FORMAT.md is the specification.
//
// All times are virtual, and in ns unless the name says otherwise.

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
import { defaultValueOf, isOnTheWay, settingOf } from './settingScales.ts';

const MS = 1e6;

/**
 * The default time limit for a subgoal of a checklist. If the subgoal's state must last for some time (`forMs`), that
 * time is added. A subgoal can set a different limit with `withinMs`.
 */
const DEFAULT_TIMEOUT_MS = 10_000;

type Reason =
  /** The checklist didn't ask for the action ('stray'), or the goal forbids it. `line` is the action's text. */
  | { kind: 'stray' | 'forbidden'; line: string }
  /** The learner changed only some of the requested links ('partialCut'), or wrong links ('otherCut'). */
  | { kind: 'partialCut' | 'otherCut' }
  /**
   * The subgoal can no longer complete:
   * - 'late': its time limit passed.
   * - 'spoiled': an event or state listed in Subgoal.without occurred.
   * - 'miss': the event in Subgoal.miss occurred.
   */
  | { kind: 'late' | 'spoiled' | 'miss' }
  /** A client's operation returned `got`, but the subgoal expects a different result. */
  | { kind: 'result'; got: string };

/** Describes what went wrong at the current subgoal. */
export type Mistake = Reason & {
  /** The virtual time of the mistake, in ns. */
  at: number;
  /**
   * If true, the task has failed in this run, and no further subgoal can complete. If false, the learner can carry on,
   * and the right action clears the mistake.
   */
  final: boolean;
  /** The number of the learner's actions that remain after the button "Go back" undoes the mistake. */
  actionsToKeep: number;
  /** An earlier action that the checklist didn't ask for, and that may have caused this mistake. */
  earlierUnlistedAction?: string | undefined;
};

/**
 * Checks one run against a goal. The caller passes records and actions in the order in which they happened. The
 * checker cannot go back in time, so a run that was rewound needs a new checker.
 */
export class GoalChecker {
  /** Whether the subgoals list the learner's actions. False if they are all predicates, as in a challenge. */
  readonly isChecklist: boolean;
  /** The time at which the last subgoal completed, or null if the goal is not reached yet. */
  solvedAt: number | null = null;
  mistake: Mistake | null = null;
  /** The time at which the current subgoal began, which is when the previous one completed. */
  subgoalStartedAt = 0;
  /** The number of actions that the learner has done. */
  actionCount = 0;
  /** The goal's subgoals. Two actions that work in either order are listed in the order that the learner chose. */
  subgoals: readonly Subgoal[];

  private readonly forbiddenKinds: readonly ActionKind[];
  private readonly tracker: ClusterTracker;
  /** The time at which the task's setup ended and the learner got control of the cluster. */
  private readonly handoverTime: number;
  private subgoalIndex = 0;
  /**
   * The time from which the current subgoal's timeout counts. For a subgoal that asks for an action, it is the last
   * time at which the action was possible.
   */
  private timerStart = 0;
  /** The number of events or commands that matched the current subgoal so far. It must reach Subgoal.count. */
  private matchCount = 0;
  /**
   * Set while the state that the current subgoal waits for is true. `t` is the time at which the state became true.
   * `id` is the result of evaluateState, which identifies the leader, for example. If `id` changes, the wait starts
   * again.
   */
  private stateSince: { t: number; id: string } | null = null;
  /** The time of the last record or action, or -1 before the first one. */
  private lastInputTime = -1;
  /**
   * Set once the learner starts to change links for the current subgoal, which may take several actions.
   * `actionsBefore` is the number of actions before the first change.
   */
  private linkChanges: { links: LinkChangeMatcher; actionsBefore: number } | null = null;
  /** The last action that matched the checklist: the index of its subgoal, and the number of earlier actions. */
  private lastListedAction = { subgoal: -1, actionsBefore: 0 };
  /** The first action that was tolerated although the checklist didn't ask for it. */
  private firstUnlistedAction: { line: string; actionsBefore: number } | null = null;
  /** The restarts that the learner requested, as "server/incarnation". */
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

  get completedSubgoals(): number {
    return this.subgoalIndex;
  }

  /** The subgoal that must complete next, or undefined if the goal is reached. */
  get currentSubgoal(): Subgoal | undefined {
    return this.subgoals[this.subgoalIndex];
  }

  /** Whether the checklist is waiting for the cluster, rather than for an action of the learner. */
  get isWaiting(): boolean {
    return this.isChecklist && !this.solved && this.currentSubgoal!.do === undefined;
  }

  /** The actions that the current subgoal would accept now, such as "crash S1" and "crash S2". */
  get acceptedActions(): string[] {
    const pattern = this.currentSubgoal?.do;
    const lines = pattern ? expandPattern(pattern, this.tracker) : [];
    return lines.filter((line) => !isNoOp(line, this.tracker));
  }

  /**
   * For a subgoal such as "no leader for 2 s": the interval during which its state must stay true. Null if the subgoal
   * has no duration, or if its state is false.
   */
  get waitInterval(): { from: number; to: number } | null {
    const ms = this.currentSubgoal?.forMs;
    return this.stateSince && ms && this.isActive
      ? { from: this.stateSince.t, to: this.stateSince.t + ms * MS }
      : null;
  }

  /** Whether subgoals can complete now. A checklist ignores everything before the learner's first action. */
  private get isActive(): boolean {
    return !this.solved && !this.mistake?.final && (!this.isChecklist || this.actionCount > 0);
  }

  /** Processes the next records of the run. */
  addRecords(records: readonly TraceRecord[]): void {
    for (const r of records) {
      // Several records can have the same time. Check states only when time advances, so that a state between two
      // simultaneous records doesn't count.
      if (r.t > this.lastInputTime && this.lastInputTime >= 0)
        this.checkStates(this.lastInputTime, r.t, false);
      if (this.solved) return;
      this.lastInputTime = r.t;
      this.checkRecord(r);
    }
  }

  /** Lets time pass until `now`. The caller must already have added all records up to and including that time. */
  advanceTo(now: number): void {
    if (this.lastInputTime >= 0) this.checkStates(this.lastInputTime, now, true);
  }

  /** Processes an action that the learner performs at time t. Call this before adding the action's records. */
  addAction(line: string, t: number): void {
    this.advanceTo(t);
    if (this.solved) return;

    if (this.actionCount === 0 && this.isChecklist) this.timerStart = t;
    this.lastInputTime = t;
    const actionsBefore = this.actionCount;
    this.actionCount++;

    if (isNoOp(line, this.tracker)) return;
    const isRepeatedRestart = this.noteRestart(line);
    if (isRepeatedRestart) return;

    // The learner may move a slider again after its subgoal completed. The new value may be outside the requested
    // range, so go back to that subgoal.
    if (this.readjustsSlider(line)) this.startSubgoal(this.lastListedAction.subgoal, t);
    if (!this.isActive) {
      this.joinLinkPair(line, t);
      return;
    }

    if (this.forbiddenKinds.includes(actionKind(line)))
      this.mistake = { kind: 'forbidden', line, at: t, final: true, actionsToKeep: actionsBefore };
    else if (this.isChecklist) this.checkAction(line, t, actionsBefore);
  }

  /**
   * One press of "Cut off" produces two actions, such as "cut S1 all" and "cut all S1". If the first action was a
   * mistake, this method adds the second action to that mistake. The message can then name the button that the learner
   * pressed.
   */
  private joinLinkPair(line: string, t: number): void {
    const { mistake } = this;
    if (mistake?.at !== t || !('line' in mistake)) return;
    const both = `${mistake.line}\n${line}`;
    if (/^(cut|heal) (\S+) all\n\1 all \2$/.test(both)) this.mistake = { ...mistake, line: both };
  }

  /**
   * Remembers a restart action, and reports whether the same restart was already requested. The function isNoOp can't
   * detect a quick second press of "Restart", because the server stays down for a moment after the first press.
   */
  private noteRestart(line: string): boolean {
    const [verb, name = ''] = line.split(' ');
    if (verb !== 'restart') return false;

    const restart = `${name}/${this.tracker.servers[this.tracker.nodeIndex(name)]!.incarnation}`;
    const isRepeat = this.requestedRestarts.has(restart);
    this.requestedRestarts.add(restart);
    return isRepeat;
  }

  /**
   * Reports whether an action changes the setting that the learner just adjusted for the checklist. It applies only if
   * the checklist asked for a range of values, such as "101..200".
   */
  private readjustsSlider(line: string): boolean {
    const pattern = this.subgoals[this.lastListedAction.subgoal]?.do;
    if (!pattern?.includes('..') || (this.mistake?.final && this.mistake.kind === 'stray')) return false;
    return isSameSetting(line, pattern);
  }

  /** Reports whether an action moves the current subgoal's slider toward the requested values. */
  private approachesSetting(line: string): boolean {
    const subgoal = this.currentSubgoal!;
    const setting = settingOf(subgoal);
    if (!setting) return false;

    const { config, serverCount } = this.tracker;
    const from = config.get(setting)?.join(' ') ?? defaultValueOf(setting, serverCount);
    return isOnTheWay(line, from, subgoal, serverCount);
  }

  /**
   * Swaps the actions of the current and the next subgoal, if they work in either order and the learner does the next
   * one. The other keys, such as `pause`, describe the time between the two actions, so they stay where they are.
   */
  private followLearnersOrder(line: string): void {
    const i = this.subgoalIndex;
    const [current, next] = [this.subgoals[i]!, this.subgoals[i + 1]];
    const asksForLine = ({ do: pattern = '' }: Subgoal): boolean =>
      changesLinks(pattern)
        ? changesLinks(line)
        : expandPattern(pattern, this.tracker).some((wanted) => matchesAction(line, wanted));
    if (!next?.eitherOrder || asksForLine(current) || !asksForLine(next)) return;

    this.subgoals = this.subgoals
      .with(i, { ...current, do: next.do, say: next.say })
      .with(i + 1, { ...next, do: current.do, say: current.say });
    this.linkChanges = null;
  }

  /** Checks an action against the checklist's current subgoal, and records either progress or a mistake. */
  private checkAction(line: string, t: number, actionsBefore: number): void {
    this.followLearnersOrder(line);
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
      // The action "propose SERVER TIMES VALUE" submits TIMES commands, and each command counts.
      this.matchCount += actionKind(line) === 'propose' ? Number(line.split(' ')[2]) : 1;
      if (this.matchCount >= count) this.completeSubgoal(t);
      return;
    }

    // With the keyboard, each position that the task's slider passes is a separate action.
    if (this.approachesSetting(line)) {
      if (this.mistake?.kind === 'stray' && isSameSetting(this.mistake.line, line)) this.mistake = null;
      return;
    }

    // The checklist didn't ask for this action. An extra fault fails the task, because the text after the task
    // describes only the effects of the listed actions. Two kinds of actions are tolerated:
    // - an extra command, because it rarely changes those effects
    // - a wrong value for the requested setting, because the learner can still choose the right one
    const final = !['propose', 'client'].includes(actionKind(line)) && !isSameSetting(line, pattern);
    this.mistake = {
      kind: 'stray',
      line,
      at: t,
      final,
      actionsToKeep: this.mistake?.actionsToKeep ?? actionsBefore,
    };
    if (!final) this.firstUnlistedAction ??= { line, actionsBefore };
  }

  /** Applies a record to the tracker, and checks the resulting events against the current subgoal. */
  private checkRecord(r: TraceRecord): void {
    if (this.isActive) this.expireIfLate(r.t);

    // The states in Subgoal.while must be true just before the event, so evaluate them before applying the record.
    const subgoal = this.currentSubgoal!;
    const conditionsHeld = subgoal.event !== undefined && this.allHold(subgoal.while);
    const events = this.tracker.applyRecord(r);

    // A checklist normally ignores events before the learner's first action. But a subgoal with the flag `pause` needs
    // its action at one particular moment, which the learner can miss by doing nothing. So check events for that
    // subgoal from the time the learner gets control.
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

    // The expected event didn't happen. Look for a near miss, such as the right operation with a wrong result.
    const [answer] = subgoal.result === undefined ? [] : eventsMatching({ ...subgoal, result: undefined });
    if (subgoal.miss && eventsMatching(subgoal.miss.when).length > 0) this.fail({ kind: 'miss' }, r.t);
    else if (answer) this.fail({ kind: 'result', got: answer.result! }, r.t);
  }

  /**
   * Checks states and timeouts for the period between the times `t` and `until`, during which the cluster doesn't
   * change. Several subgoals may complete in this period. `inclusive` is false if records at the period's end time are
   * still to come.
   */
  private checkStates(t: number, until: number, inclusive: boolean): void {
    let now = t;
    while (this.isActive) {
      const subgoal = this.currentSubgoal!;
      if (subgoal.without?.some((p) => p.state !== undefined && evaluateState(this.tracker, p) !== null)) {
        this.fail({ kind: 'spoiled' }, now);
        return;
      }

      // The learner may take any amount of time for an action, as long as the action is possible. For example, the
      // time limit for "crash leader" runs only while there is no leader.
      if (subgoal.do !== undefined && this.acceptedActions.length > 0) this.timerStart = until;

      const matchTime = this.updateMatchTime(subgoal, now);
      const reached = matchTime === now || (inclusive ? matchTime <= until : matchTime < until);
      const expired = this.expireIfLate(reached ? matchTime : until);
      if (expired || !reached) return;

      this.completeSubgoal(matchTime);
      now = matchTime;
    }
  }

  /**
   * Updates stateSince, and returns the time at which the subgoal's state will have lasted long enough. Returns
   * Infinity if the state is false, or if the subgoal doesn't wait for a state.
   */
  private updateMatchTime(subgoal: Subgoal, now: number): number {
    const id =
      subgoal.state !== undefined && this.allHold(subgoal.while)
        ? evaluateState(this.tracker, subgoal)
        : null;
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

  /**
   * Reports whether the current subgoal has timed out at time t. If so, a checklist fails, and any other goal starts
   * again with its first subgoal.
   */
  private expireIfLate(t: number): boolean {
    const subgoal = this.currentSubgoal!;
    const ms = subgoal.withinMs ?? (this.isChecklist ? (subgoal.forMs ?? 0) + DEFAULT_TIMEOUT_MS : Infinity);
    const end = this.timerStart + ms * MS;
    if (t <= end) return false;

    if (this.isChecklist) this.fail({ kind: 'late' }, end);
    else this.startSubgoal(0, 0);
    return true;
  }

  /**
   * Records a mistake that fails the task. The button "Go back" will return to just before the last accepted action.
   * If the learner did an action that the checklist didn't ask for even earlier, the button undoes that action too.
   */
  private fail(reason: Reason, at: number): void {
    const beforeLastAction = this.isChecklist
      ? (this.linkChanges ?? this.lastListedAction).actionsBefore
      : Math.max(0, this.actionCount - 1);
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
    this.subgoalStartedAt = t;
    this.timerStart = t;
    this.matchCount = 0;
    this.stateSince = null;
    this.linkChanges = null;
    this.mistake = null;
  }
}

/** Reports whether two actions or patterns change the same setting. */
function isSameSetting(a: string, b: string): boolean {
  return actionKind(a) === 'set' && actionKind(b) === 'set' && a.split(' ')[1] === b.split(' ')[1];
}
