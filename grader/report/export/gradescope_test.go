package export

import (
	"testing"

	"github.com/raftlab/raftlab/grader"
)

// This test checks the first line that a student sees on Gradescope. Before the deadline, that line must not reveal
// the results of hidden tests.
func TestGradescopeHeading(t *testing.T) {
	test := func(s grader.Status, hidden bool) Test { return Test{Part: "p", Name: "t", Status: s, Hidden: hidden} }
	all := []Test{test(grader.Passed, false), test(grader.Failed, false), test(grader.Passed, true)}
	for _, c := range []struct {
		want string
		s    Sheet
	}{
		{"1 of 3 tests failed: 14 of 20 points", Sheet{Tests: all}},
		{"1 of 2 visible tests passed. 1 test is hidden until the deadline.", Sheet{Tests: all, Secret: true}},
		{"1 of 2 visible tests passed. 1 test is hidden until the deadline.", Sheet{Tests: all, Secret: true, LateDays: 1, Final: 7}},
		{"All 1 tests passed: 14 of 20 points", Sheet{Tests: all[:1], Secret: true}},
		{"7 / 20 points (14 before the deduction for 1 late day)", Sheet{Tests: all, LateDays: 1, Final: 7}},
		{"7 / 20 points (14 before the deduction for 2 late days)", Sheet{Tests: all, LateDays: 2, Final: 7}},
		{"does not build\n\nx.go:1", Sheet{State: Rejected, Verdict: "does not build", Why: "x.go:1"}},
	} {
		c.s.Points, c.s.Max = 14, 20
		if c.s.LateDays == 0 {
			c.s.Final = c.s.Points
		}
		if got := c.s.heading(); got != c.want {
			t.Errorf("%q, expected %q", got, c.want)
		}
	}
}
