package blame

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/raftlab/raftlab/grader"
)

// This file tells the website which exercise a learner should fix. An exercise is a gap in the source code that the
// learner fills in. It has a unit test, called its "own check", and is also covered by tests that run a whole cluster.
// In site/src/base/go.d.ts, Question and Answer are BlameQuestion and BlameAnswer.

// A Question asks which exercise caused some tests to fail. The website asks twice: right after the tests fail, and
// again when the cause of the failure is known.
type Question struct {
	Folder
	UpTo   int                  `json:"upTo"`   // the number of exercises that were checked
	Failed []*grader.TestResult `json:"failed"` // one result for each failed run
	// Explained is the first cluster test's failure with its cause. It is nil in the first question.
	Explained *grader.Failure `json:"explained,omitempty"`
}

// An Answer identifies the exercise to fix, and the source lines that the editor should highlight.
type Answer struct {
	Step    int    `json:"step"` // the number of the exercise, or 0 if it is unknown
	Kind    kind   `json:"kind"`
	Lines   []Line `json:"lines"`            // the lines to highlight in the exercise's gap; never nil
	Shown   int    `json:"shown"`            // the index in Failed of the failure to show
	Cluster int    `json:"cluster"`          // the index in Failed of the run to explain and replay, or -1
	ByCause bool   `json:"byCause"`          // Step comes from Question.Explained, so show that failure instead
	Shared  []int  `json:"shared,omitempty"` // set if two exercises have code in the function that failed
}

// A kind classifies the problem with the exercise in an Answer.
type kind string

const (
	unwritten kind = "unwritten" // the learner has not filled in the gap yet
	wrong     kind = "wrong"     // the exercise's own check failed
	probable  kind = "probable"  // only cluster tests failed, or two exercises share the function
)

// Answer chooses an exercise in the same way as [Folder.Blame]. In addition, it uses the line of a crash if the
// failure's cause has no source lines.
func (q Question) Answer() (Answer, error) {
	if q.UpTo < 1 || q.UpTo > len(q.Steps) {
		return Answer{}, fmt.Errorf("the step must be between 1 and %d, got %d", len(q.Steps), q.UpTo)
	}
	if len(q.Failed) == 0 {
		return Answer{}, errors.New("no test has failed")
	}

	a := Answer{Kind: probable, Lines: []Line{}, Cluster: slices.Index(q.Failed, ClusterFailure(q.Failed))}
	if v := q.blameByOwnChecks(q.UpTo, q.Failed); v.Test != nil {
		a.Step = v.Step
		a.Shown = slices.Index(q.Failed, v.Test)
		a.Shared = v.shared
		if q.Untouched(v.Step) {
			// Offer no cluster run, because it would only show that the code is missing.
			a.Kind = unwritten
			a.Cluster = -1
			return a, nil
		}
		if v.shared == nil {
			a.Kind = wrong
		}
		a.Lines = q.linesIn(v.Step, v.Test.Failure)
	}

	if q.Explained == nil {
		return a, nil
	}
	if a.Step == 0 {
		a.Step = q.soleExerciseAt(q.UpTo, linesOf(q.Explained))
		a.ByCause = a.Step > 0
	}
	if a.Step > 0 && len(a.Lines) == 0 {
		a.Lines = q.linesIn(a.Step, q.Explained)
	}
	return a, nil
}

// linesIn returns the lines in an exercise's gap that a failure points to, without duplicates.
func (f Folder) linesIn(step int, failure *grader.Failure) []Line {
	lines := []Line{}
	for _, l := range linesOf(failure) {
		seen := slices.ContainsFunc(lines, func(other Line) bool { return other.Line == l.Line })
		if !seen && f.exerciseAt(l.File, l.Line) == step {
			if len(lines) == 0 && l.Role == grader.CallerRole {
				// The label "called from here" refers to the previous line in the list. No previous line is
				// highlighted here, so drop the label.
				l = Line{File: l.File, Line: l.Line}
			}
			lines = append(lines, l)
		}
	}
	return lines
}

var fileAndLine = regexp.MustCompile(`([\w/]+\.go):(\d+)`)

// linesOf returns the source lines of a failure's cause, or else the line at which the code crashed.
func linesOf(failure *grader.Failure) []Line {
	if lines := causeLines(failure); lines != nil {
		return lines
	}

	m := fileAndLine.FindStringSubmatch(cmp.Or(failure.Code, failure.Message.In("en")))
	if m == nil {
		return nil
	}
	line, _ := strconv.Atoi(m[2]) // on overflow, the line is too large to match any gap
	return []Line{{File: m[1], Line: line}}
}
