package steps

// This file tests the exercises ("steps") in the order in which a learner solves them. A chapter is a group of
// exercises. It ends with an exam, which is a whole part of the Raft lab that must then pass.

import (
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

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/safewrite"
	"github.com/raftlab/raftlab/labs"
)

var (
	seeds = flag.Int("seeds", 0, "run each check with this many seeds")
	soak  = flag.Bool("soak", false, "build the second solution at each step")
)

func write(t *testing.T, files Files) string {
	dir := t.TempDir()
	if err := (safewrite.Writer{}).Apply(files.AddTo(dir)...); err != nil {
		t.Fatal(err)
	}
	return dir
}

// moduleDir is a cache folder that lets builds share the machine code of Go's standard library. Compiling that library
// would otherwise take most of a build's time. A build can reuse only the most recent similar build, so the tests
// don't run in parallel.
var moduleDir string

func TestMain(m *testing.M) {
	moduleDir = must(os.MkdirTemp("", "steps"))
	defer os.RemoveAll(moduleDir)
	m.Run()
}

func compile(t *testing.T, lab string, files Files) *grader.Program {
	return compileFor(t, must(grader.OpenLab(lab)), files)
}

func compileFor(t *testing.T, lab *grader.Lab, files Files) *grader.Program {
	tier.Long(t)
	p, err := explain.Build(t.Context(), lab, submission.Source{Dir: write(t, files)}, build.Options{ModuleDir: moduleDir})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	return p
}

func failures(res *grader.Result) (failed []string, ran int) {
	for _, part := range res.Parts {
		for _, test := range part.Tests {
			ran++
			if test.Failure != nil {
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

// check runs the named tests and returns the messages of their failures.
func check(t *testing.T, p *grader.Program, tests []string, seeds int) []string {
	failed, ran := failures(grade(t, p, tests, seeds))
	if ran != len(tests) {
		t.Fatalf("%d tests ran of %v", ran, tests)
	}
	return failed
}

// At the start of each exercise, the code must pass all earlier exercises and fail the new one.
func TestEachStepIsNeeded(t *testing.T) {
	for solved, s := range append(slices.Clone(All()), Exercise{Name: "finished"}) {
		// Each folder needs its own build. TestOtherStylesPassEachStep covers every exercise with a single build.
		if solved > 0 && s.Exam == nil && !tier.All() {
			continue
		}
		t.Run(s.Name, func(t *testing.T) {
			p := compile(t, labs.StepsName, Folder(solved, "en"))
			if solved > 0 {
				for _, f := range check(t, p, TestsUpTo(solved), *seeds) {
					t.Error("an earlier step fails:", f)
				}
			}
			if s.Tests != nil {
				failed := check(t, p, s.Tests, 0)
				t.Log(failed)
				if failed == nil {
					t.Error("the step passes without its solution")
				}
			}

			res := grade(t, p, TestsUpTo(min(solved+1, len(All()))), 1)
			if err := grader.FindRaces(t.Context(), p, res, grader.Options{}); err != nil {
				t.Error(err)
			}
			if res.Races() != nil {
				t.Errorf("the given code has races, want none: %+v", res.Races())
			}
			if !res.RacesUnchecked.IsZero() {
				t.Errorf("the search for races is incomplete: %s", res.RacesUnchecked)
			}
		})
	}
}

func TestChaptersPassTheirExams(t *testing.T) {
	for _, s := range All() {
		// TestFinishedProgramPassesTheLab covers the last exercise.
		if s.Exam == nil || s.Number == len(All()) {
			continue
		}
		if failed := takeExam(t, s, Folder(s.Number, "en")); failed != nil {
			t.Errorf("after %s: %q", s.Name, failed)
		}
	}
}

func TestFinishedProgramPassesTheLab(t *testing.T) {
	tier.Long(t)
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

// Each exercise must have a short solution, and all of its texts in both languages. Every field or method that the
// solution uses must be mentioned in the exercise's task or in an earlier task.
func TestStepsAreSmallAndComplete(t *testing.T) {
	codeSpan := regexp.MustCompile("`.*?`")
	member := regexp.MustCompile(`\b(rf|args|reply)\.\w+`)
	var told struct{ en, zh string }
	total := 0
	for _, s := range All() {
		lines := strings.Count(s.Solution, "\n")
		total += lines
		if lines < 2 || lines > 15 {
			t.Errorf("%s has %d lines, want 2 to 15", s.Name, lines)
		}
		if s.Number == 1 && lines > 5 {
			t.Errorf("the first step has %d lines, want at most 5", lines)
		}
		if s.Name == "count" && total > 40 {
			t.Errorf("the steps up to %s have %d lines, want at most 40", s.Name, total)
		}

		for _, text := range []Text{s.en, s.zh} {
			if slices.Contains(append([]string{text.Title, text.Problem, text.Task, text.Rule, text.Pseudocode}, text.Hints...), "") {
				t.Errorf("%s lacks a text: %+v", s.Name, text)
			}
		}
		en := codeSpan.FindAllString(s.en.Task, -1)
		zh := codeSpan.FindAllString(s.zh.Task, -1)
		if len(en) != len(zh) || len(s.en.Hints) != len(s.zh.Hints) {
			t.Errorf("%s differs between the languages: %q and %q", s.Name, en, zh)
		}

		for _, name := range member.FindAllString(s.Solution, -1) {
			if !strings.Contains(told.en+s.en.Task, name) || !strings.Contains(told.zh+s.zh.Task, name) {
				t.Errorf("%s needs %s, which no task so far names", s.Name, name)
			}
		}
		told.en = told.en + s.en.Task
		told.zh = told.zh + s.zh.Task

		if _, err := os.Stat("../../../../labs/lessons/" + s.Lesson); err != nil {
			t.Error(err)
		}
		if from, _ := Folder(s.Number-1, "zh").span(s); from == 0 {
			t.Errorf("%s has no mark", s.Name)
		}
	}
}

// The tests must also accept testdata/second.txtar, which solves the exercises in a different style.
func TestSecondSolutionPasses(t *testing.T) {
	second := must(txtar.FS(must(txtar.ParseFile("testdata/second.txtar"))))
	files := Folder(0, "en")
	for _, step := range All() {
		files.grow(step.Number, "en")
		files.fill(step, string(must(fs.ReadFile(second, step.Name))))
		isCheckpoint := tier.Pick(step.Number == len(All()), step.Exam != nil)
		if !isCheckpoint && !*soak {
			continue
		}
		t.Run(step.Name, func(t *testing.T) {
			for _, f := range check(t, compile(t, labs.StepsName, files), TestsUpTo(step.Number), *seeds) {
				t.Error(f)
			}
		})
	}
}

// Grow must preserve the learner's code, even if the learner skips exercises or goes back to earlier ones.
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
		if err := (safewrite.Writer{}).Apply(must(Grow(dir, n, "en"))...); err != nil {
			t.Fatal(err)
		}
		files := must(Read(dir))
		if !strings.HasPrefix(files[file], start[file]) || !files.IsUntouched(All()[n-1]) {
			t.Errorf("step %d:\n%s", n, files[file])
		}
		if files.LacksCode(n) || old.LacksCode(n) == maps.Equal(old, files) {
			t.Errorf("step %d: Lacks is %v before Grow, and %v after it", n, old.LacksCode(n), files.LacksCode(n))
		}
		if old.IsUntouched(All()[n-1]) && !maps.Equal(old, files) {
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

// The checks of earlier exercises need code in persist to see its calls. The learner must never get that code.
func TestOnlyTheGeneratedFileHasScaffolding(t *testing.T) {
	const scaffolding = "rf.applyCh == nil"
	save := findByName(All(), "save")
	for solved := range len(All()) + 1 {
		for name, code := range Folder(solved, "en") {
			want := name == laterFile && solved+1 < save.Number
			if got := strings.Contains(code, scaffolding); got != want {
				t.Errorf("after %d steps, %s has the scaffolding: %v", solved, name, got)
			}
		}
	}
}

// A new folder can meet an earlier release, such as an installed grade or a tab that is still open. That release
// generates raft/later.go again, so the folder's code must need no declaration that the earlier file lacks.
func TestFolderNeedsNoMoreThanTheReleasedLaterFile(t *testing.T) {
	lines := strings.Split(string(must(os.ReadFile("testdata/later.txt"))), "\n")
	for n := 1; n < len(All()); n++ {
		released := strings.Fields(lines[n])
		for _, name := range declaredNames(Folder(n-1, "en")[laterFile]) {
			if !slices.Contains(released, name) {
				t.Errorf("step %d needs %s, which release 0.13 doesn't generate", n, name)
			}
		}
	}
}
