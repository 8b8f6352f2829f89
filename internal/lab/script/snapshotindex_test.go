package script

import (
	"cmp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/check"
)

func TestASnapshotMustMatchItsIndex(t *testing.T) {
	type write struct{ number, index uint64 } // all on server 0
	for _, c := range []struct {
		name         string
		writes       []write
		server       int
		count, index uint64 // of the snapshot
		want         string
	}{
		{"exact", []write{{1, 1}, {2, 2}}, 1, 1, 1, ""},
		{"at a no-op", []write{{1, 1}, {2, 4}}, 1, 1, 3, ""},
		{"after a batch", []write{{1, 1}, {2, 1}, {3, 2}}, 1, 2, 1, ""},
		{"inside a batch", []write{{1, 1}, {2, 1}}, 1, 1, 1, "of 1, which the log already exceeds at entry 1"},
		{"empty", []write{{1, 1}}, 1, 0, 2, "of 0, which the log already exceeds at entry 1"},
		{"newer", []write{{3, 5}, {2, 2}, {1, 1}}, 1, 3, 4, "of 3, which the log reaches only at entry 5"},
		{"after a gap, on the leader", []write{{3, 5}}, 0, 3, 4, "of 3, which the log reaches only at entry 5"},
		{"after a gap, on a follower", []write{{3, 5}}, 1, 3, 4, ""},
		{"the leader counts from 1 again", []write{{1, 1}, {1, 9}}, 1, 1, 1, ""},
	} {
		for position := range len(c.writes) + 1 {
			checker := newSnapshotChecker()
			var first *check.Violation
			addWrites := func(writes []write) {
				for _, w := range writes {
					first = cmp.Or(first, checker.addWrite(w.number, machineIndex{index: w.index}))
				}
			}
			addWrites(c.writes[:position])
			first = checker.addSnapshot(c.count, machineIndex{machineID{server: c.server}, c.index})
			addWrites(c.writes[position:])

			if (first == nil) != (c.want == "") || (first != nil && !strings.HasSuffix(first.Found.En, c.want)) {
				t.Errorf("%s, saved after %d Submits: got %v, want %q", c.name, position, first, c.want)
			}
		}
	}
}
