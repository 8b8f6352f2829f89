package diagnosis

import (
	"path"
	"slices"

	"github.com/raftlab/raftlab/grader/i18n"
)

// A wrong step can come from correct code that reads a wrong value. This file names the line that has written it.

// earlierWrite returns a line that has prepared the step at a position, or none.
func (r *replay) earlierWrite(server, at int) []Line {
	if lines := r.changedByRestart(r.servers[server], at); lines != nil {
		return lines
	}
	return r.readByCondition(at)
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
			restored, now := since[0], since[len(since)-1]
			name, before, after := r.Difference(v, saved, restored)
			if name != "" && saved.Element(0) != restored.Element(0) && now.Element(0) == restored.Element(0) {
				return r.show(i18n.Sprintf("after a restart, %s is %s; it was %s at the last save", "重启后 %s 为 %s，而最后一次保存时是 %s",
					name, after, before), r.Last(s.id, crash, restored.At, r.setting(v)))
			}
		}
	}
	return nil
}

// readByCondition shows the last writer of a variable in the last condition before a position that reads one. It
// leaves out what the same goroutine has just written, and initial values.
func (r *replay) readByCondition(at int) []Line {
	reads := func(s *statement) int {
		return slices.IndexFunc(r.Variables, func(v variable) bool {
			return !v.IsList() && s.Uses(v.Field()) && isServerField(s, "."+v.Field())
		})
	}
	condition := r.own(at, func(s *statement) bool { return decides(s) && reads(s) >= 0 })
	if condition < 0 || r.afterPause(condition) < at {
		return nil
	}
	server, v := int(r.Marks[at].Server), r.Variables[reads(r.Statement(condition))]
	h := r.Versions(server, v, r.versionOf(server, v, whole, condition))
	if len(h) < 2 || h[len(h)-2].At < r.bootOf(h[len(h)-1].At) {
		return nil
	}
	name, _, value := r.Difference(v, h[len(h)-2], h[len(h)-1])
	w := r.writerAt(v, h[len(h)-1].At)
	sameStep := w >= 0 && r.Marks[w].Goroutine == r.Marks[at].Goroutine && at < r.afterPause(w)
	if name == "" || w < 0 || !r.setting(v)(r.Statement(w)) || sameStep {
		return nil
	}
	return r.show(i18n.Sprintf("has set %s to %s at %.3f s, which %s reads", "在 %.3[3]f s 把 %[1]s 设为 %[2]s，%[4]s 读取了它",
		name, value, r.seconds(w), path.Base(r.placeOf(condition))), w)
}
