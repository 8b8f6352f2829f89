package batch

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader/internal/course/intake"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
)

const ada = "package raft // Ada's\n"

// submissionZip returns a minimal zipped submission with the given text as its raft.go.
func submissionZip(t testing.TB, code string) []byte {
	return zipped(t, member{"lab/go.mod", "module x\n", 0}, member{"lab/raft/raft.go", code, 0})
}

// describeSubmissions reads the input files in args, and returns a line for each student. The line lists the submitted
// files, or gives the reason why the submission was rejected.
func describeSubmissions(t *testing.T, args ...string) string {
	t.Helper()
	class, err := FindStudents(args)
	if err != nil {
		t.Fatal(err)
	}

	var downloads intake.DownloadReader
	defer downloads.Close()
	var lines []string
	for _, s := range class.Students {
		f, err := s.read(t.Context(), &downloads)
		var rejection *verdict.Rejection
		switch {
		case errors.As(err, &rejection):
			lines = append(lines, fmt.Sprintf("%s: %s: %s", s.ID, rejection.Verdict, rejection.Reason.En))
		case err != nil:
			t.Errorf("%s: %v", s.ID, err)
		default:
			lines = append(lines, s.ID+": "+strings.Join(intake.Names(f), " "))
		}
	}
	return strings.Join(lines, "\n")
}

// A student's files must be read the same way from an archive, from nested archives, and as plain files. It also
// doesn't matter whether the class's submissions are in a zip or in a folder.
func TestDownloads(t *testing.T) {
	dir := t.TempDir()
	write := func(name string, b []byte) { writeFile(t, filepath.Join(dir, name), b) }
	plain := submissionZip(t, ada)
	write("moodle/Ada Lovelace_812345_assignsubmission_file/lab.zip", plain)
	write("moodle/Bob_812346_assignsubmission_file/lab.tar.gz", tarred(t, member{"lab/go.mod",
		"module x\n", 0}, member{"lab/raft/raft.go", ada, 0}))
	write("moodle/Cy_812347_assignsubmission_file/all.zip", zipped(t, member{"lab.zip", string(plain), 0}))
	write("moodle/Dora_812348_assignsubmission_file/lab/raft/raft.go", []byte(ada))
	write("moodle/Dora_812348_assignsubmission_file/lab/go.mod", []byte("module x\n"))
	write("moodle/Emil_812349_assignsubmission_file/lab.rar", []byte("Rar!"))
	write("moodle/Fay_812350_assignsubmission_onlinetext/onlinetext.html", []byte("see GitHub"))
	const want = `Ada Lovelace: lab/go.mod lab/raft/raft.go
Bob: lab/go.mod lab/raft/raft.go
Cy: lab/go.mod lab/raft/raft.go
Dora: lab/go.mod lab/raft/raft.go
Emil: unreadable: "lab.rar" can't be opened: grade reads zip, tar, tar.gz and tar.bz2
Fay: onlinetext.html`
	if got := describeSubmissions(t, filepath.Join(dir, "moodle")); got != want {
		t.Errorf("%s\nexpected\n%s", got, want)
	}

	// Canvas names each file STUDENT[_LATE]_USERID_FILEID_ORIGINALNAME.
	canvas := []member{
		{"lovelaceada_1_2_lab.zip", string(plain), 0}, {"smithbob_LATE_3_4_raft.go", ada, 0},
		{"smithbob_LATE_3_5_node.go", ada, 0},
		{"hans_5_6_lab.7z", "7z", 0}, {"ida_7_8_a.zip", string(plain), 0}, {"ida_7_9_b.zip",
			string(plain), 0}, {"list.csv", "", 0},
	}
	write("submissions.zip", zipped(t, canvas...))
	for _, m := range canvas {
		write("canvas/"+m.name, []byte(m.body))
	}
	const book = "\ufeffStudent,ID,SIS User ID,SIS Login ID,Section,Raft (77)\n    Points Possible,,,,,100\n\"Lovelace, Ada\",1,,ada,A,\n\"Missing, Mo\",99,,mo,A,\n"
	write("gradebook.csv", []byte(book))
	const wantCanvas = `hans: unreadable: "lab.7z" can't be opened: grade reads zip, tar, tar.gz and tar.bz2
ida: a.zip/lab/go.mod a.zip/lab/raft/raft.go b.zip/lab/go.mod b.zip/lab/raft/raft.go
lovelaceada: lab/go.mod lab/raft/raft.go
missingmo: nothing to grade: nothing was submitted
smithbob: node.go raft.go`
	for _, from := range []string{"submissions.zip", "canvas"} {
		if got := describeSubmissions(t, filepath.Join(dir, from), filepath.Join(dir, "gradebook.csv")); got != wantCanvas {
			t.Errorf("%s:\n%s\nexpected\n%s", from, got, wantCanvas)
		}
	}

	// A file inside Ada's archive belongs to Ada, even if it is named like Bob's upload to Canvas.
	write("ada.zip", zipped(t, member{"smithbob_3_4_raft.go", ada, 0}))
	write("bob.zip", plain)
	if got := describeSubmissions(t, filepath.Join(dir, "ada.zip"), filepath.Join(dir,
		"bob.zip")); got != "ada: smithbob_3_4_raft.go\nbob: lab/go.mod lab/raft/raft.go" {
		t.Error(got)
	}
	write("lovelaceada_1_3_lab.zip", zipped(t, member{"smithbob_3_4_raft.go", ada, 0}))
	if got := describeSubmissions(t, filepath.Join(dir, "lovelaceada_1_3_lab.zip")); got != "lovelaceada: smithbob_3_4_raft.go" {
		t.Error(got)
	}

	// Zoe is only in the roster, so she is listed as having submitted nothing.
	write("class.csv", []byte("student,name\nbob,Bob L\nzoe,Zoe\n"))
	if got := describeSubmissions(t, filepath.Join(dir, "bob.zip"), filepath.Join(dir,
		"class.csv")); got != "bob: lab/go.mod lab/raft/raft.go\nzoe: nothing to grade: nothing was submitted" {
		t.Error(got)
	}
}

// Students with the same name never get each other's grade.
func TestStudentsWithTheSameName(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"all/leewei_1_9_lab.zip", "all/leewei_2_8_lab.zip", "plain/leewei.zip"} {
		writeFile(t, filepath.Join(dir, name), submissionZip(t, ada))
	}
	book := filepath.Join(dir, "book.csv")
	writeFile(t, book, []byte("Student,ID,Section\n\"Lee, Wei\",1,A\n\"Lee, Wei\",2,A\n"))

	class, err := FindStudents([]string{filepath.Join(dir, "all"), book})
	if err != nil {
		t.Fatal(err)
	}
	var ids []string
	for _, s := range class.Students {
		ids = append(ids, s.ID)
	}
	if d := cmp.Diff([]string{"leewei 1", "leewei 2"}, ids); d != "" {
		t.Errorf("the IDs of Students (-want +got):\n%s", d)
	}
	if s, want := class.Students, "Lee, Wei"; len(s) > 0 && s[0].Name != want {
		t.Errorf("Students[0].Name = %q, want %q", s[0].Name, want)
	}

	// The name leewei.zip has no user ID and fits both students, so it counts as a third student.
	class, err = FindStudents([]string{filepath.Join(dir, "plain"), book})
	if err != nil || len(class.Students) != 3 {
		t.Errorf("%v, %+v", err, class)
	}
}

// rejectingExecutor is an Executor that rejects every submission as too slow, without compiling it.
type rejectingExecutor struct{}

func (rejectingExecutor) Grade(_ context.Context, keys []string, job func(string) (*Job, error), done func(string,
	*Reply) error) error {
	for _, key := range keys {
		j, err := job(key)
		if err == nil {
			rejection := &verdict.Rejection{Verdict: verdict.TooSlow}
			err = done(key, &Reply{Record: newRecord(&j.Spec, j.Submission).reject(rejection).JSON()})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// A class of 200 students yields 200 rows in grades.csv, with file names in the styles of several learning management
// systems. Grading one student again changes only that student's row.
func TestEveryStudentHasARow(t *testing.T) {
	dir := t.TempDir()
	out := t.TempDir()
	for i := range 200 {
		name := fmt.Sprintf([]string{
			"s%d_%[1]d_1_lab.zip", "s%d_LATE_%[1]d_1_raft.go", "s%d_%[1]d_1_lab.rar",
			"s%d_%[1]d_assignsubmission_file/lab.zip", "s%d_%[1]d_assignsubmission_file_lab.zip",
			"Lab_s%d_attempt_2026-10-01-21-40-00_lab.zip", "s%d/raft.go", "s%d.zip", "s%d.tar.xz",
			"s%d_%[1]d_text.html",
		}[i%10], i)
		b := []byte(ada)
		if strings.HasSuffix(name, ".zip") {
			b = submissionZip(t, fmt.Sprintf("package raft // %d\n", i))
		}
		writeFile(t, filepath.Join(dir, name), b)
	}

	run := func(args ...string) *GradeBook {
		t.Helper()
		class, err := FindStudents(args)
		if err != nil {
			t.Fatal(err)
		}
		o := mockOptions(t, out)
		o.Class = class
		o.Executor = rejectingExecutor{}
		if _, err := Run(t.Context(), o); err != nil {
			t.Fatal(err)
		}
		b, err := Report(o.Store, o.Course, o.Lab, time.Now(), nil)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}

	if b := run(dir); len(b.Students) != 200 {
		t.Errorf("%d rows", len(b.Students))
	}
	before, err := os.ReadFile(filepath.Join(out, "grades.csv"))
	if err != nil {
		t.Fatal(err)
	}

	writeFile(t, filepath.Join(dir, "s0_0_1_lab.zip"), submissionZip(t, "package raft // better\n"))
	run(filepath.Join(dir, "s0_0_1_lab.zip"))
	after, err := os.ReadFile(filepath.Join(out, "grades.csv"))
	if err != nil {
		t.Fatal(err)
	}

	a := strings.Split(string(before), "\n")
	b := strings.Split(string(after), "\n")
	if len(a) != len(b) {
		t.Fatalf("%d rows after grading one student again, %d before", len(b), len(a))
	}
	for i := range a {
		if changed := a[i] != b[i]; changed != strings.HasPrefix(a[i], `"s0",`) {
			t.Errorf("row %d:\n%s\n%s", i, a[i], b[i])
		}
	}
}

func TestArchiveWithOneCloneGetsANote(t *testing.T) {
	clone := zipped(t, member{"ada/.git/HEAD", "", 0}, member{"ada/raft/raft.go", ada, 0})
	for name, notes := range map[string]int{"bob.zip": 1, "ada.zip": 0, "submissions.zip": 0} {
		path := filepath.Join(t.TempDir(), name)
		writeFile(t, path, clone)
		class, err := FindStudents([]string{path})
		if err != nil {
			t.Fatal(err)
		}
		if len(class.Notes) != notes {
			t.Errorf("%s: expected %d notes, got %v", name, notes, class.Notes)
		}
	}
}
