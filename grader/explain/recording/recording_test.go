package recording

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/sandbox/host"
)

func TestAFieldBehindANilPointerHasNoValue(t *testing.T) {
	follower := []host.Field{{Name: "term", Value: "1"}, {Name: "tenure", Value: "nil"}}
	leader := []host.Field{{Name: "term", Value: "1"}, {Name: "tenure.since", Value: "1"}}
	r := &Recording{spans: []span{{to: 4, state: make([][]host.Field, 1)}}}

	var before []host.Field
	for _, after := range [][]host.Field{follower, leader, follower, nil} { // nil means that the program has ended
		r.Steps = append(r.Steps, Step{Changes: diffStates(before, after)})
		before = after
	}
	for n, want := range [][]host.Field{nil, follower, leader, follower, follower} {
		if d := cmp.Diff(want, r.State(n)[0]); d != "" {
			t.Errorf("after %d steps (-want +got):\n%s", n, d)
		}
	}
}
