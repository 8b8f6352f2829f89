package debug

// This file tests that the native debugger reproduces the failures of planted bugs. Each failing run is first recorded
// in the WebAssembly sandbox, where code is graded (Session.Sandbox). It is then replayed with natively compiled
// servers (Session.Native).

import (
	"flag"
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/corpus"
	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

var (
	bugsFlag = flag.String("bugs", "", "plant only the bugs whose names match `REGEXP`")
	soakFlag = flag.Bool("soak", false, "also run the searches and experiments that take minutes")
)

// someBugs matches the planted bugs that are tested when neither -bugs nor -soak is given.
const someBugs = "^(vote-not-saved|table-not-in-snapshot)$"

// This test uses the planted bugs that the grader detects according to testdata/verdicts.txt. Each bug must fail in
// the sandbox, and at least 90% of them must violate the same property in the native run. The test doesn't demand
// 100%, because a native run can miss bugs that depend on nanoseconds or on the sandbox's memory limit.
func TestPlantedBugsFailNatively(t *testing.T) {
	tier.Long(t)
	only := *bugsFlag
	if only == "" && !*soakFlag {
		only = someBugs
	}
	match, err := regexp.Compile(only)
	if err != nil {
		t.Fatal(err)
	}

	table := verdicts.Open(t, "../testdata/verdicts.txt", false)
	alike, all := 0, 0
	for _, folder := range []string{"bugs", "bugs-kv"} {
		bugs, err := corpus.Load(os.DirFS("../testdata/" + folder))
		if err != nil {
			t.Fatal(err)
		}
		for _, b := range bugs {
			row := table.Row(folder + "/" + b.Name)
			if !match.MatchString(b.Name) || row.Result == verdicts.Advice || row.Result == verdicts.Missed {
				continue
			}

			t.Run(b.Name, func(t *testing.T) {
				all++
				part, test, seed, ok := row.Run()
				if !ok {
					t.Fatal("the table has no run for this bug. Run make verdicts")
				}
				s := findFailingRun(t, b, grader.Run{Part: part, Test: test, Seed: seed})
				if s == nil {
					t.Fatal("no test fails in the sandbox")
				}
				if same, _ := s.Same(); same {
					alike++
				} else {
					t.Logf("%v: want %s, got %s", s.run, formatOutcome(s.Sandbox), formatOutcome(s.Native))
				}
			})
		}
	}

	t.Logf("%d of %d bugs fail natively in the same way", alike, all)
	if all == 0 || alike*10 < all*9 {
		t.Error("want at least one bug, and nine of ten to fail in the same way")
	}
}

// findFailingRun plants a bug in the correct server, and searches for a run that fails in the sandbox. It tries the
// runs in `likely` first, and then all tests of b.Part. It repeats the first failing run with natively compiled
// servers, and returns a session with both outcomes. It returns nil if no run fails.
func findFailingRun(t *testing.T, b corpus.Bug, likely ...grader.Run) *Session {
	t.Helper()
	tier.Long(t)
	files, err := corpus.Solution(os.DirFS("../testdata/correct"), os.DirFS("../testdata/correct-kv"))
	if err != nil {
		t.Fatal(err)
	}
	files, err = b.Apply(files)
	if err != nil {
		t.Fatal(err)
	}

	lab, err := grader.OpenLab(b.Lab)
	if err != nil {
		t.Fatal(err)
	}

	// With OnlyHarm, mistakes that violate neither safety nor liveness, such as a busy loop, are normally just advice.
	// Turn it off, so that these bugs fail too.
	for _, part := range lab.Parts {
		for _, test := range part.Tests {
			test.OnlyHarm = false
		}
	}

	src := submission.Source{Dir: ".", Files: files}
	program, err := explain.Build(t.Context(), lab, src, build.Options{Record: true, ModuleDir: testkit.ModuleCache(t)})
	if err != nil {
		t.Fatal(err)
	}
	defer program.Close()

	runs, err := program.Runs(grader.Spec{Parts: []string{b.Part}, Seeds: 2})
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range slices.Concat(likely, runs) {
		s := &Session{run: r, lab: lab, recording: histories{}}
		s.Sandbox, err = program.WithServers(s.recording.factory).Run(t.Context(), r)
		if err != nil {
			t.Fatal(err)
		}
		if s.Sandbox.Failure == nil {
			continue
		}

		graded, err := runWithCause(t.Context(), lab, src, r, build.Options{ModuleDir: testkit.ModuleCache(t)})
		if err != nil {
			t.Fatal(err)
		}
		if graded.Failure != nil {
			s.Sandbox.Failure.Cause = graded.Failure.Cause
		}

		// Build the native program and run it, which sets s.Native.
		if err := s.compile(t.Context(), src, build.Options{}); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { s.Close() })
		return s
	}
	return nil
}
