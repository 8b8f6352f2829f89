package observer

import (
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/protocol/schema"
)

// This file detects wrong votes: two votes in one term, a vote that is not saved or is later cleared, and a vote for a
// candidate with an outdated log.

type vote struct {
	candidate int
	// late means that the candidate had won the term already. Such a vote elects nobody, so it breaks no rule.
	late bool
}

// A candidacy is one server's attempt to win one term.
type candidacy struct {
	candidate int
	term      int64
}

// reportWrongVote reports that server n cast a vote that Raft forbids. If `late` is true, the candidate had already
// won, so the vote changes nothing and is not reported. The server is still noted as a good target for a fault (a
// Risk), because it may mishandle other votes too.
func (o *Observer) reportWrongVote(rule Rule, n int, late bool, what sentence.Sentence) {
	if late {
		o.addPendingRisk(n, nil)
	} else {
		o.reportWrongStep(rule, n, nil, what)
	}
}

// hasWon reports whether server n claimed to be the leader of the term, either through GetState or by sending
// AppendEntries or InstallSnapshot.
func (o *Observer) hasWon(n int, term int64) bool {
	leader, led := o.leaders[term]
	return (led && leader == n) || o.servers[n].actedAsLeader.Is(term)
}

// handleVoteRequest records that the sender of a vote request probably voted for itself. It ignores a request for a
// term that the sender had not entered yet, because that is a pre-vote.
func (o *Observer) handleVoteRequest(c *schema.Call) {
	s := &o.servers[c.From]
	request := o.message(c.ID)
	if !c.Request().Term.Is(s.term) || s.termSince > request.sent {
		return
	}
	request.election = true
	o.recordVote(c.From, s.term, vote{candidate: c.From})

	voter := &o.servers[c.To]
	asking := candidacy{c.From, s.term}
	if _, isRetry := voter.savesWhenAsked[asking]; !isRetry {
		voter.savesWhenAsked[asking] = voter.disk.saves
	}
}

// recordVote records a vote of server n, and checks it against any earlier vote in the term.
func (o *Observer) recordVote(n int, term int64, v vote) {
	first, again := o.servers[n].votes[term]
	if !again {
		o.servers[n].votes[term] = v
		return
	}
	if first.candidate == v.candidate {
		return
	}

	both := doubleVote{term, first, v}
	s := &o.servers[n]
	forOthers := first.candidate != n && v.candidate != n
	if forOthers || o.neededOwnVote(n, term) {
		o.reportDoubleVote(n, both)
		return
	}

	// One of the two votes is the server's vote for itself. No message shows that vote, so it may never have been
	// cast. checkNewLeader reports the double vote only if the server later needs its own vote to win.
	o.addPendingRisk(n, nil)
	s.possibleDoubleVote = &both
	if first.candidate == n {
		s.votes[term] = v
	}
}

// A doubleVote is a pair of votes that one server cast for different candidates in the same term.
type doubleVote struct {
	term          int64
	first, second vote
}

func (o *Observer) reportDoubleVote(n int, d doubleVote) {
	o.reportWrongVote(SecondVote, n, d.first.late || d.second.late, sentence.New("votes-twice",
		"Server %d votes twice in term %d: for server %d and for server %d.",
		"服务器 %d 在任期 %d 投了两次票：分别投给服务器 %d 和服务器 %d。", n, d.term, d.first.candidate, d.second.candidate))
}

// neededOwnVote reports whether server n won the term although the other servers' votes alone were not a majority.
// That is the only proof that n voted for itself. Being a candidate is no proof: a correct candidate may keep its vote
// until that vote would decide the election, and may give it to a rival in the meantime.
func (o *Observer) neededOwnVote(n int, term int64) bool {
	others := 0
	for voter := range o.servers {
		if v, voted := o.servers[voter].votes[term]; voted && voter != n && v.candidate == n {
			others++
		}
	}
	return o.hasWon(n, term) && 2*others <= len(o.servers)
}

// checkNewLeader reports a double vote if leader n needed its own vote to win, but also voted for a rival.
func (o *Observer) checkNewLeader(n int) {
	s := &o.servers[n]
	if d := s.possibleDoubleVote; d != nil && d.term == s.term && o.neededOwnVote(n, s.term) {
		s.possibleDoubleVote = nil
		o.reportDoubleVote(n, *d)
	}
}

// checkGrantedVote checks a reply that grants a vote.
func (o *Observer) checkGrantedVote(c *schema.Call) {
	n := c.To
	candidate := c.From
	request := o.message(c.ID)
	if !request.election || n == candidate {
		return
	}

	voterDisk := &o.servers[n].disk
	term := c.Request().Term.Or(0)
	late := o.hasWon(candidate, term)
	o.recordVote(n, term, vote{candidate: candidate, late: late})
	if !o.termIsAtMost(n, term) {
		return // the voter's disk may already belong to a later term
	}

	// Counting saves also works for a disk that we can't decode. The count begins at the candidate's first request,
	// because a voter that crashes between its save and its reply has nothing new to save for the retry.
	noSave := o.anySave && o.servers[n].savesWhenAsked[candidacy{candidate, term}] == voterDisk.saves
	switch {
	case noSave && voterDisk.MayHaveVote(term, candidate):
		// The disk overrules the count. Its numbers may match by chance, though, and a restart would show that.
		o.addPendingRisk(n, nil)
	case noSave || voterDisk.LacksVote(term, candidate):
		o.reportWrongVote(VoteUnsaved, n, late, sentence.New("votes-unsaved",
			"Server %d votes for server %d in term %d, but it has not saved this vote.",
			"服务器 %d 在任期 %[3]d 投票给服务器 %[2]d，却还没有保存这一票。", n, candidate, term))
	}

	// Compare the logs only if the voter's last entry did not change while it handled the request.
	if e := request.lastEntryAtArrival; e == voterDisk.lastEntry() && o.hasOlderLog(c, e) {
		o.reportWrongVote(VoteForOldLog, n, late, sentence.New("votes-despite-saved-entry",
			"Server %d has saved entry %d of term %d, but it votes for server %d, whose log is older.",
			"服务器 %d 保存了任期 %[3]d 的条目 %[2]d，却投票给日志更旧的服务器 %[4]d。", n, e.index, e.term, candidate))
	}
}

// hasOlderLog reports whether the candidate that sent the vote request c has a less up-to-date log than the voter,
// whose last entry is e. Programs number their entries in different ways, so the request alone is not enough: e must
// also be missing from the candidate's disk.
func (o *Observer) hasOlderLog(c *schema.Call, e *entry) bool {
	q := c.Request()
	if !o.lacks(c.From, e) || !q.NamesEntry() || !q.Term.Above(e.term) {
		return false
	}
	older := q.LogTerm.Below(e.term) || (q.LogTerm.Is(e.term) && q.Index.Below(e.index))
	return older && o.termIsAtMost(c.From, q.Term.Or(0))
}

// checkVoteKept reports server n if it just saved a state that erases its vote in the current term. The parameter
// `old` is the disk before that save.
func (o *Observer) checkVoteKept(n int, old *disk) {
	s := &o.servers[n]
	v, voted := s.votes[s.term]
	if voted && s.disk.ClearsVote(&old.State, s.term, v.candidate) && o.termIsAtMost(n, s.term+1) {
		o.reportWrongVote(VoteForgotten, n, v.late, sentence.New("saves-without-vote",
			"Server %d has voted for server %d in term %d, but now it saves that term without the vote.",
			"服务器 %d 在任期 %[3]d 投票给了服务器 %[2]d，现在保存该任期时却去掉了这一票。", n, v.candidate, s.term))
	}
}

// checkOwnVoteSaved checks that the sender of a leader's request has saved the vote for itself. A candidate may delay
// that save until it has won.
func (o *Observer) checkOwnVoteSaved(c *schema.Call) {
	n := c.From
	s := &o.servers[n]
	if !s.leads || !c.Request().Term.Is(s.term) || s.highestHeard > s.term || !o.termIsAtMost(n, s.term) {
		return
	}

	// After one of these steps, the same mistake would be reported twice.
	explained := o.hasReported(VoteForgotten) || o.hasReported(VoteUnsaved) || o.hasReported(SecondVote)
	v, voted := s.votes[s.term]
	if voted && v.candidate == n && !explained && s.disk.LacksVote(s.term, n) && o.neededOwnVote(n, s.term) {
		o.report(OwnVoteUnsaved, n, nil, Evidence{Call: c}, sentence.New("leads-unsaved",
			"Server %d leads term %d, but it has not saved its vote for itself.",
			"服务器 %d 是任期 %d 的领导者，却还没有保存投给自己的一票。", n, s.term))
	}
}

// checkRefusedVote checks that a server had a reason to refuse a vote.
func (o *Observer) checkRefusedVote(c *schema.Call, a arrival) {
	n := c.To
	s := &o.servers[n]
	q := c.Request()
	term := q.Term.Or(0)

	// The vote is free if this request brought the server into its term. The disk shows that the server didn't campaign
	// at the same moment.
	entered := a.firstOfTerm && a.term < term && c.Reply().Term.Is(term) && o.termIsAtMost(n, term)
	free := entered && s.disk.MayHaveTerm(term) && s.disk.LacksVote(term, n)
	if !free || !a.log.known || !o.message(c.ID).election || a.leaderSilence < o.leaseBound {
		return
	}

	last := a.log.last()
	lastTerm := o.termAt(a.log, last)
	upToDate := q.LogTerm.Above(lastTerm) || (q.LogTerm.Is(lastTerm) && q.StartIndex().Above(last-1))
	if lastTerm > 0 && upToDate {
		o.reportLog(VoteRefused, n, Evidence{Call: c}, sentence.New("refuses-free-vote",
			"Server %d refuses server %d its vote in term %d, although the vote is free and the candidate's log is up to date.",
			"服务器 %d 在任期 %[3]d 拒绝投票给服务器 %[2]d，尽管它还没有投票，而且候选人的日志足够新。", n, c.From, term))
	}
}
