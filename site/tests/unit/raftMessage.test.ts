// Tests the decoder for the built-in Raft's messages. raft/codec.go describes the format.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeRaftMessage } from '../../src/player/raftMessage.ts';

test('each entry of an AppendEntries has its own term, whatever its length', () => {
  const body = [
    [1, 0, 0, 1, 2], // version, kind (ignored), flags, sender, receiver
    [5, 7, 1, 6, 0, 4], // term, prevLogIndex, prevLogTerm, commit, round, number of entries
    [1, 1 << 2, 97], // term 2, one byte
    [0, 0], // term 2, no data
    [1, 0x80, 1, ...new Uint8Array(32).fill(98)], // term 3, with a length that takes two bytes
    [2, 1 << 2, 99], // term 5, one byte
  ].flat();
  assert.deepEqual(decodeRaftMessage('AppendEntries', Uint8Array.from(body))?.entryTerms, [2, 2, 3, 5]);
});
