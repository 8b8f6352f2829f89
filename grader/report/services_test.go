package report_test

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/i18n"
)

// failingService returns a result with one failing test of a service for each property.
func failingService(broken ...check.Property) *grader.Result {
	res := withTests(make([]int, len(broken))...)
	for i, p := range broken {
		f := res.Parts[0].Tests[i].Failure
		f.Kind, f.Property, f.Servers, f.Cause = check.KindOf(p), string(p), 3, nil
	}
	return res
}

func TestAStallComesBeforeExhaustedWork(t *testing.T) {
	for name, change := range map[string]func(work *grader.TestResult){
		"with a line":        func(work *grader.TestResult) { work.Failure.Code = "raft/persist.go:17" },
		"in an earlier part": func(work *grader.TestResult) { work.Part = "earlier" },
		"during a stall":     func(work *grader.TestResult) { work.Failure.StuckOperation = 1 },
	} {
		res := failingService(check.Work, check.ClientProgress)
		change(&res.Parts[0].Tests[0])
		if got := report.FixFirst(res).Name; got != "test1" {
			t.Errorf("%s: the report explains %s", name, got)
		}
	}
}

func TestWrongResultsOfAServiceShareARow(t *testing.T) {
	res := failingService(check.StaleRead, check.StaleRead, check.LostUpdate, check.ClientProgress, check.ClientProgress)
	g := golden.NewTranscript(t)
	g.Add("three wrong results and two stalls", shortReport(res))
	res.Timing = grader.Timing{}
	g.Add("a batch also names the tests", shortReport(res))
}

func TestAFailedChallengeCostsNoPoints(t *testing.T) {
	res := failingService(check.LogSize, check.LogSize)
	for i := range res.Parts[0].Tests {
		res.Parts[0].Tests[i].Max = 0
	}
	golden.NewTranscript(t).Add("no graded test has failed", string(render(report.Options{WholeParts: true}, res)))
}

func TestAShortServiceReportListsFailedExtraTests(t *testing.T) {
	res := failingService(check.StaleRead, check.LostUpdate)
	tests := res.Parts[0].Tests
	res.Parts[0].Tests, res.Further = tests[:1], tests[1:]
	if out := renderUnwrapped(report.Options{}, res); !strings.Contains(out, "part0/test1") {
		t.Errorf("the extra test is missing:\n%s", out)
	}
}

func TestARowCitesOnlyThePlaceOfAHistory(t *testing.T) {
	res := withTraits("wrong", "unknown timeout")
	line := grader.KeyLine{File: "kv/a.go", Line: 7, Function: "Get", Text: "if ok {"}
	res.Parts[0].Tests[1].Failure.KeyHistory = &grader.KeyHistory{Rows: []grader.KeyRow{{Lines: []grader.KeyLine{line}}}}
	res.Parts[0].Tests[1].Failure.Conclusion = i18n.Verbatim("Server 1 lacks the value.")
	checkReport(t, renderUnwrapped(report.Options{}, res), `test1 failed: symptom 1`, `!kv/a.go`)

	res.Parts[0].Tests[1].Failure.KeyHistory.Place = &grader.Place{File: "kv/a.go", Line: 7, Function: "Get"}
	checkReport(t, renderUnwrapped(report.Options{}, res), `test1 failed: symptom 1 \(kv/a.go:7, in Get\)`)
}
