// What happened and what is so, for goals: labs/lessons/FORMAT.md, sections 5.1 to 5.3. The cluster's
// state is the one that the player shows.

import type { ParsedScript } from '../cluster/session.ts';
import { formatEntry } from '../player/describe.ts';
import { findPartitions } from '../player/layout.ts';
import { applyRecord, type ClusterState, leadersOf, type NodeState, newState } from '../player/model.ts';
import { Kind, type LogEntry, Role, type TraceRecord } from '../player/trace.ts';

/** An event, read off a record. */
export interface ClusterEvent {
  event: string;
  /** The server it happens at, -1 none. */
  server: number;
  /** The server's classes as the event is to see them. */
  classes?: ReadonlySet<string> | undefined;
  client?: number;
  value?: string;
  term?: number;
  flag?: boolean;
  servers?: number;
  op?: string | undefined;
  result?: string;
  requests?: number;
  property?: string;
}

const utf8 = new TextDecoder();
const entryText = (data: Uint8Array): string => formatEntry(data, Infinity);
const entryKey = (index: number, term: number): string => `${index}/${term}`;

export class ClusterTracker {
  readonly serverCount: number;
  /** The number in the first server's name. */
  readonly firstServer: number;
  readonly state: ClusterState;
  /** Settings in force, as words. */
  readonly config: Map<string, string[]>;
  /** Clients that hold the lock: granted, and no unlock invoked since. */
  readonly lockHolders = new Set<number>();
  committed = 0;

  /** Servers that have started, but not yet got anything to do. */
  private readonly bootingServers = new Set<number>();
  /** The committed entries, also those that snapshots have replaced. */
  private readonly committedLog: LogEntry[] = [];
  /** Entries that more than half of all servers once had. */
  private readonly majorityEntries = new Set<string>();
  private readonly serversByAppliedIndex = new Map<number, Set<number>>();
  /** Messages that each client has sent for its operation. */
  private readonly requestCounts = new Map<number, number>();
  private readonly proposedCommands = new Map<number, string>();
  private greatestTerm = 0;
  /** Who stood for election in the greatest term, and whether anybody won it. */
  private candidates = new Set<number>();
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

  /** Takes a record in and returns the events that it is. */
  applyRecord(r: TraceRecord): ClusterEvent[] {
    const events: ClusterEvent[] = [];
    const emit = (event: string, details: Partial<ClusterEvent> = {}): void => {
      events.push({ event, server: r.node, ...details });
    };
    const oldState = r.node < this.serverCount ? this.state.nodes[r.node] : undefined;
    const oldClasses = oldState && USES_EARLIER_CLASSES.has(r.kind) ? this.classesOf(r.node) : undefined;
    const oldLog = oldState && this.fullLog(oldState);
    applyRecord(this.state, r);
    switch (r.kind) {
      case Kind.Boot:
        this.bootingServers.add(r.node);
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
        if (r.name === 'dropped by hand') emit('dropped');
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
        if (op === 'lock' && result.startsWith('granted')) this.lockHolders.add(r.peer); // with a lease: "granted 3"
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
      if (event.server >= 0 && event.server < this.serverCount) event.classes ??= this.classesOf(event.server);
    return events;
  }

  private applyStatus(r: TraceRecord, oldState: NodeState, oldClasses: ReadonlySet<string>, emit: EmitEvent): void {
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
    if (!full || commit <= this.committed) return;
    const log = this.fullLog(this.state.nodes[r.node]!);
    for (const e of log.slice(this.committed, commit)) {
      this.committedLog[this.committed++] = e;
      if (e.data.length > 0) emit('committed', { value: entryText(e.data), flag: e.term < term });
    }
    this.committed = commit;
  }

  private applyLogWrite(r: TraceRecord, oldLog: LogEntry[], oldClasses: ReadonlySet<string>, emit: EmitEvent): void {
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

  // ---- what is so ----

  /** A server's whole log: log[0] has index 1, also when a snapshot has replaced it. */
  fullLog(s: NodeState): LogEntry[] {
    return this.committedLog.slice(0, s.base).concat(s.log);
  }

  /** Returns the node with a name such as S0 or C1: servers come first, then clients. */
  nodeIndex(name: string): number {
    const i = Number(name.slice(1));
    return name.startsWith('C') ? this.serverCount + i - 1 : i - this.firstServer;
  }

  isCut(from: number, to: number): boolean {
    return this.state.cut[from * this.state.nodes.length + to] === 1;
  }

  partitions(): number[][] {
    return findPartitions(this.serverCount, (from, to) => this.isCut(from, to));
  }

  /** The classes that a server belongs to now, and its name. */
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

/** Records whose events see a server's classes as they were. */
const USES_EARLIER_CLASSES: ReadonlySet<number> = new Set([Kind.Crash, Kind.Observe, Kind.LogWrite]);
