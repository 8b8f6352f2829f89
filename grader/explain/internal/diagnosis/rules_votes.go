package diagnosis

// This file contains the diagnosis rules about granting, saving and counting votes.
// rule.go explains how a rule works.
//
// The onWrongStep functions receive an action that Raft forbids, which package observer already detected. They add the
// source lines.

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/protocol/observer"
	"github.com/raftlab/raftlab/internal/sim"
)

// votesIgnored detects a candidate that receives a majority of the votes but doesn't become leader.
var votesIgnored = &rule{
	name: "votes-ignored", topics: leaderless, hint: hintElected,
	title: title{en: "A candidate with a majority doesn't become leader", zh: "得到多数票的候选人没有成为领导者"},
	onReplyReceived: func(r ruleContext, s *server, c *call) {
		if s.winningVote != c || c.term() != s.term {
			return
		}
		r.report(s, r.now, r.blameVoteCount(c), "ignores-majority",
			"Server %d has the votes of %d of %d servers in term %d, but it doesn't become leader.",
			"服务器 %d 在任期 %[4]d 得到了 %[3]d 台服务器中 %[2]d 台的选票，却没有成为领导者。",
			countVoters(s.certainVoters[c.term()], s), r.Servers, c.term(),
		).marking(r.markVoteCount(c)).isHarmless = func() bool {
			// The simulator may briefly pause the goroutine that counts the vote. Don't blame the server if the run or
			// the term ended before such a pause would be over.
			later := r.afterPause(c.Returned)
			hadNoTime := later == len(r.Marks) || r.Number(s.id, r.Term, later) != c.term()
			becameLeader := s.claimedTerms[c.term()] || s.actedTerms[c.term()] || r.leaderships[c.term()] != nil
			return becameLeader || r.isLongAgo(c.Returned) || hadNoTime
		}
	},
}

// A logComparison compares the log of a candidate with the log of a server that answered its vote request.
type logComparison struct {
	before, after state             // the voter's state when the request arrived, and when it replied
	understated   bool              // whether the request's lastLogTerm is lower than the true value
	older         bool              // whether the candidate's log is certainly less up-to-date
	description   sentence.Sentence // about the last entries of both logs; empty if both are empty or unknown
}

// compareLogs compares the logs of the sender and the receiver of vote request c. It returns nil if the election is
// already over, or if the logs cannot be compared reliably.
func (r *replay) compareLogs(c *call) *logComparison {
	if !c.isVote() || r.Term == "" { // "" means that the program's variable for the term is unknown
		return nil
	}

	candidateState := r.stateAt(c.From, c.Sent)
	comparison := &logComparison{before: r.stateAt(c.To, c.Arrived), after: r.stateAt(c.To, c.Answered)}
	if candidateState.term != c.term() || comparison.after.term > c.term() || r.leaderships[c.term()] != nil {
		return nil
	}

	index, term, candidateKnown := r.lastEntry(candidateState)
	ownIndex, ownTerm, ownKnown := r.lastEntry(comparison.before)
	switch {
	case !slices.Equal(comparison.before.log.Terms, comparison.after.log.Terms):
		return nil
	case candidateKnown && ownKnown:
	case r.starts.AnyAccepted():
		return nil
	default:
		// The logs are unknown, but no command was accepted yet, so neither log can be ahead.
		return comparison
	}

	comparison.older = term < ownTerm || (term == ownTerm && index < ownIndex)
	comparison.understated = c.request.LogTerm.Below(term)
	if term != 0 || ownTerm != 0 {
		comparison.description = sentence.New("last-entries",
			" The candidate's log ends with entry %d of term %d, and its own with entry %d of term %d.",
			"候选人的日志止于任期 %[2]d 的条目 %[1]d，它自己的止于任期 %[4]d 的条目 %[3]d。", index, term, ownIndex, ownTerm)
	}
	return comparison
}

func (r *replay) lastEntry(x state) (index, term int64, known bool) {
	index = x.log.Last()
	term = r.termAt(x.log, index)
	return index, term, x.log.Known && (term > 0 || index <= 0)
}

// harmlessIfUnelected returns an isHarmless function for a finding about vote request c. The finding is harmless if
// the candidate did not win the election.
func (r *replay) harmlessIfUnelected(c *call) func() bool {
	return func() bool { return r.isUnelected(r.servers[c.From], c.term()) }
}

// voteForOldLog detects a vote for a candidate whose log is less up-to-date than the voter's (§5.4.1).
var voteForOldLog = &rule{
	name: string(observer.VoteForOldLog), topics: logs, hint: hintUpToDate,
	title: title{en: "A candidate with an outdated log gets a vote", zh: "日志落后的候选人得到了选票"},
	onReplySent: func(r ruleContext, s *server, c *call) {
		if b := r.compareLogs(c); b != nil && b.older && c.Accepted() {
			f := r.report(s, r.now, r.blameLogComparison(c), "votes-for-older-log",
				"Server %d votes for server %d, whose log is older.%v",
				"服务器 %d 投票给了日志更旧的服务器 %d。%v", c.From, b.description)
			r.explainVoteForOldLog(f, c)
		}
	},
	onWrongStep: func(r ruleContext, s *server, w wrongStep) {
		f := r.reportSentence(s, r.now, r.blameLogComparison(w.call), w.Sentence)
		r.explainVoteForOldLog(f.inTerm(w.call.term()), w.call)
	},
}

// explainVoteForOldLog completes the finding f about the vote that request c got. A correct comparison of the logs
// fails if it gets a wrong value, and then the statement that stored this value is the place.
func (r *replay) explainVoteForOldLog(f *finding, c *call) {
	f.isHarmless = r.harmlessIfUnelected(c)
	own, theirs := r.stateAt(c.To, c.Arrived), r.stateAt(c.From, c.Sent).log
	last, term, known := r.lastEntry(own)
	endsWithSnapshot := known && !own.log.Has(last)
	v, stored := r.findWrongSnapshotTerm(c.To, c.Arrived, term)
	// A program with a separate variable may never read the term in its log's first element.
	isInUse := v == cmp.Or(r.Named.SnapshotTerm, r.Named.Log)
	// The voter can only compare its log with what the request says.
	requestIsOlder := c.logTerm() < term || (c.logTerm() == term && c.index() < last)
	f.canFollow = !known || !c.namesEntry() || !requestIsOlder

	switch {
	case endsWithSnapshot && isInUse && stored < term:
		compares := f.lines
		f.lines = func() []Line { return append(r.showSnapshotTerm(c.To, c.Arrived, term), compares()...) }
		f.marking(func() *place.Place { return r.placeSnapshotTerm(c.To, v, c.Arrived) })
		f.hint, f.canFollow = hintSnapshotTerm, true
		f.message = f.message.Add(sentence.New("stored-snapshot-term",
			" It has stored term %d for the last entry of its snapshot.",
			"它为快照的最后一个条目记下的任期却是 %d。", stored))
	case theirs.Known && c.namesEntry() && c.index() > theirs.Last():
		f.marking(r.markOverstatedLog(c, theirs.Last()))
	default:
		f.marking(r.markAcceptance(c))
	}
}

// voteRefused detects a server that refuses a vote that it should grant.
var voteRefused = &rule{
	name: string(observer.VoteRefused), topics: leaderless, hint: hintGrant, minCount: 2,
	title: title{en: "A valid candidate is refused a vote", zh: "拒绝给符合条件的候选人投票"},
	onReplySent: func(r ruleContext, s *server, c *call) {
		b := r.compareLogs(c)
		if b == nil || b.older || !c.Refused() {
			return
		}

		canVote := b.before.term < c.term() && len(s.votes[c.term()]) == 0
		if canVote && !b.understated {
			r.report(s, r.now, func() []Line { return r.showVoteRefusal(c) }, "refuses-without-vote",
				"Server %d refuses server %d its vote in term %d, although it had not voted in that term when it was asked.%v",
				"服务器 %d 在任期 %[3]d 拒绝投票给服务器 %[2]d，尽管收到请求时它在该任期还没有投过票。%[4]v", c.From, c.term(), b.description,
			).marking(r.markRefusal(c)).withLink(s.id, c.From).isHarmless = func() bool {
				votesLater := len(s.votes[c.term()]) > 0 && b.after.term == c.term()
				return votesLater || r.isLongAgo(c.Answered)
			}
		}
	},
}

// voteUnsaved detects a server that grants a vote before saving it.
var voteUnsaved = &rule{
	name: string(observer.VoteUnsaved), topics: votes, hint: hintSave, needsRestart: true, needsSecondLeader: true,
	title: titleVoteLost,
	onWrongStep: func(r ruleContext, s *server, w wrongStep) {
		at := r.now
		lines := func() []Line {
			return append(r.showUnsaved(s, r.Named.Vote, at), r.showAction(r.findAnswer(w.call))...)
		}
		unsaved := func() *place.Place {
			return cmp.Or(r.placeRecentChange(s.id, r.Named.Vote, at), r.placeVote(s, w.call))
		}
		if r.Number(s.id, r.Named.Vote, at) != int64(w.call.From) {
			// The variable doesn't hold this vote, so its last change may be the reset for a new term.
			lines = func() []Line { return r.showAction(r.findAnswer(w.call)) }
			unsaved = r.markAcceptance(w.call)
		}
		r.reportSentence(s, at, lines, w.Sentence).marking(unsaved).inTerm(w.call.term()).isHarmless = func() bool {
			return !s.restartsBeforeSave(at) || !s.votedTwice(w.call.term())
		}
	},
}

// voteForgotten detects a server that clears its vote without moving to a new term.
var voteForgotten = &rule{
	name: string(observer.VoteForgotten), topics: votes, hint: hintOneVote, needsSecondLeader: true,
	title: titleSecondVote,
	onWrongStep: func(r ruleContext, s *server, w wrongStep) {
		at := r.now
		term := s.term
		lines := func() []Line { return r.showChange(s.id, r.Named.Vote, at) }
		clears := func() *place.Place { return r.placeRecentChange(s.id, r.Named.Vote, at) }
		r.reportSentence(s, at, lines, w.Sentence).marking(clears).isHarmless = func() bool { return !s.votedTwice(term) }
	},
}

// secondVote detects a server that votes for two candidates in one term.
var secondVote = &rule{
	name: string(observer.SecondVote), topics: votes, hint: hintOneVote, needsSecondLeader: true,
	title: titleSecondVote,
	onWrongStep: func(r ruleContext, s *server, w wrongStep) {
		v := r.Named.Vote
		term := int64(0)
		if won := r.Record(r.now); won.Kind == sim.RecObserve {
			// The second vote is the server's vote for itself, which became visible only when it won the election.
			term = int64(won.Status.Term)
		} else {
			term = w.call.term()
		}

		f := r.reportSentence(s, r.now, r.blameWrite(s, v, allElements), w.Sentence).inTerm(term)
		if !s.votedTwice(term) {
			return
		}

		// The source lines to blame depend on what happened to the first vote: it was cleared, lost in a restart, or
		// never stored in votedFor.
		first := s.votes[term][0]
		second := s.votes[term][len(s.votes[term])-1]
		from := max(first.Sent, first.Answered)
		to := max(second.Sent, second.Answered)
		recorded, cleared := r.trackVote(s, first, from, to)
		f.at = to
		f.marking(func() *place.Place { return r.placeVote(s, first) }) // the vote that the server failed to keep

		switch {
		case cleared >= 0 && r.lowersTerm(s, from, cleared):
			// The server left the term and returned to it, and correct code clears the vote in each higher term.
		case cleared >= 0 && r.Vote == "":
			// An empty r.Vote means that the votedFor variable was only guessed from its name. That is enough to
			// choose source lines, but not to claim in the message that the vote was cleared.
			f.lines = func() []Line { return append(r.showChange(s.id, v, cleared), r.showChange(s.id, v, to)...) }
			f.marking(func() *place.Place { return r.placeChange(s.id, v, allElements, to) })
		case cleared >= 0:
			f.rule, f.canFollow = voteForgotten, false
			f.at = cleared
			f.lines = func() []Line { return r.showChange(s.id, v, cleared) }
			f.marking(func() *place.Place { return r.placeChange(s.id, v, allElements, cleared) })
			f.message = sentence.New("forgets-vote",
				"Server %d forgets its vote for server %d in term %d. It then votes for server %d in the same term.",
				"服务器 %d 忘记了自己在任期 %[3]d 投给服务器 %[2]d 的一票，随后在同一任期又投给了服务器 %[4]d。", s.id, first.From, term, second.From)
		case r.bootOf(to) > from:
			f.message = f.message.Add(sentence.New("restarted-between",
				" It restarted in between.", "两次投票之间它重启过。"))
			f.lines = func() []Line { return r.showUnsaved(s, v, from) }
		case !recorded && first.From == s.id:
			f.lines = func() []Line { return r.showChange(s.id, r.Named.Term, from) }
		case !recorded:
			f.lines = func() []Line { return r.showAction(r.findAnswer(first)) }
		default:
			f.marking(func() *place.Place { return r.placeRecentChange(s.id, v, to) })
		}
	},
}

// trackVote finds out what happened to a vote that s granted. It examines votedFor between the indexes `from` and `to`
// of the execution trace. `recorded` reports whether the vote was stored in votedFor. `cleared` is the index at which
// the server then set votedFor to a negative value, or -1 if it didn't. A restart or a higher term doesn't count.
func (r *replay) trackVote(s *server, vote *call, from, to int) (recorded bool, cleared int) {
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
	next := history[i+1]
	if next.Element(0) < 0 && r.bootOf(next.At) < from && r.Number(s.id, r.Term, r.StepEnd(next.At)) <= vote.term() {
		return true, next.At
	}
	return true, -1
}
