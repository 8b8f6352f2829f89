// The trace format of grader/sim/trace.go, version 1, read in the page.
//
// Decoding is streaming: bytes may come in pieces of any size, because a live
// cluster appends to its trace for as long as it runs.

/** What a record tells. The numbers are those of grader/sim/record.go. */
export const Kind = {
  Boot: 1,
  Tick: 2,
  Receive: 3,
  CallFailed: 4,
  Request: 5,
  Send: 16,
  Save: 17,
  WriteAhead: 18,
  Apply: 19,
  ApplySnapshot: 20,
  Respond: 21,
  Observe: 22,
  LogWrite: 23,
  LogCompact: 24,
  Print: 25,
  Note: 26,
  Fault: 27,
  Busy: 28,
  Crash: 32,
  Cut: 33,
  Heal: 34,
  Link: 35,
  Drop: 36,
  Dup: 37,
  Arm: 38,
  Line: 48,
  Invoke: 49,
  Return: 50,
  Violation: 51,
  Phase: 52,
} as const;

/** A server's part in the protocol, as far as it is known. */
export const Role = {
  Unknown: 0,
  Follower: 1,
  PreCandidate: 2,
  Candidate: 3,
  Leader: 4,
  Learner: 5,
} as const;

/** Kinds of message: the Term field of a Send record. */
export const MsgKind = { OneWay: 1, Call: 2, Reply: 3 } as const;

/** What is seen of a server. Below `full`, fields count only if it is set. */
export interface Status {
  term: number;
  role: number;
  full: boolean;
  vote: number;
  lead: number;
  commit: number;
  applied: number;
  first: number;
  last: number;
  /** ns; Infinity: no timer runs. */
  deadline: number;
}

export interface LogEntry {
  term: number;
  data: Uint8Array;
}

/** One line of a trace. `kind` says which fields count. Times are ns. */
export interface TraceRecord {
  t: number;
  kind: number;
  flag: boolean;
  node: number;
  peer: number;
  id: number;
  call: number;
  index: number;
  term: number;
  name: string;
  data: Uint8Array;
  more: Uint8Array;
  status: Status | null;
  entries: LogEntry[] | null;
}

/** The MsgKind of a Send record. A send has no term, so the trace keeps the kind in that field. */
export const msgKind = (send: TraceRecord): number => send.term || MsgKind.OneWay;

export const isReply = (send: TraceRecord): boolean => msgKind(send) === MsgKind.Reply;

export interface TraceHeader {
  engine?: string;
  lab?: string;
  test?: string;
  seed?: number;
  servers: number;
  clients: number;
  /** The servers are in groups of this size, with a Raft each; none: one group. */
  groupSize?: number;
  /** SHA-256 of the student's module; none if the servers are the core. */
  module?: string;
  /** Why the run failed, by language. */
  failure?: Record<string, string>;
  /** The text of the test's lines, by file:line. */
  lines?: Record<string, string>;
  extra?: Record<string, string>;
}

/** A trace that cannot be read. `code` picks the message shown to the user. */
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

/** A record with no more than a time and a kind. */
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

/** Thrown inside the reader when the available bytes end in mid-record. */
const needMore = Symbol('need more bytes');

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

  /** A uvarint. Values beyond 2^53 lose their low bits; only Never is that big. */
  uvarint(): number {
    let value = 0;
    let scale = 1;
    for (let i = 0; i < 10; i++) {
      const byte = this.byte();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
      scale *= 128;
    }
    throw new TraceError('damaged', `byte ${this.offset}: a number of more than 10 bytes`);
  }

  /** A uvarint that stands for a Go int64: a student's server may give -1 as an index or a term. */
  int64(): number {
    const from = this.offset;
    const value = this.uvarint();
    if (this.offset - from < 10) return value;
    let bits = 0n;
    for (let i = from; i < this.offset; i++) bits |= BigInt(this.buffer[i]! & 0x7f) << BigInt(7 * (i - from));
    return Number(BigInt.asIntN(64, bits));
  }

  /** A signed number in zigzag form; Infinity where Go has Never. */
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

/** Reads records from bytes that arrive in pieces. */
export class RecordDecoder {
  private pending: Uint8Array = NO_BYTES;
  private lastTime = 0;
  private names = new Map<string, string>();
  private consumed = 0;
  /** True once the 0 byte after the last record of a trace file was seen. */
  ended = false;

  /** Takes bytes in and returns the records that are complete now. */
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

  /** Bytes taken in that belong to no record yet: after the end, the hash. */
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
    this.lastTime = t; // only now: a record that is cut short is read again
    return rec;
  }

  /** Names repeat all the time; one string each keeps a long trace small. */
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
  /** The run's identity, as hex: SHA-256 of the records' bytes. */
  hash: string;
}

/** Reads a whole trace file. Throws a TraceError that says what is wrong. */
export function decodeTrace(b: Uint8Array): Trace {
  if (b.length < 8 || utf8.decode(b.subarray(0, 7)) !== MAGIC) {
    throw new TraceError('not-a-trace', 'it does not start with RAFTLAB');
  }
  if (b[7] !== VERSION) {
    throw new TraceError('version', `format version ${b[7]}, this page reads version ${VERSION}`);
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

/** Says whether the records are those that the file's hash was made of. */
export async function traceIsIntact(b: Uint8Array): Promise<boolean> {
  const reader = new Reader(b);
  reader.offset = 8;
  reader.bytes();
  const body = b.slice(reader.offset, b.length - HASH_BYTES - 1);
  const sum = new Uint8Array(await crypto.subtle.digest('SHA-256', body));
  return toHex(sum) === toHex(b.subarray(b.length - HASH_BYTES));
}

export function toHex(b: Uint8Array): string {
  let s = '';
  for (const byte of b) s += byte.toString(16).padStart(2, '0');
  return s;
}
