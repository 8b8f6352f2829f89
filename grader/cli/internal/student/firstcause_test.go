package student

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/tier"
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
	source := submission.Source{Dir: "../../../testdata/example-bug"}
	p, err := explain.Build(t.Context(), lab, source, build.Options{ModuleDir: session.ModuleDir()})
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
	run := report.New(&stdout, report.Options{}).Start(&status, true)
	first := <-shown
	run.FirstCause(first)
	run.Stop()
	cause := first.Failure.Cause
	if cause == nil || cause.Sentence.ID != "loses-unsaved" || cause.Rule != "vote-lost" {
		t.Fatalf("want a vote that isn't saved, got %+v", cause)
	}
	for _, want := range []string{"persistence/two_candidates fails", cause.What.En, "rf.votedFor = args.CandidateID"} {
		if !strings.Contains(strings.Join(strings.Fields(status.String()), " "), want) {
			t.Errorf("expected %q in:\n%s", want, status.String())
		}
	}
	if d := cmp.Diff(before, string(res.JSON())); d != "" || stdout.Len() > 0 {
		t.Errorf("the first cause has changed the result or the report:\n%s%s", d, stdout.String())
	}
}

func TestAStalledServiceShowsItsSymptomAndThenItsLine(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	const testdata = "../../../testdata/"
	source := submission.Source{Dir: t.TempDir(), OnReference: true}
	must(os.CopyFS(source.Dir, os.DirFS(testdata+"correct")))
	must(os.CopyFS(source.Dir, os.DirFS(testdata+"correct-kv")))
	bug, err := txtar.ParseFile(testdata + "bugs-kv/clerk-asks-one-server.txtar")
	must(err)
	file := filepath.Join(source.Dir, "kv", "client.go")
	code, err := os.ReadFile(file)
	must(err)
	edited := strings.Replace(string(code), string(bug.Files[1].Data), string(bug.Files[2].Data), 1)
	must(os.WriteFile(file, []byte(edited), 0o666))

	lab := sharedLab("kv")
	p, err := explain.Build(t.Context(), lab, source, build.Options{ModuleDir: session.ModuleDir()})
	must(err)
	defer p.Close()
	match, err := compileRunPattern(lab, "service/basic")
	must(err)
	res, err := grader.Grade(t.Context(), p, grader.Spec{Match: match}, grader.Options{})
	must(err)

	var status strings.Builder
	var shown []string
	g := &grading{lab: lab, source: source, showCause: func(t *grader.TestResult) {
		status.Reset()
		report.New(&status, report.Options{}).FirstCause(t)
		shown = append(shown, status.String())
	}}
	g.explainEarly(t.Context(), p, earlyFailure{test: copyFailure(report.FixFirst(res)), awaited: true})

	if len(shown) != 2 || !strings.Contains(shown[0], "has not returned") || !strings.Contains(shown[1], "kv/client.go:") {
		t.Errorf("want the symptom, and then the line, got %q", shown)
	}
}

func TestAStallWithoutACauseShowsItsHistory(t *testing.T) {
	useEmptyCache(t)
	const stalled = `{"kind": "liveness", "property": "Client Progress", "seed": 1, "servers": 3,
		"keyHistory": {"rows": [{"lines": [{"file": "server.go", "line": 7, "text": "if refuses {"}]}]}}`
	test := &grader.TestResult{Part: "election", Name: "initial", Status: grader.Failed}
	if err := json.Unmarshal([]byte(stalled), &test.Failure); err != nil {
		t.Fatal(err)
	}

	// The reference Raft can't be traced, so the failure keeps its history and gets no cause.
	lab := sharedLab("raft")
	var shown []string
	g := &grading{lab: lab, showCause: func(t *grader.TestResult) {
		var text strings.Builder
		report.New(&text, report.Options{}).FirstCause(t)
		shown = append(shown, text.String())
	}}
	g.explainEarly(t.Context(), explain.Watch(grader.Reference(lab)), earlyFailure{test: test, awaited: true})
	if len(shown) != 2 || !strings.Contains(shown[1], "if refuses {") {
		t.Errorf("want the history after the trace, got %q", shown)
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
			Part: test.Part.Name, Name: test.Name, Status: grader.Failed, Failure: &grader.Failure{
				Violation: grader.Violation{Seed: 1},
			},
		})
	}

	var shown []string
	g := &grading{lab: lab, showCause: func(t *grader.TestResult) { shown = append(shown, t.Name) }}
	g.rememberFailures(explain.Alone(failures[1]))
	g.rememberFailures(explain.Alone(failures[2]))
	synctest.Test(t, func(t *testing.T) {
		// The reference Raft has no source lines to find.
		o, stop := g.withFirstCause(t.Context(), explain.Watch(grader.Reference(lab)), grader.Options{Progress: func(grader.Progress) {}})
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

// Tracing a busy stall early would take longer than the rest of a grading that stops early.
func TestABusyStallShowsOnlyItsSymptomEarly(t *testing.T) {
	useEmptyCache(t)
	lab := sharedLab("raft")
	for stopEarly, want := range map[bool]int{true: 1, false: 2} {
		test := &grader.TestResult{
			Part: "election", Name: "initial", Status: grader.Failed, Runs: []grader.RunResult{{Seed: 1, Fuel: 100_000_000}},
			Failure: &grader.Failure{
				Violation: grader.Violation{Property: string(check.ClientProgress), Seed: 1},
				Facts:     grader.Facts{KeyHistory: new(grader.KeyHistory)},
			},
		}
		shown := 0
		g := &grading{lab: lab, spec: grader.Spec{StopEarly: stopEarly}, showCause: func(*grader.TestResult) { shown++ }}
		g.explainEarly(t.Context(), explain.Watch(grader.Reference(lab)), earlyFailure{test: test, awaited: true})
		if shown != want {
			t.Errorf("with StopEarly = %t, the failure is shown %d times, want %d", stopEarly, shown, want)
		}
	}
}
