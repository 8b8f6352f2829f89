package diagnosis

// This file finds the source lines for mistakes in saving and restoring state and snapshots, by searching the
// execution trace.
//
// A trace position is an index into that trace, and -1 means "none". Methods named findX return a trace position, and
// methods named showX return source lines for the report. Methods named blameX return a lineFinder, a function that
// finds the lines later. lines.go defines the basic searches.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
)

// showUnsaved returns the source lines that explain why the last change of the variable v is not on disk. `at` is the
// index in the execution trace by which the change should have been saved.
func (r *replay) showUnsaved(s *server, v variable, at int) []Line {
	w := r.findWrite(s.id, v, allElements, at)
	lines := slices.Concat(r.showWrite(v, r.skipHelpers(w), w), r.showCall(r.findCaller(r.skipHelpers(w))))

	// If the server did save after the change, the mistake is in the encoding.
	n, _ := slices.BinarySearch(s.saves, at)
	if n > 0 && s.saves[n-1] > w {
		return append(r.showEncode(v, s.saves[n-1]), lines...)
	}

	// The server may save later, while it still handles the same event. Show that save too, because it comes too late.
	if late := r.Last(s.id, w, r.StepEnd(at), isSave); w >= 0 && late >= 0 {
		return slices.Concat(firstLines(1, lines), r.show(roleSaves, r.findCaller(late)), lines)
	}
	return lines
}

// showEncode returns the source line that encoded the variable v for a save. `at` is the index of the save in the
// execution trace. If no call of Encode mentions v, the result is the last call of Encode.
func (r *replay) showEncode(v variable, at int) []Line {
	w := r.findInGoroutine(at, func(s *statement) bool { return s.Call("Encode") != nil && s.Uses(nameOf(v)) })
	if w < 0 {
		w = r.findInGoroutine(at, calling("Encode"))
	}
	return r.show(roleSaves, w)
}

// showRestore returns the source lines that restored the variable v after a restart, or should have restored it. It
// examines the last restart before the index `at` of the execution trace.
func (r *replay) showRestore(s *server, v variable, at int) []Line {
	reads := r.Last(s.id, r.bootOf(at), at, calling("Decode"))
	if reads < 0 {
		return r.show(roleReads, r.Last(s.id, r.bootOf(at), at, calling("ReadRaftState")))
	}

	end := r.findLatest(reads, at)
	if without := r.showOmittedField(s.id, reads, end, v); without != nil {
		return append(without, r.show(roleReads, reads)...)
	}
	if w := r.Last(s.id, reads, end, r.setting(v)); w >= 0 {
		return append(r.showWrite(v, w), r.show(roleReads, reads)...)
	}

	last := r.Last(s.id, reads, end, inFunction(r.Statement(reads).Function.Name.Name))
	return append(r.show(roleReads, reads), r.show(i18n.New("restoring ends here", "恢复到这里结束"), last)...)
}

// showSnapshotSave returns the source lines that explain why a server saved a snapshot and a log that don't fit
// together. `at` is the index of the save in the execution trace.
func (r *replay) showSnapshotSave(s *server, at int) []Line {
	w := r.findInGoroutine(at, isSave)
	return slices.Concat(r.show(roleSaves, w), firstLines(1, r.showSnapshotUpdate(s, at)), r.showCall(r.findCaller(w)))
}

// showSnapshotUpdate returns the line at which s last stored a snapshot or moved the start of its log. That is where
// the server should have stored the snapshot's data.
func (r *replay) showSnapshotUpdate(s *server, at int) []Line {
	w := r.Last(s.id, r.bootOf(at), at, func(st *statement) bool {
		persister := strings.HasPrefix(st.Function.Name.Name, "Save")
		return !inFunction("Make")(st) && !persister &&
			(r.setting(r.Named.Snapshot)(st) || (r.setting(r.Named.Base)(st) && !r.Named.Base.IsList()))
	})
	if moved := r.findWrite(s.id, r.Named.Base, allElements, at); moved > w && !isSave(r.Statement(moved)) {
		w = moved
	}

	// If the last update was part of a restart, show the code that restores the state.
	read := r.Last(s.id, r.bootOf(at), at, calling("Decode"))
	if read >= 0 && (w < read || r.Marks[w].Goroutine == r.Marks[read].Goroutine) {
		restored := r.showRestore(s, r.Named.Snapshot, at)
		return restored[len(restored)-1:]
	}

	return append(r.showIgnoredCopy(s.id, r.Since(r.Time(w)), r.StepEnd(w), r.setting(r.Named.Snapshot)),
		r.showAction(r.skipHelpers(w))...)
}

// showSnapshotTerm returns the lines at which a server recorded the term of its snapshot's last entry. Programs keep
// that term in a separate variable, in the log's first element, or in both. The parameter `want` is the correct term.
func (r *replay) showSnapshotTerm(server, at int, want int64) []Line {
	v := r.Named.SnapshotTerm
	log := r.Named.Log
	correctInVariable := r.Number(server, v, at) == want
	wrongOnlyInLog := correctInVariable && r.Version(server, log, at).Element(0) != want
	if v != "" && !wrongOnlyInLog {
		return r.showAssignment(v, r.findLastAssignment(server, v, at))
	}

	moved := r.findChange(server, r.Layout.Base, allElements, at)
	return r.showAssignment(log, r.findWrite(server, log, allElements, moved+len(r.Variables)))
}

// findLastAssignment searches the execution trace backward from the index `at`, and returns the index of the last
// assignment to v. An assignment counts even if it did not change the value. If it only restored v after a restart,
// the search continues before the restart.
func (r *replay) findLastAssignment(server int, v variable, at int) int {
	w := r.Last(server, 0, at, r.setting(v))
	made := r.Version(server, v, at).At
	if origin := r.findChange(server, v, allElements, at); origin < made && w < made {
		return r.findLastAssignment(server, v, r.bootOf(made))
	}
	return w
}

// showWrongRestore returns the source line that restored a variable wrongly before the finding f, if there is one.
func (r *replay) showWrongRestore(f *finding) []Line {
	w := r.findWrongRestore(f)
	if w == nil {
		return nil
	}
	name, before, after := r.Difference(w.variable, w.saved, w.restored)
	return r.show(i18n.Sprintf("after a restart, %s is %s; it was %s at the last save",
		"重启后 %s 为 %s，而最后一次保存时是 %s", name, after, before),
		r.Last(f.server, w.crash, w.restored.At, r.setting(w.variable)))
}

// A wrongRestore is a persistent variable that a server saved with one value, but restored with another.
type wrongRestore struct {
	variable        variable
	saved, restored version
	crash           int // a trace position
}

// findWrongRestore returns a wrong restore that can have led to the finding f, or nil. It ignores a variable that has
// changed again by the time of f.
func (r *replay) findWrongRestore(f *finding) *wrongRestore {
	s := r.servers[f.server]
	for _, crash := range slices.Backward(s.crashes) {
		n, _ := slices.BinarySearch(s.saves, crash)
		// The trace can show a change only after the save that stores it. If the server crashes in between, the trace
		// never shows the value that was saved.
		if crash > f.at || n == 0 || r.StepEnd(s.saves[n-1]) > crash {
			continue
		}

		save := s.saves[n-1]
		for _, v := range r.Variables {
			since := r.Versions(s.id, v, f.at)[len(r.Versions(s.id, v, crash)):]
			saved := r.Version(s.id, v, save)
			// The trace records no values until Make returns, so a save inside Make cannot be compared.
			if !r.Persistent(v) || !r.concerns(f, v) || len(since) == 0 || saved.At <= r.bootOf(save) {
				continue
			}

			restored := since[0]
			isRestored := func(x version) bool { return x.Element(0) == restored.Element(0) }
			fromSaveOn := r.Versions(s.id, v, crash)[len(r.Versions(s.id, v, save))-1:]
			name, _, _ := r.Difference(v, saved, restored)
			if name != "" && !slices.ContainsFunc(fromSaveOn, isRestored) && isRestored(since[len(since)-1]) {
				return &wrongRestore{v, saved, restored, crash}
			}
		}
	}
	return nil
}

// concerns reports whether the persistent variable v can matter for the mistake in f. For example, the index of the
// snapshot can't make a server forget its vote.
func (r *replay) concerns(f *finding, v variable) bool {
	switch v {
	case r.Named.Term: // every RPC and every new entry depends on the term
		return true
	case r.Named.Vote:
		return f.topics&(terms|votes|leaderless|unstable) != 0
	}
	return f.topics&^(terms|votes) != 0
}
