package diagnosis

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
)

// unsaved shows a change of v that isn't on the disk at a position.
func (r *replay) unsaved(s *server, v variable, at int) []Line {
	w := r.writer(s.id, v, whole, at)
	lines := slices.Concat(r.showWrite(v, r.outside(w), w), r.showCall(r.caller(r.outside(w))))
	n, _ := slices.BinarySearch(s.saves, at)
	if n > 0 && s.saves[n-1] > w {
		return append(r.encoded(v, s.saves[n-1]), lines...)
	}
	if late := r.Last(s.id, w, r.StepEnd(at), saves); w >= 0 && late >= 0 {
		return slices.Concat(top(1, lines), r.show(roleSaves, r.caller(late)), lines)
	}
	return lines
}

// encoded shows how the save at a position has dealt with v.
func (r *replay) encoded(v variable, at int) []Line {
	w := r.own(at, func(s *statement) bool { return s.Call("Encode") != nil && s.Uses(nameOf(v)) })
	if w < 0 {
		w = r.own(at, calling("Encode"))
	}
	return r.show(roleSaves, w)
}

// restored shows how a server has read v when it last started before a position.
func (r *replay) restored(s *server, v variable, at int) []Line {
	reads := r.Last(s.id, r.bootOf(at), at, calling("Decode"))
	if reads < 0 {
		return r.show(roleReads, r.Last(s.id, r.bootOf(at), at, calling("ReadRaftState")))
	}
	end := r.latest(reads, at)
	if without := r.leftOut(s.id, reads, end, v); without != nil {
		return append(without, r.show(roleReads, reads)...)
	}
	if w := r.Last(s.id, reads, end, r.setting(v)); w >= 0 {
		return append(r.showWrite(v, w), r.show(roleReads, reads)...)
	}
	last := r.Last(s.id, reads, end, in(r.Statement(reads).Function.Name.Name))
	return append(r.show(roleReads, reads), r.show(i18n.New("restoring ends here", "恢复到这里结束"), last)...)
}

// savedSnapshot shows why the save at a position has another snapshot than its log needs.
func (r *replay) savedSnapshot(s *server, at int) []Line {
	w := r.own(at, saves)
	return slices.Concat(r.show(roleSaves, w), top(1, r.keptSnapshot(s, at)), r.showCall(r.caller(w)))
}

// keptSnapshot shows where a server has last moved the start of its log, and so has had to keep a snapshot.
func (r *replay) keptSnapshot(s *server, at int) []Line {
	w := r.Last(s.id, r.bootOf(at), at, func(st *statement) bool {
		persister := strings.HasPrefix(st.Function.Name.Name, "Save")
		return !in("Make")(st) && !persister &&
			(r.setting(r.Named.Snapshot)(st) || (r.setting(r.Named.Base)(st) && !r.Named.Base.IsList()))
	})
	if moved := r.writer(s.id, r.Named.Base, whole, at); moved > w && !saves(r.Statement(moved)) {
		w = moved
	}
	if read := r.Last(s.id, r.bootOf(at), at, calling("Decode")); read >= 0 &&
		(w < read || r.Marks[w].Goroutine == r.Marks[read].Goroutine) {
		restored := r.restored(s, r.Named.Snapshot, at)
		return restored[len(restored)-1:]
	}
	return append(r.dropped(s.id, r.Since(r.Time(w)), r.StepEnd(w), r.setting(r.Named.Snapshot)),
		r.showAction(r.outside(w))...)
}

// keptTerm shows where a server has noted the term of the last entry in its snapshot, which should be want.
func (r *replay) keptTerm(server, at int, want int64) []Line {
	v := r.Named.SnapshotTerm
	log := r.Named.Log
	rightThere := r.Number(server, v, at) == want
	if wrongInLog := rightThere && r.Version(server, log, at).Element(0) != want; v != "" && !wrongInLog {
		return r.assigned(v, r.keeper(server, v, at))
	}
	moved := r.versionOf(server, r.Layout.Base, whole, at)
	return r.assigned(log, r.writer(server, log, whole, moved+len(r.Variables)))
}

// keeper returns the last assignment to v, even if that has changed nothing. If v has only been restored since, it
// is the last one before the restart.
func (r *replay) keeper(server int, v variable, at int) int {
	w := r.Last(server, 0, at, r.setting(v))
	made := r.Version(server, v, at).At
	if origin := r.versionOf(server, v, whole, at); origin < made && w < made {
		return r.keeper(server, v, r.bootOf(made))
	}
	return w
}

// changedByRestart shows how a server has restored another value than it had at its last save, if it still has that
// value at a position.
func (r *replay) changedByRestart(s *server, at int) []Line {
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
