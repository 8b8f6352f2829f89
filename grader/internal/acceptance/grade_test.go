package acceptance

// This file tests the basics of grader.Grade: determinism, the selection of tests, custom labs and cancellation.
// "Core" in a name means raftlab's reference Raft.

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// checkAllPass checks that a result has full points. It reports each failed test, and each client history that was too
// long for the linearizability check.
func checkAllPass(t *testing.T, r *grader.Result) {
	t.Helper()
	for _, p := range r.Parts {
		for _, x := range p.Tests {
			if f := x.Failure; f != nil {
				t.Errorf("%s/%s seed %d: %s at %.3f s: %s (%s)",
					x.Part, x.Name, f.Seed, f.Property, float64(f.Time)/1e9, f.Message, f.Test)
			}
			for _, run := range x.Runs {
				if len(run.Undecided) > 0 {
					t.Errorf("%s/%s seed %d: the history of %q was too long to be searched",
						x.Part, x.Name, run.Seed, run.Undecided)
				}
			}
		}
	}
	if r.Points != r.Max || r.Status != grader.Passed {
		t.Errorf("%s with %g points of %g", r.Status, r.Points, r.Max)
	}
}

func TestCorePassesEveryTest(t *testing.T) {
	t.Parallel()
	first, seeds := seedsOf(0)
	r := grade(t, setup{Seed: first, Seeds: seeds})
	checkAllPass(t, r)
	if r.Max != 100 {
		t.Errorf("the lab has %g points, expected 100", r.Max)
	}
}

// Each simulated server has its own clock. Servers that seed math/rand from time.Now therefore get different timeouts,
// and must be able to elect a leader. Servers that check their timeout only every 10 ms must elect a leader too.
func TestEveryClockElects(t *testing.T) {
	t.Parallel()
	first, seeds := seedsOf(250)
	for _, d := range []string{"seeded", "polling"} {
		t.Run(d, func(t *testing.T) {
			r := grade(t, setup{
				Dir: "../../testdata/variants/" + d, Match: regexp.MustCompile("^election/initial$"), Seed: first,
				Seeds: seeds,
			})
			x := r.Parts[0].Tests[0]
			if len(x.Runs) != seeds {
				t.Fatalf("%d runs, expected %d", len(x.Runs), seeds)
			}
			if f := x.Failure; f != nil {
				t.Errorf("seed %d: %s: %s", f.Seed, f.Property, f.Message)
			}
		})
	}
}

// hashedTests selects the lab's tests that TestSameHashAnywhere runs.
const hashedTests = "election/(two_of_three|bad_network)|persistence/crash_points|compaction/late_snapshots"

// hashedServers maps each value of the flag -hash to the folder of a server. An empty string means raftlab's reference
// Raft.
var hashedServers = map[string]string{"core": "", "module": "../../testdata/correct"}

var hashFlag = flag.String("hash", "", "print the hash of a run of `core|module` (TestSameHashAnywhere starts itself with it)")

// The verdict depends on code and seeds alone: not on the process, the number
// of workers, or how busy the machine is.
func TestSameHashAnywhere(t *testing.T) {
	t.Parallel()
	if mode := *hashFlag; mode != "" {
		// This is the child process that the test starts below.
		fmt.Println("hash:", grade(t, setup{
			Dir: hashedServers[mode], Match: regexp.MustCompile(hashedTests), Seeds: 1, Workers: 1,
		}).Hash)
		return
	}

	for _, mode := range []string{"core", "module"} {
		var want string
		o := setup{Dir: hashedServers[mode], Match: regexp.MustCompile(hashedTests), Seeds: 1}
		for _, workers := range []int{1, 2, 7} {
			o.Workers = workers
			stop := make(chan struct{})
			if workers == 2 {
				for range 4 {
					go spin(stop) // simulate a busy machine
				}
			}
			got := grade(t, o).Hash
			close(stop)
			if want == "" {
				want = got
			}
			if got != want {
				t.Errorf("%s: hash %s with %d workers, %s with 1", mode, got, workers, want)
			}
		}

		out, err := exec.Command(os.Args[0], "-test.run", "^TestSameHashAnywhere$", "-test.v", "-hash", mode).CombinedOutput()
		if err != nil || !strings.Contains(string(out), "hash: "+want) {
			t.Errorf("%s: another process: %v\n%s\nexpected hash: %s", mode, err, out, want)
		}
	}
}

// spin keeps one CPU busy until stop is closed.
func spin(stop chan struct{}) {
	for {
		select {
		case <-stop:
			return
		default: //lint:ignore SA5004 it has to keep a processor busy
		}
	}
}

// If a buggy server applies a negative index, the message and the event log must show that negative number.
func TestNegativeIndexIsReported(t *testing.T) {
	t.Parallel()
	bug := corpus.Bug{Name: "index-below-zero", Edits: []corpus.Edit{{
		File: "raft/apply.go", Old: "\t\t\t\t\tCommandIndex: rf.lastApplied,\n",
		New: "\t\t\t\t\tCommandIndex: rf.lastApplied - 2,\n",
	}}}
	files, err := bug.Apply(os.DirFS("../../testdata/correct"))
	if err != nil {
		t.Fatal(err)
	}

	o := setup{Dir: ".", Files: files, Match: regexp.MustCompile("^agreement/basic$"), Seeds: 1}
	for _, p := range grade(t, o).Parts {
		for _, x := range p.Tests {
			if x.Name != "basic" {
				continue
			}

			f := x.Failure
			if f == nil {
				t.Fatalf("the test passes, want a violation of %s", check.ApplyOrder)
			}
			if f.Property != string(check.ApplyOrder) {
				t.Fatalf("Property = %q, want %q: %s", f.Property, check.ApplyOrder, f.Message)
			}
			if want := "applied index -1 right after index 0"; !strings.Contains(f.Message.En, want) {
				t.Fatalf("Message = %q, want %q in it", f.Message.En, want)
			}
			for _, e := range f.Events {
				if strings.Contains(e.What.En, "at index -1") {
					return
				}
			}
			t.Fatalf("the event log does not contain the index: %+v", f.Events)
		}
	}
	t.Fatal("agreement/basic did not run")
}

func TestPartsAndRun(t *testing.T) {
	t.Parallel()
	r := grade(t, setup{Parts: []string{"3b"}, Match: regexp.MustCompile("^3B/basic$")})
	if len(r.Parts) != 1 {
		t.Errorf("Parts = %+v, want only 3B", r.Parts)
	} else if tests := r.Parts[0].Tests; len(tests) != 1 || tests[0].Name != "basic" {
		t.Errorf("Tests = %+v, want only basic", tests)
	}

	for _, o := range []setup{{Parts: []string{"nonsense"}}, {Match: regexp.MustCompile("nonsense")}} {
		if _, err := tryGrade(t, o); !errors.Is(err, grader.ErrNoTests) {
			t.Errorf("%+v: %v, expected ErrNoTests", o, err)
		}
	}
}

// When a custom lab's script calls c.fail, the graded server fails the test. When the script itself has a bug, the
// grader must return an error instead of blaming the server.
func TestOwnLab(t *testing.T) {
	t.Parallel()
	lab := func(body string) fstest.MapFS {
		return fstest.MapFS{
			"lab.star":  {Data: []byte(`lab(name = "own", parts = ["p.star"])`)},
			"p.star":    {Data: []byte("part(\"p\", points = 3)\ndef t(c):\n    " + body + "\ntest(t)\n")},
			"README.md": {Data: []byte("not read")},
		}
	}

	r := grade(t, setup{Lab: lab(`c.fail("Agreement", "as asked")`)})
	if r.Points != 0 || r.Max != 3 {
		t.Errorf("Points = %g and Max = %g, want 0 of 3", r.Points, r.Max)
	}
	type failure struct {
		Property, Test string
		Kind           check.Kind
	}
	want := failure{Property: "Agreement", Test: "p.star:3", Kind: check.Liveness}
	if f := r.Parts[0].Tests[0].Failure; f == nil {
		t.Errorf("the test passes, want the failure %+v", want)
	} else if d := cmp.Diff(want, failure{f.Property, f.Test, f.Kind}); d != "" {
		t.Errorf("the failure (-want +got):\n%s", d)
	}

	for _, body := range []string{"c.nothing()", "c.sleep(-1)", "x = 1 // 0", "c.start(9, 1)", `c.fail("No Such Property", "")`, "c.wait_until(lambda: False, within = 3600*s)"} {
		_, err := tryGrade(t, setup{Lab: lab(body)})
		var le *script.Error
		if !errors.As(err, &le) || !strings.HasPrefix(le.Pos, "p.star:3") {
			t.Errorf("%s: %v, expected a *script.Error at p.star:3", body, err)
		}
	}
}

// With FailFast, a test stops at its first failing run, and gets the same verdict as with all runs. Parallel workers
// may already have finished later runs, but the result must not depend on that.
func TestFirstFailureEndsATest(t *testing.T) {
	t.Parallel()
	lab := fstest.MapFS{
		"lab.star": {Data: []byte(`lab(name = "own", parts = ["p.star"])`)},
		"p.star": {
			Data: []byte("part(\"p\", points = 3)\ndef t(c):\n    if c.chance(0.25):\n        c.fail(\"Agreement\", \"as drawn\")\ndef u(c):\n    c.sleep(1*s)\ntest(t)\ntest(u)\n"),
		},
	}

	all := grade(t, setup{Lab: lab, Seeds: 24})
	want := *all
	first := slices.IndexFunc(all.Parts[0].Tests[0].Runs, func(r grader.RunResult) bool { return r.Status == grader.Failed })
	if first < 1 || first > 12 {
		t.Fatalf("the first of 24 runs to fail is %d: choose other seeds", first)
	}

	for _, workers := range []int{1, 4} {
		got := grade(t, setup{Lab: lab, Seeds: 24, FailFast: true, Workers: workers})
		a := &want.Parts[0].Tests[0]
		b := &got.Parts[0].Tests[0]
		if d := cmp.Diff(a.Runs[:first+1], b.Runs); d != "" {
			t.Errorf("%d workers, runs: (- expected, + found)\n%s", workers, d)
		}
		if b.SkippedRuns != len(a.Runs)-len(b.Runs) {
			t.Errorf("%d workers: %d of %d runs done, and %d left out", workers, len(b.Runs), len(a.Runs), b.SkippedRuns)
		}

		// Apart from the skipped runs, the results must be equal.
		b.Runs = a.Runs
		b.SkippedRuns = 0
		if d := cmp.Diff(want.Parts, got.Parts); d != "" {
			t.Errorf("%d workers: (- expected, + found)\n%s", workers, d)
		}
	}
}

func TestCancelled(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(context.Background())
	o := grader.Options{Progress: func(p grader.Progress) {
		if p.Done > 5 {
			cancel()
		}
	}}

	_, err := grader.Grade(ctx, setup{}.mustBuild(t), grader.Spec{Seeds: 100}, o)
	if !errors.Is(err, context.Canceled) {
		t.Errorf("cancelled: %v", err)
	}
}
