package check

// votes tracks which servers can have voted for a candidate. A voter must have received a message
// that the candidate sent in its term, and the candidate must have received a later message from
// the voter. Like causality, this does not look into messages.
//
// Message IDs grow with time, so they stand for moments.
type votes struct {
	n       int
	last    uint64     // the latest message
	heard   [][]uint64 // heard[a][b] is the latest message from b that a has received
	told    [][]uint64 // told[a][b] is the latest message from a that b had received, as far as a knows
	carries []uint64   // by message: what its sender had heard from its receiver
	seen    []uint64   // by server: the latest message when its status last changed
	settled []uint64   // by server: the value of seen when its current step began
	since   []uint64   // by server: all messages that it has sent in its term are later than this one
}

func newVotes(n int) votes {
	v := votes{
		n: n, heard: make([][]uint64, n), told: make([][]uint64, n),
		seen: make([]uint64, n), settled: make([]uint64, n), since: make([]uint64, n),
	}
	for i := range n {
		v.heard[i], v.told[i] = make([]uint64, n), make([]uint64, n)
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
	v.carries[id], v.last = v.heard[from][to], max(v.last, id)
}

func (v *votes) receive(at, from int, id uint64) {
	if from >= v.n || id >= uint64(len(v.carries)) {
		return
	}
	v.heard[at][from] = max(v.heard[at][from], id)
	v.told[at][from] = max(v.told[at][from], v.carries[id])
}

// boot notes that a server starts anew.
func (v *votes) boot(at int) { v.seen[at], v.settled[at], v.since[at] = v.last, v.last, v.last }

// step notes that a server begins a step.
func (v *votes) step(at int) { v.settled[at] = v.seen[at] }

// observe notes a change of a server's status. The server may have begun a new term at any time
// since the last change in an earlier step. A change in the same step doesn't count, because other
// goroutines can send messages between GetState's answer and its report.
func (v *votes) observe(at int, newTerm bool) {
	if newTerm {
		v.since[at] = v.settled[at]
	}
	v.seen[at] = v.last
}

// possible returns how many servers can have voted for a server in its term, including itself.
func (v *votes) possible(candidate int) int {
	count := 1
	for _, id := range v.told[candidate] {
		if id > v.since[candidate] {
			count++
		}
	}
	return count
}
