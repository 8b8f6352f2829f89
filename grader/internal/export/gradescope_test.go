package export

import (
	"fmt"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/dev/golden"
)

// This test checks the first line that a student sees on Gradescope. Before the deadline, that line must not reveal
// the results of hidden tests.
func TestGradescopeHeading(t *testing.T) {
	test := func(s grader.Status, hidden bool) Test { return Test{Part: "p", Name: "t", Status: s, Hidden: hidden} }
	all := []Test{test(grader.Passed, false), test(grader.Failed, false), test(grader.Passed, true)}
	g := golden.NewTranscript(t)
	for _, s := range []Sheet{
		{Tests: all},
		{Tests: all, Secret: true},
		{Tests: all, Secret: true, LateDays: 1, Final: 7},
		{Tests: all[:1], Secret: true},
		{Tests: all, LateDays: 1, Final: 7},
		{Tests: all, LateDays: 2, Final: 7},
		{State: Rejected, Verdict: "does not build", Why: "x.go:1"},
	} {
		s.Points, s.Max = 14, 20
		if s.LateDays == 0 {
			s.Final = s.Points
		}
		g.Add(fmt.Sprintf("%d tests, secret: %t, late days: %d", len(s.Tests), s.Secret, s.LateDays), s.heading())
	}
}
