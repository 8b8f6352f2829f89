package acceptance

// This file checks the table of verdicts, testdata/verdicts.txt. The table has a row with the expected result of each
// correct, unfinished and buggy program (fixture) in programs_test.go. "make verdicts" rewrites it.

import (
	"errors"
	"flag"
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/lab/hunt"
	"github.com/raftlab/raftlab/labs"
)

var (
	searchFlag = flag.Bool("search", false, "grade each planted bug anew, instead of repeating the run in its row")
	shrinkFlag = flag.Bool("shrink", false, "shrink the failing run of each planted bug")
	firstFlag  = flag.Uint64("first", 1, "start with this `seed`, and compare only the kind of each verdict")
)

// testdata/verdicts.txt was generated with a Go version that starts with tableGo.
const tableGo = golden.Go

const verdictsFile = "../../testdata/verdicts.txt"

// TestVerdicts grades each program, and compares the result with the program's row in testdata/verdicts.txt.
func TestVerdicts(t *testing.T) {
	tier.LongTable(t)
	table := verdicts.Open(t, verdictsFile, *update)
	// Rows can be compared in every detail only if the runs are the same as when the table was generated.
	exact := strings.HasPrefix(runtime.Version(), tableGo) && *firstFlag == 1 && *seedsFlag == 0
	if *update && !exact {
		t.Fatalf("the table is for %sx and the default seeds", tableGo)
	}

	shrinks := newShrinkStats(t)
	lines := newLineStats(t)
	programs := selectPrograms(t, fixtures(t), true)
	onlySample := !tier.All() && !*update && *bugsFlag == "" && *testsFlag == ""
	screens := newScreenStats(t, onlySample)
	subset := newSelection(t, *testsFlag, onlySample)
	if subset != nil {
		programs = subset.programs(programs, table)
		if len(programs) == 0 {
			t.Fatal("-tests leaves none of the programs that -bugs selects")
		}
	}

	// Computing the pins takes a minute, which an update of a few chosen rows shouldn't cost.
	var pinned *pinUpdate
	switch {
	case *affectedFlag && (!*update || *testsFlag != ""):
		t.Fatal("-affected needs -update, and selects the tests itself")
	case *affectedFlag:
		pinned = newPinUpdate(t, table)
		subset, programs = pinned.subset, filter(programs, pinned.isPending)
	case *update && *bugsFlag == "" && *testsFlag == "":
		pinned = newPinUpdate(t, table)
	}

	for _, f := range programs {
		t.Run(f.name, func(t *testing.T) {
			tier.Long(t)
			t.Parallel()
			defer func() {
				// Print the failure immediately. "go test" reports failures only after all subtests end, and "make
				// soak" may stop the process before that.
				if t.Failed() {
					fmt.Println("--- FAIL:", t.Name())
				}
			}()

			p := setup{Dir: ".", Files: f.files(t), Lab: labNamed(t, f.lab).Files(), OnReference: f.onReference}.mustBuild(t)
			if f.bug == nil && subset.narrows(f) {
				subset.check(t, f, p, table.Row(f.name), exact)
				pinned.finish(t, f)
				return
			}

			got := verdicts.Row{}
			ideal := verdicts.Fails
			if f.bug == nil {
				got = f.gradeCorrect(t, p)
				ideal = verdicts.Passes
			} else {
				// To save time, first try only the test and seed that verdicts.txt lists for this bug.
				var found *grader.TestResult
				if exact && !*searchFlag {
					found = repeatRowRun(t, p, table.Row(f.name))
				}
				if found == nil && f.pair != nil {
					found = f.pair.search(t, p, table)
				} else if found == nil {
					found = f.search(t, p)
				}
				f.checkUnwritten(t, found)
				got = f.judgeBug(t, p, found)
				got.Line, got.Rule = f.judgeCause(t, p, found, lines)
				got.Mark, got.Also = judgePlaces(t, p, found)
				f.checkPair(t, p, found)
				screens.add(t, f, found)
				f.checkWrongStep(t, found)
				shrinks.add(t, p, found)
			}

			var err error
			switch {
			case *update:
				err = table.Update(got, ideal)
			case exact:
				err = table.Check(got, ideal)
			case got.Result != table.Row(f.name).Result:
				_, err = table.Accept(got, ideal)
			}
			if err != nil {
				t.Error(err)
			}
			pinned.finish(t, f)
		})
	}
}

func TestEveryProgramHasOneRow(t *testing.T) {
	var want []string
	for _, f := range fixtures(t) {
		want = append(want, f.name)
	}
	slices.Sort(want)
	rows := slices.DeleteFunc(verdicts.Open(t, verdictsFile, false).Programs(), func(name string) bool {
		return strings.HasPrefix(name, "hostile/")
	})
	if d := cmp.Diff(want, rows); d != "" {
		t.Errorf("run make verdicts, or remove the row (- programs, + rows):\n%s", d)
	}

	for _, lab := range labs.Names {
		for _, kind := range []string{"correct/", "stages/"} {
			if !slices.ContainsFunc(fixtures(t), func(f fixture) bool { return f.lab == lab && strings.HasPrefix(f.name, kind) }) {
				t.Errorf("the lab %s has no program in %s", lab, kind)
			}
		}
	}
}

// mustGrade grades a program, and fails the Go test on an error. It also checks the lab itself: each part must declare
// the Raft features that its tests rely on, such as persistence.
func mustGrade(t *testing.T, p *grader.Program, s grader.Spec) *grader.Result {
	t.Helper()
	r, err := grader.Grade(t.Context(), p, s, grader.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, mistake := range r.Undeclared() {
		t.Error(mistake)
	}
	return r
}

// wholeSpec returns the Spec that runs all tests. For programs without bugs, verdicts.txt lists the results of this
// Spec.
func wholeSpec() grader.Spec {
	return grader.Spec{Seed: *firstFlag, Seeds: *seedsFlag, FailFast: true}
}

func runsOf(t *testing.T, p *grader.Program, s grader.Spec) (list []verdicts.Run) {
	runs, err := p.Runs(s)
	if err != nil {
		t.Fatal(err)
	}
	for _, run := range runs {
		list = append(list, verdicts.Run{Part: run.Part, Test: run.Test, Seed: run.Seed})
	}
	return list
}

// gradeCorrect runs all tests on a program without bugs, and returns its row for verdicts.txt.
func (f fixture) gradeCorrect(t *testing.T, p *grader.Program) verdicts.Row {
	return f.gradeRuns(t, p, wholeSpec()).Row(f.name, runsOf(t, p, wholeSpec()))
}

// hasWritten reports whether the program implements the given part of the lab and all earlier parts.
func (f fixture) hasWritten(lab *grader.Lab, part string) bool {
	for _, earlier := range lab.Parts {
		if slices.Contains(f.missingParts, earlier.Name) {
			return false
		}
		if earlier.Name == part {
			break
		}
	}
	return true
}

// gradeRuns grades a program without bugs, and checks that the diagnosis reports no mistake in the parts that the
// program implements.
func (f fixture) gradeRuns(t *testing.T, p *grader.Program, s grader.Spec) verdicts.Grading {
	got := verdicts.Grading{Points: make(map[string]float64)}
	var passed []grader.TestResult
	for _, part := range mustGrade(t, p, s).Parts {
		if part.Status == grader.Absent {
			continue
		}
		got.Points[part.Name] = part.Points

		// In a part of the lab that isn't implemented, the passing tests should earn at most a tenth of the points. If
		// they earn more in a full grading, each must be a known exception (f.passesAnyway).
		earned := 0.0
		for _, test := range part.Tests {
			earned += test.Points - test.FloorPoints
		}
		if s.Match == nil && slices.Contains(f.missingParts, part.Name) && earned > part.Max/10 {
			for _, test := range part.Tests {
				if test.Failure == nil && !slices.Contains(f.passesAnyway, test.ID()) {
					t.Errorf("%s/%s passes without the work: %.4g of %.4g points", test.Part, test.Name, part.Points, part.Max)
				}
			}
		}

		if !f.hasWritten(p.Lab(), part.Name) {
			continue
		}
		for _, test := range part.Tests {
			f.checkUnwritten(t, &test)
			if failure := test.Failure; failure != nil {
				t.Logf("%s/%s: %s (%s)", test.Part, test.Name, failure.Message, failure.Test)
				got.Failures = append(got.Failures, verdicts.Caught(test.Part, test.Name, failure.Seed, failure.Property))
			} else if enforced := p.Lab().EnforceAdvice(&test).Failure; enforced != nil {
				t.Logf("%s/%s: advice: %s", test.Part, test.Name, enforced.Message)
				got.Advice = append(got.Advice, test.ID())
			}
			if test.Failure == nil {
				passed = append(passed, test)
			}

			for _, run := range test.Runs {
				for _, step := range run.WrongSteps {
					t.Errorf("%s/%s seed %d at %d: %s", test.Part, test.Name, run.Seed, step.Time, step.What)
				}
			}
			if slices.ContainsFunc(test.Runs, func(r grader.RunResult) bool { return len(r.Undecided) > 0 }) {
				t.Errorf("%s/%s: a history is too long to be checked", test.Part, test.Name)
			}
		}
	}

	f.checkNoCause(t, p, passed)
	return got
}

// A bug's row in verdicts.txt names a test and a seed that detect the bug. repeatRowRun executes that run, and returns
// the test's result. It returns nil if the run no longer detects the bug, or is no longer among the lab's default
// runs.
func repeatRowRun(t *testing.T, p *grader.Program, row verdicts.Row) *grader.TestResult {
	part, test, seed, ok := row.Run()
	runs, err := p.Runs(grader.Spec{})
	if err != nil {
		t.Fatal(err)
	}
	if !ok || !slices.Contains(runs, grader.Run{Part: part, Test: test, Seed: seed}) {
		return nil
	}

	failed, advised := findFailureAndAdvice(t, p, grader.Spec{
		Match: regexp.MustCompile("^" + part + "/" + test + "$"), Seed: seed, Seeds: 1,
	})
	if failed == nil && row.Result == verdicts.Advice {
		return advised
	}
	return failed
}

// search grades a planted bug, and returns the first failing test. If no test fails, it returns the first test with
// advice (a remark that costs no points), or nil. If Bug.Part is set, only that part of the lab is graded, because
// students run one part at a time.
func (f fixture) search(t *testing.T, p *grader.Program) (advice *grader.TestResult) {
	for _, part := range p.Lab().Parts {
		if f.bug.Part != "" && f.bug.Part != part.Name {
			continue
		}
		failed, advised := findFailureAndAdvice(t, p, grader.Spec{
			Parts: []string{part.Name}, Seed: *firstFlag, Seeds: *seedsFlag, FailFast: true,
		})
		if failed != nil {
			return failed
		}
		if advice == nil {
			advice = advised
		}
	}
	return advice
}

// findFailureAndAdvice grades a program, and returns the first failing test and the first passing test with advice (a
// remark that costs no points). Either may be nil. It also checks the explanation of every failure against the run's
// trace.
func findFailureAndAdvice(t *testing.T, p *grader.Program, s grader.Spec) (failed, advised *grader.TestResult) {
	// Go backward, so that the earliest tests are assigned last.
	for _, part := range slices.Backward(mustGrade(t, p, s).Parts) {
		for _, test := range slices.Backward(part.Tests) {
			if test.Failure != nil {
				failed = &test
				for _, wrong := range checkStatements(t, p, &test) {
					t.Errorf("%s/%s seed %d: %s", test.Part, test.Name, test.Failure.Seed, wrong)
				}
			} else if report.Advice(&test, "en") != nil {
				advised = &test
			}
		}
	}
	return failed, advised
}

// removedFeatures lists the planted bugs that delete a whole feature, and so look exactly like an unfinished program.
// Their reports may call the feature unwritten. Each value is the ID of the allowed sentence.
var removedFeatures = map[string]string{
	"bugs/heartbeats-never-sent":          "no-heartbeats",
	"bugs/log-not-cut":                    "no-log-compaction",
	"bugs-kv/release-does-nothing":        "no-release",
	"bugs-kvlock/release-does-nothing":    "no-release",
	"bugs-kv/snapshot-never":              "no-service-snapshots",
	"bugs-shardkv/log-never-cut":          "no-service-snapshots",
	"bugs-shardkv/change-left-unfinished": "no-controller-recovery",
	"bugs-shardkv/snapshots-not-restored": "no-restore",
	"bugs-beginner/no-heartbeats":         "no-heartbeats",
}

// checkUnwritten checks that the report on finished code doesn't claim that a feature is unwritten. It does nothing if
// the result is nil.
func (f fixture) checkUnwritten(t *testing.T, result *grader.TestResult) {
	if result == nil || result.Failure == nil || !result.Failure.Unfinished {
		return
	}
	said := result.Failure.Cause.What.En
	allowed, removed := removedFeatures[strings.TrimSuffix(f.name, "-on-reference")]
	if !removed || result.Failure.Cause.Sentence.ID != allowed {
		t.Errorf("%s/%s: a finished program is told: %s", result.Part, result.Name, said)
	}
}

// judgeBug returns a planted bug's row for verdicts.txt, without the cause and the mark. The parameter `found` is
// the test that detected the bug, or nil. If the bug lists expected properties, the violated property must be one of
// them.
func (f fixture) judgeBug(t *testing.T, p *grader.Program, found *grader.TestResult) verdicts.Row {
	row := verdicts.Row{Program: f.name, Result: verdicts.Missed}
	if found == nil {
		return row
	}

	row.Result = verdicts.Fails
	if p.Lab().EnforceAdvice(found).Failure == nil {
		// EnforceAdvice turns even harmless violations into failures, so no property was violated. The report only
		// mentions an action that Raft forbids (a "wrong step").
		run := found.Runs[slices.IndexFunc(found.Runs, func(r grader.RunResult) bool { return r.WrongSteps != nil })]
		row.Result = verdicts.Advice
		row.Detail = verdicts.Caught(found.Part, found.Name, run.Seed, "wrong step")
		return row
	}
	if found.Failure == nil {
		row.Result = verdicts.Advice
		found = p.Lab().EnforceAdvice(found)
	}

	failure := found.Failure
	row.Detail = verdicts.Caught(found.Part, found.Name, failure.Seed, failure.Property)
	if f.bug.Properties != nil && !slices.Contains(f.bug.Properties, check.Property(failure.Property)) {
		t.Errorf("%s: %s. Expected one of %q", row.Detail, failure.Message, f.bug.Properties)
	}
	return row
}

// judgeCause returns the source line and the diagnosis rule that the grader reports for a planted bug. It also checks
// two causes against the run's trace: the preliminary cause that the grading itself reported, and the cause that
// explain.FindCauses finds afterward.
func (f fixture) judgeCause(t *testing.T, p *grader.Program, found *grader.TestResult, lines *lineStats) (line, rule string) {
	if found == nil {
		return "", ""
	}
	if found.Failure == nil {
		return f.judgeAdvice(t, p, found)
	}

	evident := found.Failure.Cause
	line = lines.findLine(t, f, p, found)
	if line == "" { // findLine didn't search for the cause
		findCauses(t, p, *found)
	}

	cause := found.Failure.Cause
	if cause == nil {
		return line, ""
	}
	checkCauses(t, p, found, append(found.Failure.Causes(), evident)...)
	return line, cause.Rule
}

// checkWrongStep checks that the code of a history's wrong step, if it has any, is near the planted bug.
func (f fixture) checkWrongStep(t *testing.T, found *grader.TestResult) {
	if found == nil || found.Failure == nil || found.Failure.KeyHistory == nil {
		return
	}

	for i, row := range found.Failure.KeyHistory.Rows {
		if row.Mark.IsZero() || row.Lines == nil {
			continue
		}
		if f.base == nil {
			t.Fatalf("the fixture needs a base, so that this wrong step can be checked: %s", row.Mark)
		}
		lines := view.RowCode(found.Failure.KeyHistory, i).Lines
		if !slices.ContainsFunc(lines, func(l view.Line) bool { return f.isNearBug(t, l.File, l.Line) }) {
			t.Errorf("the history calls correct code a wrong step. Fix package keyhistory: %s\n%+v", row.Mark, lines)
		}
	}
}

// shrinkStats contains statistics for the flag -shrink, which reduces each failing run to a small scenario. It counts
// the failures, and how many of the resulting scenarios are short.
type shrinkStats struct{ failures, short atomic.Int64 }

// newShrinkStats returns empty statistics. When the test ends, at least 90% of the counted failures must have shrunk
// to a short scenario.
func newShrinkStats(t *testing.T) *shrinkStats {
	s := new(shrinkStats)
	t.Cleanup(func() {
		short := s.short.Load()
		all := s.failures.Load()
		if 10*short < 9*all {
			t.Errorf("%d of %d scenarios have at most %d actions, expected nine of ten", short, all, hunt.ShortScenario)
		}
	})
	return s
}

// add reduces the failing run of `found` to a small scenario, and counts whether that scenario is short. It does
// nothing without the flag -shrink.
func (s *shrinkStats) add(t *testing.T, p *grader.Program, found *grader.TestResult) {
	if !*shrinkFlag || found == nil || found.Failure == nil {
		return
	}
	r, err := p.Reproducer(found)
	if err != nil {
		t.Fatal(err)
	}
	s.failures.Add(1)

	scenario, err := grader.Shrink(t.Context(), p, r, grader.Options{})
	switch {
	case errors.Is(err, grader.ErrNoScript):
		// The failure comes from a measurement in the test's script, so replaying only the faults and requests can't
		// reproduce it. It counts as not short.
	case err != nil:
		t.Fatal(err)
	case scenario.Actions <= hunt.ShortScenario:
		s.short.Add(1)
	}
}
