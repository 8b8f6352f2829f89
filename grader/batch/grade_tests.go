package batch

// This file passes a stored result and the course file's settings to package score, and converts the scores to grades.

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/score"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// score converts the test results in a record to the course's points. It applies no caps or penalties.
func (a *assignment) score(lab *grader.Lab, e Entry, r *Record) *Grade {
	g := &Grade{Entry: e, Verdict: r.Verdict, Reason: r.Reason, record: r, lab: lab, course: a.course}
	tests := len(labTests(lab))
	results := make(map[string]*grader.TestResult, tests)
	if r.Result != nil {
		g.Hash = r.Result.Hash
		for _, p := range r.Result.Parts {
			for k := range p.Tests {
				t := &p.Tests[k]
				results[t.ID()] = t
			}
		}
	}

	rules := r.pointRules()
	if rules.waivesAcrossParts {
		a.moveWaivedFailures(lab, results)
	}

	var points pointsTable
	if rules.keepsPartTotals {
		points = a.pointsWithPartTotals(lab)
	} else {
		points = a.pointsIn(lab)
	}

	g.Tests = slices.Grow(g.Tests, tests)
	if a.course.Tests.Further == extraAdvice {
		g.extraTests = []TestGrade{}
	}
	for _, p := range lab.Parts {
		if len(r.Spec.Parts) == 0 || slices.Contains(r.Spec.Parts, p.Name) {
			a.scorePart(g, p, points, results)
		}
	}
	g.withholdDetails()
	g.withholdIfIncomplete()

	g.Points = round(g.Points)
	g.Max = round(g.Max)
	return g
}

// scorePart adds the tests of p and their points to g. The map `results` is keyed by "part/test".
func (a *assignment) scorePart(g *Grade, p *script.Part, points pointsTable, results map[string]*grader.TestResult) {
	policy := score.Policy{NoFloor: points.noFloor[p]}

	first := len(g.Tests)
	tests := make([]score.Test, 0, len(p.Tests))
	for i, t := range p.Tests {
		if a.matchesTest(a.course.Tests.Drop, t) {
			continue
		}
		name := p.Name + "/" + t.Name
		tg := TestGrade{Part: p.Name, Name: t.Name, Title: t.Title, Status: grader.Skipped, Max: points.max[p][i],
			Hidden: a.matchesTest(a.course.Feedback.Hidden, t), record: g.record, result: results[name]}
		if a.isAdvisory(g.lab, t) {
			g.extraTests = append(g.extraTests, tg)
			continue
		}

		facts := factsOf(tg.result, tg.Max)
		if a.matchesTest(a.course.Tests.FullMarks, t) {
			policy.FullMarks = append(policy.FullMarks, name)
		}
		if a.matchesTest(a.course.Tests.EnforceAdvice, t) && tg.result != nil {
			policy.EnforceAdvice = append(policy.EnforceAdvice, name)
			facts.Advice = g.lab.EnforceAdvice(asPassed(tg.result)).Status == grader.Failed
		}
		g.Tests = append(g.Tests, tg)
		tests = append(tests, facts)
	}

	grades := g.Tests[first:]
	for i, s := range score.Part(tests, policy) {
		grades[i].setScore(g.lab, s)
		g.Points += grades[i].Points
		g.Max += grades[i].Max
	}
}

// factsOf returns the facts in a stored result, except for advice. res is nil if the test didn't run.
func factsOf(res *grader.TestResult, maxPoints float64) score.Test {
	if res == nil {
		return score.Test{Max: maxPoints}
	}

	t := score.Test{Name: res.ID(), Max: maxPoints, Mistake: res.Mistake, InCourse: res.SetsFloor}
	switch {
	case res.Mistake != "":
		t.Outcome = score.Latent
	case res.Status == grader.Passed:
		t.Outcome = score.Passed
	case res.Status != grader.Skipped, res.BuildError != nil:
		t.Outcome = score.Failed
	}
	return t
}

// setScore sets the points and status of t. It replaces t.result with a copy if the stored result has another verdict.
func (t *TestGrade) setScore(lab *grader.Lab, s score.Score) {
	if t.result != nil {
		t.buildError = t.result.BuildError
	}
	t.Points = s.Points
	t.floorPoints = s.Floor
	t.FullMarks = s.FullMarks
	if s.FullMarks {
		t.Status = grader.Passed
		t.result = nil
	}
	res := t.result
	if res == nil {
		return
	}

	// The grader gives no partial credit, but an Executor or a caller of Course.Apply may.
	if res.Status == grader.Passed && s.Passed && res.Points < res.Max {
		t.Points = t.Max * res.Points / res.Max
	}

	// A cap must not depend on which of the tests with a latent mistake fails for it.
	failure := res.Failure
	if res.Mistake != "" {
		failure = cmp.Or(failure, res.Waived)
	}
	t.unsafe = failure != nil && failure.Kind == check.Safety

	switch {
	case s.ForAdvice:
		t.result = view.EnforceAdvice(lab, res)
	case res.Mistake == "":
	case s.Passed:
		t.result = asPassed(res)
		t.result.SameMistakeAs = s.SameMistakeAs
	default:
		t.result = asFailed(res)
	}
	t.Status = t.result.Status
}

// asPassed returns a copy of t in which the failure is waived.
func asPassed(t *grader.TestResult) *grader.TestResult {
	passed := *t
	passed.Status = grader.Passed
	passed.Runs = slices.DeleteFunc(slices.Clone(t.Runs), func(r grader.RunResult) bool { return r.Status == grader.Failed })
	if t.Failure != nil {
		passed.Waived = t.Failure
		passed.WaivedRuns = slices.DeleteFunc(slices.Clone(t.Runs), func(r grader.RunResult) bool { return r.Status != grader.Failed })
		passed.Failure = nil
	}
	return &passed
}

// asFailed returns a copy of t in which the waived failure counts.
func asFailed(t *grader.TestResult) *grader.TestResult {
	failed := *t
	failed.Status = grader.Failed
	failed.Failure = cmp.Or(t.Failure, t.Waived)
	failed.Waived = nil
	failed.WaivedRuns = nil
	failed.SameMistakeAs = ""

	failed.Runs = slices.Clone(t.Runs)
	for i, run := range failed.Runs {
		if k := slices.IndexFunc(t.WaivedRuns, func(r grader.RunResult) bool { return r.Seed == run.Seed }); k >= 0 {
			failed.Runs[i] = t.WaivedRuns[k]
		}
	}
	return &failed
}

// withholdDetails removes the source lines from g's results if the course hides them, and the names of hidden tests.
func (g *Grade) withholdDetails() {
	lists := [][]TestGrade{g.Tests, g.extraTests}
	hidden := make(map[string]bool)
	for _, tests := range lists {
		for _, t := range tests {
			if t.Hidden {
				hidden[t.ID()] = true
			}
		}
	}

	for _, tests := range lists {
		for i := range tests {
			t := &tests[i]
			if t.result != nil && g.course.Feedback.HideLines {
				t.result = view.WithoutLines(t.result)
			}
			if t.result != nil && hidden[t.result.SameMistakeAs] {
				t.result = withoutWaiver(t.result)
			}
		}
	}
}

// withoutWaiver returns a copy of t that doesn't mention a latent mistake.
func withoutWaiver(t *grader.TestResult) *grader.TestResult {
	plain := *t
	plain.Mistake = ""
	plain.SameMistakeAs = ""
	plain.Waived = nil
	plain.WaivedRuns = nil
	return &plain
}

// visibleTest returns the grade of a test as the student may see it. While a test of the same part is hidden, it omits
// the points from the floor, which would reveal whether the hidden test passed.
func (g *Grade) visibleTest(t TestGrade, hideTests bool) TestGrade {
	hidesSibling := func(other TestGrade) bool { return other.Hidden && other.Part == t.Part }
	if hideTests && !t.Hidden && slices.ContainsFunc(g.Tests, hidesSibling) {
		t.Points -= t.floorPoints
		t.floorPoints = 0
	}
	return t
}

// visibleExtraTests returns the results of the extra tests, which cost no points because MIT's lab doesn't have them.
// If hideTests is set, it omits the hidden tests. It returns nil only if the course file counts extra tests like all
// others.
func (g *Grade) visibleExtraTests(hideTests bool) []grader.TestResult {
	if g.extraTests == nil {
		return nil
	}

	tests := []grader.TestResult{}
	for _, t := range g.extraTests {
		if t.result != nil && !(hideTests && t.Hidden) {
			res := *withoutWaiver(t.result)
			res.FloorPoints = 0
			res.Points = 0
			res.Max = 0
			res.InCourse = new(false)
			tests = append(tests, res)
		}
	}
	return tests
}

// buildError returns the error that kept some of g's tests from running, or nil.
func (g *Grade) buildError() *submission.Error {
	for _, t := range g.Tests {
		if t.buildError != nil {
			return t.buildError
		}
	}
	return nil
}

// unlistedBuildError returns g's build error if no test in shown has it, because those tests are hidden or have full
// marks. The error itself is no secret.
func (g *Grade) unlistedBuildError(shown *grader.Result) *submission.Error {
	if view.BuildError(shown) != nil {
		return nil
	}
	return g.buildError()
}
