// This file gives access to the decoded payloads of a student's run. The trace stores messages, saved states and
// commands as raw bytes. The grader decodes them in Go into values of type Plain, which has four forms:
// - A scalar is a string.
// - A struct lists its fields in `f`.
// - A map lists its key/value pairs in `m`.
// - A list has its length in `n`, and its last elements in `e`.

import type {
  ClientOperation,
  Decoded,
  Failure,
  LogChange,
  Plain,
  RunInfo,
  ShardStep,
} from '../base/go.d.ts';
import { lastIndexBefore } from './binarySearch.ts';
import { findStatusChanges, type StatusChange } from './status.ts';
import { Kind, type TraceHeader, type TraceRecord } from './trace.ts';
import { Variables } from './variables.ts';

export type { ClientOperation, Decoded, Failure, Plain, RunInfo } from '../base/go.d.ts';

/** The grader's data about a run that its trace lacks, or has only as bytes. */
export interface RunContents extends Decoded, Pick<RunInfo, 'variables' | 'failure'> {
  /** See DecodedRun.deadlines. */
  deadlines?: ReadonlyMap<number, number>;
}

/** A failure after the search for its cause. */
export interface ExplainedFailure extends Failure {
  /** Set while a service's test is repeated on the reference Raft. Resolves to the final failure, and never rejects. */
  compared?: Promise<Failure>;
}

/** The part of a failure that FailureView shows. */
export type BriefFailure = Pick<
  ExplainedFailure,
  'opening' | 'hints' | 'unfinished' | 'compared' | 'keyHistory' | 'historyCode'
>;

/**
 * Returns the client operations that demonstrate the violation, as listed in a trace's header. A trace is untrusted
 * input, so a malformed list or a duplicate ID gives an empty result.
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
  if (!Array.isArray(list) || !list.every(isOperation)) return [];

  const idsAreUnique = new Set(list.map((o) => o.id)).size === list.length;
  return idsAreUnique ? list : [];
}

/** A command that the test passed to a server's Start, and its outcome. Times are in ns. */
export interface Proposal {
  /** The number of the Request record. */
  record: number;
  t: number;
  node: number;
  /** The command for display. It may be shortened, so compare `key` instead. */
  command: string;
  key: string;
  /** The result of Start, or null if the server refused the command or didn't answer. */
  answer: { t: number; index: number; term: number } | null;
  refused: boolean;
  /** One element for each time that a server applied the command, in chronological order. */
  applied: { node: number; t: number; record: number; index: number }[];
}

const MAX_VALUE_LENGTH = 120;

/** Formats a value on one line of at most maxLength characters. A long list shows only its length, as "[12×]". */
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

const utf8 = new TextDecoder();

/** Identifies an encoded command. It is binary, so decoding it as UTF-8 would make 1001 and 1002 equal. */
const commandKey = (command: Uint8Array): string => command.join();

/** Returns the proposal that put a command at an index, given all proposals of that command so far. */
function findOrigin(attempts: Proposal[], index: number): Proposal | undefined {
  return (
    attempts.findLast((p) => p.answer?.index === index) ??
    // A server may save the entry and crash before Start returns.
    attempts.find((p) => !p.answer && !p.refused) ??
    attempts.findLast((p) => p.answer)
  );
}

/** The fields of a student's message that determine its icon. */
export interface MessageSummary {
  term: number;
  /** The Success or VoteGranted field of a reply, or undefined if the message has neither. */
  accepted: boolean | undefined;
  entryTerms: number[] | undefined;
  /** The last entry's command, if it is a single letter. The icon then shows the letter. */
  letter: string | undefined;
}

const findField = (v: Plain | undefined, name: RegExp): Plain | undefined =>
  typeof v === 'object' && 'f' in v ? v.f.find(([field]) => name.test(field))?.[1] : undefined;

/**
 * The decoded payloads of a run's records. The class also indexes the records, to look up a server's saved state, its
 * output, and the test's current line at any point of the run.
 */
export class DecodedRun {
  readonly proposals: Proposal[] = [];
  private records: TraceRecord[] = [];
  /** The decoded payloads, indexed by record number. */
  private decoded: Plain[][] = [];
  /** All proposals, keyed by request ID. */
  private requests = new Map<number, Proposal>();
  /** The proposals of each command, keyed by commandKey. A test may submit a command several times. */
  private commands = new Map<string, Proposal[]>();
  /** The numbers of the Save records, keyed by node. */
  private saves = new Map<number, number[]>();
  /** The numbers of the Print and Note records, keyed by node. */
  private prints = new Map<number, number[]>();
  /** The numbers of the Line records, which name the line that the test is executing. */
  private lines: number[] = [];
  /** The placement of the shards after each change, in chronological order. Empty for a run without shards. */
  shards: readonly ShardStep[] = [];
  /** The record number of each element of `shards`. */
  private shardRecords: number[] = [];
  /** The changes of the servers' logs, keyed by record number. Empty unless the grader identified the log. */
  readonly logChanges = new Map<number, LogChange[]>();
  /** The changes of the servers' terms and roles, keyed by record number. Empty unless the variables reveal them. */
  readonly statusChanges: ReadonlyMap<number, StatusChange[]>;
  /** The servers' variables, if the grader recorded them with the run. */
  readonly variables: Variables | undefined;
  /**
   * The time at which a server's election timer runs out, keyed by the number of the record whose step sets it. Only a
   * page that knows the program's variables can fill it.
   */
  readonly deadlines: ReadonlyMap<number, number>;
  readonly violatedProperty: string | undefined;

  constructor(decoded: RunContents, records: readonly TraceRecord[]) {
    this.violatedProperty = decoded.failure?.property;
    this.deadlines = decoded.deadlines ?? new Map();
    this.variables = decoded.variables && new Variables(decoded.variables);
    this.statusChanges = decoded.variables ? findStatusChanges(decoded.variables, records) : new Map();
    for (const change of decoded.variables?.logs ?? [])
      this.logChanges.set(change.record, [...(this.logChanges.get(change.record) ?? []), change]);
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

  /** Removes all but the first `keep` records, and rebuilds the indexes. */
  truncate(keep: number): void {
    const records = this.records.splice(0).slice(0, keep);
    const decoded = this.decoded.splice(0);

    this.proposals.length = 0;
    this.lines.length = 0;
    for (const map of [this.saves, this.prints, this.requests, this.commands]) map.clear();
    this.setShards(this.shards.filter((s) => s.at < keep));

    for (const [at, r] of records.entries()) this.addRecord(r, decoded[at]!);
  }

  /** Appends a record and its decoded payload. */
  addRecord(r: TraceRecord, values: Plain[]): void {
    const { records, requests, commands } = this;
    const at = records.push(r) - 1;
    this.decoded.push(values);

    const push = <K, V>(map: Map<K, V[]>, key: K, value: V): void => {
      const list = map.get(key);
      if (list) list.push(value);
      else map.set(key, [value]);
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
          key: commandKey(r.data),
          answer: null,
          refused: false,
          applied: [],
        };
        requests.set(r.id, proposal);
        push(commands, proposal.key, proposal);
        this.proposals.push(proposal);
        break;
      }
      case Kind.Respond: {
        const proposal = requests.get(r.id);
        if (!proposal) break;
        if (r.flag) proposal.answer = { t: r.t, index: r.index, term: r.term };
        else proposal.refused = true;
        break;
      }
      case Kind.Apply: {
        const origin = findOrigin(commands.get(commandKey(r.data)) ?? [], r.index);
        origin?.applied.push({ node: r.node, t: r.t, record: at, index: r.index });
        break;
      }
    }
  }

  /** Returns the decoded payload of record number `at`. */
  values(at: number): Plain[] {
    return this.decoded[at] ?? [];
  }

  formatPayload(at: number): string {
    const all = this.values(at);
    return formatValue(all.length === 1 ? all[0]! : { n: all.length, e: all }).replace(/^\[\]$/, '');
  }

  /** Returns the Term field of the message in record `at`, or 0 if it has none. It is used only for display. */
  termOf(at: number): number {
    return Number(findField(this.values(at)[0], /^(candidate|leader|cur\w*)?term$/i)) || 0;
  }

  /** Reports whether the request in record `at` has a flag such as PreVote or IsPreVote set. */
  isPreVote(at: number): boolean {
    return findField(this.values(at)[0], /^(is)?_?pre_?(vote|election)?$/i) === 'true';
  }

  /** Summarizes the message in record `at`. Fields are recognized only if they are named as in the Raft paper. */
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

  /** Returns the number of a server's last Save record before record `at`, or -1 if there is none. */
  lastSaveBefore(node: number, at: number): number {
    const list = this.saves.get(node) ?? [];
    const i = lastIndexBefore(list, at);
    return i < 0 ? -1 : list[i]!;
  }

  /** Returns the numbers of a node's last `n` Print and Note records before record `at`. */
  lastPrintsBefore(node: number, at: number, n: number): number[] {
    const list = this.prints.get(node) ?? [];
    const i = lastIndexBefore(list, at) + 1;
    return list.slice(Math.max(0, i - n), i);
  }

  /** Returns the placement of the shards just before record `at`. */
  shardsBefore(at: number): ShardStep | undefined {
    return this.shards[lastIndexBefore(this.shardRecords, at)];
  }

  /** Returns the placement of the shards if record `at` introduces a new configuration, and undefined otherwise. */
  configurationAt(at: number): ShardStep | undefined {
    const step = this.shardsBefore(at + 1);
    return step?.at === at && step.config !== (this.shardsBefore(at)?.config ?? 0) ? step : undefined;
  }

  /** Returns the last line that the test reached before record `at`, or null if there is none. */
  testLineBefore(at: number): { file: string; line: number } | null {
    const i = lastIndexBefore(this.lines, at);
    if (i < 0) return null;
    const [file, line] = this.records[this.lines[i]!]!.name.split(':');
    return { file: file ?? '', line: Number(line) };
  }
}
