package student

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/screen"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/internal/learn/repair"
	"github.com/raftlab/raftlab/grader/internal/learn/steps"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/i18n"
)

func TestBrokenRuleTakesNoProgressAway(t *testing.T) {
	last := len(steps.All())
	for _, c := range []struct {
		name           string
		after, reached int
		brokenRule     *repair.Verdict
		mayAdvance     bool
	}{
		{"the current exam", 9, 9, &repair.Verdict{}, false},
		{"an earlier exam", 9, 10, &repair.Verdict{}, true},
		{"the last exam", last, last, &repair.Verdict{}, true},
		{"a failed test in the last exam", last, last, nil, false},
	} {
		exam := &examWatch{
			labWatch: labWatch{watchSession: &watchSession{}},
			steps:    &stepsWatch{furthest: exerciseStage(c.reached)},
			after:    steps.All()[c.after-1],
		}
		exam.last = watchResult{subject: exam, res: result("a"), brokenRule: c.brokenRule}
		if got := exam.mayAdvance(); got != c.mayAdvance {
			t.Errorf("%s: mayAdvance is %v", c.name, got)
		}
	}
}

func TestFailureOfEmptyMethodsStaysHiddenOnceTheyAreWritten(t *testing.T) {
	res := result("a")
	res.Parts[0].Tests[0].Failure = &grader.Failure{}
	for _, hadEmptyMethods := range []bool{false, true} {
		session := &watchSession{g: &grading{}}
		session.g.source.Dir = t.TempDir() // no method in this folder is empty
		exam := &examWatch{labWatch: labWatch{watchSession: session}, after: steps.All()[8], rewrites: true}
		exam.last = watchResult{subject: exam, res: res, explainable: res, hadEmptyMethods: hadEmptyMethods}
		if hidden := exam.failedTest() == nil; hidden != hadEmptyMethods {
			t.Errorf("hadEmptyMethods is %v, but hidden is %v", hadEmptyMethods, hidden)
		}
	}
}

func TestMovesThatDontFitFollowTheHeadline(t *testing.T) {
	page := screen.Page{Head: "Exam", More: "Space more"}
	const needed = len(" p back   q quit   Space more")
	for _, c := range []struct {
		columns    int
		head, keys string
	}{
		{0, "Exam", "p back   q quit"},
		{needed, "Exam", "p back   q quit"},
		{needed - 1, "Exam   p back", "q quit"},
	} {
		got := withKeys(page, []string{"p back"}, []string{"q quit"}, c.columns)
		if got.Head != c.head || got.Keys != c.keys {
			t.Errorf("%d columns: got %q and %q, expected %q and %q", c.columns, got.Head, got.Keys, c.head, c.keys)
		}
	}
}

func TestShortenedQuoteKeepsTheMistake(t *testing.T) {
	for mistake := range 8 {
		var lines []view.Line
		for i := range 8 {
			lines = append(lines, view.Line{
				File: "raft/election.go", Line: 10 + i, Function: "RequestVote", Text: "rf.persist()",
				Note: i18n.Verbatim(strings.Repeat("x=1, ", 20)),
			})
		}
		lines[mistake].Text = "mistake()"
		lines[mistake].IsPlace, lines[mistake].IsFocus = true, true

		for rows := 4; rows <= maxFailureRows; rows++ {
			quote := fitQuote(lines, rows, report.Options{Width: 80})
			if strings.Count(quote, "\n") > rows || !strings.Contains(quote, "mistake()") {
				t.Errorf("want the mistake within %d rows, got:%s", rows, quote)
			}
		}
	}
}
