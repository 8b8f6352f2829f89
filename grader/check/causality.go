package check

import "math/bits"

// causality tracks which servers can know about each uncommitted command. These are the servers
// that a chain of messages connects to the server on which Start was called. A committed entry
// must have reached a majority, and the server that applies it must know about that. This check
// does not look into messages.
//
// Equal commands share one record, because an applied entry doesn't say which Start it comes from.
// That can only overestimate what a server knows.
type causality struct {
	n         int // servers
	groupSize int // of the group, a majority of which must have an entry
	cmds      []trackedCommand
	messages  map[uint64][]uint64 // message -> base, then tracked.reached[sender] of each command
	base      uint64              // number of the first tracked command
	// commitBound is the last index that a leader can have committed, as far as that is known. gaveUp
	// means that it is not, because there were too many messages.
	commitBound uint64
	gaveUp      bool
	// followerBounds has the last index that each follower can have committed before its leader did. Of three servers, the
	// leader and one follower are a majority.
	followerBounds map[follower]uint64
}

// A follower is a server in one term.
type follower struct {
	server int
	term   uint64
}

// trackedCommand is an uncommitted command. reached[s] is the set of servers that the command has
// reached as far as server s can know, as a bit mask.
type trackedCommand struct {
	cmd       string
	reached   []uint64
	results   []startResult
	committed bool
}

// startResult says that Start returned this index and term on a server.
type startResult struct {
	server      int
	term, index uint64
}

// maxTracked limits the number of tracked commands. Above it, the oldest is dropped.
const maxTracked = 64

// maxMessages limits the number of messages that are kept.
const maxMessages = 1 << 16

// start begins to track a command that was passed to Start on a server. open means that the entry of an
// earlier Start of this command may still be applied.
func (x *causality) start(cmd string, at int, outstanding bool) {
	for i := range x.cmds {
		if t := &x.cmds[i]; t.cmd == cmd {
			t.reached[at] |= 1 << at
			t.committed = false
			return
		}
	}
	if outstanding { // that entry was dropped, and a new record would know too little about it
		return
	}
	if len(x.cmds) == maxTracked {
		x.assumeCommitted(&x.cmds[0])
		x.cmds = append(x.cmds[:0:0], x.cmds[1:]...)
		x.base++
	}
	t := trackedCommand{cmd: cmd, reached: make([]uint64, x.n)}
	t.reached[at] = 1 << at
	x.cmds = append(x.cmds, t)
}

// send records what the receiver of a message will know.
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
		// Forgetting messages could cause false alarms, so stop tracking the commands.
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

// receive adds the knowledge of a message's sender to that of its receiver. It reports whether there
// was any.
func (x *causality) receive(at int, id uint64) bool {
	knowledge := x.messages[id]
	if knowledge == nil {
		return false
	}
	// Keep the message, because it may arrive again.
	for i, k := range knowledge[1:] {
		j := int(knowledge[0]) + i - int(x.base)
		if k != 0 && j >= 0 && j < len(x.cmds) {
			x.cmds[j].reached[at] |= k | 1<<at
		}
	}
	return true
}

// addStartResult notes the result of Start for a command.
func (x *causality) addStartResult(cmd string, p startResult) {
	for i := range x.cmds {
		if x.cmds[i].cmd == cmd {
			x.cmds[i].results = append(x.cmds[i].results, p)
			// Start may return late. Servers may have learned about the entry in its term, and moved on.
			for at := range x.n {
				x.updateBoundsForEntry(&x.cmds[i], p, at, p.term)
			}
			return
		}
	}
	x.commitBound = max(x.commitBound, p.index) // it is not tracked any more
}

// assumeCommitted takes a command for committed, because it won't be tracked any more.
func (x *causality) assumeCommitted(t *trackedCommand) {
	for _, p := range t.results {
		x.commitBound = max(x.commitBound, p.index)
	}
}

// updateBounds notes what a server with this term can commit. It must know that a majority has received an entry of
// its term, or that all servers have received an entry of any term.
func (x *causality) updateBounds(at int, term uint64) {
	for i := range x.cmds {
		for _, p := range x.cmds[i].results {
			x.updateBoundsForEntry(&x.cmds[i], p, at, term)
		}
	}
}

func (x *causality) updateBoundsForEntry(t *trackedCommand, p startResult, at int, term uint64) {
	copies := bits.OnesCount64(t.reached[at])
	safe := copies > x.groupSize/2 && p.term >= term
	switch {
	case copies == x.groupSize, safe && p.server == at:
		x.commitBound = max(x.commitBound, p.index)
	case safe:
		f := follower{at, p.term}
		x.followerBounds[f] = max(x.followerBounds[f], p.index)
	}
}

// maxCommitIndex returns the last index that a server can know to be committed. A follower may have heard of another
// server's early commit, because that server may lead by now. A leader has heard of it only if that server has led since.
func (x *causality) maxCommitIndex(at int, servers []server) uint64 {
	last := x.commitBound
	for f, index := range x.followerBounds {
		if index <= x.commitBound {
			delete(x.followerBounds, f) // it adds nothing any more
		} else if f.server == at || !servers[at].leader || servers[f.server].ledTerm > f.term {
			last = max(last, index)
		}
	}
	return last
}

// knownCopies returns the number of servers that the command has reached, as far as server at can
// know. It returns false if the command is not tracked.
func (x *causality) knownCopies(cmd string, at int) (int, bool) {
	for i := range x.cmds {
		if x.cmds[i].cmd == cmd {
			return bits.OnesCount64(x.cmds[i].reached[at]), true
		}
	}
	return 0, false
}

// markCommitted stops tracking a command.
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
