package grader

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader/i18n"
)

func TestEachSymptomComesBeforeAnyRepeat(t *testing.T) {
	test := func(name, message string, records uint64, steps ...WrongStep) *TestResult {
		return &TestResult{
			Name: name, Runs: []RunResult{{Seed: 1}, {Seed: 2, Records: records, WrongSteps: steps}},
			Failure: &Failure{Property: "Agreement", Seed: 2, Message: i18n.Verbatim(message)},
		}
	}
	sorted, symptoms := bySymptom([]*TestResult{
		test("a1", `server 1 lacks "x"`, 900),
		test("a2", `server 20 lacks "y", so it waits`, 1),
		test("a3", `server 2 lacks "z"`, 1),
		test("b1", "nobody leads", 500),
		test("b2", "nobody leads", 1),
		test("c1", "nobody leads", 100, WrongStep{Rule: "second-vote"}),
	})
	var names []string
	for _, x := range sorted {
		names = append(names, x.Name)
	}
	if got, want := strings.Join(names, " "), "a1 c1 b1 a2 b2 a3"; got != want || symptoms != 3 {
		t.Errorf("got %s with %d symptoms, want %s with 3", got, symptoms, want)
	}
}

func TestCostLimitReachesEachSymptom(t *testing.T) {
	for _, first := range []int{1, causesCost} {
		for symptoms := 1; symptoms < 50; symptoms++ {
			spent, examined := first, 1
			for i := 1; i < 50; i++ { // each further run takes all that it may
				if limit := costLimit(i, symptoms, spent); limit >= sampleCost {
					spent, examined = spent+limit, examined+1
				}
			}
			if examined < min(symptoms, maxSymptoms) || spent > 2*causesCost {
				t.Errorf("%d symptoms, the first costs %d: examined %d runs for %d", symptoms, first, examined, spent)
			}
		}
	}
}
