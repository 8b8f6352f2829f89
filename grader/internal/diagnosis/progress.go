package diagnosis

import (
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
)

// How many replies in a row make a stall.
const (
	manyRepeats   = 6
	manyStepsBack = 12
)

// longWait is more than a server needs to act on what it knows, in ms.
const longWait = 1000

// checkProgress notes a follower's reply to its leader, and checks that the leader gets somewhere.
func (r *replay) checkProgress(s *server, o *office, c *call) {
	l, q, confirmed := &s.links[c.to], c.request, o.confirmed[c.to]
	before, index := l.returned, q.Index.Value
	if c.accepted() && q.End() > confirmed {
		o.confirmed[c.to], o.confirmedAt[c.to] = q.End(), r.now
	}
	if o.confirmed[c.to] > confirmed || before == nil || before.term() != c.term() || before.request.Vote {
		*l = link{sent: l.sent, lowest: index}
		return
	}
	if q.Index.Name == "" || q.Qualified || c.reply.Term.Value > c.term() ||
		c.sent < before.returned && r.age(c.sent) > longestPause {
		return
	}
	healed := func() bool {
		return o.confirmed[c.to] > confirmed || s.term != c.term() && r.End-r.Time(c.returned) > lately
	}
	moved := func() []Line { return r.movedNext(c) }
	switch {
	case c.accepted() && q.Append:
		if len(q.Entries) > 0 || !r.servers[c.to].log.lacks(s.log.last(), 0) {
			l.empty = 0
		} else if l.empty++; l.empty == 2*manyRepeats {
			r.note(notSent, s, r.now, func() []Line {
				return append(top(1, r.filled(c.sent, "Entries")), r.requested(c, q.Index.Name)...)
			},
				"Server %d keeps sending %s without entries to server %d, which lacks entry %d.",
				"服务器 %d 不断向服务器 %[3]d 发送不带条目的 %[2]s，而对方缺少条目 %[4]d。", c.method, c.to, s.log.last()).healed = healed
		}
	case index < l.lowest:
		if index == l.lowest-1 {
			l.stepsBack++
		}
		if l.lowest, l.repeats = index, 0; l.stepsBack == manyStepsBack {
			r.note(slowBackUp, s, r.now, moved,
				"Server %d has gone back by a single entry after each of %d refusals from server %d.",
				"服务器 %d 被服务器 %[3]d 拒绝了 %[2]d 次，每次只回退一个条目。", l.stepsBack, c.to).healed = never
		}
	case index == l.lowest || index == before.request.Index.Value:
		if l.repeats++; l.repeats != manyRepeats {
			break
		}
		if c.accepted() {
			r.note(sameRequest, s, r.now, moved,
				"Server %d sends its snapshot up to index %d again and again, although server %d has answered it.",
				"服务器 %d 反复发送截至索引 %d 的快照，尽管服务器 %d 已经回复过。", index, c.to).healed = healed
			break
		}
		r.note(sameRequest, s, r.now, moved,
			"Server %d sends %s with %s %d again and again, and server %d refuses it each time.",
			"服务器 %d 反复发送 %[3]s 为 %[4]d 的 %[2]s，服务器 %[5]d 每次都拒绝。", c.method, q.Index.Name, index, c.to).healed = healed
	}
}

// movedNext shows how a leader has chosen the next entry to send after a reply.
func (r *replay) movedNext(c *call) []Line {
	next, end := r.named.next, r.handling(c)
	if again := r.Last(c.from, c.returned, end, r.filling(c.request.Index.Name)); again >= 0 {
		end = again
	}
	lines := r.assigned(next, r.Last(c.from, c.returned, end, setting(next)))
	if lines == nil {
		lines = append(r.decided(r.missed(c.from, c.returned, end, setting(next))), r.show(roleSends, r.sender(c))...)
	}
	var hints []Line // where the follower has said how to go on
	for _, hint := range c.reply.Others {
		w := r.Last(c.to, c.arrived, c.answered, r.filling(hint.Name))
		if w >= 0 && (hints == nil || len(lines) > 0 && r.At(lines[0].File, lines[0].Line).Uses(hint.Name)) {
			hints = r.show(roleSets(hint.Name), w)
		}
	}
	return slices.Concat(top(2, lines), hints, lines)
}

// checkEnd looks for what a server has left undone at the end of the run.
func (r *replay) checkEnd(s *server) {
	if !s.made && len(r.Statements) > 0 && r.age(s.boot) > longWait {
		r.noteNoReturn(s, "Make", s.boot)
	}
	for _, c := range r.starts.all {
		if c.server == s.id && c.returned == 0 && c.called > s.boot && r.age(c.called) > longestPause {
			r.noteNoReturn(s, "Start", c.called)
			break
		}
	}
	for peer := range r.Servers {
		r.checkSilence(s, peer, longWait)
	}
	r.checkTimeout(s)
	r.checkApplied(s)
	r.checkCommitted(s, longestPause)
}

func (r *replay) noteNoReturn(s *server, function string, called int) {
	r.note(noReturn, s, called, func() []Line {
		last := r.Last(s.id, called, r.now, in(function))
		// Another goroutine may be stuck with the lock, or be the loop that this one waits for.
		holder := r.Last(s.id, s.boot, r.now, func(st *statement) bool {
			return is[*ast.SendStmt](st) || st.Call("Call") != nil
		})
		for holder >= 0 && r.latest(holder, r.now) != holder {
			holder = r.before(holder, is[*ast.SendStmt])
		}
		return append(r.show(i18n.Sprintf("%s gets this far",
			"%s 执行到这里", function), last), r.show(roleLast, holder, r.latest(last, r.now))...)
	}, "On server %d, %s has not returned after %d ms.",
		"在服务器 %d 上，%s 过了 %d ms 仍未返回。", function, r.age(called)).healed = never
}

// checkCommitted checks that a leader has committed what a majority has confirmed some milliseconds ago.
func (r *replay) checkCommitted(s *server, wait int) {
	o := r.officeOf(s, s.term)
	if o == nil || !s.leads || r.named.commit == "" {
		return
	}
	now, commit := r.now, r.Number(s.id, r.named.commit, r.now)
	for peer, i := range o.confirmed {
		at := o.confirmedAt[peer]
		if i <= max(commit, s.applied) || o.log[i] != s.term || r.age(at) < wait ||
			!r.majority(s, func(p *server) bool { return o.confirmed[p.id] >= i && o.confirmedAt[p.id] <= at }) {
			continue
		}
		r.note(notCommitted, s, at, func() []Line {
			counts := r.decided(r.missed(s.id, at, now, setting(r.named.commit)))
			for _, p := range []int{peer, s.id} {
				if r.Version(s.id, r.named.match, now).Element(p) < i {
					return slices.Concat(top(2, counts), r.assigned(r.named.match, r.writer(s.id, r.named.match, p, now)))
				}
			}
			return counts
		}, "Server %d leads term %d and knows that a majority has its entry %d, but %s stays at %d.",
			"服务器 %d 是任期 %d 的领导者，也知道多数派已有它的条目 %d，%s 却停在 %d。", s.term, i, nameOf(r.named.commit), commit).healed = never
	}
}
