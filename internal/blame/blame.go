// Package blame decides which step of a learner's Raft has the mistake, for the command and the website.
//
// Its callers describe the steps. It must not read them from labs/steps, because that would put the
// solutions into the website's grader.
package blame

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
)

// OwnPart is the part with each step's own check, which calls the step's function on prepared states.
// All other tests run a whole cluster, so a mistake in any step can break them.
const OwnPart = "own"

// A Verdict says which step to fix.
type Verdict struct {
	Test  *grader.TestResult // the failure to show
	Step  int                // 0 if we aren't sure
	Sure  bool               // the mistake is in Step or in its SameFunction
	Cause *grader.Cause      // that has named the step, with only the lines in its gap

	shared []int // the step whose own check has failed and a later one, if both have code in that function
}

// Blame returns the verdict on the failed tests of the first n steps. Its Test is nil if no test has failed.
//
// It names the earliest step whose own check fails. Without one, it names a step only if the first
// failure's cause has lines in that step's gap and in no other.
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
	cause := *t.Failure.Cause
	cause.Lines = nil
	for _, l := range t.Failure.Cause.Lines {
		if f.exerciseAt(l.File, l.Line) == step {
			cause.Lines = append(cause.Lines, l)
		}
	}
	return Verdict{Test: t, Step: step, Cause: &cause}
}

// blameByOwnChecks returns the verdict on the earliest step whose own check fails, or the zero Verdict.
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

// blameWithinFunction chooses among the steps in the function that a step's own check has called.
func (f Folder) blameWithinFunction(n, step int, t *grader.TestResult) Verdict {
	later := f.findExerciseAbove(step)
	if later == 0 || f.Untouched(step) {
		return Verdict{Test: t, Step: step, Sure: true}
	}
	// Either step can have the mistake. The later one comes first, because the learner wrote it last,
	// unless it isn't among the first n.
	v := Verdict{Test: t, Step: step, shared: []int{step, later}}
	if later <= n {
		v.Step, v.Sure = later, true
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
	if failure.Cause != nil {
		for _, l := range failure.Cause.Lines {
			lines = append(lines, Line{l.File, l.Line, l.Role})
		}
	}
	return lines
}

// soleExerciseAt returns the only one of the first n steps whose gap has some of the lines, or 0.
func (f Folder) soleExerciseAt(n int, lines []Line) (suspect int) {
	for _, l := range lines {
		switch step := f.exerciseAt(l.File, l.Line); {
		case step == 0 || step > n: // an unfinished Raft also breaks the rules of later steps
		case suspect != 0 && suspect != step:
			return 0
		default:
			suspect = step
		}
	}
	return suspect
}

// ClusterFailure returns the first of the failed tests that runs a whole cluster, or nil. Only such a test
// has a cause, and a run that is worth watching.
func ClusterFailure(failed []*grader.TestResult) *grader.TestResult {
	if i := slices.IndexFunc(failed, func(t *grader.TestResult) bool { return t.Part != OwnPart }); i >= 0 {
		return failed[i]
	}
	return nil
}
