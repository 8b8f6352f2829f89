package report

// This file writes the list that names every failing test. It has one row for each cause:
//
//	5 of 23 tests failed
//	  agreement/rejoin  Explained above. Similar: backup, old_leader
//	  agreement/unread  server 1 panicked: cannot apply (raft/apply.go:39). Similar: slow_service
//
// One bug often fails dozens of tests, so their names flow like the words of a paragraph.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
)

// A failureList holds the failing tests of a grading. Each group has the tests that fail for one cause, and the report
// explains the first test of groups[0] in detail.
type failureList struct {
	groups [][]*grader.TestResult

	// The list describes the causes of the groups that follow groups[0]: at least `required` of them, and at most
	// `relevant`. For the remaining groups, it only names the tests.
	required, relevant int
}

// newFailureList orders the groups of a failing result for the list. The groups with a test in the first failing part
// are the relevant ones. Later parts mostly fail as a consequence, or because the student hasn't begun them.
func newFailureList(res *grader.Result, groups [][]*grader.TestResult) failureList {
	part := failingTests(res)[0].Part
	isInPart := func(t *grader.TestResult) bool { return t.Part == part }

	var relevant, later [][]*grader.TestResult
	for i, tests := range groups {
		if i == 0 || slices.ContainsFunc(tests, isInPart) {
			relevant = append(relevant, tests)
		} else {
			later = append(later, tests)
		}
	}

	l := failureList{groups: slices.Concat(relevant, later), relevant: len(relevant) - 1}
	if first := failedFirstTest(res); first != nil {
		l.require(first)
	}
	return l
}

// failedFirstTest returns the first test of the first failing part if that test failed, and otherwise nil. A part
// begins with its simplest test, so that failure is usually the easiest one to understand.
func failedFirstTest(res *grader.Result) *grader.TestResult {
	hasFailure := func(t grader.TestResult) bool { return t.Failure != nil }
	for _, p := range res.Parts {
		switch i := slices.IndexFunc(p.Tests, hasFailure); {
		case i == 0:
			return &p.Tests[0]
		case i > 0:
			return nil
		}
	}
	return nil
}

// require makes sure that the report describes the failure of t, which must be in a relevant group.
func (l *failureList) require(t *grader.TestResult) {
	isT := func(other *grader.TestResult) bool { return fullName(other) == fullName(t) }
	i := slices.IndexFunc(l.groups, func(tests []*grader.TestResult) bool { return slices.ContainsFunc(tests, isT) })
	group := l.groups[i]
	hasSameCause := Place(t.Failure) != "" && Reason(t.Failure) == Reason(group[0].Failure)

	if !isT(group[0]) && !hasSameCause {
		// Without a source line, t is in this group only because its symptom is similar. It may have another cause, so
		// it gets a row of its own.
		l.groups[i] = slices.DeleteFunc(slices.Clone(group), isT)
		l.groups = slices.Insert(l.groups, 1, []*grader.TestResult{t})
		l.relevant++
		l.required = 1
	} else if i > 0 {
		l.groups = slices.Insert(slices.Delete(l.groups, i, i+1), 1, group)
		l.required = 1
	}
}

// writeFailureList writes how many tests failed, and names them. It describes d.others causes.
func (r *Report) writeFailureList(res *grader.Result, l failureList, d detail) {
	title := fmt.Sprintf(r.msg.testsFailed, len(failingTests(res)), countTests(res.Parts...).ran)
	if first := failedFirstTest(res); first != nil && r.opts.WholeParts {
		title += fmt.Sprintf(r.msg.evenFirst, sanitize(fullName(first)))
	}
	r.printf("\n")
	r.writeText("  ", title, r.style.bold)

	groups := slices.Clone(l.groups)
	if !d.similar {
		for i, tests := range groups {
			groups[i] = tests[:1]
		}
	}

	r.writeGroup(groups[0], r.msg.explainedAbove)
	for _, tests := range groups[1 : 1+d.others] {
		r.writeGroup(tests, r.describeFailureAndPlace(tests[0]))
	}

	var rest []string
	part := ""
	for _, tests := range groups[1+d.others:] {
		rest = append(rest, r.joinNames(tests, part))
		part = tests[len(tests)-1].Part
	}
	if rest != nil {
		r.writeLabeled(r.msg.others, strings.Join(rest, r.msg.semicolon))
	}
}

// writeGroup writes the row of a group: the name of its first test, the description of that test's failure, and the
// names of the other tests.
func (r *Report) writeGroup(tests []*grader.TestResult, description string) {
	if similar := tests[1:]; len(similar) > 0 {
		description += r.msg.period + r.msg.similar + r.joinNames(similar, tests[0].Part)
	}
	r.writeLabeled(sanitize(fullName(tests[0])), description)
}

// joinNames lists the tests' names, as in "election/duels, many". It writes a part's name only when the part changes,
// and then starts a new line. The parameter `part` is the part of the test that precedes the list, or "".
func (r *Report) joinNames(tests []*grader.TestResult, part string) string {
	var b strings.Builder
	for i, t := range tests {
		if i > 0 {
			b.WriteString(r.msg.comma)
		}
		if t.Part != part {
			if i > 0 {
				b.WriteString("\n")
			}
			part = t.Part
			b.WriteString(part + "/")
		}
		b.WriteString(t.Name)
	}
	return sanitize(b.String())
}

// describeFailureAndPlace describes t's failure in a line without a final period. It prefers the cause to the
// failure's message, and appends the source position if that is known.
func (r *Report) describeFailureAndPlace(t *grader.TestResult) string {
	f := t.Failure
	text := r.formatMessage(f)
	if f.Cause != nil && !f.Cause.What.IsZero() {
		text = r.localize(f.Cause.What)
	}

	text = strings.TrimRight(text, ".。 ")
	if place := Place(f); place != "" {
		text += fmt.Sprintf(r.msg.inParentheses, sanitize(place))
	}
	return text
}

// formatMessage returns f's message as one line of limited length.
func (r *Report) formatMessage(f *grader.Failure) string {
	return truncate(strings.Join(strings.Fields(r.localize(f.Message)), " "), maxTextWidth)
}
