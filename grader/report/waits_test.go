package report_test

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
)

// The website shows the waits that aren't marked as idle.
func TestIdleWaitsAreMarked(t *testing.T) {
	wait := func(function, text string, kind grader.WaitKind) grader.Wait {
		return grader.Wait{Count: 1, Function: function, At: grader.SourceLine{Text: text}, Kind: kind}
	}
	for _, c := range []struct {
		node  int
		other grader.Wait
		want  string
	}{
		{0, wait("applier", "rf.cond.Wait()", grader.OnCond), ""},
		{0, wait("clock", "rf.alarm <- true", grader.OnNilChannel), "clock"},
		{0, wait("reader", "for m := range ch {", ""), ""},
		{0, wait("unmade", "for m := range ch {", grader.OnNilChannel), "unmade"},
		{0, wait("Submit", "time.Sleep(poll)", ""), ""},
		{0, wait("locker", "rf.mu.Lock()", ""), "ticker locker"},
		{0, grader.Wait{Function: "ended"}, "ended"},
		{3, wait("retry", "time.Sleep(poll)", ""), ""},
	} {
		nodes := []grader.Activity{{Node: c.node, Waits: []grader.Wait{wait("ticker", "time.Sleep(wait)", ""), c.other}}}
		var shown []string
		for _, w := range grader.MarkIdleWaits(nodes)[0].Waits {
			if !w.Idle {
				shown = append(shown, w.Function)
			}
		}
		if got := strings.Join(shown, " "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.other.Function, got, c.want)
		}
	}
}
