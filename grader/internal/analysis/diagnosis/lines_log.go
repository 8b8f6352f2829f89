package diagnosis

// This file finds the source lines for mistakes in log replication, by searching the execution trace.
//
// A trace position is an index into that trace, and -1 means "none". Methods named findX return a trace position, and
// methods named showX return source lines for the report. Methods named blameX return a lineFinder, a function that
// finds the lines later. lines.go defines the basic searches.

import (
	"go/ast"
	"slices"
)

// firstLogChange searches the indexes (from, to] of the execution trace for the first change to the log of server s.
// It returns the index of that change, or `to` if the log did not change.
func (r *replay) firstLogChange(s *server, from, to int) int {
	if h := r.Versions(s.id, r.Named.Log, to)[len(r.Versions(s.id, r.Named.Log, from)):]; len(h) > 0 {
		return h[0].At
	}
	return to
}

// blameLogChange returns a function that finds the source lines of a change to the log of server s. It uses the first
// change after the state `old`.
func (r *replay) blameLogChange(s *server, old state) lineFinder {
	at := s.at
	c := s.lastRequest
	return func() []Line {
		w := r.findWrite(s.id, r.Named.Log, allElements, r.firstLogChange(s, old.at, at))
		outer := r.skipHelpers(w)
		lines := slices.Concat(r.showWrite(r.Named.Log, outer), r.show(roleCondition, r.findGuard(outer)))

		// If the log changed while AppendEntries was being handled, also show the last use of prevLogIndex.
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

// blameLogTerm returns a function that finds the source lines behind a wrong entry term, such as prevLogTerm, in
// request c. `want` is the correct term, and inSnapshot is true if the entry is the last one in the sender's snapshot.
func (r *replay) blameLogTerm(c *call, want int64, inSnapshot bool) lineFinder {
	return func() []Line {
		lines := r.showFieldAndSend(c, c.request.LogTerm.Name())
		if _, omits := r.omitsField(c, c.request.LogTerm.Name()); inSnapshot && !omits {
			return slices.Concat(firstLines(1, lines), r.showSnapshotTerm(c.From, c.Sent, want), lines)
		}
		return lines
	}
}

// blameMatchIndex returns a function that finds the source lines at which leader s last wrote matchIndex[peer]. c is
// the last RPC that the peer answered, or nil.
func (r *replay) blameMatchIndex(s *server, peer int, c *call) lineFinder {
	wrote := r.blameWrite(s, r.Match, peer)
	if c == nil || c.asksForVote() || c.Accepted() {
		return wrote
	}
	return func() []Line { return append(firstLines(2, wrote()), r.show(roleSends, r.findSend(c))...) }
}

// showLeaderSetup returns the source lines at which s became leader and initialized nextIndex. `from` and `to` are the
// indexes in the execution trace between which to search.
func (r *replay) showLeaderSetup(s *server, from, to int) []Line {
	w := r.findWrite(s.id, r.Role, allElements, to)
	next := r.Last(s.id, from, r.StepEnd(to), func(st *statement) bool {
		return w >= 0 && st.Function == r.Statement(w).Function && r.setting(r.Named.Next)(st)
	})
	return append(r.showWrite(r.Named.Next, next), r.showChange(s.id, r.Role, to)...)
}

// blameNextIndex returns a function that finds the source lines that updated nextIndex after the reply to c, or failed
// to update it.
func (r *replay) blameNextIndex(c *call) lineFinder {
	return func() []Line {
		next := r.Named.Next
		end := r.replyHandlingEnd(c)
		if again := r.Last(c.From, c.Returned, end, r.settingField(c.request.Index.Name())); again >= 0 {
			end = again
		}
		// If the sending goroutine handles the reply itself, stop at its last statement. Later statements belong to
		// goroutines that serve other followers.
		if last := r.findLatest(c.Sent, end); r.handlesOwnReply(c, last) {
			end = last
		}

		lines := r.showAssignment(next, r.Last(c.From, c.Returned, end, r.setting(next)))
		if lines == nil {
			lines = append(r.showDecision(r.findBlockingTest(c.From, c.Returned, end, r.setting(next))),
				r.show(roleSends, r.findSend(c))...)
		}
		lines = append(r.showIgnoredCopy(c.From, c.Returned, end, r.setting(next)), lines...)

		// Also show where the follower set a reply field that tells the leader how far to back up, such as
		// ConflictIndex.
		var hints []Line
		for _, hint := range c.Reply().Others {
			w := r.Last(c.To, c.Arrived, c.Answered, r.settingField(hint.Name))
			if w >= 0 && (hints == nil || r.firstLineUses(lines, hint.Name)) {
				hints = r.show(roleSets(hint.Name), w)
			}
		}
		return slices.Concat(firstLines(2, lines), hints, lines)
	}
}

// showBackUpHint returns the line at which the receiver of c told its leader where to continue, if there is one.
func (r *replay) showBackUpHint(c *call) []Line {
	return slices.DeleteFunc(r.blameNextIndex(c)(), func(l Line) bool { return l.Server != c.To })
}

// handlesOwnReply reports whether the goroutine that sent request c also processes the reply. That is assumed if,
// after the reply arrives, the goroutine evaluates a condition and hands nothing to another goroutine. The search ends
// at the index `last` of the execution trace.
func (r *replay) handlesOwnReply(c *call, last int) bool {
	ran := func(ok filter) bool { return ok(r.Statement(last)) || r.findInGoroutine(last, ok) > c.Returned }
	return last > c.Returned && ran(isBranch) && !ran(is[*ast.SendStmt]) && !ran(is[*ast.SelectStmt]) &&
		!ran(is[*ast.GoStmt])
}
