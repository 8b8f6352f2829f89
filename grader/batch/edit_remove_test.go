package batch

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// Students who left the course or came from a wrong roster row stay in the results until they are removed.
func TestRemove(t *testing.T) {
	dir := t.TempDir()
	out := t.TempDir()
	subs := filepath.Join(dir, "submissions")
	list := filepath.Join(dir, "list.csv")
	for _, name := range []string{"ada", "bob"} {
		writeFile(t, filepath.Join(subs, name+".zip"), submissionZip(t, "package raft // "+name+"\n"))
	}
	writeFile(t, list, []byte("student\nada\nBob Smith\nchen\ndana\n")) // "Bob Smith" does not match bob.zip
	store, err := OpenStore(out)
	if err != nil {
		t.Fatal(err)
	}

	// grade removes students, runs a batch, and returns the IDs in the results.
	grade := func(names []string, others bool, args ...string) []string {
		t.Helper()
		class, err := FindStudents(args)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := store.remove(class, names, others); err != nil {
			t.Fatal(err)
		}
		o := mockOptions(t, out)
		o.Class = class
		o.Course = &Course{}
		o.Executor = passingExecutor{o.Lab}
		if _, err := Run(t.Context(), o); err != nil {
			t.Fatal(err)
		}
		b, err := Report(o.Store, o.Course, o.Lab, time.Time{}, nil)
		if err != nil {
			t.Fatal(err)
		}

		var all []string
		for _, g := range b.Students {
			all = append(all, g.ID)
			if _, err := os.Stat(filepath.Join(out, "students", g.ID)); err != nil {
				t.Error(err)
			}
		}
		return all
	}

	// The cases run in order in the same results folder.
	for _, c := range []struct {
		names  []string // the students to remove
		others bool     // whether to also remove everyone who is missing from the input files
		args   []string
		want   []string
	}{
		{nil, false, []string{subs, list}, []string{"Bob Smith", "ada", "bob", "chen", "dana"}},
		{nil, false, []string{subs}, []string{"Bob Smith", "ada", "bob", "chen", "dana"}},
		{[]string{"Chen"}, false, []string{subs}, []string{"Bob Smith", "ada", "bob", "dana"}},
		{[]string{"dana"}, false, []string{subs, list}, []string{"Bob Smith", "ada", "bob", "chen"}},
		{nil, true, []string{subs}, []string{"ada", "bob"}},
	} {
		got := grade(c.names, c.others, c.args...)
		slices.Sort(got)
		if !slices.Equal(got, c.want) {
			t.Errorf("without %q, only these: %v: %q, expected %q", c.names, c.others, got, c.want)
		}
	}
	if left, err := os.ReadDir(filepath.Join(out, "students")); err != nil || len(left) != 2 {
		t.Errorf("folders with feedback: %v, %v", left, err)
	}

	class, err := FindStudents([]string{subs})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := store.remove(class, []string{"dina"}, false); err == nil {
		t.Error("an unknown name was accepted")
	}
}

// A student submits again, and the instructor passes no new export of the Canvas grade book. The earlier export still
// supplies the students and the excuses, but gives no upload.
func TestGradeBookOfEarlierBatch(t *testing.T) {
	dir := t.TempDir()
	out := t.TempDir()
	subs := filepath.Join(dir, "submissions")
	book := filepath.Join(dir, "gradebook.csv")
	again := filepath.Join(dir, "smithbob_813_9077_lab.zip")
	writeFile(t, filepath.Join(subs, "smithbob_813_9035_lab.zip"), submissionZip(t, "package raft // bug\n"))
	writeFile(t, again, submissionZip(t, "package raft\n"))
	writeFile(t, book, []byte("Student,ID,Section,Raft lab (77)\nPoints Possible,,,50\n\"Smith, Bob\",813,A,\n\"Li, Chen\",814,A,EX\n"))

	gradeClass(t, &Course{}, out, subs, book)
	got := gradeClass(t, &Course{}, out, again)
	want := `lichen: Li, Chen, excused
smithbob: Smith, Bob, graded, 100 points
note: Canvas gives 50 points for this assignment, so the grades are scaled from 100 points
`
	if got != want {
		t.Errorf("got:\n%s\nexpected:\n%s", got, want)
	}
	for _, name := range []string{"grades-canvas.csv", "feedback-canvas.zip"} {
		if _, err := os.Stat(filepath.Join(out, name)); err == nil {
			t.Errorf("the earlier %s is still there", name)
		}
	}
}

// A group submits in a later batch, without the roster that lists its members. All members must still get the new
// grade, because the first batch had that roster. This holds whether or not the group submitted before.
func TestGroupSubmitsAgain(t *testing.T) {
	for _, before := range []bool{true, false} {
		dir := t.TempDir()
		out := t.TempDir()
		first := filepath.Join(dir, "first")
		list := filepath.Join(dir, "groups.csv")
		again := filepath.Join(dir, "group1_812_9077_lab.zip")
		if before {
			writeFile(t, filepath.Join(first, "group1_812_9034_lab.zip"), submissionZip(t, "package raft // bug\n"))
		}
		writeFile(t, filepath.Join(first, "group2_813_9035_lab.zip"), submissionZip(t, "package raft // another bug\n"))
		writeFile(t, again, submissionZip(t, "package raft\n"))
		writeFile(t, list, []byte("name,group\nAda Lovelace,group1\nChen Li,group1\nBob Smith,group2\n"))
		book := filepath.Join(dir, "gradebook.csv")
		writeFile(t, book, []byte("Student,ID,Section,Raft lab (77)\nPoints Possible,,,50\n\"Lovelace, Ada\",812,A,\n\"Li, Chen\",814,A,\n\"Smith, Bob\",813,A,\n"))

		gradeClass(t, &Course{}, out, first, list, book)
		for _, args := range [][]string{{again}, {again, book}, {book}} {
			got := gradeClass(t, &Course{}, out, args...)
			step := fmt.Sprintf("submitted before: %v, %q", before, args)
			if n := strings.Count(got, ", graded, "); n != 3 {
				t.Errorf("%s: %d students are graded, want 3:\n%s", step, n, got)
			}
			if strings.Contains(got, "nothing to grade") {
				t.Errorf("%s: want no student with nothing to grade:\n%s", step, got)
			}
			const rows = "\"Lovelace, Ada\",812,A,50\n\"Li, Chen\",814,A,50\n\"Smith, Bob\",813,A,48.14\n"
			if slices.Contains(args, book) && !strings.Contains(got, rows) {
				t.Errorf("%s: want the rows\n%sin:\n%s", step, rows, got)
			}
		}
	}
}
