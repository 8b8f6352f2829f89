package diagnosis

// This file maintains a model of the Raft cluster while an execution trace is replayed: each server's state, its votes
// and acknowledgments, and the leader of each term. The rules read the model but never change it. A trace position is
// an index into the execution trace.

import (
	"math"
	"math/bits"
	"slices"

	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sim"
)

// A leadership describes the leader of one term.
type leadership struct {
	leader      int
	since       int             // the index in the execution trace at which the server was first seen as leader
	log         map[int64]int64 // the leader's log, as a map from index to term
	confirmed   []int64         // by follower ID: the highest index whose acknowledgment reached the leader
	confirmedAt []int           // by follower ID: the index in the execution trace at which that acknowledgment arrived
	confirmedBy map[int]*call   // by follower ID: the request that it answers
	commit      int64           // the leader's highest commit index
}

// A state holds the values of a server's Raft variables at the index `at` of the execution trace. A field is zero if
// the corresponding variable could not be identified in the student's code.
type state struct {
	at                 int
	term, vote, commit int64
	leads              bool
	log                roles.Log
}

// A server is the replay's model of one Raft server.
type server struct {
	id int
	// state is the server's state after its last completed critical section. While the server is down, it is the state
	// at the time of the crash.
	state
	incarnation

	// votes maps a term to the vote requests that the server granted. A vote for itself is represented by the first
	// vote request that the server sent in that term.
	votes map[int64][]*call

	// These three maps describe the server's own candidacies. Each maps a term to a bit mask of server IDs.
	possibleVoters map[int64]uint64 // peers that granted a vote or a pre-vote
	certainVoters  map[int64]uint64 // peers that certainly granted a real vote
	decidedVoters  map[int64]uint64 // peers that had voted, for any candidate, by the time they replied

	claimedTerms  map[int64]bool // the terms in which GetState reported the server as leader
	actedTerms    map[int64]bool // the terms in which the server sent AppendEntries or InstallSnapshot
	highestAck    *call          // the accepted request that reaches furthest into the log in the latest term, or nil
	saves         []int          // the indexes of all saves in the execution trace, in ascending order
	savedInMake   bool           // whether the last save happened before Make returned
	crashes       []int          // the indexes of all crashes in the execution trace, in ascending order
	boots         []int          // likewise for all starts, including the first
	snapshotIndex int64          // the last index that the saved snapshot covers
	sentTerm      int64          // the highest term that the server sent in a message, capped at its real term
	reportedTerm  int64          // the term that GetState last returned
	ledTerm       int64          // the term in which the server last called itself leader, or sent a leader's RPC
}

// An incarnation is the part of a server's model that is reset when the server crashes.
type incarnation struct {
	// pausedGoroutines lists the goroutines that the simulator paused for a long time. A goroutine stays in the list
	// until it sends its next message or result.
	pausedGoroutines []int32

	running     bool
	initialized bool // whether Make has returned
	gotMessage  bool // whether any message has arrived
	boot        int  // the index in the execution trace at which the server started
	// timeoutStart is when the server last had a reason to reset its election timer, such as a heartbeat or a granted
	// vote. It is an index into the execution trace.
	timeoutStart int

	// writer is the goroutine whose writes are not yet included in server.state, or 0 if there is none.
	writer int32
	// midChange is set if the writer's last statement took a lock or saved the state, so more writes may follow.
	midChange bool
	// writerRanAt is the index of the writer's last statement in the execution trace.
	writerRanAt int

	links       []link  // by peer ID
	requests    []*call // all requests that arrived
	lastRequest *call   // the last request that arrived
	snapshots   []*call // the InstallSnapshot requests that haven't reached the service
	heartbeat   *call   // the last answered request from the current leader
	lastRefused *call   // the last refused request, not counting those from the current leader
	oldVote     *call   // the last vote that arrived after the server had moved on to a later term
	lastVote    *call   // the last vote request that got a reply
	winningVote *call   // the last vote that completed a majority

	servicePaused bool  // whether the test has stopped reading applyCh
	applied       int64 // the last index sent on applyCh; initially the index of the saved snapshot
	command       int64 // the command in the last message on applyCh
	appliedAt     int   // the index in the execution trace of the last message on applyCh, or -1
	// commitNotices shows which commit indexes the server knew about. A request that the server sends or accepts is
	// appended if its commit index is higher than all earlier ones.
	commitNotices []*call
}

// A link tracks the RPCs from a server to one of its peers.
type link struct {
	lastSent, lastReturned *call
	lowestIndex            int64 // the lowest prevLogIndex or snapshot index tried since the last progress

	lastSetback setback          // the reason why the latest reply brought no progress
	count       [numSetbacks]int // the number of setbacks of each kind since the last progress
}

// A setback is a reason why a leader's request did not get a follower to acknowledge any new entry.
type setback int

const (
	noSetback   setback = iota
	sentNothing         // the request had no entries, although the follower lacks some
	wentBackOne         // the leader backed up by exactly one entry
	sentSame            // the request started at the same index as an earlier request
	numSetbacks
)

// isNthSetback reports whether the latest reply brought no progress for the given reason, and is exactly the nth such
// reply.
func (l *link) isNthSetback(kind setback, n int) bool {
	return l.lastSetback == kind && l.count[kind] == n
}

// countVoters returns the number of servers in a bit mask of voters. The candidate always counts as a voter.
func countVoters(voters uint64, candidate *server) int {
	return bits.OnesCount64(voters | 1<<candidate.id)
}

// isElected reports whether s certainly received a majority of the votes in the given term.
func (r *replay) isElected(s *server, term int64) bool {
	return 2*countVoters(s.certainVoters[term], s) > r.Servers
}

// isUnelected reports whether s certainly lacks a majority of the votes in the given term. If the votes are unclear,
// both isElected and isUnelected return false.
func (r *replay) isUnelected(s *server, term int64) bool {
	// A program may carry all its messages in one RPC, which then looks like a leader's request.
	hiddenVotes := r.unreadableVotes || (r.anyRequest && !r.anyVoteRequest)
	return 2*countVoters(s.possibleVoters[term], s) <= r.Servers && !hiddenVotes
}

// hasTwoLeaders reports whether two servers have led the given term, and each may have had the votes for it.
func (r *replay) hasTwoLeaders(term int64) bool {
	n := 0
	for _, s := range r.servers {
		if (s.claimedTerms[term] || s.actedTerms[term]) && !r.isUnelected(s, term) {
			n++
		}
	}
	return n > 1
}

// votedTwice reports whether s voted for two different candidates in the given term.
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

// countVote records the reply to vote request c of candidate s.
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

// leadershipOf returns the data about a term's leader if that leader is s, and nil otherwise.
func (r *replay) leadershipOf(s *server, term int64) *leadership {
	if lead := r.leaderships[term]; lead != nil && lead.leader == s.id {
		return lead
	}
	return nil
}

// updateLeadership records the log and the commit index of s, if s is a leader in the given state. A server that
// certainly lacks the votes doesn't count as a leader.
func (r *replay) updateLeadership(s *server, now state) {
	if !now.leads || r.Term == "" || r.isUnelected(s, now.term) {
		return
	}

	if r.leaderships[now.term] == nil {
		r.leaderships[now.term] = &leadership{
			leader: s.id, since: now.at, log: map[int64]int64{},
			confirmed: make([]int64, r.Servers), confirmedAt: make([]int, r.Servers), confirmedBy: map[int]*call{},
		}
	}

	if lead := r.leadershipOf(s, now.term); lead != nil {
		copyTerms(lead.log, now.log, now.log.Last())
		lead.commit = max(lead.commit, now.commit)
	}
}

// copyTerms copies the terms of a log's entries into a map from index to term. It goes backward from the index `last`,
// and stops at the first entry that an earlier call has copied.
func copyTerms(terms map[int64]int64, log roles.Log, last int64) {
	for i := last; log.Has(i) && terms[i] == 0; i-- {
		terms[i] = log.Term(i)
	}
}

// recordFinalEntries handles a leader that appends entries and steps down in the same critical section.
// updateLeadership misses these entries, because the server is no longer leader when the critical section ends.
func (r *replay) recordFinalEntries(s *server, old state) {
	lead := r.leadershipOf(s, old.term)
	if lead == nil || !old.leads || !r.logsKnown(s, old) {
		return
	}

	for i := firstDifference(old.log, s.log); i <= s.log.Last(); i++ {
		if s.log.Term(i) == old.term && lead.log[i] == 0 {
			lead.log[i] = old.term
		}
	}
}

// logsKnown reports whether the old log, the current log and the role of s are all known. The rules need all three to
// check a change of the log.
func (r *replay) logsKnown(s *server, old state) bool {
	return old.log.Known && s.log.Known && r.Role != ""
}

// firstDifference returns the first index at which two logs differ or one of them has no entry. It skips the indexes
// that either snapshot covers.
func firstDifference(a, b roles.Log) int64 {
	i := max(a.Base, b.Base) + 1
	for a.Matches(b, i) {
		i++
	}
	return i
}

// newCommit returns the commit index of s, capped at the end of its log. ok is true if that index certainly grew since
// the state `old`.
func (r *replay) newCommit(s *server, old state) (i int64, ok bool) {
	i = min(s.commit, s.log.Last())
	return i, s.log.Known && r.Role != "" && i > min(old.commit, old.log.Last())
}

// commitsAsFollower is called after s committed entry i. It reports whether s did so as a follower, although no leader
// is known to have committed the entry.
func (r *replay) commitsAsFollower(s *server, old state, i int64) bool {
	follows := !s.leads && r.leadershipOf(s, s.term) == nil
	// A leader may commit an entry and step down in the same critical section.
	steppedDownSince := old.leads && r.committed[i] == 0
	return follows && !steppedDownSince && r.hasUncommitted(s, i)
}

// hasUncommitted reports whether s has an entry at index i that no leader is known to have committed.
func (r *replay) hasUncommitted(s *server, i int64) bool {
	return s.log.Has(i) && r.committed[i] != s.log.Term(i)
}

// recordCommit adds the entries that s just committed as a leader to r.committed.
func (r *replay) recordCommit(s *server, old state) {
	i, ok := r.newCommit(s, old)
	if !ok || r.commitsAsFollower(s, old, i) {
		return
	}
	copyTerms(r.committed, s.log, i)
}

// termAt returns the term of an entry in a log or in its snapshot, or 0 if it is unknown.
func (r *replay) termAt(l roles.Log, i int64) int64 {
	if i <= l.Base {
		return r.committed[i]
	}
	return l.Term(i)
}

// harmlessIfRegained is for a finding that server s lacks the entry with index i and the given term. It returns a
// function to call at the end of the run. That function reports whether s has the entry by then, in its log or
// snapshot, which makes the finding harmless.
func (r *replay) harmlessIfRegained(s *server, i, term int64) func() bool {
	return func() bool {
		if i <= s.log.Base {
			return r.committed[i] == term
		}
		return !s.log.Lacks(i, term)
	}
}

// recordAck records that s accepted request c from its leader.
func (s *server) recordAck(c *call) {
	previous := s.highestAck
	higher := previous == nil || previous.term() < c.term() || previous.end() < c.end()
	if higher && !c.request.Chunk {
		s.highestAck = c
	}
	if c.isAppend() && c.namesEntry() {
		s.recordCommitNotice(c)
	}
}

// ackedIndex returns the highest index that s acknowledged to the leader of the given term, or 0.
func (s *server) ackedIndex(term int64) int64 {
	if s.highestAck.hasTerm(term) {
		return s.highestAck.end()
	}
	return 0
}

// committedBy returns the commit index that a follower learns by accepting c: the minimum of leaderCommit and the
// request's last index.
func committedBy(c *call) int64 { return min(c.commit(), c.end()) }

// recordCommitNotice remembers request c, which s sent or accepted, if it carries a new highest commit index.
func (s *server) recordCommitNotice(c *call) {
	if n := len(s.commitNotices); n == 0 || committedBy(c) > committedBy(s.commitNotices[n-1]) {
		s.commitNotices = append(s.commitNotices, c)
	}
}

// trackProgress handles a follower's reply to request c of leader s. It records either the newly acknowledged index or
// the reason why the request brought no progress.
func (r *replay) trackProgress(s *server, lead *leadership, c *call) {
	l := &s.links[c.To]
	q := c.request
	previous := l.lastReturned
	index := c.index()

	confirms := c.Accepted() && c.end() > lead.confirmed[c.To]
	if confirms {
		lead.confirmed[c.To] = c.end()
		lead.confirmedAt[c.To] = r.now
		lead.confirmedBy[c.To] = c
	}

	isFirst := !previous.hasTerm(c.term()) || previous.asksForVote()
	if confirms || isFirst {
		*l = link{lastSent: l.lastSent, lastReturned: l.lastReturned, lowestIndex: index}
		return
	}

	unclear := !q.Index.Known() || q.Chunk
	deposed := c.Reply().Term.Above(c.term())
	overtaken := c.Sent < previous.Returned && r.age(c.Sent) > longestPause
	// An unreliable network delays most replies. The next lower index is a step back, however late its refusal arrives.
	isNextStepBack := !c.Accepted() && index == l.lowestIndex-1
	outdated := overtaken && !isNextStepBack
	switch {
	case unclear || deposed || outdated:
		// Such a reply reveals nothing about how the leader chooses the entries to send.
	case c.Accepted() && c.isAppend():
		// The term 0 in Lacks matches any term.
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

// restartsBeforeSave reports whether s restarts from the disk that it has at index `at` of the execution trace. Only a
// restart reads the disk, so a mistake in saving does no damage if the server panics, or crashes and stays down.
func (s *server) restartsBeforeSave(at int) bool {
	return nextPosition(s.boots, at) < nextPosition(s.saves, at+1)
}

// nextPosition returns the first of the ascending trace positions that is at least `from`. If there is none, it returns
// math.MaxInt, which compares as "never".
func nextPosition(positions []int, from int) int {
	if i, _ := slices.BinarySearch(positions, from); i < len(positions) {
		return positions[i]
	}
	return math.MaxInt
}

// hasMajority reports whether ok returns true for a majority of the servers. The server s, if not nil, always counts
// toward the majority.
func (r *replay) hasMajority(s *server, ok func(peer *server) bool) bool {
	n := 0
	for _, peer := range r.servers {
		if peer == s || ok(peer) {
			n++
		}
	}
	return 2*n > r.Servers
}

// endsWithLeader reports whether the run ends with a leader that recently got replies from a majority.
func (r *replay) endsWithLeader() bool {
	const maxReplyAge = 2 * sim.Second // covers several heartbeats, even at the slowest rate
	return slices.ContainsFunc(r.servers, func(s *server) bool {
		return s.running && s.claimedTerms[s.reportedTerm] && r.hasMajority(s, func(peer *server) bool {
			c := s.links[peer.id].lastReturned
			return c != nil && r.End-r.Time(c.Returned) < maxReplyAge
		})
	})
}
