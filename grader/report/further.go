package report

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
)

// Tally says how many of the tests that the student's course has too have passed, and how many of the
// further ones. It returns "" outside a checkout of a course, and if the grading has stopped early.
func Tally(res *grader.Result, lang string) string {
	if countTests(res.Parts...).skipped > 0 {
		return ""
	}
	type count struct{ passed, all int }
	var course, further count
	add := func(tests []grader.TestResult) {
		for _, t := range tests {
			if t.InCourse == nil {
				continue
			}
			c := &further
			if *t.InCourse {
				c = &course
			}
			c.all++
			if t.Status == grader.Passed {
				c.passed++
			}
		}
	}
	for _, p := range res.Parts {
		add(p.Tests)
	}
	add(res.Further)

	m := messagesIn(lang)
	var b strings.Builder
	if course.all > 0 {
		fmt.Fprintf(&b, m.courseTests, course.passed, course.all)
	}
	if further.all > 0 {
		fmt.Fprintf(&b, m.furtherTests, further.passed, further.all)
	}
	return strings.TrimSpace(b.String())
}

// tally writes the Tally, if there is one.
func (r *Report) tally(res *grader.Result) {
	if s := Tally(res, r.o.Lang); s != "" {
		r.text("  ", s, r.p.plain)
	}
}

// furtherFailures groups the failures in res.Further by their reason.
func furtherFailures(res *grader.Result) [][]*grader.TestResult {
	return groupFailures(&grader.Result{Parts: []grader.PartResult{{Tests: res.Further}}})
}

// FurtherAdvice returns a line for each reason why tests in res.Further fail. It names the tests, the failure
// and, unless o hides seeds, the command that repeats it.
func FurtherAdvice(res *grader.Result, o Options) []string {
	r := New(io.Discard, o)
	var lines []string
	for _, tests := range furtherFailures(res) {
		line := r.furtherLine(tests)
		if again := r.replay(tests[0]); again != "" {
			line += " " + r.m.closer + " " + again
		}
		lines = append(lines, line)
	}
	return lines
}

// furtherLine describes some further tests that fail for the same reason.
func (r *Report) furtherLine(tests []*grader.TestResult) string {
	f := tests[0].Failure
	message := strings.TrimRight(strings.Join(strings.Fields(r.in(f.Message)), " "), ".。")
	if place := Place(f); place != "" {
		message += " (" + place + ")"
	}
	return clean(fmt.Sprintf(r.m.furtherLine, TestNames(fullNames(tests), r.o.Lang), property(f), message))
}

// furtherFailuresShown is the number of reasons that a report lists, unless it is verbose.
const furtherFailuresShown = 5

// further writes why further tests that cost no points fail. It shows all details if the reader has
// asked for them, or for a single test.
func (r *Report) further(res *grader.Result) {
	groups := furtherFailures(res)
	if len(groups) == 0 {
		return
	}
	r.section(r.m.furtherHead, "")
	if r.o.Verbose || (len(res.Further) == 1 && len(res.Parts) == 0) {
		for _, t := range slices.Concat(groups...) {
			r.Failure(t)
		}
		return
	}
	shown := groups[:min(len(groups), furtherFailuresShown)]
	for _, tests := range shown {
		r.text("    ", r.furtherLine(tests), r.p.plain)
		if again := r.replay(tests[0]); again != "" {
			r.printf("      %s\n", r.p.command(again))
		}
	}
	if more := len(groups) - len(shown); more > 0 {
		r.printf("    %s\n", r.p.dim(fmt.Sprintf(r.m.moreCauses, more)))
	}
}
