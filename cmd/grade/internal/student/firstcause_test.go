package student

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/cmd/grade/internal/cli"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/explain"
	"github.com/raftlab/raftlab/internal/tier"
)

// The cause of a failure must be shown without waiting for the other tests. This test sends one progress update with a
// failure, and never reports any more progress.
func TestFirstCauseComesWhileTestsRun(t *testing.T) {
	tier.Long(t)
	t.Parallel()

	lab, err := grader.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	source := submission.Source{Dir: "../../../../grader/testdata/example-bug"}
	p, err := grader.Build(t.Context(), lab, source, build.Options{ModuleDir: cli.ModuleDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()

	match, err := compileRunPattern(lab, "persistence/two_candidates")
	if err != nil {
		t.Fatal(err)
	}
	res, err := grader.Grade(t.Context(), p, grader.Spec{Match: match}, grader.Options{})
	if err != nil {
		t.Fatal(err)
	}

	before := string(res.JSON())
	shown := make(chan *grader.TestResult, 1)
	g := &grading{lab: lab, showCause: func(t *grader.TestResult) { shown <- t }}
	o, stop := g.withFirstCause(t.Context(), p, grader.Options{Progress: func(grader.Progress) {}})
	defer stop()
	o.Progress(grader.Progress{Done: 1, Total: 100, Failed: report.FixFirst(res)})

	var status, stdout strings.Builder
	report.New(&stdout, report.Options{}).Start(&status, false).FirstCause(<-shown)
	for _, want := range []string{"persistence/two_candidates fails", "doesn't save its vote", "rf.votedFor = args.CandidateID"} {
		if !strings.Contains(status.String(), want) {
			t.Errorf("expected %q in:\n%s", want, status.String())
		}
	}
	if d := cmp.Diff(before, string(res.JSON())); d != "" || stdout.Len() > 0 {
		t.Errorf("the first cause has changed the result or the report:\n%s%s", d, stdout.String())
	}
}

func TestPersistingFailureShowsEarlyWithoutLines(t *testing.T) {
	useEmptyCache(t)
	lab, err := grader.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	var failures []*grader.TestResult
	for _, test := range lab.Parts[0].Tests[:3] {
		failures = append(failures, &grader.TestResult{
			Part: test.Part.Name, Name: test.Name, Status: grader.Failed, Failure: &grader.Failure{Seed: 1},
		})
	}

	var shown []string
	g := &grading{lab: lab, showCause: func(t *grader.TestResult) { shown = append(shown, t.Name) }}
	g.rememberFailures(explain.Alone(failures[1]))
	g.rememberFailures(explain.Alone(failures[2]))
	synctest.Test(t, func(t *testing.T) {
		// The reference Raft has no source lines to find.
		o, stop := g.withFirstCause(t.Context(), grader.Reference(lab), grader.Options{Progress: func(grader.Progress) {}})
		defer stop()
		for _, failed := range failures {
			o.Progress(grader.Progress{Total: 100, Failed: failed})
		}
		synctest.Wait()
	})
	if d := cmp.Diff([]string{failures[1].Name}, shown); d != "" {
		t.Errorf("want only the first test that fails again:\n%s", d)
	}
}
