// The cards that a lesson can add to the nodes on the stage: labs/lessons/FORMAT.md, section 3.4.
// They are computed from the trace, so they don't change the run.
import type { Lang } from '../base/lang.ts';
import { formatBytes, formatEntry, nodeName } from '../player/describe.ts';
import type { CardLine, ClusterState, Model, NodeState } from '../player/model.ts';
import { Kind, type TraceRecord } from '../player/trace.ts';
import { lessonMessages } from './messages.ts';
import type { NodeCardKind } from './schema.ts';
import { ServiceState } from './serviceState.ts';

/** Returns the settings in force at a moment, ns. */
type Settings = (t: number) => ReadonlyMap<string, string[]>;

/** What a server knows beyond its NodeState. */
interface ServerDetails {
  service: ServiceState;
  /** The last snapshot that it has saved. */
  snapshot: string;
  /** The last call of Start. `index` is 0 if the server has refused it. */
  start: { command: string; index: number } | null;
  /** The commands that it has applied since it started. */
  applied: string[];
}

/** How many commands of applyCh are shown. */
const SHOWN_COMMANDS = 3;

const decode = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);
const newDetails = (snapshot = ''): ServerDetails => ({
  service: new ServiceState(),
  snapshot,
  start: null,
  applied: [],
});

export class NodeCards {
  private readonly model: Model;
  private readonly settings: Settings;
  private readonly m: ReturnType<typeof lessonMessages>['cards'];
  private servers: ServerDetails[] = [];
  /** How many records were read, and of which history. */
  private recordsRead = 0;
  private rewriteCount = -1;

  constructor(model: Model, settings: Settings, lang: Lang) {
    this.model = model;
    this.settings = settings;
    this.m = lessonMessages(lang).cards;
  }

  /** Returns the lines of a node's card at the moment t, which has this state. */
  card(kinds: readonly NodeCardKind[], node: number, state: ClusterState, t: number): CardLine[] {
    if (node >= this.model.servers) return kinds.includes('lease') ? this.clientLockCard(node, state) : [];
    this.readTo(state.at);
    const server = state.nodes[node]!;
    const details = this.servers[node]!;
    if (!server.up) return [];

    const builders: Record<NodeCardKind, () => CardLine[]> = {
      start: () => this.startCard(details),
      vote: () => this.voteCard(server),
      session: () => this.sessionCard(details.service, t),
      lease: () => this.leaseCard(details.service, t),
      members: () => this.membersCard(node, server),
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

  private voteCard({ vote }: NodeState): CardLine[] {
    return [{ label: this.m.votedFor, value: vote < 0 ? this.m.nobody : nodeName(this.model, vote) }];
  }

  private sessionCard({ sessions }: ServiceState, t: number): CardLine[] {
    if (sessions.size === 0 || !this.deduplicates(t))
      return [{ label: this.m.sessions, value: this.m.empty }];
    return [...sessions.keys()].sort().map((client) => {
      const { serial, result } = sessions.get(client)!;
      return { label: this.m.session(client), value: `#${serial} → ${result || '∅'}` };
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

  /** A client isn't told when its lease ends, so it believes its last answer. */
  private clientLockCard(client: number, { at, t }: ClusterState): CardLine[] {
    const last = this.model.history.findLast(
      (o) => o.client === client && o.to < at && ['lock', 'unlock'].includes(o.name),
    );
    const [result, token] = last?.result ? formatBytes(last.result).split(' ') : [];
    if (result !== 'granted') return [];
    return [{ label: this.m.believes, value: this.m.myLock }, ...this.tokenLine(token, t)];
  }

  private tokenLine(value: string | undefined, t: number): CardLine[] {
    return value && this.setting('fencing', t) === 'true' ? [{ label: this.m.token, value }] : [];
  }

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

  private readTo(count: number): void {
    const { model } = this;
    if (count < this.recordsRead || model.rewriteCount !== this.rewriteCount) {
      this.servers = Array.from({ length: model.servers }, () => newDetails());
      this.recordsRead = model.first;
      this.rewriteCount = model.rewriteCount;
    }
    for (; this.recordsRead < Math.min(count, model.count); this.recordsRead++) this.applyRecord(model.record(this.recordsRead)!);
  }

  private applyRecord(r: TraceRecord): void {
    const details = this.servers[r.node];
    if (!details) return;
    switch (r.kind) {
      case Kind.Boot:
        this.servers[r.node] = newDetails(details.snapshot);
        break;
      case Kind.Save:
        details.snapshot = decode(r.more);
        break;
      case Kind.LogCompact:
        // Before it has applied anything, a server can only have loaded the snapshot.
        if (details.applied.length === 0) details.service = new ServiceState(details.snapshot);
        break;
      case Kind.ApplySnapshot:
        details.service = new ServiceState(decode(r.data));
        break;
      case Kind.Apply:
        details.applied.push(formatEntry(r.data));
        details.service.apply(decode(r.data), this.deduplicates(r.t));
        break;
      case Kind.Request:
        if (r.name === 'start') details.start = { command: formatBytes(r.data, 8), index: this.findStartIndex(r) };
        break;
    }
  }

  /** Start returns at once, so its answer is shown together with the request. */
  private findStartIndex(request: TraceRecord): number {
    const answer = this.model.records.find(
      (r) => r.kind === Kind.Respond && r.id === request.id && r.t === request.t,
    );
    return answer?.flag ? answer.index : 0;
  }
}
