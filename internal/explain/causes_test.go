package explain

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/sim"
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
		{false, "short", "first stall short", "short"},
	} {
		failed := func(name string, kind check.Kind, at sim.Time) grader.TestResult {
			f := &grader.Failure{Kind: kind, Property: name, Time: at}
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
		if got := report.FixFirst(res).Name; err != nil || got != c.fixFirst || strings.Join(searched, " ") != c.searched {
			t.Errorf("%+v: searched %v and chose %s, error %v", c, searched, got, err)
		}
	}
}
