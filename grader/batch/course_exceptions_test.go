package batch

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
)

// The instructors' guide has an example course file under "Exceptions and appeals". It drops the test figure8, gives
// full marks for agreement/backup, extends Ada's deadline, and sets Bob's points to 80. These settings must show in
// the grades, the feedback and grades.csv.
func TestExceptionsInGuide(t *testing.T) {
	guide, err := os.ReadFile("../../docs/instructors/course-file.md")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(guide), "## Exceptions and appeals\n\n```toml\n")
	text, _, _ := strings.Cut(rest, "```")
	c, err := ParseCourse("grade.toml", []byte("due = 2026-10-01T12:00:00Z\n[late]\nper_day = 10\n"+text))
	if err != nil {
		t.Fatal(err)
	}
	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Validate("grade.toml", lab); err != nil {
		t.Fatal(err)
	}

	res := &grader.Result{} // every test fails
	for _, p := range lab.Parts {
		pr := grader.PartResult{Name: p.Name, Status: grader.Failed}
		for _, x := range p.Tests {
			pr.Tests = append(pr.Tests, grader.TestResult{Part: p.Name, Name: x.Name,
				Status: grader.Failed, Max: x.Points, Failure: &grader.Failure{}})
		}
		res.Parts = append(res.Parts, pr)
	}
	grade := func(id string) *Grade {
		late := time.Date(2026, 10, 3, 0, 0, 0, 0, time.UTC)
		return gradeOf(c, lab, Entry{Student: Student{ID: id, Submitted: late}}, &Record{Verdict: verdict.Graded, Result: res})
	}

	ada := grade("ada")
	bob := grade("Bob Smith")
	cy := grade("cy")
	type lateness struct {
		LateDays int
		Final    float64
	}
	if d := cmp.Diff(lateness{LateDays: 0, Final: ada.Points}, lateness{ada.LateDays, ada.Final}); d != "" {
		t.Errorf("ada, who has an extension (-want +got):\n%s", d)
	}
	if cy.LateDays != 2 {
		t.Errorf("cy: LateDays = %d, want 2", cy.LateDays)
	}
	if cy.Points == 0 {
		t.Error("cy: Points = 0, want the points of agreement/backup")
	}
	if cy.Final >= cy.Points {
		t.Errorf("cy: Final = %g, want less than the %g points before the deduction", cy.Final, cy.Points)
	}
	if bob.Final != 80 || !strings.Contains(fmt.Sprint(bob.Exceptions), "appeal of 12 October") {
		t.Errorf("%g, %v", bob.Final, bob.Exceptions)
	}

	full := 0
	for _, x := range cy.Tests {
		if x.Name == "figure8" {
			t.Error("a dropped test counts")
		}
		if x.Points > 0 && x.ID() == "agreement/backup" {
			full++
		}
	}
	if full != 1 {
		t.Errorf("cy has points for agreement/backup %d times, want once", full)
	}

	shown, _ := cy.visibleResult(false)
	for _, p := range shown.Parts {
		for _, x := range p.Tests {
			if x.Name == "figure8" || (x.Name == "backup" && x.Status != grader.Passed) {
				t.Errorf("the student sees %s/%s: %s", x.Part, x.Name, x.Status)
			}
		}
	}

	b := &GradeBook{Students: []*Grade{ada, bob}}
	csv := string(b.csv())
	for _, want := range []string{"80 points instead of", "extension until 2026-10-08 23:59 -04:00: was ill"} {
		if !strings.Contains(csv, want) {
			t.Errorf("want %q in grades.csv:\n%s", want, csv)
		}
	}

	// An exception for a student who isn't in the class is noticed.
	c.Students["eve"] = &StudentRules{}
	b.folder = folderOf(c, ada.Entry, bob.Entry)
	if !slices.Contains(b.folder.unknownNames, "eve") {
		t.Error(b.folder.unknownNames)
	}

	// Invalid exceptions are rejected.
	for text, want := range map[string]string{
		"[students.ada]\npoints = 3\n":                              "grade.toml:1: students.ada: an exception needs a reason",
		"[students.ada]\ndue = 2026-10-08T23:59:00\nreason = \"x\"": "time zone",
		"[tests]\ndrop = [\"election/typo\"]":                       `no part or test "election/typo"`,
	} {
		c, err := ParseCourse("grade.toml", []byte(text))
		if err == nil {
			err = c.Validate("grade.toml", lab)
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, expected %s", text, err, want)
		}
	}
}

// A course file may name tests that no longer exist. Its settings then apply to the tests that replaced them.
func TestCourseKnowsReplacedTests(t *testing.T) {
	lab, err := grader.ReadLab(fstest.MapFS{
		"lab.star": {Data: []byte(`lab(name = "mine", parts = ["p.star"])`)},
		"p.star": {Data: []byte(`part("p", points = 10)
test(lambda c: None, name = "dropped", replaces = ["q/a"])
test(lambda c: None, name = "merged", replaces = ["p/b", "p/c"])`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	c, err := ParseCourse("grade.toml", []byte(`tests.drop = ["q/a"]
points = {"p/b" = 3, "p/c" = 4}`))
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Validate("grade.toml", lab); err != nil {
		t.Fatal(err)
	}

	points := make(map[string]float64)
	for _, x := range c.assignmentFor(lab).score(lab, Entry{}, &Record{}).Tests {
		points[x.Name] = x.Max
	}
	for name, want := range map[string]float64{"dropped": 0, "merged": 7} {
		if points[name] != want {
			t.Errorf("%s: Max = %g, want %g", name, points[name], want)
		}
	}
}
