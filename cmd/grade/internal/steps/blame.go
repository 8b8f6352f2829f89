package steps

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
)

// lines returns the lines of a step's two marks, or zeros if the learner has removed one.
func (files Files) lines(s Step) (first, last int) {
	from, to := files.span(s)
	if from == 0 {
		return 0, 0
	}
	return strings.Count(files[s.File][:from], "\n"), strings.Count(files[s.File][:to], "\n") + 1
}

// Place returns the file and line of a step's gap, or only the file if the learner has removed a mark.
func (files Files) Place(s Step) string {
	if first, _ := files.lines(s); first > 0 {
		return fmt.Sprintf("%s:%d", s.File, first)
	}
	return s.File
}

// StepAt returns the number of the step whose gap has a line, or 0.
func (files Files) StepAt(file string, line int) int {
	return 1 + slices.IndexFunc(All(), func(s Step) bool {
		first, last := files.lines(s)
		return s.File == file && first < line && line < last
	})
}

// Untouched reports whether a step's gap is empty, or still as the learner has found it.
func (files Files) Untouched(s Step) bool {
	from, to := files.span(s)
	code := strings.TrimSpace(files[s.File][from:to])
	return from > 0 && (code == "" || code == strings.TrimSpace(s.Given))
}

// SameFunction returns an earlier step whose gap follows that of s in the same function, or 0. The own
// checks can't tell their mistakes apart, so a verdict on s names that step too.
func SameFunction(s Step) int {
	_, rest, _ := strings.Cut(program()[s.File], "//gap "+s.Name+"\n")
	rest, _, _ = strings.Cut(rest, "\n}\n")
	return 1 + slices.IndexFunc(All()[:s.Number-1], func(earlier Step) bool {
		return strings.Contains(rest, "//gap "+earlier.Name+"\n")
	})
}

// writtenAbove returns a later step that has code above the gap of s in the same function, or 0.
func (files Files) writtenAbove(s Step) int {
	return 1 + slices.IndexFunc(All(), func(later Step) bool {
		from, _ := files.span(later)
		return from > 0 && !files.Untouched(later) && SameFunction(later) == s.Number
	})
}

// ownPart is the part with each step's own check, which calls the step's function on prepared states.
// All other tests run a whole cluster, so a mistake in any step can break them.
const ownPart = "own"

// A Verdict says which step to fix. site/src/steps/blame.ts follows the same rules.
type Verdict struct {
	Test  *grader.TestResult // the failure to show
	Step  int                // 0 if we aren't sure
	Sure  bool               // the mistake is in Step or in its SameFunction
	Cause *grader.Cause      // that has named the step, with only the lines in its gap
}

// Blame returns the verdict on a result of the first n steps. Its Test is nil if no test has failed.
//
// It names the earliest step whose own check fails. Without one, it names a step only if the first
// failure's cause has lines in that step's gap and in no other.
//
// If a later step has code in the same function, either step can have the mistake. The later one
// comes first, because the learner wrote it last, unless it isn't among the first n.
func (files Files) Blame(n int, res *grader.Result) Verdict {
	for _, s := range All()[:n] {
		t := firstFailure(res, func(t *grader.TestResult) bool { return t.Part == ownPart && t.Name == s.Name })
		if t == nil {
			continue
		}
		switch later := files.writtenAbove(s); {
		case later == 0 || files.Untouched(s):
			return Verdict{Test: t, Step: s.Number, Sure: true}
		case later <= n:
			return Verdict{Test: t, Step: later, Sure: true}
		default:
			return Verdict{Test: t, Step: s.Number}
		}
	}
	t := ClusterFailure(res)
	if t == nil || t.Failure.Cause == nil {
		return Verdict{Test: t}
	}
	cause, suspect := *t.Failure.Cause, 0
	cause.Lines = nil
	for _, l := range t.Failure.Cause.Lines {
		switch step := files.StepAt(l.File, l.Line); {
		case step == 0 || step > n: // an unfinished Raft also breaks the rules of later steps
		case suspect != 0 && suspect != step:
			return Verdict{Test: t}
		default:
			suspect, cause.Lines = step, append(cause.Lines, l)
		}
	}
	if suspect == 0 {
		return Verdict{Test: t}
	}
	return Verdict{Test: t, Step: suspect, Cause: &cause}
}

// ClusterFailure returns the first failed test that runs a whole cluster, or nil. Only such a test
// has a cause, and a run that is worth watching.
func ClusterFailure(res *grader.Result) *grader.TestResult {
	return firstFailure(res, func(t *grader.TestResult) bool { return t.Part != ownPart })
}

func firstFailure(res *grader.Result, match func(*grader.TestResult) bool) *grader.TestResult {
	for _, p := range res.Parts {
		for i := range p.Tests {
			if t := &p.Tests[i]; t.Failure != nil && match(t) {
				return t
			}
		}
	}
	return nil
}
