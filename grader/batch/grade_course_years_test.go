package batch

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch/internal/roster"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
)

// MIT's lab of 2020 lacks the part "compaction", which is worth 20 points. It doesn't count in a class of that year. A
// class that an earlier release stored without a year keeps its maximum, and the instructor is told.
func TestPartsThatAYearLacks(t *testing.T) {
	const year = "6.824-2020"
	lab := mustOpenLab(t, "raft")
	res := &grader.Result{Edition: year, Parts: []grader.PartResult{
		{Name: "election", Status: grader.Passed}, {Name: "compaction", Status: grader.Absent},
	}}

	for _, c := range []struct {
		spec  Spec
		most  float64
		notes int
	}{{Spec{Edition: year}, 80, 0}, {Spec{Year: year}, 80, 0}, {Spec{}, 100, 1}} {
		c.spec.Hash = lab.Hash
		a := newAssignment(new(Course), lab, classYear{ofTests: year})
		b := &GradeBook{folder: &folder{assignment: a, spec: &c.spec, course: a.course}}
		labOf := b.countedLabFinder(nil)
		for _, r := range []*Record{{Verdict: verdict.Graded, Result: res, Spec: c.spec}, {Verdict: verdict.NoBuild, Spec: c.spec}} {
			g := a.score(labOf(r), Entry{}, r)
			g.student = new(roster.Student)
			b.Students = append(b.Students, g)
			if g.Max != c.most {
				t.Errorf("%+v, %s: the maximum is %g, want %g", c.spec, r.Verdict, g.Max, c.most)
			}
		}

		b.newReview().checkYear()
		if len(b.Unresolved) != c.notes {
			t.Errorf("%+v: got the notes %v, want %d", c.spec, b.Unresolved, c.notes)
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
		if got := mostFrequentYear(class); got != edition {
			t.Errorf("the class has the edition %q, want %s", got, edition)
		}
	}
}

func TestFeedbackUsesTheNamesOfTheClassYear(t *testing.T) {
	lab := mustOpenLab(t, "kvraft")
	res := &grader.Result{Edition: "6.5840-2023", Parts: []grader.PartResult{{
		Name: courselabs.PartsInYear(lab, "3A", "6.5840-2023")[0], Course: "3A",
		Tests: []grader.TestResult{{MITName: "TestBasic3A"}},
	}}}
	useNamesOfYear(res, lab, "6.5840-2024")

	type names struct{ Edition, Course, MITName string }
	got := names{res.Edition, res.Parts[0].Course, res.Parts[0].Tests[0].MITName}
	if d := cmp.Diff(names{"6.5840-2024", "4A", "TestBasic4A"}, got); d != "" {
		t.Errorf("the names (-want +got):\n%s", d)
	}
}
