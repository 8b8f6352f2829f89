package view

// This file lists the failures and the warnings of a result, and picks the failure that the student should fix
// first. Package explain spends its work on that test, and reports show it in detail.
//
// The list never counts bugs, because only a repair can tell whether two failures share one. A row is named after one
// test, and its other tests share an observation with that test: the same forbidden step, or the same failed check.

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
)

// FixFirst returns the failing test that a report explains in detail, or nil if no test failed.
func FixFirst(res *grader.Result) *grader.TestResult {
	if groups := Groups(res); len(groups) > 0 {
		return groups[0][0]
	}
	return nil
}

// Groups divides the failing tests of res into rows. The first row is the one to fix first, and the first test of each
// row is the best one to explain.
func Groups(res *grader.Result) [][]*grader.TestResult {
	return ranking{failing: FailingTests(res), isExamined: true}.groups()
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
	// The best examples come first, so that each test is compared with the tests that the rows are named after.
	var examples []*grader.TestResult
	rowOf := map[*grader.TestResult]int{}
	for _, t := range slices.SortedStableFunc(slices.Values(r.failing), r.compareExamples) {
		rowOf[t] = slices.IndexFunc(examples, func(example *grader.TestResult) bool { return r.joins(t, example) })
		if rowOf[t] < 0 {
			rowOf[t] = len(examples)
			examples = append(examples, t)
		}
	}

	groups := GroupFailures(r.failing, func(t *grader.TestResult) (string, check.Kind, string) {
		return t.Part, t.Failure.Kind, strconv.Itoa(rowOf[t])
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

// joins reports whether t belongs in the row that is named after `example`.
func (r ranking) joins(t, example *grader.TestResult) bool {
	f, g := t.Failure, example.Failure
	lacksCode := func(other *grader.TestResult) bool { return other.Part == t.Part && other.Failure.Unfinished }
	switch {
	case f.Unfinished:
		return g.Unfinished
	case f.Cause.IsProven():
		// The analysis has no budget for the source lines of every failure, so a step may have only its rule.
		isSameRule := g.Cause.IsProven() && requirement(f.Cause) == requirement(g.Cause)
		return isSameRule && (!HasLines(f) || MistakeKey(f) == MistakeKey(g))
	case slices.ContainsFunc(r.failing, lacksCode) && !isPanic(f):
		return g.Unfinished
	}

	// Students work on one part after the other, so a later part may take only a failure that gives them no lead.
	canWait := r.partOf(example) <= r.partOf(t) || (!locatesItself(f) && r.isWritten(example))
	return canWait && !g.Unfinished && FailedCheck(f) == FailedCheck(g)
}

// FailedCheck returns a key that is equal for failures of the same check. Two panics or exits have the same key only if
// they happen at the same source line.
func FailedCheck(f *grader.Failure) string {
	switch check.Property(f.Property) {
	case check.ExactlyOnce, check.LostUpdate, check.StaleRead:
		return string(check.Linearizability) // they are its special cases
	case check.NoPanic, check.NoExit:
		return f.Property + " " + f.Code + " " + Caller(f)
	case check.ClientProgress:
		// One check waits for an operation, and another one measures the speed of those that have returned.
		return f.Property + " " + strconv.FormatBool(f.StuckOperation != 0)
	}
	return f.Property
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
		return string(KindUnwritten)
	}
	return cmp.Or(MistakeKey(f), symptom(f))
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
