package report

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/dev/golden"
)

// A run can pass although its history of client operations was too long to check for linearizability. The report must
// say so in both languages, and only if it happened.
func TestUndecidedHistoriesAreReported(t *testing.T) {
	result := func(keys ...string) *grader.Result {
		return &grader.Result{Status: grader.Passed, Parts: []grader.PartResult{{Name: "service", Status: grader.Passed, Tests: []grader.TestResult{
			{Name: "many", Part: "service", Status: grader.Passed, Runs: []grader.RunResult{{Seed: 1, Status: grader.Passed}, {Seed: 2, Status: grader.Passed, Undecided: keys}}},
		}}}}
	}

	g := golden.NewTranscript(t)
	add := func(heading string, o Options, res *grader.Result) {
		var b strings.Builder
		New(&b, o).Result(res)
		g.Add(heading, b.String())
	}
	for _, lang := range []string{"en", "zh"} {
		add("with the test, the seed and the key", Options{Lang: lang}, result("k"))
		add("without the seed", Options{Lang: lang, HideSeeds: true}, result("k"))
		add("nothing is undecided", Options{Lang: lang}, result())
	}
}
