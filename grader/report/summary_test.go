package report_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/i18n"
)

// withCauses returns a result with one failing test for each argument, each in a separate part of the lab. For
// example, withCauses(7, 0) has one failure that is caused by line 7, and one whose cause is unknown.
func withCauses(lines ...int) *grader.Result {
	res := sampleResult()
	part := res.Parts[1]
	test := part.Tests[1]
	res.Parts = nil
	for i, n := range lines {
		test.Part, test.Failure = fmt.Sprint("part", i), new(*test.Failure)
		test.Failure.Cause = nil
		if n > 0 {
			line := grader.CauseLine{File: "raft/a.go", Line: n, Text: "rf.commit = n \x1b[2J"}
			test.Failure.Cause = &grader.Cause{
				Kind: "wrong", Title: i18n.New("First wrong step", "第一个错误步骤"),
				What:  i18n.Verbatim(strings.Repeat("It commits. ", 10)),
				Lines: slices.Repeat([]grader.CauseLine{line}, 3), Prints: []string{"a", "b", "c"},
				Place: &grader.Place{
					File: line.File, Line: n, Verb: grader.Assigns, Label: i18n.New("assigns rf.commit", "给 rf.commit 赋值"),
				},
			}
		}
		part.Name = test.Part
		part.Tests = []grader.TestResult{test}
		res.Parts = append(res.Parts, part)
	}
	return res
}

// inOnePart moves all tests into the first part.
func inOnePart(res *grader.Result) *grader.Result {
	first := &res.Parts[0]
	for _, p := range res.Parts[1:] {
		p.Tests[0].Part = first.Name
		first.Tests = append(first.Tests, p.Tests...)
	}
	res.Parts = res.Parts[:1]
	return res
}

func TestAHugeLineOfCodeIsCut(t *testing.T) {
	res := withTests(1, 1)
	res.Parts[0].Tests[0].Failure.Cause.Lines[0].Text = strings.Repeat("a && ", 2000)
	for _, lang := range []string{"en", "zh"} {
		out := string(render(report.Options{Lang: lang, Hints: 2}, res))
		if n := strings.Count(out, "\n"); n > 35 || strings.Contains(out, "\x1b") {
			t.Errorf("want at most 35 lines of plain text, got %d:\n%s", n, out)
		}
	}
}

func TestFailuresAreGroupedByCause(t *testing.T) {
	out := string(render(report.Options{}, inOnePart(withCauses(7, 8, 7, 0, 8))))
	first, others, _ := strings.Cut(out, "Next (details)")
	if !strings.Contains(first, "7 │ rf.commit = n") || !strings.Contains(others, "raft/a.go:8") || strings.Count(others, "raft/a.go") != 1 {
		t.Errorf("want line 7 in full, and line 8 once:\n%s", out)
	}
}

// renderUnwrapped returns the report of res with all whitespace collapsed, so that tests don't depend on line breaks.
func renderUnwrapped(o report.Options, res *grader.Result) string {
	return strings.Join(strings.Fields(string(render(o, res))), " ")
}

func TestTextIsWrappedAndNotCut(t *testing.T) {
	const condition = "if args.PrevLogIndex > rf.lastIndex() || rf.entry(args.PrevLogIndex).Term != args.PrevLogTerm {"
	res := inOnePart(withCauses(1, 2, 3))
	res.Parts[0].Tests[0].Failure.Cause.Lines[0].Text = condition

	out := renderUnwrapped(report.Options{Hints: 2}, res)
	sentence := strings.TrimSuffix(strings.Repeat("It commits. ", 10), ". ")
	if !strings.Contains(strings.ReplaceAll(out, "│ ", ""), condition) || strings.Count(out, sentence) != 3 {
		t.Errorf("want the whole condition and three whole sentences:\n%s", out)
	}

	for line := range strings.Lines(string(render(report.Options{Hints: 2}, res))) {
		if len([]rune(line)) > 81 {
			t.Errorf("wider than 80 columns: %s", line)
		}
	}
}

func TestMoreHintsHideNoCause(t *testing.T) {
	res := inOnePart(withCauses(1, 2, 3, 4, 5))
	_, want, _ := strings.Cut(renderUnwrapped(report.Options{Hints: 2}, res), "Next (details)")
	first, got, _ := strings.Cut(renderUnwrapped(report.Options{Hints: 3}, res), "Next (details)")
	if got != want || !strings.Contains(first, "Hint 3") {
		t.Errorf("want three hints and then %q, got:\n%s\n%s", want, first, got)
	}
}

// One test panics, and a later test fails because a server broke a rule of Raft. If both are in the same part of the
// lab, the report explains the broken rule first. It does so even if the panicking run broke the same rule, because
// the panic may have another cause.
func TestAWrongStepComesBeforeAPanicOfItsPart(t *testing.T) {
	for part, stepFirst := range map[string]bool{"part0": false, "part1": true} {
		res := withCauses(1, 2)
		panicked := &res.Parts[0].Tests[0]
		wrong := &res.Parts[1].Tests[0]

		f := panicked.Failure
		panicked.Part = part
		panicked.Runs = []grader.RunResult{{Seed: f.Seed, WrongSteps: []grader.WrongStep{{Rule: "entry-dropped"}}}}
		f.Kind = check.Fault
		f.Property = string(check.NoPanic)
		f.Code = "raft/a.go:1"
		f.Cause = &grader.Cause{Rule: "stopped", Lines: f.Cause.Lines}

		wrong.Failure.Kind = check.Liveness
		wrong.Failure.Cause.Rule = "entry-dropped"

		if (report.FixFirst(res) == wrong) != stepFirst {
			t.Errorf("a panic in %s: want the step first: %t", part, stepFirst)
		}
	}
}

func TestStoppedGradingShowsNoTotals(t *testing.T) {
	res := withCauses(7, 8)
	res.Parts[0].Tests[0].InCourse = new(true)
	res.Parts[1].Status, res.Parts[1].Tests = grader.Skipped, []grader.TestResult{{Status: grader.Skipped, InCourse: new(true)}}

	golden.NewTranscript(t).Add("the tests that ran, and no count of the course's tests", shortReport(res))
}

func TestGeneralHintsAreShownOnRequest(t *testing.T) {
	res := withTests(0, 0)
	report.FixFirst(res).Failure.GeneralHints = true
	for i, o := range []report.Options{{Hints: 1}, {Hints: 2}, {Hints: 1, Verbose: true}} {
		if out := renderUnwrapped(o, res); strings.Contains(out, "Hint 1") != (i > 0) {
			t.Errorf("with %+v:\n%s", o, out)
		}
	}
}

func TestTallyNamesTheFailedCourseTests(t *testing.T) {
	for failed, want := range map[int]string{
		0:  "",
		2:  "T0 (part0/test0), T1 (part0/test1)",
		4:  "T0, T1, T2, T3",
		12: "T0, T1, T2, T3, T4, T5, T6, T7, T8, T9 and 2 more",
	} {
		res := withTests(make([]int, failed+1)...) // the last one is an extra test
		for i := range failed {
			test := &res.Parts[0].Tests[i]
			test.InCourse, test.MITName = new(true), fmt.Sprint("T", i)
		}
		if _, got, _ := strings.Cut(report.Tally(res, "en"), "Failed course tests: "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
