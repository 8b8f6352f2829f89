package view

// This file removes the student's source lines from explanations, for a course that wants students to find them.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
)

// WithoutLines returns a copy of t without the source lines in the explanations of its failures and data races. It
// implements the instructor's setting hide_lines. The copy keeps Failure.Code, Failure.Stack and each run's BusyLoops,
// although they name source lines too.
func WithoutLines(t *grader.TestResult) *grader.TestResult {
	out := *t
	out.Runs = runsWithoutLines(t.Runs)
	out.WaivedRuns = runsWithoutLines(t.WaivedRuns)
	out.Failure = failureWithoutLines(t.Failure)
	out.Waived = failureWithoutLines(t.Waived)

	out.Races = nil
	for _, r := range t.Races {
		out.Races = append(out.Races, r.WithoutLines())
	}
	return &out
}

func runsWithoutLines(runs []grader.RunResult) []grader.RunResult {
	runs = slices.Clone(runs)
	for i := range runs {
		run := &runs[i]
		run.Causes = nil
		run.Harmless = slices.Clone(run.Harmless)
		for k := range run.Harmless {
			run.Harmless[k].Cause = nil
		}
	}
	return runs
}

func failureWithoutLines(original *grader.Failure) *grader.Failure {
	if original == nil {
		return nil
	}
	f := *original
	f.Steps = slices.Clone(f.Steps)
	for i := range f.Steps {
		f.Steps[i].Code = ""
		f.Steps[i].Built = ""
		f.Steps[i].Changes = ""
	}
	hasLine := func(text i18n.Text) bool { return slices.Contains(f.EvidenceWithLines, text) }
	f.Evidence = slices.DeleteFunc(slices.Clone(f.Evidence), hasLine)
	f.Hints = slices.DeleteFunc(slices.Clone(f.Hints), hasLine)
	f.EvidenceWithLines = nil
	f.Withheld = slices.Clone(f.Withheld)
	for i := range f.Withheld {
		f.Withheld[i].Code = ""
	}
	f.Activity = nil
	f.KeyHistory = nil

	if f.Cause == nil {
		return &f
	}
	f.Cause = new(causeWithoutLines(*f.Cause))
	if f.Cause.What.IsZero() {
		f.Cause = nil
	}
	f.Also = nil
	for _, c := range original.Also {
		f.Also = append(f.Also, causeWithoutLines(c))
	}
	return &f
}

func causeWithoutLines(c grader.Cause) grader.Cause {
	c.Place = nil
	c.Omission = nil
	c.Lost = ""
	c.Encoding = nil
	c.Lines = nil
	c.Paths = nil
	c.Others = nil
	c.Stack = ""
	c.Variable = ""
	return c
}

// WithHints returns a copy of f with only its first n hints, for a file whose reader could otherwise find the rest.
func WithHints(f *grader.Failure, n int) *grader.Failure {
	shown := *f
	shown.Hints = f.Hints[:n]
	return &shown
}
