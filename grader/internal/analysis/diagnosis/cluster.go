package diagnosis

// This file keeps the replay's picture of the cluster up to date. The rules only read it.

import (
	"math/bits"
	"slices"

	"github.com/raftlab/raftlab/grader/internal/analysis/roles"
	"github.com/raftlab/raftlab/grader/sim"
)

// An leadership is what is known about the leader of a term.
type leadership struct {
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
	incarnation

	votes          map[int64][]*call // that it has given, by term; to itself with a request
	possibleVoters map[int64]uint64  // that have said yes to it, by term, as a bit mask
	certainVoters  map[int64]uint64  // those of them that are certain not to have answered a poll
	decidedVoters  map[int64]uint64  // servers that have answered it after voting, for it or for a rival, likewise
	claimedTerms   map[int64]bool    // the terms for which GetState has said so
	actedTerms     map[int64]bool    // the terms in which it has sent a leader's request
	highestAck     *call             // its highest confirmation in its latest term
	saves          []int
	crashes        []int
	snapshotIndex  int64 // the index of the saved one
	sentTerm       int64 // the highest term that it has been in when it sent a message with it
	reportedTerm   int64 // its term, from GetState
}

// incarnation is what a crash erases.
type incarnation struct {
	pausedGoroutines []int32 // goroutines that have sent nothing since a long hold

	running      bool
	initialized  bool // Make has returned
	gotMessage   bool // a message has arrived
	boot         int
	timeoutStart int // when it last had a reason not to start an election

	writer      int32 // the goroutine that has changed variables since state; 0 if none has
	midChange   bool  // the writer is in the middle of a critical section, or has ended with a save
	writerRanAt int

	links       []link
	lastRequest *call // the last request that it has got
	heartbeat   *call // the last one from its leader
	lastRefused *call // the last one that gave it no reason to wait
	oldVote     *call // the last vote that came for an earlier term
	lastVote    *call // the last reply to a request for a vote
	winningVote *call // the last vote that has completed a majority

	servicePaused bool // its service has stopped reading
	applied       int64
	command       int64 // at that index
	appliedAt     int
	commitNotices []*call // from which it knows that more is committed, with growing indexes
}

// A link is a server's view of its calls to one peer.
type link struct {
	lastSent, lastReturned *call
	lowestIndex            int64 // the oldest index that was tried since the last progress
	// lastSetback says why the latest reply has brought no progress. count has the number of such replies of each kind.
	lastSetback setback
	count       [numSetbacks]int
}

// A setback is a reply that confirms nothing new.
type setback int

const (
	noSetback   setback = iota
	sentNothing         // the request had no entries, although the follower lacks some
	wentBackOne         // it began one entry before the oldest one that was tried
	sentSame            // it began where an earlier one did
	numSetbacks
)

// isNthSetback reports whether the latest reply is the nth setback of a kind.
func (l *link) isNthSetback(kind setback, n int) bool {
	return l.lastSetback == kind && l.count[kind] == n
}

// countVoters returns the number of some voters, with the candidate itself.
func countVoters(voters uint64, candidate *server) int {
	return bits.OnesCount64(voters | 1<<candidate.id)
}

// isElected reports whether a server is certain to have won a term.
func (r *replay) isElected(s *server, term int64) bool {
	return 2*countVoters(s.certainVoters[term], s) > r.Servers
}

// isUnelected reports whether a server is certain not to have won a term.
func (r *replay) isUnelected(s *server, term int64) bool {
	return 2*countVoters(s.possibleVoters[term], s) <= r.Servers && !r.unreadableVotes
}

func (s *server) votedTwice(term int64) bool {
	return slices.ContainsFunc(s.votes[term], func(c *call) bool { return c.From != s.votes[term][0].From })
}

// firstVoteRequest returns a server's first request for votes in a term, or nil.
func (s *server) firstVoteRequest(term int64) *call {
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
	hadWon := r.isElected(s, c.term())
	s.possibleVoters[c.term()] |= 1 << c.To
	if c.isVote() {
		s.certainVoters[c.term()] |= 1 << c.To
	}
	if !hadWon && r.isElected(s, c.term()) {
		s.winningVote = c
	}
}

// leadershipOf returns the office of a term if s holds it, or nil.
func (r *replay) leadershipOf(s *server, term int64) *leadership {
	if o := r.leaderships[term]; o != nil && o.leader == s.id {
		return o
	}
	return nil
}

// updateLeadership notes the log and the commit index of a leader.
func (r *replay) updateLeadership(s *server, now state) {
	if !now.leads || r.Term == "" || r.isUnelected(s, now.term) {
		return
	}
	if r.leaderships[now.term] == nil {
		r.leaderships[now.term] = &leadership{
			leader: s.id, since: now.at, log: map[int64]int64{},
			confirmed: make([]int64, r.Servers), confirmedAt: make([]int, r.Servers),
		}
	}
	if o := r.leadershipOf(s, now.term); o != nil {
		for i := now.log.Last(); now.log.Has(i) && o.log[i] == 0; i-- {
			o.log[i] = now.log.Term(i)
		}
		o.commit = max(o.commit, now.commit)
	}
}

// recordFinalEntries notes the entries that a leader has added in the critical section in which it has stepped down.
func (r *replay) recordFinalEntries(s *server, old state) {
	o := r.leadershipOf(s, old.term)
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
	follows := !s.leads && r.leadershipOf(s, s.term) == nil
	steppedDownSince := old.leads && r.committed[i] == 0
	return follows && !steppedDownSince && r.hasUncommitted(s, i)
}

// hasUncommitted reports whether a server has an entry that isn't known to be committed.
func (r *replay) hasUncommitted(s *server, i int64) bool {
	return s.log.Has(i) && r.committed[i] != s.log.Term(i)
}

// recordCommit notes the entries that a leader has just committed.
func (r *replay) recordCommit(s *server, old state) {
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

// harmlessIfRegained returns the healed of a finding about an entry that a server lacks.
func (r *replay) harmlessIfRegained(s *server, i, term int64) func() bool {
	return func() bool {
		if i <= s.log.Base {
			return r.committed[i] == term
		}
		return !s.log.Lacks(i, term)
	}
}

// recordAck notes that a server has accepted a request of its leader.
func (s *server) recordAck(c *call) {
	p := s.highestAck
	higher := p == nil || p.term() < c.term() || p.end() < c.end()
	if higher && !c.request.Chunk {
		s.highestAck = c
	}
	if c.isAppend() && c.namesEntry() {
		s.recordCommitNotice(c)
	}
}

// ackedIndex returns the highest index that a server has confirmed in a term, or 0.
func (s *server) ackedIndex(term int64) int64 {
	if p := s.highestAck; p != nil && p.term() == term {
		return p.end()
	}
	return 0
}

// committedBy returns the index up to which both ends of an accepted call know the log to be committed.
func committedBy(c *call) int64 { return min(c.commit(), c.end()) }

// recordCommitNotice notes a request that a server has sent or accepted.
func (s *server) recordCommitNotice(c *call) {
	if n := len(s.commitNotices); n == 0 || committedBy(c) > committedBy(s.commitNotices[n-1]) {
		s.commitNotices = append(s.commitNotices, c)
	}
}

// trackProgress notes a follower's reply to its leader, and whether that has got the leader anywhere.
func (r *replay) trackProgress(s *server, o *leadership, c *call) {
	l := &s.links[c.To]
	q := c.request
	previous, index := l.lastReturned, c.index()
	confirms := c.Accepted() && c.end() > o.confirmed[c.To]
	if confirms {
		o.confirmed[c.To] = c.end()
		o.confirmedAt[c.To] = r.now
	}
	isFirst := previous == nil || previous.term() != c.term() || previous.asksForVote()
	if confirms || isFirst {
		*l = link{lastSent: l.lastSent, lastReturned: l.lastReturned, lowestIndex: index}
		return
	}
	unclear := !q.Index.Known() || q.Chunk
	deposed := c.Reply().Term.Above(c.term())
	overtaken := c.Sent < previous.Returned && r.age(c.Sent) > longestPause
	switch {
	case unclear || deposed || overtaken:
	case c.Accepted() && c.isAppend():
		if len(q.Entries) == 0 && r.servers[c.To].log.Lacks(s.log.Last(), 0) {
			l.lastSetback = sentNothing
		} else {
			l.count[sentNothing] = 0
		}
	case index < l.lowestIndex:
		if index == l.lowestIndex-1 {
			l.lastSetback = wentBackOne
		}
		l.lowestIndex = index
		l.count[sentSame] = 0
	case index == l.lowestIndex || index == previous.index():
		l.lastSetback = sentSame
	}
	l.count[l.lastSetback]++
}

// crashesBeforeSave reports whether the server crashes after a position, before it saves again.
func (s *server) crashesBeforeSave(at int) bool {
	crash, _ := slices.BinarySearch(s.crashes, at)
	save, _ := slices.BinarySearch(s.saves, at+1)
	return crash < len(s.crashes) && (save == len(s.saves) || s.crashes[crash] < s.saves[save])
}

// hasMajority reports whether a server and the peers that ok accepts are more than half of all servers. s may be nil.
func (r *replay) hasMajority(s *server, ok func(peer *server) bool) bool {
	n := 0
	for _, peer := range r.servers {
		if peer == s || ok(peer) {
			n++
		}
	}
	return 2*n > r.Servers
}

// endsWithLeader reports whether the run ends with a leader that a majority answers.
func (r *replay) endsWithLeader() bool {
	const maxReplyAge = 2 * sim.Second // several of the slowest heartbeats
	return slices.ContainsFunc(r.servers, func(s *server) bool {
		return s.running && s.claimedTerms[s.reportedTerm] && r.hasMajority(s, func(peer *server) bool {
			c := s.links[peer.id].lastReturned
			return c != nil && r.End-r.Time(c.Returned) < maxReplyAge
		})
	})
}
