package diagnosis

// This file finds where in the execution trace a server made a mistake that involves Make, Start or applyCh.
// lines.go explains the conventions.

import (
	"go/ast"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// isApply reports whether s sends on a channel of ApplyMsg.
func (r *replay) isApply(s *statement) bool {
	if !is[*ast.SendStmt](s) && !is[*ast.SelectStmt](s) {
		return false
	}
	return exectrace.Has(s, func(send *ast.SendStmt) bool {
		return r.Channels[exectrace.LastName(send.Chan)] == "ApplyMsg"
	})
}

// findApply returns the statement that sent the message on applyCh at a position. previousAt is the position of the
// previous message, or -1.
func (r *replay) findApply(previousAt, at int) int {
	// Before the service gets to look at a message, its sender may already have gone on to the next one.
	sends := r.findOnServer(at, r.isApply)
	for earlier := sends; earlier > previousAt; earlier = r.findInGoroutine(earlier, r.isApply) {
		sends = earlier
	}
	return sends
}

// findOtherSender returns the send of a second goroutine that can have overtaken the message at a position, or been
// overtaken by it. That goroutine was active since the previous message, or is still blocked in its send.
func (r *replay) findOtherSender(previousAt, at int) int {
	sends := r.findApply(previousAt, at)
	for other, n := r.findOnServer(at, r.isApply), 0; other >= 0 && n < 100; other, n = r.findOnServer(other, r.isApply), n+1 {
		if r.Marks[other].Goroutine != r.Marks[sends].Goroutine &&
			(other >= r.findOnServer(previousAt, r.isApply) || r.findLatest(other, at) == other) {
			return other
		}
	}
	return -1
}

// showApplyOrder returns the source lines that explain why a message on applyCh is out of order. `at` is the index of
// that message in the execution trace. previousAt is the index of the previous message, or -1.
func (r *replay) showApplyOrder(s *server, previousAt, at int) []Line {
	sends, v := r.findApply(previousAt, at), r.Named.Applied
	if other := r.findOtherSender(previousAt, at); other >= 0 {
		return r.showAction(r.skipHelpers(sends), r.skipHelpers(other))
	}

	// Otherwise, look for the last change of lastApplied that was not an increment by one.
	h := r.Versions(s.id, v, at)
	for n := len(h); n > 1 && h[n-2].At > s.boot && h[n-1].Element(0) == h[n-2].Element(0)+1; n-- {
		h = h[:n-1]
	}
	jump := -1
	// The first value is the one from Make. It matters only for the first message after a restart.
	if n := len(h); n > 1 && (h[n-2].At > s.boot || previousAt < 0) {
		jump = r.findWrite(s.id, v, allElements, h[n-1].At)
	}
	if previousAt < 0 && len(s.crashes) > 0 && jump < 0 {
		jump = r.findRestore(s, r.Layout.Base, at)
	}

	// A select can give up on a message, whatever the value of lastApplied.
	if sends >= 0 && is[*ast.SelectStmt](r.Statement(sends)) {
		return r.showAction(sends, jump)
	}
	return r.showAction(jump, r.skipHelpers(sends))
}

// showWrongSnapshotField is for a message on applyCh whose snapshot doesn't match its index. It returns the line that
// set the index if the data belongs to the server's log, and otherwise the line that set the data.
func (r *replay) showWrongSnapshotField(s *server, m applyMsg, at int) []Line {
	digest, err := wire.ParseDigest(m.Data)
	isDataRight := err == nil && int64(digest.Index) == r.stateAt(s.id, at).log.Base
	if lines := r.showField(at, "SnapshotIndex"); isDataRight && lines != nil {
		return lines
	}
	return r.showField(at, "Snapshot")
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
	return append(r.showAction(last), r.showLast(firstFound(holder, r.findLatest(last, r.now)))...)
}

// blameStartResult returns a function that finds the line at which a call of Start returned.
func (r *replay) blameStartResult(c *start) lineFinder {
	return func() []Line { return r.showAction(r.findStartReturn(c)) }
}

func (r *replay) findStartReturn(c *start) int {
	return r.findInGoroutine(c.Returned, func(s *statement) bool { return inFunction("Start")(s) && is[*ast.ReturnStmt](s) })
}

// blameEarlyApply is for a server that applies an entry too early. Usually it committed the entry too early, and
// `committed` finds that line. If it had not committed the entry at all, the result finds the send on applyCh.
func (r *replay) blameEarlyApply(s *server, index int64, committed lineFinder) lineFinder {
	at := r.now
	if v := r.Named.Commit; v != "" && r.Number(s.id, v, at) >= index {
		return committed
	}
	return func() []Line { return r.showAction(r.skipHelpers(r.findOnServer(at, r.isApply))) }
}

// showMissedCommit returns the line at which a follower decided about its commit index while it handled request c.
func (r *replay) showMissedCommit(c *call) []Line {
	sets := r.setting(r.Named.Commit)
	decides := r.findBlockingTestIn(c, sets)
	return r.showAction(firstFound(r.findInHandler(c, sets), decides, r.findAnswer(c)))
}

// lacksCommit reports whether follower s seems to have a lower commit index than request c gave it. Unlike
// ignoresCommit, it accepts a variable that was only guessed from its name.
func (r *replay) lacksCommit(s *server, c *call) bool {
	commit := r.Named.Commit
	if c == nil || commit == "" {
		return false
	}
	return c.To == s.id && r.Number(s.id, commit, r.now) < committedBy(c)
}

// showMissedApply is for a server that doesn't apply the committed entries up to an index. It returns the server's last
// commit, and its applier's last line. c is the request that marks the entries as committed, or nil.
func (r *replay) showMissedApply(s *server, c *call, index int64) []Line {
	commit := r.Named.Commit
	applied := r.Named.Applied

	if r.lacksCommit(s, c) {
		return r.showMissedCommit(c)
	}
	if r.Number(s.id, applied, r.now) >= index {
		return r.showChange(s.id, applied, r.now)
	}

	compares := r.testsField(nameOf(applied))
	applier := r.Last(s.id, s.boot, r.now, func(st *statement) bool { return compares(st) || r.isApply(st) })
	return append(r.showChange(s.id, commit, r.now), r.showLast(r.findLatest(applier, r.now))...)
}
