package diagnosis

import (
	"slices"

	"github.com/raftlab/raftlab/grader/sim"
)

// checkTerm checks a change of the term or the role.
func (r *replay) checkTerm(s *server, old state) {
	if s.term < old.term {
		r.note(termFalls, s, s.at, r.wrote(s, r.term, whole),
			"Server %d lowers its term from %d to %d.", "服务器 %d 把任期从 %d 降到了 %d。", old.term, s.term)
	}
	if !old.leads || s.leads {
		return
	}
	if s.calm = s.at; s.term == old.term {
		r.noteStepDown(s)
	}
}

func (r *replay) noteStepDown(s *server) {
	at, term, c := s.at, s.term, s.handled
	if c != nil && c.from == s.id && r.age(c.arrived) == 0 {
		r.note(stepsDown, s, at, func() []Line {
			started := r.starter(c.sent)
			return slices.Concat(r.show(roleCaller, r.caller(started)), r.show(roleStarts, started),
				r.show(roleSends, r.sender(c)))
		}, "Server %d leads term %d, sends %s to itself, and steps down.",
			"服务器 %d 是任期 %d 的领导者，它向自己发送 %s，随后退位。", s.term, c.method)
		return
	}
	r.note(stepsDown, s, at, func() []Line {
		w := r.writer(s.id, r.role, whole, at)
		return append(r.showWrite(r.role, w), r.decided(r.guard(w))...)
	}, "Server %d stops leading term %d, but stays in that term.", "服务器 %d 不再领导任期 %d，却仍处于该任期。", term,
	).healed = func() bool { return r.Number(s.id, r.term, r.afterPause(at)) != term || r.End-r.Time(at) > lately }
}

// checkTerms compares the terms of a call with its receiver's. It reports whether they are equal in the end.
func (r *replay) checkTerms(s *server, c *call) bool {
	if r.term == "" {
		return false
	}
	before, after := r.Number(s.id, r.term, c.arrived), r.Number(s.id, r.term, c.answered)
	compared := func() []Line {
		tests := r.tests(s.id, c.arrived, c.answered, c.request.Term.Name)
		slices.Reverse(tests)
		uses := r.Last(s.id, c.arrived, c.answered, func(st *statement) bool {
			return in(c.method)(st) && st.Uses(nameOf(r.term))
		})
		return slices.Concat(top(1, tests), r.show(roleUses(r.term), uses), r.replied(c))
	}
	switch {
	case c.term() < before && c.reply.Yes.Value != 0 && c.request.Append:
		r.note(oldRequest, s, r.now, compared, "Server %d is in term %d, but it accepts server %d's %s of term %d.",
			"服务器 %d 处于任期 %d，却接受了服务器 %d 在任期 %[5]d 发出的 %[4]s。", before, c.from, c.method, c.term())
	case c.term() > after && !c.request.Vote:
		r.note(termIgnored, s, r.now, compared, "Server %d handles server %d's %s of term %d, but it stays in term %d.",
			"服务器 %d 处理了服务器 %d 在任期 %[4]d 发出的 %[3]s，却仍停留在任期 %[5]d。", c.from, c.method, c.term(), after)
	case c.term() < before && c.reply.Term.Name != "" && c.reply.Term.Value <= c.term() && !c.request.Vote:
		r.note(termIgnored, s, r.now, compared, "Server %d is in term %d, but its reply to %s says term %d.",
			"服务器 %d 处于任期 %d，它对 %s 的回复里却写着任期 %d。", before, c.method, c.reply.Term.Value)
	}
	return c.term() == after
}

// checkReplyTerm checks that a server has taken the term of an earlier reply. c may be nil.
func (r *replay) checkReplyTerm(s *server, c *call) {
	if c != nil && r.term != "" && c.reply.Term.Value > s.term && c.term() == s.term && r.age(c.returned) > longestPause {
		r.note(termIgnored, s, c.returned, func() []Line {
			return append(r.tests(s.id, c.returned, r.handling(c), c.reply.Term.Name, c.reply.Yes.Name),
				r.show(roleSends, r.sender(c))...)
		}, "Server %d gets a reply to %s with term %d, but it stays in term %d.",
			"服务器 %d 收到的 %s 回复带有任期 %d，它却仍停留在任期 %d。", c.method, c.reply.Term.Value, s.term)
	}
}

// longestPause is longer than the simulation holds up a goroutine, in ms.
const longestPause = 50

// checkStatus checks an answer of GetState.
func (r *replay) checkStatus(s *server, status *sim.Status) {
	term, before := int64(status.Term), s.observed
	if s.observed = term; status.Role != sim.Leader {
		return
	}
	s.led[term] = true
	at, vote, old := r.now, s.lastVote, s.oldVote
	role := r.Version(s.id, r.role, at).At
	switch {
	case len(s.crashes) > 0 && r.age(s.boot) == 0 && r.Servers > 1:
		r.note(notElected, s, at, r.wrote(s, r.named.role, whole),
			"Server %d restarts, and at once calls itself leader of term %d.",
			"服务器 %d 重启后，立即自称任期 %d 的领导者。", term)
	case r.elected(s, term) || r.unreadableVotes:
	case s.led[before] && 0 <= role && r.Number(s.id, r.term, role) <= before && before < term:
		r.note(notElected, s, at, r.wrote(s, r.named.term, whole),
			"Server %d goes from term %d to term %d, and still calls itself leader.",
			"服务器 %d 从任期 %d 进入任期 %d，却仍自称领导者。", before, term)
	case old != nil && r.Number(s.id, r.term, old.returned) == term:
		r.note(oldVote, s, old.returned, func() []Line {
			return r.letThrough(old, min(r.handling(old), max(role, old.returned)))
		},
			"Server %d gets server %d's vote for term %d in term %d. It then leads that term without a majority.",
			"服务器 %d 在任期 %[4]d 收到服务器 %[2]d 在任期 %[3]d 的投票，随后没有多数票就成了领导者。", old.to, old.term(), term)
	default:
		r.note(notElected, s, at, func() []Line { return r.promoted(s, vote, at) },
			"Server %d calls itself leader of term %d with the votes of only %d of %d servers.",
			"服务器 %d 自称任期 %d 的领导者，但 %[4]d 台服务器中只有 %[3]d 台投票给它。", term, s.voteCount(term), r.Servers)
	}
}

// promoted shows why a server calls itself leader. vote is the last reply to its requests for votes, or nil.
func (r *replay) promoted(s *server, vote *call, at int) []Line {
	w := r.writer(s.id, r.named.role, whole, at)
	sets := r.showWrite(r.named.role, w)
	if vote == nil || w < vote.returned {
		answer := r.before(at, func(st *statement) bool { return in("GetState")(st) && st.Tests })
		return slices.Concat(r.show(roleDecides, answer), sets, r.show(roleCondition, r.guard(w)))
	}
	return slices.Concat(r.show(roleDecides, r.guard(w)), sets, r.show(roleSends, r.sender(vote)))
}

// letThrough shows the conditions that a reply has passed up to a position.
func (r *replay) letThrough(c *call, to int) []Line {
	tests := func(field string) []Line { return top(1, r.tests(c.from, c.returned, to, field)) }
	return slices.Concat(tests(nameOf(r.named.role)), tests(c.reply.Yes.Name), tests(c.request.Term.Name),
		r.show(roleSends, r.sender(c)))
}
