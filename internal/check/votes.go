package check

// A voteTracker computes an upper bound on the votes of a candidate. A vote needs a round trip: the voter receives a
// message that the candidate sent in its current term, and the candidate then receives a later message from the voter.
//
// The tracker learns about new terms from GetState, whose answers can be late. Suppose that GetState returns the terms
// 7, 8 and 9. Term 9 may have begun before GetState returned 8. It cannot have begun before GetState returned 7,
// because the calls don't overlap. So an RPC that was sent between the answers 7 and 8 counts for term 9, unless the
// request itself contains an earlier term.
//
// Message IDs increase over time, so the tracker uses them as timestamps.
type voteTracker struct {
	n      int    // number of servers
	lastID uint64 // ID of the latest message between servers

	// received[i][j] is the ID of the latest message that server i received from server j.
	received [][]uint64
	// acked[i][j] is the ID of the latest message from server i to server j that completed a round trip: j received
	// it, and i then received a later message from j.
	acked [][]uint64
	// implicitAcks[id] is the message whose arrival the message `id` proves. For example, if A receives message 5 from
	// B and then sends message 8 to B, implicitAcks[8] is 5.
	implicitAcks []uint64

	servers []campaign
}

// A campaign tracks which of a server's messages may belong to its current term.
type campaign struct {
	lastChange       uint64 // ID of the cluster's latest message when this server last reported a new term or role
	changeBeforeStep uint64 // the value of lastChange before the server began to handle its current event

	// termStart is a message ID. All messages after it may belong to the current term.
	termStart uint64
	// ambiguousCalls are RPCs that may belong to the current term even if they were sent before termStart. That is
	// possible because GetState can report a new term late.
	ambiguousCalls []sentCall

	// recentCalls are the RPCs that the server sent since it last reported a new term or role. previousCalls are the
	// RPCs that it sent between that report and the one before.
	previousCalls, recentCalls []sentCall
}

// A sentCall is an RPC request from one server to another.
type sentCall struct {
	id     uint64
	method string
	body   []byte
}

func newVoteTracker(n int) voteTracker {
	v := voteTracker{n: n, received: make([][]uint64, n), acked: make([][]uint64, n), servers: make([]campaign, n)}
	for i := range n {
		v.received[i] = make([]uint64, n)
		v.acked[i] = make([]uint64, n)
	}
	return v
}

// send records a request or reply. It ignores messages to clients.
func (v *voteTracker) send(from, to int, id uint64) {
	if to >= v.n {
		return
	}

	for uint64(len(v.implicitAcks)) <= id {
		v.implicitAcks = append(v.implicitAcks, 0)
	}
	v.implicitAcks[id] = v.received[from][to]
	v.lastID = max(v.lastID, id)
}

// call remembers an RPC request, so that maxVotes can decode its term if needed.
func (v *voteTracker) call(from int, q sentCall) {
	v.servers[from].recentCalls = append(v.servers[from].recentCalls, q)
}

// receive records the arrival of a message. It ignores messages from clients.
func (v *voteTracker) receive(node, from int, id uint64) {
	if from >= v.n || id >= uint64(len(v.implicitAcks)) {
		return
	}
	v.received[node][from] = max(v.received[node][from], id)
	v.acked[node][from] = max(v.acked[node][from], v.implicitAcks[id])
}

// boot resets the state of a server that starts, because its messages from before a restart earn no votes.
func (v *voteTracker) boot(node int) {
	v.servers[node] = campaign{lastChange: v.lastID, changeBeforeStep: v.lastID, termStart: v.lastID}
}

// beginStep records that a server begins to handle an event.
func (v *voteTracker) beginStep(node int) {
	v.servers[node].changeBeforeStep = v.servers[node].lastChange
}

// observe records that a server reported a new term or role.
func (v *voteTracker) observe(node int, newTerm bool) {
	s := &v.servers[node]
	if newTerm {
		s.termStart = s.changeBeforeStep
		s.ambiguousCalls = s.previousCalls
	}

	s.lastChange = v.lastID
	s.previousCalls = s.recentCalls
	s.recentCalls = nil
}

// maxVotes returns the highest number of votes that a candidate can have in its current term, including its own vote.
// The function `older` reports whether an RPC is known to belong to an earlier term.
func (v *voteTracker) maxVotes(candidate int, older func(sentCall) bool) int {
	s := &v.servers[candidate]
	since := s.termStart
	for _, q := range s.ambiguousCalls {
		if q.id <= since && !older(q) {
			since = q.id - 1
		}
	}

	count := 1
	for _, id := range v.acked[candidate] {
		if id > since {
			count++
		}
	}
	return count
}
