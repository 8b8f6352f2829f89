package diagnosis

import (
	"slices"

	"github.com/raftlab/raftlab/grader/internal/tape"
)

// termAt returns the term of an entry in a log or in its snapshot, or 0 if it is unknown.
func (r *replay) termAt(l log, i int64) int64 {
	if i <= l.base {
		return r.committed[i]
	}
	return l.term(i)
}

// regains returns the healed of a finding about an entry that a server lacks.
func (r *replay) regains(s *server, i, term int64) func() bool {
	return func() bool {
		if i <= s.log.base {
			return r.committed[i] == term
		}
		return !s.log.lacks(i, term)
	}
}

// checkLog checks a change of a server's log.
func (r *replay) checkLog(s *server, old state) {
	was, l, at := old.log, s.log, s.at
	if !was.known || !l.known || r.role == "" {
		return
	}
	if l.base < was.base && was.base > 0 {
		r.note(oldSnapshot, s, at, r.wrote(s, r.layout.base, whole),
			"Server %d moves the start of its log back from index %d to %d.",
			"服务器 %d 把日志的起点从索引 %d 退回到了 %d。", was.base+1, l.base+1,
		).healed = func() bool { return s.log.base > was.base }
	}
	i := max(l.base, was.base) + 1 // the first difference
	for l.has(i) && was.has(i) && l.term(i) == was.term(i) {
		i++
	}
	o, p := r.offices[s.term], s.promised
	if was.has(i) && o != nil && o.log[i] == was.term(i) &&
		(s.leads || i <= old.commit || p != nil && p.term() == s.term && p.request.End() >= i) {
		r.note(entryDropped, s, r.firstChange(s, old.at, at), r.changedLog(s, old),
			"Server %d removes entry %d from its log, although the entry doesn't conflict with the leader's log.",
			"服务器 %d 从日志中删除了条目 %d，但该条目与领导者的日志并不冲突。", i).healed = r.regains(s, i, was.term(i))
	}
	if want := r.committed[l.base]; l.base > was.base && was.has(l.base) && want > 0 && was.term(l.base) != want &&
		i > l.base+1 {
		r.note(wrongEntry, s, at, r.changedLog(s, old),
			"Server %d keeps the entries after index %d, although its entry there conflicts with the snapshot.",
			"服务器 %d 保留了索引 %d 之后的条目，但它在该处的条目与快照冲突。", l.base)
	}
	for ; i <= l.last(); i++ {
		if !r.checkNewEntry(s, old, i) {
			break
		}
	}
}

// checkNewEntry reports whether the leader of an entry's term has that entry at the same index.
func (r *replay) checkNewEntry(s *server, old state, i int64) bool {
	term, o := s.log.term(i), r.offices[s.log.term(i)]
	var f *finding
	switch {
	case o != nil && o.leader == s.id && o.log[i] == 0 && old.leads && old.term == term:
		o.log[i] = term // it has stepped down since
	case s.leads && old.leads && old.term == s.term && term != s.term:
		f = r.note(wrongEntry, s, s.at, r.changedLog(s, old),
			"Server %d leads term %d, but it gives its new entry %d term %d.",
			"服务器 %d 是任期 %d 的领导者，却把新条目 %d 的任期设为 %d。", s.term, i, term)
	case o != nil && len(o.log) > 0 && o.log[i] != term && r.servers[o.leader].log.known &&
		(o.log[i] > 0 || r.committed[i] != term):
		f = r.note(wrongEntry, s, s.at, r.changedLog(s, old),
			"Server %d puts an entry of term %d at index %d, where the leader of that term has no such entry.",
			"服务器 %d 把任期 %d 的条目放在了索引 %d，但该任期的领导者在那里没有这样的条目。", term, i)
	}
	if f != nil {
		f.healed = func() bool { return s.log.lacks(i, term) || !s.leads && o != nil && o.log[i] == term && s.applied > i }
	}
	return f == nil
}

// firstChange returns the position of the first change of a server's log after one position, or else the other one.
func (r *replay) firstChange(s *server, from, to int) int {
	if h := r.Versions(s.id, r.named.log, to)[len(r.Versions(s.id, r.named.log, from)):]; len(h) > 0 {
		return h[0].At
	}
	return to
}

// changedLog blames the change of a server's log since an earlier state.
func (r *replay) changedLog(s *server, old state) blame {
	at, c := s.at, s.handled
	return func() []Line {
		w := r.writer(s.id, r.named.log, whole, r.firstChange(s, old.at, at))
		outer := r.outside(w)
		lines := slices.Concat(r.showWrite(r.named.log, outer), r.show(roleCondition, r.guard(outer)))
		if c != nil && c.request.Append && (c.answered == 0 || c.answered > w) {
			index := c.request.Index.Name
			lines = append(lines, r.show(roleUses(variable(index)), r.Last(s.id, c.arrived, w, func(st *statement) bool {
				return st.Uses(index)
			}))...)
		}
		return append(lines, r.assigned(r.named.log, w)...)
	}
}

// checkAppend checks a reply to the current leader. It is only wrong if no state during the call justifies it.
func (r *replay) checkAppend(s *server, c *call) {
	q := c.request
	if p := s.promised; c.accepted() && !q.Qualified && (p == nil || p.term() < c.term() || p.request.End() < q.End()) {
		s.promised = c
	}
	if !q.Append || !c.located() {
		return
	}
	index, term := q.Index.Value, q.LogTerm.Value
	always := func(ok func(log) bool) bool {
		return !r.ever(s.id, c.arrived, c.answered, func(x state) bool { return !ok(x.log) })
	}
	if !c.accepted() {
		if len(r.starts.accepted) == 0 && index <= 0 || always(func(l log) bool {
			return l.known && term > 0 && index >= l.base && r.termAt(l, index) == term
		}) {
			r.noteRefusal(s, c)
		}
		return
	}
	s.learn(c)
	if c.reply.Qualified {
		return
	}
	n, lacks := len(q.Entries), func(l log) bool { return term > 0 && index > 0 && l.lacks(index, term) }
	if lacks(r.stateAt(s.id, c.arrived).log) && (r.alone(c) || always(lacks)) {
		regains := r.regains(s, index, term)
		r.note(noMatch, s, c.arrived, func() []Line {
			tests := func(f field) []Line { return top(1, r.tests(s.id, c.arrived, c.answered, f.Name)) }
			return slices.Concat(tests(q.LogTerm), top(1, r.replied(c)), tests(q.Index), r.replied(c))
		}, "Server %d accepts server %d's %s, although it lacks the previous entry, number %d of term %d.",
			"服务器 %d 接受了服务器 %d 的 %s，但它没有前一个条目，即任期 %[5]d 的条目 %[4]d。", c.from, c.method, index, term,
		).healed = func() bool { return n == 0 && (regains() || !r.reliedOn(c)) }
		return
	}
	after := r.stateAt(s.id, c.answered).log
	for k, e := range q.Entries {
		i := index + 1 + int64(k)
		if !after.lacks(i, e.Term) || !always(func(l log) bool { return l.lacks(i, e.Term) }) {
			continue
		}
		r.note(wrongEntry, s, r.now, func() []Line {
			return append(r.show(roleDecides, r.missed(s.id, c.arrived, c.answered, setting(r.named.log))), r.replied(c)...)
		}, "Server %d confirms server %d's entry %d, but it has not put that entry into its log.",
			"服务器 %d 确认了服务器 %d 的条目 %d，却没有把它放进日志。", c.from, i).healed = r.regains(s, i, e.Term)
		return
	}
}

// alone reports whether the receiver of a call has changed nothing in another goroutine meanwhile.
func (r *replay) alone(c *call) bool {
	for at := c.arrived; at < c.answered; at++ {
		if m := r.Marks[at]; m.Kind == tape.Wrote && int(m.Server) == c.to && m.Goroutine != r.Marks[c.answered].Goroutine {
			return false
		}
	}
	return true
}

// reliedOn reports whether a heartbeat has made the follower commit, or the leader count the follower.
func (r *replay) reliedOn(c *call) bool {
	counted := func(v version) bool {
		return v.At > c.answered && v.Element(c.to) >= c.request.End() &&
			r.stateAt(c.to, v.At).log.lacks(c.request.End(), c.request.LogTerm.Value) &&
			r.Number(c.from, r.term, v.At) == c.term()
	}
	after := r.stateAt(c.to, c.answered)
	wrong := after.commit > r.Number(c.to, r.commit, c.arrived) && after.log.lacks(after.commit, r.committed[after.commit])
	return wrong || slices.ContainsFunc(r.Versions(c.from, r.match, r.now), counted)
}

func (r *replay) noteRefusal(s *server, c *call) {
	index, atSnapshot := c.request.Index.Value, s.log.base > 0 && s.log.base == c.request.Index.Value
	r.note(leaderRefused, s, r.now, func() []Line {
		if atSnapshot {
			return append(top(1, r.replied(c)), r.keptTerm(s.id, c.arrived)...)
		}
		return r.replied(c)
	}, "Server %d refuses the %s of its leader, server %d, although their logs agree up to index %d, where the request begins.",
		"服务器 %d 拒绝了领导者（服务器 %[3]d）的 %[2]s，但直到请求开始处的索引 %[4]d，两者的日志都一致。", c.method, c.from, index)
}
