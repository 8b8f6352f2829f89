package diagnosis

// The lines for findings about logs.

import (
	"go/ast"
	"slices"
)

// firstLogChange returns the position of the first change of a server's log after one position, or else the other one.
func (r *replay) firstLogChange(s *server, from, to int) int {
	if h := r.Versions(s.id, r.Named.Log, to)[len(r.Versions(s.id, r.Named.Log, from)):]; len(h) > 0 {
		return h[0].At
	}
	return to
}

// blameLogChange blames the change of a server's log since an earlier state.
func (r *replay) blameLogChange(s *server, old state) lineFinder {
	at, c := s.at, s.lastRequest
	return func() []Line {
		w := r.findWrite(s.id, r.Named.Log, allElements, r.firstLogChange(s, old.at, at))
		outer := r.skipHelpers(w)
		lines := slices.Concat(r.showWrite(r.Named.Log, outer), r.show(roleCondition, r.findGuard(outer)))
		handling := c != nil && (c.Answered == 0 || c.Answered > w)
		if handling && c.isAppend() {
			index := c.request.Index.Name()
			lines = append(lines, r.showAction(r.Last(s.id, c.Arrived, w, func(st *statement) bool {
				return st.Uses(index)
			}))...)
		}
		return append(lines, r.showAssignment(r.Named.Log, w)...)
	}
}

// blameLogTerm blames the term that a request gives an entry. That may be the last one in the snapshot.
func (r *replay) blameLogTerm(c *call, want int64, inSnapshot bool) lineFinder {
	return func() []Line {
		lines := r.showFieldAndSend(c, c.request.LogTerm.Name())
		if _, omits := r.omitsField(c, c.request.LogTerm.Name()); inSnapshot && !omits {
			return slices.Concat(firstLines(1, lines), r.showSnapshotTerm(c.From, c.Sent, want), lines)
		}
		return lines
	}
}

// blameMatchIndex blames what a leader has recorded about a peer. c is the last reply from there, or nil.
func (r *replay) blameMatchIndex(s *server, peer int, c *call) lineFinder {
	wrote := r.blameWrite(s, r.Match, peer)
	if c == nil || c.asksForVote() || c.Accepted() {
		return wrote
	}
	return func() []Line { return append(firstLines(2, wrote()), r.show(roleSends, r.findSend(c))...) }
}

// showLeaderSetup shows how a server has set up its leadership between two positions.
func (r *replay) showLeaderSetup(s *server, from, to int) []Line {
	w := r.findWrite(s.id, r.Role, allElements, to)
	next := r.Last(s.id, from, r.StepEnd(to), func(st *statement) bool {
		return w >= 0 && st.Function == r.Statement(w).Function && r.setting(r.Named.Next)(st)
	})
	return append(r.showWrite(r.Named.Next, next), r.showChange(s.id, r.Role, to)...)
}

// blameNextIndex blames how a leader has chosen the next entry to send after a reply.
func (r *replay) blameNextIndex(c *call) lineFinder {
	return func() []Line {
		next, end := r.Named.Next, r.replyHandlingEnd(c)
		if again := r.Last(c.From, c.Returned, end, r.settingField(c.request.Index.Name())); again >= 0 {
			end = again
		}
		// If the caller examines the reply itself, other goroutines are busy with other followers.
		if last := r.findLatest(c.Sent, end); r.handlesOwnReply(c, last) {
			end = last
		}
		lines := r.showAssignment(next, r.Last(c.From, c.Returned, end, r.setting(next)))
		if lines == nil {
			lines = append(r.showDecision(r.findBlockingTest(c.From, c.Returned, end, r.setting(next))), r.show(roleSends, r.findSend(c))...)
		}
		lines = append(r.showIgnoredCopy(c.From, c.Returned, end, r.setting(next)), lines...)
		var hints []Line // where the follower has said how to go on
		for _, hint := range c.Reply().Others {
			w := r.Last(c.To, c.Arrived, c.Answered, r.settingField(hint.Name))
			if w >= 0 && (hints == nil || r.firstLineUses(lines, hint.Name)) {
				hints = r.show(roleSets(hint.Name), w)
			}
		}
		return slices.Concat(firstLines(2, lines), hints, lines)
	}
}

// handlesOwnReply reports whether a caller, up to its statement at a position, tests something after the reply and passes
// nothing to another goroutine.
func (r *replay) handlesOwnReply(c *call, last int) bool {
	ran := func(ok filter) bool { return ok(r.Statement(last)) || r.findInGoroutine(last, ok) > c.Returned }
	return last > c.Returned && ran(isBranch) && !ran(is[*ast.SendStmt]) && !ran(is[*ast.SelectStmt]) && !ran(is[*ast.GoStmt])
}
