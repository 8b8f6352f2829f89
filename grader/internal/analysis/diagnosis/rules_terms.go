package diagnosis

// Rules about terms, and about who may act as leader.

import "slices"

var termFalls = &rule{
	name: "term-falls", topics: terms, hint: hintTerms, recurs: true,
	changed: func(r judge, s *server, old state) {
		if s.term < old.term {
			r.note(s, s.at, r.wrote(s, r.Term, whole),
				"Server %d lowers its term from %d to %d.", "服务器 %d 把任期从 %d 降到了 %d。", old.term, s.term)
		}
	},
}

var stepsDown = &rule{
	name: "steps-down", topics: unstable, hint: hintTerms,
	changed: func(r judge, s *server, old state) {
		if !old.leads || s.leads || s.term != old.term {
			return
		}
		at := s.at
		term := s.term
		c := s.handled
		if c != nil && c.From == s.id && r.age(c.Arrived) == 0 {
			r.note(s, at, func() []Line {
				started := r.starter(c.Sent)
				return slices.Concat(r.showCall(r.caller(started)), r.show(roleStarts, started), r.show(roleSends, r.sender(c)))
			}, "Server %d leads term %d, sends %s to itself, and steps down.",
				"服务器 %d 是任期 %d 的领导者，它向自己发送 %s，随后退位。", term, c.Method)
			return
		}
		r.note(s, at, func() []Line {
			w := r.writer(s.id, r.Role, whole, at)
			return append(r.showWrite(r.Role, w), r.decided(r.guard(w))...)
		}, "Server %d stops leading term %d, but stays in that term.", "服务器 %d 不再领导任期 %d，却仍处于该任期。", term,
		).healed = func() bool { return r.Number(s.id, r.Term, r.afterPause(at)) != term || r.longAgo(at) }
	},
}

var oldRequest = &rule{
	name: "old-request", topics: votes | leaderless, hint: hintTerms, recurs: true,
	answered: func(r judge, s *server, c *call) {
		if r.acceptsOld(c) {
			r.note(s, r.now, r.comparedTerms(c), "Server %d is in term %d, but it accepts server %d's %s of term %d.",
				"服务器 %d 处于任期 %d，却接受了服务器 %d 在任期 %[5]d 发出的 %[4]s。",
				r.Number(s.id, r.Term, c.Arrived), c.From, c.Method, c.term())
		}
	},
}

// isOld reports whether a request is certain to have had a lower term than its receiver when it arrived.
func (r *replay) isOld(c *call) bool {
	return r.Term != "" && c.term() < r.Number(c.To, r.Term, c.Arrived)
}

func (r *replay) acceptsOld(c *call) bool { return r.isOld(c) && c.isAppend() && c.Accepted() }

var termIgnored = &rule{
	name: "term-ignored", topics: leaderless | unstable | stuck, hint: hintTerms, times: 3, recurs: true,
	answered: func(r judge, s *server, c *call) {
		// A server may ignore a candidate's term while it hears from a leader (§6).
		if r.Term == "" || c.asksForVote() || r.acceptsOld(c) {
			return
		}
		hidesTerm := c.Reply().Term.Below(c.term() + 1)
		if after := r.Number(s.id, r.Term, c.Answered); c.term() > after {
			r.note(s, r.now, r.comparedTerms(c), "Server %d handles server %d's %s of term %d, but it stays in term %d.",
				"服务器 %d 处理了服务器 %d 在任期 %[4]d 发出的 %[3]s，却仍停留在任期 %[5]d。", c.From, c.Method, c.term(), after)
		} else if r.isOld(c) && hidesTerm {
			r.note(s, r.now, r.comparedTerms(c), "Server %d is in term %d, but its reply to %s says term %d.",
				"服务器 %d 处于任期 %d，它对 %s 的回复里却写着任期 %d。", r.Number(s.id, r.Term, c.Arrived), c.Method, c.Reply().Term.Or(0))
		}
	},
	// When the next reply comes, the server has had time for the previous one.
	returned: func(r judge, s *server, next *call) {
		c := s.links[next.To].returned
		if c == nil || r.Term == "" || r.age(c.Returned) <= longestPause {
			return
		}
		if c.term() == s.term && c.Reply().Term.Above(s.term) {
			r.note(s, c.Returned, func() []Line {
				return append(r.tests(s.id, c.Returned, r.handling(c), c.Reply().Term.Name(), c.Reply().AnswerName),
					r.show(roleSends, r.sender(c))...)
			}, "Server %d gets a reply to %s with term %d, but it stays in term %d.",
				"服务器 %d 收到的 %s 回复带有任期 %d，它却仍停留在任期 %d。", c.Method, c.Reply().Term.Or(0), s.term)
		}
	},
}

// An usurpation is the way in which a server has come to lead a term without its election.
type usurpation int

const (
	legitimate usurpation = iota
	byRestart             // it leads before it has heard from anybody
	byKeeping             // it has kept its role from an earlier term
	byOldVote             // it has got a vote of an earlier term
	byMinority
)

func (r *replay) usurped(s *server, c claim) usurpation {
	restarted := len(s.crashes) > 0 && r.age(s.boot) == 0
	role := r.Version(s.id, r.Role, r.now).At
	keptRole := role >= 0 && r.Number(s.id, r.Term, role) <= c.before
	switch {
	case restarted && !s.heard && r.Servers > 1:
		return byRestart
	case !r.unelected(s, c.term):
		return legitimate
	case s.led[c.before] && keptRole && c.before < c.term:
		return byKeeping
	case s.oldVote != nil && r.Number(s.id, r.Term, s.oldVote.Returned) == c.term:
		return byOldVote
	}
	return byMinority
}

var notElected = &rule{
	name: "not-elected", topics: votes, hint: hintElected, vet: []string{"replyreuse"},
	claimed: func(r judge, s *server, c claim) {
		at, vote := r.now, s.lastVote
		switch r.usurped(s, c) {
		case byRestart:
			r.note(s, at, r.wrote(s, r.Named.Role, whole), "Server %d restarts, and at once calls itself leader of term %d.",
				"服务器 %d 重启后，立即自称任期 %d 的领导者。", c.term)
		case byKeeping:
			r.note(s, at, r.wrote(s, r.Named.Term, whole), "Server %d goes from term %d to term %d, and still calls itself leader.",
				"服务器 %d 从任期 %d 进入任期 %d，却仍自称领导者。", c.before, c.term)
		case byMinority:
			r.note(s, at, func() []Line { return r.promoted(s, vote, at) },
				"Server %d calls itself leader of term %d with the votes of at most %d of %d servers.",
				"服务器 %d 自称任期 %d 的领导者，但 %[4]d 台服务器中最多只有 %[3]d 台投票给它。", c.term, count(s.voters[c.term], s), r.Servers)
		}
	},
}

var oldVote = &rule{
	name: "old-vote", topics: votes, hint: hintOldReply, vet: []string{"staleterm"},
	claimed: func(r judge, s *server, c claim) {
		if r.usurped(s, c) != byOldVote {
			return
		}
		old, promoted := s.oldVote, r.Version(s.id, r.Role, r.now).At
		r.note(s, old.Returned, func() []Line { return r.letThrough(old, min(r.handling(old), max(promoted, old.Returned))) },
			"Server %d gets server %d's vote for term %d in term %d. It then leads that term without a majority.",
			"服务器 %d 在任期 %[4]d 收到服务器 %[2]d 在任期 %[3]d 的投票，随后没有多数票就成了领导者。", old.To, old.term(), c.term)
	},
}

var notLeader = &rule{
	name: "not-leader", topics: votes, hint: hintStillLeader, recurs: true,
	sent: func(r judge, s *server, c *call) {
		if r.unelected(s, c.term()) {
			r.note(s, r.now, r.builtRequest(c, s.links[c.To].returned),
				"Server %d sends %s with term %d, although it has not won the election of that term.",
				"服务器 %d 发出了任期为 %[3]d 的 %[2]s，但它并没有赢得该任期的选举。", c.Method, c.term(),
			).healed = func() bool { return s.led[c.term()] } // then notElected says why
		}
	},
	accepted: func(r judge, s *server, c *start) {
		term, log := c.Term, r.stateAt(s.id, r.now).log
		if i, ok := log.Find(c.Command); ok && !c.Repeated {
			term = log.Term(i)
		}
		if term >= c.Term && r.unelected(s, term) && !s.led[term] {
			r.note(s, c.Called, func() []Line {
				return r.decided(r.before(c.Returned, func(st *statement) bool { return in("Start")(st) && st.Tests }))
			}, "Server %d accepts a command in term %d, although it has not won that election.",
				"服务器 %d 在任期 %d 接受了命令，但它并没有赢得那次选举。", term)
		}
	},
}
