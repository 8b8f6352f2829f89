package diagnosis

// The lines for findings about saves and snapshots.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader/i18n"
)

// unsaved shows a change of v that isn't on the disk at a position.
func (r *replay) unsaved(s *server, v variable, at int) []Line {
	w := r.writer(s.id, v, whole, at)
	lines := slices.Concat(r.showWrite(v, r.outside(w), w), r.show(roleCaller, r.caller(r.outside(w))))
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
	if w := r.Last(s.id, reads, end, setting(v)); w >= 0 {
		return append(r.showWrite(v, w), r.show(roleReads, reads)...)
	}
	last := r.Last(s.id, reads, end, in(r.Statement(reads).Function.Name.Name))
	return append(r.show(roleReads, reads), r.show(i18n.New("restoring ends here", "恢复到这里结束"), last)...)
}

// savedSnapshot shows why the save at a position has another snapshot than its log needs.
func (r *replay) savedSnapshot(s *server, at int) []Line {
	w := r.own(at, saves)
	return slices.Concat(r.show(roleSaves, w), top(1, r.keptSnapshot(s, at)), r.show(roleCaller, r.caller(w)))
}

// keptSnapshot shows where a server has last moved the start of its log, and so has had to keep a snapshot.
func (r *replay) keptSnapshot(s *server, at int) []Line {
	w := r.Last(s.id, r.bootOf(at), at, func(st *statement) bool {
		persister := strings.HasPrefix(st.Function.Name.Name, "Save")
		return !in("Make")(st) && !persister &&
			(setting(r.Named.Snapshot)(st) || setting(r.Named.Base)(st) && !r.Named.Base.IsList())
	})
	if moved := r.writer(s.id, r.Named.Base, whole, at); moved > w && !saves(r.Statement(moved)) {
		w = moved
	}
	if read := r.Last(s.id, r.bootOf(at), at, calling("Decode")); read >= 0 &&
		(w < read || r.Marks[w].Goroutine == r.Marks[read].Goroutine) {
		restored := r.restored(s, r.Named.Snapshot, at)
		return restored[len(restored)-1:]
	}
	return r.show(i18n.New("takes over a snapshot", "采用快照"), r.outside(w))
}

// keptTerm shows where a server has noted the term of the last entry in its snapshot.
func (r *replay) keptTerm(server, at int) []Line {
	if v := r.Named.SnapshotTerm; v != "" {
		return r.assigned(v, r.Last(server, 0, at, setting(v)))
	}
	moved := r.Version(server, r.Layout.Base, at).At
	return r.assigned(r.Named.Log, r.writer(server, r.Named.Log, whole, moved+len(r.Variables)))
}
