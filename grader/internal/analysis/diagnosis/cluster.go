package diagnosis

// This file keeps the replay's picture of the cluster up to date. The rules only read it.

import (
	"math/bits"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/analysis/roles"
	"github.com/raftlab/raftlab/grader/sim"
)

// An office is what is known about the leader of a term.
type office struct {
	leader, since int
	log           map[int64]int64 // terms by index
	confirmed     []int64         // by each follower, as far as the leader has heard
	confirmedAt   []int
	commit        int64
}

// A state is what a server holds at a position. Values without a confirmed role are 0.
type state struct {
	at                 int
	term, vote, commit int64
	leads              bool
	log                roles.Log
}

type server struct {
	id    int
	state // between two critical sections; while it is down, before the crash
	life

	votes    map[int64][]*call // that it has given, by term; to itself with a request
	voters   map[int64]uint64  // that have said yes to it, by term, as a bit mask
	granted  map[int64]uint64  // those of them that are certain not to have answered a poll
	spent    map[int64]uint64  // servers that have answered it after voting, for it or for a rival, likewise
	led      map[int64]bool    // the terms for which GetState has said so
	acted    map[int64]bool    // the terms in which it has sent a leader's request
	promised *call             // its highest confirmation in its latest term
	saves    []int
	crashes  []int
	snapshot int64 // the index of the saved one
	told     int64 // the highest term that it has been in when it sent a message with it
	observed int64 // its term, from GetState
}

// life is what a crash erases.
type life struct {
	delayed []int32 // goroutines that have sent nothing since a long hold

	running bool
	made    bool // Make has returned
	heard   bool // a message has arrived
	boot    int
	calm    int // when it last had a reason not to start an election

	writer  int32 // the goroutine that has changed variables since state; 0 if none has
	holding bool  // the writer is in the middle of a critical section, or has ended with a save
	heldAt  int

	links     []link
	handled   *call // the last request that it has got
	heartbeat *call // the last one from its leader
	rejected  *call // the last one that gave it no reason to wait
	oldVote   *call // the last vote that came for an earlier term
	lastVote  *call // the last reply to a request for a vote
	wonBy     *call // the last vote that has completed a majority

	unread    bool // its service has stopped reading
	applied   int64
	command   int64 // at that index
	appliedAt int
	known     []*call // from which it knows that more is committed, with growing indexes
}

// A link is a server's view of its calls to one peer.
type link struct {
	sent, returned *call
	lowest         int64 // the oldest index that was tried since the last progress
	// last says why the latest reply has brought no progress. count has the number of such replies of each kind.
	last  setback
	count [setbacks]int
}

// A setback is a reply that confirms nothing new.
type setback int

const (
	noSetback   setback = iota
	sentNothing         // the request had no entries, although the follower lacks some
	wentBackOne         // it began one entry before the oldest one that was tried
	sentSame            // it began where an earlier one did
	setbacks
)

// reached reports whether the latest reply is the nth setback of a kind.
func (l *link) reached(kind setback, n int) bool { return l.last == kind && l.count[kind] == n }

// count returns the number of some voters, with the candidate itself.
func count(voters uint64, candidate *server) int { return bits.OnesCount64(voters | 1<<candidate.id) }

// elected reports whether a server is certain to have won a term.
func (r *replay) elected(s *server, term int64) bool { return 2*count(s.granted[term], s) > r.Servers }

// unelected reports whether a server is certain not to have won a term.
func (r *replay) unelected(s *server, term int64) bool {
	return 2*count(s.voters[term], s) <= r.Servers && !r.unreadableVotes
}

func (s *server) votedTwice(term int64) bool {
	return slices.ContainsFunc(s.votes[term], func(c *call) bool { return c.From != s.votes[term][0].From })
}

// candidacy returns a server's first request for votes in a term, or nil.
func (s *server) candidacy(term int64) *call {
	if i := slices.IndexFunc(s.votes[term], func(c *call) bool { return c.From == s.id }); i >= 0 {
		return s.votes[term][i]
	}
	return nil
}

// countVote notes a reply to a candidate.
func (r *replay) countVote(s *server, c *call) {
	s.lastVote = c
	if !c.Accepted() {
		return
	}
	if c.isVote() && c.term() < s.term {
		s.oldVote = c
	}
	hadWon := r.elected(s, c.term())
	s.voters[c.term()] |= 1 << c.To
	if c.isVote() {
		s.granted[c.term()] |= 1 << c.To
	}
	if !hadWon && r.elected(s, c.term()) {
		s.wonBy = c
	}
}

// officeOf returns the office of a term if s holds it, or nil.
func (r *replay) officeOf(s *server, term int64) *office {
	if o := r.offices[term]; o != nil && o.leader == s.id {
		return o
	}
	return nil
}

// takeOffice notes the log and the commit index of a leader.
func (r *replay) takeOffice(s *server, now state) {
	if !now.leads || r.Term == "" || r.unelected(s, now.term) {
		return
	}
	if r.offices[now.term] == nil {
		r.offices[now.term] = &office{
			leader: s.id, since: now.at, log: map[int64]int64{},
			confirmed: make([]int64, r.Servers), confirmedAt: make([]int, r.Servers),
		}
	}
	if o := r.officeOf(s, now.term); o != nil {
		for i := now.log.Last(); now.log.Has(i) && o.log[i] == 0; i-- {
			o.log[i] = now.log.Term(i)
		}
		o.commit = max(o.commit, now.commit)
	}
}

// leaveOffice notes the entries that a leader has added in the critical section in which it has stepped down.
func (r *replay) leaveOffice(s *server, old state) {
	o := r.officeOf(s, old.term)
	if o == nil || !old.leads || !r.logsKnown(s, old) {
		return
	}
	for i := firstDifference(old.log, s.log); i <= s.log.Last(); i++ {
		if s.log.Term(i) == old.term && o.log[i] == 0 {
			o.log[i] = old.term
		}
	}
}

// logsKnown reports whether a change of a server's log can be judged.
func (r *replay) logsKnown(s *server, old state) bool {
	return old.log.Known && s.log.Known && r.Role != ""
}

// firstDifference returns the first index after both snapshots at which two logs differ.
func firstDifference(a, b roles.Log) int64 {
	i := max(a.Base, b.Base) + 1
	for a.Has(i) && b.Has(i) && a.Term(i) == b.Term(i) {
		i++
	}
	return i
}

// newCommit returns the index up to which a server has just committed its log. ok is false if it has not.
func (r *replay) newCommit(s *server, old state) (i int64, ok bool) {
	i = min(s.commit, s.log.Last())
	return i, s.log.Known && r.Role != "" && i > min(old.commit, old.log.Last())
}

// commitsAsFollower reports whether a server has just committed an entry that it can only know about from a leader.
func (r *replay) commitsAsFollower(s *server, old state, i int64) bool {
	follows := !s.leads && r.officeOf(s, s.term) == nil
	steppedDownSince := old.leads && r.committed[i] == 0
	return follows && !steppedDownSince && r.isNews(s, i)
}

// isNews reports whether a server has an entry that isn't known to be committed.
func (r *replay) isNews(s *server, i int64) bool {
	return s.log.Has(i) && r.committed[i] != s.log.Term(i)
}

// noteCommit notes the entries that a leader has just committed.
func (r *replay) noteCommit(s *server, old state) {
	i, ok := r.newCommit(s, old)
	if !ok || r.commitsAsFollower(s, old, i) {
		return
	}
	for ; s.log.Has(i) && r.committed[i] == 0; i-- {
		r.committed[i] = s.log.Term(i)
	}
}

// termAt returns the term of an entry in a log or in its snapshot, or 0 if it is unknown.
func (r *replay) termAt(l roles.Log, i int64) int64 {
	if i <= l.Base {
		return r.committed[i]
	}
	return l.Term(i)
}

// regains returns the healed of a finding about an entry that a server lacks.
func (r *replay) regains(s *server, i, term int64) func() bool {
	return func() bool {
		if i <= s.log.Base {
			return r.committed[i] == term
		}
		return !s.log.Lacks(i, term)
	}
}

// promise notes that a server has accepted a request of its leader.
func (s *server) promise(c *call) {
	p := s.promised
	higher := p == nil || p.term() < c.term() || p.end() < c.end()
	if higher && !c.request.Chunk {
		s.promised = c
	}
	if c.isAppend() && c.located() {
		s.learn(c)
	}
}

// promisedIn returns the highest index that a server has confirmed in a term, or 0.
func (s *server) promisedIn(term int64) int64 {
	if p := s.promised; p != nil && p.term() == term {
		return p.end()
	}
	return 0
}

// committedBy returns the index up to which both ends of an accepted call know the log to be committed.
func committedBy(c *call) int64 { return min(c.commit(), c.end()) }

// learn notes a request that a server has sent or accepted.
func (s *server) learn(c *call) {
	if n := len(s.known); n == 0 || committedBy(c) > committedBy(s.known[n-1]) {
		s.known = append(s.known, c)
	}
}

// follow notes a follower's reply to its leader, and whether that has got the leader anywhere.
func (r *replay) follow(s *server, o *office, c *call) {
	l := &s.links[c.To]
	q := c.request
	before, index := l.returned, c.index()
	confirms := c.Accepted() && c.end() > o.confirmed[c.To]
	if confirms {
		o.confirmed[c.To] = c.end()
		o.confirmedAt[c.To] = r.now
	}
	isFirst := before == nil || before.term() != c.term() || before.asksForVote()
	if confirms || isFirst {
		*l = link{sent: l.sent, returned: l.returned, lowest: index}
		return
	}
	unclear := !q.Index.Known() || q.Chunk
	deposed := c.Reply().Term.Above(c.term())
	overtaken := c.Sent < before.Returned && r.age(c.Sent) > longestPause
	switch {
	case unclear || deposed || overtaken:
	case c.Accepted() && c.isAppend():
		if len(q.Entries) == 0 && r.servers[c.To].log.Lacks(s.log.Last(), 0) {
			l.last = sentNothing
		} else {
			l.count[sentNothing] = 0
		}
	case index < l.lowest:
		if index == l.lowest-1 {
			l.last = wentBackOne
		}
		l.lowest = index
		l.count[sentSame] = 0
	case index == l.lowest || index == before.index():
		l.last = sentSame
	}
	l.count[l.last]++
}

// crashesUnsaved reports whether the server crashes after a position, before it saves again.
func (s *server) crashesUnsaved(at int) bool {
	crash, _ := slices.BinarySearch(s.crashes, at)
	save, _ := slices.BinarySearch(s.saves, at+1)
	return crash < len(s.crashes) && (save == len(s.saves) || s.crashes[crash] < s.saves[save])
}

// majority reports whether a server and the peers that ok accepts are more than half of all servers. s may be nil.
func (r *replay) majority(s *server, ok func(peer *server) bool) bool {
	n := 0
	for _, peer := range r.servers {
		if peer == s || ok(peer) {
			n++
		}
	}
	return 2*n > r.Servers
}

// led reports whether the run ends with a leader that a majority answers.
func (r *replay) led() bool {
	const recently = 2 * sim.Second // several of the slowest heartbeats
	return slices.ContainsFunc(r.servers, func(s *server) bool {
		return s.running && s.led[s.observed] && r.majority(s, func(peer *server) bool {
			c := s.links[peer.id].returned
			return c != nil && r.End-r.Time(c.Returned) < recently
		})
	})
}
