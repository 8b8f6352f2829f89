// What a student's run says beyond its trace.
import type { ClientOperation, Decoded, Plain, ShardStep } from '../base/go.d.ts';
import { Kind, type TraceHeader, type TraceRecord } from './trace.ts';

export type { ClientOperation, Decoded, Failure, Plain, RunInfo } from '../base/go.d.ts';

/**
 * The operations that a trace names as those that show what broke. A trace comes
 * from anybody: what is no such list, or tells an operation twice, is none.
 */
export function parseViolatingOperations(header: TraceHeader): ClientOperation[] {
  let list: unknown;
  try {
    list = JSON.parse(header.extra?.['history'] ?? '[]');
  } catch {
    return [];
  }
  const isOperation = (o: Partial<ClientOperation> | null): o is ClientOperation =>
    typeof o === 'object' &&
    o !== null &&
    [o.id, o.call, o.return].every(Number.isSafeInteger) &&
    [o.client, o.operation, o.result].every((s) => typeof s === 'string');
  return Array.isArray(list) && list.every(isOperation) && new Set(list.map((o) => o.id)).size === list.length
    ? list
    : [];
}

/** A command that the test asked a server to replicate, and what became of it. */
export interface Proposal {
  record: number;
  t: number;
  node: number;
  command: string;
  answer: { t: number; index: number; term: number } | null;
  refused: boolean;
  /** When each server applied it, by server. */
  applied: { node: number; t: number; record: number; index: number }[];
}

const MAX_VALUE_LENGTH = 120;

/** One value on one short line. */
export function formatValue(v: Plain, maxLength = MAX_VALUE_LENGTH): string {
  const s = formatUntruncated(v, maxLength);
  return s.length > maxLength ? `${s.slice(0, maxLength - 1)}…` : s;
}

function formatUntruncated(v: Plain, maxLength: number): string {
  if (typeof v === 'string') return v;
  if ('f' in v) return `{${v.f.map(([name, x]) => `${name}: ${formatValue(x, maxLength / 2)}`).join(', ')}}`;
  if ('m' in v) return `{${v.m.map(([k, x]) => `${formatValue(k, 30)}: ${formatValue(x, 30)}`).join(', ')}}`;
  if (v.n === 0) return '[]';
  const s = v.n > v.e.length ? '' : `[${v.e.map((x) => formatValue(x, maxLength)).join(', ')}]`;
  return s && s.length <= maxLength ? s : `[${v.n}×]`;
}

/** Numbers of records, in order; the last one before record `at`. */
export function lastIndexBefore(list: readonly number[], at: number): number {
  let lo = 0;
  let hi = list.length;
  while (lo < hi) {
    const mid = (lo + hi) >> 1;
    if (list[mid]! < at) lo = mid + 1;
    else hi = mid;
  }
  return lo - 1;
}

const utf8 = new TextDecoder();

/** What the stage draws of a student's message. */
export interface MessageSummary {
  term: number;
  /** Whether a reply agrees. */
  accepted: boolean | undefined;
  entryTerms: number[] | undefined;
  /** The last entry's command, if it is one letter. A log's cell shows that instead of the term. */
  letter: string | undefined;
}

const findField = (v: Plain | undefined, name: RegExp): Plain | undefined =>
  typeof v === 'object' && 'f' in v ? v.f.find(([field]) => name.test(field))?.[1] : undefined;

export class DecodedRun {
  readonly proposals: Proposal[] = [];
  private records: TraceRecord[] = [];
  /** By record. */
  private decoded: Plain[][] = [];
  private requests = new Map<number, Proposal>();
  private commands = new Map<string, Proposal>();
  private saves = new Map<number, number[]>();
  private prints = new Map<number, number[]>();
  private lines: number[] = [];
  /** Where the shards are, step by step; empty for a run without shards. */
  shards: readonly ShardStep[] = [];
  private shardRecords: number[] = [];

  constructor(decoded: Decoded, records: readonly TraceRecord[]) {
    this.setShards(decoded.shards ?? []);
    for (const [at, r] of records.entries())
      this.addRecord(
        r,
        (decoded.at[at] ?? []).map((i) => decoded.values[i]!),
      );
  }

  setShards(shards: readonly ShardStep[]): void {
    this.shards = shards;
    this.shardRecords = shards.map((s) => s.at);
  }

  /** Forgets every record from number `keep` on. */
  truncate(keep: number): void {
    const records = this.records.splice(0).slice(0, keep);
    const decoded = this.decoded.splice(0);
    this.proposals.length = this.lines.length = 0;
    for (const map of [this.saves, this.prints, this.requests, this.commands]) map.clear();
    this.setShards(this.shards.filter((s) => s.at < keep));
    for (const [at, r] of records.entries()) this.addRecord(r, decoded[at]!);
  }

  /** Adds the next record, and what it carries. */
  addRecord(r: TraceRecord, values: Plain[]): void {
    const { records, requests, commands } = this;
    const at = records.push(r) - 1;
    this.decoded.push(values);
    const push = (map: Map<number, number[]>, node: number, at: number): void => {
      const list = map.get(node);
      if (list) list.push(at);
      else map.set(node, [at]);
    };

    switch (r.kind) {
      case Kind.Save:
        push(this.saves, r.node, at);
        break;
      case Kind.Print:
      case Kind.Note:
        push(this.prints, r.node, at);
        break;
      case Kind.Line:
        this.lines.push(at);
        break;
      case Kind.Request: {
        if (r.name !== 'start') break;
        const command = utf8.decode(r.data);
        const proposal: Proposal = {
          record: at,
          t: r.t,
          node: r.node,
          command: this.formatPayload(at) || command,
          answer: null,
          refused: false,
          applied: [],
        };
        requests.set(r.id, proposal);
        this.proposals.push(proposal);
        break;
      }
      case Kind.Respond: {
        const proposal = requests.get(r.id);
        if (!proposal) break;
        if (r.flag) {
          proposal.answer = { t: r.t, index: r.index, term: r.term };
          commands.set(utf8.decode(records[proposal.record]!.data), proposal);
        } else proposal.refused = true;
        break;
      }
      case Kind.Apply:
        commands.get(utf8.decode(r.data))?.applied.push({ node: r.node, t: r.t, record: at, index: r.index });
        break;
    }
  }

  /** What a record carries, decoded. */
  values(at: number): Plain[] {
    return this.decoded[at] ?? [];
  }

  formatPayload(at: number): string {
    const all = this.values(at);
    return formatValue(all.length === 1 ? all[0]! : { n: all.length, e: all }).replace(/^\[\]$/, '');
  }

  /** The field called Term of a message, or 0: it only chooses a colour. */
  termOf(at: number): number {
    return Number(findField(this.values(at)[0], /^term$/i)) || 0;
  }

  /** What a message says, as far as its fields have the paper's names. */
  summarizeMessage(at: number): MessageSummary {
    const v = this.values(at)[0];
    const accepted = findField(v, /^((vote)?granted|success)$/i);
    const list = findField(v, /^entries$/i);
    const entries = typeof list === 'object' && 'e' in list ? list.e : undefined;
    const command = findField(entries?.at(-1), /^command$/i);
    return {
      term: this.termOf(at),
      accepted: accepted === undefined ? undefined : accepted === 'true',
      entryTerms: entries?.map((e) => Number(findField(e, /^term$/i)) || 0),
      letter: typeof command === 'string' ? /^"(\p{L})"$/u.exec(command)?.[1] : undefined,
    };
  }

  /** The number of the last Save of a server before record `at`, or -1. */
  lastSaveBefore(node: number, at: number): number {
    const list = this.saves.get(node) ?? [];
    const i = lastIndexBefore(list, at);
    return i < 0 ? -1 : list[i]!;
  }

  /** The numbers of the last `n` prints and notes of a server before record `at`. */
  lastPrintsBefore(node: number, at: number, n: number): number[] {
    const list = this.prints.get(node) ?? [];
    const i = lastIndexBefore(list, at) + 1;
    return list.slice(Math.max(0, i - n), i);
  }

  /** Where the shards are before record `at`. */
  shardsBefore(at: number): ShardStep | undefined {
    return this.shards[lastIndexBefore(this.shardRecords, at)];
  }

  /** The configuration that record `at` is the first to show. */
  configurationAt(at: number): ShardStep | undefined {
    const step = this.shardsBefore(at + 1);
    return step?.at === at && step.config !== (this.shardsBefore(at)?.config ?? 0) ? step : undefined;
  }

  /** The test's line before record `at`: its file and number. */
  testLineBefore(at: number): { file: string; line: number } | null {
    const i = lastIndexBefore(this.lines, at);
    if (i < 0) return null;
    const [file, line] = this.records[this.lines[i]!]!.name.split(':');
    return { file: file ?? '', line: Number(line) };
  }
}
