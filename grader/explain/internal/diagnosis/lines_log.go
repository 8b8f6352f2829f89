package diagnosis

// This file finds the positions for mistakes in log replication. lines.go explains the conventions.

import (
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/internal/protocol/schema"
)

// firstLogChange searches the indexes (from, to] of the execution trace for the first change to the log of server s.
// It returns the index of that change, or `to` if the log did not change.
func (r *replay) firstLogChange(s *server, from, to int) int {
	if h := r.Versions(s.id, r.Named.Log, to)[len(r.Versions(s.id, r.Named.Log, from)):]; len(h) > 0 {
		return h[0].At
	}
	return to
}

// blameLogChange returns a function that finds the first change to the log of server s after the state `old`.
func (r *replay) blameLogChange(s *server, old state) lineFinder {
	at := s.at
	return func() []Line { return r.showChange(s.id, r.Named.Log, r.firstLogChange(s, old.at, at)) }
}

// showLogWrite returns the line that last changed the log of s up to a position, or else the line that last saved it.
func (r *replay) showLogWrite(s *server, at int) []Line {
	return r.showWrite(firstFound(r.findWrite(s.id, r.Named.Log, allElements, at), r.findCaller(r.findOnServer(at, isSave))))
}

// showConsistencyCheck returns the line at which the handler of c tested prevLogTerm, or should have.
func (r *replay) showConsistencyCheck(c *call) []Line {
	tests := func(n schema.Number) int { return r.findInHandler(c, r.testsField(n.Name())) }
	return r.showAction(firstFound(tests(c.request.LogTerm), tests(c.request.Index), r.findAnswer(c)))
}

// blameLogTerm returns a function that finds the source lines behind a wrong entry term, such as prevLogTerm, in
// request c. `want` is the correct term, and inSnapshot is true if the entry is the last one in the sender's snapshot.
func (r *replay) blameLogTerm(c *call, want int64, inSnapshot bool) lineFinder {
	return func() []Line {
		lines := r.showRequestField(c, c.request.LogTerm.Name())
		if _, omits := r.omitsField(c, c.request.LogTerm.Name()); inSnapshot && !omits {
			return append(lines, r.showSnapshotTerm(c.From, c.Sent, want)...)
		}
		return lines
	}
}

// blameMatchIndex returns a function that finds the line at which leader s last wrote matchIndex[peer], and the line at
// which the peer supplied an index. c is the last RPC that the peer answered, or nil.
func (r *replay) blameMatchIndex(s *server, peer int, c *call) lineFinder {
	wrote := r.blameWrite(s, r.Match, peer)
	if c == nil || c.asksForVote() {
		return wrote
	}
	// The index comes from the reply, or else from what the leader noted when it built the request.
	return func() []Line {
		return append(wrote(), r.showAction(firstFound(r.findReplyIndex(c), r.findRequest(c)))...)
	}
}

// findReplyIndex returns the statement at which the handler of c last set a field such as ConflictIndex.
func (r *replay) findReplyIndex(c *call) int {
	return r.findInHandler(c, func(s *statement) bool {
		return slices.ContainsFunc(c.Reply().Others, func(f schema.Field) bool { return r.settingField(f.Name)(s) })
	})
}

// blameNextIndex returns a function that finds both sides of an exchange that brings no progress: the line that
// updated nextIndex after the reply to c or failed to, and the line that made the reply.
func (r *replay) blameNextIndex(c *call) lineFinder {
	return func() []Line {
		sets, end := r.setting(r.Named.Next), r.findNextRequest(c)
		in := r.afterReplyUpTo(c, end)
		search := func(ok filter) int { return in(end, ok) }

		updates := firstFound(r.findIgnoredCopy(c.From, c.Returned, end, sets), search(sets), r.findBlockingTestBy(search, sets))
		return r.showAction(updates, firstFound(r.findReplyIndex(c), r.findAnswer(c)))
	}
}

// findNextRequest returns the position at which the sender of c builds its next request, or else has handled the reply.
func (r *replay) findNextRequest(c *call) int {
	end := r.replyHandlingEnd(c)
	again := r.Last(c.From, c.Returned, end, r.settingField(c.request.Index.Name()))
	// Another goroutine may build a request while the sending one has yet to read the reply.
	last := r.findLatest(c.Sent, end)
	if again < 0 || (again < last && r.handlesOwnReply(c, last)) {
		return end
	}
	return again
}

// handlesOwnReply reports whether the goroutine that sent request c also processes the reply. That is assumed if,
// after the reply arrives, the goroutine evaluates a condition and hands nothing to another goroutine. The search ends
// at the index `last` of the execution trace.
func (r *replay) handlesOwnReply(c *call, last int) bool {
	ran := func(ok filter) bool { return ok(r.Statement(last)) || r.findInGoroutine(last, ok) > c.Returned }
	return last > c.Returned && ran(isBranch) && !ran(is[*ast.SendStmt]) && !ran(is[*ast.SelectStmt]) &&
		!ran(is[*ast.GoStmt])
}
