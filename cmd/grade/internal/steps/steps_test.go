package steps

import (
	"cmp"
	"flag"
	"go/format"
	"io/fs"
	"maps"
	"math"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/submission"
	"golang.org/x/tools/txtar"
)

var (
	seeds = flag.Int("seeds", 0, "run each check with this many seeds")
	soak  = flag.Bool("soak", false, "build the second solution at each step, and look for the cause of each mistake")
)

func write(t *testing.T, files Files) string {
	dir := t.TempDir()
	if err := files.Write(dir); err != nil {
		t.Fatal(err)
	}
	return dir
}

// modules lets the builds share the machine code of Go's library, which would take most of their time.
// Only the previous build counts, so the tests run in order.
var modules string

func TestMain(m *testing.M) {
	modules = must(os.MkdirTemp("", "steps"))
	defer os.RemoveAll(modules)
	m.Run()
}

func compile(t *testing.T, lab string, files Files) *grader.Program {
	p, err := grader.Build(t.Context(), must(grader.OpenLab(lab)), submission.Source{Dir: write(t, files)}, build.Options{ModuleDir: modules})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	return p
}

func failures(res *grader.Result) (failed []string, ran int) {
	for _, part := range res.Parts {
		for _, test := range part.Tests {
			if ran++; test.Failure != nil {
				failed = append(failed, test.Name+": "+test.Failure.Message.En)
			}
		}
	}
	return failed, ran
}

func grade(t *testing.T, p *grader.Program, tests []string, seeds int) *grader.Result {
	spec := grader.Spec{Match: regexp.MustCompile("^(" + strings.Join(tests, "|") + ")$"), Seeds: seeds}
	return must(grader.Grade(t.Context(), p, spec, grader.Options{}))
}

func check(t *testing.T, p *grader.Program, tests []string, seeds int) []string {
	failed, ran := failures(grade(t, p, tests, seeds))
	if ran != len(tests) {
		t.Fatalf("%d tests ran of %v", ran, tests)
	}
	return failed
}

// The code before a step passes all earlier steps, and fails this one.
func TestEachStepIsNeeded(t *testing.T) {
	for solved, s := range append(slices.Clone(All()), Step{Name: "finished"}) {
		if testing.Short() && s.Name != "install" {
			continue
		}
		t.Run(s.Name, func(t *testing.T) {
			p := compile(t, LabName, Folder(solved, "en"))
			if solved > 0 {
				for _, f := range check(t, p, TestsUpTo(solved), *seeds) {
					t.Error("an earlier step fails:", f)
				}
			}
			if s.Tests != nil {
				failed := check(t, p, s.Tests, 0)
				if t.Log(failed); failed == nil {
					t.Error("the step passes without its solution")
				}
			}
		})
	}
}

func TestChaptersPassTheirExams(t *testing.T) {
	if testing.Short() {
		t.Skip("a whole grading")
	}
	for _, s := range All() {
		if s.Exam == nil || s.Number == len(All()) { // the finished program takes the whole lab
			continue
		}
		p := compile(t, "raft", Folder(s.Number, "en"))
		if failed, _ := failures(must(grader.Grade(t.Context(), p, grader.Spec{Parts: s.Exam}, grader.Options{}))); failed != nil {
			t.Errorf("after %s: %q", s.Name, failed)
		}
	}
}

func TestFinishedProgramPassesTheLab(t *testing.T) {
	if testing.Short() {
		t.Skip("a whole grading")
	}
	res, err := grader.GradeFolder(t.Context(), "raft", write(t, Folder(len(All()), "en")))
	if err != nil {
		t.Fatal(err)
	}
	if failed, _ := failures(res); failed != nil || math.Abs(res.Points-100) > 1e-9 {
		t.Errorf("%v points: %q", res.Points, failed)
	}
	for _, part := range res.Parts {
		for _, test := range part.Tests {
			for _, run := range test.Runs {
				for _, wrong := range run.WrongSteps {
					t.Errorf("%s: %s", test.Name, wrong.What.En)
				}
			}
		}
	}
}

func TestStepsAreSmallAndComplete(t *testing.T) {
	total := 0
	for _, s := range All() {
		lines := strings.Count(s.Solution, "\n")
		total += lines
		if lines < 2 || lines > 15 || s.Number == 1 && lines > 5 || s.Name == "count" && total > 40 {
			t.Errorf("%s has %d lines, and %d with all earlier steps", s.Name, lines, total)
		}
		for _, text := range []Text{s.en, s.zh} {
			if slices.Contains(append([]string{text.Title, text.Problem, text.Task, text.Rule, text.Pseudocode}, text.Hints...), "") {
				t.Errorf("%s lacks a text: %+v", s.Name, text)
			}
		}
		if _, err := os.Stat("../../../../labs/lessons/" + s.Lesson); err != nil {
			t.Error(err)
		}
		if from, _ := Folder(s.Number-1, "zh").span(s); from == 0 {
			t.Errorf("%s has no mark", s.Name)
		}
	}
}

// Each line of the file has a step, a piece of its solution, a replacement, and how closely the report finds it:
// the cause has its "line" or one "near" it in the same gap, the line is found when "compared" with the solution,
// a "name" is missing, or only the "gap" is known.
func TestMistakesGetTheirRuleAndLine(t *testing.T) {
	for line := range strings.Lines(string(must(os.ReadFile("testdata/mistakes.txt")))) {
		f := strings.Split(strings.TrimSpace(line), "|")
		step, right, wrong, want := *named(All(), f[0]), f[1], f[2], f[3]
		if testing.Short() && wrong != "votes >=" {
			continue
		}
		t.Run(step.Name, func(t *testing.T) {
			before, after, ok := strings.Cut(step.Solution, right)
			if !ok {
				t.Fatalf("the solution has no %q", right)
			}
			files := Folder(step.Number-1, "en")
			files.fill(step, before+wrong+after)
			p := compile(t, LabName, files)
			tests, search := step.Tests, *soak || want == "line" || want == "near"
			if search {
				tests = TestsUpTo(step.Number)
			}
			blamed, test := files.Blame(step.Number, grade(t, p, tests, 0))
			if blamed.Name != step.Name {
				t.Fatalf("%q gets the rule of %q", line, blamed.Name)
			}
			if search {
				first := &grader.Result{Parts: []grader.PartResult{{Tests: []grader.TestResult{*test}}}}
				if err := grader.FindCauses(t.Context(), p, first); err != nil {
					t.Fatal(err)
				}
			}
			got := "gap"
			mark, _ := files.lines(step)
			for _, l := range cmp.Or(files.OwnCause(test.Failure.Cause, step, step.Number), new(grader.Cause)).Lines {
				if files.StepAt(l.File, l.Line) != step.Number {
					t.Log("also shown:", l.Text)
				} else if got = "near"; l.Line == mark+1+strings.Count(before, "\n") {
					got = "line"
					break
				}
			}
			switch odd := files.OddLine(step); {
			case odd > 0 && odd != mark+1+strings.Count(before, "\n"):
				t.Errorf("%s: line %d is correct", strings.TrimSpace(line), odd)
			case odd > 0 && got != "line":
				got = "compared"
			}
			if names := files.Unused(step); len(names) == 1 && strings.Contains(right, names[0]) {
				got = "name"
			}
			if got != want {
				t.Errorf("%s: got %s", strings.TrimSpace(line), got)
			}
		})
	}
}

func TestSecondSolutionPasses(t *testing.T) {
	if testing.Short() {
		t.Skip("a build for each chapter")
	}
	second := must(txtar.FS(must(txtar.ParseFile("testdata/second.txtar"))))
	files := Folder(0, "en")
	for _, step := range All() {
		files.grow(step.Number, "en")
		files.fill(step, string(must(fs.ReadFile(second, step.Name))))
		if names := files.Unused(step); names != nil {
			t.Errorf("%s gets false advice about %v", step.Name, names)
		}
		if step.Exam == nil && !*soak {
			continue
		}
		t.Run(step.Name, func(t *testing.T) {
			for _, f := range check(t, compile(t, LabName, files), TestsUpTo(step.Number), *seeds) {
				t.Error(f)
			}
		})
	}
}

func TestFolderGrowsAroundTheLearnersCode(t *testing.T) {
	const file, helper = "raft/election.go", "\r\nfunc mine() {} // no newline"
	start := Folder(0, "en")
	if n := strings.Count(start[file], "\n"); n > 15 {
		t.Errorf("the first file has %d lines", n)
	}
	start[file] = strings.ReplaceAll(start[file], "\n", "\r\n") + helper
	dir := write(t, start)
	for _, n := range []int{1, 2, 2, 9, 3, 25, 26, 1} {
		old := must(Read(dir))
		if err := Grow(dir, n, "en"); err != nil {
			t.Fatal(err)
		}
		files := must(Read(dir))
		if !strings.HasPrefix(files[file], start[file]) || !files.Untouched(All()[n-1]) {
			t.Errorf("step %d:\n%s", n, files[file])
		}
		if old.Untouched(All()[n-1]) && !maps.Equal(old, files) {
			t.Errorf("going back to step %d changes the folder", n)
		}
		if _, err := format.Source([]byte(files[file])); err != nil {
			t.Errorf("step %d: %v", n, err)
		}
	}
	if _, ok := must(Read(dir))[laterFile]; ok {
		t.Error("the last step keeps", laterFile)
	}
}

func TestSkippedStepIsBlamed(t *testing.T) {
	files := Folder(3, "en")
	files.fill(All()[1], All()[1].Given)
	tests := []grader.TestResult{{Name: "timer", Failure: new(grader.Failure)}, {Name: "ask", Failure: new(grader.Failure)}}
	if s, _ := files.Blame(3, &grader.Result{Parts: []grader.PartResult{{Name: "steps", Tests: tests}}}); s.Name != "timer" {
		t.Errorf("got %q", s.Name)
	}
}
