package acceptance

// This file tests the limit on a program's computation. The sandbox measures work as fuel, which counts loop
// iterations. In one run, a group of three servers may use a tenth of Spec.Fuel.

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
)

// A run that exceeds its limit on computation (fuel) fails, and the failure names the line that was executing. A
// test's result must not depend on the other tests that run, or on the number of workers.
func TestWorkIsLimited(t *testing.T) {
	t.Parallel()
	p := setup{Dir: "../../testdata/correct"}.mustBuild(t)
	run := func(tests string, fuel int64, workers int) []grader.TestResult {
		spec := grader.Spec{Match: regexp.MustCompile("^agreement/(" + tests + ")$"), Seeds: 1, Fuel: fuel}
		r, err := grader.Grade(t.Context(), p, spec, grader.Options{Workers: workers})
		if err != nil {
			t.Fatal(err)
		}
		return r.Parts[0].Tests
	}
	used := func(r grader.TestResult) int64 { return int64(r.Runs[0].Fuel) }

	// Measure how much computation ("fuel") the two lab tests need, and allow each run the average, so that one of
	// them fails. A run may use a tenth of Spec.Fuel.
	baseline := run("basic|concurrent", 0, 2)
	fuel := 10 * (used(baseline[0]) + used(baseline[1])) / 2
	together := run("basic|concurrent", fuel, 1)
	if d := cmp.Diff(together, run("basic|concurrent", fuel, 4)); d != "" {
		t.Errorf("with 4 workers (- expected, + found):\n%s", d)
	}

	for i, test := range together {
		if d := cmp.Diff(run(test.Name, fuel, 1)[0], test); d != "" {
			t.Errorf("%s next to another test (- expected, + found):\n%s", test.Name, d)
		}
		f := test.Failure
		switch cheap := used(baseline[i]) < fuel/10; {
		case cheap && f != nil:
			t.Errorf("%s needs less than its limit, but it failed: %v", test.Name, f.Message)
		case !cheap && (f == nil || f.Property != string(check.Work) || f.Stack == "" || len(f.Hints) == 0):
			t.Errorf("expected %s to use up its limit, with a stack and hints, found %+v", test.Name, f)
		case !cheap && strings.Contains(f.Stack, "\traft/") != strings.HasPrefix(f.Code, "raft/"):
			// The budget for computation may run out in the lab framework. So f.Code must name a student's line only
			// if the stack contains one.
			t.Errorf("%s names the line %q for this stack:\n%s", test.Name, f.Code, f.Stack)
		}
	}
}

// Five servers may compute twice as much as three. If they exceed only the limit for three servers, the report remarks
// on it but deducts no points.
func TestLargeGroupsMayWorkMore(t *testing.T) {
	t.Parallel()
	p := setup{Dir: "../../testdata/correct"}.mustBuild(t)
	run := func(forThree int64) grader.TestResult {
		spec := grader.Spec{Match: regexp.MustCompile("^agreement/no_majority$"), Seeds: 1, Fuel: 10 * forThree}
		return mustGrade(t, p, spec).Parts[0].Tests[0]
	}
	used := int64(run(0).Runs[0].Fuel)

	if r := run(used * 11 / 10); r.Failure != nil || len(r.Advice()) > 0 {
		t.Errorf("within the usual limit: expected a plain pass, found %+v and %+v", r.Failure, r.Advice())
	}

	r := run(used * 6 / 10)
	if advice := r.Advice(); r.Failure != nil || len(advice) != 1 || advice[0].Advice != check.Work {
		t.Errorf("above the usual limit: expected advice about work, found %+v and %+v", r.Failure, advice)
	}

	figure := fmt.Sprintf("at most %g million", float64(2*(used/5*2))/1e6)
	if f := run(used / 5 * 2).Failure; f == nil || f.Property != string(check.Work) || !strings.Contains(f.Expected.En, figure) {
		t.Errorf("above twice the usual limit: expected a failure that says %q, found %+v", figure, f)
	}
}

// The lab's test service/linearizable starts seven servers. In this program, each of them polls every millisecond, and
// formats a string each time. The result must record the waste without deducting points.
func TestWastefulPollingIsAdvice(t *testing.T) {
	t.Parallel()
	r := grade(t, setup{
		Dir: writeCase(t, "kv-polls-with-labels"), Lab: labNamed(t, "kvraft").Files(),
		Match: regexp.MustCompile("^service/linearizable$"),
	})
	checkAllPass(t, r)
	if advice := r.Parts[0].Tests[0].Advice(); len(advice) != 1 || advice[0].Advice != check.Work || advice[0].Limit != 160 {
		t.Errorf("expected advice about more than 160 million loop iterations, found %+v", advice)
	}
}

// withLoop returns the correct server with an extra goroutine that executes the given statements in a loop.
func withLoop(t *testing.T, loop string) fstest.MapFS {
	files := solutions.Overlay(t, os.DirFS("../../testdata/correct"))
	code := string(files["raft/raft.go"].Data)
	files["raft/raft.go"].Data = []byte(strings.Replace(code, "\tgo rf.ticker()\n", "\tgo rf.loop()\n\tgo rf.ticker()\n", 1))
	files["raft/loop.go"] = &fstest.MapFile{Mode: 0o444, Data: []byte(`package raft

import "time"

var sum int

func (rf *Raft) loop() {
	for !rf.killed() {
		` + loop + `
	}
}
`)}
	return files
}

// If a run exceeds its limit on computation (fuel), the grader skips the test's remaining seeds.
func TestExpensiveServersEndSoon(t *testing.T) {
	t.Parallel()

	// This server saves 4 MiB for each change, in 32 calls of Save with 128 KiB each. With a single large buffer, it
	// would reach the memory limit before the limit on computation.
	saves := solutions.Overlay(t, os.DirFS("../../testdata/correct"))
	persist := saves["raft/persist.go"]
	persist.Data = []byte(strings.Replace(string(persist.Data), "\trf.persister.Save(w.Bytes(), rf.snapshot)",
		"\tcopy(padded, w.Bytes())\n\tfor range 32 { rf.persister.Save(padded, rf.snapshot) }", 1) +
		"\nvar padded = make([]byte, 128<<10)\n")

	for _, x := range []struct {
		name, code string
		files      fstest.MapFS
		passes     []string // the lab's tests in which the program computes little enough to pass
	}{
		{"loops", "raft/loop.go", withLoop(t, "for i := range 2_000_000 { sum += i }; time.Sleep(time.Millisecond)"), nil},
		{"saves", "raft/persist.go", saves, []string{
			"initial", "reelection", "many", "bad_network", "heartbeats", "two_of_three", "duels", "votes_of_old_terms",
		}},
	} {
		t.Run(x.name, func(t *testing.T) {
			tests := grade(t, setup{Dir: ".", Files: x.files, Parts: []string{"election"}}).Parts[0].Tests
			if len(tests) != 13 {
				t.Errorf("expected 13 tests, found %d", len(tests))
			}

			var passes []string
			for _, test := range tests {
				failed := slices.IndexFunc(test.Runs, func(r grader.RunResult) bool { return r.Status == grader.Failed })
				if f := test.Failure; f == nil {
					passes = append(passes, test.Name)
				} else if f.Property != string(check.Work) || !strings.HasPrefix(f.Code, x.code) || len(test.Runs) != failed+1 {
					t.Errorf("expected %s to end with its first failure because of %s, found %d runs and %s at %s: %v",
						test.Name, x.code, len(test.Runs), f.Property, f.Code, f.Message)
				}
			}
			if d := cmp.Diff(x.passes, passes); d != "" {
				t.Errorf("tests that pass (- expected, + found):\n%s", d)
			}
		})
	}
}

// A busy loop costs no points. The lab's test election/heartbeats remarks on the loop in its report. The other tests
// only record the loop's source line in RunResult.BusyLoops. They do so with every seed, because a loop that isn't
// recognized isn't slowed down, and uses up the budget of a long run.
func TestBusyLoopIsAdvice(t *testing.T) {
	t.Parallel()
	o := setup{Dir: writeCase(t, "looks-without-a-pause"), Match: narrowTo("election/heartbeats|election/initial")}

	for _, p := range grade(t, o).Parts {
		for _, test := range p.Tests {
			f := test.Failure
			switch {
			case p.Name == "election" && test.Name == "heartbeats":
				advice := strings.Join(report.Advice(&test, "en"), "\n")
				if !regexp.MustCompile(`busy loop.* See src/raft1/raft.go:\d+, in committer`).MatchString(advice) {
					t.Errorf("expected %s to report the loop in committer, found %q and %+v", test.Name, advice, f)
				}
			case f != nil:
				t.Errorf("%s: %v", test.Name, f.Message)
			default:
				for _, run := range test.Runs {
					if loops := run.BusyLoops; len(loops) != 1 || !strings.HasPrefix(loops[0], "src/raft1/raft.go:") {
						t.Errorf("%s/%s, seed %d: expected one busy loop, found %q", p.Name, test.Name, run.Seed, loops)
					}
				}
			}
		}
	}
}

// A server that polls every millisecond passes all tests.
func TestPollingServerPasses(t *testing.T) {
	t.Parallel()
	longest := narrowTo("persistence/unreliable_churn|partition/figure8_unreliable")
	checkAllPass(t, grade(t, setup{Dir: writeCase(t, "looks-every-millisecond"), Match: longest}))
}
