package grader

// This file plans the tests of a partial program (see program_partial.go), which can't run all of them.

import (
	"slices"

	"github.com/raftlab/raftlab/internal/lab/script"
)

// addTest appends t to the part of the plan that is being filled.
func (p *Program) addTest(pl *plan, t *script.Test) {
	if err := p.buildErrorFor(t); err != nil {
		pl.tests = append(pl.tests, plannedTest{Test: t, part: len(pl.parts), first: len(pl.runs), buildError: err})
		return
	}
	pl.add(t, len(pl.parts))
}

// completePlan is like plan, but returns the build error if any selected test can't run. It serves the results that
// have no way to list such a test.
func (p *Program) completePlan(s Spec) (*plan, error) {
	pl, err := p.plan(s)
	if err == nil && slices.ContainsFunc(pl.tests, plannedTest.isUnbuilt) {
		return nil, p.partial.err
	}
	return pl, err
}

func (t plannedTest) isUnbuilt() bool { return t.buildError != nil }
