package diagnosis

// This file finds the source lines for mistakes that involve Make, Start and applyCh, by searching the execution
// trace.
//
// A trace position is an index into that trace, and -1 means "none". Methods named findX return a trace position, and
// methods named showX return source lines for the report. Methods named blameX return a lineFinder, a function that
// finds the lines later. lines.go defines the basic searches.

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
)

// sendToService returns the part of a statement that sends on a channel of ApplyMsg, or nil.
func (r *replay) sendToService(s *statement) (found ast.Node) {
	s.Inspect(func(n ast.Node) {
		if n, ok := n.(*ast.SendStmt); ok && r.Channels[strings.TrimPrefix(exectrace.Name(n.Chan), ".")] == "ApplyMsg" {
			found = n
		}
	})
	return found
}

func (r *replay) isApply(s *statement) bool {
	return (is[*ast.SendStmt](s) || is[*ast.SelectStmt](s)) && r.sendToService(s) != nil
}

// showApply returns the source lines of sends on applyCh, given their indexes in the execution trace. For a send in a
// small helper function, it returns the line that calls the helper.
func (r *replay) showApply(positions ...int) (lines []Line) {
	for _, at := range positions {
		if outer := r.skipHelpers(at); outer != at {
			lines = append(lines, r.show(roleApplies, outer)...)
		} else if at >= 0 {
			lines = append(lines, r.showPart(roleApplies, at, r.sendToService(r.Statement(at)).Pos()))
		}
	}
	return lines
}

// showApplyOrder returns the source lines that explain why a message on applyCh is out of order. `at` is the index of
// that message in the execution trace. previousAt is the index of the previous message, or -1.
func (r *replay) showApplyOrder(s *server, previousAt, at int) []Line {
	sends := r.findOnServer(at, r.isApply)
	v := r.Named.Applied

	// Two goroutines that send on applyCh can overtake each other. Look for a second sender that was active since the
	// previous message, or that is still blocked in its send.
	for other, n := sends, 0; other >= 0 && n < 100; other, n = r.findOnServer(other, r.isApply), n+1 {
		if r.Marks[other].Goroutine != r.Marks[sends].Goroutine &&
			(other >= r.findOnServer(previousAt, r.isApply) || r.findLatest(other, at) == other) {
			return append(r.showApply(sends, other),
				r.show(roleStarts, max(r.findGoStatement(sends), r.findGoStatement(other)))...)
		}
	}

	// Otherwise, look for the last change of lastApplied that was not an increment by one.
	h := r.Versions(s.id, v, at)
	for n := len(h); n > 1 && h[n-2].At > s.boot && h[n-1].Element(0) == h[n-2].Element(0)+1; n-- {
		h = h[:n-1]
	}
	var lines []Line
	for _, jump := range slices.Backward(h[max(0, len(h)-2):]) {
		if len(lines) == 0 || jump.At > max(previousAt, s.boot) {
			lines = append(lines, r.showWrite(v, r.findWrite(s.id, v, allElements, jump.At))...)
		}
	}

	// If this is the first message after a restart, also show how the snapshot's index was restored.
	if previousAt < 0 && len(s.crashes) > 0 {
		lines = append(lines, firstLines(1, r.showRestore(s, r.Layout.Base, at))...)
	}
	return slices.Concat(lines, r.showApply(sends), r.showField(at, "CommandIndex"))
}

// showSnapshotGuard returns the first line, up to trace position `at`, at which the handler of c read the snapshot's index.
func (r *replay) showSnapshotGuard(c *call, at int) []Line {
	field := c.request.Index.Name()
	first := r.findNext(c.To, c.Arrived, func(s *statement) bool { return s.Uses(field) })
	if first > at {
		return nil
	}
	return r.show(roleUses(variable(field)), first)
}

// showStuckCall returns the source lines that show how far a blocked call of Make or Start got. `called` is the index
// in the execution trace at which the call began.
func (r *replay) showStuckCall(s *server, function string, called int) []Line {
	last := r.Last(s.id, called, r.now, inFunction(function))

	// Also show a goroutine that is blocked in a channel send or an RPC. That goroutine may hold the lock, or may be
	// an event loop that Make or Start is waiting for.
	holder := r.Last(s.id, s.boot, r.now, func(st *statement) bool {
		return is[*ast.SendStmt](st) || st.Call("Call") != nil
	})
	// The goroutine is still blocked only if it still exists and executed no later statement.
	for holder >= 0 && (r.Exited[r.Marks[holder].Goroutine] || r.findLatest(holder, r.now) != holder) {
		holder = r.findOnServer(holder, is[*ast.SendStmt])
	}
	return append(r.show(i18n.Sprintf("%s gets this far", "%s 执行到这里", function), last),
		r.showLast(holder, r.findLatest(last, r.now))...)
}

// blameStartResult returns a function that finds the source lines at which a call of Start computed and returned its
// log index.
func (r *replay) blameStartResult(c *start) lineFinder {
	return func() []Line {
		w := r.findInGoroutine(c.Returned, func(st *statement) bool {
			return inFunction("Start")(st) && is[*ast.ReturnStmt](st)
		})
		if w < 0 || len(r.Statement(w).Node.(*ast.ReturnStmt).Results) == 0 {
			return r.show(roleReturns, w)
		}
		return append(r.showSources(w, r.Statement(w).Node.(*ast.ReturnStmt).Results[0]), r.show(roleReturns, w)...)
	}
}

// blameEarlyApply returns a function that finds the source lines to blame when s applies an entry too early. Usually
// the server committed the entry too early, and the function `committed` finds those lines. If the server had not
// committed the entry at all, the result shows the send on applyCh and the condition that guards it.
func (r *replay) blameEarlyApply(s *server, index int64, committed lineFinder) lineFinder {
	at := r.now
	v := r.Named.Commit
	return func() []Line {
		sends := r.findOnServer(at, r.isApply)
		if v != "" && r.Number(s.id, v, at) < index {
			return append(r.showApply(sends), r.showDecision(r.findGuard(sends))...)
		}
		return append(committed(), r.showApply(sends)...)
	}
}

// showMissedCommit returns the lines that explain why a follower did not advance its commit index while handling
// request c.
func (r *replay) showMissedCommit(c *call) []Line {
	sets := r.setting(r.Named.Commit)
	w := r.Last(c.To, c.Arrived, c.Answered, sets)
	decides := r.showSkippedIf(c, sets)
	if decides == nil {
		decides = r.showDecision(r.findBlockingTest(c.To, c.Arrived, c.Answered, sets))
	}
	return append(r.showAssignment(r.Named.Commit, w), decides...)
}

// showMissedApply returns the lines that explain why s did not apply the entries that request c marks as committed.
func (r *replay) showMissedApply(s *server, c *call) []Line {
	index := committedBy(c)
	commit := r.Named.Commit
	applied := r.Named.Applied

	if c.To == s.id && commit != "" && r.Number(s.id, commit, r.now) < index {
		return r.showMissedCommit(c)
	}
	if r.Number(s.id, applied, r.now) >= index {
		return r.blameWrite(s, applied, allElements)()
	}

	reads := func(st *statement) bool { return st.Uses(nameOf(applied)) }
	applier := r.Last(s.id, s.boot, r.now, func(st *statement) bool { return (st.Tests && reads(st)) || r.isApply(st) })
	last := r.findLatest(applier, r.now)
	lines := slices.Concat(firstLines(1, r.showChange(s.id, commit, r.now)), r.showLast(last))
	if read := r.findOnServer(last, reads); !r.onlyCompared(read) {
		lines = append(lines, r.show(roleUses(applied), read)...)
	}
	return lines
}
