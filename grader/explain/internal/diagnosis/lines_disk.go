package diagnosis

// This file finds the positions for mistakes in saving and restoring state. lines.go explains the conventions.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/internal/i18n"
)

// showUnsaved returns the line of the last change of v, which should have been saved by the position `at`.
func (r *replay) showUnsaved(s *server, v variable, at int) []Line {
	w := r.findWrite(s.id, v, allElements, at)

	// If the server did save after the change, the encoding comes first.
	if n, _ := slices.BinarySearch(s.saves, at); n > 0 && s.saves[n-1] > w {
		return r.showAction(r.findEncode(v, s.saves[n-1]), w)
	}
	return r.showWrite(w)
}

// findEncode returns the statement that encoded v for the save at a position, or else the last call of Encode.
func (r *replay) findEncode(v variable, at int) int {
	encodes := func(s *statement) bool { return s.Call("Encode") != nil && s.Uses(nameOf(v)) }
	return firstFound(r.findInGoroutine(at, encodes), r.findInGoroutine(at, calling("Encode")))
}

// findRestore returns the statement that restored v in the last restart before a position. If there is none, it returns
// the last statement of the function that decodes the state.
func (r *replay) findRestore(s *server, v variable, at int) int {
	reads := r.Last(s.id, r.bootOf(at), at, calling("ReadRaftState"))
	decodes := r.Last(s.id, r.bootOf(at), at, calling("Decode"))
	if decodes < 0 {
		return reads
	}

	end := r.findLatest(decodes, at)
	sets := r.Last(s.id, decodes, end, func(st *statement) bool { return r.setting(v)(st) || r.buildsState(st) })
	return firstFound(sets, r.Last(s.id, decodes, end, inFunction(r.Statement(decodes).Function.Name.Name)))
}

// showSnapshotSave is for a save whose snapshot and log don't fit together. It returns the save, and the last change
// of the snapshot.
func (r *replay) showSnapshotSave(s *server, at int) []Line {
	return append(r.showAction(r.findInGoroutine(at, isSave)), r.showSnapshotUpdate(s, at)...)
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
		return r.showAction(r.findRestore(s, r.Named.Snapshot, at))
	}
	return r.showWrite(firstFound(r.findIgnoredCopy(s.id, r.Since(r.Time(w)), r.StepEnd(w), r.setting(r.Named.Snapshot)), w))
}

// showSnapshotTerm returns the line at which a server recorded the term of its snapshot's last entry. Programs keep
// that term in a separate variable, in the log's first element, or in both. The parameter `want` is the correct term.
func (r *replay) showSnapshotTerm(server, at int, want int64) []Line {
	v := r.Named.SnapshotTerm
	log := r.Named.Log
	correctInVariable := r.Number(server, v, at) == want
	wrongOnlyInLog := correctInVariable && r.Version(server, log, at).Element(0) != want
	if v != "" && !wrongOnlyInLog {
		return r.showWrite(r.findLastAssignment(server, v, at))
	}

	moved := r.findChange(server, r.Layout.Base, allElements, at)
	return r.showWrite(r.findWrite(server, log, allElements, moved+len(r.Variables)))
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
