package diagnosis

// This file contains the diagnosis rules about terms, and about servers that act as leader without being elected.
// rule.go explains how a rule works.
//
// r.Term and r.Role are the names of the student's variables, or "" if they are unknown. Values such as r.now and
// c.Arrived are indexes into the trace, and r.age returns the milliseconds since such an index.

import (
	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/protocol/observer"
)

// termFalls detects a server whose current term decreases.
var termFalls = &rule{
	name: "term-falls", topics: terms, hint: hintTerms, canRecur: true,
	title: title{en: "A server lowers its term", zh: "服务器降低了自己的任期"},
	onChange: func(r ruleContext, s *server, old state) {
		if s.term < old.term {
			r.report(s, r.Version(s.id, r.Term, s.at).At, r.blameWrite(s, r.Term, allElements), "lowers-term",
				"Server %d lowers its term from %d to %d.", "服务器 %d 把任期从 %d 降到了 %d。", old.term, s.term,
			).marking(r.markChange(s, r.Term, allElements)).inTerm(s.term).lostTerm = old.term
		}
	},
}

// lowersTerm reports whether the term of s decreases between two trace positions.
func (r *replay) lowersTerm(s *server, from, to int) bool {
	versions := r.Versions(s.id, r.Term, to)
	for i := max(1, len(r.Versions(s.id, r.Term, from))); i < len(versions); i++ {
		if versions[i].Element(0) < versions[i-1].Element(0) {
			return true
		}
	}
	return false
}

// stepsDown detects a leader that steps down without moving to a higher term.
var stepsDown = &rule{
	name: "steps-down", topics: unstable, hint: hintTerms,
	title: titleLeaderStands,
	onChange: func(r ruleContext, s *server, old state) {
		if !old.leads || s.leads || s.term != old.term {
			return
		}

		at := s.at
		term := s.term
		c := s.lastRequest
		if c != nil && c.From == s.id && r.age(c.Arrived) == 0 {
			r.report(s, at, func() []Line { return r.showAction(r.findRequest(c)) }, "deposes-itself",
				"Server %d leads term %d, sends %s to itself, and steps down.",
				"服务器 %d 是任期 %d 的领导者，它向自己发送 %s，随后退位。", term, c.Method,
			).marking(func() *place.Place { return place.SendsRPC(r.Trace, c.Sent) })
			return
		}

		// The finding is dropped if the server changes its term right afterwards, or if it stepped down too long ago
		// to explain the failure.
		r.report(s, at, r.blameWrite(s, r.Role, allElements), "steps-down-in-term",
			"Server %d stops leading term %d, but stays in that term.", "服务器 %d 不再是任期 %d 的领导者，却仍处于该任期。", term,
		).marking(r.markChange(s, r.Role, allElements)).isHarmless = func() bool {
			return r.Number(s.id, r.Term, r.afterPause(at)) != term || r.isLongAgo(at)
		}
	},
}

// oldRequest detects a server that accepts AppendEntries from an earlier term.
var oldRequest = &rule{
	name: string(observer.OldRequest), topics: votes | leaderless, hint: hintTerms, canRecur: true,
	title: title{en: "A request from an earlier term is accepted", zh: "接受了旧任期的请求"},
	onReplySent: func(r ruleContext, s *server, c *call) {
		if r.acceptsOldTerm(c) {
			f := r.report(s, r.now, r.blameTermComparison(c), "accepts-old-term",
				"Server %d is in term %d, but it accepts server %d's %s of term %d.",
				"服务器 %d 处于任期 %d，却接受了服务器 %d 在任期 %[5]d 发出的 %[4]s。",
				r.Number(s.id, r.Term, c.Arrived), c.From, c.Method, c.term()).marking(r.markAcceptance(c))
			f.canFollow = r.lowersTerm(s, c.Arrived, r.now)
		}
	},
	onFailedApply: func(r ruleContext, s *server, m applyMsg) {
		if c := r.findUnansweredCommit(s, m.index, r.hasOldTerm); c != nil {
			r.report(s, r.lastCommit(s), r.blameTermComparison(c), "commits-for-old-term",
				"Server %d is in term %d, but it commits while it handles server %d's %s of term %d.",
				"服务器 %d 处于任期 %d，却在处理服务器 %d 在任期 %[5]d 发出的 %[4]s 时提交了条目。",
				r.Number(s.id, r.Term, c.Arrived), c.From, c.Method, c.term(),
			).marking(r.markEarlyApply(s, m.index)).beginningAt(c.Arrived)
		}
	},
}

// hasOldTerm reports whether request c arrived with a lower term than the receiver's term. It returns false if the
// receiver's term is unknown.
func (r *replay) hasOldTerm(c *call) bool {
	return r.Term != "" && c.term() < r.Number(c.To, r.Term, c.Arrived)
}

func (r *replay) acceptsOldTerm(c *call) bool { return r.hasOldTerm(c) && c.isAppend() && c.SaysYes() }

// termIgnored detects a server that doesn't adopt a higher term, or that doesn't send its own term to an outdated
// leader.
var termIgnored = &rule{
	name: string(observer.TermIgnored), topics: leaderless | unstable | stuck, hint: hintTerms, minCount: 3, canRecur: true,
	title: title{en: "A higher term isn't adopted or passed on", zh: "没有采用或告知更高的任期"},
	onReplySent: func(r ruleContext, s *server, c *call) {
		// A server may ignore a candidate's term while it hears from a leader (§6).
		if r.Term == "" || c.asksForVote() || r.acceptsOldTerm(c) {
			return
		}

		hidesTerm := c.Reply().Term.Below(c.term() + 1)
		if after := r.Number(s.id, r.Term, c.Answered); c.term() > after {
			r.report(s, r.now, r.blameTermComparison(c), "ignores-request-term",
				"Server %d handles server %d's %s of term %d, but it stays in term %d.",
				"服务器 %d 处理了服务器 %d 在任期 %[4]d 发出的 %[3]s，却仍停留在任期 %[5]d。", c.From, c.Method, c.term(), after,
			).marking(r.markIgnoredTerm(c, false))
		} else if r.hasOldTerm(c) && hidesTerm {
			r.report(s, r.now, r.blameTermComparison(c), "replies-with-old-term",
				"Server %d is in term %d, but its reply to %s says term %d.",
				"服务器 %d 处于任期 %d，它对 %s 的回复里却写着任期 %d。", r.Number(s.id, r.Term, c.Arrived), c.Method, c.Reply().Term.Or(0),
			).marking(r.markHiddenTerm(c))
		}
	},
	// The server hasn't processed the new reply yet, so check its reaction to the same peer's previous reply.
	onReplyReceived: func(r ruleContext, s *server, next *call) {
		c := s.links[next.To].lastReturned
		if c == nil || r.Term == "" || r.age(c.Returned) <= longestPause {
			return
		}
		if c.term() == s.term && c.Reply().Term.Above(s.term) {
			r.report(s, c.Returned, func() []Line { return r.showReplyCheck(c, r.replyHandlingEnd(c)) },
				"ignores-reply-term",
				"Server %d gets a reply to %s with term %d, but it stays in term %d.",
				"服务器 %d 收到的 %s 回复带有任期 %d，它却仍停留在任期 %d。", c.Method, c.Reply().Term.Or(0), s.term,
			).marking(r.markIgnoredTerm(c, true))
		}
	},
}

// A claimKind classifies how a server came to call itself leader. All kinds except the first are mistakes.
type claimKind int

const (
	legitimate claimKind = iota // the server may have won the election
	byRestart                   // the server leads right after a restart, before it received any message
	byKeptRole                  // the server kept its leader role from an earlier term
	byOldVote                   // the server received a vote for an earlier term
	byMinority                  // the server has too few votes, and none of the above applies
)

func (r *replay) classifyClaim(s *server, c claim) claimKind {
	restarted := len(s.crashes) > 0 && r.age(s.boot) == 0
	roleSetAt := r.Version(s.id, r.Role, r.now).At
	keptRole := roleSetAt >= 0 && r.Number(s.id, r.Term, roleSetAt) <= c.previousTerm

	switch {
	case restarted && !s.gotMessage && r.Servers > 1:
		return byRestart
	case !r.isUnelected(s, c.term):
		return legitimate
	case s.claimedTerms[c.previousTerm] && keptRole && c.previousTerm < c.term:
		return byKeptRole
	case s.oldVote != nil && r.Number(s.id, r.Term, s.oldVote.Returned) == c.term:
		return byOldVote
	}
	return byMinority
}

// notElected detects a server that calls itself leader without having won the election.
var notElected = &rule{
	name: "not-elected", topics: votes, hint: hintElected, vetChecks: []string{"replyreuse"},
	title: titleNotElected,
	onLeaderClaim: func(r ruleContext, s *server, c claim) {
		at := r.now
		vote := s.lastVote
		switch r.classifyClaim(s, c) {
		case byRestart:
			r.report(s, at, r.blameWrite(s, r.Named.Role, allElements), "leads-after-restart",
				"Server %d restarts, and at once calls itself leader of term %d.",
				"服务器 %d 重启后，立即自称任期 %d 的领导者。", c.term)
		case byKeptRole:
			r.report(s, at, r.blameWrite(s, r.Named.Term, allElements), "leads-next-term",
				"Server %d goes from term %d to term %d, and still calls itself leader.",
				"服务器 %d 从任期 %d 进入任期 %d，却仍自称领导者。", c.previousTerm, c.term,
			).marking(r.markChange(s, r.Term, allElements))
		case byMinority:
			r.report(s, at, func() []Line { return r.showPromotion(s, vote, at) }, "leads-with-few-votes",
				"Server %d calls itself leader of term %d with the votes of at most %d of %d servers.",
				"服务器 %d 自称任期 %d 的领导者，但 %[4]d 台服务器中最多只有 %[3]d 台投票给它。",
				c.term, countVoters(s.possibleVoters[c.term], s), r.Servers).marking(r.markPromotion(s, c.term))
		}
	},
}

// oldVote detects a candidate that becomes leader by counting a vote from an earlier term.
var oldVote = &rule{
	name: "old-vote", topics: votes, hint: hintOldReply, vetChecks: []string{"staleterm"},
	title: titleOldReply,
	onLeaderClaim: func(r ruleContext, s *server, c claim) {
		if r.classifyClaim(s, c) != byOldVote {
			return
		}

		old := s.oldVote
		promoted := r.Version(s.id, r.Role, r.now).At
		r.report(s, old.Returned, func() []Line {
			return r.showReplyCheck(old, min(r.replyHandlingEnd(old), max(promoted, old.Returned)))
		}, "counts-old-vote",
			"Server %d gets server %d's vote for term %d in term %d. It then leads that term without a majority.",
			"服务器 %d 在任期 %[4]d 收到服务器 %[2]d 在任期 %[3]d 的投票，随后没有多数票就成了领导者。", old.To, old.term(), c.term,
		).marking(r.markPromotion(s, c.term))
	},
}

// notLeader detects a server that sends a leader's RPCs or accepts a command in a term that it did not win.
var notLeader = &rule{
	name: "not-leader", topics: votes, hint: hintStillLeader, canRecur: true, despitePause: true,
	title: titleNotElected,
	onLeaderRequest: func(r ruleContext, s *server, c *call) {
		if r.isUnelected(s, c.term()) {
			// If GetState also reports the server as leader, this finding is dropped, because the rule notElected
			// explains the mistake better.
			f := r.report(s, r.now, r.blameRequestTerm(c), "sends-unelected",
				"Server %d sends %s with term %d, although it has not won the election of that term.",
				"服务器 %d 发出了任期为 %[3]d 的 %[2]s，但它并没有赢得该任期的选举。", c.Method, c.term(),
			).marking(r.markRequestField(c, c.request.Term.Name())).inTerm(c.term())
			f.isHarmless = func() bool { return s.claimedTerms[c.term()] }
			f.canFollow = r.Role == "" || s.leads // a wrong role makes correct code act as leader
		}
	},
	onCommand: func(r ruleContext, s *server, c *start) {
		term := c.Term
		log := r.stateAt(s.id, r.now).log
		i, found := log.Find(c.Command)
		located := found && !c.Repeated
		if located {
			term = log.Term(i)
		}
		if r.skipRules || term < c.Term || !r.isUnelected(s, term) || s.claimedTerms[term] {
			return
		}
		if r.mayBeWrongTerm(s, c, term) {
			return // the server may be a proper leader, which the rules startResult and wrongEntry cover
		}

		lines := func() []Line {
			return r.showAction(r.findOnServer(c.Returned, func(st *statement) bool {
				return inFunction("Start")(st) && st.Tests
			}))
		}
		if located {
			r.report(s, c.Returned, lines, "accepts-command-unelected",
				"Server %d accepts a command in term %d, although it has not won that election.",
				"服务器 %d 在任期 %d 接受了命令，但它并没有赢得那次选举。", term,
			).marking(r.markStartResult(c)).beginningAt(c.Called)
			return
		}
		// Without the entry, only Start's result is known. The server may have accepted the command as the leader of an
		// earlier term, and learned of the new term before Start returned.
		r.report(s, c.Returned, lines, "start-succeeds-unelected",
			"On server %d, Start returns true and term %d, although the server has not won the election of that term.",
			"在服务器 %d 上，Start 返回了 true 和任期 %d，但该服务器并没有赢得这个任期的选举。", term,
		).marking(r.markStartResult(c)).beginningAt(c.Called)
	},
}
