package diagnosis

// The lines for findings about logs.

import (
	"go/ast"
	"slices"
)

// firstChange returns the position of the first change of a server's log after one position, or else the other one.
func (r *replay) firstChange(s *server, from, to int) int {
	if h := r.Versions(s.id, r.Named.Log, to)[len(r.Versions(s.id, r.Named.Log, from)):]; len(h) > 0 {
		return h[0].At
	}
	return to
}

// changedLog blames the change of a server's log since an earlier state.
func (r *replay) changedLog(s *server, old state) blame {
	at, c := s.at, s.handled
	return func() []Line {
		w := r.writer(s.id, r.Named.Log, whole, r.firstChange(s, old.at, at))
		outer := r.outside(w)
		lines := slices.Concat(r.showWrite(r.Named.Log, outer), r.show(roleCondition, r.guard(outer)))
		handling := c != nil && (c.Answered == 0 || c.Answered > w)
		if handling && c.isAppend() {
			index := c.request.Index.Name()
			lines = append(lines, r.showAction(r.Last(s.id, c.Arrived, w, func(st *statement) bool {
				return st.Uses(index)
			}))...)
		}
		return append(lines, r.assigned(r.Named.Log, w)...)
	}
}

// wrongTerm blames the term that a request gives an entry. That may be the last one in the snapshot.
func (r *replay) wrongTerm(c *call, want int64, inSnapshot bool) blame {
	return func() []Line {
		lines := r.requested(c, c.request.LogTerm.Name())
		if _, omits := r.omits(c, c.request.LogTerm.Name()); inSnapshot && !omits {
			return slices.Concat(top(1, lines), r.keptTerm(c.From, c.Sent, want), lines)
		}
		return lines
	}
}

// counted blames what a leader has recorded about a peer. c is the last reply from there, or nil.
func (r *replay) counted(s *server, peer int, c *call) blame {
	wrote := r.wrote(s, r.Match, peer)
	if c == nil || c.asksForVote() || c.Accepted() {
		return wrote
	}
	return func() []Line { return append(top(2, wrote()), r.show(roleSends, r.sender(c))...) }
}

// prepared shows how a server has set up its leadership between two positions.
func (r *replay) prepared(s *server, from, to int) []Line {
	w := r.writer(s.id, r.Role, whole, to)
	next := r.Last(s.id, from, r.StepEnd(to), func(st *statement) bool {
		return w >= 0 && st.Function == r.Statement(w).Function && r.setting(r.Named.Next)(st)
	})
	return append(r.showWrite(r.Named.Next, next), r.changed(s.id, r.Role, to)...)
}

// movedNext blames how a leader has chosen the next entry to send after a reply.
func (r *replay) movedNext(c *call) blame {
	return func() []Line {
		next, end := r.Named.Next, r.handling(c)
		if again := r.Last(c.From, c.Returned, end, r.filling(c.request.Index.Name())); again >= 0 {
			end = again
		}
		// If the caller examines the reply itself, other goroutines are busy with other followers.
		if last := r.latest(c.Sent, end); r.keepsReply(c, last) {
			end = last
		}
		lines := r.assigned(next, r.Last(c.From, c.Returned, end, r.setting(next)))
		if lines == nil {
			lines = append(r.decided(r.missed(c.From, c.Returned, end, r.setting(next))), r.show(roleSends, r.sender(c))...)
		}
		lines = append(r.dropped(c.From, c.Returned, end, r.setting(next)), lines...)
		var hints []Line // where the follower has said how to go on
		for _, hint := range c.Reply().Others {
			w := r.Last(c.To, c.Arrived, c.Answered, r.filling(hint.Name))
			if w >= 0 && (hints == nil || r.firstUses(lines, hint.Name)) {
				hints = r.show(roleSets(hint.Name), w)
			}
		}
		return slices.Concat(top(2, lines), hints, lines)
	}
}

// keepsReply reports whether a caller, up to its statement at a position, tests something after the reply and passes
// nothing to another goroutine.
func (r *replay) keepsReply(c *call, last int) bool {
	ran := func(ok filter) bool { return ok(r.Statement(last)) || r.own(last, ok) > c.Returned }
	return last > c.Returned && ran(decides) && !ran(is[*ast.SendStmt]) && !ran(is[*ast.SelectStmt]) && !ran(is[*ast.GoStmt])
}
