package diagnosis

// Rules about votes.

import (
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/protocol/observer"
	"github.com/raftlab/raftlab/grader/sim"
)

var votesIgnored = &rule{
	name: "votes-ignored", topics: leaderless, hint: hintElected,
	returned: func(r judge, s *server, c *call) {
		if s.wonBy != c || c.term() != s.term {
			return
		}
		r.note(s, r.now, r.countedVotes(c), "Server %d has the votes of %d of %d servers in term %d, but it doesn't become leader.",
			"服务器 %d 在任期 %[4]d 得到了 %[3]d 台服务器中 %[2]d 台的选票，却没有成为领导者。", count(s.granted[c.term()], s), r.Servers, c.term(),
		).healed = func() bool {
			later := r.afterPause(c.Returned)
			hadNoTime := later == len(r.Marks) || r.Number(s.id, r.Term, later) != c.term()
			becameLeader := s.led[c.term()] || s.acted[c.term()] || r.offices[c.term()] != nil
			return becameLeader || r.longAgo(c.Returned) || hadNoTime
		}
	},
}

// A ballot compares a candidate with a server that has answered its request.
type ballot struct {
	before, after state     // of the voter
	understated   bool      // the request gives its last entry too low a term
	older         bool      // the candidate's log is certain to be older
	ends          i18n.Text // a sentence about both logs, if they are known and not empty
}

// ballotOf returns nil unless a call is for a vote in an open election, and both logs are known.
func (r *replay) ballotOf(c *call) *ballot {
	if !c.isVote() || r.Term == "" {
		return nil
	}
	theirs := r.stateAt(c.From, c.Sent)
	b := &ballot{before: r.stateAt(c.To, c.Arrived), after: r.stateAt(c.To, c.Answered)}
	if theirs.term != c.term() || b.after.term > c.term() || r.offices[c.term()] != nil {
		return nil
	}
	index, term, theirsKnown := r.lastEntry(theirs)
	ownIndex, ownTerm, ownKnown := r.lastEntry(b.before)
	switch {
	case !slices.Equal(b.before.log.Terms, b.after.log.Terms):
		return nil
	case theirsKnown && ownKnown:
	case r.starts.AnyAccepted():
		return nil
	default: // without commands, no log is ahead
		return b
	}
	b.older = term < ownTerm || (term == ownTerm && index < ownIndex)
	b.understated = c.request.LogTerm.Below(term)
	if term != 0 || ownTerm != 0 {
		b.ends = i18n.Sprintf(" The candidate's log ends with entry %d of term %d, and its own with entry %d of term %d.",
			"候选人的日志止于任期 %[2]d 的条目 %[1]d，它自己的止于任期 %[4]d 的条目 %[3]d。", index, term, ownIndex, ownTerm)
	}
	return b
}

func (r *replay) lastEntry(x state) (index, term int64, known bool) {
	index = x.log.Last()
	term = r.termAt(x.log, index)
	return index, term, x.log.Known && (term > 0 || index <= 0)
}

// lost returns the healed of a finding about a request for a vote.
func (r *replay) lost(c *call) func() bool {
	return func() bool { return r.unelected(r.servers[c.From], c.term()) }
}

var voteForOldLog = &rule{
	name: string(observer.VoteForOldLog), topics: logs, hint: hintUpToDate,
	answered: func(r judge, s *server, c *call) {
		if b := r.ballotOf(c); b != nil && b.older && c.Accepted() {
			r.note(s, r.now, r.comparedLogs(c), "Server %d votes for server %d, whose log is older.%v",
				"服务器 %d 投票给了日志更旧的服务器 %d。%v", c.From, b.ends).healed = r.lost(c)
		}
	},
	observed: func(r judge, s *server, w wrongStep) {
		r.noteText(s, r.now, r.comparedLogs(w.call), w.What).healed = r.lost(w.call)
	},
}

var voteRefused = &rule{
	name: "vote-refused", topics: leaderless, hint: hintGrant, times: 2,
	answered: func(r judge, s *server, c *call) {
		b := r.ballotOf(c)
		if b == nil || b.older || !c.Refused() {
			return
		}
		if hasVote := b.before.term < c.term() && len(s.votes[c.term()]) == 0; hasVote && !b.understated {
			r.note(s, r.now, func() []Line { return r.refusedVote(c) },
				"Server %d refuses server %d its vote in term %d, although it has not voted in that term.%v",
				"服务器 %d 在任期 %[3]d 拒绝投票给服务器 %[2]d，尽管它在该任期还没有投过票。%[4]v", c.From, c.term(), b.ends,
			).between(s.id, c.From).healed = func() bool {
				votesLater := len(s.votes[c.term()]) > 0 && b.after.term == c.term()
				return votesLater || r.longAgo(c.Answered)
			}
		}
	},
}

var voteUnsaved = &rule{
	name: string(observer.VoteUnsaved), topics: votes, hint: hintSave, needsRestart: true, needsRival: true,
	observed: func(r judge, s *server, w wrongStep) {
		at := r.now
		r.noteText(s, at, func() []Line { return append(r.unsaved(s, r.Named.Vote, at), r.replied(w.call)...) }, w.What).
			healed = func() bool { return !s.crashesUnsaved(at) || !s.votedTwice(w.call.term()) }
	},
}

var voteForgotten = &rule{
	name: string(observer.VoteForgotten), topics: votes, hint: hintOneVote, needsRival: true,
	observed: func(r judge, s *server, w wrongStep) {
		at, term := r.now, s.term
		r.noteText(s, at, func() []Line { return r.changed(s.id, r.Named.Vote, at) }, w.What).
			healed = func() bool { return !s.votedTwice(term) }
	},
}

// secondVote also finds out what has become of the first vote.
var secondVote = &rule{
	name: string(observer.SecondVote), topics: votes, hint: hintOneVote, needsRival: true,
	observed: func(r judge, s *server, w wrongStep) {
		v := r.Named.Vote
		term := int64(0)
		if won := r.Record(r.now); won.Kind == sim.RecObserve { // only its victory shows its own vote
			term = int64(won.Status.Term)
		} else {
			term = w.call.term()
		}
		f := r.noteText(s, r.now, r.wrote(s, v, whole), w.What)
		f.term = term
		if !s.votedTwice(term) {
			return
		}
		first := s.votes[term][0]
		second := s.votes[term][len(s.votes[term])-1]
		from := max(first.Sent, first.Answered)
		to := max(second.Sent, second.Answered)
		noted, cleared := r.fateOfVote(s, first, from, to)
		f.at = to
		switch {
		case cleared >= 0 && r.Vote == "": // only its name says that v is the vote, which isn't enough for a sentence
			f.lines = func() []Line { return append(r.changed(s.id, v, cleared), r.changed(s.id, v, to)...) }
		case cleared >= 0:
			f.rule = voteForgotten
			f.at = cleared
			f.lines = func() []Line { return r.changed(s.id, v, cleared) }
			f.what = i18n.Sprintf("Server %d forgets its vote for server %d in term %d. It then votes for server %d in the same term.",
				"服务器 %d 忘记了自己在任期 %[3]d 投给服务器 %[2]d 的一票，随后在同一任期又投给了服务器 %[4]d。", s.id, first.From, term, second.From)
		case r.bootOf(to) > from:
			f.what = f.what.Add(i18n.New(" It has restarted in between.", "两次投票之间它重启过。"))
			f.lines = func() []Line { return r.unsaved(s, v, from) }
		case !noted && first.From == s.id:
			f.lines = func() []Line { return r.changed(s.id, r.Named.Term, from) }
		case !noted:
			f.lines = func() []Line { return r.replied(first) }
		}
	},
}

// fateOfVote reports whether a server has noted the vote that it gave at position from. cleared is the position
// up to to at which it has set that variable to a negative value without a restart, or -1.
func (r *replay) fateOfVote(s *server, vote *call, from, to int) (noted bool, cleared int) {
	isVote := func(h version) bool { return h.Element(0) == int64(vote.From) }
	history := r.Versions(s.id, r.Named.Vote, to)
	i := len(r.Versions(s.id, r.Named.Vote, from)) - 1
	if i < 0 || !isVote(history[i]) {
		i = slices.IndexFunc(history, func(h version) bool {
			return isVote(h) && r.Number(s.id, r.Term, r.StepEnd(h.At)) == vote.term()
		})
	}
	if i < 0 || i+1 == len(history) {
		return i >= 0, -1
	}
	if next := history[i+1]; next.Element(0) < 0 && r.bootOf(next.At) < from {
		return true, next.At
	}
	return true, -1
}
