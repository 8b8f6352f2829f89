package report

// This file writes advice: remarks that cost no points.

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report/internal/advice"
)

// writeAdvice writes the advice for all passing tests. Then it lists the failures of the extra tests, which MIT's lab
// lacks and which cost no points here.
func (r *Report) writeAdvice(res *grader.Result) {
	tests := allTests(res)
	findings := make([]advice.Findings, len(tests))
	for i := range tests {
		findings[i] = advice.Find(&tests[i])
	}

	first := true
	for i, lines := range advice.Select(findings, r.opts.Lang) {
		for _, line := range lines {
			if first {
				r.writeSection(r.localize(advice.Heading()), "")
				first = false
			}
			r.writeText("    ", fullName(&tests[i])+": "+sanitize(line), r.style.plain)
		}
	}

	r.writeExtraFailures(res)
}

// writeSameMistakes writes how many tests kept their points because another test already lost points for the same
// mistake.
func (r *Report) writeSameMistakes(res *grader.Result) {
	count := 0
	var penalized []string
	for _, t := range allTests(res) {
		if t.SameMistakeAs == "" {
			continue
		}
		count++
		if !slices.Contains(penalized, t.SameMistakeAs) {
			penalized = append(penalized, t.SameMistakeAs)
		}
	}

	if count > 0 {
		text := advice.SameMistakes(count, strings.Join(penalized, r.msg.comma))
		r.writeText("  ", r.localize(text), r.style.plain)
	}
}

// allTests returns the tests of all parts, followed by the extra tests that carry no points.
func allTests(res *grader.Result) []grader.TestResult {
	var tests []grader.TestResult
	for _, p := range res.Parts {
		tests = append(tests, p.Tests...)
	}
	return append(tests, res.Further...)
}

// Advice returns remarks about a passing test. They cost no points. There is one remark for each efficiency limit that
// the program exceeded, such as the number of RPCs, and one for each rule or property that it broke without failing
// the test.
func Advice(t *grader.TestResult, lang string) []string {
	lines := advice.Find(t).Lines(lang)
	if t.SameMistakeAs != "" {
		lines = append(lines, advice.SameMistake(t.SameMistakeAs).In(lang))
	}
	for i, line := range lines {
		lines[i] = sanitize(line)
	}
	return lines
}
