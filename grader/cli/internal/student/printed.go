package student

// This file shows the output of print in a lab's tests. It goes to standard error, so that it is never part of a report
// or of the output of --json.

import (
	"errors"
	"fmt"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/internal/i18n"
)

// showPrinted shows what each failed test printed in its first failing run. It also shows the first run of each passed
// test if withPassed is true, or if res has only one test.
func (c *Commands) showPrinted(res *grader.Result, withPassed bool) {
	var tests []grader.TestResult
	for _, p := range res.Parts {
		tests = append(tests, p.Tests...)
	}
	tests = append(tests, res.Further...)

	for _, t := range tests {
		if t.Status != grader.Failed && !withPassed && len(tests) > 1 {
			continue
		}
		for _, run := range t.Runs {
			if run.Status == t.Status {
				c.writePrinted(t.ID(), run.Seed, run.Printed)
				break
			}
		}
	}
}

// showPrintedBefore shows what a test printed before it ran into err, if err is a mistake in the test's script.
func (c *Commands) showPrintedBefore(err error) {
	var run interface {
		Printed() (test string, seed uint64, lines []i18n.Text)
	}
	if errors.As(err, &run) {
		c.writePrinted(run.Printed())
	}
}

func (c *Commands) writePrinted(test string, seed uint64, lines []i18n.Text) {
	if len(lines) == 0 {
		return
	}
	c.Note("\n%s printed, with seed %d:\n", "\n%s 在种子 %d 下的输出：\n", session.Printable(test), seed)
	for _, line := range lines {
		fmt.Fprintf(c.Stderr, "  %s\n", session.Printable(strings.ReplaceAll(line.In(c.Lang), "\t", "    ")))
	}
}
