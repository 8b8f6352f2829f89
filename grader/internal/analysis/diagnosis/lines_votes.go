package diagnosis

// The lines for findings about terms and votes.

import (
	"slices"
)

// promoted shows why a server calls itself leader. vote is the last reply to its requests for votes, or nil.
func (r *replay) promoted(s *server, vote *call, at int) []Line {
	w := r.writer(s.id, r.Named.Role, whole, at)
	sets := r.showWrite(r.Named.Role, w)
	if vote == nil || w < vote.Returned {
		answer := r.before(at, func(st *statement) bool { return in("GetState")(st) && st.Tests })
		return slices.Concat(r.show(roleCondition, answer), sets, r.show(roleCondition, r.guard(w)))
	}
	return slices.Concat(r.show(roleCondition, r.guard(w)), sets, r.show(roleSends, r.sender(vote)))
}

// letThrough shows the conditions that a reply has passed up to a position.
func (r *replay) letThrough(c *call, to int) []Line {
	tests := func(field string) []Line { return top(1, r.tests(c.From, c.Returned, to, field)) }
	return slices.Concat(tests(nameOf(r.Named.Role)), tests(c.Reply().AnswerName), tests(c.request.Term.Name()),
		r.show(roleSends, r.sender(c)))
}

// comparedLogs blames the comparison of a candidate's log with the voter's.
func (r *replay) comparedLogs(c *call) blame {
	return func() []Line {
		q := c.request
		lines := top(2, r.tests(c.To, c.Arrived, c.Answered, q.Index.Name(), q.LogTerm.Name()))
		if l := r.stateAt(c.From, c.Sent).log; l.Known && c.located() && c.index() != l.Last() {
			lines = append(lines, r.filled(c.Sent, q.Index.Name())...)
		}
		replied := r.replied(c)
		slices.Reverse(replied)
		return append(lines, replied...)
	}
}

// comparedTerms blames the comparison of a request's term with its receiver's.
func (r *replay) comparedTerms(c *call) blame {
	return func() []Line {
		tests := r.tests(c.To, c.Arrived, c.Answered, c.request.Term.Name())
		slices.Reverse(tests)
		return slices.Concat(top(1, tests), r.show(roleUses(r.Term), r.readsTerm(c)), r.replied(c))
	}
}

// readsTerm returns the last statement in the handler of a call that uses the server's term.
func (r *replay) readsTerm(c *call) int {
	return r.Last(c.To, c.Arrived, c.Answered, func(st *statement) bool { return in(c.Method)(st) && st.Uses(nameOf(r.Term)) })
}

// builtRequest blames the code that has given a request its term. reply is the last one from the same peer, or nil.
func (r *replay) builtRequest(c, reply *call) blame {
	return func() []Line {
		term := c.request.Term.Name()
		lines := top(1, r.requested(c, term))
		built := r.leading(c.Sent, r.filling(term))
		if reply != nil && reply.Returned < built && built <= r.handling(reply) {
			return slices.Concat(lines, r.showCall(r.caller(built)),
				top(1, r.tests(c.From, reply.Returned, built, nameOf(r.Named.Term))))
		}
		checked := r.leading(c.Sent, func(st *statement) bool { return st.Tests && st.Uses(nameOf(r.Named.Role)) })
		return slices.Concat(lines, r.show(roleCondition, checked), r.show(roleSends, r.sender(c)))
	}
}

// countedVotes blames what a candidate has done with a vote.
func (r *replay) countedVotes(c *call) blame {
	return func() []Line {
		counts := r.Last(c.From, c.Returned, r.handling(c), func(st *statement) bool { return st.Tests && !in("GetState")(st) })
		waits := r.Last(c.From, r.Version(c.From, r.Term, c.Sent).At, r.handling(c), calling("Wait"))
		return slices.Concat(r.show(roleCondition, counts), r.showCall(waits), r.show(roleSends, r.sender(c)))
	}
}

func (r *replay) refusedVote(c *call) []Line {
	lines := r.replied(c)
	vote := r.Named.Vote
	if r.firstUses(lines, nameOf(vote)) && r.Number(c.To, vote, c.Answered) >= 0 {
		return append(top(1, r.changed(c.To, r.Term, c.Answered)), lines...)
	}
	return append(top(2, lines), r.comparedLogs(c)()...)
}
