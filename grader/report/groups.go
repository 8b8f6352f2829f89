package report

// This file groups failing tests by cause.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/internal/opening"
	"github.com/raftlab/raftlab/internal/wording"
)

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

// hasFailure reports whether the program failed t. The Failure of a test that was not graded is the grader's own.
func hasFailure(t grader.TestResult) bool { return t.Failure != nil && t.Status != grader.NotGraded }

// failingTests returns the tests with a failure, in the lab's order.
func failingTests(res *grader.Result) []*grader.TestResult {
	var failing []*grader.TestResult
	for p := range res.Parts {
		for i := range res.Parts[p].Tests {
			if t := &res.Parts[p].Tests[i]; hasFailure(*t) {
				failing = append(failing, t)
			}
		}
	}
	return failing
}

// groupFailures groups the failing tests of res by cause. The first group is the one to fix first, and the first test
// of each group is the best one to explain.
func groupFailures(res *grader.Result) [][]*grader.TestResult {
	failing := failingTests(res)

	// The analysis doesn't find the source lines of every failure. A failure without source lines joins the group of a
	// similar failure that has them. Two failures are similar if they violate the same property or match the same
	// diagnosis rule. The map below leads from a property or rule to the group of the first failure with source lines.
	reasons := map[string]string{}
	for _, t := range slices.Backward(failing) {
		if Place(t.Failure) != t.Failure.Code {
			reason := Reason(t.Failure)
			reasons[symptom(t.Failure)] = reason
			reasons[t.Failure.Cause.Rule] = reason
		}
	}
	groups := GroupFailures(failing, func(t *grader.TestResult) (string, check.Kind, string) {
		return t.Part, t.Failure.Kind, cmp.Or(reasons[Reason(t.Failure)], Reason(t.Failure))
	})

	if len(groups) > 0 {
		ranking{failing}.sort(groups)
	}
	return groups
}

// Place returns the most relevant position in the student's code for a failure, such as "raft/raft.go:42". It returns
// "" if none is known.
func Place(f *grader.Failure) string { return opening.Place(f) }

// Reason returns a key for grouping failures. Failures with the same cause have the same key. If the cause is unknown,
// the key is the violated property.
func Reason(f *grader.Failure) string {
	switch c := f.Cause; {
	case c == nil:
		return symptom(f)
	case len(c.Lines) == 0:
		return c.Rule
	case c.What.IsZero() && len(c.Lines) > 1:
		// The lines come from a stack trace. Include the caller, because different bugs can fail in the same helper.
		return Place(f) + " " + c.Lines[1].Place()
	}
	return Place(f)
}

// symptom returns the grouping key for a failure whose cause is unknown. It ignores the failure's message, so that
// rewording a message can't change the groups.
func symptom(f *grader.Failure) string {
	if f.StuckOperation != 0 {
		return string(check.ClientProgress) // even if the work budget ran out before the operation timed out
	}
	return f.Property
}

// FixFirst returns the failing test that a report explains in detail, or nil if no test failed.
func FixFirst(res *grader.Result) *grader.TestResult {
	if groups := groupFailures(res); len(groups) > 0 {
		return groups[0][0]
	}
	return nil
}

// TestNames joins up to three test names and counts the rest, as in "a, b, c and 2 more".
func TestNames(names []string, lang string) string { return messagesIn(lang).joinAtMost(3, names) }

// joinAtMost lists names up to a limit, followed by the number of names that it left out.
func (m *messages) joinAtMost(most int, names []string) string {
	s := strings.Join(names[:min(most, len(names))], m.comma)
	if more := len(names) - most; more > 0 {
		s = fmt.Sprintf(m.andMore, s, more)
	}
	return s
}

// SameReason returns a sentence that states that the named tests fail for the same reason.
//
// Deprecated: The sentence names at most three tests, whereas reports name all of them.
func SameReason(names []string, lang string) string {
	return wording.SameWay(len(names), TestNames(names, lang)).In(lang)
}

func fullNames(tests []*grader.TestResult) []string {
	names := make([]string, len(tests))
	for i, t := range tests {
		names[i] = fullName(t)
	}
	return names
}

func fullName(t *grader.TestResult) string { return t.Part + "/" + t.Name }
