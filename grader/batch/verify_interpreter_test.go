package batch

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/intake"
)

// An interpreterCase contains the arguments for Verification.Interpret. Its stored grading result (record) has a
// single run, of the lab's test election/initial.
type interpreterCase struct {
	record *Record
	files  *intake.Files
	lab    *grader.Lab
}

// newAppeal adds the given code to the correct server, and grades one run. The code should make that run fail.
func newAppeal(t *testing.T, code string) interpreterCase {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "server")
	if err := os.CopyFS(dir, os.DirFS("../testdata/correct")); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "raft", "more.go"), []byte("package raft\n"+code), 0o666); err != nil {
		t.Fatal(err)
	}

	files, err := intake.ReadSubmission(dir)
	if err != nil {
		t.Fatal(err)
	}
	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	res := grade(t, lab, files.FS(), grader.Spec{Match: regexp.MustCompile("^election/initial$"), Seed: 7, Seeds: 1})
	return interpreterCase{&Record{Spec: Spec{Go: res.Go, Limits: DefaultLimits()}, Result: res}, files, lab}
}

// interpret repeats the only run in a.record with the WebAssembly interpreter.
func (a interpreterCase) interpret(t *testing.T) InterpretedRun {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	v := &Verification{}
	if err := v.Interpret(t.Context(), []string{self, "serve-one-grading"}, a.record, a.files, a.lab, ""); err != nil {
		t.Fatal(err)
	}
	if want := (grader.Run{Part: "election", Test: "initial", Seed: 7}); len(v.Interpreted) != 1 || v.Interpreted[0].Run != want {
		t.Fatalf("want the run %v, got %+v", want, v.Interpreted)
	}
	return v.Interpreted[0]
}

func (a interpreterCase) wantUndecided(t *testing.T, reason string) {
	t.Helper()
	if got := a.interpret(t); got.Agrees || got.Status != grader.NotGraded || !strings.Contains(got.Reason.En, reason) {
		t.Errorf("want no verdict because of %q, got %+v", reason, got)
	}
}

// Endless recursion exceeds the interpreter's limit on nested calls, so the run gets no verdict. This also proves that
// the child process uses the interpreter, because compiled code would just repeat the stored failure.
func TestInterpreterGivesNoVerdictOnDeepRecursion(t *testing.T) {
	newAppeal(t, "func deep(n int) int { return deep(n+1) + n }\nvar _ = deep(0)").wantUndecided(t, "only 2,000 nested calls")
}

func TestInterpreterComparesTraces(t *testing.T) {
	a := newAppeal(t, "func init() { panic(1) }")
	if got := a.interpret(t); !got.Agrees || got.Status != grader.Failed {
		t.Errorf("the same failure: %+v", got)
	}

	a.record.Result.Parts[0].Tests[0].Runs[0].Hash = "another"
	if got := a.interpret(t); got.Agrees || got.Status != grader.Failed {
		t.Errorf("another trace: %+v", got)
	}

	a.record.Result.Module = "another"
	a.wantUndecided(t, "a different module")
}

func TestInterpreterHasTheLimitsOfTheBatch(t *testing.T) {
	// The servers spin until they reach the run's limit on loop iterations. That would take the interpreter minutes,
	// so the CPU limit must stop it first.
	a := newAppeal(t, `import "time"
var sum int
func init() {
	go func() {
		for {
			for i := 0; i < 1_000_000; i++ {
				sum += i
			}
			time.Sleep(time.Millisecond)
		}
	}()
}`)
	a.record.Spec.Limits.CPU = 5
	a.wantUndecided(t, "more than 5 s of CPU time")
}
