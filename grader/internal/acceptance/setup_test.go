package acceptance

// This file contains the helpers with which the tests build and grade programs.

import (
	"io/fs"
	"regexp"
	"runtime/debug"
	"sync"
	"testing"
	"weak"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/learn/repair"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/sim"
)

// A setup describes one grading: the program, the lab, and the tests to run. The zero value grades raftlab's reference
// Raft with the whole Raft lab.
type setup struct {
	// Dir is the submission's folder. If Files is set, the submission is read from Files instead of the disk. If both
	// are unset, the reference Raft is graded.
	Dir   string
	Files fs.FS
	Lab   fs.FS // the files of the lab, or nil for the Raft lab
	// OnReference runs a service on the reference Raft instead of the submission's Raft.
	OnReference bool
	// WithScripts adds the scripts of package repair to the lab.
	WithScripts bool

	// The remaining fields are passed on in grader.Spec and grader.Options.
	Parts    []string
	Match    *regexp.Regexp
	Seed     uint64
	Seeds    int
	FailFast bool
	Workers  int
}

func (s setup) lab(t testing.TB) *grader.Lab {
	t.Helper()
	if s.Lab == nil {
		return labNamed(t, "")
	}
	lab, err := grader.ReadLab(s.Lab)
	if err != nil {
		t.Fatal(err)
	}
	return lab
}

// openLabs maps the names of built-in labs to a *grader.Lab. Loading a lab's scripts takes up to 0.1 s, and the tests
// ask for a lab over a thousand times.
var openLabs sync.Map

// labNamed opens a built-in lab; "" is the Raft lab. All tests share the result, so they must not change it.
func labNamed(t testing.TB, name string) *grader.Lab {
	t.Helper()
	if lab, ok := openLabs.Load(name); ok {
		return lab.(*grader.Lab)
	}
	lab, err := grader.OpenLab(name)
	if err != nil {
		t.Fatal(err)
	}
	openLabs.Store(name, lab)
	return lab
}

func (s setup) spec() grader.Spec {
	return grader.Spec{Parts: s.Parts, Match: s.Match, Seed: s.Seed, Seeds: s.Seeds, FailFast: s.FailFast}
}

// build compiles the program, and arranges to close it when the test ends. With -short, it skips the test instead of
// compiling.
func (s setup) build(t testing.TB) (*grader.Program, error) {
	t.Helper()
	if s.Dir == "" && s.Files == nil {
		return explain.Watch(grader.Reference(s.lab(t))), nil
	}

	tier.Long(t)
	lab := s.lab(t)
	if s.WithScripts {
		lab = repair.ExamLab(lab)
	}
	p, err := explain.Build(t.Context(), lab, submission.Source{Dir: s.Dir, Files: s.Files, OnReference: s.OnReference},
		build.Options{ModuleDir: testkit.ModuleCache(t)})
	if err == nil {
		open := p
		t.Cleanup(func() {
			open.Close()
			// The testing package keeps this closure until all parallel subtests end. Clearing the variable lets the
			// garbage collector free the compiled program earlier.
			open = nil
		})
	}
	return p, err
}

// mustBuild is like build, but fails the test on an error.
func (s setup) mustBuild(t testing.TB) *grader.Program {
	t.Helper()
	p, err := s.build(t)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// tryGrade builds and grades a program.
func tryGrade(t testing.TB, s setup) (*grader.Result, error) {
	t.Helper()
	p, err := s.build(t)
	if err != nil {
		return nil, err
	}
	return grader.Grade(t.Context(), p, s.spec(), grader.Options{Workers: s.Workers})
}

// grade is like tryGrade, but fails the test on an error. A failing verdict is not an error.
func grade(t testing.TB, s setup) *grader.Result {
	t.Helper()
	r, err := tryGrade(t, s)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// firstFailure returns the failure of the first failing test, or nil if all tests pass.
func firstFailure(r *grader.Result) *grader.Failure {
	if t := firstFailed(r); t != nil {
		return t.Failure
	}
	return nil
}

// firstFailed returns the first failing test, or nil if all tests pass.
func firstFailed(r *grader.Result) *grader.TestResult {
	for _, p := range r.Parts {
		for i, t := range p.Tests {
			if t.Failure != nil {
				return &p.Tests[i]
			}
		}
	}
	return nil
}

// recordedRuns maps a program and a run to the *grader.Outcome that recordRun has returned for them.
var recordedRuns sync.Map

// recordRun returns the outcome of a run, with its trace. Several checks read the same failing run, which can take ten
// seconds, so they share the outcome until the test ends. They must not change it.
func recordRun(t testing.TB, p *grader.Program, run grader.Run) *grader.Outcome {
	t.Helper()
	// The testing package keeps cleanup functions until all parallel subtests end. With a weak pointer in the key, the
	// garbage collector can free the compiled program earlier.
	key := [2]any{weak.Make(p), run}
	if out, ok := recordedRuns.Load(key); ok {
		return out.(*grader.Outcome)
	}

	out, err := p.Run(t.Context(), run)
	if err != nil {
		t.Fatal(err)
	}
	recordedRuns.Store(key, out)
	t.Cleanup(func() { recordedRuns.Delete(key) })
	return out
}

// decodeTrace returns the header and the records of a run's trace, as they would be read from its file.
func decodeTrace(t testing.TB, recorded *grader.Trace) *sim.Trace {
	t.Helper()
	file, err := recorded.Encode()
	if err != nil {
		t.Fatal(err)
	}
	trace, err := sim.DecodeTrace(file)
	if err != nil {
		t.Fatal(err)
	}
	return trace
}

func TestMain(m *testing.M) {
	// Set a soft memory limit, as the grade command does, so that the memory of closed programs is collected in time.
	debug.SetMemoryLimit(1 << 30)
	m.Run()
}
