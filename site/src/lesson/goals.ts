// Decides whether a task is solved: labs/lessons/FORMAT.md, section 5.

import type { Head } from '../cluster/live.ts';
import { leadersOf } from '../player/model.ts';
import { type LogEntry, Role, type TraceRecord } from '../player/trace.ts';
import type { Predicate, Step, Text } from './schema.ts';
import { type Fact, Tracker } from './tracker.ts';

const MS = 1e6;

export class Goal {
  private readonly steps: readonly Step[];
  private readonly world: Tracker;
  private step = 0;
  /** When the step before matched. */
  private since = 0;
  private count = 0;
  /** The state of this step has held since then, in this identity. */
  private held: { t: number; id: string } | null = null;
  /** Time of the last record; -1: none yet. */
  private last = -1;
  /** When the last step matched, or null. */
  solvedAt: number | null = null;
  /** Since the last step, something nearly matched: the step's own `miss`, or an answer with another result. */
  miss: { say: Text } | { got: string; wanted: string } | null = null;

  constructor(steps: readonly Step[], cluster: Head) {
    this.steps = steps;
    this.world = new Tracker(cluster);
  }

  get solved(): boolean {
    return this.solvedAt !== null;
  }

  /** How many steps have matched. */
  get progress(): number {
    return this.step;
  }

  /** The times between which the present state has to last, once it holds. */
  get holding(): { from: number; to: number } | null {
    const ms = this.steps[this.step]?.forMs;
    return this.held && ms ? { from: this.held.t, to: this.held.t + ms * MS } : null;
  }

  /** Takes records in, in order. */
  feed(records: readonly TraceRecord[]): void {
    for (const r of records) {
      if (this.solved) return;
      if (r.t > this.last && this.last >= 0) this.instant(this.last, r.t, false);
      this.last = r.t;
      this.record(r);
    }
  }

  /** Tells that nothing more comes at or before time `now`. */
  settle(now: number): void {
    if (!this.solved && this.last >= 0) this.instant(this.last, now, true);
  }

  private record(r: TraceRecord): void {
    let s = this.steps[this.step];
    if (!s) return;
    if (this.late(s, r.t)) {
      this.startOver();
      s = this.steps[this.step]!;
    }
    const held = s.event !== undefined && (s.while ?? []).every((p) => this.holds(p) !== null);
    const facts = this.world.take(r);
    if (facts.length === 0) return;
    if (
      (s.without ?? []).some((p) => p.event !== undefined && facts.some((f) => matches(p, f, this.world.n)))
    ) {
      this.startOver();
      return;
    }
    for (const f of facts) {
      if (s.miss && matches(s.miss.when, f, this.world.n)) this.miss = s.miss;
      else if (
        s.result !== undefined &&
        s.result !== f.result &&
        matches({ ...s, result: f.result }, f, this.world.n)
      )
        this.miss = { got: f.result!, wanted: s.result };
    }
    if (s.event === undefined || !held) return;
    this.count += facts.filter((f) => matches(s, f, this.world.n)).length;
    if (this.count >= (s.count ?? 1)) this.match(r.t);
  }

  /** Judges states at the end of the instant t, and up to `until`. */
  private instant(t: number, until: number, inclusive: boolean): void {
    let now = t;
    while (!this.solved) {
      const s = this.steps[this.step]!;
      if (
        this.late(s, now) ||
        (s.without ?? []).some((p) => p.state !== undefined && this.holds(p) !== null)
      ) {
        this.startOver();
        return;
      }
      if (s.state === undefined) return;
      const id = (s.while ?? []).every((p) => this.holds(p) !== null) ? this.holds(s) : null;
      if (id === null) {
        this.held = null;
        return;
      }
      if (this.held?.id !== id) this.held = { t: Math.max(now, this.since), id };
      const due = Math.max(this.held.t + (s.forMs ?? 0) * MS, now);
      if (due !== now && (inclusive ? due > until : due >= until)) return;
      if (this.late(s, due)) {
        this.startOver();
        return;
      }
      this.match(due);
      now = due;
    }
  }

  private late(s: Step, t: number): boolean {
    return s.withinMs !== undefined && t > this.since + s.withinMs * MS;
  }

  private match(t: number): void {
    this.step++;
    this.miss = null;
    this.since = t;
    this.count = 0;
    this.held = null;
    if (this.step === this.steps.length) this.solvedAt = t;
  }

  private startOver(): void {
    this.miss = null;
    this.step = 0;
    this.since = 0;
    this.count = 0;
    this.held = null;
  }

  /** The identity in which a state holds now, or null if it does not. */
  private holds(p: Predicate): string | null {
    return stateOf(this.world, p);
  }
}

function matches(p: Predicate, f: Fact, servers: number): boolean {
  if (p.event !== f.event) return false;
  if (p.server !== undefined && !f.classes?.has(p.server)) return false;
  if (p.client !== undefined && p.client !== `C${(f.client ?? -1) + 1}`) return false;
  if (p.value !== undefined && p.value !== f.value) return false;
  if (p.op !== undefined && p.op !== f.op) return false;
  if (p.result !== undefined && p.result !== f.result) return false;
  switch (p.event) {
    case 'crash':
      return !p.between || f.flag === true;
    case 'termAbove':
      return f.term! > p.term!;
    case 'overwritten':
      return p.wasOn === undefined || f.flag === true;
    case 'committed':
      return !p.oldTerm || f.flag === true;
    case 'applied':
      return f.servers === (p.servers === 'all' ? servers : (p.servers ?? 1));
    case 'returned':
      return p.requests === undefined || f.requests === p.requests;
    case 'violated':
      return [p.property].flat().includes(f.property);
    default:
      return true;
  }
}

/** A name as a node: servers first, then clients. */
function node(w: Tracker, name: string): number {
  const i = Number(name.slice(1));
  return name.startsWith('C') ? w.n + i - 1 : i - w.firstServer;
}

function stateOf(w: Tracker, p: Predicate): string | null {
  const yes = (b: boolean): string | null => (b ? '' : null);
  const { n, servers } = w;
  const all = servers.map((_, i) => i);
  const leaders = leadersOf(w.state, n);
  const lead = servers[leaders[0]!];
  const logs = servers.map((s) => w.log(s));
  const inClass = (name: string | undefined): number[] =>
    name === undefined ? all : all.filter((i) => w.classesOf(i).has(name));
  const others = (i: number): number[] => all.filter((j) => j !== i);
  switch (p.state) {
    case 'leader': {
      if (!lead || servers.some((o) => o.up && o.term > lead.term)) return null;
      if (p.server !== undefined && !inClass(p.server).includes(leaders[0]!)) return null;
      return `${leaders[0]}/${lead.term}`;
    }
    case 'noLeader':
      return yes(leaders.length === 0);
    case 'leaders':
      return yes(leaders.length >= (p.atLeast ?? 1));
    case 'candidates': {
      const perTerm = new Map<number, number>();
      for (const s of w.servers)
        if (s.up && s.role === Role.Candidate) perTerm.set(s.term, (perTerm.get(s.term) ?? 0) + 1);
      return yes([...perTerm.values()].some((k) => k >= (p.atLeast ?? 1)));
    }
    case 'down':
      return yes(servers.filter((s) => !s.up && s.life > 0).length >= Number(p.servers ?? 1));
    case 'partition': {
      const sides = w.sides();
      if (sides.length < 2) return null;
      if (
        p.minority !== undefined &&
        !inClass(p.minority).some((i) => sides.some((g) => g.includes(i) && g.length * 2 <= n))
      )
        return null;
      if (p.sizes !== undefined) {
        const sizes = sides.map((g) => g.length).sort((a, b) => b - a);
        if (String(sizes) !== String([...p.sizes].sort((a, b) => b - a))) return null;
      }
      return '';
    }
    case 'isolated':
      return yes(inClass(p.server).some((i) => n > 1 && others(i).every((j) => w.cut(i, j) && w.cut(j, i))));
    case 'oneWay': {
      const deaf = (i: number): boolean =>
        others(i).every((j) => w.cut(j, i)) && others(i).some((j) => !w.cut(i, j));
      const mute = (i: number): boolean =>
        others(i).every((j) => w.cut(i, j)) && others(i).some((j) => !w.cut(j, i));
      if (p.deaf !== undefined && !inClass(p.deaf).some(deaf)) return null;
      if (p.mute !== undefined && !inClass(p.mute).some(mute)) return null;
      return '';
    }
    case 'cut':
      return yes(w.cut(node(w, p.from!), node(w, p.to!)));
    case 'healed':
      return yes(!w.state.cut.includes(1));
    case 'logsDiffer': {
      const versions = new Set(logs.map((log) => log.map((e) => e.term).join(',')));
      if (versions.size < (p.atLeast ?? 2)) return null;
      return yes(
        !p.conflict ||
          logs.some((a) => logs.some((b) => a.some((e, i) => b[i] !== undefined && b[i].term !== e.term))),
      );
    }
    case 'logsEqual': {
      const [first = []] = logs;
      const same = (log: typeof first): boolean =>
        log.length === first.length && log.every((e, i) => e.term === first[i]!.term);
      return yes(first.length >= (p.entries ?? 1) && servers.every((s) => s.up) && logs.every(same));
    }
    case 'lag': {
      const last = lead ? w.log(lead).length : 0;
      return yes(servers.some((s, i) => s.up && logs[i]!.length <= last - (p.entries ?? 1)));
    }
    case 'unapplied':
      return yes(
        servers.some(
          (s, i) =>
            s.up &&
            s.life > 1 &&
            s.applied === 0 &&
            logs[i]!.filter((e) => e.data.length > 0).length >= (p.entries ?? 1),
        ),
      );
    case 'restored':
      return yes(servers.some((s) => s.up && s.life > 1 && s.applied >= (p.entries ?? 1)));
    case 'majorityUncommitted': {
      if (!lead) return null;
      const copies = (e: LogEntry, i: number): number => logs.filter((l) => l[i]?.term === e.term).length;
      const old = (e: LogEntry, i: number): boolean =>
        e.term < lead.term && i + 1 > w.committed && e.data.length > 0;
      return yes(w.log(lead).some((e, i) => old(e, i) && copies(e, i) * 2 > n));
    }
    case 'waiting': {
      const all = [...w.state.operations.values()];
      const wanted = p.client === undefined ? all : all.filter((o) => o.client === node(w, p.client!));
      if (wanted.length === 0 || wanted.some((o) => o.result)) return null;
      return String(wanted.map((o) => o.id).sort());
    }
    case 'lockHeldTwice':
      return yes(w.holders.size >= 2);
    case 'config': {
      const value = w.config.get(p.name!)?.[0] ?? '0';
      if (p.is !== undefined) return yes(value === String(p.is));
      const n = Number(value);
      return yes(n >= (p.atLeast ?? -Infinity) && n <= (p.atMost ?? Infinity));
    }
    default:
      throw new Error(`unknown state ${p.state}`);
  }
}
