package steps

import (
	"flag"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/submission"
)

var seeds = flag.Int("seeds", 0, "run each check with this many seeds")

func write(t *testing.T, files fs.FS) string {
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	return dir
}

func compile(t *testing.T, files fs.FS) *grader.Program {
	p, err := grader.Build(t.Context(), must(grader.OpenLab(LabName)), submission.Source{Dir: write(t, files)}, build.Options{})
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

func check(t *testing.T, p *grader.Program, tests []string, seeds int) []string {
	spec := grader.Spec{Match: regexp.MustCompile("^(" + strings.Join(tests, "|") + ")$"), Seeds: seeds}
	res, err := grader.Grade(t.Context(), p, spec, grader.Options{})
	if err != nil {
		t.Fatal(err)
	}
	failed, ran := failures(res)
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
			t.Parallel()
			p := compile(t, Folder(solved, "en"))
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
		if s.Exam == nil {
			continue
		}
		p, err := grader.Build(t.Context(), must(grader.OpenLab("raft")), submission.Source{Dir: write(t, Folder(s.Number, "en"))}, build.Options{})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(p.Close)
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
	if failed, _ := failures(res); res.Points != 100 {
		t.Errorf("%v points: %q", res.Points, failed)
	}
}

func TestStepsAreSmallAndComplete(t *testing.T) {
	total := 0
	for _, s := range All() {
		lines := strings.Count(s.Solution, "\n")
		total += lines
		if lines == 0 || lines > 15 || s.Number == 1 && lines > 5 || s.Name == "count" && total > 40 {
			t.Errorf("%s has %d lines, and %d with all earlier steps", s.Name, lines, total)
		}
		for i, text := range []i18n.Text{s.Title, s.Task, s.Rule, s.Hint, s.Pseudocode} {
			if text.En == "" || text.Zh == "" {
				t.Errorf("%s lacks paragraph %d", s.Name, i)
			}
		}
		if _, err := os.Stat("../../../../labs/lessons/" + s.Lesson); err != nil {
			t.Error(err)
		}
		if s.Place(Folder(0, "zh")) == s.File {
			t.Errorf("%s has no mark", s.Name)
		}
	}
}

// A mistake fails its own step, so the learner sees this step's rule and gap.
// Each line of the file has a step, a piece of its solution, and a replacement.
func TestMistakesFailTheirStep(t *testing.T) {
	if testing.Short() {
		t.Skip("a build for each mistake")
	}
	for line := range strings.Lines(string(must(os.ReadFile("testdata/mistakes.txt")))) {
		f := strings.Split(strings.TrimSuffix(line, "\n"), "|")
		step := named(All(), f[0])
		t.Run(step.Name, func(t *testing.T) {
			t.Parallel()
			p := compile(t, folder("en", func(s Step) string {
				switch {
				case s.Number < step.Number:
					return s.Solution
				case s.Number > step.Number:
					return s.Given
				}
				return strings.Replace(s.Solution, f[1], f[2], 1)
			}))
			if check(t, p, step.Tests, 0) == nil {
				t.Error("this mistake passes:", line)
			}
		})
	}
}

func TestSecondSolutionPasses(t *testing.T) {
	if testing.Short() {
		t.Skip("a build for each step")
	}
	second := must(txtar.FS(must(txtar.ParseFile("testdata/second.txtar"))))
	for _, step := range All() {
		t.Run(step.Name, func(t *testing.T) {
			t.Parallel()
			p := compile(t, folder("en", func(s Step) string {
				if s.Number > step.Number {
					return s.Given
				}
				return string(must(fs.ReadFile(second, s.Name)))
			}))
			for _, f := range check(t, p, TestsUpTo(step.Number), *seeds) {
				t.Error(f)
			}
		})
	}
}
