// This file decodes traces: the binary logs in which the simulator stores one record for each event of a run. It reads
// version 1 of the format that internal/sim/trace.go writes.
//
// A trace file consists of "RAFTLAB", a version byte, a JSON header, the records, a 0 byte, and the SHA-256 hash of
// the records. RecordDecoder accepts the records in chunks of any size, because a running cluster keeps appending to
// its trace.

import type { TraceHeader as WrittenHeader } from '../base/go.d.ts';
import { DropReason, Kind, MsgKind, Role } from './traceConstants.ts';

export { DropReason, Kind, MsgKind, Role };

/** A server's Raft state, as reported by an Observe record. */
export interface Status {
  term: number;
  role: number;
  /** Whether the fields below are valid. If false, only the term and the role are known. */
  full: boolean;
  /** The ID of the candidate that the server voted for in the current term, or -1. */
  vote: number;
  /** The ID of the leader as far as the server knows, or -1. */
  lead: number;
  commit: number;
  applied: number;
  /** The index of the first entry in the log. */
  first: number;
  /** The index of the last entry in the log. */
  last: number;
  /** The time at which the election or heartbeat timer fires, in ns, or Infinity if no timer is running. */
  deadline: number;
}

export interface LogEntry {
  term: number;
  data: Uint8Array;
}

/**
 * One event of a run. `kind` determines which fields are used. Unused fields are zero or empty, except for `node` and
 * `peer`, which are -1.
 */
export interface TraceRecord {
  /** The virtual time since the start of the run, in ns. */
  t: number;
  kind: number;
  flag: boolean;
  /** The node at which the event happens. Nodes are numbered from 0: first the servers, then the clients. */
  node: number;
  /** The other node involved, such as the receiver of a Send or the client of an Invoke. */
  peer: number;
  /** The ID of the message, request or operation. In a Boot record, the number of the server's boots so far. */
  id: number;
  call: number;
  index: number;
  term: number;
  name: string;
  data: Uint8Array;
  /** A second payload: the snapshot of a Save record. */
  more: Uint8Array;
  status: Status | null;
  entries: LogEntry[] | null;
}

/** Returns the MsgKind of a Send record. The trace stores it in the field `term`, which is otherwise unused. */
export const msgKind = (send: TraceRecord): number => send.term || MsgKind.OneWay;

export const isReply = (send: TraceRecord): boolean => msgKind(send) === MsgKind.Reply;

/** A trace may come from a link or a file, so the player relies only on its numbers of nodes. */
export type TraceHeader = Partial<WrittenHeader> & Pick<WrittenHeader, 'servers' | 'clients'>;

/** The error for an unreadable trace. `code` selects the message that the user sees. */
export class TraceError extends Error {
  readonly code: 'not-a-trace' | 'version' | 'damaged' | 'cut-short';
  constructor(code: TraceError['code'], detail: string) {
    super(detail);
    this.code = code;
  }
}

const MAGIC = 'RAFTLAB';
const VERSION = 1;
const HASH_BYTES = 32;
const NO_BYTES = new Uint8Array(0);
const utf8 = new TextDecoder();

/** Each encoded record has a bit mask that tells which fields are present. `end` is the first unused bit. */
const FieldBit = {
  flag: 1,
  node: 2,
  peer: 4,
  id: 8,
  call: 16,
  index: 32,
  term: 64,
  name: 128,
  data: 256,
  more: 512,
  status: 1024,
  entries: 2048,
  end: 4096,
} as const;

/** Returns a record with the given time and kind, and default values in all other fields. */
export function newRecord(t: number, kind: number): TraceRecord {
  const numbers = { node: -1, peer: -1, id: 0, call: 0, index: 0, term: 0 };
  return {
    t,
    kind,
    flag: false,
    ...numbers,
    name: '',
    data: NO_BYTES,
    more: NO_BYTES,
    status: null,
    entries: null,
  };
}

/** Thrown by Reader when the available bytes end in the middle of a record. */
const needMore = Symbol('need more bytes');

/** Reads numbers and length-prefixed byte strings from a buffer. */
class Reader {
  buffer: Uint8Array;
  offset = 0;
  constructor(b: Uint8Array) {
    this.buffer = b;
  }

  byte(): number {
    if (this.offset >= this.buffer.length) throw needMore;
    return this.buffer[this.offset++]!;
  }

  /** Reads an unsigned varint. Values above 2^53 lose their low bits. */
  uvarint(): number {
    let value = 0;
    let scale = 1;
    for (let i = 0; i < 10; i++) {
      const byte = this.byte();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
      scale *= 128;
    }
    throw new TraceError('damaged', `byte ${this.offset}: a number longer than 10 bytes`);
  }

  /**
   * Reads an unsigned varint and interprets it as a Go int64. This is needed because a student's server may report -1
   * as an index or a term.
   */
  int64(): number {
    const from = this.offset;
    const value = this.uvarint();
    if (this.offset - from < 10) return value;

    // A value of ten bytes has the sign bit set, and only a BigInt holds all of its 64 bits.
    let bits = 0n;
    for (let i = from; i < this.offset; i++) bits |= BigInt(this.buffer[i]! & 0x7f) << BigInt(7 * (i - from));
    return Number(BigInt.asIntN(64, bits));
  }

  /** Reads a signed varint in zigzag encoding. The huge value sim.Never ("no deadline") becomes Infinity. */
  zigzag(): number {
    const u = this.uvarint();
    if (u > Number.MAX_SAFE_INTEGER) return Infinity;
    return u % 2 === 0 ? u / 2 : -(u + 1) / 2;
  }

  bytes(): Uint8Array {
    const n = this.uvarint();
    if (n > this.buffer.length - this.offset) throw needMore;
    this.offset += n;
    return n === 0 ? NO_BYTES : this.buffer.subarray(this.offset - n, this.offset);
  }
}

/** Decodes records from bytes that arrive in chunks. */
export class RecordDecoder {
  private pending: Uint8Array = NO_BYTES;
  /** The time of the previous record. Each record stores only the time elapsed since the previous record. */
  private lastTime = 0;
  private names = new Map<string, string>();
  /** The number of bytes decoded so far, for the positions in error messages. */
  private consumed = 0;
  /** Whether the decoder reached the 0 byte that follows the last record of a trace file. */
  ended = false;

  /** Adds a chunk and returns the records that it completes. A partial record is kept for the next call. */
  push(chunk: Uint8Array): TraceRecord[] {
    let b = chunk;
    if (this.pending.length > 0) {
      b = new Uint8Array(this.pending.length + chunk.length);
      b.set(this.pending);
      b.set(chunk, this.pending.length);
    }

    const out: TraceRecord[] = [];
    const r = new Reader(b);
    let done = 0;
    try {
      while (!this.ended && r.offset < b.length) {
        const kind = r.byte();
        if (kind === 0) {
          this.ended = true;
        } else {
          out.push(this.readRecord(r, kind));
        }
        done = r.offset;
      }
    } catch (e) {
      if (e !== needMore) throw e;
    }

    this.consumed += done;
    this.pending = b.subarray(done);
    return out;
  }

  /** The bytes that were pushed but not decoded. At the end of a trace file, these are the hash. */
  get remainingBytes(): Uint8Array {
    return this.pending;
  }

  private readRecord(r: Reader, kind: number): TraceRecord {
    const t = this.lastTime + r.uvarint();
    const mask = r.uvarint();
    if (mask >= FieldBit.end) {
      throw new TraceError(
        'damaged',
        `byte ${this.consumed + r.offset}: unknown fields ${mask.toString(16)}`,
      );
    }

    const rec: TraceRecord = {
      t,
      kind,
      flag: (mask & FieldBit.flag) !== 0,
      node: mask & FieldBit.node ? r.uvarint() - 1 : -1,
      peer: mask & FieldBit.peer ? r.uvarint() - 1 : -1,
      id: mask & FieldBit.id ? r.uvarint() : 0,
      call: mask & FieldBit.call ? r.uvarint() : 0,
      index: mask & FieldBit.index ? r.int64() : 0,
      term: mask & FieldBit.term ? r.int64() : 0,
      name: mask & FieldBit.name ? this.internName(r.bytes()) : '',
      data: mask & FieldBit.data ? r.bytes() : NO_BYTES,
      more: mask & FieldBit.more ? r.bytes() : NO_BYTES,
      status: mask & FieldBit.status ? readStatus(r) : null,
      entries: mask & FieldBit.entries ? readEntries(r) : null,
    };

    // Update lastTime only now. If the record is incomplete, the code above throws, and the record is read again with
    // the next chunk. That second attempt needs the old lastTime.
    this.lastTime = t;
    return rec;
  }

  /** Decodes a name. Equal names share one string, which saves memory in a long trace. */
  private internName(b: Uint8Array): string {
    const s = utf8.decode(b);
    const known = this.names.get(s);
    if (known !== undefined) return known;
    this.names.set(s, s);
    return s;
  }
}

function readStatus(r: Reader): Status {
  const s: Status = {
    term: r.uvarint(),
    role: r.uvarint(),
    full: r.uvarint() !== 0,
    vote: -1,
    lead: -1,
    commit: 0,
    applied: 0,
    first: 0,
    last: 0,
    deadline: Infinity,
  };
  if (s.full) {
    s.vote = r.zigzag();
    s.lead = r.zigzag();
    s.commit = r.uvarint();
    s.applied = r.uvarint();
    s.first = r.uvarint();
    s.last = r.uvarint();
    s.deadline = r.zigzag();
  }
  return s;
}

function readEntries(r: Reader): LogEntry[] {
  const n = r.uvarint();
  const entries: LogEntry[] = [];
  for (let i = 0; i < n; i++) entries.push({ term: r.uvarint(), data: r.bytes() });
  return entries;
}

export interface Trace {
  header: TraceHeader;
  records: TraceRecord[];
  /** The SHA-256 hash of the encoded records, in hex. It identifies the run. */
  hash: string;
}

/** Decodes a whole trace file, or throws a TraceError. It doesn't verify the hash: traceIsIntact does that. */
export function decodeTrace(b: Uint8Array): Trace {
  if (b.length < 8 || utf8.decode(b.subarray(0, 7)) !== MAGIC) {
    throw new TraceError('not-a-trace', 'it does not start with RAFTLAB');
  }
  if (b[7] !== VERSION) {
    throw new TraceError('version', `format version ${b[7]}, this player reads version ${VERSION}`);
  }

  const reader = new Reader(b);
  reader.offset = 8;
  let header: TraceHeader;
  try {
    header = JSON.parse(utf8.decode(reader.bytes())) as TraceHeader;
  } catch {
    throw new TraceError('damaged', 'its header cannot be read');
  }

  const decoder = new RecordDecoder();
  const records = decoder.push(b.subarray(reader.offset));
  if (!decoder.ended || decoder.remainingBytes.length !== HASH_BYTES) {
    throw new TraceError('cut-short', `it ends after ${records.length} records`);
  }
  return { header, records, hash: toHex(decoder.remainingBytes) };
}

/** Returns a copy of a trace file with one more entry in its header's `extra`. The run's hash stays the same. */
export function withHeaderExtra(b: Uint8Array, name: string, value: string): Uint8Array {
  const reader = new Reader(b);
  reader.offset = 8;
  const oldText = utf8.decode(reader.bytes());
  const header = JSON.parse(oldText) as TraceHeader;
  const newText = JSON.stringify({ ...header, extra: { ...header.extra, [name]: value } });

  // A seed has 64 bits, which a JavaScript number would round, so its digits are copied from the old header.
  const seed = /"seed":\d+/;
  const json = new TextEncoder().encode(
    newText.replace(seed, (rounded) => seed.exec(oldText)?.[0] ?? rounded),
  );

  // The header's length precedes it as a varint.
  const start = [...b.subarray(0, 8)];
  let length = json.length;
  for (; length >= 0x80; length >>>= 7) start.push((length & 0x7f) | 0x80);
  start.push(length);

  const records = b.subarray(reader.offset);
  const copy = new Uint8Array(start.length + json.length + records.length);
  copy.set(start);
  copy.set(json, start.length);
  copy.set(records, start.length + json.length);
  return copy;
}

/** Reports whether the records of a trace file match the hash at its end. */
export async function traceIsIntact(b: Uint8Array): Promise<boolean> {
  const reader = new Reader(b);
  reader.offset = 8;
  reader.bytes(); // skip the header
  const body = b.slice(reader.offset, b.length - HASH_BYTES - 1);
  const sum = new Uint8Array(await crypto.subtle.digest('SHA-256', body));
  return toHex(sum) === toHex(b.subarray(b.length - HASH_BYTES));
}

export function toHex(b: Uint8Array): string {
  let s = '';
  for (const byte of b) s += byte.toString(16).padStart(2, '0');
  return s;
}
