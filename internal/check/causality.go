package check

import "math/bits"

// The type causality detects commits without a majority. For each uncommitted command, it tracks how many copies of the
// command each server can at most know of.
//
// It does not decode messages, but assumes that each message carries everything that its sender knows. For example,
// Start(x) is called on S0. After any message from S0 to S1, S1 may have x, and may know of two copies. S0 can know of
// the second copy only after a message comes back from S1, directly or through other servers. A server that applies x
// must know of copies on a majority.
//
// Equal commands share one trackedCommand, because an applied entry does not identify its call of Start. That can only
// overestimate a server's knowledge.
type causality struct {
	n         int              // number of servers in all groups
	groupSize int              // number of servers in this Raft group
	cmds      []trackedCommand // oldest first

	// The map `messages` records what the sender of each message knew when it sent the message. The key is the message
	// ID. The value is a copy of [base, cmds[0].reached[sender], cmds[1].reached[sender], ...].
	messages map[uint64][]uint64
	// base is the number of commands that were removed from the front of cmds.
	base uint64

	// commitBound is the highest index that a leader may have committed.
	commitBound uint64
	// gaveUp means that maxMessages was exceeded, so commitBound is no longer reliable.
	gaveUp bool
	// followerBounds maps each follower to the highest index that it may have committed before its leader did. For
	// example, a follower in a cluster of three knows of a majority as soon as it receives an entry: the leader and
	// itself.
	followerBounds map[follower]uint64
}

// A follower identifies a server during one term.
type follower struct {
	server int
	term   uint64
}

// A trackedCommand is a command that was passed to Start.
type trackedCommand struct {
	cmd string
	// reached[s] is a bit mask of servers. Bit i is set if server s could have learned that server i has the command.
	reached   []uint64
	results   []startResult // one for each call of Start that accepted the command
	committed bool
}

// A startResult is the term and index that Start returned on a server.
type startResult struct {
	server      int
	term, index uint64
}

// maxTracked limits the number of tracked commands. At the limit, a new command replaces the oldest.
const maxTracked = 64

// maxMessages limits the size of the map causality.messages.
const maxMessages = 1 << 16

// start begins to track a command that was passed to Start on the given node. The flag `outstanding` is true if the
// same command was started before, and that earlier entry may still be applied.
func (x *causality) start(cmd string, node int, outstanding bool) {
	for i := range x.cmds {
		if t := &x.cmds[i]; t.cmd == cmd {
			t.reached[node] |= 1 << node
			t.committed = false
			return
		}
	}

	if outstanding {
		// We no longer know which servers have the earlier entry. If we counted copies from scratch, applying that
		// entry could be misreported as a commit without a majority.
		return
	}

	if len(x.cmds) == maxTracked {
		x.assumeCommitted(&x.cmds[0])
		x.cmds = append(x.cmds[:0:0], x.cmds[1:]...)
		x.base++
	}

	t := trackedCommand{cmd: cmd, reached: make([]uint64, x.n)}
	t.reached[node] = 1 << node
	x.cmds = append(x.cmds, t)
}

// send records what the sender of a message may know at this moment: which servers have which commands.
func (x *causality) send(from int, id uint64) {
	if len(x.cmds) == 0 {
		return
	}

	knowledge := make([]uint64, len(x.cmds)+1)
	knowledge[0] = x.base
	union := uint64(0)
	for i := range x.cmds {
		knowledge[i+1] = x.cmds[i].reached[from]
		union |= knowledge[i+1]
	}
	if union == 0 {
		return
	}

	if len(x.messages) == maxMessages {
		// Forgetting only some messages could cause false positives, so stop tracking all current commands.
		x.base += uint64(len(x.cmds))
		x.cmds = nil
		x.messages = nil
		x.gaveUp = true
		return
	}

	if x.messages == nil {
		x.messages = map[uint64][]uint64{}
	}
	x.messages[id] = knowledge
}

// receive lets a node learn what the sender of a message knew about which servers have which commands. It returns
// false if nothing is recorded for the message.
func (x *causality) receive(node int, id uint64) bool {
	knowledge := x.messages[id]
	if knowledge == nil {
		return false
	}

	// The message stays in x.messages, because a duplicate may arrive later.
	for i, k := range knowledge[1:] {
		j := int(knowledge[0]) + i - int(x.base) // the command's current position in x.cmds
		if k != 0 && j >= 0 && j < len(x.cmds) {
			x.cmds[j].reached[node] |= k | 1<<node
		}
	}
	return true
}

// addStartResult records the term and index that Start returned for a command.
func (x *causality) addStartResult(cmd string, entry startResult) {
	for i := range x.cmds {
		if x.cmds[i].cmd == cmd {
			x.cmds[i].results = append(x.cmds[i].results, entry)
			// Start may return so late that the entry is already replicated and a new term has begun. Give the servers
			// the benefit of the doubt: assume that they learned of all copies during the entry's own term.
			for node := range x.n {
				x.updateBoundsForEntry(&x.cmds[i], entry, node, entry.term)
			}
			return
		}
	}

	// The command is no longer tracked, so assume that it is committed.
	x.commitBound = max(x.commitBound, entry.index)
}

// assumeCommitted raises commitBound to cover a command that will no longer be tracked.
func (x *causality) assumeCommitted(t *trackedCommand) {
	for _, entry := range t.results {
		x.commitBound = max(x.commitBound, entry.index)
	}
}

// updateBounds finds the entries that a node in the given term may commit, judging by the copies that it can know of.
// It raises commitBound and followerBounds to their indexes.
func (x *causality) updateBounds(node int, term uint64) {
	for i := range x.cmds {
		for _, entry := range x.cmds[i].results {
			x.updateBoundsForEntry(&x.cmds[i], entry, node, term)
		}
	}
}

// updateBoundsForEntry checks whether a node, which is in the given term, may commit the entry. The node must know of
// copies on a majority, or on all servers if the entry is from an earlier term. If it does, commitBound or the node's
// element of followerBounds is raised to entry.index.
func (x *causality) updateBoundsForEntry(t *trackedCommand, entry startResult, node int, term uint64) {
	copies := bits.OnesCount64(t.reached[node])
	safe := copies > x.groupSize/2 && entry.term >= term
	switch {
	case copies == x.groupSize, safe && entry.server == node:
		x.commitBound = max(x.commitBound, entry.index)
	case safe:
		f := follower{node, entry.term}
		x.followerBounds[f] = max(x.followerBounds[f], entry.index)
	}
}

// maxCommitIndex returns the highest index that the given node can know to be committed.
//
// That is at least commitBound. In addition, some follower F may have committed a higher index before its leader did.
// The node can know of F's commit in three cases:
//
//   - The node is F.
//   - The node is not a leader, so F may be its leader by now.
//   - F led a later term, and so could announce the commit.
func (x *causality) maxCommitIndex(node int, servers []server) uint64 {
	last := x.commitBound
	for f, index := range x.followerBounds {
		if index <= x.commitBound {
			delete(x.followerBounds, f) // commitBound already covers this index
		} else if f.server == node || !servers[node].leader || servers[f.server].ledTerm > f.term {
			last = max(last, index)
		}
	}
	return last
}

// knownCopies returns how many servers have the command, as far as the given node can possibly know. It returns false
// if the command is not tracked.
func (x *causality) knownCopies(cmd string, node int) (int, bool) {
	for i := range x.cmds {
		if x.cmds[i].cmd == cmd {
			return bits.OnesCount64(x.cmds[i].reached[node]), true
		}
	}
	return 0, false
}

// markCommitted marks a command as committed, and removes committed commands from the front of x.cmds. Commands in the
// middle must stay, because x.messages refers to commands by position.
func (x *causality) markCommitted(cmd string) {
	left := 0
	for i := range x.cmds {
		if x.cmds[i].cmd == cmd {
			x.cmds[i].committed = true
		}
		if !x.cmds[i].committed {
			left++
		}
	}

	for len(x.cmds) > 0 && x.cmds[0].committed {
		x.cmds = x.cmds[1:]
		x.base++
	}
	if left == 0 {
		x.base += uint64(len(x.cmds))
		x.cmds = nil
		x.messages = nil
	}
}
