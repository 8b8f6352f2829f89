package blame

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/linerole"
)

// A Question is a failed check on the website, which shows a verdict before it knows the cause.
// site/src/grader/api.ts declares the same type, and Answer too.
type Question struct {
	Folder
	UpTo      int                  // how many steps were checked
	Failed    []*grader.TestResult // one for each failed run
	Explained *grader.Failure      // of the ClusterFailure; nil until the search for its cause has ended
}

// An Answer is a verdict with the lines that the editor marks.
type Answer struct {
	Step    int    `json:"step"` // 0 if we aren't sure
	Kind    kind   `json:"kind"`
	Lines   []Line `json:"lines"`            // in the gap of Step; never nil
	Shown   int    `json:"shown"`            // the index in Failed of the failure to show
	Cluster int    `json:"cluster"`          // the index in Failed of the run to explain and watch, or -1
	ByCause bool   `json:"byCause"`          // Explained has named the step, and replaces the failure to show
	Shared  []int  `json:"shared,omitempty"` // two steps that both have code in the function that has failed
}

type kind string

const (
	unwritten kind = "unwritten"
	wrong     kind = "wrong"
	probable  kind = "probable" // no own check has failed, or two steps share the function
)

// Answer follows the rules of [Folder.Blame]. If a cause has no lines, it also counts the line of a crash.
func (q Question) Answer() (Answer, error) {
	if q.UpTo < 1 || q.UpTo > len(q.Steps) {
		return Answer{}, fmt.Errorf("the step must be between 1 and %d, got %d", len(q.Steps), q.UpTo)
	}
	if len(q.Failed) == 0 {
		return Answer{}, errors.New("no test has failed")
	}
	a := Answer{Kind: probable, Lines: []Line{}, Cluster: slices.Index(q.Failed, ClusterFailure(q.Failed))}
	if v := q.blameByOwnChecks(q.UpTo, q.Failed); v.Test != nil {
		a.Step, a.Shown, a.Shared = v.Step, slices.Index(q.Failed, v.Test), v.shared
		if q.Untouched(v.Step) {
			// The cluster would only show that the code is missing.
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

// linesIn returns the lines of a step's gap that a failure points to, each once.
func (f Folder) linesIn(step int, failure *grader.Failure) []Line {
	lines := []Line{}
	for _, l := range linesOf(failure) {
		seen := slices.ContainsFunc(lines, func(other Line) bool { return other.Line == l.Line })
		if !seen && f.exerciseAt(l.File, l.Line) == step {
			if len(lines) == 0 && l.Role == linerole.Caller { // it refers to a line that isn't shown
				l = Line{File: l.File, Line: l.Line}
			}
			lines = append(lines, l)
		}
	}
	return lines
}

var fileAndLine = regexp.MustCompile(`([\w/]+\.go):(\d+)`)

// linesOf returns the lines of a failure's cause, or else the line at which the code has crashed.
func linesOf(failure *grader.Failure) []Line {
	if lines := causeLines(failure); lines != nil {
		return lines
	}
	m := fileAndLine.FindStringSubmatch(cmp.Or(failure.Code, failure.Message.In("en")))
	if m == nil {
		return nil
	}
	line, _ := strconv.Atoi(m[2]) // a number that overflows is in no gap
	return []Line{{File: m[1], Line: line}}
}
