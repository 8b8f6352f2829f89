package grader

// This file judges violations that the tester of MIT's course cannot see, such as a heartbeat from a deposed leader.
//
// Each run first ends at its first violation, because that moment explains the bug best. If the course's tester lacks
// the check that ended the run, the run is repeated, and continues past all violations that this tester would miss.
//
//   - If the repetition fails too, the test fails. The report shows the first run, and names the later failure.
//   - If it passes, a test with `like` passes with a remark. An extra test fails, but only as a [LatentMistake], whose
//     cost is capped.

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/courseyear"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim/tester"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// unseenChecks returns the checks that the course's tester lacks in a test like t.
func (p *Program) unseenChecks(t *script.Test) []tester.Check {
	if !t.OnlyHarm {
		return nil
	}
	if p.ignoresCourseTester || !p.lab.mirrorsCourse() {
		return []tester.Check{tester.Rollback} // only_harm caps the cost of a rollback in every lab
	}

	suite := tester.Raft
	switch {
	case p.lab.Service.Model != "":
		suite = tester.Service
	case t.Config.SnapshotEvery > 0 || slices.Contains(t.Part.Requires, "Snapshot"):
		suite = tester.RaftSnapshots
	}

	edition := p.testerEdition()
	if edition == "" {
		return suite.Lacks(tester.StrictestYear)
	}
	unseen := suite.Lacks(courseyear.YearOfTests(edition))
	if p.imitatesTester() {
		unseen = append(unseen, tester.UnusedIn(t.CourseTest)...)
	}
	return unseen
}

// testerEdition returns the course year whose tester applies to the program. It returns "" for raftlab's own starter
// code, and for a failure that was saved without its year.
func (p *Program) testerEdition() string {
	if edition := cmp.Or(p.edition.Name, p.savedEdition); isCourseYear(edition) {
		return edition
	}
	return ""
}

// imitatesTester reports whether the lab's tests treat the program like the tester of its course year.
func (p *Program) imitatesTester() bool { return p.lab.CourseTester && p.testerEdition() != "" }

// Habits returns the habits of a test with `like` if `mirrors` is set, and otherwise those of all other runs.
func (p *Program) Habits(mirrors bool) wire.Habits {
	if !p.imitatesTester() {
		return 0
	}
	return tester.HabitsIn(courseyear.YearOfTests(p.testerEdition()), mirrors)
}

// withHabits returns t with the habits of the course's tester, such as its layout of snapshots.
func (p *Program) withHabits(t *script.Test) *script.Test {
	if !p.imitatesTester() {
		return t
	}
	imitation := *t
	imitation.Config.Habits = p.Habits(t.CourseTest != "")
	return &imitation
}

// mirrorsCourse reports whether any test of the lab has `like`.
func (l *Lab) mirrorsCourse() bool {
	return slices.ContainsFunc(l.Parts, func(p *script.Part) bool {
		return slices.ContainsFunc(p.Tests, func(t *script.Test) bool { return t.CourseTest != "" })
	})
}

// advisoryChecks returns the checks that don't even end the first run of t.
func (p *Program) advisoryChecks(t *script.Test) (checks []tester.Check) {
	// Applying the entry at index 0 is harmless until there are snapshots, so not even the extra tests charge for it.
	if slices.Contains(p.unseenChecks(t), tester.Placeholder) {
		checks = append(checks, tester.Placeholder)
	}
	// A rollback doesn't cause later failures, so a test with `like` gains nothing by stopping there.
	if t.CourseTest != "" && !p.forbidsRollback {
		checks = append(checks, tester.Rollback)
	}
	if t.CourseTest != "" && p.imitatesTester() {
		checks = append(checks, tester.SuccessiveLeaders)
	}
	return checks
}

// mayApplyIndex0 reports whether none of the program's tests fails it for applying the entry at index 0. That is so for
// a service of MIT's course, and for the years in which Raft has no snapshots.
func (p *Program) mayApplyIndex0() bool {
	forbids := func(t *script.Test) bool { return !slices.Contains(p.advisoryChecks(t), tester.Placeholder) }
	return !slices.ContainsFunc(p.lab.Parts, func(part *script.Part) bool {
		return !p.isAbsent(part) && slices.ContainsFunc(part.Tests, forbids)
	})
}

// judgeAsCourse returns the outcome that counts for a failed run. That is `failed`, unless the test has `like` and
// passes without the checks that the course's tester lacks. It may set failed.Latent, or note the consequence.
func (p *Program) judgeAsCourse(
	ctx context.Context, t *script.Test, seed uint64, o runOptions, failed *Outcome,
) (*Outcome, error) {
	o.tolerate = p.unseenChecks(t)
	if !slices.Contains(o.tolerate, failed.failedCheck) {
		return failed, nil
	}

	continued, err := p.runToFailure(ctx, t, seed, o)
	if _, ok := errors.AsType[*script.Error](err); ok {
		// The test's script relied on the violated property, and cannot go on without it.
		return failed, nil
	}
	if err != nil {
		return nil, err
	}

	mirrors := t.CourseTest != "" && !p.ignoresCourseTester
	switch passes := continued.Failure == nil; {
	case passes && mirrors:
		return continued, nil
	case passes:
		failed.Latent = &LatentMistake{Kind: string(failed.failedCheck), Passed: continued.Run}
	case mirrors:
		failed.simulation.Consequence = &continued.Failure.Violation
	}
	return failed, nil
}

// lostProperty reports whether a test's script stopped with an error after the run had tolerated a violation. The
// script then relied on the violated property, so the program is to blame, and not the lab.
func lostProperty(out *script.Outcome) bool {
	_, inScript := errors.AsType[*script.Error](out.Err)
	return inScript && slices.ContainsFunc(out.Harmless, func(v *check.Violation) bool { return v.Check != "" })
}
