package diagnosis

import (
	"math/bits"
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
)

func (s *server) voteCount(term int64) int { return bits.OnesCount64(s.voters[term] | 1<<s.id) }

func (r *replay) elected(s *server, term int64) bool { return 2*s.voteCount(term) > r.Servers }

func (s *server) votedTwice(term int64) bool {
	return slices.ContainsFunc(s.votes[term], func(c *call) bool { return c.from != s.votes[term][0].from })
}

// candidacy returns a server's first request for votes in a term, or nil.
func (s *server) candidacy(term int64) *call {
	if i := slices.IndexFunc(s.votes[term], func(c *call) bool { return c.from == s.id }); i >= 0 {
		return s.votes[term][i]
	}
	return nil
}

// lost returns the healed of a finding about a request for a vote.
func (r *replay) lost(c *call) func() bool {
	return func() bool { return !r.elected(r.servers[c.from], c.term()) }
}

// asked notes a request for a vote.
func (r *replay) asked(s *server, c *call) {
	if c.request.Qualified || r.term != "" && c.term() != s.term { // a pre-vote, or late
		s.calm = r.now
		return
	}
	if s.candidacy(c.term()) != nil {
		return
	}
	s.votes[c.term()], s.calm = append(s.votes[c.term()], c), r.now
	r.checkElection(s, c)

	l, said := s.log, c.request.LogTerm
	if term := r.termAt(l, l.last()); l.known && c.located() && term > 0 && said.Value != term && r.offices[c.term()] == nil {
		r.note(wrongRequest, s, r.now, r.wrongTerm(c, !l.has(l.last())),
			"Server %d asks for votes with %s %d, but its last entry, number %d, has term %d.",
			"服务器 %d 请求投票时 %s 为 %d，但它的最后一个条目 %d 属于任期 %d。", said.Name, said.Value, l.last(), term,
		).healed = func() bool { return said.Value > term && r.lost(c)() || said.Value < term && r.led() }
	}
}

func (r *replay) countVote(s *server, c *call) {
	if s.lastVote = c; !c.accepted() {
		return
	}
	if c.term() < s.term {
		s.oldVote = c
	}
	won := r.elected(s, c.term())
	if s.voters[c.term()] |= 1 << c.to; won || !r.elected(s, c.term()) || c.term() != s.term || c.request.Qualified {
		return
	}
	r.note(votesIgnored, s, r.now, func() []Line {
		counts := r.Last(s.id, c.returned, r.handling(c), func(st *statement) bool { return st.Tests && !in("GetState")(st) })
		waits := r.Last(s.id, r.Version(s.id, r.term, c.sent).At, r.handling(c), calling("Wait"))
		return slices.Concat(r.show(roleDecides, counts), r.show(i18n.New("waits here",
			"在这里等待"), waits), r.show(roleSends, r.sender(c)))
	}, "Server %d has the votes of %d of %d servers in term %d, but it doesn't become leader.",
		"服务器 %d 在任期 %[4]d 得到了 %[3]d 台服务器中 %[2]d 台的选票，却没有成为领导者。", s.voteCount(c.term()), r.Servers, c.term(),
	).healed = func() bool {
		later := r.afterPause(c.returned)
		return s.led[c.term()] || r.End-r.Time(c.returned) > lately || later == len(r.Marks) ||
			r.Number(s.id, r.term, later) != c.term()
	}
}

// checkVote compares a reply to a candidate with the logs of both servers.
func (r *replay) checkVote(s *server, c *call) {
	theirs, before, after := r.stateAt(c.from, c.sent), r.stateAt(s.id, c.arrived), r.stateAt(s.id, c.answered)
	if c.request.Qualified || r.term == "" || theirs.term != c.term() || after.term > c.term() || r.offices[c.term()] != nil {
		return
	}
	index, term := theirs.log.last(), r.termAt(theirs.log, theirs.log.last())
	ownIndex, ownTerm := before.log.last(), r.termAt(before.log, before.log.last())
	known := theirs.log.known && before.log.known && (term > 0 || index <= 0) && (ownTerm > 0 || ownIndex <= 0)
	if len(r.starts.accepted) > 0 && !known || !slices.Equal(before.log.terms, after.log.terms) {
		return
	}
	older := known && (term < ownTerm || term == ownTerm && index < ownIndex)
	ends := i18n.Sprintf(" The candidate's log ends with entry %d of term %d, and its own with entry %d of term %d.",
		"候选人的日志止于任期 %[2]d 的条目 %[1]d，它自己的止于任期 %[4]d 的条目 %[3]d。", index, term, ownIndex, ownTerm)
	if !known || term == 0 && ownTerm == 0 {
		ends = i18n.Text{}
	}
	switch {
	case c.accepted() && older:
		r.note(voteForOldLog, s, r.now, r.comparedLogs(c), "Server %d votes for server %d, whose log is older.%v",
			"服务器 %d 投票给了日志更旧的服务器 %d。%v", c.from, ends).healed = r.lost(c)
	case !c.accepted() && older:
		if reset := r.timerReset(s.id, c.arrived, c.answered); reset >= 0 && !before.leads {
			r.note(timerRestarted, s, r.now, func() []Line {
				return append(r.show(roleTimer, reset), r.show(roleCaller, r.caller(reset))...)
			},
				"Server %d refuses server %d, whose log is older, but it restarts its own timer.",
				"服务器 %d 拒绝了日志更旧的服务器 %d，却重置了自己的定时器。", c.from).healed = never
		}
	case !c.accepted() && !older && before.term < c.term() && len(s.votes[c.term()]) == 0:
		r.note(voteRefused, s, r.now, func() []Line { return r.refusedVote(c) },
			"Server %d refuses server %d its vote in term %d, although it has not voted in that term.%v",
			"服务器 %d 在任期 %[3]d 拒绝投票给服务器 %[2]d，尽管它在该任期还没有投过票。%[4]v", c.from, c.term(), ends,
		).healed = func() bool {
			return len(s.votes[c.term()]) > 0 && after.term == c.term() || r.End-r.Time(c.answered) > lately
		}
	}
}

func (r *replay) refusedVote(c *call) []Line {
	lines := r.replied(c)
	if len(lines) > 0 && r.At(lines[0].File, lines[0].Line).Uses(nameOf(r.named.vote)) &&
		r.Number(c.to, r.named.vote, c.answered) >= 0 {
		return append(top(1, r.changed(c.to, r.term, c.answered)), lines...)
	}
	return append(top(2, lines), r.comparedLogs(c)()...)
}

// comparedLogs blames the comparison of a candidate's log with the voter's.
func (r *replay) comparedLogs(c *call) blame {
	return func() []Line {
		q := c.request
		lines := top(2, r.tests(c.to, c.arrived, c.answered, q.Index.Name, q.LogTerm.Name))
		if l := r.stateAt(c.from, c.sent).log; l.known && c.located() && q.Index.Value != l.last() {
			lines = append(lines, r.filled(c.sent, q.Index.Name)...)
		}
		replied := r.replied(c)
		slices.Reverse(replied)
		return append(lines, replied...)
	}
}

// blameSecondVote finds out what has become of a server's first vote. c belongs to one of the two.
func (r *replay) blameSecondVote(f *finding, s *server, c *call) {
	v, term := r.named.vote, c.term()
	f.lines = r.wrote(s, v, whole)
	if !s.votedTwice(term) {
		return
	}
	first, second := s.votes[term][0], s.votes[term][len(s.votes[term])-1]
	from, to := max(first.sent, first.answered), max(second.sent, second.answered)
	f.at = to
	noted := func(h version) bool {
		return h.Element(0) == int64(first.from) && r.Number(s.id, r.term, r.StepEnd(h.At)) == term
	}
	history := r.Versions(s.id, v, to)
	i := slices.IndexFunc(history, noted)
	if h := r.Versions(s.id, v, from); len(h) > 0 && h[len(h)-1].Element(0) == int64(first.from) {
		i = len(h) - 1
	}
	cleared := r.vote != "" && 0 <= i && i+1 < len(history) && history[i+1].Element(0) < 0 && r.bootOf(history[i+1].At) < from
	switch {
	case r.bootOf(to) > from && !cleared:
		f.what = f.what.Add(i18n.New(" It has restarted in between.", "两次投票之间它重启过。"))
		f.lines = func() []Line { return r.unsaved(s, v, from) }
	case i < 0 && first.from == s.id:
		f.lines = func() []Line { return r.changed(s.id, r.named.term, from) }
	case i < 0:
		f.lines = func() []Line { return r.replied(first) }
	case cleared:
		f.rule, f.at = voteForgotten, history[i+1].At
		f.lines = func() []Line { return r.changed(s.id, v, f.at) }
		f.what = i18n.Sprintf("Server %d forgets its vote for server %d in term %d. It then votes for server %d in the same term.",
			"服务器 %d 忘记了自己在任期 %[3]d 投给服务器 %[2]d 的一票，随后在同一任期又投给了服务器 %[4]d。", s.id, first.from, term, second.from)
	}
}
