// Package raft implements the Raft consensus algorithm as a pure state machine.
//
// A [Server] takes messages, proposals and the current time. It returns what to
// write to disk, what to send, what to apply, and when to wake it up next. The
// package has no clock, goroutines, disk or network, and its only source of
// randomness is Config.Seed. It does not interpret commands: they belong to the
// service, which is the state that you replicate.
//
// The file example_test.go shows a replicated counter that takes a snapshot,
// restarts and adds a server.
//
// # Starting a server
//
// Do this at the first start and at every restart:
//
//  1. Read the saved state into a [Disk], for example with [ReadDisk]. A server
//     that has never run starts from the zero Disk.
//  2. If Disk.Snapshot.Index is not 0, load Disk.Snapshot.Data into the service.
//     Otherwise start from the service's initial state. No effect asks for this
//     step, and a service that skips it diverges from the others without an error.
//  3. Call [New], with the same Config.ID and Config.Members as the first time.
//
// The server then returns the entries after the snapshot to be applied again, as
// soon as it learns that they are committed.
//
// # Running a server
//
// Pass each incoming message to [Server.Step] and each command to
// [Server.Propose]. Call [Server.Tick] when the time reaches [Server.Deadline].
// After one or more calls that change the server, including [Server.Compact], call
// [Server.Effects]. Finish these steps in order before you call it again:
//
//  1. Persist. If Effects.Snapshot is not nil, replace everything on disk by
//     [AppendImage]'s result and the snapshot's Data. Otherwise, if
//     [Effects.Durable] is true, add [AppendRecord]'s result. Either write must be
//     atomic and synced. If it fails, discard the server and restart from disk.
//  2. Send each of Effects.Messages to the server in its field To.
//  3. If Effects.Restore is set, replace the service's state by the snapshot's Data.
//  4. Apply the entries in Effects.Apply whose Kind is [Command]. Skip the other
//     kinds: they are Raft's own, and their Data is not a command.
//  5. Answer the clients, as the next section explains.
//  6. Set the timer to [Server.Deadline], which may have changed.
//
// The log grows until you pass the service's state to [Server.Compact]. Each server
// compacts independently. The next call of Effects returns the snapshot to persist.
//
// # Answering clients
//
// [Server.Propose] returns an index and a term. Wait until Effects.Apply has an entry
// at that index, of any Kind. If the terms are equal, the command took effect.
// Otherwise another leader replaced it, and the client must retry. If a restored
// snapshot covers the index, the outcome is unknown.
//
// A server's state can be stale, even if it believes that it leads. To read without a
// log entry, call [Server.ReadIndex] and wait for its [Read] in Effects.Reads. If OK
// is false, send the client to the new leader. Otherwise answer once the service has
// applied Read.Index.
//
// # Adding and removing a server
//
// Start a new server with an unused ID, the zero Disk and no Config.Members. On the
// leader, add it as a learner with [Server.ChangeMembership]. Wait until that change
// is complete and the learner's [Server.MatchIndex] is at or near Status.Commit. Then
// make it a voter with a second change. A voter that is far behind can delay commits
// until it catches up.
//
// If the second change fails, compare the indexes again before each retry. A new
// leader's Status.Commit can be too low until it commits an entry of its term, so
// even an empty learner can seem to have caught up.
//
// A removed server may never learn of its removal. Shut it down once the change is
// complete, as [Server.ChangeMembership] defines it.
//
// # What the package leaves out
//
//   - A transport. [AppendMessage] and [DecodeMessage] encode one message. You
//     delimit messages and authenticate their senders.
//   - An address book. A [Membership] holds only IDs, and you map them to addresses.
//     A new server has to answer the leader before it knows the membership.
//   - A log file. You store the image, the snapshot's data and the records, and
//     keep the records separate and in order for [ReadDisk].
//   - Reading from disk on demand. The log and the snapshot must fit in memory. A
//     follower also holds the snapshot that it is receiving. For each follower that
//     is behind, a leader may hold an older snapshot and the entries after it.
//   - Checksums. Decoding rejects malformed bytes, but a flipped bit can go
//     unnoticed. You detect damage, and drop a last record that a crash cut short.
//   - Deduplication of commands. If a client retries after a timeout, its command
//     may be applied twice. Put a client ID and a sequence number into each command,
//     and keep each client's latest number in the service's state (section 8).
//   - Recovery from a lost disk. Never start a member again under its old ID with
//     an empty or outdated disk. It has forgotten its vote and entries that it
//     acknowledged, so committed commands can be lost. The current leader assumes
//     that it still has them, so the member can stay empty, and nothing reports it.
//     Remove the old ID from the membership, and add the machine under a new one.
//
// Names and section numbers refer to the extended Raft paper (Ongaro and
// Ousterhout, "In Search of an Understandable Consensus Algorithm") and to
// Ongaro's dissertation.
package raft
