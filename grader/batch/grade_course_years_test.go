package batch

import (
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader"
)

// MIT's lab of 2020 lacks the part "compaction", which is worth 20 points. If the instructor configured that year, the
// maximum drops to 80. If the year was only detected from the code, the maximum stays 100, and the instructor gets a
// note.
func TestPartsThatAYearLacks(t *testing.T) {
	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	res := &grader.Result{Edition: "6.824-2020", Parts: []grader.PartResult{
		{Name: "election", Status: grader.Passed}, {Name: "compaction", Status: grader.Absent},
	}}

	for _, c := range []struct {
		chosen string
		most   float64
		notes  int
	}{{"6.824-2020", 80, 0}, {"", 100, 1}} {
		graded := &Record{Verdict: Graded, Result: res, Spec: Spec{Profile: c.chosen}}
		broken := &Record{Verdict: NoBuild, Spec: Spec{Profile: c.chosen}}
		var b GradeBook
		absent := b.absentParts(map[string]*Record{"a": graded, "b": broken})
		for _, r := range []*Record{graded, broken} {
			if g := new(Course).score(withoutParts(lab, absent[r.Spec.Profile]), Entry{}, r); g.Max != c.most || len(b.Notes) != c.notes {
				t.Errorf("edition %q, %s: the maximum is %g, with %d notes; expected %g and %d", c.chosen, r.Verdict, g.Max, len(b.Notes), c.most, c.notes)
			}
		}
	}
}

// The sharded service has different tests in different course years. Tests of other years must cost no points.
func TestOnlyTheTestsOfASubmissionsYearCount(t *testing.T) {
	lab, err := OpenLab("shardkv")
	if err != nil {
		t.Fatal(err)
	}
	course := &Course{Parts: []string{"shards"}, Points: map[string]float64{"shards": 50}}

	for _, edition := range []string{"6.5840-2023", "6.5840-2024", "6.5840-2026"} {
		res := resultFailing(lab.ForEdition(edition)).Only(func(t *grader.TestResult) bool { return t.Part == "shards" })
		res.Edition = edition
		if shown, _ := course.Apply(lab, res, time.Time{}); shown.Points != 50 || shown.Max != 50 {
			t.Errorf("%s: %g of %g points, want 50 of 50", edition, shown.Points, shown.Max)
		}

		class := map[string]*Record{"graded": {Result: res}, "broken": {}, "empty": {}}
		if got := mostCommonYear(class); got != edition {
			t.Errorf("the class has the edition %q, want %s", got, edition)
		}
	}
}
