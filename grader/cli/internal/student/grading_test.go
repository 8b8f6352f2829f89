package student

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
)

func gradingFor(t *testing.T, course *batch.Course) *grading {
	t.Helper()
	lab, err := grader.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}
	return &grading{lab: lab, course: course}
}

// The search for causes adds source lines to a failure after the progress display has received it.
func TestAnInterruptionRespectsHideLines(t *testing.T) {
	for _, hide := range []bool{false, true} {
		g := gradingFor(t, &batch.Course{Feedback: batch.FeedbackRules{HideLines: hide}})
		var status strings.Builder
		run := report.New(&status, report.Options{Replay: g.replayCommand}).Start(&status, false)

		f := &grader.Failure{Violation: grader.Violation{Seed: 7, Message: i18n.Verbatim("no leader")}}
		failed := &grader.TestResult{Part: "election", Name: "initial", Status: grader.Failed, Failure: f}
		g.options(run).Progress(grader.Progress{Stage: grader.StageTest, Tests: 1, Failed: failed})
		if err := json.Unmarshal([]byte(`{"lines": [{"file": "raft/a.go", "line": 7}]}`), &f.Cause); err != nil {
			t.Fatal(err)
		}
		run.Interrupted()

		if out := status.String(); !strings.Contains(out, "grade election/initial --seed 7") {
			t.Errorf("no command repeats the failure:\n%s", out)
		}
		if out := status.String(); !strings.Contains(out, "no leader") || strings.Contains(out, "raft/a.go:7") == hide {
			t.Errorf("with hide_lines = %t:\n%s", hide, out)
		}
	}
}

func TestTheProgressCountsNoDroppedTest(t *testing.T) {
	g := gradingFor(t, &batch.Course{Tests: batch.TestRules{Drop: []string{"election/initial"}}})
	for name, want := range map[string]bool{"initial": false, "reelection": true} {
		if got := g.options(nil).CountsTest(&grader.TestResult{Part: "election", Name: name, Status: grader.Passed}); got != want {
			t.Errorf("%s counts: %t, want %t", name, got, want)
		}
	}
}

func TestSeedsStopAtAFailureUnlessAllRunsAreWanted(t *testing.T) {
	for _, c := range []struct {
		seeds            int
		all, json, stops bool
	}{{seeds: 9, stops: true}, {seeds: 9, all: true}, {seeds: 9, json: true}, {}} {
		g := &grading{runFlags: runFlags{seeds: c.seeds}}
		commands := &Commands{Session: &session.Session{JSON: c.json}}
		commands.skipNeedlessRuns(g, &gradeFlags{all: c.all})
		if g.spec.FailFast != c.stops {
			t.Errorf("%+v: FailFast is %t", c, g.spec.FailFast)
		}
	}
}

func TestAPassIsAnnouncedOnlyIfItIsFinal(t *testing.T) {
	passed := explain.Alone(&grader.TestResult{Part: "election", Name: "initial", Status: grader.Passed})
	passed.Status = grader.Passed
	for _, c := range []struct {
		name   string
		course *batch.Course
		shown  *grader.Result
		want   bool
	}{
		{"no course file", nil, passed, true},
		{"a race can cost points", &batch.Course{Tests: batch.TestRules{EnforceAdvice: []string{"election"}}}, passed, false},
		{"all tests are hidden", &batch.Course{}, &grader.Result{Status: grader.Passed}, false},
	} {
		if got := gradingFor(t, c.course).announces(passed, c.shown); got != c.want {
			t.Errorf("%s: announced is %t, want %t", c.name, got, c.want)
		}
	}
}
