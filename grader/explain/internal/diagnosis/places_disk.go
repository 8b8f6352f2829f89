package diagnosis

// This file finds what a report about saving or restoring may point at: a statement, missing code, or a difference
// between the Encode and the Decode calls. lines_disk.go chooses the quotes.

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/place"
	"github.com/raftlab/raftlab/grader/explain/internal/restart"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// AddEncoding sets c.Encoding if the cause's server has restarted, and didn't get back the values that it had encoded.
// c must have been found in t. c and `known` may be nil.
func AddEncoding(c *Cause, t *exectrace.Trace, known *roles.Roles) {
	if c == nil {
		return
	}
	last := restart.Last(t, c.Server, t.Since(c.Time+1)-1)
	if last == nil {
		return
	}

	// A variable that is only guessed from its name can make the table irrelevant, but not false.
	var persistent []variable
	if known != nil {
		persistent = []variable{known.Term, known.Vote, known.Named.Log, known.Layout.Base, known.Named.SnapshotTerm}
	}
	c.Encoding = last.Compare(slices.DeleteFunc(persistent, func(v variable) bool { return v == "" }))
}

// placeLastChange returns the assignment that gave v the value that it has at a position.
func (r *replay) placeLastChange(s *server, v variable, at int) *place.Place {
	// If the program edits a copy of its state struct, the change itself is only the statement that stores the copy.
	var inCopy *place.Place
	if r.stateStruct != "" {
		inCopy = place.Assigns(r.Trace, r.findWrite(s.id, v, allElements, at), nameOf(v))
	}
	return cmp.Or(inCopy, place.ChangesVariable(r.Trace, r.findChange(s.id, v, allElements, at), v))
}

// placeRestore returns the statement that left v with a wrong value in the restart that ends at a position.
func (r *replay) placeRestore(s *server, v variable, at int) *place.Place {
	// If the saved value was already wrong, the code that restores it has nothing to do with the loss.
	if last := restart.Last(r.Trace, s.id, at); last != nil && last.RestoresAsSaved(v) {
		return nil
	}

	// A call such as Decode(&rf.log) assigns nothing if it fails.
	failed := r.First(r.bootOf(at), func(rec *sim.Record, _ int) bool {
		return rec.Node == s.id && rec.Kind == sim.RecNote && rec.Name == wire.NoteDecodeError
	})
	if 0 <= failed && failed < at {
		return nil
	}
	return place.Assigns(r.Trace, r.findRestore(s, v, at), nameOf(v))
}

// findOmission returns the missing code that made s lose v in the restart that ends at a position, or nil.
func (r *replay) findOmission(s *server, v variable, at int) *grader.Omission {
	last := restart.Last(r.Trace, s.id, at)
	if last == nil {
		return nil
	}
	return cmp.Or(last.NotEncoded(v), last.NotAssigned(v))
}

// aboutSnapshotData gives a finding about the bytes of a snapshot an omission, if the server's last restart didn't read
// those bytes, and the server hasn't stored any since. It returns f.
func (r *replay) aboutSnapshotData(f *finding) *finding {
	f.omission = func() *grader.Omission {
		v := r.Named.Snapshot
		last := restart.Last(r.Trace, f.server, f.at)
		if last == nil || r.Last(f.server, r.bootOf(f.at), f.at, r.setting(v)) >= 0 {
			return nil
		}
		return last.SnapshotNotRead(v)
	}
	return f
}
