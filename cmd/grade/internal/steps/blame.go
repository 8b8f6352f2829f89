package steps

import (
	"fmt"
	"regexp"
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

// Untouched reports whether a step's gap is still as the learner has found it.
func (files Files) Untouched(s Step) bool {
	from, to := files.span(s)
	return from > 0 && strings.TrimSpace(files[s.File][from:to]) == strings.TrimSpace(s.Given)
}

// effect matches what a statement sets or calls.
var effect = regexp.MustCompile(`(?m)^\t+(?:go |defer )?((?:rf|args|reply)\.[\w.]+)`)

// Unused returns what the task asks to set or call, but the learner's gap doesn't mention. No cause can point
// at a forgotten line, and some do harm only many steps later. It is advice, because a helper may do the work.
func (files Files) Unused(s Step) (names []string) {
	from, to := files.span(s)
	if from == 0 || files.Untouched(s) {
		return nil
	}
	for _, m := range effect.FindAllStringSubmatch(s.Solution, -1) {
		if !strings.Contains(files[s.File][from:to], m[1]) && !slices.Contains(names, m[1]) {
			names = append(names, m[1])
		}
	}
	return names
}

var spaceOrComment = regexp.MustCompile(`//.*|[ \t\r]+`)

// OddLine returns the number of the only line in which a gap differs from the step's solution, or 0. Code
// that is written in another way differs in more places.
func (files Files) OddLine(s Step) (odd int) {
	from, to := files.span(s)
	if from == 0 || files.Untouched(s) {
		return 0
	}
	mark, _ := files.lines(s)
	want := strings.Fields(spaceOrComment.ReplaceAllString(s.Solution, ""))
	for i, line := range strings.Split(spaceOrComment.ReplaceAllString(files[s.File][from:to], ""), "\n") {
		switch {
		case line == "":
			continue
		case len(want) == 0, line != want[0] && odd > 0:
			return 0
		case line != want[0]:
			odd = mark + 1 + i
		}
		want = want[1:]
	}
	if len(want) > 0 {
		return 0
	}
	return odd
}

// Blame returns the step to fix, and the first test that has failed. That is nil if none has.
// New code often breaks earlier checks, so the present step n is the suspect, unless a gap is still untouched.
func (files Files) Blame(n int, res *grader.Result) (Step, *grader.TestResult) {
	var first *grader.TestResult
	failed := map[string]bool{}
	for _, p := range res.Parts {
		for i, t := range p.Tests {
			if failed[p.Name+"/"+t.Name] = t.Failure != nil; t.Failure != nil && first == nil {
				first = &p.Tests[i]
			}
		}
	}
	broken := slices.DeleteFunc(slices.Clone(All()[:n]), func(s Step) bool {
		return !slices.ContainsFunc(s.Tests, func(name string) bool { return failed[name] })
	})
	if len(broken) == 0 {
		return Step{}, nil
	}
	if last := broken[len(broken)-1]; last.Number == n && !slices.ContainsFunc(broken, files.Untouched) {
		return last, first
	}
	return broken[0], first
}

// OwnCause keeps only the cause's lines in the gap of step s. It falls back to those in the first n gaps.
// It returns nil if no line is left: an unfinished Raft also breaks the rules of later steps.
func (files Files) OwnCause(c *grader.Cause, s Step, n int) *grader.Cause {
	if c == nil || files.Untouched(s) {
		return nil
	}
	own := *c
	own.Lines = nil
	for _, steps := range [][2]int{{s.Number, s.Number}, {1, n}} {
		for _, l := range c.Lines {
			if at := files.StepAt(l.File, l.Line); steps[0] <= at && at <= steps[1] {
				own.Lines = append(own.Lines, l)
			}
		}
		if own.Lines != nil {
			return &own
		}
	}
	return nil
}
