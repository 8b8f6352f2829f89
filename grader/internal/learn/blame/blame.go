// Package blame decides which exercise contains the mistake when a learner's Raft fails a test.
//
// A learner builds Raft in numbered exercises, which are shown as "Step 1", "Step 2" and so on. Each exercise ([Step])
// fills in one gap in the source code. Each exercise also has its "own check", a unit test of the function with that
// gap. All other tests run a whole cluster, and depend on all exercises so far.
//
// The grade command calls [Folder.Blame]. The website calls [Question.Answer] through package web, so both follow the
// same logic.
//
// Callers pass in the description of the exercises. This package must not import package steps, because that would put
// the solutions into the website's grader.
package blame

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
)

// OwnPart is the name of the lab part that contains the exercises' own checks. An own check is a unit test that calls
// one exercise's function on prepared states. All other tests run a whole cluster, so a mistake in any exercise can
// break them.
const OwnPart = "own"

// A Verdict identifies the exercise that the learner should fix.
type Verdict struct {
	Test *grader.TestResult // the failure to show
	Step int                // the number of the exercise, or 0 if it is unknown
	// Sure means that the mistake is certainly in this exercise's function. If an earlier exercise has code in the
	// same function, the mistake may be in either of the two.
	Sure bool
	// Cause is set if the exercise was identified from the diagnosed cause of the failure. Cause.Lines is reduced to
	// the lines in the exercise's code.
	Cause *grader.Cause

	// shared is set if two exercises have code in the function that failed. It lists the exercise whose own check
	// failed, and then the later exercise.
	shared []int
}

// Blame returns the verdict for the failed tests of the first n exercises. The verdict's Test is nil if no test
// failed.
//
// Blame prefers the earliest exercise whose own check (its unit test) failed. If all these checks passed, Blame looks
// at the source lines that caused the first failure. It names an exercise only if exactly one exercise contains any of
// those lines.
func (f Folder) Blame(n int, failed []*grader.TestResult) Verdict {
	if v := f.blameByOwnChecks(n, failed); v.Test != nil {
		return v
	}

	t := ClusterFailure(failed)
	if t == nil {
		return Verdict{}
	}
	step := f.soleExerciseAt(n, causeLines(t.Failure))
	if step == 0 {
		return Verdict{Test: t}
	}

	// Of several causes, the verdict gets the first one that has lines in the exercise.
	v := Verdict{Test: t, Step: step}
	for _, c := range t.Failure.Causes() {
		var own []grader.CauseLine
		for _, l := range c.Lines {
			if f.exerciseAt(l.File, l.Line) == step {
				own = append(own, l)
			}
		}
		if own != nil && v.Cause == nil {
			v.Cause = new(*c)
			v.Cause.Lines = own
		}
	}
	return v
}

// blameByOwnChecks returns the verdict for the earliest exercise whose own check failed, or the zero Verdict.
func (f Folder) blameByOwnChecks(n int, failed []*grader.TestResult) Verdict {
	for _, s := range f.Steps[:n] {
		for _, t := range failed {
			if t.Part == OwnPart && t.Name == s.Name {
				return f.blameWithinFunction(n, s.Number, t)
			}
		}
	}
	return Verdict{}
}

// blameWithinFunction returns the verdict for an exercise whose unit test failed with the result t. The test calls a
// whole function, so the mistake may also be in a later exercise that added code to that function.
func (f Folder) blameWithinFunction(n, step int, t *grader.TestResult) Verdict {
	later := f.findExerciseAbove(step)
	if later == 0 || f.Untouched(step) {
		return Verdict{Test: t, Step: step, Sure: true}
	}

	// Either exercise may contain the mistake. Prefer the later one, because the learner wrote it last, but only if it
	// is among the n exercises being checked.
	v := Verdict{Test: t, Step: step, shared: []int{step, later}}
	if later <= n {
		v.Step = later
		v.Sure = true
	}
	return v
}

// A Line is a line of the learner's code that a failure points to.
type Line struct {
	File string    `json:"file"`
	Line int       `json:"line"`
	Role i18n.Text `json:"role,omitzero"`
}

func causeLines(failure *grader.Failure) (lines []Line) {
	for _, c := range failure.Causes() {
		for _, l := range c.Lines {
			lines = append(lines, Line{l.File, l.Line, l.Role})
		}
	}
	return lines
}

// soleExerciseAt returns the number of the exercise whose gap contains some of the lines. It considers only the first
// n exercises, and returns 0 if none or several of them match.
func (f Folder) soleExerciseAt(n int, lines []Line) (suspect int) {
	for _, l := range lines {
		switch step := f.exerciseAt(l.File, l.Line); {
		case step == 0 || step > n:
			// Ignore lines in the provided code and in later exercises. A cause may point to a later exercise just
			// because the learner hasn't written it yet.
		case suspect != 0 && suspect != step:
			return 0
		default:
			suspect = step
		}
	}
	return suspect
}

// ClusterFailure returns the first failed test that runs a whole cluster, or nil. Unlike the unit test of an exercise,
// a cluster test can have a diagnosed cause, and its run is worth replaying.
func ClusterFailure(failed []*grader.TestResult) *grader.TestResult {
	if i := slices.IndexFunc(failed, func(t *grader.TestResult) bool { return t.Part != OwnPart }); i >= 0 {
		return failed[i]
	}
	return nil
}
