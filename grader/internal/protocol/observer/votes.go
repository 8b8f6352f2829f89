package observer

import (
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/protocol/schema"
)

type vote struct {
	candidate int
	saves     int // of the voter when the request arrived
	// late means that the candidate had won the term already. Such a vote elects nobody, so it breaks no rule.
	late bool
}

// reportWrongVote notes a wrong step of server n. A late vote is allowed, but a server that is careless with it may be
// careless with others. So it is still a good moment for a fault.
func (o *Observer) reportWrongVote(rule Rule, n int, late bool, what i18n.Text) {
	if late {
		o.addPendingRisk(n, nil)
	} else {
		o.reportWrongStep(rule, n, nil, what)
	}
}

// hasWon reports whether server n has said that it leads a term, in GetState or in a request.
func (o *Observer) hasWon(n int, term int64) bool {
	leader, led := o.leaders[term]
	return (led && leader == n) || o.servers[n].actedAsLeader.Is(term)
}

// handleVoteRequest notes that a candidate has probably voted for itself. A request for a term that it had not begun yet
// is for a pre-vote.
func (o *Observer) handleVoteRequest(c *schema.Call) {
	s, request := &o.servers[c.From], o.message(c.ID)
	if c.Request().Term.Is(s.term) && s.termSince <= request.sent {
		request.election = true
		o.recordVote(c.From, s.term, vote{candidate: c.From, saves: -1})
	}
}

// recordVote notes a vote of server n, and returns its first one in the term.
func (o *Observer) recordVote(n int, term int64, v vote) vote {
	first, again := o.servers[n].votes[term]
	if !again {
		o.servers[n].votes[term] = v
		return v
	}
	if first.candidate == v.candidate {
		return first
	}
	both := doubleVote{term, first, v}
	s := &o.servers[n]
	forOthers := first.candidate != n && v.candidate != n
	if forOthers || o.neededOwnVote(n, term) {
		o.reportDoubleVote(n, both)
		return first
	}
	o.addPendingRisk(n, nil)
	s.possibleDoubleVote = &both
	if first.candidate == n {
		s.votes[term] = v
	}
	return first
}

// A doubleVote has two votes of a server for different candidates.
type doubleVote struct {
	term          int64
	first, second vote
}

func (o *Observer) reportDoubleVote(n int, d doubleVote) {
	o.reportWrongVote(SecondVote, n, d.first.late || d.second.late, i18n.Sprintf(
		"Server %d votes twice in term %d: for server %d and for server %d.",
		"服务器 %d 在任期 %d 投了两次票：分别投给服务器 %d 和服务器 %d。", n, d.term, d.first.candidate, d.second.candidate))
}

// neededOwnVote reports whether server n has won a term without a majority of other servers' votes. Only that
// establishes its own vote: a candidate may keep it back until it decides the election, or give it to a rival.
func (o *Observer) neededOwnVote(n int, term int64) bool {
	others := 0
	for voter := range o.servers {
		if v, voted := o.servers[voter].votes[term]; voted && voter != n && v.candidate == n {
			others++
		}
	}
	return o.hasWon(n, term) && 2*others <= len(o.servers)
}

// checkNewLeader checks whether a new leader has counted a vote that it has also given to a rival.
func (o *Observer) checkNewLeader(n int) {
	s := &o.servers[n]
	if d := s.possibleDoubleVote; d != nil && d.term == s.term && o.neededOwnVote(n, s.term) {
		s.possibleDoubleVote = nil
		o.reportDoubleVote(n, *d)
	}
}

// checkGrantedVote checks a reply that grants a vote.
func (o *Observer) checkGrantedVote(c *schema.Call) {
	n, candidate, request := c.To, c.From, o.message(c.ID)
	if !request.election || n == candidate {
		return
	}
	d, term := &o.servers[n].disk, c.Request().Term.Or(0)
	late := o.hasWon(candidate, term)
	first := o.recordVote(n, term, vote{candidate, request.savesAtArrival, late})
	if !o.termIsAtMost(n, term) {
		return
	}
	noSaveSince := o.anySave && first.saves == d.saves
	if noSaveSince || d.LacksVote(term, candidate) {
		o.reportWrongVote(VoteUnsaved, n, late, i18n.Sprintf(
			"Server %d votes for server %d in term %d, but it has not saved this vote.",
			"服务器 %d 在任期 %[3]d 投票给服务器 %[2]d，却还没有保存这一票。", n, candidate, term))
	}
	if e := request.lastEntryAtArrival; e == d.lastEntry() && o.hasOlderLog(c, e) {
		o.reportWrongVote(VoteForOldLog, n, late, i18n.Sprintf(
			"Server %d has saved entry %d of term %d, but it votes for server %d, whose log is older.",
			"服务器 %d 保存了任期 %[3]d 的条目 %[2]d，却投票给日志更旧的服务器 %[4]d。", n, e.index, e.term, candidate))
	}
}

// hasOlderLog reports whether the log of the candidate in c is older than one that ends in e. Programs number
// their entries in different ways, so the candidate's disk must agree with its request.
func (o *Observer) hasOlderLog(c *schema.Call, e *entry) bool {
	q := c.Request()
	if !o.lacks(c.From, e) || !q.Located() || !q.Term.Above(e.term) {
		return false
	}
	older := q.LogTerm.Below(e.term) || (q.LogTerm.Is(e.term) && q.Index.Below(e.index))
	return older && o.termIsAtMost(c.From, q.Term.Or(0))
}

// checkVoteKept looks for a save that removes the vote of the server's term.
func (o *Observer) checkVoteKept(n int, old *disk) {
	s := &o.servers[n]
	v, voted := s.votes[s.term]
	if voted && s.disk.ClearsVote(&old.State, s.term, v.candidate) && o.termIsAtMost(n, s.term+1) {
		o.reportWrongVote(VoteForgotten, n, v.late, i18n.Sprintf(
			"Server %d has voted for server %d in term %d, but now it saves that term without the vote.",
			"服务器 %d 在任期 %[3]d 投票给了服务器 %[2]d，现在保存该任期时却去掉了这一票。", n, v.candidate, s.term))
	}
}
