// Translates the records of a simulated run into the events and states that a task's goal can wait for, such as "a
// leader is elected" or "two logs differ". GoalChecker in goals.ts feeds the records in, and predicates.ts tests the
// results. Sections 5.1 to 5.3 of labs/lessons/FORMAT.md define the events and states.

import type { ParsedScript } from '../cluster/session.ts';
import { formatEntry } from '../player/describe.ts';
import { findPartitions } from '../player/layout.ts';
import { applyRecord, type ClusterState, leadersOf, type NodeState, newState } from '../player/model.ts';
import { DropReason, Kind, type LogEntry, Role, type TraceRecord } from '../player/trace.ts';

/** An event derived from a trace record. The optional fields are set only for the events that use them. */
export interface ClusterEvent {
  /** The event's name in lesson.json, such as 'elected'. */
  event: string;
  /** The node at which the event happens, or -1 for a client's operation. */
  server: number;
  /** The words that describe the server at the time of the event, such as "S1", "follower" and "majority". */
  classes?: ReadonlySet<string> | undefined;
  /** The index of the client: 0 for C1. */
  client?: number;
  /** The text of a command or log entry, or the arguments of a client's operation. */
  value?: string;
  term?: number;
  /**
   * The meaning depends on the event:
   * - crash: the server crashed in the middle of handling an event.
   * - overwritten: the entry was once stored on a majority.
   * - committed: the entry is from an earlier term.
   */
  flag?: boolean;
  /** For 'applied': the number of servers that applied the entry so far. */
  servers?: number;
  /** The name of a client's operation, such as 'put'. */
  op?: string | undefined;
  result?: string;
  /** For 'returned': the number of messages that the client sent for the operation. */
  requests?: number;
  /** For 'violated': the name of the property. */
  property?: string;
}

const utf8 = new TextDecoder();
const entryText = (data: Uint8Array): string => formatEntry(data, Infinity);
const entryKey = (index: number, term: number): string => `${index}/${term}`;

/** Tracks the same cluster state as the player does, plus the history that goals need. */
export class ClusterTracker {
  readonly serverCount: number;
  /** 0 if the first server is named S0, and 1 if it is named S1. */
  readonly firstServer: number;
  readonly state: ClusterState;
  /** The current values of the settings by name. For example, electionMs may be ['150', '300']. */
  readonly config: Map<string, string[]>;
  /** The node indexes of the clients that were granted the lock and have not called unlock since. */
  readonly lockHolders = new Set<number>();
  /** The highest commit index that any server reported. */
  committed = 0;

  /**
   * The servers that have not handled an event since they started. When one of them writes to its log, it is only
   * restoring the log from disk, so the entries don't count as newly appended.
   */
  private readonly bootingServers = new Set<number>();
  /** The committed entries, including the ones that snapshots replaced. */
  private readonly committedLog: LogEntry[] = [];
  /** The entries that were ever stored on a majority of the servers, as strings from the function entryKey. */
  private readonly majorityEntries = new Set<string>();
  private readonly serversByAppliedIndex = new Map<number, Set<number>>();
  /** The number of messages that each client sent for its current operation, by node index. */
  private readonly requestCounts = new Map<number, number>();
  /** The command of each call to Start, by request ID. */
  private readonly proposedCommands = new Map<number, string>();
  private greatestTerm = 0;
  /** The servers that were candidates in greatestTerm. */
  private candidates = new Set<number>();
  /** Whether a server won the election of greatestTerm. */
  private termHasLeader = false;

  constructor({ servers, clients, firstServer, settings }: ParsedScript) {
    this.firstServer = firstServer;
    this.serverCount = servers;
    this.config = new Map(settings);
    this.state = newState(servers + clients);
  }

  get servers(): NodeState[] {
    return this.state.nodes.slice(0, this.serverCount);
  }

  /** Updates the state with a record, and returns the events that the record represents. */
  applyRecord(r: TraceRecord): ClusterEvent[] {
    const events: ClusterEvent[] = [];
    const emit = (event: string, details: Partial<ClusterEvent> = {}): void => {
      events.push({ event, server: r.node, ...details });
    };

    // Remember the server's state from before the record. These three variables are undefined for a client's record.
    const oldState = r.node < this.serverCount ? this.state.nodes[r.node] : undefined;
    const oldClasses = oldState && USES_EARLIER_CLASSES.has(r.kind) ? this.classesOf(r.node) : undefined;
    const oldLog = oldState && this.fullLog(oldState);
    applyRecord(this.state, r);

    switch (r.kind) {
      case Kind.Boot:
        this.bootingServers.add(r.node);
        // The ID of a boot record counts the server's starts, so an ID above 1 means a restart.
        if (oldState && r.id > 1) emit('restart');
        break;
      case Kind.Tick:
      case Kind.Receive:
      case Kind.CallFailed:
        this.bootingServers.delete(r.node);
        break;
      case Kind.Request:
        this.bootingServers.delete(r.node);
        if (r.name === 'start') this.proposedCommands.set(r.id, entryText(r.data));
        break;
      case Kind.Crash:
        if (oldState) emit('crash', { flag: r.flag, classes: oldClasses });
        break;
      case Kind.Observe:
        if (oldState) this.applyStatus(r, oldState, oldClasses!, emit);
        break;
      case Kind.LogWrite:
        if (oldState) this.applyLogWrite(r, oldLog!, oldClasses!, emit);
        break;
      case Kind.LogCompact:
        for (const [i, e] of oldLog?.slice(0, r.index).entries() ?? []) this.committedLog[i] ??= e;
        if (!this.bootingServers.has(r.node)) emit('compacted');
        break;
      case Kind.ApplySnapshot:
        emit('installed');
        break;
      case Kind.Apply: {
        const appliedBy = this.serversByAppliedIndex.get(r.index) ?? new Set<number>();
        this.serversByAppliedIndex.set(r.index, appliedBy);
        if (r.data.length === 0 || appliedBy.has(r.node)) break;
        appliedBy.add(r.node);
        emit('applied', { value: entryText(r.data), servers: appliedBy.size });
        break;
      }
      case Kind.Respond: {
        const value = this.proposedCommands.get(r.id);
        if (value !== undefined)
          emit(r.flag ? 'accepted' : oldState?.role === Role.Leader ? 'busy' : 'refused', { value });
        break;
      }
      case Kind.Send:
        this.requestCounts.set(r.node, (this.requestCounts.get(r.node) ?? 0) + 1);
        break;
      case Kind.Drop:
        if (r.name === DropReason.Asked) emit('dropped');
        break;
      case Kind.Dup:
        emit('duplicated');
        break;
      case Kind.Invoke:
        this.requestCounts.set(r.peer, 0);
        if (r.name === 'unlock') this.lockHolders.delete(r.peer);
        emit('invoked', {
          server: -1,
          client: r.peer - this.serverCount,
          op: r.name,
          value: utf8.decode(r.data),
        });
        break;
      case Kind.Return: {
        const op = this.state.operations.get(r.id)?.name;
        const result = utf8.decode(r.data);
        // With leases, the result includes a fencing token, as in "granted 3".
        if (op === 'lock' && result.startsWith('granted')) this.lockHolders.add(r.peer);
        const requests = this.requestCounts.get(r.peer) ?? 0;
        emit('returned', { server: -1, client: r.peer - this.serverCount, op, result, requests });
        break;
      }
      case Kind.Violation:
        emit('violated', { property: r.name });
        break;
      case Kind.Phase: {
        const [verb, name = '', ...words] = r.name.split(' ');
        if (verb === 'set') this.config.set(name, words);
        break;
      }
    }

    for (const event of events)
      if (event.server >= 0 && event.server < this.serverCount)
        event.classes ??= this.classesOf(event.server);
    return events;
  }

  /** Emits the election and commit events for a record that reports a server's Raft status. */
  private applyStatus(
    r: TraceRecord,
    oldState: NodeState,
    oldClasses: ReadonlySet<string>,
    emit: EmitEvent,
  ): void {
    const { term, role, full, commit } = r.status!;
    const isNewRoleOrTerm = !oldState.observed || oldState.role !== role || oldState.term < term;
    if (oldState.role === Role.Leader && role !== Role.Leader) emit('stepDown', { classes: oldClasses });

    if (term > this.greatestTerm) {
      if (this.candidates.size >= 2 && !this.termHasLeader) emit('splitVote');
      this.greatestTerm = term;
      this.candidates = new Set();
      this.termHasLeader = false;
    }
    emit('termAbove', { term });

    if (role === Role.Candidate) {
      if (term === this.greatestTerm) this.candidates.add(r.node);
      if (isNewRoleOrTerm) emit('campaign');
    }
    if (role === Role.Leader) {
      if (term === this.greatestTerm) this.termHasLeader = true;
      if (isNewRoleOrTerm) emit('elected');
    }

    // A status includes the commit index only if its flag `full` is set.
    if (!full || commit <= this.committed) return;
    const log = this.fullLog(this.state.nodes[r.node]!);
    for (const e of log.slice(this.committed, commit)) {
      this.committedLog[this.committed] = e;
      this.committed++;
      if (e.data.length > 0) emit('committed', { value: entryText(e.data), flag: e.term < term });
    }
    this.committed = commit;
  }

  /** Emits an event for each entry that a write removes from a server's log or adds to it. */
  private applyLogWrite(
    r: TraceRecord,
    oldLog: LogEntry[],
    oldClasses: ReadonlySet<string>,
    emit: EmitEvent,
  ): void {
    const log = this.fullLog(this.state.nodes[r.node]!);
    for (const [i, old] of oldLog.entries()) {
      if (i < r.index - 1 || log[i]?.term === old.term || old.data.length === 0) continue;
      const flag = this.majorityEntries.has(entryKey(i, old.term));
      emit('overwritten', { classes: oldClasses, value: entryText(old.data), flag });
    }

    const logs = this.servers.map((s) => this.fullLog(s));
    for (const [i, e] of log.entries()) {
      if (i < r.index - 1) continue;
      if (logs.filter((l) => l[i]?.term === e.term).length * 2 > this.serverCount)
        this.majorityEntries.add(entryKey(i, e.term));
      if (!this.bootingServers.has(r.node) && e.data.length > 0 && oldLog[i]?.term !== e.term)
        emit('appended', { value: entryText(e.data) });
    }
  }

  /** Returns a server's log including the entries that a snapshot replaced. Element 0 has log index 1. */
  fullLog(s: NodeState): LogEntry[] {
    return this.committedLog.slice(0, s.base).concat(s.log);
  }

  /** Returns the node index for a name such as S0 or C1. Servers come first, then clients. */
  nodeIndex(name: string): number {
    const i = Number(name.slice(1));
    return name.startsWith('C') ? this.serverCount + i - 1 : i - this.firstServer;
  }

  isCut(from: number, to: number): boolean {
    return this.state.cut[from * this.state.nodes.length + to] === 1;
  }

  /** Returns the groups of servers that can reach each other. */
  partitions(): number[][] {
    return findPartitions(this.serverCount, (from, to) => this.isCut(from, to));
  }

  /**
   * Returns the words by which a goal can refer to server i now: its name ("S1"), its role ("follower"), and its side
   * of a network partition ("majority" or "minority"). The words other than the name are called classes.
   */
  classesOf(i: number): Set<string> {
    const s = this.state.nodes[i]!;
    const classes = new Set([`S${i + this.firstServer}`]);
    if (s.role === Role.Follower) classes.add('follower');
    if (s.role === Role.Candidate || s.role === Role.PreCandidate) classes.add('candidate');
    if (s.role === Role.Leader) {
      const [newestLeader] = leadersOf(this.state, this.serverCount);
      classes.add(s.term === this.state.nodes[newestLeader!]!.term ? 'leader' : 'staleLeader');
    }

    const side = this.partitions().find((g) => g.includes(i))!;
    classes.add(side.length * 2 > this.serverCount ? 'majority' : 'minority');
    return classes;
  }
}

type EmitEvent = (event: string, details?: Partial<ClusterEvent>) => void;

/**
 * The kinds of records whose events describe a server by the role that it had before the record. For example, "the
 * leader crashes" refers to a server that was the leader until the crash.
 */
const USES_EARLIER_CLASSES: ReadonlySet<number> = new Set([Kind.Crash, Kind.Observe, Kind.LogWrite]);
