package batch

// This file applies a course file to a single submission, as "grade --course" does. There is no submission time, so
// there is no late penalty. Otherwise the points are those of a batch.

import (
	"slices"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/courselabs"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/lab/score"
)

// Apply returns a copy of res that is scored with the points from the course file. The copy omits the tests that are
// still hidden from students at the given time. The second result is the number of these tests. A build error makes
// the copy fail even if it affects only hidden tests.
func (c *Course) Apply(lab *grader.Lab, res *grader.Result, now time.Time) (*grader.Result, int) {
	return c.scoreResult(lab, res).cappedResult(!c.isClosed(now))
}

// scoreResult returns the points of res in the parts that the course grades, and in any others that res has.
func (c *Course) scoreResult(lab *grader.Lab, res *grader.Result) *Grade {
	a := c.assignmentFor(lab)
	spec := Spec{Rules: res.Rules, Parts: a.gradedParts()}
	for _, p := range res.Parts {
		spec.Parts = append(spec.Parts, p.Name) // the command line can select other parts
	}
	lab = withoutParts(lab.ForEdition(res.Edition), absentIn(res))
	return a.score(lab, Entry{}, &Record{Verdict: verdict.Graded, Result: res, Spec: spec})
}

// gradedParts returns the names of the parts that the course grades.
func (a *assignment) gradedParts() (names []string) {
	for _, p := range a.lab.Parts {
		if a.gradesPart(p) {
			names = append(names, p.Name)
		}
	}
	return names
}

// Sheet is like [export.Of], but uses the points from the course file. As in a batch, the total includes the hidden
// tests, which are redacted if they are still hidden at the given time.
func (c *Course) Sheet(lab *grader.Lab, res *grader.Result, now time.Time, o report.Options) *export.Sheet {
	g := c.scoreResult(lab, res)
	hideTests := !c.isClosed(now)
	shown, _ := g.visibleResult(hideTests)
	all, _ := g.visibleResult(false)

	// The texts about the whole submission must come from the visible tests alone.
	s := export.Of(shown, o)
	whole := export.Of(all, o)
	s.State, s.Verdict, s.Max, s.Tests = whole.State, whole.Verdict, whole.Max, whole.Tests
	s.Secret = hideTests

	tests := g.testsIn(all)
	for i := range s.Tests {
		x := &s.Tests[i]
		t := tests[slices.IndexFunc(tests, func(t TestGrade) bool { return t.Part == x.Part && t.Name == x.Name })]
		x.Hidden = t.Hidden
		x.Points = round(g.visibleTest(t, hideTests).Points)
	}

	s.Points, _ = new(Course).cappedSum(tests, g.Max) // an empty course has no caps
	final, caps := c.cappedSum(tests, g.Max)
	s.Final = final
	for _, step := range caps {
		s.Steps = append(s.Steps, step.In(o.Lang))
	}
	return s.Redacted()
}

// SheetOfError is like [export.OfError], but lists the tests and points from the course file. `lab` must be the
// version for the submission's course year.
func (c *Course) SheetOfError(err error, lab *grader.Lab, now time.Time, o report.Options) *export.Sheet {
	a := c.assignmentFor(lab)
	lab = withoutParts(lab, courselabs.AbsentParts(lab, c.Edition))
	g := a.score(lab, Entry{}, &Record{Verdict: verdict.NoBuild, Spec: Spec{Rules: score.Rules, Parts: a.gradedParts()}})

	s := export.OfError(err, lab, o)
	s.Max = g.Max
	s.Tests = g.sheetTests(o, false)
	s.Secret = !c.isClosed(now)
	return s.Redacted()
}
