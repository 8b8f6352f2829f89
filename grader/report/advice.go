package report

// This file writes advice: remarks that cost no points.

import (
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report/internal/advice"
)

// writeAdvice writes the advice for all passing tests. Then it lists the failures of the extra tests, which MIT's lab
// lacks and which cost no points here.
func (r *Report) writeAdvice(res *grader.Result) {
	for i, item := range SelectedAdvice(res) {
		if i == 0 {
			r.writeSection(r.localize(advice.Heading()), "")
		}
		r.writeText("    ", item.Test+": "+r.localize(item.Text), r.style.plain)
	}
	r.writeExtraFailures(res)
}

// SelectedAdvice returns the advice that the report of res shows, for the website. It mentions each kind of mistake
// once, and omits those that failed a test. The texts can contain a program's output.
func SelectedAdvice(res *grader.Result) (items []advice.Item) {
	tests := allTests(res)
	findings := make([]advice.Findings, len(tests))
	for i := range tests {
		findings[i] = advice.Find(&tests[i])
	}

	for i, texts := range advice.SelectTexts(findings) {
		for _, text := range texts {
			items = append(items, advice.Item{Test: fullName(&tests[i]), Text: text})
		}
	}
	return items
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
