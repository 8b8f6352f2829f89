package batch

import (
	"bytes"
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// releasedFolders lists results folders from earlier versions of the grader, with their course files. A version is
// named by its commit hash. The first folder has storage format 1, and the others have format 2.
var releasedFolders = []struct{ release, results, course string }{
	{"2a099c0", "results", "small.toml"},
	{"b13967f", "results-builtin", "builtin.toml"},
	{"b0086f2", "results", "course.toml"},
	{"b13967f", "results", "course.toml"},
}

// unpackRelease extracts the example files from an earlier version of the grader into a new folder, and returns the
// folder.
func unpackRelease(t *testing.T, release string) string {
	t.Helper()
	b, err := os.ReadFile("../testdata/released/" + release + ".zip")
	if err != nil {
		t.Fatal(err)
	}
	files, err := zipFS(b)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}

	// The instructor maintains this lab, and has followed the upgrade step for the argument "after".
	if text, err := fs.ReadFile(files, "lab/mine.star"); err == nil {
		writeFile(t, filepath.Join(dir, "lab", "mine.star"), bytes.ReplaceAll(text, []byte(`, after = "mine"`), nil))
	}
	return dir
}

// openRelease opens a results folder from an earlier version of the grader, with its course file and lab.
func openRelease(t *testing.T, release, results, courseFile string) (*Store, *Course, *grader.Lab) {
	t.Helper()
	dir := unpackRelease(t, release)
	store, err := OpenStore(filepath.Join(dir, results))
	if err != nil {
		t.Fatal(err)
	}
	course, err := ReadCourse(filepath.Join(dir, courseFile))
	if err != nil {
		t.Fatal(err)
	}
	lab, err := OpenLab(course.Lab)
	if err != nil {
		t.Fatal(err)
	}
	return store, course, lab
}

// gradeColumns parses a grades.csv and returns the columns before "reason", which contain all points.
func gradeColumns(t *testing.T, book []byte) [][]string {
	t.Helper()
	rows, err := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(book, []byte("\ufeff")))).ReadAll()
	if err != nil || len(rows) < 2 {
		t.Fatalf("%d rows, %v", len(rows), err)
	}
	end := slices.Index(rows[0], "reason")
	for i := range rows {
		rows[i] = rows[i][:end]
	}
	return rows
}

func equalGrades(t *testing.T, what string, got, want []byte) {
	t.Helper()
	if g, w := gradeColumns(t, got), gradeColumns(t, want); !slices.EqualFunc(g, w, slices.Equal) {
		t.Errorf("%s: %q, expected %q", what, g, w)
	}
}

// nothingToGrade is an Executor that fails the test if it is asked to grade anything.
type nothingToGrade struct{ t *testing.T }

func (n nothingToGrade) Grade(_ context.Context, keys []string, _ func(string) (*Job, error), _ func(string, *Reply) error) error {
	if len(keys) > 0 {
		n.t.Errorf("%d submissions are graded again", len(keys))
	}
	return nil
}

// classOf returns the students of a results folder with their stored submissions.
func classOf(t *testing.T, s *Store) *Class {
	t.Helper()
	m, err := s.Manifest()
	if err != nil {
		t.Fatal(err)
	}
	c := &Class{}
	for _, e := range m.Entries {
		if e.Path != "" {
			e.Path = s.path("submissions", e.Submission, ".zip")
		}
		c.Students = append(c.Students, e.Student)
	}
	return c
}

// A results folder of an earlier release can be merged into a new folder, and can be used for another batch. Neither
// changes a grade.
func TestReleasedResults(t *testing.T) {
	for _, r := range releasedFolders {
		t.Run(r.release+"/"+r.results, func(t *testing.T) {
			dir := unpackRelease(t, r.release)
			results := filepath.Join(dir, r.results)
			want, err := os.ReadFile(filepath.Join(results, "grades.csv"))
			if err != nil {
				t.Fatal(err)
			}
			students := len(gradeColumns(t, want)) - 1
			course, err := ReadCourse(filepath.Join(dir, r.course))
			if err != nil {
				t.Fatal(err)
			}
			lab, err := OpenLab(course.Lab)
			if err != nil {
				t.Fatal(err)
			}

			merged, err := OpenStore(filepath.Join(dir, "merged"))
			if err != nil {
				t.Fatal(err)
			}
			if n, err := Merge(merged, []string{results}); err != nil || n != students {
				t.Fatalf("%d records merged, %v", n, err)
			}
			book, err := MakeGradeBook(merged, course, lab)
			if err != nil {
				t.Fatal(err)
			}
			equalGrades(t, "merged", book.csv(), want)

			store, err := OpenStore(results)
			if err != nil {
				t.Fatal(err)
			}
			var told []string
			o := Options{Class: classOf(t, store), Course: course, Lab: lab, Store: store, Executor: nothingToGrade{t},
				Tell: func(m i18n.Text) { told = append(told, m.En) }}
			if _, err := Run(t.Context(), o); err != nil {
				t.Fatal(err)
			}
			book, err = Report(store, course, lab, time.Now(), nil)
			if err != nil {
				t.Fatal(err)
			}
			equalGrades(t, "run again", book.csv(), want)

			if s := strings.Join(told, "\n"); !strings.Contains(s, fmt.Sprint("keep their results: ", students)) || !strings.Contains(s, "--regrade") {
				t.Errorf("told %q", s)
			}
			if m, err := store.Manifest(); err != nil || m.Format != RecordFormat {
				t.Errorf("%+v, %v", m, err)
			} else if _, err := store.Lab(m.LabHash); err != nil {
				t.Errorf("the tests are not kept: %v", err)
			}
		})
	}
}

// A student can be added to a results folder of an earlier release. The folder stores the course file from then on.
func TestReleasedResultsAcceptALateStudent(t *testing.T) {
	for _, r := range releasedFolders {
		store, course, tests := openRelease(t, r.release, r.results, r.course)
		if _, err := store.Course(); err == nil && (course.hasDeadline() || course.Seeds.First > 1) {
			t.Errorf("%v: the folder opens without its rules", r)
		}

		m, err := store.Manifest()
		if err != nil {
			t.Fatal(err)
		}
		kept, _ := store.Lab(m.LabHash) // nil for a custom lab, which these releases did not store
		late := Student{ID: "zoe", Path: filepath.Join(t.TempDir(), "zoe.zip")}
		writeFile(t, late.Path, submissionZip(t, ada))
		o := Options{Class: &Class{Students: []Student{late}}, Course: course, Lab: tests, Store: store, Executor: passingExecutor{cmp.Or(kept, tests)}}
		if _, err := Run(t.Context(), o); err != nil {
			t.Fatal(err)
		}

		course, err = store.Course()
		if err != nil {
			t.Fatal(err)
		}
		b, err := Report(store, course, tests, time.Now(), nil)
		if err != nil {
			t.Fatal(err)
		}
		if len(b.Changes) != 1 {
			t.Errorf("%v: Changes = %+v, want one", r, b.Changes)
		} else if c := b.Changes[0]; c.Student != "zoe" || c.After == 0 {
			t.Errorf("%v: the change has Student = %q and After = %g, want zoe with some points", r, c.Student, c.After)
		}
	}
}

// The built-in labs of earlier releases can be found, so that new submissions get the same tests as the rest of the
// class.
func TestReleasedTests(t *testing.T) {
	for _, r := range releasedFolders[:3] { // the last folder has a custom lab
		s := ReadStore(filepath.Join(unpackRelease(t, r.release), r.results))
		m, err := s.Manifest()
		if err != nil {
			t.Fatal(err)
		}
		lab, err := s.Lab(m.LabHash)
		if err != nil {
			t.Errorf("%s: %v", r.release, err)
			continue
		}
		if lab.Hash != m.LabHash {
			t.Errorf("%s: %s, expected %s", r.release, lab.Hash, m.LabHash)
		}
	}

	if _, err := ReadStore(t.TempDir()).Lab(strings.Repeat("0", 64)); !errors.Is(err, fs.ErrNotExist) {
		t.Error(err)
	}
}

// A results folder in a format that is newer than this release is rejected and left unchanged.
func TestNewerResults(t *testing.T) {
	dir := t.TempDir()
	s, err := OpenStore(dir)
	if err != nil {
		t.Fatal(err)
	}
	newer := []byte(`{"format": 3, "students": []}`)
	if err := os.WriteFile(filepath.Join(dir, "batch.json"), newer, 0o666); err != nil {
		t.Fatal(err)
	}
	lab, err := grader.OpenLab("raft")
	if err != nil {
		t.Fatal(err)
	}

	_, ran := Run(t.Context(), Options{Class: &Class{Students: []Student{{ID: "ann"}}}, Lab: lab, Store: s, Executor: nothingToGrade{t}})
	_, merged := Merge(s, []string{dir})
	for _, err := range []error{ran, merged} {
		if err == nil || !strings.Contains(err.Error(), "newer version of grade") {
			t.Error(err)
		}
	}
	if b, err := os.ReadFile(filepath.Join(dir, "batch.json")); err != nil || !bytes.Equal(b, newer) {
		t.Errorf("%s, %v", b, err)
	}
}

// An earlier version of the grader stored its log of inputs (the ledger, in facts/) in format 1. A results folder with
// such a ledger must still give its original grades. Erasing a student and withdrawing a file must work too.
func TestFactsOfFormat1(t *testing.T) {
	store, course, lab := openRelease(t, "47a1d1d5", "semester/results", "semester/grade.toml")
	want := (&pastBook{Students: summarizeBook(filepath.Join(store.dir, "grades.json")).Students}).gradesByID()
	run := func(withdraw ...string) *GradeBook {
		t.Helper()
		var err error
		course, err = store.Course()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := Run(t.Context(), Options{Course: course, Lab: lab, Store: store, Executor: nothingToGrade{t}, Withdraw: withdraw}); err != nil {
			t.Fatal(err)
		}
		b, err := Report(store, course, lab, time.Now(), nil)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}

	// Four notes are expected: the course file has exceptions for all parts, the last worksheet lacks two students,
	// and neither Canvas marks Ivy's late file, nor Moodle that of Ana and Ben.
	unexpected := func(note i18n.Text) bool {
		return !strings.HasPrefix(note.En, "An exception counts for all parts") && !strings.Contains(note.En, "older one: Ben (Moodle), Dev (Moodle).") &&
			!strings.Contains(note.En, "mark the file as late: innesivy (one).") &&
			!strings.Contains(note.En, "on time in Moodle: Ana (two), Ben (two).")
	}
	b := run()
	if len(b.Students) != len(want) {
		t.Errorf("got %d Students, want %d", len(b.Students), len(want))
	}
	if len(b.Changes) > 0 {
		t.Errorf("Changes = %+v, want none", b.Changes)
	}
	for _, note := range b.Unresolved {
		if unexpected(note) {
			t.Errorf("Unresolved has the note %q, want only the four known notes", note)
		}
	}

	if err := store.Erase("Eve", lab, func(i18n.Text) bool { return true }); err != nil {
		t.Fatal(err)
	}
	delete(want, "Eve")
	if got := run().finalPoints(); !maps.EqualFunc(got, want, func(final float64, g *pastGrade) bool { return final == g.Final }) {
		t.Errorf("without Eve: %v", got)
	}
	for name, data := range snapshot(t, store.dir) {
		if regexp.MustCompile(`(?i)\beve\b`).Match(data) && !strings.HasSuffix(name, ".zip") {
			t.Errorf("%s still names Eve", name)
		}
	}

	// Withdraw the worksheet that gives the time of Gil's second attempt. A note must then name Gil.
	if b := run("w2.csv"); !strings.Contains(fmt.Sprint(b.Unresolved), "Gil") {
		t.Error(b.Unresolved)
	}
}

// Results folders still have questions about restarts (kind 3) and timeouts (kind 5), whose answers can be false.
func TestStoredQuestionsOfRetiredKindsAreDropped(t *testing.T) {
	s := &Store{dir: t.TempDir()}
	key := ledger.Hash(nil)
	stored := storedTrace{Interview: &Interview{Questions: []recording.Question{{Kind: 3}, {Kind: 0, Record: 2}, {Kind: 5}}}}
	if err := safewrite.Write(s.path("traces", key, ".json"), indentedJSON(stored)); err != nil {
		t.Fatal(err)
	}
	if got := s.readTrace(key).Interview.Questions; len(got) != 1 || got[0].Record != 2 {
		t.Errorf("got %+v, want only the question of kind 0", got)
	}
}
