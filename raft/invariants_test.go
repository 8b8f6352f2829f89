package raft_test

import (
	"bytes"
	"fmt"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/raft"
)

// invariants watches a simulated cluster and records the first violation of Raft's safety properties (Figure 3 of the
// paper). It also checks the underlying rules, such as one vote per term.
type invariants struct {
	nodes       []nodeView
	leaders     map[uint64]int         // Election Safety: the leader of each term
	entries     map[slot]entry         // Log Matching: the entry at each (index, term)
	committed   []sim.LogEntry         // committed[i] is the entry at index i+1
	committedIn []uint64               // the term in which committed[i] was first seen to be committed
	applied     map[uint64][]byte      // State Machine Safety: the command at each index
	votes       map[int]map[uint64]int // votes[server][term] is the candidate that the server voted for
	violation   string
	elections   int
	commits     uint64
	snapshots   int
	sends       int      // the number of messages in the current one-second window
	second      sim.Time // the start of that window
}

// stormLimit is the maximum number of messages per virtual second. It is ten times what these clusters need. Beyond
// the limit, Watch panics to end the run, because simulating such a message storm would take minutes.
const stormLimit = 20_000

// A slot identifies a log entry.
type slot struct{ index, term uint64 }

// An entry holds the data of a log entry, and the term of the entry before it.
type entry struct {
	prevTerm uint64
	data     []byte
}

// nodeView is the state of one server, reconstructed from the simulator's records.
type nodeView struct {
	status    sim.Status
	seen      bool           // whether the server reported its status since its last restart
	term      uint64         // highest term, including before restarts
	base      slot           // the last entry that the snapshot includes
	log       []sim.LogEntry // the entries after base
	truncated bool           // whether the log was truncated since the last reported status
	applied   uint64
}

func newInvariants(nodes int) *invariants {
	v := &invariants{nodes: make([]nodeView, nodes), leaders: map[uint64]int{}, entries: map[slot]entry{},
		applied: map[uint64][]byte{}, votes: map[int]map[uint64]int{}}
	for n := range nodes {
		v.votes[n] = map[uint64]int{}
	}
	return v
}

func (v *invariants) violate(r *sim.Record, format string, args ...any) {
	if v.violation == "" {
		v.violation = fmt.Sprintf("at %.6f s, server %d: ", float64(r.T)/1e9, r.Node) + fmt.Sprintf(format, args...)
	}
}

func (n *nodeView) at(index uint64) (sim.LogEntry, bool) {
	if index <= n.base.index || index > n.base.index+uint64(len(n.log)) {
		return sim.LogEntry{}, false
	}
	return n.log[index-n.base.index-1], true
}

// Watch checks one event of the simulation. The simulator calls it for every event.
func (v *invariants) Watch(r *sim.Record) {
	if r.Node < 0 || r.Node >= len(v.nodes) {
		return
	}
	n := &v.nodes[r.Node]
	switch r.Kind {
	case sim.RecBoot:
		*n = nodeView{term: n.term}
	case sim.RecFault:
		v.violate(r, "fault: %s: %s", r.Name, r.Data)
	case sim.RecLogCompact:
		v.compact(n, r)
	case sim.RecLogWrite:
		v.write(n, r)
	case sim.RecSend:
		if r.T-v.second >= sim.Second {
			v.sends, v.second = 0, r.T
		}
		if v.sends++; v.sends > stormLimit {
			panic(fmt.Sprintf("message storm: more than %d messages within a second", stormLimit))
		}
		if r.Name == raft.RequestVoteReply.String() {
			v.vote(n, r)
		}
	case sim.RecObserve:
		v.observe(n, r)
	case sim.RecApply:
		v.apply(n, r)
	case sim.RecApplySnapshot:
		if r.Index <= n.applied {
			v.violate(r, "State Machine Safety: a snapshot up to %d replaces the state at %d", r.Index, n.applied)
		}
		n.applied = r.Index
		v.snapshots++
	}
}

func (v *invariants) compact(n *nodeView, r *sim.Record) {
	if r.Index < n.base.index {
		v.violate(r, "the start of the log moved back from %d to %d", n.base.index, r.Index)
	}
	if e, ok := n.at(r.Index); ok && e.Term == r.Term {
		n.log = n.log[r.Index-n.base.index:]
	} else {
		n.log = nil
	}
	n.base = slot{r.Index, r.Term}

	if c := uint64(len(v.committed)); r.Index <= c && r.Index > 0 && v.committed[r.Index-1].Term != r.Term {
		v.violate(r, "snapshot %d has term %d, but the entry committed there has term %d",
			r.Index, r.Term, v.committed[r.Index-1].Term)
	}

	// A server that just restarted begins with the state of its saved snapshot.
	if !n.seen {
		n.applied = r.Index
	}
}

// write applies a log write to n.log, and checks Log Matching. Entries with the same index and term must hold the same
// command, and their predecessors must have the same term. By induction, all earlier entries are then equal too.
func (v *invariants) write(n *nodeView, r *sim.Record) {
	if r.Index <= n.base.index || r.Index > n.base.index+uint64(len(n.log))+1 {
		v.violate(r, "log write at %d leaves a gap after %d+%d", r.Index, n.base.index, len(n.log))
		return
	}

	keep := r.Index - n.base.index - 1
	for i := keep; i < uint64(len(n.log)); i++ {
		if i-keep >= uint64(len(r.Entries)) || r.Entries[i-keep].Term != n.log[i].Term {
			n.truncated = true
		}
	}
	n.log = append(n.log[:keep:keep], r.Entries...)

	prev := n.base.term
	if keep > 0 {
		prev = n.log[keep-1].Term
	}
	for i, e := range r.Entries {
		at := slot{r.Index + uint64(i), e.Term}
		if e.Term < prev {
			v.violate(r, "the term at %d is %d, before it %d", at.index, e.Term, prev)
		}
		old, ok := v.entries[at]
		if !ok {
			v.entries[at] = entry{prev, e.Data}
		} else if old.prevTerm != prev || !bytes.Equal(old.data, e.Data) {
			v.violate(r, "Log Matching: entry %d of term %d is %q after term %d here, %q after term %d elsewhere",
				at.index, at.term, e.Data, prev, old.data, old.prevTerm)
		}
		prev = e.Term
	}
}

// vote checks a RequestVoteReply that a server sends. After granting a vote, the server must not vote for another
// candidate in that term, even after a crash.
func (v *invariants) vote(n *nodeView, r *sim.Record) {
	var m raft.Message
	if err := raft.DecodeMessage(r.Data, &m); err != nil || m.Reject {
		return
	}
	n.term = max(n.term, m.Term)
	if old, ok := v.votes[r.Node][m.Term]; ok && old != r.Peer {
		v.violate(r, "sent a vote to %d after one for %d in term %d", r.Peer, old, m.Term)
	}
	v.votes[r.Node][m.Term] = r.Peer
}

// observe checks a server's new status against its previous status and against the other servers.
func (v *invariants) observe(n *nodeView, r *sim.Record) {
	s := *r.Status
	if s.Term < n.term {
		v.violate(r, "the term decreased from %d to %d", n.term, s.Term)
	}
	n.term = max(n.term, s.Term)
	if old, ok := v.votes[r.Node][s.Term]; ok && old != s.Vote {
		v.violate(r, "voted for %d and then for %d in term %d", old, s.Vote, s.Term)
	}
	if s.Vote >= 0 {
		v.votes[r.Node][s.Term] = s.Vote
	}

	was := n.status
	if n.seen && s.Commit < was.Commit {
		v.violate(r, "the commit index decreased from %d to %d", was.Commit, s.Commit)
	}
	if s.Applied > s.Commit || s.Commit > s.Last || s.First > s.Commit+1 {
		v.violate(r, "out of order: first %d, applied %d, commit %d, last %d", s.First, s.Applied, s.Commit, s.Last)
	}

	led := n.seen && was.Role == sim.Leader && was.Term == s.Term // the server was already the leader of this term
	if led && s.Role == sim.Leader && n.truncated {
		v.violate(r, "Leader Append-Only: the leader of term %d truncated its log", s.Term)
	}
	n.status, n.seen, n.truncated = s, true, false
	if s.Role == sim.Leader && !led {
		v.elections++
		if other, ok := v.leaders[s.Term]; ok {
			v.violate(r, "Election Safety: it leads in term %d, but server %d did so before", s.Term, other)
		}
		v.leaders[s.Term] = r.Node
		for i := range v.committed {
			if v.committedIn[i] < s.Term {
				v.mustHave(n, r, uint64(i+1))
			}
		}
	}

	// Check the entries that this server newly committed. If another server committed an index first, the entries must
	// be equal. Otherwise, all leaders of later terms must have the entry.
	for i := max(n.base.index+1, was.Commit+1); i <= s.Commit; i++ {
		e, ok := n.at(i)
		if !ok {
			v.violate(r, "commit index %d is beyond the log", i)
			return
		}
		if i <= uint64(len(v.committed)) {
			if c := v.committed[i-1]; c.Term != e.Term || !bytes.Equal(c.Data, e.Data) {
				v.violate(r, "State Machine Safety: it committed %q of term %d at %d, but %q of term %d is committed there",
					e.Data, e.Term, i, c.Data, c.Term)
			}
			continue
		}
		if i != uint64(len(v.committed))+1 {
			v.violate(r, "it committed %d, but only %d entries are known to be committed", i, len(v.committed))
			return
		}
		v.committed, v.committedIn = append(v.committed, e), append(v.committedIn, s.Term)
		v.commits++
		for m := range v.nodes {
			if o := &v.nodes[m]; o.seen && o.status.Role == sim.Leader && o.status.Term > s.Term {
				v.mustHave(o, r, i)
			}
		}
	}
}

// mustHave checks Leader Completeness: the leader n must have the committed entry with this index.
func (v *invariants) mustHave(n *nodeView, r *sim.Record, index uint64) {
	if index <= n.base.index {
		return
	}
	if e, ok := n.at(index); !ok || e.Term != v.committed[index-1].Term {
		v.violate(r, "Leader Completeness: the leader of term %d lacks entry %d, committed in term %d",
			n.status.Term, index, v.committed[index-1].Term)
	}
}

func (v *invariants) apply(n *nodeView, r *sim.Record) {
	if r.Index <= n.applied {
		v.violate(r, "applied %d after %d", r.Index, n.applied)
	}

	// A server may skip no-ops and membership changes, but no commands. The commands of TestRandomFaults start with
	// "c".
	for i := n.applied + 1; i < r.Index; i++ {
		if e, ok := n.at(i); ok && bytes.HasPrefix(e.Data, []byte("c")) {
			v.violate(r, "applied %d after %d and skipped %d", r.Index, n.applied, i)
		}
	}

	n.applied = r.Index
	old, ok := v.applied[r.Index]
	if !ok {
		v.applied[r.Index] = r.Data
	} else if !bytes.Equal(old, r.Data) {
		v.violate(r, "State Machine Safety: applied %q at %d, but another server applied %q", r.Data, r.Index, old)
	}
	if r.Index > uint64(len(v.committed)) || !bytes.Equal(v.committed[r.Index-1].Data, r.Data) {
		v.violate(r, "applied %q at %d, but something else is committed there", r.Data, r.Index)
	}
}
