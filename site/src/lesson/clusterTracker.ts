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
const key = (index: number, term: number): string => `${index}/${term}`;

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
  private readonly booting = new Set<number>();
  /** The committed entries, also those that snapshots have replaced. */
  private readonly history: LogEntry[] = [];
  /** Entries that more than half of all servers once had. */
  private readonly onMajority = new Set<string>();
  private readonly applied = new Map<number, Set<number>>();
  /** Messages that each client has sent for its operation. */
  private readonly requests = new Map<number, number>();
  private readonly starts = new Map<number, string>();
  private greatestTerm = 0;
  /** Who stood for election in the greatest term, and whether anybody won it. */
  private candidates = new Set<number>();
  private won = false;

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
    const facts: ClusterEvent[] = [];
    const fact = (event: string, more: Partial<ClusterEvent> = {}): void => {
      facts.push({ event, server: r.node, ...more });
    };
    const was = r.node < this.serverCount ? this.state.nodes[r.node] : undefined;
    const before = was && BEFORE.has(r.kind) ? this.classesOf(r.node) : undefined;
    const log = was && this.fullLog(was);
    applyRecord(this.state, r);
    switch (r.kind) {
      case Kind.Boot:
        this.booting.add(r.node);
        if (was && r.id > 1) fact('restart');
        break;
      case Kind.Tick:
      case Kind.Receive:
      case Kind.CallFailed:
        this.booting.delete(r.node);
        break;
      case Kind.Request:
        this.booting.delete(r.node);
        if (r.name === 'start') this.starts.set(r.id, entryText(r.data));
        break;
      case Kind.Crash:
        if (was) fact('crash', { flag: r.flag, classes: before });
        break;
      case Kind.Observe:
        if (was) this.observe(r, was, before!, fact);
        break;
      case Kind.LogWrite:
        if (was) this.write(r, log!, before!, fact);
        break;
      case Kind.LogCompact:
        for (const [i, e] of log?.slice(0, r.index).entries() ?? []) this.history[i] ??= e;
        if (!this.booting.has(r.node)) fact('compacted');
        break;
      case Kind.ApplySnapshot:
        fact('installed');
        break;
      case Kind.Apply: {
        const who = this.applied.get(r.index) ?? new Set<number>();
        this.applied.set(r.index, who);
        if (r.data.length === 0 || who.has(r.node)) break;
        who.add(r.node);
        fact('applied', { value: entryText(r.data), servers: who.size });
        break;
      }
      case Kind.Respond: {
        const value = this.starts.get(r.id);
        if (value !== undefined)
          fact(r.flag ? 'accepted' : was?.role === Role.Leader ? 'busy' : 'refused', { value });
        break;
      }
      case Kind.Send:
        this.requests.set(r.node, (this.requests.get(r.node) ?? 0) + 1);
        break;
      case Kind.Drop:
        if (r.name === 'dropped by hand') fact('dropped');
        break;
      case Kind.Dup:
        fact('duplicated');
        break;
      case Kind.Invoke:
        this.requests.set(r.peer, 0);
        if (r.name === 'unlock') this.lockHolders.delete(r.peer);
        fact('invoked', {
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
        const requests = this.requests.get(r.peer) ?? 0;
        fact('returned', { server: -1, client: r.peer - this.serverCount, op, result, requests });
        break;
      }
      case Kind.Violation:
        fact('violated', { property: r.name });
        break;
      case Kind.Phase: {
        const [verb, name = '', ...words] = r.name.split(' ');
        if (verb === 'set') this.config.set(name, words);
        break;
      }
    }
    for (const f of facts)
      if (f.server >= 0 && f.server < this.serverCount) f.classes ??= this.classesOf(f.server);
    return facts;
  }

  private observe(r: TraceRecord, was: NodeState, before: ReadonlySet<string>, fact: Tell): void {
    const { term, role, full, commit } = r.status!;
    const news = !was.observed || was.role !== role || was.term < term;
    if (was.role === Role.Leader && role !== Role.Leader) fact('stepDown', { classes: before });
    if (term > this.greatestTerm) {
      if (this.candidates.size >= 2 && !this.won) fact('splitVote');
      this.greatestTerm = term;
      this.candidates = new Set();
      this.won = false;
    }
    fact('termAbove', { term });
    if (role === Role.Candidate) {
      if (term === this.greatestTerm) this.candidates.add(r.node);
      if (news) fact('campaign');
    }
    if (role === Role.Leader) {
      if (term === this.greatestTerm) this.won = true;
      if (news) fact('elected');
    }
    if (!full || commit <= this.committed) return;
    const log = this.fullLog(this.state.nodes[r.node]!);
    for (const e of log.slice(this.committed, commit)) {
      this.history[this.committed++] = e;
      if (e.data.length > 0) fact('committed', { value: entryText(e.data), flag: e.term < term });
    }
    this.committed = commit;
  }

  private write(r: TraceRecord, was: LogEntry[], before: ReadonlySet<string>, fact: Tell): void {
    const log = this.fullLog(this.state.nodes[r.node]!);
    for (const [i, old] of was.entries()) {
      if (i < r.index - 1 || log[i]?.term === old.term || old.data.length === 0) continue;
      const flag = this.onMajority.has(key(i, old.term));
      fact('overwritten', { classes: before, value: entryText(old.data), flag });
    }
    const logs = this.servers.map((s) => this.fullLog(s));
    for (const [i, e] of log.entries()) {
      if (i < r.index - 1) continue;
      if (logs.filter((l) => l[i]?.term === e.term).length * 2 > this.serverCount)
        this.onMajority.add(key(i, e.term));
      if (!this.booting.has(r.node) && e.data.length > 0 && was[i]?.term !== e.term)
        fact('appended', { value: entryText(e.data) });
    }
  }

  // ---- what is so ----

  /** A server's whole log: log[0] has index 1, also when a snapshot has replaced it. */
  fullLog(s: NodeState): LogEntry[] {
    return this.history.slice(0, s.base).concat(s.log);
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
    const c = new Set([`S${i + this.firstServer}`]);
    if (s.role === Role.Follower) c.add('follower');
    if (s.role === Role.Candidate || s.role === Role.PreCandidate) c.add('candidate');
    if (s.role === Role.Leader) {
      const [best] = leadersOf(this.state, this.serverCount);
      c.add(s.term === this.state.nodes[best!]!.term ? 'leader' : 'staleLeader');
    }
    const side = this.partitions().find((g) => g.includes(i))!;
    c.add(side.length * 2 > this.serverCount ? 'majority' : 'minority');
    return c;
  }
}

type Tell = (event: string, more?: Partial<ClusterEvent>) => void;

/** Records whose events see a server's classes as they were. */
const BEFORE: ReadonlySet<number> = new Set([Kind.Crash, Kind.Observe, Kind.LogWrite]);
