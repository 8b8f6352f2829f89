package explain

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

func TestAFruitlessSearchMovesOnToOtherTests(t *testing.T) {
	for _, c := range []struct {
		isService                    bool
		provable, searched, fixFirst string // names of tests
	}{
		{true, "first", "first", "first"},
		{true, "short", "first short", "short"},
		{true, "", "first short", "first"},
		{false, "first", "first", "first"},
		{false, "short", "first short", "short"},
		{false, "", "first short", "first"},
	} {
		failed := func(name string, kind check.Kind, at sim.Time) grader.TestResult {
			f := &grader.Failure{Violation: grader.Violation{Kind: kind, Property: name, Time: at}}
			return grader.TestResult{Name: name, Status: grader.Failed, Failure: f}
		}
		res := &grader.Result{Parts: []grader.PartResult{{Tests: []grader.TestResult{
			failed("first", check.Safety, 5), failed("stall", check.Liveness, 1),
			failed("long", check.Safety, 9), failed("short", check.Safety, 2),
		}}}}

		// The first test of each search uses up the budget.
		var searched []string
		err := findCauses(res, c.isService, func(tests *grader.Result) error {
			first := tests.Parts[0].Tests[0]
			searched = append(searched, first.Name)
			if first.Name == c.provable {
				first.Failure.Cause = &grader.Cause{Kind: "wrong", What: i18n.Verbatim("It errs.")}
			}
			return nil
		})
		if err != nil {
			t.Errorf("%+v: %v", c, err)
		}
		if got := report.FixFirst(res).Name; got != c.fixFirst {
			t.Errorf("%+v: chose %s, want %s", c, got, c.fixFirst)
		}
		if got := strings.Join(searched, " "); got != c.searched {
			t.Errorf("%+v: searched %q, want %q", c, got, c.searched)
		}
	}
}

// A panic has a line even before the search. That must not lead to a second search for an earlier failure.
func TestALaterPanicDoesNotTakeTheFirstSearch(t *testing.T) {
	stall := &grader.Failure{Violation: grader.Violation{Kind: check.Liveness}}
	panics := &grader.Failure{
		Violation: grader.Violation{Kind: check.Fault, Property: string(check.NoPanic)},
		Facts:     grader.Facts{Code: "a.go:1"},
	}
	res := &grader.Result{Parts: []grader.PartResult{
		{Name: "early", Tests: []grader.TestResult{{Part: "early", Status: grader.Failed, Failure: stall}}},
		{Name: "late", Tests: []grader.TestResult{{Part: "late", Status: grader.Failed, Failure: panics}}},
	}}

	var searched []string
	err := findCauses(res, false, func(tests *grader.Result) error {
		searched = append(searched, tests.Parts[0].Tests[0].Part)
		stall.Cause = &grader.Cause{Kind: "wrong", What: i18n.Verbatim("It errs.")}
		stall.Code = "a.go:2"
		return nil
	})
	if err != nil || strings.Join(searched, " ") != "early" {
		t.Errorf("searched %v, error %v", searched, err)
	}
}

func TestADeadlockInALaterRowGetsItsOwnSearch(t *testing.T) {
	failed := func(name string, kind check.Kind, broken check.Property) grader.TestResult {
		f := &grader.Failure{Violation: grader.Violation{Kind: kind, Property: string(broken)}}
		return grader.TestResult{Name: name, Status: grader.Failed, Failure: f}
	}
	res := &grader.Result{Parts: []grader.PartResult{{Tests: []grader.TestResult{
		failed("first", check.Safety, check.StaleRead),
		failed("stuck", check.Fault, check.NoDeadlock), failed("stuck_too", check.Fault, check.NoDeadlock),
	}}}}

	// The first test of each search uses up the budget.
	var searched []string
	err := findCauses(res, true, func(tests *grader.Result) error {
		first := tests.Parts[0].Tests[0]
		searched = append(searched, first.Name)
		first.Failure.Cause = &grader.Cause{Kind: "wrong", What: i18n.Verbatim("It errs.")}
		return nil
	})
	if err != nil || strings.Join(searched, " ") != "first stuck" {
		t.Errorf("searched %v, error %v", searched, err)
	}
}
