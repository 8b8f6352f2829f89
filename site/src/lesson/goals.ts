// Decides whether a task is solved, or what has gone wrong: labs/lessons/FORMAT.md, section 5.

import type { Head } from '../cluster/session.ts';
import type { TraceRecord } from '../player/trace.ts';
import { changesLinks, fulfils, isIdle, kindOf, linesOf, Rewiring } from './actionPatterns.ts';
import { matches, stateOf } from './predicates.ts';
import type { ActionKind, Predicate, Step } from './schema.ts';
import { type Fact, Tracker } from './clusterTracker.ts';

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
export type Setback = Reason & {
  /** When it happened, ns. */
  at: number;
  /** The try is lost: no step matches any more. Otherwise, the setback ends when the step matches. */
  final: boolean;
  /** How many of the learner's actions remain when they go back. */
  keep: number;
  /** An earlier action that wasn't on the list, and may be the cause. */
  stray?: string | undefined;
};

export class Goal {
  /** The steps name the learner's actions. Those of a challenge, or of an older lesson file, don't. */
  readonly isChecklist: boolean;
  /** When the last step matched, or null. */
  solvedAt: number | null = null;
  setback: Setback | null = null;
  /** When the step before the open one matched. */
  openedAt = 0;
  /** How many actions the learner has done. */
  actions = 0;

  private readonly steps: readonly Step[];
  private readonly forbids: readonly ActionKind[];
  private readonly world: Tracker;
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
  private rewiring: { links: Rewiring; keep: number } | null = null;
  /** The last action that a step asked for, and how many actions came before it. */
  private listed = { step: -1, keep: 0 };
  /** The first action that was tolerated although no step asked for it. */
  private stray: { line: string; keep: number } | null = null;
  /** Restarts that were asked for, each with the server's life. A server needs a moment to start. */
  private readonly restarts = new Set<string>();

  constructor(
    goal: { steps: readonly Step[]; forbids?: readonly ActionKind[] | undefined },
    cluster: Head,
    handedAt = Infinity,
  ) {
    this.handedAt = handedAt;
    this.steps = goal.steps;
    this.forbids = goal.forbids ?? [];
    this.isChecklist = goal.steps[0]?.do !== undefined;
    this.world = new Tracker(cluster);
  }

  get solved(): boolean {
    return this.solvedAt !== null;
  }

  /** How many steps have matched. */
  get progress(): number {
    return this.step;
  }

  /** The step that has to match next. */
  get open(): Step | undefined {
    return this.steps[this.step];
  }

  /** The checklist asks the learner to wait. */
  get waits(): boolean {
    return this.isChecklist && !this.solved && this.open!.do === undefined;
  }

  /** The actions that the open step would accept now; see linesOf. */
  get choices(): string[] {
    const pattern = this.open?.do;
    const lines = pattern ? linesOf(pattern, this.world) : [];
    return lines.filter((line) => !isIdle(line, this.world));
  }

  /** The times between which the present state has to last, once it holds. */
  get holding(): { from: number; to: number } | null {
    const ms = this.open?.forMs;
    return this.held && ms && this.judges ? { from: this.held.t, to: this.held.t + ms * MS } : null;
  }

  /** Steps can match. A checklist ignores what happens before the learner's first action. */
  private get judges(): boolean {
    return !this.solved && !this.setback?.final && (!this.isChecklist || this.actions > 0);
  }

  /** Takes records in, in order. */
  feed(records: readonly TraceRecord[]): void {
    for (const r of records) {
      if (r.t > this.last && this.last >= 0) this.instant(this.last, r.t, false);
      if (this.solved) return;
      this.last = r.t;
      this.record(r);
    }
  }

  /** Tells that nothing more comes at or before time `now`. */
  settle(now: number): void {
    if (this.last >= 0) this.instant(this.last, now, true);
  }

  /** Takes in an action that the learner does at time t, before the records that it causes. */
  act(line: string, t: number): void {
    this.settle(t);
    if (this.solved) return;
    if (this.actions === 0 && this.isChecklist) this.since = t;
    this.last = t;
    const keep = this.actions++;
    if (isIdle(line, this.world) || this.restartsAgain(line)) return;

    if (this.adjusts(line)) this.openStep(this.listed.step, t);
    if (!this.judges) {
      this.completeGesture(line, t);
      return;
    }
    if (this.forbids.includes(kindOf(line)))
      this.setback = { kind: 'forbidden', line, at: t, final: true, keep };
    else if (this.isChecklist) this.follow(line, t, keep);
  }

  /** One press of "Cut off" makes two actions. A setback names them both, as the learner knows them. */
  private completeGesture(line: string, t: number): void {
    const { setback } = this;
    if (setback?.at !== t || !('line' in setback)) return;
    const both = `${setback.line}\n${line}`;
    if (/^(cut|heal) (\S+) all\n\1 all \2$/.test(both)) this.setback = { ...setback, line: both };
  }

  private restartsAgain(line: string): boolean {
    const [verb, name = ''] = line.split(' ');
    if (verb !== 'restart') return false;
    const restart = `${name}/${this.world.servers[this.world.node(name)]!.life}`;
    const again = this.restarts.has(restart);
    this.restarts.add(restart);
    return again;
  }

  /** Whether an action moves the sliders of the last action again. That opens its step again. */
  private adjusts(line: string): boolean {
    const pattern = this.steps[this.listed.step]?.do;
    if (!pattern?.includes('..') || (this.setback?.final && this.setback.kind === 'stray')) return false;
    return sameSetting(line, pattern);
  }

  /** Compares an action with the open step of a checklist. */
  private follow(line: string, t: number, keep: number): void {
    const { do: pattern = '', count = 1 } = this.open!;
    if (changesLinks(line) && changesLinks(pattern)) {
      this.rewiring ??= { links: new Rewiring(pattern, this.world), keep };
      const kind = this.rewiring.links.judge(line);
      if (kind !== 'done') {
        this.setback = { kind, at: t, final: false, keep: this.rewiring.keep };
        return;
      }
      this.listed = { step: this.step, keep: this.rewiring.keep };
      this.match(t);
      return;
    }

    if (this.choices.some((wanted) => fulfils(line, wanted))) {
      this.listed = { step: this.step, keep };
      this.setback = null;
      this.count += kindOf(line) === 'propose' ? Number(line.split(' ')[2]) : 1;
      if (this.count >= count) this.match(t);
      return;
    }

    // Another fault would make the lesson's text untrue. Another command rarely does, and a slider
    // has to pass other values on its way.
    const final = !['propose', 'client'].includes(kindOf(line)) && !sameSetting(line, pattern);
    this.setback = { kind: 'stray', line, at: t, final, keep: this.setback?.keep ?? keep };
    if (!final) this.stray ??= { line, keep };
  }

  private record(r: TraceRecord): void {
    if (this.judges) this.expire(r.t);
    const s = this.open!;
    const held = s.event !== undefined && this.allHold(s.while);
    const facts = this.world.take(r);
    // The moment for an urgent first action can pass before the learner has done anything.
    const urgent = s.pause && !this.setback && r.t > this.handedAt;
    if (facts.length === 0 || !(this.judges || urgent)) return;

    const those = (p: Predicate): Fact[] => facts.filter((f) => matches(p, f, this.world.n));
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
      const s = this.open!;
      if (s.without?.some((p) => p.state !== undefined && stateOf(this.world, p) !== null)) {
        this.lose({ kind: 'spoiled' }, now);
        return;
      }
      // The learner may take any time for an action, as long as a server is there to do it to.
      if (s.do !== undefined && this.choices.length > 0) this.since = until;

      const due = this.dueAt(s, now);
      const reached = due === now || (inclusive ? due <= until : due < until);
      if (this.expire(reached ? due : until) || !reached) return;
      this.match(due);
      now = due;
    }
  }

  /** Returns when a step's state will have held long enough, or Infinity if it doesn't hold. */
  private dueAt(s: Step, now: number): number {
    const id = s.state !== undefined && this.allHold(s.while) ? stateOf(this.world, s) : null;
    if (id === null) {
      this.held = null;
      return Infinity;
    }
    if (this.held?.id !== id) this.held = { t: Math.max(now, this.openedAt), id };
    return Math.max(this.held.t + (s.forMs ?? 0) * MS, now);
  }

  private allHold(states: readonly Predicate[] = []): boolean {
    return states.every((p) => stateOf(this.world, p) !== null);
  }

  /** Gives up the open step if its time is over at t, and reports whether it is. */
  private expire(t: number): boolean {
    const s = this.open!;
    const ms = s.withinMs ?? (this.isChecklist ? (s.forMs ?? 0) + PATIENCE_MS : Infinity);
    const end = this.since + ms * MS;
    if (t <= end) return false;

    if (this.isChecklist) this.lose({ kind: 'late' }, end);
    else this.openStep(0, 0);
    return true;
  }

  private lose(reason: Reason, at: number): void {
    const last = this.isChecklist ? (this.rewiring ?? this.listed).keep : Math.max(0, this.actions - 1);
    const keep = Math.min(last, this.stray?.keep ?? Infinity);
    this.setback = { ...reason, at, final: true, keep, stray: this.stray?.line };
  }

  private match(t: number): void {
    this.openStep(this.step + 1, t);
    if (this.step === this.steps.length) this.solvedAt = t;
  }

  private openStep(step: number, t: number): void {
    this.step = step;
    this.openedAt = this.since = t;
    this.count = 0;
    this.held = this.rewiring = this.setback = null;
  }
}

/** Whether two lines change the same setting. */
function sameSetting(a: string, b: string): boolean {
  return kindOf(a) === 'set' && kindOf(b) === 'set' && a.split(' ')[1] === b.split(' ')[1];
}
