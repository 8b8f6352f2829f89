// Computes the cards that a lesson can show next to the nodes in the cluster view, such as "voted for: S0". Section
// 3.4 of labs/lessons/FORMAT.md lists the kinds of cards. The cards are derived from records that the trace already
// contains, because adding records would change the hash that identifies a run.
import type { Lang } from '../base/lang.ts';
import { formatBytes, formatEntry, nodeName, translateResult } from '../player/describe.ts';
import { type PlayerMessages, playerMessages } from '../player/messages.ts';
import type { CardLine, ClusterState, Model, NodeState } from '../player/model.ts';
import { Kind, type TraceRecord } from '../player/trace.ts';
import { lessonMessages } from './messages.ts';
import type { NodeCardKind } from './schema.ts';
import { ServiceState } from './serviceState.ts';
import { type StageMessages, stageMessages } from './stageMessages.ts';

/** Returns the cluster's settings by name, at the virtual time t in ns. */
type Settings = (t: number) => ReadonlyMap<string, string[]>;

/** The state of a server that the cards need, but that the player's NodeState lacks. */
interface ServerDetails {
  service: ServiceState;
  /** The last snapshot that the server saved. It survives a restart. */
  snapshot: string;
  /** The last call to Start. `index` is 0 if the server refused the command. */
  start: { command: string; index: number } | null;
  /** The commands that the server applied since it last started. */
  applied: string[];
  /** The commands that the server accepted in Start. Like its clients, this list outlives a crash. */
  accepted: { command: string; index: number; answered: boolean }[];
}

/** Everything that a server has voted for in one term, including the votes that it has forgotten in a crash. */
interface VotingRecord {
  term: number;
  candidates: number[];
  /** Whether the server still knew its vote after a restart, or undefined if it has not restarted since it voted. */
  remembered?: boolean;
  /** Whether the server has restarted, and not yet reported its state. */
  isBooting?: boolean;
}

/** The card for applyCh shows this many of the most recent commands. */
const SHOWN_COMMANDS = 3;

const decode = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);
const newDetails = (snapshot = '', accepted: ServerDetails['accepted'] = []): ServerDetails => ({
  service: new ServiceState(),
  snapshot,
  start: null,
  applied: [],
  accepted,
});

/** Computes the cards for one run. */
export class NodeCards {
  private readonly model: Model;
  private readonly settings: Settings;
  private readonly m: ReturnType<typeof lessonMessages>['cards'];
  private readonly playerText: PlayerMessages;
  private readonly stageText: StageMessages;
  /** In GFS, the chunk that a client last asked for, and the server that the master named, or '' before its answer. */
  private chunk = { name: '', server: '' };
  private servers: ServerDetails[] = [];
  private votingRecords: VotingRecord[] = [];
  /** The number of trace records that were applied to the field `servers`. */
  private recordsRead = 0;
  /** The last seen value of Model.rewriteCount, which changes when records are replaced or discarded. */
  private rewriteCount = -1;

  constructor(model: Model, settings: Settings, lang: Lang) {
    this.model = model;
    this.settings = settings;
    this.m = lessonMessages(lang).cards;
    this.playerText = playerMessages(lang);
    this.stageText = stageMessages(lang);
  }

  /** Returns the lines of a node's card. `state` is the cluster's state at the virtual time t, in ns. */
  card(kinds: readonly NodeCardKind[], node: number, state: ClusterState, t: number): CardLine[] {
    if (node >= this.model.servers) return kinds.includes('lease') ? this.clientLockCard(node, state) : [];

    if (kinds.length === 0) return [];

    this.readTo(state.at);
    const server = state.nodes[node]!;
    const details = this.servers[node]!;
    if (!server.up) return kinds.includes('answers') ? this.answersCard(details) : [];

    const builders: Record<NodeCardKind, () => CardLine[]> = {
      start: () => this.startCard(details),
      vote: () => this.voteCard(server),
      votes: () => this.votesCard(this.votingRecords[node]!),
      session: () => this.sessionCard(details.service, t),
      lease: () => this.leaseCard(details.service, t),
      members: () => this.membersCard(node, server),
      answers: () => this.answersCard(details),
      chunk: () => this.chunkCard(node),
      nextIndex: () => [], // drawn on the logs
    };
    return kinds.flatMap((name) => builders[name]());
  }

  private startCard({ start, applied }: ServerDetails): CardLine[] {
    const commands = `${applied.length > SHOWN_COMMANDS ? '… ' : ''}${applied.slice(-SHOWN_COMMANDS).join(' ')}`;
    const channel = { label: 'applyCh', value: commands || this.m.empty };
    if (!start) return [channel];
    const value = start.index > 0 ? this.m.index(start.index) : this.m.refused;
    return [{ label: `Start(${start.command})`, value }, channel];
  }

  /** Returns the last command that the server both accepted and applied. Its service then answers the client. */
  private answersCard({ accepted }: ServerDetails): CardLine[] {
    const last = accepted.findLast((a) => a.answered);
    return last ? [{ label: this.stageText.toldClient, value: this.stageText.ok(last.command) }] : [];
  }

  private chunkCard(node: number): CardLine[] {
    const { name, server } = this.chunk;
    const m = this.stageText;
    if (server === '') return [];
    if (node === 0) return [{ label: m.chunk(name), value: m.isOn(server) }];
    return nodeName(this.model, node) === server ? [{ label: m.stores, value: m.chunk(name) }] : [];
  }

  private voteCard({ vote }: NodeState): CardLine[] {
    return [{ label: this.m.votedFor, value: vote < 0 ? this.m.nobody : nodeName(this.model, vote) }];
  }

  private votesCard({ candidates, remembered }: VotingRecord): CardLine[] {
    const m = this.stageText;
    const [first = this.m.nobody, ...others] = candidates.map((i) => nodeName(this.model, i));
    const lines = [{ label: this.m.votedFor, value: first }];
    if (remembered !== undefined)
      lines.push({ label: m.afterRestart, value: remembered ? m.remembersVote : m.forgotVote });
    if (others.length > 0) lines.push({ label: m.votedAgainFor, value: m.list(others) });
    return lines;
  }

  private sessionCard({ sessions }: ServiceState, t: number): CardLine[] {
    if (sessions.size === 0 || !this.deduplicates(t))
      return [{ label: this.m.sessions, value: this.m.empty }];
    return [...sessions.keys()].sort().map((client) => {
      const { serial, result } = sessions.get(client)!;
      return {
        label: this.m.session(client),
        value: `#${serial} → ${translateResult(this.playerText, result) || '∅'}`,
      };
    });
  }

  private leaseCard({ lock }: ServiceState, t: number): CardLine[] {
    const { m } = this;
    if (lock.holder === '' || lock.untilMs === 0) return [{ label: m.lock, value: lock.holder || m.free }];

    const leftMs = Math.max(0, lock.untilMs - t / 1e6);
    const value = leftMs > 0 ? m.seconds((Math.ceil(leftMs / 100) / 10).toFixed(1)) : m.expired;
    const bar = Math.min(1, leftMs / (Number(this.setting('leaseMs', t)) || 1));
    return [{ label: m.lease(lock.holder), value, bar }, ...this.tokenLine(String(lock.token), t)];
  }

  /**
   * Returns the card that shows that a client believes it holds the lock, or no lines if it doesn't. A client isn't
   * told when its lease expires, so its belief depends only on the result of its last lock or unlock operation.
   */
  private clientLockCard(client: number, { at, t }: ClusterState): CardLine[] {
    const last = this.model.history.findLast(
      (o) => o.client === client && o.to < at && ['lock', 'unlock'].includes(o.name),
    );
    const [result, token] = last?.result ? formatBytes(last.result).split(' ') : [];
    if (result !== 'granted') return [];
    return [{ label: this.m.believes, value: this.m.myLock }, ...this.tokenLine(token, t)];
  }

  /** Returns a line with the fencing token, or no line if fencing is off. */
  private tokenLine(value: string | undefined, t: number): CardLine[] {
    return value && this.setting('fencing', t) === 'true' ? [{ label: this.m.token, value }] : [];
  }

  /** Returns the server's member list, such as "S0–S2". During joint consensus, returns the old and the new list. */
  private membersCard(node: number, server: NodeState): CardLine[] {
    const { m, model } = this;
    const range = (size: number): string =>
      [...new Set([0, size - 1])].map((i) => nodeName(model, i)).join('–');
    const [first = m.empty, second] = model.members(node, server).map(range);
    if (!second) return [{ label: m.members, value: first }];
    return [
      { label: m.oldMembers, value: first },
      { label: m.newMembers, value: second },
    ];
  }

  private setting(name: string, t: number): string | undefined {
    return this.settings(t).get(name)?.[0];
  }

  private deduplicates(t: number): boolean {
    return this.setting('sessions', t) !== 'none';
  }

  /** Updates the details of all servers to their state after the first `count` trace records. */
  private readTo(count: number): void {
    const { model } = this;
    // Records can't be undone, so start over if the learner went back in time or the history changed.
    if (count < this.recordsRead || model.rewriteCount !== this.rewriteCount) {
      this.servers = Array.from({ length: model.servers }, () => newDetails());
      this.votingRecords = this.servers.map(() => ({ term: 0, candidates: [] }));
      this.chunk = { name: '', server: '' };
      this.recordsRead = model.first;
      this.rewriteCount = model.rewriteCount;
    }

    for (; this.recordsRead < Math.min(count, model.count); this.recordsRead++)
      this.applyRecord(model.record(this.recordsRead)!);
  }

  private applyRecord(r: TraceRecord): void {
    if (r.kind === Kind.Send) this.trackChunk(r);
    const details = this.servers[r.node];
    if (!details) return;
    this.trackVotes(r);

    switch (r.kind) {
      case Kind.Boot:
        this.servers[r.node] = newDetails(details.snapshot, details.accepted);
        break;
      case Kind.Save:
        details.snapshot = decode(r.more);
        break;
      case Kind.LogCompact:
        // A server compacts its log when it takes a snapshot, and also when it loads its saved snapshot after a
        // restart. If it has applied nothing since it started, it must be loading.
        if (details.applied.length === 0) details.service = new ServiceState(details.snapshot);
        break;
      case Kind.ApplySnapshot:
        details.service = new ServiceState(decode(r.data));
        break;
      case Kind.Apply:
        details.applied.push(formatEntry(r.data));
        details.service.apply(decode(r.data), this.deduplicates(r.t));
        for (const a of details.accepted)
          if (a.index === r.index && a.command === formatBytes(r.data, 8)) a.answered = true;
        break;
      case Kind.Request:
        if (r.name !== 'start') break;
        details.start = { command: formatBytes(r.data, 8), index: this.findStartIndex(r) };
        details.accepted.push({ ...details.start, answered: false });
        break;
    }
  }

  private trackVotes({ kind, node, status }: TraceRecord): void {
    if (status && status.term > this.votingRecords[node]!.term)
      this.votingRecords[node] = { term: status.term, candidates: [] };

    const record = this.votingRecords[node]!;
    if (kind === Kind.Boot) record.isBooting = true;
    if (kind !== Kind.Observe || !status) return;

    if (record.isBooting && record.candidates.length > 0) record.remembered = status.vote >= 0;
    record.isBooting = false;
    const isNewVote = status.vote >= 0 && !record.candidates.includes(status.vote);
    if (isNewVote && status.term === record.term) record.candidates.push(status.vote);
  }

  /** Follows a client's question "7 1" (request 7, chunk 1) and the master's answer "7 S2". */
  private trackChunk({ name, node, data }: TraceRecord): void {
    const argument = (): string => decode(data).split(' ')[1] ?? '';
    if (name === 'Where' && argument() !== this.chunk.name) this.chunk = { name: argument(), server: '' };
    if (name === 'Reply' && node === 0) this.chunk.server = argument();
  }

  /**
   * Returns the log index that a call to Start returned, or 0 if the command was refused. The result is in a later
   * record with the same time. This method looks ahead to that record, so that the card shows the call together with
   * its result.
   */
  private findStartIndex(request: TraceRecord): number {
    const answer = this.model.records.find(
      (r) => r.kind === Kind.Respond && r.id === request.id && r.t === request.t,
    );
    return answer?.flag ? answer.index : 0;
  }
}
