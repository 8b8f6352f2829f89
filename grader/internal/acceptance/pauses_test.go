package acceptance

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
)

// The lab's test agreement/held pauses goroutines for seconds. If a pause exposes a bug, the report must name the
// source line at which the goroutine was paused.
func TestReportNamesTheHeldLine(t *testing.T) {
	t.Parallel()
	bugs := plantedBugs(t)
	bug := bugs[slices.IndexFunc(bugs, func(f fixture) bool { return f.name == "bugs-in/plain/signal-between-rounds" })]
	p := setup{Dir: ".", Files: bug.files(t)}.mustBuild(t)
	failed, _ := findFailureAndAdvice(t, p, grader.Spec{Match: regexp.MustCompile("^agreement/held$"), Seeds: 20, FailFast: true})
	if failed == nil {
		t.Fatal("the test passes")
	}

	// The buggy applier goroutine misses a signal that arrives after its Unlock (apply.go, line 13) and before its
	// next Lock (line 10). The report may name either line.
	want := regexp.MustCompile(fmt.Sprintf(`paused a goroutine of server %d at raft/apply.go:1[03],`, failed.Failure.Server))
	if got := fmt.Sprint(failed.Failure.Evidence); !want.MatchString(got) {
		t.Errorf("expected %s, found %s", want, got)
	}
	if got := fmt.Sprint(failed.Failure.EvidenceWithLines); !want.MatchString(got) {
		t.Errorf("expected %s among the evidence with lines, found %s", want, got)
	}
}

// A short report has room for one pause. It must be that of the goroutine which sends the forbidden request.
func TestReportBeginsWithThePauseOfTheSender(t *testing.T) {
	t.Parallel()
	p := setup{Dir: ".", Files: programNamed(t, "bugs/heartbeat-after-stepping-down")}.mustBuild(t)
	failed, _ := findFailureAndAdvice(t, p, grader.Spec{Match: regexp.MustCompile("^agreement/held$"), Seeds: 30, FailFast: true})
	if failed == nil {
		t.Fatal("the test passes")
	}
	findCauses(t, p, *failed)

	// The goroutine starts in the cause's first path, and is paused before it takes the lock in line 94.
	f := failed.Failure
	want := fmt.Sprintf("server %d at raft/replication.go:94, from %.3f s", f.Cause.Server, float64(f.Cause.Paths[0].Time)/1e9)
	if !strings.Contains(f.Evidence[0].En, want) {
		t.Errorf("expected the pause of %s first, found %v", want, f.Evidence)
	}
}

// The hints of the property No Deadlock are about locks, which are not the mistake here.
func TestAnEndlessLoopGetsOnlyItsOwnHint(t *testing.T) {
	t.Parallel()
	p := setup{Dir: ".", Files: programNamed(t, "bugs/term-loop-never-ends")}.mustBuild(t)
	failed, _ := findFailureAndAdvice(t, p, grader.Spec{Match: regexp.MustCompile("^election/initial$"), Seeds: 1})
	if failed == nil {
		t.Fatal("the test passes")
	}
	findCauses(t, p, *failed)

	if f := failed.Failure; f.Cause == nil || f.Cause.Rule != "endless-loop" || len(f.Hints) != 1 {
		t.Errorf("expected the rule endless-loop with one hint, found %+v with the hints %v", f.Cause, f.Hints)
	}
}

// MIT's tests run all clerks in one process, so a package-level counter gives each clerk a unique ID. That must also
// work for clerks that are created in the middle of a run.
func TestNewClerksCanCountTheirIDs(t *testing.T) {
	t.Parallel()
	counting := checkout("kvraft2024").with(
		`(return &Clerk\{servers: servers, me: )(.*)\}\n\}`, "clerks++\n\t${1}clerks + 0*${2}}\n}\n\nvar clerks int64")
	p := setup{Dir: ".", Files: counting(t), Lab: labNamed(t, "kvraft").Files()}.mustBuild(t)
	if failed, _ := findFailureAndAdvice(t, p, grader.Spec{Match: regexp.MustCompile("^snapshots/walk$"), Seeds: 1}); failed != nil {
		t.Error(failed.Failure.Message)
	}
}
