package report

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
)

// A run can pass although its history of client operations was too long to check for linearizability. The report must
// say so in both languages, and only if it happened.
func TestUndecidedHistoriesAreReported(t *testing.T) {
	result := func(keys ...string) *grader.Result {
		return &grader.Result{Status: grader.Passed, Parts: []grader.PartResult{{Name: "service", Status: grader.Passed, Tests: []grader.TestResult{
			{Name: "many", Part: "service", Status: grader.Passed, Runs: []grader.RunResult{{Seed: 1, Status: grader.Passed}, {Seed: 2, Status: grader.Passed, Undecided: keys}}},
		}}}}
	}

	firstRun := map[string]string{"en": `service/many, seed 2: ["k"]`, "zh": `service/many，种子 2: ["k"]`}
	for lang, want := range map[string]string{"en": `The clients' results were not checked in 1 runs`, "zh": `有 1 次运行没有检查客户端得到的结果`} {
		var b strings.Builder
		New(&b, Options{Lang: lang, Width: 200}).Result(result("k"))
		if got := b.String(); !strings.Contains(got, want) || !strings.Contains(got, firstRun[lang]) {
			t.Errorf("%s: expected %q with test, seed and key, found\n%s", lang, want, got)
		}

		b.Reset()
		New(&b, Options{Lang: lang, Width: 200, HideSeeds: true}).Result(result("k"))
		if got := b.String(); !strings.Contains(got, `service/many: ["k"]`) {
			t.Errorf("%s: expected test and key without the seed, found\n%s", lang, got)
		}

		b.Reset()
		New(&b, Options{Lang: lang, Width: 200}).Result(result())
		if got := b.String(); strings.Contains(got, want) {
			t.Errorf("%s: nothing was undecided, yet the report says so:\n%s", lang, got)
		}
	}
}
