package recording

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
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

func TestAReportOmitsVariablesThatMislead(t *testing.T) {
	row := func(field string, values ...string) grader.StateRow {
		return grader.StateRow{Field: field, Values: values}
	}
	for name, c := range map[string]struct {
		broken check.Property
		rows   []grader.StateRow
		want   []string
	}{
		"Raft's lock while the service's is held": {
			check.NoDeadlock, []grader.StateRow{row("KV.mu", "locked at kv.go:9", "free"), row("mu", "free", "free")}, []string{"KV.mu"},
		},
		"no lock is held": {check.NoDeadlock, []grader.StateRow{row("mu", "free", "free")}, []string{"mu"}},
		"loggers": {
			check.NoPanic,
			[]grader.StateRow{
				row("KV.logger.level", "1", "1"), row("KV.log.flag", "20", "20"), row("KV.log.isDiscard", "0", "0"), row("log", "[]", "[]"),
			},
			[]string{"log"},
		},
	} {
		markRelevant(c.rows, &grader.Failure{Violation: grader.Violation{Property: string(c.broken), Servers: 2}})
		var got []string
		for _, r := range c.rows {
			if r.Relevant {
				got = append(got, r.Field)
			}
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
