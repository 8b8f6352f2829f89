package report

import (
	"fmt"
	"strings"

	"github.com/raftlab/raftlab/grader"
)

// Tally says how many of the tests that the student's course has too have passed, and how many of the
// further ones. It returns "" outside a checkout of a course.
func Tally(res *grader.Result, lang string) string {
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
			if c.all++; t.Status == grader.Passed {
				c.passed++
			}
		}
	}
	for _, p := range res.Parts {
		add(p.Tests)
	}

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
