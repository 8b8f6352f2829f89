package batch

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/labs"
)

func mustOpenLab(t *testing.T, name string) *grader.Lab {
	t.Helper()
	lab, err := OpenLab(name)
	if err != nil {
		t.Fatal(err)
	}
	return lab
}

// validCourse parses and validates a course file.
func validCourse(t *testing.T, lab *grader.Lab, text string) *Course {
	t.Helper()
	c, err := ParseCourse("grade.toml", []byte(text))
	if err == nil {
		err = c.Validate("grade.toml", lab)
	}
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return c
}

// emptyGrade returns the grade of a student who submitted nothing. It lists the course's tests and their points.
func emptyGrade(t *testing.T, lab *grader.Lab, c *Course) *Grade {
	t.Helper()
	spec, err := NewSpec(c, lab, "")
	if err != nil {
		t.Fatal(err)
	}
	return c.assignmentFor(lab).score(lab.ForEdition(c.Edition), Entry{}, &Record{Spec: spec})
}

func TestCourseSelectsTheTestsOfTheCommandLine(t *testing.T) {
	checked := 0
	for _, labName := range labs.Names {
		lab := mustOpenLab(t, labName)
		for _, year := range courseyear.All() {
			edition := submission.Edition{Name: year.Name, Number: year.Number}
			mitNames := courselabs.PartNames(lab, &edition)
			names := slices.Clone(mitNames)
			for _, p := range lab.ForEdition(year.Name).Parts {
				names = append(names, p.Name)
			}

			t.Run(labName+" "+year.Name, func(t *testing.T) {
				for _, name := range names {
					checkSelection(t, lab, edition, name)
				}
				if len(mitNames) > 0 {
					checkTotal(t, lab, year.Name, mitNames)
					checked++
				}
			})
		}
	}
	if checked < 25 {
		t.Errorf("only %d pairs of a lab and a year have MIT's names", checked)
	}
}

// checkSelection compares the tests that a part's name selects in each setting with those of "grade NAME".
func checkSelection(t *testing.T, lab *grader.Lab, edition submission.Edition, name string) {
	runs, err := grader.NewProgram(lab, edition, nil).Runs(grader.Spec{Parts: []string{name}, Seeds: 1})
	if err != nil {
		t.Fatal(err)
	}
	c := validCourse(t, lab, fmt.Sprintf(`edition = %q
parts = [%[2]q]
due = 2026-10-01T00:00:00Z
deadlines.%[2]s = 2026-10-02T00:00:00Z
points.%[2]s = 7
feedback.hidden = [%[2]q]
tests.full_marks = ["%[2]s/*"]
students.ada = {deadlines.%[2]s = 2026-10-03T00:00:00Z, reason = "ill"}`, edition.Name, name))
	graded := emptyGrade(t, lab, c).Tests
	a := c.assignmentFor(lab)

	for _, p := range lab.ForEdition(edition.Name).Parts {
		for _, test := range p.Tests {
			want := slices.Contains(runs, grader.Run{Part: p.Name, Test: test.Name, Seed: 1})
			for setting, got := range map[string]bool{
				"parts":      slices.ContainsFunc(graded, func(g TestGrade) bool { return g.Part == p.Name && g.Name == test.Name }),
				"deadlines":  a.deadline(p).Day() == 2,
				"points":     a.pointsKey(p) == name,
				"hidden":     a.matchesTest(c.Feedback.Hidden, test),
				"full_marks": a.matchesTest(c.Tests.FullMarks, test),
				"extension":  !a.timeForPart(c.Students["ada"].deadlines, p).IsZero(),
			} {
				if got != want {
					t.Errorf("%s in %s selects %s: %t, want %t", name, setting, test.Names()[0], got, want)
				}
			}
		}
	}
}

// checkTotal divides 100 points unevenly among MIT's parts.
func checkTotal(t *testing.T, lab *grader.Lab, year string, names []string) {
	text := fmt.Sprintf("edition = %q\nparts = ['%s']\n", year, strings.Join(names, "', '"))
	text += fmt.Sprintf("points.%s = %d\n", names[0], 100-15*len(names[1:]))
	for _, name := range names[1:] {
		text += "points." + strings.ToLower(name) + " = 15\n"
	}
	if total := emptyGrade(t, lab, validCourse(t, lab, text)).Max; total != 100 {
		t.Errorf("the total is %g:\n%s", total, text)
	}
}

func TestNamesOutsideTheCourseYear(t *testing.T) {
	lab := mustOpenLab(t, "kvraft")
	for text, want := range map[string]string{
		`parts = ["4A"]`:                          "parts: 4A is ambiguous: it means rsm in",
		`points.4B = 3`:                           "Write edition =",
		`tests.drop = ["4B/walk"]`:                "tests.drop: 4B is ambiguous",
		"edition = '6.824-2022'\nparts = ['4A']":  "6.824-2022 has no such part",
		`parts = ["3A"]`:                          "[service] []",
		`parts = ["4A", "4C"]`:                    "[rsm rsm_snapshots snapshots] []",
		"edition = '6.5840-2025'\nparts = ['3A']": "has no part 3A, so the name selects service",
	} {
		c, err := ParseCourse("grade.toml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		err = c.Validate("grade.toml", lab)
		spec, _ := NewSpec(c, lab, "")
		slices.Sort(spec.Parts)
		if got := fmt.Sprint(spec.Parts, c.NameNotes, err); !strings.Contains(got, want) {
			t.Errorf("%s\ngot %s, want %s", text, got, want)
		}
	}
}

// A class of release 0.9 keeps its grades, and learns which of them are wrong, until a regrade corrects them.
func TestStoredClassWithMisreadNames(t *testing.T) {
	const late = "due = 2026-10-20T00:00:00Z\nlate.per_day = 100\ndeadlines.4A = 2026-10-01T00:00:00Z"
	for _, x := range []struct {
		name, course, ranParts, note string
		before, after                float64
	}{
		{"parts", "parts = ['4A']", "'rsm', 'service'", "ada (71.5/71.5 → 17.5/17.5)", 71.5, 17.5},
		{"points", "points = {4A = 20, 4B = 40, 4C = 40}", "", "ada (120/120 → 100/100)", 120, 100},
		{"deadlines", late, "", "ada (28.5/100 → 82.5/100)", 28.5, 82.5},
		{"future deadlines", "due = 2027-01-01T00:00:00Z\ndeadlines.4A = 2026-12-01T00:00:00Z", "", "Later submissions may", 100, 100},
		{"unaffected", "parts = ['4A', '4B', '4C']", "'4A', '4B', '4C'", "", 100, 100},
	} {
		t.Run(x.name, func(t *testing.T) {
			lab := mustOpenLab(t, "kvraft")
			store, err := OpenStore(t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			ada := Student{ID: "ada", Path: filepath.Join(t.TempDir(), "ada.zip"), Submitted: time.Date(2026, 10, 9, 0, 0, 0, 0, time.UTC)}
			writeFile(t, ada.Path, submissionZip(t, "package raft"))

			run := func(text string, regrade Regrade) (final float64, unresolved string) {
				c := validCourse(t, lab, "edition = '6.5840-2025'\n"+text)
				_, err := Run(t.Context(), Options{
					Class: &Class{Students: []Student{ada}}, Course: c, Lab: lab, Store: store,
					Executor: passingExecutor{lab}, Regrade: regrade,
				})
				if err != nil {
					t.Fatal(err)
				}
				b, err := Report(store, c, lab, time.Time{}, nil)
				if err != nil {
					t.Fatal(err)
				}
				if regrade == AcceptRegrade && (len(b.Changes) > 0) != (x.before != x.after) {
					t.Errorf("the regrade lists the changes %v", b.Changes)
				}
				return b.Students[0].Final, i18n.Join(b.Unresolved, comma).En
			}

			run("parts = ["+x.ranParts+"]", KeepResults)
			markAsLegacy(t, store)
			final, notes := run(x.course, KeepResults)
			if final != x.before || !strings.Contains(notes, x.note) || (x.note == "" && notes != "") {
				t.Errorf("the stored class has the grade %g, want %g. Notes: %s", final, x.before, notes)
			}
			final, notes = run(x.course, AcceptRegrade)
			if final != x.after || strings.Contains(notes, "Wrong grades") {
				t.Errorf("the regrade gives %g, want %g. Notes: %s", final, x.after, notes)
			}
		})
	}
}

func TestNewMaximumIsAChangedGrade(t *testing.T) {
	book := &GradeBook{Students: []*Grade{{Final: 17.5, Max: 71.5}}}
	past := book.asPastBook()
	book.Students[0].Max = 17.5
	if changes := book.changesSince(past); len(changes) != 1 {
		t.Errorf("got the changes %v, want one", changes)
	}
}

func TestMergeKeepsTheMeaningOfNames(t *testing.T) {
	for _, legacy := range []bool{false, true} {
		own := &ledger.Entry{Results: &ledger.Results{NamesByYear: !legacy}}
		merged := &ledger.Entry{From: []string{"other"}, Results: &ledger.Results{NamesByYear: legacy, Regrade: true}}
		if got := (ledger.Log{merged, own, merged}).ReadsNamesInAnyYear(); got != legacy {
			t.Errorf("got %t, want %t", got, legacy)
		}
	}
}

// markAsLegacy adds a ledger entry like that of a regrade with release 0.9.
func markAsLegacy(t *testing.T, s *Store) {
	log, err := s.readLedger()
	if err != nil {
		t.Fatal(err)
	}
	spec, _ := log.Results()
	entry := ledger.Entry{Results: &ledger.Results{Spec: spec, Regrade: true}}
	if err := log.Add(entry, time.Now()).Save(s.ledgerDir()); err != nil {
		t.Fatal(err)
	}
}

// extendLab returns a lab with all parts of a built-in one, and with more arguments for lab(...).
func extendLab(t *testing.T, base *grader.Lab, arguments string) *grader.Lab {
	t.Helper()
	var files []string
	for _, p := range base.Parts {
		files = append(files, fmt.Sprintf("%q", base.Name+"/"+p.File))
	}
	text := fmt.Sprintf(`lab(name = "mine", extends = %q, parts = [%s], %s)`, base.Name, strings.Join(files, ", "), arguments)
	lab, err := grader.ReadLab(fstest.MapFS{"lab.star": {Data: []byte(text)}})
	if err != nil {
		t.Fatal(err)
	}
	return lab
}

// A test's name has the same effect in a course file and in a lab, also if another test replaces it in some years.
func TestNamesMeanTheSameInCourseFilesAndLabs(t *testing.T) {
	t.Parallel()
	weights := func(lab *grader.Lab, course string) (all string) {
		for _, g := range emptyGrade(t, lab, validCourse(t, lab, course)).Tests {
			all += fmt.Sprintf("%s/%s:%g ", g.Part, g.Name, round(g.Max))
		}
		return all
	}

	for labName, name := range map[string]string{"raft": "election/initial", "shardkv": "shards/join_leave"} {
		lab := mustOpenLab(t, labName)
		usual := weights(lab, "")
		dropped := weights(extendLab(t, lab, fmt.Sprintf("drop = [%q]", name)), "")
		raised := weights(extendLab(t, lab, fmt.Sprintf("points = {%q: 77}", name)), "")
		for course, want := range map[string]string{
			fmt.Sprintf("tests.drop = [%q]", name): dropped,
			fmt.Sprintf("points.%q = 77", name):    raised,
		} {
			if got := weights(lab, course); got != want || got == usual {
				t.Errorf("%s, %s:\nthe course file gives %s\nthe lab gives %s", labName, course, got, want)
			}
		}
		validCourse(t, lab, fmt.Sprintf("tests.drop = [%q]", name+"*"))
	}
}

// Release 0.9 added the points of a replaced test to its successor's share. A stored lab keeps those points, also in the
// grading processes.
func TestStoredLabKeepsItsRuleForReplacedTests(t *testing.T) {
	lab, err := grader.ReadLab(fstest.MapFS{
		"lab.star": {Data: []byte(`lab(name = "mine", parts = ["p.star"], points = {"p/old": 3})`)},
		"p.star":   {Data: []byte(`part("p", points = 10); test(lambda c: None, name = "new", replaces = ["p/old"])`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	store, err := OpenStore(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}

	const releasedHash = "8aa31d24c65931cb1b7d23c80e80ed0cd940d414a16358568759998efcc1bb9b"
	for hash, want := range map[string]float64{lab.Hash: 3, releasedHash: 13} {
		packed, _ := packLab(lab)
		if err := store.putLab(hash, packed); err != nil {
			t.Fatal(err)
		}
		stored, err := store.Lab(hash)
		if err != nil {
			t.Fatal(err)
		}

		packed, _ = packLab(stored)
		files, _ := zipFS(packed)
		received, err := grader.ReadStoredLab(files, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := received.Parts[0].Points; got != want || received.Hash != hash {
			t.Errorf("got %g points and the hash %s, want %g and %s", got, received.Hash, want, hash)
		}
	}
}
