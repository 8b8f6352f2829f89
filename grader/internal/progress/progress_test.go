package progress

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
)

// grading builds a result from a text of the form "VERSION TEST...", where VERSION identifies the program. A test is
// written as NAME if it passes and earns one point, as -NAME if it fails, and as ?NAME if it is skipped.
func grading(text string) *grader.Result {
	words := strings.Fields(text)
	res := &grader.Result{Module: words[0], Parts: make([]grader.PartResult, 1)}
	for _, word := range words[1:] {
		test := grader.TestResult{Part: "p", Name: strings.TrimLeft(word, "-?"), Status: grader.Passed}
		switch word[0] {
		case '-':
			test.Status = grader.Failed
		case '?':
			test.Status = grader.Skipped
		default:
			res.Points++
		}
		res.Parts[0].Tests = append(res.Parts[0].Tests, test)
	}
	return res
}

func TestChanges(t *testing.T) {
	for _, c := range []struct {
		name     string
		gradings []string
		from, to float64
	}{
		{"the first grading", []string{"1 a -b"}, 1, 1},
		{"a repair", []string{"1 -a -b", "2 a b"}, 0, 2},
		{"a new bug", []string{"1 a b", "2 a -b"}, 2, 1},
		{"other tests have run", []string{"1 -a b", "2 a"}, 1, 1},
		{"failed tests first, then all", []string{"1 -a b", "2 a", "2 a b"}, 1, 2},
		{"old news", []string{"1 -a", "2 a", "3 a"}, 1, 1},
		{"a test was left out", []string{"1 -a -b", "2 a -b ?c"}, 1, 1},
	} {
		var tracker Tracker
		var got Change
		for _, g := range c.gradings {
			got = tracker.Add(grading(g))
		}
		if got.From != c.from || got.To != c.to {
			t.Errorf("%s: got a change from %g to %g, want from %g to %g", c.name, got.From, got.To, c.from, c.to)
		}
		if hasSummary := got.Summary("en") != nil; hasSummary != (c.from != c.to) {
			t.Errorf("%s: got the summary %v", c.name, got.Summary("en"))
		}
	}
}
