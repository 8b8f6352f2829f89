// What the cluster looks like at any moment of a trace.
//
// Records are applied one after another to a ClusterState. Every KEYFRAME
// records a copy is kept, so that any moment is at most KEYFRAME records away
// and scrubbing through a long trace is instant. Servers, messages and operations
// are replaced, never changed: copies share them, and what did not change is not
// drawn again.

import type { ClientOperation, DecodedRun } from './decodedRun.ts';
import { decodeRaftMessage } from './raftMessage.ts';
import { Kind, type LogEntry, msgKind, Role, type TraceHeader, type TraceRecord } from './trace.ts';

export type NodeState = Readonly<{
  up: boolean;
  /** Booted for the n-th time; 0 before the first boot. */
  incarnation: number;
  /** Kind of fault that ended the last life, 'loop' for a busy loop, or ''. */
  fault: string;
  /** Something was observed of this life. */
  observed: boolean;
  term: number;
  role: number;
  full: boolean;
  vote: number;
  lead: number;
  commit: number;
  applied: number;
  /** When the timer fires, ns; Infinity: none runs. */
  deadline: number;
  /** When that deadline was set: the timer's arc starts here. */
  armedAt: number;
  /** The log after `base`: log[0] has index base+1. */
  log: readonly LogEntry[];
  base: number;
  baseTerm: number;
  /** The server's last Note: its name and what it says. */
  note: string;
  noteData: Uint8Array;
  /** What it has last printed. */
  printed: Uint8Array;
  /** Crash point that waits for its effect, or ''. */
  crashPoint: string;
}>;

/** A message under way. */
export type InFlightMessage = Readonly<{
  id: number;
  from: number;
  to: number;
  /** MsgKind. */
  kind: number;
  method: string;
  body: Uint8Array;
  sent: number;
  /** Number of the record that tells of its sending. */
  record: number;
  /** Copies that neither arrived nor were lost. */
  copies: number;
}>;

/** A client's operation. */
export interface Operation {
  id: number;
  client: number;
  name: string;
  argument: Uint8Array;
  result: Uint8Array | null;
  invoked: number;
  returned: number;
}

/** An operation in the clients' history, with the numbers of its records. */
export interface PastOperation extends Operation {
  /** Number of the record that tells of its invocation. */
  from: number;
  /** Number of the record that tells of its return, or Infinity. */
  to: number;
}

export interface ClusterState {
  /** Records applied. */
  at: number;
  t: number;
  nodes: NodeState[];
  /** cut[from * n + to] */
  cut: Uint8Array;
  /** Up to which index leaders know that others have their log: match[leader * n + other]. */
  match: Uint32Array;
  /** The last term in which a vote has reached a candidate: granted[candidate * n + voter]. */
  granted: Uint32Array;
  flights: Map<number, InFlightMessage>;
  /** The operations under way and the last one of each client. */
  operations: Map<number, Operation>;
  violations: number;
  line: string;
}

/** A line of the card next to a node. `bar` is the length of a bar below the value, from 0 to 1. */
export interface CardLine {
  label: string;
  value: string;
  bar?: number;
}

/** Kinds of moments that have a name and can be jumped to. */
export type MarkKind =
  | 'elected'
  | 'committed'
  | 'broken'
  | 'crash'
  | 'restart'
  | 'network'
  | 'request'
  | 'client'
  | 'witness'
  | 'fault'
  | 'phase'
  | 'campaign'
  | 'vote'
  | 'note'
  | 'configuration'
  | 'difference';

export interface Mark {
  /** Number of the record. */
  at: number;
  t: number;
  kind: MarkKind;
  node: number;
  /** From here on, the run differs from the one before an edit. */
  differs?: boolean;
}

const KEYFRAME_INTERVAL = 512;
/** Beyond so many records a live cluster's oldest ones are forgotten. */
const MAX_RECORDS = 400_000;

const NO_BYTES = new Uint8Array(0);

export function newNode(): NodeState {
  return {
    up: false,
    incarnation: 0,
    fault: '',
    observed: false,
    term: 0,
    role: Role.Unknown,
    full: false,
    vote: -1,
    lead: -1,
    commit: 0,
    applied: 0,
    deadline: Infinity,
    armedAt: 0,
    log: [],
    base: 0,
    baseTerm: 0,
    note: '',
    noteData: NO_BYTES,
    printed: NO_BYTES,
    crashPoint: '',
  };
}

export function newState(nodes: number): ClusterState {
  return {
    at: 0,
    t: 0,
    nodes: Array.from({ length: nodes }, newNode),
    cut: new Uint8Array(nodes * nodes),
    match: new Uint32Array(nodes * nodes),
    granted: new Uint32Array(nodes * nodes),
    flights: new Map(),
    operations: new Map(),
    violations: 0,
    line: '',
  };
}

function copyState(s: ClusterState): ClusterState {
  return {
    ...s,
    nodes: s.nodes.slice(),
    cut: s.cut.slice(),
    match: s.match.slice(),
    granted: s.granted.slice(),
    flights: new Map(s.flights),
    operations: new Map(s.operations),
  };
}

/** The running servers that are leaders, the one with the highest term first. */
export function leadersOf({ nodes }: ClusterState, servers: number): number[] {
  const all = nodes.slice(0, servers).flatMap((n, i) => (n.up && n.role === Role.Leader ? [i] : []));
  return all.sort((a, b) => nodes[b]!.term - nodes[a]!.term);
}

/** Returns the share of a server's timer that is left at time t, from 0 to 1. */
export function timerLeft(n: NodeState, t: number): number {
  if (!n.up || n.deadline === Infinity) return 0;
  const left = Math.max(0, Math.min(1, (n.deadline - t) / Math.max(1, n.deadline - n.armedAt)));
  return Math.round(left * 200) / 200; // in steps, so that not every frame redraws it
}

/** Replaces a node by one that differs. */
function updateNode(s: ClusterState, node: number, to: Partial<NodeState>): void {
  const n = s.nodes[node];
  if (n && (Object.keys(to) as (keyof NodeState)[]).some((k) => n[k] !== to[k]))
    s.nodes[node] = { ...n, ...to };
}

/** Notes what a server of the core learns from a reply that it receives. */
function applyReply(s: ClusterState, f: InFlightMessage): void {
  if (f.method !== 'AppendEntriesReply' && f.method !== 'RequestVoteReply') return;
  const body = decodeRaftMessage(f.method, f.body);
  if (!body || body.reject || body.term !== s.nodes[f.to]!.term) return;

  const i = f.to * s.nodes.length + f.from;
  if (f.method === 'RequestVoteReply') s.granted[i] = body.term;
  else s.match[i] = Math.max(s.match[i]!, body.index);
}

/** Applies the next record to the state. */
export function applyRecord(s: ClusterState, r: TraceRecord): void {
  s.at++;
  s.t = r.t;
  const n = s.nodes[r.node];
  switch (r.kind) {
    case Kind.Boot:
      // The boot step itself shows the log that it found on the disk.
      updateNode(s, r.node, { ...newNode(), up: true, incarnation: r.id });
      break;
    case Kind.Crash:
    case Kind.Fault:
      updateNode(s, r.node, {
        up: false,
        role: Role.Unknown,
        deadline: Infinity,
        crashPoint: '',
        fault: r.kind === Kind.Fault ? r.name : '',
      });
      break;
    case Kind.Busy:
      updateNode(s, r.node, { fault: 'loop' });
      break;
    case Kind.Tick:
      // The flag marks one of the many timers of a student's server.
      if (!r.flag) updateNode(s, r.node, { deadline: Infinity });
      break;
    case Kind.Observe:
      if (n && r.status) {
        const { term, role, full, vote, lead, commit, applied, deadline } = r.status;
        if (role === Role.Leader && n.role !== Role.Leader) {
          s.match.fill(0, r.node * s.nodes.length, (r.node + 1) * s.nodes.length);
        }
        updateNode(s, r.node, { observed: true, term, role, full });
        if (full) updateNode(s, r.node, { vote, lead, commit, applied });
        if (full && deadline !== n.deadline) updateNode(s, r.node, { deadline, armedAt: r.t });
      }
      break;
    case Kind.Apply:
    case Kind.ApplySnapshot:
      updateNode(s, r.node, { applied: r.index });
      break;
    case Kind.LogWrite:
      if (n && r.index <= n.base) updateNode(s, r.node, { base: r.index - 1, log: r.entries ?? [] });
      else if (n)
        updateNode(s, r.node, { log: n.log.slice(0, r.index - n.base - 1).concat(r.entries ?? []) });
      break;
    case Kind.LogCompact:
      if (n)
        updateNode(s, r.node, {
          log: r.index >= n.base ? n.log.slice(r.index - n.base) : [],
          base: r.index,
          baseTerm: r.term,
        });
      break;
    case Kind.Note:
      updateNode(s, r.node, { note: r.name, noteData: r.data });
      break;
    case Kind.Print:
      updateNode(s, r.node, { printed: r.data });
      break;
    case Kind.Arm:
      // With a peer, it is a rule for a link.
      if (r.peer < 0) updateNode(s, r.node, { crashPoint: r.name });
      break;
    case Kind.Cut:
    case Kind.Heal:
      s.cut[r.node * s.nodes.length + r.peer] = r.kind === Kind.Cut ? 1 : 0;
      break;
    case Kind.Send:
      s.flights.set(r.id, {
        id: r.id,
        from: r.node,
        to: r.peer,
        kind: msgKind(r),
        method: r.name,
        body: r.data,
        sent: r.t,
        record: s.at - 1,
        copies: 1,
      });
      break;
    case Kind.Dup: {
      const f = s.flights.get(r.id);
      if (f) s.flights.set(r.id, { ...f, copies: f.copies + 1 });
      break;
    }
    case Kind.Receive:
    case Kind.Drop: {
      const f = s.flights.get(r.id);
      if (f && r.kind === Kind.Receive) applyReply(s, f);
      if (f && f.copies > 1) s.flights.set(r.id, { ...f, copies: f.copies - 1 });
      else s.flights.delete(r.id);
      break;
    }
    case Kind.Invoke:
      for (const [id, o] of s.operations) if (o.client === r.peer && o.result) s.operations.delete(id);
      s.operations.set(r.id, {
        id: r.id,
        client: r.peer,
        name: r.name,
        argument: r.data,
        result: null,
        invoked: r.t,
        returned: Infinity,
      });
      break;
    case Kind.Return: {
      const o = s.operations.get(r.id);
      if (o) s.operations.set(r.id, { ...o, result: r.data, returned: r.t });
      break;
    }
    case Kind.Violation:
      s.violations++;
      break;
  }
}

const utf8 = new TextDecoder();

/** Returns the sizes of the member lists in a command such as "members 3+5". */
function parseMemberSizes(command: Uint8Array): number[] | undefined {
  const match = /^members (\d(?:\+\d)?)$/.exec(utf8.decode(command));
  return match?.[1]?.split('+').map(Number);
}

/** When the copies of a message arrive or are lost. */
interface Delivery {
  t: number;
  lost: boolean;
}

/**
 * The records of one run and the state at every moment of it. A live cluster
 * appends to it; `version` counts the changes, for those who watch.
 */
export class Model {
  readonly servers: number;
  readonly clients: number;
  version = 0;
  /** Counts the changes to what had happened before: it went another way, or is forgotten. */
  rewriteCount = 0;
  records: TraceRecord[] = [];
  marks: Mark[] = [];
  /** For the record of each election, the record with which that leader stopped leading. */
  readonly leadershipEnds = new Map<number, number>();
  /** The clients' operations, in the order of their invocation. */
  history: PastOperation[] = [];
  /** The requests, by ID, that are calls of Start: only those can be refused. */
  readonly startCallIds = new Set<number>();
  /** The moment up to which the run is known; later than the last record. */
  end = 0;
  /** Number of the first record that is still kept. */
  first = 0;
  /** What a student's servers sent, saved and were asked for, decoded. */
  readonly run: DecodedRun | undefined;
  /** A test's run of a student's servers. */
  readonly graded: boolean;
  /** The number in the first server's name: 0, like a program's `me`, or 1 in a script without `fromZero`. */
  firstServer: number;
  /** The records have the roles, votes and logs of a student's servers, as those of the core do. */
  hasInferredState = false;
  /** Why a graded run failed, in the reader's language. */
  failureMessage = '';
  /** When the test gave up. After a stall, the run goes on for a moment to look for a deadlock. */
  failedAt: number | undefined;
  /**
   * Whether the usual explanation of such an event (Messages.why) is true at time t. A student's
   * server may do anything, and in a live cluster rules can be switched off.
   */
  explanationApplies: (kind: MarkKind, t: number) => boolean = (kind) => !this.graded || kind === 'crash';
  /** Returns the card that the stage draws next to a node at time t. Only lessons have cards. */
  card: (node: number, state: ClusterState, t: number) => CardLine[] = () => [];
  /** The text of the test's lines, by file:line. */
  lines: Readonly<Record<string, string>> = {};
  /** The servers are in groups of this size, with a Raft each; 0: one group. */
  groupSize = 0;
  /** How many servers, from the first one on, are members at the start. */
  initialMembers: number;
  /** The operations, by ID, that show together how a property broke; set before the records come. */
  readonly violatingOperations: ReadonlyMap<number, ClientOperation>;

  private keyframes: ClusterState[] = [];
  private head: ClusterState;
  private cursor: ClusterState;
  private deliveries = new Map<number, Delivery[]>();
  private expectedArrivals = new Map<number, number>();
  private highestCommit = 0;
  /** The changes of the members that were applied. A snapshot hides their entries. */
  private memberChanges: { at: number; index: number; sizes: number[] }[] = [];

  constructor(
    servers: number,
    clients: number,
    run?: DecodedRun,
    graded = run !== undefined,
    violatingOperations: readonly ClientOperation[] = [],
  ) {
    this.run = run;
    this.violatingOperations = new Map(violatingOperations.map((o) => [o.id, o]));
    this.graded = graded;
    this.firstServer = graded ? 0 : 1;
    this.servers = servers;
    this.initialMembers = servers;
    this.clients = clients;
    this.head = newState(servers + clients);
    this.cursor = copyState(this.head);
    this.keyframes.push(copyState(this.head));
  }

  /** The whole run of a trace. */
  static fromTrace(
    header: TraceHeader,
    records: readonly TraceRecord[],
    run: DecodedRun | undefined,
    graded: boolean,
    violatingOperations?: readonly ClientOperation[],
  ): Model {
    const model = new Model(header.servers, header.clients ?? 0, run, graded, violatingOperations);
    model.lines = header.lines ?? {};
    // A trace comes from anybody.
    const size = header.groupSize ?? 0;
    if (Number.isInteger(size) && size > 0 && header.servers % size === 0) model.groupSize = size;
    model.append(records);
    return model;
  }

  get nodes(): number {
    return this.servers + this.clients;
  }

  /** How many records there are, with those that are forgotten. */
  get count(): number {
    return this.first + this.records.length;
  }

  record(at: number): TraceRecord | undefined {
    return this.records[at - this.first];
  }

  append(records: readonly TraceRecord[], end = 0): void {
    for (const r of records) {
      this.addMarksFor(r);
      this.trackDelivery(r);
      this.trackOperation(r);
      this.trackMembers(r);
      const wasLeader = this.head.nodes[r.node]?.role === Role.Leader;
      this.records.push(r);
      applyRecord(this.head, r);
      if (wasLeader && this.head.nodes[r.node]!.role !== Role.Leader) {
        const election = this.marks.findLast((k) => k.kind === 'elected' && k.node === r.node);
        if (election) this.leadershipEnds.set(election.at, this.count - 1);
      }
      if (this.head.at % KEYFRAME_INTERVAL === 0) this.keyframes.push(copyState(this.head));
    }
    this.end = Math.max(this.end, end, this.head.t);
    if (this.records.length > MAX_RECORDS) this.discardOldRecords();
    this.version++;
  }

  /** Tells when messages that are under way now will arrive: [id, t, id, t, ...]. */
  setExpectedArrivals(pairs: ArrayLike<number>): void {
    this.expectedArrivals.clear();
    for (let i = 0; i + 1 < pairs.length; i += 2) {
      const id = pairs[i]!;
      if (!this.expectedArrivals.has(id)) this.expectedArrivals.set(id, pairs[i + 1]!);
    }
  }

  /** Forgets everything. */
  clear(): void {
    this.first = 0;
    this.records = [];
    this.marks = [];
    this.leadershipEnds.clear();
    this.history = [];
    this.memberChanges = [];
    this.head = newState(this.nodes);
    this.cursor = copyState(this.head);
    this.keyframes = [copyState(this.head)];
    this.deliveries.clear();
    this.expectedArrivals.clear();
    this.highestCommit = 0;
    this.end = 0;
    this.rewriteCount++;
    this.version++;
  }

  /** Removes every record after time t: the history forks there. */
  truncateAfter(t: number): void {
    const keep = this.countAt(t);
    this.truncate(keep, t);
  }

  /** Removes every record from number `keep` on. */
  truncate(keep: number, end: number): void {
    const state = this.stateAfter(keep);
    this.records.length = keep - this.first;
    this.keyframes = this.keyframes.filter((f) => f.at <= keep);
    this.marks = this.marks.filter((m) => m.at < keep);
    this.memberChanges = this.memberChanges.filter((c) => c.at < keep);
    for (const [from, to] of this.leadershipEnds) if (to >= keep) this.leadershipEnds.delete(from);
    this.history = this.history.filter((o) => o.from < keep);
    for (const o of this.history)
      if (o.to >= keep) Object.assign(o, { to: Infinity, result: null, returned: Infinity });
    this.head = state;
    this.cursor = copyState(state);
    this.deliveries.clear();
    for (const r of this.records) this.trackDelivery(r);
    this.expectedArrivals.clear();
    this.highestCommit = Math.max(0, ...state.nodes.map((n) => n.commit));
    this.end = end;
    this.rewriteCount++;
    this.version++;
  }

  /** How many records happened up to and including time t. */
  countAt(t: number): number {
    let lo = 0;
    let hi = this.records.length;
    while (lo < hi) {
      const mid = (lo + hi) >> 1;
      if (this.records[mid]!.t <= t) lo = mid + 1;
      else hi = mid;
    }
    return this.first + lo;
  }

  /** The last record of a server at a moment, or of anybody if the server is -1; -1: none. */
  findRecordAt(time: number, server: number): number {
    for (let at = this.count - 1; at >= this.first; at--) {
      const r = this.record(at)!;
      if (r.t < time) break;
      if (r.t === time && (server < 0 || r.node === server)) return at;
    }
    return -1;
  }

  /** The state after the first n records. */
  stateAfter(n: number): ClusterState {
    const want = Math.max(this.first, Math.min(n, this.count));
    if (this.cursor.at > want || want - this.cursor.at > KEYFRAME_INTERVAL) {
      const frame = this.findKeyframe(want);
      if (this.cursor.at > want || frame.at > this.cursor.at) this.cursor = copyState(frame);
    }
    while (this.cursor.at < want) applyRecord(this.cursor, this.record(this.cursor.at)!);
    return copyState(this.cursor);
  }

  private findKeyframe(n: number): ClusterState {
    let lo = 0;
    let hi = this.keyframes.length - 1;
    while (lo < hi) {
      const mid = (lo + hi + 1) >> 1;
      if (this.keyframes[mid]!.at <= n) lo = mid;
      else hi = mid - 1;
    }
    return this.keyframes[lo]!;
  }

  /**
   * When the copy of message `id` that is next to come after time t arrives or
   * is lost. Unknown (in a live cluster's future): null.
   */
  nextDelivery(id: number, t: number): Delivery | null {
    const deliveries = this.deliveries.get(id);
    if (deliveries) for (const f of deliveries) if (f.t > t) return f;
    const e = this.expectedArrivals.get(id);
    return e !== undefined && e > t ? { t: e, lost: false } : null;
  }

  /** The mark of record number `at`, if it has one. */
  markAt(at: number): Mark | undefined {
    let lo = 0;
    let hi = this.marks.length;
    while (lo < hi) {
      const mid = (lo + hi) >> 1;
      if (this.marks[mid]!.at < at) lo = mid + 1;
      else hi = mid;
    }
    return this.marks[lo]?.at === at ? this.marks[lo] : undefined;
  }

  /** The mark of one of these kinds next before or after record `at`. */
  nextMark(at: number, step: 1 | -1, kinds: ReadonlySet<MarkKind>): Mark | undefined {
    if (step > 0) return this.marks.find((m) => m.at > at && kinds.has(m.kind));
    return this.marks.findLast((m) => m.at < at && kinds.has(m.kind));
  }

  /**
   * Returns the sizes of the member lists that a server uses: two during joint consensus, and none
   * before it has joined. The last change in its log counts, committed or not.
   */
  members(node: number, { log, base }: NodeState): number[] {
    if (this.graded) return [this.servers];

    const entry = log.findLast((e) => parseMemberSizes(e.data));
    if (entry) return parseMemberSizes(entry.data)!;

    const compacted = this.memberChanges.findLast((c) => c.index <= base);
    return compacted?.sizes ?? (node < this.initialMembers ? [this.initialMembers] : []);
  }

  private trackMembers(r: TraceRecord): void {
    if (this.graded || r.kind !== Kind.Apply) return;
    const sizes = parseMemberSizes(r.data);
    if (sizes && r.index > (this.memberChanges.at(-1)?.index ?? 0))
      this.memberChanges.push({ at: this.count, index: r.index, sizes });
  }

  private addMark(kind: MarkKind, r: TraceRecord): void {
    this.marks.push({ at: this.count, t: r.t, kind, node: r.node });
  }

  private addMarksFor(r: TraceRecord): void {
    if (this.run?.configurationAt(this.count)) this.addMark('configuration', r);
    switch (r.kind) {
      case Kind.Observe: {
        const status = r.status!;
        const before = this.head.nodes[r.node];
        if (!before) break;
        const roleOrTermChanged =
          !before.observed || before.role !== status.role || before.term !== status.term;
        if (roleOrTermChanged && status.role === Role.Leader) this.addMark('elected', r);
        else if (roleOrTermChanged && status.role === Role.Candidate) this.addMark('campaign', r);
        else if (
          (before.full || !this.hasInferredState) &&
          status.full &&
          status.vote >= 0 &&
          status.vote < this.servers &&
          status.vote !== r.node &&
          (before.vote !== status.vote || before.term < status.term)
        ) {
          this.addMark('vote', r);
        }
        if (status.full && status.commit > this.highestCommit) {
          this.highestCommit = status.commit;
          this.addMark('committed', r);
        }
        break;
      }
      case Kind.Violation:
        this.addMark('broken', r);
        break;
      case Kind.Crash:
        this.addMark('crash', r);
        break;
      case Kind.Boot:
        if (r.id > 1) this.addMark('restart', r);
        break;
      case Kind.Cut:
      case Kind.Heal:
      case Kind.Link:
        this.addMark('network', r);
        break;
      // What a client is asked to do is its operation, which is told by itself.
      case Kind.Request:
        // New settings are told once, as a phase, and not for each server.
        if (r.node < this.servers && r.name !== 'tune') this.addMark('request', r);
        break;
      case Kind.Invoke:
        this.addMark(this.violatingOperations.has(r.id) ? 'witness' : 'client', r);
        break;
      case Kind.Return:
        this.addMark((this.violatingOperations.get(r.id)?.return ?? -1) >= 0 ? 'witness' : 'client', r);
        break;
      case Kind.Busy:
      case Kind.Fault:
        this.addMark('fault', r);
        break;
      case Kind.Phase:
        this.addMark('phase', r);
        break;
      // A lesson's toy servers note each step that they take.
      case Kind.Print:
      case Kind.Note:
        if (this.run && !this.hasInferredState) this.addMark('note', r);
        break;
    }
  }

  private trackOperation(r: TraceRecord): void {
    if (r.kind === Kind.Request && r.name === 'start') this.startCallIds.add(r.id);
    if (r.kind === Kind.Invoke) {
      this.history.push({
        id: r.id,
        client: r.peer,
        name: r.name,
        argument: r.data,
        result: null,
        invoked: r.t,
        returned: Infinity,
        from: this.count,
        to: Infinity,
      });
    } else if (r.kind === Kind.Return) {
      const o = this.history.findLast((p) => p.id === r.id);
      if (o) Object.assign(o, { result: r.data, returned: r.t, to: this.count });
    }
  }

  private trackDelivery(r: TraceRecord): void {
    if (r.kind !== Kind.Receive && r.kind !== Kind.Drop) return;
    const delivery = { t: r.t, lost: r.kind === Kind.Drop };
    const deliveries = this.deliveries.get(r.id);
    if (deliveries) deliveries.push(delivery);
    else this.deliveries.set(r.id, [delivery]);
  }

  /** Forgets the older half of the records; the state before stays right. */
  private discardOldRecords(): void {
    const frame = this.keyframes[this.keyframes.length >> 1]!;
    this.records = this.records.slice(frame.at - this.first);
    this.first = frame.at;
    this.keyframes = this.keyframes.filter((f) => f.at >= frame.at);
    this.marks = this.marks.filter((m) => m.at >= frame.at);
    this.history = this.history.filter((o) => o.to >= frame.at);
    this.deliveries.clear();
    for (const r of this.records) this.trackDelivery(r);
    if (this.cursor.at < this.first) this.cursor = copyState(frame);
    this.rewriteCount++;
  }

  /** The first moment that can be shown. */
  get start(): number {
    return this.first === 0 ? 0 : (this.records[0]?.t ?? 0);
  }
}
