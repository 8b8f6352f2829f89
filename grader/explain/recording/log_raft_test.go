package recording

import (
	"testing"

	"github.com/raftlab/raftlab/internal/exectrace"
)

func TestALogSaysThatItKnowsNoVariable(t *testing.T) {
	c := &traceReader{trace: &exectrace.Trace{Code: new(exectrace.Code)}}
	c.readRaft(new(variableChoice))
	if len(c.changes) != 1 || c.changes[0].Kind != NoteRow {
		t.Errorf("got %q, want one note", texts(c.changes))
	}
}

func TestDescribeLog(t *testing.T) {
	for _, c := range []struct {
		before, after []int64
		want          string
	}{
		{[]int64{0}, []int64{0, 1, 1}, "len(log)=3 (+2 of term 1)"},
		{[]int64{0}, []int64{0, 1, 3}, "len(log)=3 (+2 of terms 1-3)"},
		{[]int64{0, 1, 2}, []int64{0, 1}, "len(log)=2 (-1)"},
		{[]int64{0, 1, 2, 2}, []int64{0, 1, 3}, "len(log)=3 (-2, +1 of term 3)"},
		{[]int64{0, 1, 2, 2, 3}, []int64{0, 2, 3}, "len(log)=3 (-2)"}, // a snapshot leaves a placeholder
		{[]int64{0, 1}, nil, "len(log)=0 (-2)"},
		{[]int64{0, 0, 0, 0}, []int64{0, 1, 0, 0}, "log[1:2] (+1 of term 1)"}, // allocated in advance
		{[]int64{1, 1, 1, 0}, []int64{1, 2, 0, 0}, "log[1:3] (-2, +1 of term 2)"},
	} {
		got := describeLog("log", exectrace.Version{Value: c.before}, exectrace.Version{Value: c.after}).En
		if got != c.want {
			t.Errorf("%v → %v is %q, want %q", c.before, c.after, got, c.want)
		}
	}
}
