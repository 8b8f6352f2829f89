// This file reconstructs the state of a cluster at any point of a run from the records of its trace. All views of the
// player read from the resulting Model.
//
// Records are applied in order to a ClusterState. Every KEYFRAME_INTERVAL records, the model keeps a copy of the
// state, called a keyframe. Seeking replays only the records since the previous keyframe, so it is fast even in a long
// trace. The nodes, messages and operations in a state are immutable: an update replaces the object. Copies of the
// state can therefore share them, and Svelte redraws only the objects that changed.
//
// Times are in virtual nanoseconds. Records are numbered from 0. So are nodes: first the servers, then the clients.

import type { LogChange, Text } from '../base/go.d.ts';
import { countBefore } from './binarySearch.ts';
import type { ClientOperation, DecodedRun } from './decodedRun.ts';
import { decodeRaftMessage } from './raftMessage.ts';
import { Kind, type LogEntry, msgKind, Role, type TraceHeader, type TraceRecord } from './trace.ts';

/** The state of one server or client. */
export type NodeState = Readonly<{
  up: boolean;
  /** The number of times that the node booted so far. */
  incarnation: number;
  /** The kind of fault that stopped the node, such as 'memory', or 'loop' for a busy loop. Empty if none. */
  fault: string;
  /** Whether the node's term and role are known. An Observe record sets this flag, and a boot clears it. */
  observed: boolean;
  term: number;
  role: number;
  /** Whether the last Observe record also reported the vote, the leader, the commit index and the timer. */
  full: boolean;
  /** The ID of the candidate that the server voted for in the current term, or -1. */
  vote: number;
  /** The ID of the leader as far as the server knows, or -1. */
  lead: number;
  commit: number;
  applied: number;
  /** The time at which the timer fires, in ns, or Infinity if no timer is running. */
  deadline: number;
  /** The time at which the timer was started, in ns. */
  armedAt: number;
  /** The entries after the snapshot. log[0] has the index base + 1. */
  log: readonly LogEntry[];
  /** The last index that the snapshot covers, or 0 if there is no snapshot. */
  base: number;
  baseTerm: number;
  /** Whether the grader read the log from the memory of a student's server, so that an empty log is really empty. */
  logRead: boolean;
  /** The name of the node's latest Note record, such as 'primary'. noteData is that record's payload. */
  note: string;
  noteData: Uint8Array;
  /** The node's most recent output. */
  printed: Uint8Array;
  /** Describes a scheduled crash, for example one just before the server's next disk write. Empty if none. */
  crashPoint: string;
  /** Whether the test keeps the server from running. A frozen server is still `up`. */
  frozen: boolean;
}>;

/** A message that was sent, but is not yet delivered or lost. */
export type InFlightMessage = Readonly<{
  id: number;
  from: number;
  to: number;
  /** One of the MsgKind values. */
  kind: number;
  method: string;
  body: Uint8Array;
  /** The time of sending, in ns. */
  sent: number;
  /** The number of the message's Send record. */
  record: number;
  /** The number of copies still in flight. It exceeds 1 if the network duplicated the message. */
  copies: number;
}>;

/** A client's operation, such as a Put. Until it returns, `result` is null and the time `returned` is Infinity. */
export interface Operation {
  id: number;
  client: number;
  name: string;
  argument: Uint8Array;
  result: Uint8Array | null;
  invoked: number;
  returned: number;
}

/** A client operation, together with the numbers of the records at which it starts and returns. */
export interface PastOperation extends Operation {
  /** The number of the operation's Invoke record. */
  from: number;
  /** The number of the operation's Return record, or Infinity if there is none. */
  to: number;
}

/** The state of all nodes and the network. `cut`, `match` and `granted` are n × n matrices for n nodes. */
export interface ClusterState {
  /** The number of records applied so far. */
  at: number;
  /** The time of the last applied record, in ns. */
  t: number;
  nodes: NodeState[];
  /** cut[from * n + to] is 1 if the link is cut in that direction, and 0 otherwise. */
  cut: Uint8Array;
  /** match[leader * n + peer] is the leader's matchIndex for the peer, derived from the replies it received. */
  match: Uint32Array;
  /** granted[candidate * n + voter] is the last term in which the candidate received the voter's vote. */
  granted: Uint32Array;
  /** The messages in flight, keyed by ID. */
  flights: Map<number, InFlightMessage>;
  /** The pending operations and each client's latest operation, keyed by ID. */
  operations: Map<number, Operation>;
  /** The number of Violation records so far. */
  violations: number;
  /** The longest election timeout that any server has picked since the range of timeouts last changed, in ns. */
  longestTimeout: number;
}

/**
 * A line of the info card that a lesson shows next to a node. If `bar` is set, a progress bar appears below the value,
 * filled to that fraction (0 to 1).
 */
export interface CardLine {
  label: string;
  value: string;
  bar?: number;
}

/**
 * The kinds of notable events. The less obvious ones are:
 * - broken: a property is violated.
 * - cause: the step that explains a failure, such as a broken rule of Raft.
 * - elected: a server becomes leader of a term. A student's server may do so without winning an election.
 * - steppedDown: a leader becomes a follower without a crash.
 * - replaced: a server overwrites entries of its log.
 * - request: a server receives a request, such as a call of Start.
 * - client: a client's operation starts or returns.
 * - witness: like client, for an operation in the smallest history that demonstrates the violation.
 * - phase: the scenario reaches a named point, or changes a setting.
 * - configuration: the shard controller sends a new configuration.
 * - difference: the run starts to differ from the run before the learner's last edit.
 */
export type MarkKind =
  | 'elected'
  | 'steppedDown'
  | 'replaced'
  | 'committed'
  | 'broken'
  | 'cause'
  | 'crash'
  | 'restart'
  | 'freeze'
  | 'thaw'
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

/** A notable event, such as an election. Marks appear on the timeline, and the user can jump to them. */
export interface Mark {
  /** The number of the event's record. */
  at: number;
  t: number;
  kind: MarkKind;
  node: number;
  /** Whether this is the first event that differs from the run before the learner's last edit. */
  differs?: boolean;
  /** The term of a candidacy or a vote that is known only from a message. */
  term?: number;
  /** The grader's sentence, if this event is a mistake that the report of the failure shows. */
  cause?: Text;
}

const KEYFRAME_INTERVAL = 512;
/** A model with more records than this discards the older half, so that a cluster can run indefinitely. */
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
    logRead: false,
    note: '',
    noteData: NO_BYTES,
    printed: NO_BYTES,
    crashPoint: '',
    frozen: false,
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
    longestTimeout: 0,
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

/** Returns the IDs of the running servers that consider themselves leader, highest term first. */
export function leadersOf({ nodes }: ClusterState, servers: number): number[] {
  const all = nodes.slice(0, servers).flatMap((n, i) => (n.up && n.role === Role.Leader ? [i] : []));
  return all.sort((a, b) => nodes[b]!.term - nodes[a]!.term);
}

/** Lessons switch the election timer off by setting a timeout of at least an hour. */
const DISABLED_TIMEOUT_NS = 3.6e12;

/** Reports whether a server's election timer is running. A leader's timer only schedules its heartbeats. */
export const hasElectionTimer = (n: NodeState): boolean =>
  n.up && n.role !== Role.Leader && n.deadline - n.armedAt < DISABLED_TIMEOUT_NS;

const electionTimeoutOf = (n: NodeState): number => (hasElectionTimer(n) ? n.deadline - n.armedAt : 0);

/**
 * Returns the time that a full ring stands for, in ns. All servers share this scale, so the server with the shortest
 * ring times out first. The scale includes past timeouts, because it would otherwise change with every heartbeat.
 */
export const fullRingOf = (s: ClusterState): number =>
  Math.max(1, s.longestTimeout, ...s.nodes.map(electionTimeoutOf));

/** Starts the timer of a record's server. */
function startTimer(s: ClusterState, r: TraceRecord, deadline: number): void {
  updateNode(s, r.node, { deadline, armedAt: r.t });
  s.longestTimeout = Math.max(s.longestTimeout, electionTimeoutOf(s.nodes[r.node]!));
}

/** Returns the time until a server's election timer fires, as a fraction of `fullRing` (see fullRingOf). */
export function timerLeft(n: NodeState, t: number, fullRing: number): number {
  if (!hasElectionTimer(n)) return 0;
  const left = Math.max(0, Math.min(1, (n.deadline - t) / fullRing));
  // Round the result, so that the timer isn't redrawn in every frame.
  return Math.round(left * 200) / 200;
}

/** Replaces a node's state with an updated copy. If no field changes, the old object stays. */
function updateNode(s: ClusterState, node: number, to: Partial<NodeState>): void {
  const n = s.nodes[node];
  if (n && (Object.keys(to) as (keyof NodeState)[]).some((k) => n[k] !== to[k]))
    s.nodes[node] = { ...n, ...to };
}

/**
 * Updates the matrix s.granted or s.match when a successful reply arrives. This works only for the built-in Raft,
 * whose message format is known.
 */
function applyReply(s: ClusterState, f: InFlightMessage): void {
  if (f.method !== 'AppendEntriesReply' && f.method !== 'RequestVoteReply') return;
  const body = decodeRaftMessage(f.method, f.body);
  if (!body || body.reject || body.term !== s.nodes[f.to]!.term) return;

  const i = f.to * s.nodes.length + f.from;
  if (f.method === 'RequestVoteReply') s.granted[i] = body.term;
  else s.match[i] = Math.max(s.match[i]!, body.index);
}

/** Returns the message that a Send record puts in flight. `at` is the record's number. */
export const sentMessage = (r: TraceRecord, at: number): InFlightMessage => ({
  id: r.id,
  from: r.node,
  to: r.peer,
  kind: msgKind(r),
  method: r.name,
  body: r.data,
  sent: r.t,
  record: at,
  copies: 1,
});

/** Returns the operation that an Invoke record begins. */
const invokedOperation = (r: TraceRecord): Operation => ({
  id: r.id,
  client: r.peer,
  name: r.name,
  argument: r.data,
  result: null,
  invoked: r.t,
  returned: Infinity,
});

/** Applies the next record to the state. */
export function applyRecord(s: ClusterState, r: TraceRecord): void {
  s.at++;
  s.t = r.t;

  const n = s.nodes[r.node];
  switch (r.kind) {
    case Kind.Boot:
      // The log starts out empty. The records that follow the boot restore the entries found on disk.
      updateNode(s, r.node, { ...newNode(), up: true, incarnation: r.id });
      break;
    case Kind.Crash:
    case Kind.Fault:
      updateNode(s, r.node, {
        up: false,
        role: Role.Unknown,
        deadline: Infinity,
        crashPoint: '',
        frozen: false,
        fault: r.kind === Kind.Fault ? r.name : '',
      });
      break;
    case Kind.Freeze:
    case Kind.Thaw:
      updateNode(s, r.node, { frozen: r.kind === Kind.Freeze });
      break;
    case Kind.Busy:
      updateNode(s, r.node, { fault: 'loop' });
      break;
    case Kind.Tick:
      // Normally a tick means that the displayed timer expired. A student's server has many other timers, so its ticks
      // have r.flag set and are ignored here.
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
        if (full && deadline !== n.deadline) startTimer(s, r, deadline);
      }
      break;
    case Kind.Phase:
      // After the user shortens the timeouts, the old scale would leave all rings almost empty.
      if (r.name.startsWith('set electionMs ')) s.longestTimeout = 0;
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
      // An Arm record without a peer schedules a crash. With a peer, it only delays a link, so it is ignored here.
      if (r.peer < 0) updateNode(s, r.node, { crashPoint: r.name });
      break;
    case Kind.Cut:
    case Kind.Heal:
      s.cut[r.node * s.nodes.length + r.peer] = r.kind === Kind.Cut ? 1 : 0;
      break;
    case Kind.Send:
      s.flights.set(r.id, sentMessage(r, s.at - 1));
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
      s.operations.set(r.id, invokedOperation(r));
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

const encoder = new TextEncoder();

/** Updates the log of a student's server. Such a server doesn't report its log in the trace. */
function applyLogChange(
  s: ClusterState,
  { server, unknown, base, from, entries = [], commit }: LogChange,
): void {
  const n = s.nodes[server];
  if (!n) return;
  const kept = from > base + 1 ? n.log.slice(base - n.base, from - n.base - 1) : [];
  const added = entries.map(({ term, command }) => ({ term, data: encoder.encode(command) }));
  updateNode(s, server, { log: kept.concat(added), base, commit, logRead: !unknown });
}

/**
 * Returns the index up to which a server treats its log as committed. Raft doesn't persist the commit index, so a
 * crashed server has none. If we can't read a student's commitIndex, the applied entries still tell.
 */
export const shownCommit = (n: NodeState): number => (n.up ? n.commit || (n.logRead ? n.applied : 0) : 0);

/** Returns the entries of a server's log that a LogWrite record overwrites, and the index of the first of them. */
export function overwrittenEntries(n: NodeState, write: TraceRecord): { index: number; entries: LogEntry[] } {
  const old = write.index > n.base ? n.log.slice(write.index - n.base - 1) : [];
  const firstChange = old.findIndex((entry, i) => entry.term !== write.entries?.[i]?.term);
  return { index: write.index + firstChange, entries: firstChange < 0 ? [] : old.slice(firstChange) };
}

const utf8 = new TextDecoder();

/**
 * Parses a membership change, and returns the sizes of its member lists. For example, "members 3+5" is the joint
 * consensus of 3 and 5 servers, and gives [3, 5]. Other commands give undefined.
 */
export function parseMemberSizes(command: Uint8Array): number[] | undefined {
  const match = /^members (\d(?:\+\d)?)$/.exec(utf8.decode(command));
  return match?.[1]?.split('+').map(Number);
}

/** The time at which one copy of a message arrives or is lost. */
interface Delivery {
  t: number;
  lost: boolean;
}

/**
 * The records of one run, with access to the cluster's state after any of them. A running cluster keeps appending
 * records.
 */
export class Model {
  readonly servers: number;
  readonly clients: number;
  /** Increases whenever the records change. A model is not reactive, so views use this to detect changes. */
  version = 0;
  /** Increases whenever existing records are removed, because the run was rewound or grew too long. */
  rewriteCount = 0;
  records: TraceRecord[] = [];
  marks: Mark[] = [];
  /** Maps the record number of an election to the number of the record at which that leadership ended. */
  readonly leadershipEnds = new Map<number, number>();
  /** The clients' operations, in the order of their invocation. */
  history: PastOperation[] = [];
  /** The IDs of the requests that are calls of Start. A server can refuse only these requests. */
  readonly startCallIds = new Set<number>();
  /** The time up to which the run was simulated, in ns. It may be later than the last record. */
  end = 0;
  /** The number of the oldest record that is still stored. It is 0 until old records are discarded. */
  first = 0;
  /** The decoded messages, saved states and commands of a student's servers, if available. */
  readonly run: DecodedRun | undefined;
  /** Whether the servers run a student's code rather than one of raftlab's built-in implementations. */
  readonly graded: boolean;
  /**
   * 0 if the first server is named S0, and 1 if it is named S1. Servers normally count from S0, like `rf.me`.
   * A script without the line `fromZero` counts from S1.
   */
  firstServer: number;
  /**
   * Whether the records include roles, votes and logs that were inferred from the variables of a student's servers.
   * This is the case in the live cluster of the coding pages.
   */
  hasInferredState = false;
  /** The grader's failure message in the user's language, or '' if there is none. */
  failureMessage = '';
  /** The time at which the test failed, in ns, if the page has the grader's report. */
  failedAt: number | undefined;
  /** The time of the earliest mistake that the report shows, in ns, or Infinity if none is known. */
  causedAt = Infinity;
  /** The ID of the client operation whose timeout failed the test. */
  stuckOperation: number | undefined;
  /**
   * Reports whether the caption of an event at time t may include the standard explanation, such as "A majority voted
   * for it" (PlayerMessages.why). The explanation can be wrong if the servers run a student's code, or if the
   * playground has switched off a rule of Raft.
   */
  explanationApplies: (kind: MarkKind, t: number) => boolean = (kind) => !this.graded || kind === 'crash';
  /** Returns the lines of the info card next to a node at time t. Only lessons show cards. */
  card: (node: number, state: ClusterState, t: number) => CardLine[] = () => [];
  /** The source text of the test's lines, keyed by "file:line". */
  lines: Readonly<Record<string, string>> = {};
  /** The number of servers in each Raft group, or 0 if all servers form one group. */
  groupSize = 0;
  /** The number of servers that are members of the cluster at the start. They are the servers with the lowest IDs. */
  initialMembers: number;
  /**
   * The smallest set of client operations that demonstrates the violation, keyed by ID. The set must be known before
   * any records are appended, because the records of these operations get a special kind of mark ('witness').
   */
  readonly violatingOperations: ReadonlyMap<number, ClientOperation>;

  private keyframes: ClusterState[] = [];
  /** The state after the last record. */
  private head: ClusterState;
  /**
   * The most recent result of stateAfter. During playback, the next call continues from this state, which is faster
   * than starting at a keyframe.
   */
  private cursor: ClusterState;
  /** The recorded arrivals and losses, keyed by message ID. */
  private deliveries = new Map<number, Delivery[]>();
  /** The scheduled arrival times of the messages that are in flight after the last record, keyed by ID. */
  private expectedArrivals = new Map<number, number>();
  private highestCommit = 0;
  private reportsLogs = false;
  /**
   * The membership changes applied so far. The method `members` looks here for a change whose log entry was replaced
   * by a snapshot.
   */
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

  /** Returns the model of exactly these records. Pages use openRun, which also ends a run at its failure. */
  static fromTrace(
    header: TraceHeader,
    records: readonly TraceRecord[],
    run: DecodedRun | undefined,
    graded: boolean,
    violatingOperations?: readonly ClientOperation[],
  ): Model {
    const model = new Model(header.servers, header.clients ?? 0, run, graded, violatingOperations);
    model.lines = header.lines ?? {};

    // A trace is untrusted input, so an invalid group size is ignored.
    const size = header.groupSize ?? 0;
    if (Number.isInteger(size) && size > 0 && header.servers % size === 0) model.groupSize = size;

    model.append(records);
    return model;
  }

  get nodes(): number {
    return this.servers + this.clients;
  }

  /** Whether the servers' logs are known, or may become known as the run continues. */
  get hasLogs(): boolean {
    return !this.graded || this.hasInferredState || this.reportsLogs || Boolean(this.run?.logChanges.size);
  }

  private advance(state: ClusterState, r: TraceRecord): void {
    const changes = this.run?.logChanges.get(state.at);
    const statusChanges = this.run?.statusChanges.get(state.at);
    const deadline = this.run?.deadlines.get(state.at);
    applyRecord(state, r);
    if (changes) for (const change of changes) applyLogChange(state, change);
    if (statusChanges) for (const { server, to } of statusChanges) updateNode(state, server, to);
    if (deadline !== undefined) startTimer(state, r, deadline);
  }

  /** The total number of records, including discarded ones. */
  get count(): number {
    return this.first + this.records.length;
  }

  record(at: number): TraceRecord | undefined {
    return this.records[at - this.first];
  }

  /** Appends records. `end` is the time that the simulation reached, if that is later than the last record. */
  append(records: readonly TraceRecord[], end = 0): void {
    for (const r of records) {
      this.addMarksFor(r);
      this.trackDelivery(r);
      this.trackOperation(r);
      this.trackMembers(r);

      const wasLeader = this.head.nodes[r.node]?.role === Role.Leader;
      this.records.push(r);
      this.advance(this.head, r);
      if (r.kind === Kind.LogWrite) this.reportsLogs = true;
      if (wasLeader && this.head.nodes[r.node]!.role !== Role.Leader) {
        const election = this.marks.findLast((k) => k.kind === 'elected' && k.node === r.node);
        if (election && !this.leadershipEnds.has(election.at))
          this.leadershipEnds.set(election.at, this.count - 1);
      }

      if (this.head.at % KEYFRAME_INTERVAL === 0) this.keyframes.push(copyState(this.head));
    }

    this.end = Math.max(this.end, end, this.head.t);
    if (this.records.length > MAX_RECORDS) this.discardOldRecords();
    this.version++;
  }

  /** Sets the arrival times of the messages that are still in flight. `pairs` is [id, time, id, time, ...]. */
  setExpectedArrivals(pairs: ArrayLike<number>): void {
    this.expectedArrivals.clear();
    for (let i = 0; i + 1 < pairs.length; i += 2) {
      const id = pairs[i]!;
      if (!this.expectedArrivals.has(id)) this.expectedArrivals.set(id, pairs[i + 1]!);
    }
  }

  /** Removes all records. */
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

  /** Removes all but the first `keep` records, and sets the run's end time. */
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
    // A restart resets a server's commit index, so the servers' current indexes may all be too low.
    const lastCommit = this.marks.findLast((k) => k.kind === 'committed');
    const markedCommit = (lastCommit && this.record(lastCommit.at)!.status?.commit) ?? 0;
    this.highestCommit = Math.max(markedCommit, ...state.nodes.map((n) => n.commit));

    this.end = end;
    this.rewriteCount++;
    this.version++;
  }

  /** Returns the number of records up to and including time t. */
  countAt(t: number): number {
    return this.first + countBefore(this.records, (r) => r.t <= t);
  }

  /**
   * Returns the number of a server's last record at exactly the given time, or -1 if there is none. A `server` of -1
   * matches any node.
   */
  findRecordAt(time: number, server: number): number {
    for (let at = this.count - 1; at >= this.first; at--) {
      const r = this.record(at)!;
      if (r.t < time) break;
      if (r.t === time && (server < 0 || r.node === server)) return at;
    }
    return -1;
  }

  /** Returns the Respond record for the Request record number `at`, if the server responded at the same instant. */
  responseTo(at: number): TraceRecord | undefined {
    const { t, id } = this.record(at)!;
    for (let i = at + 1; this.record(i)?.t === t; i++) {
      const r = this.record(i)!;
      if (r.kind === Kind.Respond && r.id === id) return r;
    }
    return undefined;
  }

  /** Returns a copy of the state after the first n records. */
  stateAfter(n: number): ClusterState {
    const want = Math.max(this.first, Math.min(n, this.count));
    if (this.cursor.at > want || want - this.cursor.at > KEYFRAME_INTERVAL) {
      const frame = this.findKeyframe(want);
      if (this.cursor.at > want || frame.at > this.cursor.at) this.cursor = copyState(frame);
    }
    while (this.cursor.at < want) this.advance(this.cursor, this.record(this.cursor.at)!);
    return copyState(this.cursor);
  }

  /** Returns the latest keyframe that includes at most n records. */
  private findKeyframe(n: number): ClusterState {
    return this.keyframes[countBefore(this.keyframes, (frame) => frame.at <= n) - 1]!;
  }

  /** Returns the first arrival or loss of message `id` after time t, or null if none is known yet. */
  nextDelivery(id: number, t: number): Delivery | null {
    const deliveries = this.deliveries.get(id);
    if (deliveries) for (const f of deliveries) if (f.t > t) return f;
    const e = this.expectedArrivals.get(id);
    return e !== undefined && e > t ? { t: e, lost: false } : null;
  }

  /** Returns the mark of record number `at`, if it has one. */
  markAt(at: number): Mark | undefined {
    const mark = this.marks[countBefore(this.marks, (k) => k.at < at)];
    return mark?.at === at ? mark : undefined;
  }

  /** Returns the mark of record number `at`, for the caller to change. If there is none, it adds one. */
  ensureMark(at: number, kind: MarkKind): Mark {
    const { t, node } = this.record(at)!;
    let next = countBefore(this.marks, (k) => k.at <= at);
    if (this.marks[next - 1]?.at !== at) this.marks.splice(next++, 0, { at, t, kind, node });
    this.version++;
    // If a record has several marks, the caption shows the last one.
    return this.marks[next - 1]!;
  }

  /** Makes record number `at` a mistake that the report of the failure shows, with the given caption. */
  addCause(at: number, caption: Text): void {
    const mark = this.ensureMark(at, 'cause');
    mark.cause = caption;
    this.causedAt = Math.min(this.causedAt, mark.t);
  }

  /**
   * Returns the cluster's size according to one server. The result normally has one element. It has two during joint
   * consensus (the old and the new size), and is empty before the server joins. As in Raft, the last membership change
   * in the server's log counts, whether or not it is committed.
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

  /** Adds the marks for a new record. It must be called before the record is applied to `head`. */
  private addMarksFor(r: TraceRecord): void {
    if (this.run?.configurationAt(this.count)) this.addMark('configuration', r);
    switch (r.kind) {
      case Kind.Observe: {
        const status = r.status!;
        const before = this.head.nodes[r.node];
        if (!before) break;

        // The variables of a student's server show a change before GetState does, which reports only changes.
        const followsVariables = Boolean(this.run?.statusChanges.size);
        const roleOrTermChanged =
          followsVariables || !before.observed || before.role !== status.role || before.term !== status.term;
        // The first full status after a restart contains the vote that the server loaded from its disk.
        const votesAreKnown = before.full && status.full;
        const votedForPeer = status.vote >= 0 && status.vote < this.servers && status.vote !== r.node;
        const voteIsNew = before.vote !== status.vote || before.term < status.term;
        // The caption names the reason for stepping down, which we know only for the built-in Raft.
        const stepsDown = !this.graded && before.role === Role.Leader && status.role === Role.Follower;
        if (roleOrTermChanged && status.role === Role.Leader) this.addMark('elected', r);
        else if (roleOrTermChanged && status.role === Role.Candidate) this.addMark('campaign', r);
        else if (stepsDown) this.addMark('steppedDown', r);
        else if (votesAreKnown && votedForPeer && voteIsNew) this.addMark('vote', r);

        if (status.full && status.commit > this.highestCommit) {
          this.highestCommit = status.commit;
          // A leader steps down when it commits its own removal. The record has room for only one caption.
          if (!stepsDown) this.addMark('committed', r);
        }
        break;
      }
      case Kind.LogWrite: {
        const before = this.head.nodes[r.node];
        if (!this.graded && before && overwrittenEntries(before, r).entries.length > 0)
          this.addMark('replaced', r);
        break;
      }
      case Kind.Apply:
        // The trace of a student's Raft has no commit indexes, so the first application of an index stands for its
        // commit. The run of a service follows the clients' operations instead.
        if (!this.graded || this.hasInferredState || this.clients > 0) break;
        // The violation stays the last stop, even if the same step applies more entries.
        if (r.index > this.highestCommit && this.head.violations === 0) {
          this.highestCommit = r.index;
          this.addMark('committed', r);
        }
        break;
      case Kind.Violation:
        this.addMark('broken', r);
        break;
      case Kind.Crash:
        this.addMark('crash', r);
        break;
      case Kind.Freeze:
        this.addMark('freeze', r);
        break;
      case Kind.Thaw:
        this.addMark('thaw', r);
        break;
      case Kind.Boot:
        if (r.id > 1) this.addMark('restart', r);
        break;
      case Kind.Cut:
      case Kind.Heal:
      case Kind.Link:
        this.addMark('network', r);
        break;
      case Kind.Request:
        // Skip two kinds of requests that other records already mark. A request to a client is marked at its Invoke
        // record. A change of settings sends a 'tune' request to every server, and is marked once, at its Phase
        // record.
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
      // Mark output only in a test run of a student's code. The lessons' servers write a Note record at every step,
      // which would flood the timeline.
      case Kind.Print:
      case Kind.Note:
        if (this.run && !this.hasInferredState) this.addMark('note', r);
        break;
    }
  }

  private trackOperation(r: TraceRecord): void {
    if (r.kind === Kind.Request && r.name === 'start') this.startCallIds.add(r.id);

    if (r.kind === Kind.Invoke) {
      this.history.push({ ...invokedOperation(r), from: this.count, to: Infinity });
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

  /**
   * Discards the older half of the records. The remaining records start at a keyframe, so all later states can still
   * be reconstructed.
   */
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

  /** The earliest time that can be shown, in ns. */
  get start(): number {
    return this.first === 0 ? 0 : (this.records[0]?.t ?? 0);
  }
}
