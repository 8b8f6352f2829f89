package acceptance

import (
	"io/fs"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/tier"
	"github.com/raftlab/raftlab/labs"
)

// A setup is what a test grades: a submission, or the reference Raft without one.
type setup struct {
	Dir   string
	Files fs.FS
	Lab   fs.FS // nil: the Raft lab
	// OnReference runs a service on the reference Raft.
	OnReference bool

	Parts    []string
	Match    *regexp.Regexp
	Seed     uint64
	Seeds    int
	FailFast bool
	Workers  int
}

func (s setup) lab(t testing.TB) *grader.Lab {
	t.Helper()
	files := s.Lab
	if files == nil {
		files = labs.Raft()
	}
	lab, err := grader.ReadLab(files)
	if err != nil {
		t.Fatal(err)
	}
	return lab
}

// labNamed opens a built-in lab; "" is the Raft lab.
func labNamed(t testing.TB, name string) *grader.Lab {
	t.Helper()
	lab, err := grader.OpenLab(name)
	if err != nil {
		t.Fatal(err)
	}
	return lab
}

func (s setup) spec() grader.Spec {
	return grader.Spec{Parts: s.Parts, Match: s.Match, Seed: s.Seed, Seeds: s.Seeds, FailFast: s.FailFast}
}

// build makes the program, which the test's end closes. With -short, it skips a test that needs a compiled one.
func (s setup) build(t testing.TB) (*grader.Program, error) {
	t.Helper()
	lab := s.lab(t)
	if s.Dir == "" && s.Files == nil {
		return grader.Reference(lab), nil
	}
	tier.Long(t)
	p, err := grader.Build(t.Context(), lab, submission.Source{Dir: s.Dir, Files: s.Files, OnReference: s.OnReference},
		build.Options{ModuleDir: filepath.Join(cacheDir(t), "modules")})
	if err == nil {
		open := p
		t.Cleanup(func() {
			open.Close()
			open = nil // package testing keeps this function, and so the module, until all parallel subtests have ended
		})
	}
	return p, err
}

// mustBuild is build for a submission that compiles.
func (s setup) mustBuild(t testing.TB) *grader.Program {
	t.Helper()
	p, err := s.build(t)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func tryGrade(t testing.TB, s setup) (*grader.Result, error) {
	t.Helper()
	p, err := s.build(t)
	if err != nil {
		return nil, err
	}
	return grader.Grade(t.Context(), p, s.spec(), grader.Options{Workers: s.Workers})
}

// grade returns the verdict on a submission that compiles.
func grade(t testing.TB, s setup) *grader.Result {
	t.Helper()
	r, err := tryGrade(t, s)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// firstFailure returns the failure of the first failing test, nil if all pass.
func firstFailure(r *grader.Result) *grader.Failure {
	if t := firstFailed(r); t != nil {
		return t.Failure
	}
	return nil
}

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

// TestMain lets all tests name the fixtures as testdata/NAME.
func TestMain(m *testing.M) {
	if _, err := os.Stat("testdata"); err != nil { // a test may have started this process
		if err := os.Chdir("../.."); err != nil {
			log.Fatal(err)
		}
	}
	// As in the command, so that the memories of closed programs don't pile up.
	debug.SetMemoryLimit(1 << 30)
	m.Run()
}
