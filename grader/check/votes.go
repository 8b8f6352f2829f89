package check

// voteTracker tracks which servers can have voted for a candidate. A voter must have received a message
// that the candidate sent in its term, and the candidate must have received a later message from
// the voter.
//
// GetState tells when a term began, but its answers can be late. If it answers 7, 8 and 9, term 9 may have
// begun before the answer 8 arrived. It can't have begun before the answer 7, because the calls of GetState
// don't overlap. So a call between those two answers counts for term 9, unless it names an earlier term.
//
// Message IDs grow with time, so they stand for moments.
type voteTracker struct {
	n            int
	lastID       uint64     // the latest message
	received     [][]uint64 // heard[a][b] is the latest message from b that a has received
	acked        [][]uint64 // told[a][b] is the latest message from a that b had received, as far as a knows
	implicitAcks []uint64   // by message: what its sender had heard from its receiver
	servers      []campaign
}

// A campaign says which messages of a server can belong to its term.
type campaign struct {
	lastChange       uint64 // the latest message when its status last changed
	changeBeforeStep uint64 // the value of seen when its current step began
	// Its messages after since can belong to its term. Of the earlier ones, only those in doubtful can.
	termStart      uint64
	ambiguousCalls []sentCall
	// recentCalls has its calls since the last change of its status, and before those since the change before.
	previousCalls, recentCalls []sentCall
}

// A sentCall is a call from one server to another.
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

// call notes a server's call to another server.
func (v *voteTracker) call(from int, q sentCall) {
	v.servers[from].recentCalls = append(v.servers[from].recentCalls, q)
}

func (v *voteTracker) receive(at, from int, id uint64) {
	if from >= v.n || id >= uint64(len(v.implicitAcks)) {
		return
	}
	v.received[at][from] = max(v.received[at][from], id)
	v.acked[at][from] = max(v.acked[at][from], v.implicitAcks[id])
}

// boot notes that a server starts anew.
func (v *voteTracker) boot(at int) {
	v.servers[at] = campaign{lastChange: v.lastID, changeBeforeStep: v.lastID, termStart: v.lastID}
}

// beginStep notes that a server begins a step.
func (v *voteTracker) beginStep(at int) { v.servers[at].changeBeforeStep = v.servers[at].lastChange }

// observe notes a change of a server's status.
func (v *voteTracker) observe(at int, newTerm bool) {
	s := &v.servers[at]
	if newTerm {
		s.termStart = s.changeBeforeStep
		s.ambiguousCalls = s.previousCalls
	}
	s.lastChange = v.lastID
	s.previousCalls = s.recentCalls
	s.recentCalls = nil
}

// maxVotes returns how many servers can have voted for a server in its term, including itself. older reports
// whether a call is known to belong to an earlier term.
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
