package diagnosis

// This file finds the source lines for mistakes with terms and votes. It searches the execution trace, which lists the
// statements that ran.
//
// Methods named findX return an index into that trace, or -1. Methods named showX return source lines for the report.
// Methods named blameX return a lineFinder, a function that finds the lines later.
//
// For an RPC c, the request left at the trace index c.Sent and arrived at c.Arrived. The reply left at c.Answered and
// arrived at c.Returned. The basic searches are:
//
//   - r.Last finds a server's last matching statement between two indexes.
//   - r.findOnServer and r.findPreceding search backward from one index. The latter prefers the running goroutine.
//   - r.findGuard finds the condition that allowed a statement to run.
//   - r.showTests shows the conditions that depend on the given fields, the latest first.

import (
	"slices"
)

// showPromotion returns the lines that explain why s calls itself leader. The parameter `vote` is the server's last
// vote request that got a reply, or nil.
func (r *replay) showPromotion(s *server, vote *call, at int) []Line {
	w := r.findWrite(s.id, r.Named.Role, allElements, at)
	sets := r.showWrite(r.Named.Role, w)
	if vote == nil || w < vote.Returned {
		answer := r.findOnServer(at, func(st *statement) bool { return inFunction("GetState")(st) && st.Tests })
		return slices.Concat(r.show(roleCondition, answer), sets, r.show(roleCondition, r.findGuard(w)))
	}
	return slices.Concat(r.show(roleCondition, r.findGuard(w)), sets, r.show(roleSends, r.findSend(vote)))
}

// showReplyChecks returns the source lines that should have rejected a stale reply to the RPC c: the caller's checks
// of its role, the success flag and the term. It searches the execution trace from the reply's arrival up to the index
// `to`.
func (r *replay) showReplyChecks(c *call, to int) []Line {
	tests := func(field string) []Line { return firstLines(1, r.showTests(c.From, c.Returned, to, field)) }
	return slices.Concat(tests(nameOf(r.Named.Role)), tests(c.Reply().AnswerName), tests(c.request.Term.Name()),
		r.show(roleSends, r.findSend(c)))
}

// blameLogComparison returns a lineFinder for the code that compared the candidate's log with the voter's log in vote
// request c.
func (r *replay) blameLogComparison(c *call) lineFinder {
	return func() []Line {
		q := c.request
		lines := firstLines(2, r.showTests(c.To, c.Arrived, c.Answered, q.Index.Name(), q.LogTerm.Name()))
		if l := r.stateAt(c.From, c.Sent).log; l.Known && c.namesEntry() && c.index() != l.Last() {
			lines = append(lines, r.showField(c.Sent, q.Index.Name())...)
		}

		replied := r.showReply(c)
		slices.Reverse(replied)
		return append(lines, replied...)
	}
}

// blameTermComparison returns a lineFinder for the code that compared the term of request c with the receiver's term.
func (r *replay) blameTermComparison(c *call) lineFinder {
	return func() []Line {
		tests := r.showTests(c.To, c.Arrived, c.Answered, c.request.Term.Name())
		slices.Reverse(tests)
		return slices.Concat(firstLines(1, tests), r.show(roleUses(r.Term), r.findTermUse(c)), r.showReply(c))
	}
}

// findTermUse finds the last statement in which the handler of the RPC c used the server's current term. It returns an
// index into the execution trace, or -1.
func (r *replay) findTermUse(c *call) int {
	return r.Last(c.To, c.Arrived, c.Answered, func(st *statement) bool {
		return inFunction(c.Method)(st) && st.Uses(nameOf(r.Term))
	})
}

// blameRequestTerm returns a lineFinder for the code that set the term in the request c. The parameter `reply` is the
// last completed RPC to the same peer, or nil.
func (r *replay) blameRequestTerm(c, reply *call) lineFinder {
	return func() []Line {
		term := c.request.Term.Name()
		lines := firstLines(1, r.showFieldAndSend(c, term))
		built := r.findPreceding(c.Sent, r.settingField(term))
		if reply != nil && reply.Returned < built && built <= r.replyHandlingEnd(reply) {
			// The request was built while the previous reply was being handled, as in an immediate retry.
			return slices.Concat(lines, r.showCall(r.findCaller(built)),
				firstLines(1, r.showTests(c.From, reply.Returned, built, nameOf(r.Named.Term))))
		}

		checked := r.findPreceding(c.Sent, func(st *statement) bool { return st.Tests && st.Uses(nameOf(r.Named.Role)) })
		return slices.Concat(lines, r.show(roleCondition, checked), r.show(roleSends, r.findSend(c)))
	}
}

// blameVoteCount returns a lineFinder for the code with which a candidate counted the vote in the reply to c.
func (r *replay) blameVoteCount(c *call) lineFinder {
	return func() []Line {
		counts := r.Last(c.From, c.Returned, r.replyHandlingEnd(c), func(st *statement) bool {
			return st.Tests && !inFunction("GetState")(st)
		})
		waits := r.Last(c.From, r.Version(c.From, r.Term, c.Sent).At, r.replyHandlingEnd(c), calling("Wait"))
		return slices.Concat(r.show(roleCondition, counts), r.showCall(waits), r.show(roleSends, r.findSend(c)))
	}
}

// showVoteRefusal returns the lines that explain why a server refused vote request c.
func (r *replay) showVoteRefusal(c *call) []Line {
	lines := r.showReply(c)
	vote := r.Named.Vote
	if r.firstLineUses(lines, nameOf(vote)) && r.Number(c.To, vote, c.Answered) >= 0 {
		// votedFor was still set, so start with the change of term that should have cleared it.
		return append(firstLines(1, r.showChange(c.To, r.Term, c.Answered)), lines...)
	}
	return append(firstLines(2, lines), r.blameLogComparison(c)()...)
}
