// The events and states that a goal can wait for: labs/lessons/FORMAT.md, sections 5.2 and 5.3.

import { leadersOf } from '../player/model.ts';
import { type LogEntry, Role } from '../player/trace.ts';
import type { ClusterEvent, ClusterTracker } from './clusterTracker.ts';
import type { Predicate } from './schema.ts';

/** Whether a fact is the event that a predicate describes. */
export function matchesEvent(p: Predicate, f: ClusterEvent, servers: number): boolean {
  if (p.event !== f.event) return false;
  if (p.server !== undefined && !f.classes?.has(p.server)) return false;
  if (p.client !== undefined && p.client !== `C${(f.client ?? -1) + 1}`) return false;
  if (p.value !== undefined && p.value !== f.value) return false;
  if (p.op !== undefined && p.op !== f.op) return false;
  // "granted" also stands for "granted 3", whatever the fencing token is.
  if (p.result !== undefined && p.result !== f.result && !f.result?.startsWith(`${p.result} `)) return false;
  switch (p.event) {
    case 'crash':
      return !p.between || f.flag === true;
    case 'termAbove':
      return f.term! > p.term!;
    case 'overwritten':
      return p.wasOn === undefined || f.flag === true;
    case 'committed':
      return (!p.oldTerm || f.flag === true) && !(p.command && f.value!.startsWith('members '));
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

/** Returns null if a state is false now. Otherwise it returns an identity, such as the leader and its term. */
export function evaluateState(w: ClusterTracker, p: Predicate): string | null {
  const yes = (b: boolean): string | null => (b ? '' : null);
  const { serverCount, servers } = w;
  const all = servers.map((_, i) => i);
  const leaders = leadersOf(w.state, serverCount);
  const lead = servers[leaders[0]!];
  const logs = servers.map((s) => w.fullLog(s));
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
      return yes(servers.filter((s) => !s.up && s.incarnation > 0).length >= Number(p.servers ?? 1));
    case 'partition': {
      const sides = w.partitions();
      if (sides.length < 2) return null;
      if (
        p.minority !== undefined &&
        !inClass(p.minority).some((i) => sides.some((g) => g.includes(i) && g.length * 2 <= serverCount))
      )
        return null;
      if (p.sizes !== undefined) {
        const sizes = sides.map((g) => g.length).sort((a, b) => b - a);
        if (String(sizes) !== String([...p.sizes].sort((a, b) => b - a))) return null;
      }
      return '';
    }
    case 'isolated':
      return yes(
        inClass(p.server).some(
          (i) => serverCount > 1 && others(i).every((j) => w.isCut(i, j) && w.isCut(j, i)),
        ),
      );
    case 'oneWay': {
      const deaf = (i: number): boolean =>
        others(i).every((j) => w.isCut(j, i)) && others(i).some((j) => !w.isCut(i, j));
      const mute = (i: number): boolean =>
        others(i).every((j) => w.isCut(i, j)) && others(i).some((j) => !w.isCut(j, i));
      if (p.deaf !== undefined && !inClass(p.deaf).some(deaf)) return null;
      if (p.mute !== undefined && !inClass(p.mute).some(mute)) return null;
      return '';
    }
    case 'cut':
      return yes(w.isCut(w.nodeIndex(p.from!), w.nodeIndex(p.to!)));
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
    case 'logsEmpty':
      return yes(servers.every((s, i) => !s.up || logs[i]!.length === 0));
    case 'lag': {
      const last = lead ? w.fullLog(lead).length : 0;
      return yes(servers.some((s, i) => s.up && logs[i]!.length <= last - (p.entries ?? 1)));
    }
    case 'unapplied':
      return yes(
        servers.some(
          (s, i) =>
            s.up &&
            s.incarnation > 1 &&
            s.applied === 0 &&
            logs[i]!.filter((e) => e.data.length > 0).length >= (p.entries ?? 1),
        ),
      );
    case 'restored':
      return yes(servers.some((s) => s.up && s.incarnation > 1 && s.applied >= (p.entries ?? 1)));
    case 'allCompacted':
      return yes(servers.every((s) => s.base > 0));
    case 'majorityUncommitted': {
      if (!lead) return null;
      const copies = (e: LogEntry, i: number): number => logs.filter((l) => l[i]?.term === e.term).length;
      const old = (e: LogEntry, i: number): boolean =>
        e.term < lead.term && i + 1 > w.committed && e.data.length > 0;
      return yes(w.fullLog(lead).some((e, i) => old(e, i) && copies(e, i) * 2 > serverCount));
    }
    case 'waiting': {
      const all = [...w.state.operations.values()];
      const wanted = p.client === undefined ? all : all.filter((o) => o.client === w.nodeIndex(p.client!));
      if (wanted.length === 0 || wanted.some((o) => o.result)) return null;
      return String(wanted.map((o) => o.id).sort());
    }
    case 'lockHeldTwice':
      return yes(w.lockHolders.size >= 2);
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
