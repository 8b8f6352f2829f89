package diagnosis

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
)

// showUnsaved shows a change of v that isn't on the disk at a position.
func (r *replay) showUnsaved(s *server, v variable, at int) []Line {
	w := r.findWrite(s.id, v, allElements, at)
	lines := slices.Concat(r.showWrite(v, r.skipHelpers(w), w), r.showCall(r.findCaller(r.skipHelpers(w))))
	n, _ := slices.BinarySearch(s.saves, at)
	if n > 0 && s.saves[n-1] > w {
		return append(r.showEncode(v, s.saves[n-1]), lines...)
	}
	if late := r.Last(s.id, w, r.StepEnd(at), isSave); w >= 0 && late >= 0 {
		return slices.Concat(firstLines(1, lines), r.show(roleSaves, r.findCaller(late)), lines)
	}
	return lines
}

// showEncode shows how the save at a position has dealt with v.
func (r *replay) showEncode(v variable, at int) []Line {
	w := r.findInGoroutine(at, func(s *statement) bool { return s.Call("Encode") != nil && s.Uses(nameOf(v)) })
	if w < 0 {
		w = r.findInGoroutine(at, calling("Encode"))
	}
	return r.show(roleSaves, w)
}

// showRestore shows how a server has read v when it last started before a position.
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

// showSnapshotSave shows why the save at a position has another snapshot than its log needs.
func (r *replay) showSnapshotSave(s *server, at int) []Line {
	w := r.findInGoroutine(at, isSave)
	return slices.Concat(r.show(roleSaves, w), firstLines(1, r.showSnapshotUpdate(s, at)), r.showCall(r.findCaller(w)))
}

// showSnapshotUpdate shows where a server has last moved the start of its log, and so has had to keep a snapshot.
func (r *replay) showSnapshotUpdate(s *server, at int) []Line {
	w := r.Last(s.id, r.bootOf(at), at, func(st *statement) bool {
		persister := strings.HasPrefix(st.Function.Name.Name, "Save")
		return !inFunction("Make")(st) && !persister &&
			(r.setting(r.Named.Snapshot)(st) || (r.setting(r.Named.Base)(st) && !r.Named.Base.IsList()))
	})
	if moved := r.findWrite(s.id, r.Named.Base, allElements, at); moved > w && !isSave(r.Statement(moved)) {
		w = moved
	}
	if read := r.Last(s.id, r.bootOf(at), at, calling("Decode")); read >= 0 &&
		(w < read || r.Marks[w].Goroutine == r.Marks[read].Goroutine) {
		restored := r.showRestore(s, r.Named.Snapshot, at)
		return restored[len(restored)-1:]
	}
	return append(r.showIgnoredCopy(s.id, r.Since(r.Time(w)), r.StepEnd(w), r.setting(r.Named.Snapshot)),
		r.showAction(r.skipHelpers(w))...)
}

// showSnapshotTerm shows where a server has noted the term of the last entry in its snapshot, which should be want.
func (r *replay) showSnapshotTerm(server, at int, want int64) []Line {
	v := r.Named.SnapshotTerm
	log := r.Named.Log
	rightThere := r.Number(server, v, at) == want
	if wrongInLog := rightThere && r.Version(server, log, at).Element(0) != want; v != "" && !wrongInLog {
		return r.showAssignment(v, r.findLastAssignment(server, v, at))
	}
	moved := r.findChange(server, r.Layout.Base, allElements, at)
	return r.showAssignment(log, r.findWrite(server, log, allElements, moved+len(r.Variables)))
}

// findLastAssignment returns the last assignment to v, even if that has changed nothing. If v has only been restored since, it
// is the last one before the restart.
func (r *replay) findLastAssignment(server int, v variable, at int) int {
	w := r.Last(server, 0, at, r.setting(v))
	made := r.Version(server, v, at).At
	if origin := r.findChange(server, v, allElements, at); origin < made && w < made {
		return r.findLastAssignment(server, v, r.bootOf(made))
	}
	return w
}

// showWrongRestore shows how a server has restored another value than it had at its last save, if it still has that
// value at a position.
func (r *replay) showWrongRestore(s *server, at int) []Line {
	for _, crash := range slices.Backward(s.crashes) {
		n, _ := slices.BinarySearch(s.saves, crash)
		if crash > at || n == 0 {
			continue
		}
		for _, v := range r.Variables {
			since := r.Versions(s.id, v, at)[len(r.Versions(s.id, v, crash)):]
			saved := r.Version(s.id, v, s.saves[n-1])
			// The tape has no values for a save within Make.
			if !r.Persistent(v) || len(since) == 0 || saved.At <= r.bootOf(s.saves[n-1]) {
				continue
			}
			restored := since[0]
			now := since[len(since)-1]
			name, before, after := r.Difference(v, saved, restored)
			if name != "" && saved.Element(0) != restored.Element(0) && now.Element(0) == restored.Element(0) {
				return r.show(i18n.Sprintf("after a restart, %s is %s; it was %s at the last save", "重启后 %s 为 %s，而最后一次保存时是 %s",
					name, after, before), r.Last(s.id, crash, restored.At, r.setting(v)))
			}
		}
	}
	return nil
}
