package batch

import (
	"slices"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/internal/i18n"
)

// With the setting hide_lines, students see the description of a failure's cause, but not its source lines. The stored
// result keeps the lines.
func TestCourseWithholdsLines(t *testing.T) {
	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	part := lab.Parts[0]
	found := &grader.Cause{What: i18n.Verbatim("votes twice"), Lines: []grader.CauseLine{{File: "raft.go", Line: 7}}}
	res := &grader.Result{Parts: []grader.PartResult{{Name: part.Name, Tests: []grader.TestResult{
		{Part: part.Name, Name: part.Tests[0].Name, Status: grader.Failed, Failure: &grader.Failure{
			Explanation: grader.Explanation{Cause: found},
		}},
	}}}}

	for file, want := range map[string]int{"": 1, "[feedback]\nhide_lines = true": 0} {
		c, err := ParseCourse("course.toml", []byte(file))
		if err != nil {
			t.Fatal(err)
		}
		shown, _ := c.Apply(lab, res, time.Time{})
		if got := shown.Parts[0].Tests[0].Failure.Cause; len(got.Lines) != want || got.What != found.What {
			t.Errorf("%q: the cause is %+v, want its step with %d lines", file, got, want)
		}
	}

	if len(found.Lines) != 1 {
		t.Error("the stored result lost its lines")
	}
}

// A failed test with full marks still shows the advice from its passing runs.
func TestFullMarksWithholdLines(t *testing.T) {
	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	c, err := ParseCourse("course.toml", []byte("feedback.hide_lines = true\ntests.full_marks = ['election/*']"))
	if err != nil {
		t.Fatal(err)
	}
	found := &grader.Cause{Lines: []grader.CauseLine{{File: "raft.go", Line: 7}}}
	runs := []grader.RunResult{{Status: grader.Passed, Harmless: []grader.HarmlessViolation{{Cause: found}}}}
	res := &grader.Result{Parts: []grader.PartResult{{Name: "election", Tests: []grader.TestResult{
		{Part: "election", Name: lab.Parts[0].Tests[0].Name, Status: grader.Failed, Runs: runs},
	}}}}

	shown, _ := c.Apply(lab, res, time.Time{})
	if got := shown.Parts[0].Tests[0].Runs[0].Harmless[0].Cause; got != nil {
		t.Errorf("the advice has the cause %+v", got)
	}
}

// WithoutLines must remove each remark in Failure.Evidence that reveals a source line. Current results also list these
// remarks in EvidenceWithLines, so their wording doesn't matter. Older results lack that field, so their remarks are
// recognized by their text when the record is read.
func TestEvidenceWithLinesIsWithheldInAnyWording(t *testing.T) {
	marked := i18n.Verbatim("a goroutine was paused at raft.go:7")
	other := i18n.Verbatim("server 1 printed: x")
	stored := []i18n.Text{ // as written by releases without EvidenceWithLines
		i18n.Verbatim("grade vet, raft.go:7: the lock is never released"),
		i18n.Verbatim("grade held a goroutine of server 1 at raft.go:7, from 0.958 s to 1.473 s."),
	}

	for _, f := range []*grader.Failure{
		{Explanation: grader.Explanation{
			Evidence: []i18n.Text{other, marked}, EvidenceWithLines: []i18n.Text{marked},
		}},
		{Explanation: grader.Explanation{Evidence: append(stored, other)}},
	} {
		r := &Record{Format: RecordFormat, Verdict: verdict.Graded, Key: new(Spec).Key(""), Result: &grader.Result{
			Parts: []grader.PartResult{{Tests: []grader.TestResult{{Failure: f}}}},
		}}
		r, err := ParseRecord(r.JSON())
		if err != nil {
			t.Fatal(err)
		}
		got := view.WithoutLines(&r.Result.Parts[0].Tests[0]).Failure
		if !slices.Equal(got.Evidence, []i18n.Text{other}) || got.EvidenceWithLines != nil {
			t.Errorf("%v became %v and %v", f.Evidence, got.Evidence, got.EvidenceWithLines)
		}
	}
}
