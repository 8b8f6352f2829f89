package check

// votes tracks which servers can have voted for a candidate. A voter must have received a message
// that the candidate sent in its term, and the candidate must have received a later message from
// the voter.
//
// GetState tells when a term began, but its answers can be late. If it answers 7, 8 and 9, term 9 may have
// begun before the answer 8 arrived. It can't have begun before the answer 7, because the calls of GetState
// don't overlap. So a call between those two answers counts for term 9, unless it names an earlier term.
//
// Message IDs grow with time, so they stand for moments.
type votes struct {
	n       int
	last    uint64     // the latest message
	heard   [][]uint64 // heard[a][b] is the latest message from b that a has received
	told    [][]uint64 // told[a][b] is the latest message from a that b had received, as far as a knows
	carries []uint64   // by message: what its sender had heard from its receiver
	servers []campaign
}

// A campaign says which messages of a server can belong to its term.
type campaign struct {
	seen    uint64 // the latest message when its status last changed
	settled uint64 // the value of seen when its current step began
	// Its messages after since can belong to its term. Of the earlier ones, only those in doubtful can.
	since    uint64
	doubtful []sentCall
	// after has its calls since the last change of its status, and before those since the change before.
	before, after []sentCall
}

// A sentCall is a call from one server to another.
type sentCall struct {
	id     uint64
	method string
	body   []byte
}

func newVotes(n int) votes {
	v := votes{n: n, heard: make([][]uint64, n), told: make([][]uint64, n), servers: make([]campaign, n)}
	for i := range n {
		v.heard[i] = make([]uint64, n)
		v.told[i] = make([]uint64, n)
	}
	return v
}

func (v *votes) send(from, to int, id uint64) {
	if to >= v.n {
		return
	}
	for uint64(len(v.carries)) <= id {
		v.carries = append(v.carries, 0)
	}
	v.carries[id] = v.heard[from][to]
	v.last = max(v.last, id)
}

// call notes a server's call to another server.
func (v *votes) call(from int, q sentCall) { v.servers[from].after = append(v.servers[from].after, q) }

func (v *votes) receive(at, from int, id uint64) {
	if from >= v.n || id >= uint64(len(v.carries)) {
		return
	}
	v.heard[at][from] = max(v.heard[at][from], id)
	v.told[at][from] = max(v.told[at][from], v.carries[id])
}

// boot notes that a server starts anew.
func (v *votes) boot(at int) { v.servers[at] = campaign{seen: v.last, settled: v.last, since: v.last} }

// step notes that a server begins a step.
func (v *votes) step(at int) { v.servers[at].settled = v.servers[at].seen }

// observe notes a change of a server's status.
func (v *votes) observe(at int, newTerm bool) {
	s := &v.servers[at]
	if newTerm {
		s.since = s.settled
		s.doubtful = s.before
	}
	s.seen = v.last
	s.before = s.after
	s.after = nil
}

// possible returns how many servers can have voted for a server in its term, including itself. older reports
// whether a call is known to belong to an earlier term.
func (v *votes) possible(candidate int, older func(sentCall) bool) int {
	s := &v.servers[candidate]
	since := s.since
	for _, q := range s.doubtful {
		if q.id <= since && !older(q) {
			since = q.id - 1
		}
	}
	count := 1
	for _, id := range v.told[candidate] {
		if id > since {
			count++
		}
	}
	return count
}
