package steps

// This file tests that Files.Blame attributes a failure to the exercise ("step") that contains the mistake. Each
// exercise has an own check, the test "own/NAME", which calls only the exercise's function. Cluster tests run whole
// servers, so a mistake in any exercise can make them fail.

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/learn/blame"
	"github.com/raftlab/raftlab/labs"
)

// withMistake returns a learner's folder in which the first n exercises are solved. It plants a mistake in the given
// exercise by replacing the text `right` with the text `wrong`.
func withMistake(t *testing.T, n int, step Exercise, right, wrong string) Files {
	if !strings.Contains(step.Solution, right) {
		t.Fatalf("the solution has no %q", right)
	}
	files := Folder(n-1, "en")
	files.fill(All()[n-1], All()[n-1].Solution)
	files.fill(step, strings.Replace(step.Solution, right, wrong, 1))
	return files
}

// Each line of mistakes.txt contains an exercise, a piece of its solution, and a wrong replacement. All other
// exercises are solved correctly. The verdict must name the changed exercise, alone or together with an exercise in
// the same function.
func TestMistakeInAFinishedRaftNamesItsStep(t *testing.T) {
	var own []string
	for _, s := range All() {
		own = append(own, blame.OwnPart+"/"+s.Name)
	}

	type mistake struct {
		step         Exercise
		right, wrong string
		code         string // the exercise's solution with the mistake
	}
	var mistakes []mistake
	codes := map[string][]string{}
	for line := range strings.Lines(string(must(os.ReadFile("testdata/mistakes.txt")))) {
		f := strings.Split(strings.TrimSuffix(line, "\n"), "|")
		m := mistake{step: *findByName(All(), f[0]), right: f[1], wrong: f[2]}
		m.code = strings.Replace(m.step.Solution, m.right, m.wrong, 1)
		mistakes = append(mistakes, m)
		codes[m.step.Name] = append(codes[m.step.Name], m.code)
	}
	program := compileVersions(t, func(s Exercise) []string { return append(codes[s.Name], s.Solution) })

	for _, m := range mistakes {
		step := m.step
		t.Run(step.Name, func(t *testing.T) {
			files := withMistake(t, len(All()), step, m.right, m.wrong)
			res := grade(t, program.with(withCode(step, m.code)), own, 0)
			v := files.Blame(len(All()), res)
			if !v.Sure || (v.Step != step.Number && SameFunction(All()[v.Step-1]) != step.Number) {
				failed, _ := failures(res)
				t.Errorf("%q instead of %q names step %d: %q", m.wrong, m.right, v.Step, failed)
			}
		})
	}
}

// Each of these mistakes also fails the cluster tests of other exercises. The verdict must still name the exercise
// that contains the mistake. The field `at` is the exercise that the learner has reached.
func TestCorrectStepIsNotBlamed(t *testing.T) {
	for _, c := range []struct{ step, right, wrong, at string }{
		{"candidate", "votes = 1", "votes = 0", "count"},
		{"term", "term >", "term >=", "vote"},
		{"late", "!= role", "== role", "late"},
		{"start", "rf.lastIndex()", "len(rf.log) - 1", "snapshot"},
		{"apply", "rf.applyCh <- msg", "go func() { rf.applyCh <- msg }()", "restrict"},
	} {
		t.Run(c.step, func(t *testing.T) {
			step := *findByName(All(), c.step)
			n := findByName(All(), c.at).Number
			files := withMistake(t, n, step, c.right, c.wrong)
			res := grade(t, compile(t, labs.StepsName, files), TestsUpTo(n), 0)
			if v := files.Blame(n, res); v.Step != step.Number || !v.Sure {
				t.Errorf("step %d names step %d", n, v.Step)
			}
		})
	}
}

// If only a cluster test fails, the verdict depends on the source lines of the diagnosed cause. It names an exercise
// only if those lines point to exactly one of the first n exercises.
func TestClusterFailureNamesAStepOnlyByItsCause(t *testing.T) {
	const n = 6
	files := Folder(n+1, "en")
	for _, c := range []struct {
		causeIn     []int // for each line of the cause, the exercise that contains it, or 0 for none
		step, lines int   // the expected exercise, and the expected number of lines shown
	}{
		{nil, 0, 0},
		{[]int{0}, 0, 0},
		{[]int{4}, 4, 1},
		{[]int{4, 0, 4}, 4, 2},
		{[]int{4, 6}, 0, 0},
		{[]int{7}, 0, 0},
	} {
		var lines []string
		for _, step := range c.causeIn {
			mark := 0
			if step > 0 {
				mark, _ = files.blameFolder().Marks(step)
			}
			lines = append(lines, fmt.Sprintf(`{"file": "raft/election.go", "line": %d}`, mark+1))
		}
		failure := new(grader.Failure)
		if err := json.Unmarshal([]byte(`{"cause": {"lines": [`+strings.Join(lines, ",")+`]}}`), failure); err != nil {
			t.Fatal(err)
		}

		tests := []grader.TestResult{{Part: "steps", Name: "vote", Failure: failure}}
		v := files.Blame(n, &grader.Result{Parts: []grader.PartResult{{Tests: tests}}})
		shown := 0
		if v.Cause != nil {
			shown = len(v.Cause.Lines)
		}
		if v.Test == nil {
			t.Errorf("a cause in %v: the verdict names no test", c.causeIn)
		}
		if v.Sure {
			t.Errorf("a cause in %v: the verdict is sure, want a guess", c.causeIn)
		}
		if v.Step != c.step {
			t.Errorf("a cause in %v: got the step %v, want %v", c.causeIn, v.Step, c.step)
		}
		if shown != c.lines {
			t.Errorf("a cause in %v: got %d lines, want %d", c.causeIn, shown, c.lines)
		}
	}
}

func TestStepsInTheSameFunction(t *testing.T) {
	got := map[string]string{}
	for _, s := range All() {
		if n := SameFunction(s); n > 0 {
			got[All()[n-1].Name] = s.Name
		}
	}
	if !maps.Equal(got, sharesFunction) {
		t.Errorf("got %v", got)
	}
}

// In this test, two exercises share a function, and the earlier exercise's check fails. If the learner has written
// code for both, the verdict must not be sure that the earlier exercise alone is wrong.
func TestSharedFunctionIsNotBlamedOnOneStep(t *testing.T) {
	for first, second := range sharesFunction {
		s := *findByName(All(), first)
		later := *findByName(All(), second)
		tests := []grader.TestResult{{Part: blame.OwnPart, Name: s.Name, Failure: new(grader.Failure)}}
		for _, c := range []struct {
			code, laterCode string // the learner's code for the two exercises
			n, step         int    // the current exercise, and the exercise that the verdict should name
			sure            bool
		}{
			{"x\n", "y\n", later.Number, later.Number, true},
			{"x\n", "y\n", s.Number, s.Number, false},
			{"x\n", "", later.Number, s.Number, true},
			{"", "y\n", later.Number, s.Number, true},
		} {
			files := Folder(later.Number, "en")
			files.fill(s, c.code)
			files.fill(later, c.laterCode)
			if v := files.Blame(c.n, &grader.Result{Parts: []grader.PartResult{{Tests: tests}}}); v.Step != c.step ||
				v.Sure != c.sure {
				t.Errorf("%s: %+v gives %+v", first, c, v)
			}
		}
	}
}
