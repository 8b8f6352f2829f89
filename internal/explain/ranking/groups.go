// Package ranking lists the problems of a result. It groups failing tests by cause, and picks the one that the student
// should fix first. Package explain spends its work on that test, and reports show it in detail.
package ranking

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/internal/explain/mistake"
	"github.com/raftlab/raftlab/internal/explain/opening"
)

// FixFirst returns the failing test that a report explains in detail, or nil if no test failed.
func FixFirst(res *grader.Result) *grader.TestResult {
	if groups := Groups(res); len(groups) > 0 {
		return groups[0][0]
	}
	return nil
}

// Groups groups the failing tests of res by cause. The first group is the one to fix first, and the first test
// of each group is the best one to explain. A test without a known cause is alone in its group.
func Groups(res *grader.Result) (groups [][]*grader.TestResult) {
	failing := FailingTests(res)
	for _, tests := range (ranking{failing: failing, isExamined: true}).groups() {
		if isExplained(tests[0].Failure, failing) {
			groups = append(groups, tests)
		} else {
			groups = slices.AppendSeq(groups, slices.Chunk(tests, 1))
		}
	}
	return groups
}

// isExplained reports whether the report knows more about f than that its test failed. `failing` has all failing tests.
func isExplained(f *grader.Failure, failing []*grader.TestResult) bool {
	switch {
	case f.Unfinished, mistake.Key(f) != "", isPanic(f):
		return true
	case f.Kind == check.Safety, f.Kind == check.Liveness, f.Property == string(check.Work):
		return false // almost any bug can lead to a wrong result or a timeout
	}

	// An exceeded limit or a fault describes itself. But if another test has a cause for it, that may be its cause too.
	return !slices.ContainsFunc(failing, func(t *grader.TestResult) bool {
		return symptom(t.Failure) == symptom(f) && mistake.Key(t.Failure) != ""
	})
}

// ExamineFirst predicts the choice of [FixFirst] before the search for causes. A wrong prediction costs a second search.
func ExamineFirst(res *grader.Result) *grader.TestResult {
	groups := ranking{failing: FailingTests(res)}.groups()
	if len(groups) == 0 {
		return nil
	}
	return groups[0][0]
}

func (r ranking) groups() [][]*grader.TestResult {
	groups := GroupFailures(r.failing, func(t *grader.TestResult) (string, check.Kind, string) {
		return t.Part, t.Failure.Kind, Reason(findSimilar(t, r.failing).Failure)
	})
	if len(groups) > 0 {
		r.sort(groups)
	}
	return groups
}

// ExtraGroups is like Groups, for the extra tests that cost no points.
func ExtraGroups(res *grader.Result) [][]*grader.TestResult {
	return Groups(&grader.Result{Parts: []grader.PartResult{{Tests: res.Further}}})
}

// findSimilar returns the test whose group t joins, which may be t itself.
//
// The analysis has no budget for the source lines of every failure. If t's own run broke a rule at an unknown line, t
// joins the first failure that has lines for that rule. In a part with unwritten code, only a proven cause or a panic is
// a separate problem.
func findSimilar(t *grader.TestResult, failing []*grader.TestResult) *grader.TestResult {
	f := t.Failure
	for _, other := range failing {
		if other.Failure.Unfinished && other.Part == t.Part && !f.Cause.IsProven() && !isPanic(f) {
			return other
		}
	}
	for _, other := range failing {
		g := other.Failure
		isTraced := HasLines(g) && opening.Place(g) != g.Code && !g.Unfinished
		if isTraced && Reason(f) == g.Cause.Requirement() {
			return other
		}
	}
	return t
}

// GroupFailures groups failing tests that have the same reason. The callback `about` returns a test's lab part, its
// kind of failure, and its reason (see [Reason]).
//
// The groups are in the order in which to fix them. They are sorted by part, because later parts build on earlier
// ones. Within a part, safety violations come first, because they often explain a panic or a timeout.
func GroupFailures[T any](tests []T, about func(T) (part string, kind check.Kind, reason string)) [][]T {
	var groups [][]T
	index := make(map[string]int) // maps a reason to its index in groups
	parts := make(map[string]int) // numbers the parts in order of appearance
	for _, t := range tests {
		part, _, reason := about(t)
		if _, ok := parts[part]; !ok {
			parts[part] = len(parts)
		}
		k, ok := index[reason]
		if !ok {
			k = len(groups)
			index[reason] = k
			groups = append(groups, nil)
		}
		groups[k] = append(groups[k], t)
	}

	slices.SortStableFunc(groups, func(a, b []T) int {
		partA, kindA, _ := about(a[0])
		partB, kindB, _ := about(b[0])
		return cmp.Or(parts[partA]-parts[partB], slices.Index(urgency, kindA)-slices.Index(urgency, kindB))
	})
	return groups
}

// Reason returns a key for grouping failures. Failures with the same cause have the same key. If the cause is unknown,
// the key is the violated property.
func Reason(f *grader.Failure) string {
	if f.Unfinished {
		return string(Unwritten)
	}
	return cmp.Or(mistake.Key(f), symptom(f))
}

func isPanic(f *grader.Failure) bool { return f.Property == string(check.NoPanic) }

// symptom returns the grouping key for a failure whose cause is unknown. It ignores the failure's message, so that
// rewording a message can't change the groups.
func symptom(f *grader.Failure) string {
	if f.StuckOperation != 0 {
		return string(check.ClientProgress) // even if the work budget ran out before the operation timed out
	}
	if isPanic(f) {
		return f.Property + f.Code
	}
	return f.Property
}

// FailingTests returns the tests with a failure, in the lab's order.
func FailingTests(res *grader.Result) []*grader.TestResult {
	var failing []*grader.TestResult
	for p := range res.Parts {
		for i := range res.Parts[p].Tests {
			if t := &res.Parts[p].Tests[i]; HasFailure(*t) {
				failing = append(failing, t)
			}
		}
	}
	return failing
}

// HasFailure reports whether the program failed t. The Failure of a test that was not graded is the grader's own.
func HasFailure(t grader.TestResult) bool { return t.Failure != nil && t.Status != grader.NotGraded }

// HasLines reports whether the analysis found the source lines of f's cause.
func HasLines(f *grader.Failure) bool { return f.Cause != nil && len(f.Cause.Lines) > 0 }

// HasSentence reports whether f's cause describes the mistake, and doesn't only list source lines.
func HasSentence(f *grader.Failure) bool { return f.Cause != nil && !f.Cause.What.IsZero() }

// IsInService reports whether f comes from a test with clients, or from a call of Submit in package rsm.
func IsInService(f *grader.Failure) bool {
	broken := check.Property(f.Property)
	return f.Servers > 0 || broken == check.ClientProgress || broken == check.Linearizability
}

// IsInCourse reports whether t mirrors one of MIT's tests.
func IsInCourse(t *grader.TestResult) bool { return t.InCourse != nil && *t.InCourse }
