package batch

import (
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/i18n"
)

// withUnbuilt returns a copy of res in which the test with the given name needs a package that doesn't build.
func withUnbuilt(res *grader.Result, name string) *grader.Result {
	res = res.Only(everyTest)
	tests := res.Parts[0].Tests
	for i, t := range tests {
		if t.Name == name {
			problem := submission.Problem{File: "half.go", Line: 3, Reason: i18n.Verbatim("undefined: missing")}
			tests[i] = grader.TestResult{Part: t.Part, Name: name, Status: grader.Skipped, Max: t.Max, SetsFloor: t.SetsFloor,
				BuildError: &submission.Error{Kind: submission.Compile, Problems: []submission.Problem{problem}}}
		}
	}
	return res.Only(everyTest)
}

func TestAnUnbuiltTestIsScoredLikeAFailedOne(t *testing.T) {
	p := floorProgram(t, "only_harm = True")
	res := withUnbuilt(mustGrade(t, p, grader.Spec{}), "b")
	if got, _ := new(Course).Apply(p.Lab(), res, time.Time{}); got.Points != 3 {
		t.Errorf("got %g points, want the floor of 3", got.Points)
	}

	course := Course{Tests: TestRules{FullMarks: []string{"p/b"}}}
	got, _ := course.Apply(p.Lab(), res, time.Time{})
	if b := got.Parts[0].Tests[1]; b.Points != 1 || b.Status != grader.Passed || b.BuildError != nil {
		t.Errorf("with full_marks, want a passed test with 1 point, got %+v", b)
	}
}

func TestFeedbackMentionsALastAttemptThatBuildsInPart(t *testing.T) {
	p := floorProgram(t, "")
	res := mustGrade(t, p, grader.Spec{})
	c := &Course{Attempts: bestAttempt}
	first, last := Entry{Key: "first"}, Entry{Key: "last"}
	f := folderOf(c, Entry{Student: Student{ID: "ada"}})
	f.assignment = c.assignmentFor(p.Lab())
	g := f.finalGrade(f.Students[0], []*Grade{
		f.assignment.score(p.Lab(), first, &Record{Verdict: verdict.Graded, Result: res}),
		f.assignment.score(p.Lab(), last, &Record{Verdict: verdict.Graded, Result: withUnbuilt(res, "b")}),
	})

	text := string(g.feedbackText(visibility{lang: "en"}))
	for _, want := range []string{"2 of 8 points", "The last attempt could be tested only in part", "undefined: missing"} {
		if !strings.Contains(text, want) {
			t.Errorf("the feedback lacks %q:\n%s", want, text)
		}
	}
}
