package sim_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/sim"
)

func TestParseLinkIsTheInverseOfString(t *testing.T) {
	duplicating := sim.Link{Min: sim.Millisecond, Max: sim.Second, Dup: 0.25}
	for _, l := range []sim.Link{sim.Reliable, sim.LongReordering, sim.CourseUnreliable, duplicating, {Cut: true}} {
		l.LateReplies = false
		if diff := cmp.Diff(l, sim.ParseLink(l.String())); diff != "" {
			t.Errorf("%q (-want +got):\n%s", l, diff)
		}
	}
}
