package keyhistory

import (
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/sim"
)

func TestTheStuckRequestIsOneThatCanHoldUpTheFailure(t *testing.T) {
	const end = 10 * sim.Second
	failed, other := new(operation), new(operation)
	repeated := func(o *operation, fate exectrace.Fate) *row {
		r := new(row)
		for i := range sim.Time(manyTimes) {
			r.call = &call{request: &sim.Record{T: end - (manyTimes-1-i)*sim.Second}, operation: o, fate: fate}
			r.tries = append(r.tries, r.call)
		}
		return r
	}

	for _, c := range []struct {
		name string
		rows []*row
		want int // index into rows, or -1
	}{
		{"the earlier of two", []*row{repeated(other, exectrace.Answered), repeated(nil, exectrace.Answered)}, 0},
		{"the failing operation's own", []*row{repeated(other, exectrace.Answered), repeated(failed, exectrace.CutOff)}, 1},
		{"a sender is cut off", []*row{repeated(other, exectrace.CutOff), repeated(nil, exectrace.Answered)}, 1},
		{"the only sender is cut off", []*row{repeated(other, exectrace.CutOff)}, -1},
		{"the receiver is down", []*row{repeated(other, exectrace.Crashed)}, 0},
	} {
		b := &builder{scope: &scope{run: &run{Trace: &exectrace.Trace{End: end}, failed: failed}}, rows: c.rows}
		if got := slices.Index(c.rows, b.stuckRow()); got != c.want {
			t.Errorf("%s: got row %d, want %d", c.name, got, c.want)
		}
	}
}
