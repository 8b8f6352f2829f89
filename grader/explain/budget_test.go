package explain

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/tracer"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
)

func TestEachSymptomComesBeforeAnyRepeat(t *testing.T) {
	test := func(name, property string, records uint64, steps ...grader.WrongStep) *examination {
		result := &grader.TestResult{
			Name: name, Runs: []grader.RunResult{{Seed: 1}, {Seed: 2, Records: records, WrongSteps: steps}},
			Failure: &grader.Failure{Violation: grader.Violation{Property: property, Seed: 2, Message: i18n.Verbatim(name)}},
		}
		return &examination{TestResult: result, run: new(result.FailingRun())}
	}

	sorted, symptoms := sortBySymptom([]*examination{
		test("a1", "Agreement", 900),
		test("a2", "Agreement", 1),
		test("a3", "Agreement", 1),
		test("b1", "Leader Elected", 500),
		test("b2", "Leader Elected", 1),
		test("c1", "Leader Elected", 100, grader.WrongStep{Rule: "second-vote"}),
	})

	var names []string
	for _, x := range sorted {
		names = append(names, x.Name)
	}
	if got, want := strings.Join(names, " "), "a1 c1 b1 a2 b2 a3"; got != want || symptoms != 3 {
		t.Errorf("got %s with %d symptoms, want %s with 3", got, symptoms, want)
	}
}

func TestExhaustedWorkDuringAStallLooksLikeTheStall(t *testing.T) {
	key := func(broken check.Property, stuck uint64) string {
		return symptomKey(&grader.TestResult{Failure: &grader.Failure{
			Violation: grader.Violation{Property: string(broken)},
			Facts:     grader.Facts{StuckOperation: stuck},
		}})
	}
	if got := key(check.Work, 1); got != key(check.ClientProgress, 2) || got == key(check.Work, 0) {
		t.Errorf("got the key %q", got)
	}
}

// To explain failures, the grader traces their runs, and all traces share the work budget causesCost. Even if the
// first failure uses up that budget, each distinct kind of failure ("symptom") must still be traced, up to maxSymptoms
// kinds. The total work must stay within twice the budget.
func TestCostLimitReachesEachSymptom(t *testing.T) {
	for _, first := range []int{1, causesCost} {
		for symptoms := 1; symptoms < 50; symptoms++ {
			p := planForRaft(50, symptoms)
			spent, examined := first, 1
			for from := 0; from < p.failures; from = p.roundEnd(from) {
				before := spent
				for i := max(from, 1); i < p.roundEnd(from); i++ { // each later trace uses all the work that it is allowed
					if limit := p.limit(i, check.Safety, 1, before); limit >= tracer.SampleCost {
						spent, examined = spent+limit, examined+1
					}
				}
			}
			if examined < min(symptoms, maxSymptoms) || spent > 2*causesCost {
				t.Errorf("%d symptoms, the first costs %d: examined %d runs for %d", symptoms, first, examined, spent)
			}
		}
	}
}

func TestCostLimitDependsOnTheFailure(t *testing.T) {
	for _, c := range []struct {
		kind                   check.Kind
		groups, position, want int
	}{
		{check.Safety, 1, 0, causesCost},
		{check.Safety, 3, 0, shardsCost},
		{check.Safety, 3, 1, causesCost},
		{check.Liveness, 3, 0, shardsCost},
		{check.Liveness, 3, 1, causesCost},
		{check.Budget, 3, 0, floodCost},
	} {
		if got := planForService(2).limit(c.position, c.kind, c.groups, 0); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
