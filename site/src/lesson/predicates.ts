// Evaluates the predicates in the goal of a lesson's task. A predicate describes either an event or a state:
//
//   {event: 'crash', server: 'leader'}
//   {state: 'noLeader'}
//
// A predicate refers to a server by its name, or by a class such as 'leader' or 'minority'. Sections 5.2 and 5.3 of
// labs/lessons/FORMAT.md define all events and states.

import { leadersOf } from '../player/model.ts';
import { type LogEntry, Role } from '../player/trace.ts';
import type { ClusterEvent, ClusterTracker } from './clusterTracker.ts';
import type { Predicate } from './schema.ts';

/** Reports whether an event satisfies a predicate. `servers` is the size of the cluster. */
export function matchesEvent(p: Predicate, event: ClusterEvent, servers: number): boolean {
  if (p.event !== event.event) return false;
  if (p.server !== undefined && !event.classes?.has(p.server)) return false;
  if (p.client !== undefined && p.client !== `C${(event.client ?? -1) + 1}`) return false;
  if (p.value !== undefined && p.value !== event.value) return false;
  if (p.op !== undefined && p.op !== event.op) return false;
  // The expected result "granted" also matches a result with any fencing token, such as "granted 3".
  if (p.result !== undefined && p.result !== event.result && !event.result?.startsWith(`${p.result} `))
    return false;

  switch (p.event) {
    case 'crash':
      // With the key `between`, the server must have crashed in the middle of handling an event.
      return !p.between || event.flag === true;
    case 'termAbove':
      return event.term! > p.term!;
    case 'overwritten':
      // With the key `wasOn`, the entry must once have been stored on a majority.
      return p.wasOn === undefined || event.flag === true;
    case 'committed':
      // The key `oldTerm` requires an entry from an earlier term. The key `command` excludes membership changes.
      return (!p.oldTerm || event.flag === true) && !(p.command && event.value!.startsWith('members '));
    case 'applied':
      return event.servers === (p.servers === 'all' ? servers : (p.servers ?? 1));
    case 'returned':
      return p.requests === undefined || event.requests === p.requests;
    case 'violated':
      return [p.property].flat().includes(event.property);
    default:
      return true;
  }
}

/**
 * Evaluates a state predicate. Returns null if the state is false, and a string if it is true.
 *
 * The string identifies the instance of the state, such as "2/5" for leader 2 in term 5. This lets a goal require that
 * the same leader stays in office for some time. For most states the string is '', which is falsy, so callers must
 * compare the result with null.
 */
export function evaluateState(tracker: ClusterTracker, p: Predicate): string | null {
  const toResult = (b: boolean): string | null => (b ? '' : null);
  const { serverCount, servers } = tracker;
  const all = servers.map((_, i) => i);
  const leaders = leadersOf(tracker.state, serverCount);
  const leader = servers[leaders[0]!];
  const logs = servers.map((s) => tracker.fullLog(s));
  const inClass = (name: string | undefined): number[] =>
    name === undefined ? all : all.filter((i) => tracker.classesOf(i).has(name));
  const others = (i: number): number[] => all.filter((j) => j !== i);

  switch (p.state) {
    case 'leader': {
      if (!leader || servers.some((o) => o.up && o.term > leader.term)) return null;
      if (p.server !== undefined && !inClass(p.server).includes(leaders[0]!)) return null;
      return `${leaders[0]}/${leader.term}`;
    }
    case 'noLeader':
      return toResult(leaders.length === 0);
    case 'leaders':
      return toResult(leaders.length >= (p.atLeast ?? 1));
    case 'candidates': {
      const perTerm = new Map<number, number>();
      for (const s of tracker.servers)
        if (s.up && s.role === Role.Candidate) perTerm.set(s.term, (perTerm.get(s.term) ?? 0) + 1);
      return toResult([...perTerm.values()].some((k) => k >= (p.atLeast ?? 1)));
    }
    case 'down':
      return toResult(servers.filter((s) => !s.up && s.incarnation > 0).length >= Number(p.servers ?? 1));
    case 'partition': {
      const sides = tracker.partitions();
      if (sides.length < 2) return null;

      const isInMinority = (i: number): boolean =>
        sides.some((g) => g.includes(i) && g.length * 2 <= serverCount);
      if (p.minority !== undefined && !inClass(p.minority).some(isInMinority)) return null;

      if (p.sizes !== undefined) {
        const sizes = sides.map((g) => g.length).sort((a, b) => b - a);
        if (String(sizes) !== String([...p.sizes].sort((a, b) => b - a))) return null;
      }
      return '';
    }
    case 'isolated':
      return toResult(
        inClass(p.server).some(
          (i) => serverCount > 1 && others(i).every((j) => tracker.isCut(i, j) && tracker.isCut(j, i)),
        ),
      );
    case 'oneWay': {
      // A deaf server can send but not receive. A mute server can receive but not send.
      const isDeaf = (i: number): boolean =>
        others(i).every((j) => tracker.isCut(j, i)) && others(i).some((j) => !tracker.isCut(i, j));
      const isMute = (i: number): boolean =>
        others(i).every((j) => tracker.isCut(i, j)) && others(i).some((j) => !tracker.isCut(j, i));
      if (p.deaf !== undefined && !inClass(p.deaf).some(isDeaf)) return null;
      if (p.mute !== undefined && !inClass(p.mute).some(isMute)) return null;
      return '';
    }
    case 'cut':
      return toResult(tracker.isCut(tracker.nodeIndex(p.from!), tracker.nodeIndex(p.to!)));
    case 'healed':
      return toResult(!tracker.state.cut.includes(1));
    case 'logsDiffer': {
      const versions = new Set(logs.map((log) => log.map((e) => e.term).join(',')));
      if (versions.size < (p.atLeast ?? 2)) return null;
      return toResult(
        !p.conflict ||
          logs.some((a) => logs.some((b) => a.some((e, i) => b[i] !== undefined && b[i].term !== e.term))),
      );
    }
    case 'logsEqual': {
      const [first = []] = logs;
      const equalsFirst = (log: typeof first): boolean =>
        log.length === first.length && log.every((e, i) => e.term === first[i]!.term);
      return toResult(
        first.length >= (p.entries ?? 1) && servers.every((s) => s.up) && logs.every(equalsFirst),
      );
    }
    case 'logsEmpty':
      return toResult(servers.every((s, i) => !s.up || logs[i]!.length === 0));
    case 'lag': {
      const last = leader ? tracker.fullLog(leader).length : 0;
      return toResult(servers.some((s, i) => s.up && logs[i]!.length <= last - (p.entries ?? 1)));
    }
    case 'unapplied':
      // A restarted server has entries in its log, but has not applied any yet.
      return toResult(
        servers.some(
          (s, i) =>
            s.up &&
            s.incarnation > 1 &&
            s.applied === 0 &&
            logs[i]!.filter((e) => e.data.length > 0).length >= (p.entries ?? 1),
        ),
      );
    case 'restored':
      return toResult(servers.some((s) => s.up && s.incarnation > 1 && s.applied >= (p.entries ?? 1)));
    case 'allCompacted':
      return toResult(servers.every((s) => s.base > 0));
    case 'majorityUncommitted': {
      // As in Figure 8 of the Raft paper, an entry from an earlier term is on a majority, but not committed.
      if (!leader) return null;
      const countCopies = (e: LogEntry, i: number): number =>
        logs.filter((l) => l[i]?.term === e.term).length;
      const isOldUncommitted = (e: LogEntry, i: number): boolean =>
        e.term < leader.term && i + 1 > tracker.committed && e.data.length > 0;
      return toResult(
        tracker.fullLog(leader).some((e, i) => isOldUncommitted(e, i) && countCopies(e, i) * 2 > serverCount),
      );
    }
    case 'waiting': {
      // The given client is waiting for an answer. If the predicate names no client, every client that ever sent a
      // request must be waiting.
      const operations = [...tracker.state.operations.values()];
      const wanted =
        p.client === undefined
          ? operations
          : operations.filter((o) => o.client === tracker.nodeIndex(p.client!));
      if (wanted.length === 0 || wanted.some((o) => o.result)) return null;
      return String(wanted.map((o) => o.id).sort());
    }
    case 'lockHeld':
      return toResult(tracker.lockHolders.has(tracker.nodeIndex(p.client!)));
    case 'lockHeldTwice':
      return toResult(tracker.lockHolders.size >= 2);
    case 'config': {
      const value = tracker.config.get(p.name!)?.[0] ?? '0';
      if (p.is !== undefined) return toResult(value === String(p.is));
      const n = Number(value);
      return toResult(n >= (p.atLeast ?? -Infinity) && n <= (p.atMost ?? Infinity));
    }
    default:
      throw new Error(`unknown state ${p.state}`);
  }
}
