package diagnosis

// This file links a message on applyCh that is out of order to the assignment that made lastApplied jump. A sender that
// goes on from there is correct, so the assignment is the place.

import (
	"go/ast"
	"slices"

	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// A jump is a change of lastApplied other than a step to the next index.
type jump struct {
	at        int // the position of the change
	from, to  int64
	isRestart bool // `to` is the value with which Make returned, and `from` means nothing
}

// findJump returns the jump from which server s goes on when it sends the message m, or nil.
func (r *replay) findJump(s *server, m applyMsg) *jump {
	versions := r.Versions(s.id, r.Named.Applied, r.now)
	for i, v := range slices.Backward(versions) {
		j := &jump{at: v.At, to: v.Element(0)}
		goesOn := m.Kind == sim.RecApply && m.index == j.to+1
		if i == 0 || versions[i-1].At < s.boot {
			j.isRestart = true
			if goesOn && s.appliedAt < 0 && len(s.crashes) > 0 {
				return j
			}
			return nil
		}

		j.from = versions[i-1].Element(0)
		repeatsSnapshot := m.Kind == sim.RecApplySnapshot && j.to <= m.index && m.index < j.from
		switch {
		case j.to < j.from && (goesOn || repeatsSnapshot):
			return j
		case j.to > j.from+1 && r.skipsAhead(s, m, j):
			return j
		}
	}
	return nil
}

// skipsAhead reports whether the forward jump j explains why m leaves out an index. Correct programs jump forward too:
// to the end of a batch that they are about to send, and to the end of a snapshot.
func (r *replay) skipsAhead(s *server, m applyMsg, j *jump) bool {
	sends := r.findApply(s.appliedAt, r.now)
	skipsNext := j.from <= s.applied && s.applied < j.to
	if m.Kind != sim.RecApply || !skipsNext || sends < 0 || r.findOtherSender(s.appliedAt, r.now) >= 0 {
		return false
	}

	if m.index == j.to {
		// The program counts a message before it sends it. That follows from the jump only if the index is read afterward.
		builds := r.findInGoroutine(sends+1, r.settingField("CommandIndex"))
		return builds > j.at && r.Statement(builds).Uses(nameOf(r.Named.Applied))
	}

	// A sender that has delivered a part of the skipped range, or may give up in a select, has dropped its own batch.
	sentPart := j.from < s.applied && s.appliedAt >= 0 && r.Record(s.appliedAt).Kind == sim.RecApply
	isOwn := r.Marks[j.at].Goroutine == r.Marks[sends].Goroutine
	return m.index == j.to+1 && !(isOwn && (sentPart || is[*ast.SelectStmt](r.Statement(sends))))
}

// traceToJump makes j the place of f, and ends the quote with it. f must be about the message that s is sending.
func (r *replay) traceToJump(f *finding, s *server, j *jump) {
	v := r.Named.Applied
	writes := r.findWriteOfChange(v, j.at)
	assigns := place.ChangesVariable(r.Trace, j.at, v).Noting(i18n.Sprintf("from %d to %d", "从 %d 变为 %d", j.from, j.to))
	f.hint = hintAppliedCount
	if j.isRestart {
		assigns = place.Assigns(r.Trace, r.Last(s.id, s.boot, j.at, r.setting(v)), nameOf(v)).Noting(
			i18n.Sprintf("sets it to %d after a restart", "重启之后把它设为 %d", j.to))
		writes = r.findRestore(s, r.Layout.Base, r.now) // a missing assignment belongs there
		f.hint = hintAppliedAfterRestart
	}

	sends := r.skipHelpers(r.findApply(s.appliedAt, r.now))
	origin := r.showAction(firstFound(assigns.At(), writes))
	for i := range origin {
		origin[i].spot.IsOrigin = true
	}
	f.lines = func() []Line { return append(origin, r.showAction(sends)...) }
	f.place = func() *place.Place { return assigns }
}
