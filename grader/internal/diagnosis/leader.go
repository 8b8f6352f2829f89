package diagnosis

import (
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
)

// officeOf returns the office of a term if s holds it, or nil.
func (r *replay) officeOf(s *server, term int64) *office {
	if o := r.offices[term]; o != nil && o.leader == s.id {
		return o
	}
	return nil
}

// takeOffice notes the log and the commit index of a leader.
func (r *replay) takeOffice(s *server, now state) {
	if !now.leads || r.term == "" || !r.elected(s, now.term) && !r.unreadableVotes {
		return
	}
	if r.offices[now.term] == nil {
		r.offices[now.term] = &office{
			leader: s.id, since: now.at, log: map[int64]int64{}, confirmed: make([]int64,
				r.Servers), confirmedAt: make([]int, r.Servers),
		}
	}
	if o := r.officeOf(s, now.term); o != nil {
		for i := now.log.last(); now.log.has(i) && o.log[i] == 0; i-- {
			o.log[i] = now.log.term(i)
		}
		o.commit = max(o.commit, now.commit)
	}
}

// checkRequest checks what a leader sends. It may have built the request long before.
func (r *replay) checkRequest(s *server, c *call) {
	r.takeOffice(s, r.stateAt(s.id, r.now))
	q, o := c.request, r.officeOf(s, c.term())
	if !r.elected(s, c.term()) && !r.unreadableVotes {
		reply := s.links[c.to].returned
		r.note(notLeader, s, r.now, func() []Line {
			lines := top(1, r.requested(c, q.Term.Name))
			if built := r.leading(c.sent, r.filling(q.Term.Name)); reply != nil && built > reply.returned &&
				built <= r.handling(reply) {
				return slices.Concat(lines, r.show(roleCaller, r.caller(built)),
					top(1, r.tests(s.id, reply.returned, built, nameOf(r.named.term))))
			}
			checked := r.leading(c.sent, func(st *statement) bool { return st.Tests && st.Uses(nameOf(r.named.role)) })
			return slices.Concat(lines, r.show(roleCondition, checked), r.show(roleSends, r.sender(c)))
		}, "Server %d sends %s with term %d, although it has not won the election of that term.",
			"服务器 %d 发出了任期为 %[3]d 的 %[2]s，但它并没有赢得该任期的选举。", c.method, c.term(),
		).healed = func() bool { return s.led[c.term()] } // then checkStatus says why
	}
	if o == nil {
		return
	}
	s.learn(c)
	if q.Snapshot {
		r.checkSentSnapshot(s, c)
	}
	if i := q.Commit.Value; r.sameIndexes && r.named.commit != "" && i > r.Number(s.id, r.named.commit, r.now) &&
		r.minority(s, o, i) {
		r.note(wrongRequest, s, r.now, func() []Line { return r.requested(c, q.Commit.Name) },
			"Server %d sends %s %d, although no majority has that entry.",
			"服务器 %d 发出的 %s 为 %d，但该条目还没有复制到多数派。", q.Commit.Name, i)
	}
	if c.located() {
		r.checkSentTerms(s, o, c)
	}
	if q.Index.Name != "" && len(q.Entries) > 0 && q.Index.Value < o.confirmed[c.to] &&
		r.age(o.confirmedAt[c.to]) > longestPause {
		r.note(sentAgain, s, r.now, func() []Line {
			return append(top(2, r.filled(c.sent, q.Index.Name)),
				r.assigned(r.named.next, r.writer(s.id, r.named.next, c.to, c.sent))...)
		}, "Server %d sends server %d the entries from index %d on, although that server has confirmed them up to %d.",
			"服务器 %d 向服务器 %d 发送从索引 %d 开始的条目，但对方已经确认到了 %d。", c.to, q.Index.Value+1, o.confirmed[c.to])
	}
}

// checkSentTerms compares the terms in a request with the leader's log.
func (r *replay) checkSentTerms(s *server, o *office, c *call) {
	q, peer := c.request, r.servers[c.to]
	i, want := q.Index.Value, o.log[q.Index.Value]
	if want == 0 && i <= o.commit {
		want = r.committed[i]
	}
	if i > 0 && want > 0 && want != q.LogTerm.Value {
		r.note(wrongRequest, s, r.now, r.wrongTerm(c, i == s.log.base),
			"Server %d sends %s with %s %d, but its entry %d has term %d.",
			"服务器 %d 发出的 %s 中 %s 为 %d，但它的条目 %d 属于任期 %d。", c.method, q.LogTerm.Name, q.LogTerm.Value, i, want,
		).healed = func() bool {
			return q.Append && (o.confirmed[c.to] > i || peer.applied > i ||
				q.LogTerm.Value <= 0 && len(q.Entries) == 0 && peer.applied == i)
		}
	}
	for _, e := range q.Entries {
		if i++; e.Term > 0 && o.log[i] > 0 && o.log[i] != e.Term {
			r.note(wrongRequest, s, r.now, func() []Line { return r.requested(c, "Entries") },
				"Server %d sends an entry of term %d for index %d. In its log as the leader of term %d, that entry has term %d.",
				"服务器 %d 为索引 %[3]d 发出了任期 %[2]d 的条目，但在它领导任期 %[4]d 时的日志里，该条目属于任期 %[5]d。", e.Term, i, c.term(), o.log[i],
			).healed = r.regains(peer, i, o.log[i])
			return
		}
	}
}

// wrongTerm blames the term that a request gives an entry. That may be the last one in the snapshot.
func (r *replay) wrongTerm(c *call, inSnapshot bool) blame {
	return func() []Line {
		lines := r.requested(c, c.request.LogTerm.Name)
		if inSnapshot {
			return slices.Concat(top(1, lines), r.keptTerm(c.from, c.sent), lines)
		}
		return lines
	}
}

// minority reports whether it is certain that no majority has or has confirmed an entry of a leader.
func (r *replay) minority(s *server, o *office, i int64) bool {
	return o.log[i] > 0 && r.committed[i] == 0 && !r.unreadable && !r.majority(s, func(peer *server) bool {
		return o.confirmed[peer.id] >= i || !peer.log.lacks(i, o.log[i])
	})
}

// checkMatches compares what a leader records about its followers with what they have confirmed.
func (r *replay) checkMatches(s *server, old state) {
	o := r.officeOf(s, s.term)
	if o == nil || !s.leads || r.unreadable {
		return
	}
	at, now, before := s.at, r.Version(s.id, r.match, s.at), r.Version(s.id, r.match, old.at)
	for _, peer := range r.servers {
		i, c := now.Element(peer.id), s.links[peer.id].returned
		term, kept := r.termAt(s.log, i), i == before.Element(peer.id)
		beyond := s.log.lacks(i, 0) // not even the leader has it
		if peer == s || i <= o.confirmed[peer.id] || kept && old.leads || !old.leads && i <= s.commit ||
			!beyond && !peer.log.lacks(i, term) {
			continue
		}
		healed := func() bool { return o.confirmed[peer.id] >= i || !beyond && r.regains(peer, i, term)() }
		switch {
		case kept:
			r.note(matchTooHigh, s, at, func() []Line {
				w := r.writer(s.id, r.role, whole, at)
				return append(r.showWrite(r.named.next, r.Last(s.id, old.at, r.StepEnd(at), func(st *statement) bool {
					return w >= 0 && st.Function == r.Statement(w).Function && setting(r.named.next)(st)
				})), r.changed(s.id, r.role, at)...)
			}, "Server %d begins to lead term %d with %s still at %d for server %d, which has confirmed nothing in this term.",
				"服务器 %d 开始领导任期 %d 时，服务器 %[5]d 的 %[3]s 仍是 %[4]d，而对方在本任期还没有确认过任何条目。", s.term, nameOf(r.match), i, peer.id,
			).healed = func() bool { // another goroutine may reset it right away
				return healed() || r.Version(s.id, r.match, r.afterPause(at)).Element(peer.id) < i
			}
		case c != nil && c.term() < s.term && !c.request.Vote && c.returned > o.since:
			r.note(oldReply, s, now.At, func() []Line { return r.letThrough(c, now.At) },
				"Server %d leads term %d. After a reply to a request of term %d, it records that server %d has entry %d.",
				"服务器 %d 是任期 %d 的领导者。它收到任期 %d 的请求的回复后，就记下服务器 %d 已有条目 %d。", s.term, c.term(), peer.id, i).healed = healed
		default:
			r.note(matchTooHigh, s, now.At, r.counted(s, peer.id, c),
				"Server %d records that server %d has entry %d, but server %[2]d has confirmed %[4]v.",
				"服务器 %d 记下服务器 %d 已有条目 %d，但服务器 %[2]d %[4]v。", peer.id, i, confirmedText(o.confirmed[peer.id])).healed = healed
		}
	}
}

// counted blames what a leader has recorded about a peer. c is the last reply from there, or nil.
func (r *replay) counted(s *server, peer int, c *call) blame {
	wrote := r.wrote(s, r.match, peer)
	if c == nil || c.request.Vote || c.accepted() {
		return wrote
	}
	return func() []Line { return append(top(2, wrote()), r.show(roleSends, r.sender(c))...) }
}

func confirmedText(index int64) i18n.Text {
	if index == 0 {
		return i18n.New("nothing in this term", "在本任期还没有确认过任何条目")
	}
	return i18n.Sprintf("only the entries up to %d", "只确认到条目 %d", index)
}

// checkCommit checks a higher commit index.
func (r *replay) checkCommit(s *server, old state) {
	l, i := s.log, min(s.commit, s.log.last())
	if !l.known || r.role == "" || i <= min(old.commit, old.log.last()) {
		return
	}
	term, at, wrote := l.term(i), r.Version(s.id, r.commit, s.at).At, r.wrote(s, r.commit, whole)
	survives := func() bool {
		return r.majority(nil, func(p *server) bool { return p.applied >= i && !p.log.lacks(i, term) }) &&
			!slices.ContainsFunc(r.servers, func(p *server) bool {
				return p.log.term(i) > term || p.applied >= i && p.log.lacks(i, term)
			})
	}
	o := r.officeOf(s, s.term)
	switch {
	case !l.has(i) || r.committed[i] == term:
	case !s.leads && o == nil && (!old.leads || r.committed[i] != 0):
		r.checkFollowerCommit(s, i, survives)
		return
	case o == nil:
	case r.minority(s, o, i):
		r.note(leaderCommit, s, at, wrote, "Server %d commits entry %d, although no majority has it.",
			"服务器 %d 提交了条目 %d，但该条目还没有复制到多数派。", i).healed = survives
	case term != s.term && !r.unreadable && slices.ContainsFunc(r.servers, func(p *server) bool {
		return p.log.lacks(i, term)
	}) &&
		!r.majority(s, func(peer *server) bool { return o.log[o.confirmed[peer.id]] == s.term }):
		r.note(leaderCommit, s, at, wrote,
			"Server %d commits entry %d of term %d before a majority has confirmed any entry of its own term %d.",
			"服务器 %d 提交了任期 %[3]d 的条目 %[2]d，但多数派还没有确认它自己任期 %[4]d 的任何条目。", i, term, s.term).healed = survives
	}
	for k := i; l.has(k) && r.committed[k] == 0; k-- {
		r.committed[k] = l.term(k)
	}
}

// checkFollowerCommit checks that some leader has committed an entry which a follower commits.
func (r *replay) checkFollowerCommit(s *server, i int64, healed func() bool) {
	term := s.log.term(i)
	for _, o := range r.offices {
		if o.commit >= i && (o.log[i] == term || o.log[i] == 0 && r.committed[i] == 0) {
			return
		}
	}
	var request i18n.Text
	lines := r.wrote(s, r.commit, whole)
	if c := s.handled; c != nil && c.request.Commit.Name != "" && c.located() {
		request = i18n.Sprintf(" Its last request has %s %d, and reaches up to entry %d.",
			"它最近收到的请求中 %s 为 %d，只涉及到条目 %d。", c.request.Commit.Name, c.request.Commit.Value, c.request.End())
		if wrote, at := lines, s.at; c.request.Index.Value < i && i <= committedBy(c) { // it has brought the right entry
			lines = func() []Line {
				return append(top(2, wrote()), r.show(roleDecides, r.missed(s.id, c.arrived, at, setting(r.named.log)))...)
			}
		}
	}
	r.note(followerCommit, s, s.at, lines,
		"Server %d, a follower, commits its entry %d of term %d, which no leader has committed.%v",
		"跟随者服务器 %d 提交了自己任期 %[3]d 的条目 %[2]d，但没有领导者提交过它。%[4]v", i, term, request).healed = healed
}
