package steps

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/safewrite"
)

// exams returns the exercises that an exam follows.
func exams() []Exercise {
	return slices.DeleteFunc(slices.Clone(All()), func(s Exercise) bool { return s.Exam == nil })
}

func TestExamWorksOnACopy(t *testing.T) {
	for _, s := range exams() {
		r := s.Rewrite
		own := Folder(s.Number, "en")
		for name, code := range own {
			own[name] = "\ufeff" + strings.ReplaceAll(code, "\n", "\r\n")
		}
		dir := write(t, own)
		before := must(Read(dir))
		if err := r.Begin(safewrite.Writer{}, dir, "zh"); err != nil {
			t.Fatal(err)
		}

		copied := must(r.Read(dir))
		if got := r.Unwritten(copied); !slices.Equal(got, r.Methods) || len(copied) != len(before) {
			t.Errorf("%s has %d of %d files, and these empty methods: %v", r.Folder, len(copied), len(before), got)
		}
		for _, helper := range r.Removed {
			calls := func(code string) bool { return strings.Contains(code, "."+helper+"(") }
			if before.MethodPlace(helper) == "" {
				t.Errorf("%s removes the helper %s, which the original lacks", r.Folder, helper)
			}
			if place := copied.MethodPlace(helper); place != "" {
				t.Errorf("%s still has the helper %s at %s", r.Folder, helper, place)
			}
			if slices.ContainsFunc(slices.Collect(maps.Values(copied)), calls) {
				t.Errorf("%s still calls the helper %s", r.Folder, helper)
			}
		}
		if !maps.Equal(must(Read(dir)), before) || r.Unwritten(before) != nil {
			t.Errorf("%s changes the exercises' code", r.Folder)
		}

		// Opening the exam again keeps the learner's work.
		file := filepath.Join(dir, r.Folder, "raft.go")
		if err := os.WriteFile(file, []byte("mine"), 0o666); err != nil {
			t.Fatal(err)
		}
		if err := r.Begin(safewrite.Writer{}, dir, "en"); err != nil || string(must(os.ReadFile(file))) != "mine" {
			t.Errorf("%s was overwritten, or: %v", r.Folder, err)
		}
	}
}

func TestCopyTakesOverACorrectedStep(t *testing.T) {
	exam, count := exams()[0], All()[4]
	r := exam.Rewrite
	own := Folder(exam.Number, "en")
	dir := write(t, own)
	save := func(name, code string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(code), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	if err := r.Begin(safewrite.Writer{}, dir, "en"); err != nil {
		t.Fatal(err)
	}
	if r.IsBegun(dir) {
		t.Fatal("a new copy counts as begun")
	}
	if differing := r.Differing(dir); differing != nil {
		t.Fatalf("a new copy differs in %v, want no difference", differing)
	}
	file := r.Folder + "/election.go"
	save(file, strings.Replace(must(r.Read(dir))[file], "// EXAM:", "mine() //", 1))

	// Two edits must not be reported as differences from the copy: a change of indentation, and a change to a step
	// inside RequestVote, which the exam replaces anyway.
	own.fill(count, strings.ReplaceAll(count.Solution, "\t", "  "))
	own.fill(All()[5], "other()\n")
	save(count.File, own[count.File])
	if got := r.Differing(dir); got != nil || !r.IsBegun(dir) {
		t.Fatalf("the copy isn't begun, or %d steps differ", len(got))
	}

	own.fill(count, "log.Print()\n")
	save(count.File, strings.Replace(own[count.File], "package raft\n", "package raft\n\nimport \"log\"\n", 1))
	if got := r.Differing(dir); len(got) != 1 || got[0].Number != count.Number {
		t.Fatalf("%d steps differ, want only step %d", len(got), count.Number)
	}
	if err := r.TakeOver(safewrite.Writer{}, dir); err != nil || r.Differing(dir) != nil {
		t.Fatalf("a step still differs, or: %v", err)
	}
	for _, want := range []string{"mine()", "log.Print()", `import "log"`} {
		if !strings.Contains(must(r.Read(dir))[file], want) {
			t.Errorf("the copy lacks %s", want)
		}
	}
}

func TestFolderKnowsItsFurthestExercise(t *testing.T) {
	for solved := range len(All()) + 1 {
		if got, want := Folder(solved, "en").Reached(), min(solved+1, len(All())); got != want {
			t.Errorf("with %d solved exercises, got %d, want %d", solved, got, want)
		}
	}
}

// A rewrite that follows its task must work with the rest of the program.
func TestExamTasksNameWhatTheProgramExpects(t *testing.T) {
	expected := map[string][]string{
		"exams/agreement":   {"rf.commitUpTo(index)"},
		"exams/persistence": {"rf.persister.Save(state, rf.snapshot)", "encode", "decode", "savedState", "labgob"},
		"exams/compaction":  {"rf.commitUpTo(index)", "rf.log[0].Term"},
	}
	for _, s := range exams() {
		for _, lang := range []string{"en", "zh"} {
			for _, name := range expected[s.Rewrite.Folder] {
				if !strings.Contains(s.Rewrite.In(lang).Task, "`"+name+"`") {
					t.Errorf("%s in %s doesn't name %s", s.Rewrite.Folder, lang, name)
				}
			}
		}
	}
}

// The website turns the list of an exam's task into buttons for the methods.
func TestExamTasksListTheirMethods(t *testing.T) {
	item := regexp.MustCompile("(?m)^- `(\\w+)`")
	for _, s := range exams() {
		for _, lang := range []string{"en", "zh"} {
			text := s.Rewrite.In(lang)
			var listed []string
			for _, m := range item.FindAllStringSubmatch(text.Task, -1) {
				listed = append(listed, m[1])
			}
			slices.Sort(listed)
			if text.Title == "" || !slices.Equal(listed, slices.Sorted(slices.Values(s.Rewrite.Methods))) {
				t.Errorf("%s in %s has the title %q, and lists %v", s.Rewrite.Folder, lang, text.Title, listed)
			}
		}
	}
}

func TestCallersCallTheirExercises(t *testing.T) {
	for _, s := range All() {
		if place := Folder(s.Number-1, "en").CallPlace(s); s.Caller != "" && (place == "" || strings.HasPrefix(place, laterFile)) {
			t.Errorf("%s calls %s at %q", s.Caller, s.Method, place)
		}
	}
}

// The exam "persistence" runs the parts "persistence" and "partition", but is listed only once.
func TestExamNames(t *testing.T) {
	want := []string{"election", "agreement", "persistence", "compaction"}
	if got := ExamsUpTo(len(All())); !slices.Equal(got, want) {
		t.Errorf("the exams are %v, want %v", got, want)
	}
	for part, want := range map[string]string{"election": "election", "partition": "persistence", "own": ""} {
		if got := ExamOf(part); got != want {
			t.Errorf("ExamOf(%q) = %q, want %q", part, got, want)
		}
	}
}

func TestTasksNameTheRemovedHelpers(t *testing.T) {
	for _, s := range exams() {
		for _, helper := range s.Rewrite.Removed {
			for _, lang := range []string{"en", "zh"} {
				if task := s.Rewrite.In(lang).Task; !strings.Contains(task, "`"+helper+"`") {
					t.Errorf("the task doesn't name the removed helper %s:\n%s", helper, task)
				}
			}
		}
	}
}
