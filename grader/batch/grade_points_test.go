package batch

import (
	"errors"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/ledger"
)

// A course file may use MIT's names for the lab's parts, and the former names of tests. Each case maps a course file
// to the maximum points that it should yield. The whole lab has 100 points. MIT's 3A is our part "election" (20
// points), and 3C covers "persistence" (20) and "partition" (15). The test old_logs has moved from "election" to
// "agreement".
func TestPointsFollowNamesOfPartsAndTests(t *testing.T) {
	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	agreement := lab.Parts[1] // all tests of this part have equal points
	oldLogs := agreement.Points / float64(len(agreement.Tests))

	for course, want := range map[string]float64{
		`parts = ["3A"]`:                                     20,
		`parts = ["3C"]`:                                     35,
		"parts = ['3C']\npoints = {3C = 30}":                 30,
		"parts = ['persistence']\npoints = {3C = 30}":        30,
		"parts = ['3C']\npoints = {3C = 30, partition = 10}": 40,
		"points = {3A = 1, 3B = 1, 3C = 1, 3D = 1}":          4,
		"tests.drop = ['election/*']":                        80,
		"tests.drop = ['election/old_logs']":                 round(100 - oldLogs),
		"points = {'election/old_logs' = 10}":                round(110 - oldLogs),
	} {
		c, err := ParseCourse("grade.toml", []byte(course))
		if err != nil {
			t.Fatal(err)
		}
		spec, err := NewSpec(c, lab, "")
		if err := errors.Join(err, c.Validate("grade.toml", lab)); err != nil {
			t.Fatal(err)
		}
		if got := c.assignmentFor(lab).score(lab, Entry{}, &Record{Spec: spec}).Max; got != want {
			t.Errorf("%s\nThe maximum is %g, expected %g", course, got, want)
		}
	}
}

// gradeOf returns the grade of a student with one attempt.
func gradeOf(c *Course, lab *grader.Lab, e Entry, r *Record) *Grade {
	f := folderOf(c, e)
	f.assignment = c.assignmentFor(lab)
	return f.finalGrade(f.Students[0], []*Grade{f.assignment.score(lab, e, r)})
}

func folderOf(c *Course, entries ...Entry) *folder {
	// Store.derive can fail only if the ledger contains results, and this ledger has none.
	f, _ := new(Store).derive(ledger.Log{{Input: inputFromEntries(entries, &Class{})}}, c)
	return f
}

func (b *GradeBook) finalPoints() map[string]float64 {
	all := make(map[string]float64)
	for id, g := range b.asPastBook().gradesByID() {
		all[id] = g.Final
	}
	return all
}
