package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
)

// GroupFailures groups failing tests by their reason. Reasons are sorted in the order in which
// to fix them: later parts build on earlier ones, and a broken safety property often explains
// why a program panics, or why something takes too long.
func GroupFailures[T any](tests []T, about func(T) (part string, kind check.Kind, reason string)) [][]T {
	urgency := []check.Kind{check.Safety, check.Fault, check.Liveness, check.Budget, check.Engine}
	var groups [][]T
	index := make(map[string]int) // of a group, by its reason
	parts := make(map[string]int) // their order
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

// failingTests returns the tests with a failure, in the lab's order.
func failingTests(res *grader.Result) []*grader.TestResult {
	var failing []*grader.TestResult
	for p := range res.Parts {
		for i := range res.Parts[p].Tests {
			if t := &res.Parts[p].Tests[i]; t.Failure != nil {
				failing = append(failing, t)
			}
		}
	}
	return failing
}

func groupFailures(res *grader.Result) [][]*grader.TestResult {
	failing := failingTests(res)
	// Not every failure gets lines. One without them goes with the first one that looks the same.
	reasons := map[string]string{}
	for _, t := range slices.Backward(failing) {
		if Place(t.Failure) != t.Failure.Code {
			reasons[symptom(t.Failure)], reasons[t.Failure.Cause.Rule] = Reason(t.Failure), Reason(t.Failure)
		}
	}
	groups := GroupFailures(failing, func(t *grader.TestResult) (string, check.Kind, string) {
		return t.Part, t.Failure.Kind, cmp.Or(reasons[Reason(t.Failure)], Reason(t.Failure))
	})
	// Within a part, a failure with a line is the better start.
	hasPlace := func(t *grader.TestResult) bool { return Place(t.Failure) != "" }
	for _, g := range groups {
		if g[0].Failure.Unfinished { // it says what to write, with or without a line
			continue
		}
		moveToFront(g, hasPlace)
		if g[0].Failure.Kind == check.Fault && hasWrongStep(g[0].Failure) { // other tests show the step more directly
			moveToFront(g, func(t *grader.TestResult) bool {
				return hasPlace(t) && t.Part == g[0].Part && t.Failure.Kind == check.Safety
			})
		}
	}
	moveToFront(groups, func(g []*grader.TestResult) bool { return hasPlace(g[0]) && g[0].Part == failing[0].Part })
	// In the first part that fails, missing code matters more than anything else.
	unfinished := func(g []*grader.TestResult) bool { return g[0].Failure.Unfinished && g[0].Part == groups[0][0].Part }
	moveToFront(groups, unfinished)
	for _, g := range groups { // in the earliest part, the shortest history is the easiest to understand
		n := 1
		for n < len(g) && g[n].Part == g[0].Part && hasPlace(g[n]) == hasPlace(g[0]) {
			n++
		}
		slices.SortStableFunc(g[:n], func(a, b *grader.TestResult) int {
			return cmp.Compare(len(a.Failure.History), len(b.Failure.History))
		})
	}
	return moveCausesBeforeFaults(groups)
}

// moveToFront moves the first element that ok accepts to the front.
func moveToFront[T any](list []T, ok func(T) bool) {
	if i := slices.IndexFunc(list, ok); i > 0 {
		first := list[i]
		copy(list[1:], list[:i])
		list[0] = first
	}
}

// Place returns the student's line that says most about a failure, such as raft/raft.go:42, or "".
func Place(f *grader.Failure) string {
	if f.Cause != nil && len(f.Cause.Lines) > 0 {
		return f.Cause.Lines[0].Place()
	}
	return f.Code
}

// Reason returns a text that is equal for failures with the same cause or, if that is unknown, the same symptom.
func Reason(f *grader.Failure) string {
	switch c := f.Cause; {
	case c == nil:
		return symptom(f)
	case len(c.Lines) == 0:
		return c.Rule
	case c.What.IsZero() && len(c.Lines) > 1: // a helper can fail for several callers
		return Place(f) + " " + c.Lines[1].Place()
	}
	return Place(f)
}

// symptom doesn't read the message, because rewording that must not regroup failures.
func symptom(f *grader.Failure) string { return f.Property }

// FixFirst returns the failing test that a report shows in detail; nil if all pass.
func FixFirst(res *grader.Result) *grader.TestResult {
	if groups := groupFailures(res); len(groups) > 0 {
		return groups[0][0]
	}
	return nil
}

// TestNames lists the first of some tests, and says how many there are more.
func TestNames(names []string, lang string) string {
	const most = 3
	m := messagesIn(lang)
	s := strings.Join(names[:min(most, len(names))], m.comma)
	if more := len(names) - most; more > 0 {
		s = fmt.Sprintf(m.andMore, s, more)
	}
	return s
}

// SameReason says which tests fail for one reason.
func SameReason(names []string, lang string) string {
	return fmt.Sprintf(messagesIn(lang).sameReason, len(names), TestNames(names, lang))
}

func fullNames(tests []*grader.TestResult) []string {
	names := make([]string, len(tests))
	for i, t := range tests {
		names[i] = t.Part + "/" + t.Name
	}
	return names
}
