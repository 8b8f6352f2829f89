// This file decodes the messages of raftlab's built-in Raft, which raft/codec.go encodes (version 1). The messages of
// a student's servers are handled in decodedRun.ts.

export interface RaftMessage {
  term: number;
  reject: boolean;
  /**
   * The meaning depends on the message. It is lastLogIndex in a vote request, prevLogIndex in an AppendEntries
   * request, and the matched or rejected index in an AppendEntries reply.
   */
  index: number;
  logTerm: number;
  commit: number;
  /** The terms of the entries in an AppendEntries request. Empty for other messages. */
  entryTerms: number[];
}

const VERSION = 1;

/** Decodes a message body, or returns null if it is not in the built-in Raft's format. */
export function decodeRaftMessage(method: string, b: Uint8Array): RaftMessage | null {
  if (b.length < 8 || b[0] !== VERSION) return null;

  // The first three bytes are the version, the kind of message and the flags.
  let offset = 3;
  const readUvarint = (): number => {
    let value = 0;
    let scale = 1;
    while (offset < b.length) {
      const byte = b[offset++]!;
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
      scale *= 128;
    }
    return value;
  };

  readUvarint(); // skip the sender
  readUvarint(); // skip the receiver
  const m: RaftMessage = {
    reject: (b[2]! & 1) !== 0,
    term: readUvarint(),
    index: readUvarint(),
    logTerm: readUvarint(),
    commit: 0,
    entryTerms: [],
  };

  if (method === 'AppendEntries') {
    m.commit = readUvarint();
    readUvarint(); // skip the round number
    const count = readUvarint();
    let term = m.logTerm;
    // An entry has three parts: its term minus the previous entry's term, the varint (length << 2 | kind), and
    // `length` bytes of data. Only the term is needed.
    for (let i = 0; i < count && offset < b.length; i++) {
      term += readUvarint();
      m.entryTerms.push(term);

      // readUvarint advances offset, so it must run before `+=` reads offset.
      const length = Math.floor(readUvarint() / 4);
      offset += length;
    }
  }
  return m;
}
