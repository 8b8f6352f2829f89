package report_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/protocol/observer"
)

// withTests is like withCauses, but puts the tests into one part and names them test0, test1 and so on. The message
// of test0 is "symptom 0".
func withTests(lines ...int) *grader.Result {
	res := inOnePart(withCauses(lines...))
	for i := range res.Parts[0].Tests {
		t := &res.Parts[0].Tests[i]
		t.Name = fmt.Sprint("test", i)
		t.Failure.Message = i18n.Verbatim(fmt.Sprint("symptom ", i))
		t.Failure.Code = ""
	}
	return res
}

// checkReport checks that out matches each regular expression. An expression with the prefix "!" must not match. It is
// for the test's own texts, such as "symptom 0". The report's sentences belong in a golden file.
func checkReport(t *testing.T, out string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		expression, forbidden := strings.CutPrefix(pattern, "!")
		if regexp.MustCompile(expression).MatchString(out) == forbidden {
			t.Errorf("want %s in:\n%s", pattern, out)
		}
	}
}

// shortReport returns the default report of res.
func shortReport(res *grader.Result) string { return string(render(report.Options{}, res)) }

// checkShortReport compares the default report of res with the test's golden file.
func checkShortReport(t *testing.T, res *grader.Result) {
	golden.NewTranscript(t).Add(t.Name(), shortReport(res))
}

func TestEveryFailingTestIsListedOnce(t *testing.T) {
	for seed := range uint64(60) {
		random := rand.New(rand.NewPCG(seed, 0))
		lines := make([]int, 2+random.IntN(60))
		for i := range lines {
			lines[i] = random.IntN(1 + int(seed%9))
		}

		// Move some tests into a later part.
		res := withTests(lines...)
		tests := res.Parts[0].Tests
		split := 1 + random.IntN(len(tests)-1)
		for i := range tests[split:] {
			tests[split+i].Part = "later"
		}
		res.Parts = []grader.PartResult{{Name: "part0", Tests: tests[:split]}, {Name: "later", Tests: tests[split:]}}
		tests[random.IntN(len(tests))].Failure.Unfinished = seed%3 == 0

		var list string
		for _, p := range view.Problems(res) {
			list += fmt.Sprintln(p.Tests)
		}
		for _, test := range tests {
			if n := len(regexp.MustCompile(`\b`+test.Name+`\b`).FindAllString(list, -1)); n != 1 {
				t.Fatalf("seed %d: %s appears %d times:\n%s", seed, test.Name, n, list)
			}
		}
	}
}

func TestBookkeepingIsOnlyInCompleteReports(t *testing.T) {
	res := withTests(7, 7)
	res.Parts[0].Tests[1].Points, res.Parts[0].Tests[1].FloorPoints = 2, 2
	res = res.Only(func(*grader.TestResult) bool { return true })
	res.PointNotes = append(res.PointNotes, i18n.Verbatim("A cap applies."))

	note := regexp.QuoteMeta(res.PointNotes[0].En) // about the floor
	checkReport(t, renderUnwrapped(report.Options{}, res), `A cap applies`, "!"+note, `!test1`)
	complete := []string{`part0/test0, part0/test1`, note}
	checkReport(t, renderUnwrapped(report.Options{Verbose: true}, res), complete...)
	res.Timing = grader.Timing{} // as in a batch
	checkReport(t, renderUnwrapped(report.Options{}, res), complete...)
}

// The first test has no known cause, and violates the same property as the second one.
func TestARowSaysWhatItsOtherTestsShare(t *testing.T) {
	g := golden.NewTranscript(t)
	g.Add("test1 has the cause, and shares only its check", shortReport(withTests(0, 1)))
	g.Add("13 tests without a cause", shortReport(withTests(make([]int, 13)...)))
}

// The second test has the step of the first one, but fails another check. The third one has only that other check.
func TestOnlyTheNamedTestLendsItsCheckToARow(t *testing.T) {
	res := withTests(7, 7, 0)
	for _, test := range res.Parts[0].Tests[1:] {
		test.Failure.Property = string(check.ElectionSafety)
	}
	checkShortReport(t, res)
}

func TestARuleWithoutLinesJoinsTheSameRule(t *testing.T) {
	res := withTests(7, 7)
	observed, traced := res.Parts[0].Tests[0].Failure.Cause, res.Parts[0].Tests[1].Failure.Cause
	observed.Rule, observed.Lines = "vote-unsaved", nil
	traced.Rule = "vote-lost" // the same mistake, after a crash
	checkShortReport(t, res)
}

func TestARuleAndAFunctionMakeAProblem(t *testing.T) {
	for _, c := range []struct {
		rule, function string
		want           int
	}{
		{"entry-dropped", "AppendEntries", 1},
		{"entry-dropped", "InstallSnapshot", 2},
		{"log-gap", "AppendEntries", 2},
	} {
		res := withTests(65, 70)
		first, second := res.Parts[0].Tests[0].Failure.Cause, res.Parts[0].Tests[1].Failure.Cause
		first.Rule, first.Lines[0].Function = "entry-dropped", "AppendEntries"
		second.Rule, second.Lines[0].Function = c.rule, c.function
		if got := len(view.Problems(res)); got != c.want {
			t.Errorf("with a failure for %s in %s: got %d problems, want %d", c.rule, c.function, got, c.want)
		}

		passed := &res.Parts[0].Tests[1]
		passed.Status, passed.Failure = grader.Passed, nil
		passed.Runs = []grader.RunResult{{Causes: []grader.Cause{*second}, WrongSteps: stepsOf(second)}}
		res.Parts[0].Tests[0].Runs = []grader.RunResult{{Status: grader.Failed, WrongSteps: stepsOf(first)}}
		if got := len(view.Problems(res)); got != c.want {
			t.Errorf("with advice for %s in %s: got %d problems, want %d", c.rule, c.function, got, c.want)
		}
	}
}

// stepsOf returns the wrong step that c locates.
func stepsOf(c *grader.Cause) []grader.WrongStep {
	return []grader.WrongStep{{Rule: observer.Rule(c.Rule), What: c.What}}
}

func TestOnlyAStackFrameIsACaller(t *testing.T) {
	for role, want := range map[i18n.Text]string{
		grader.CallerRole:               `part0/test1 .*raft/a.go:18, [^:]* raft/b.go:38`,
		i18n.Verbatim("sets baseIndex"): `!raft/a.go:18, [^:]* raft/b.go`,
	} {
		res := withTests(1, 18)
		f := res.Parts[0].Tests[1].Failure
		f.Kind, f.Property, f.Code = check.Fault, string(check.NoPanic), "raft/a.go:18"
		f.Cause.What = i18n.Text{}
		f.Cause.Lines[1].File, f.Cause.Lines[1].Line, f.Cause.Lines[1].Role = "raft/b.go", 38, role
		checkReport(t, renderUnwrapped(report.Options{}, res), want)
	}
}

func TestExitsThroughOneHelperDifferByTheirCallers(t *testing.T) {
	res := withTests(18, 18, 18)
	for i, line := range []int{38, 38, 52} {
		f := res.Parts[0].Tests[i].Failure
		f.Kind, f.Property, f.Code = check.Fault, string(check.NoExit), "raft/a.go:18"
		f.Cause.Rule, f.Cause.Kind, f.Cause.What = "stopped", "stop", i18n.Text{}
		f.Cause.Lines[0].Function = "must"
		f.Cause.Lines[1].File, f.Cause.Lines[1].Line, f.Cause.Lines[1].Role = "raft/b.go", line, grader.CallerRole
	}
	checkShortReport(t, res)
}

func TestAnInterruptedGradingListsItsFailures(t *testing.T) {
	res := withTests(0, 0, 0)
	tests := res.Parts[0].Tests
	tests[2].Failure.Kind, tests[2].Failure.Property = check.Fault, string(check.NoPanic)

	var status bytes.Buffer
	run := report.New(&status, report.Options{}).Start(&status, false)
	for _, i := range []int{1, 2, 0} { // the order in which the tests finish
		run.Progress(grader.Progress{Stage: grader.StageTest, TestsDone: 4, Tests: 13, Failed: &tests[i], FailedIndex: i})
	}
	run.Interrupted()

	golden.NewTranscript(t).Add("the panic first, and one row for the others", status.String())
}

func TestAnInterruptedBuildCountsNoTests(t *testing.T) {
	var status bytes.Buffer
	report.New(&status, report.Options{}).Start(&status, false).Interrupted()
	golden.NewTranscript(t).Add("status", status.String())
}

func TestUnwrittenPartsAreOneRow(t *testing.T) {
	res := withCauses(1, 2, 3)
	for _, p := range res.Parts[1:] {
		f := p.Tests[0].Failure
		f.Unfinished, f.Cause.Place = true, nil
	}
	checkShortReport(t, res)
}

func TestPanicsOfLaterPartsHaveRowsWithCourseTestsFirst(t *testing.T) {
	res := withCauses(1, 0, 0, 0)
	for i, place := range []string{"raft/b.go:4", "raft/b.go:9", "raft/b.go:9"} {
		f := res.Parts[i+1].Tests[0].Failure
		f.Kind, f.Property, f.Code, f.Message = check.Fault, string(check.NoPanic), place, i18n.Verbatim("panic: no")
	}
	course := &res.Parts[2].Tests[0]
	course.InCourse, course.MITName = new(true), "TestBasic3D"

	checkShortReport(t, res)
}

func TestRacesAndAdviceFollowTheFailures(t *testing.T) {
	res := withTests(1, 2)
	passed := &res.Parts[0].Tests[1]
	passed.Runs = []grader.RunResult{{Causes: []grader.Cause{*passed.Failure.Cause}}}
	passed.Status, passed.Failure = grader.Passed, nil
	for variable := range strings.FieldsSeq("a b c d e") {
		passed.Races = append(passed.Races, grader.Race{Variable: variable, Test: "part0/test1"})
	}

	g := golden.NewTranscript(t)
	g.Add("five races share a row", shortReport(res))
	g.Add("a verbose report explains each", string(render(report.Options{Verbose: true}, res)))

	passed.Races = passed.Races[:1]
	res.Parts[0].Tests[0].Races = passed.Races
	g.Add("a test with a race fails for another reason, so the race costs no points", shortReport(res))

	res.Parts[0].Tests[0].Failure.Property = "Race Freedom"
	g.Add("a course file lets the race fail its test", shortReport(res))
}

func TestARowNamesOnlyAProvenMistake(t *testing.T) {
	g := golden.NewTranscript(t)
	for _, kind := range []string{"wrong", "unrelated"} {
		res := withTests(7, 7)
		for _, test := range res.Parts[0].Tests {
			test.Failure.Cause.Kind, test.Failure.Cause.Rule = grader.CauseKind(kind), "term-falls"
		}
		g.Add(kind, shortReport(res))
	}
}

func TestALongReportStillDescribesOtherCauses(t *testing.T) {
	res := withTests(1, 2, 3, 4, 5)
	res.Parts[0].Tests[0].Failure.Message = i18n.Verbatim(strings.Repeat("a long message ", 200))
	checkReport(t, renderUnwrapped(report.Options{Hints: 1}, res), `Hint 1.*raft/a.go:2\).*:3\).*:4\).*:5\)`)
}

func TestAdviceIsCountedOnceForEachOrigin(t *testing.T) {
	res := withTests(1, 2)
	passed := &res.Parts[0].Tests[1]
	c := passed.Failure.Cause
	passed.Status, passed.Failure = grader.Passed, nil
	passed.Runs = []grader.RunResult{{
		Causes:   []grader.Cause{*c},
		Harmless: []grader.HarmlessViolation{{Property: check.KillStops}, {Property: check.LeaderStability, Cause: c}},
	}}
	checkReport(t, renderUnwrapped(report.Options{}, res), `Warning: Advice`)
}

func TestARowTellsWhatHappenedAtItsPlace(t *testing.T) {
	res := withTests(1, 2)
	other := res.Parts[0].Tests[1].Failure
	other.Cause.Kind, other.Property = "unrelated", string(check.ElectionSafety)
	checkReport(t, renderUnwrapped(report.Options{}, res), `part0/test1 failed: symptom 1 It commits.* \(raft/a.go:2\)`)

	// The explanation of an extra test has that sentence anyway.
	res.Further = res.Parts[0].Tests[1:]
	res.Further[0].Failure.Cause.What = i18n.Verbatim("It commits.")
	res.Parts[0].Tests = []grader.TestResult{{Status: grader.Passed}}
	checkReport(t, renderUnwrapped(report.Options{}, res), `It commits`, `!It commits.*It commits`)
}

func TestTheChecksMessageStaysEvenIfItsStepIsTheCause(t *testing.T) {
	res := withTests(7, 7)
	for _, test := range res.Parts[0].Tests {
		f := test.Failure
		f.Cause.Kind, f.Cause.Rule, f.Cause.Time, f.Cause.Server = "wrong", "term-falls", f.Time, f.Server
	}
	checkReport(t, renderUnwrapped(report.Options{}, res), `symptom 0 .* It commits`)
	checkReport(t, renderDetails(res), `symptom 0 .* It commits`)
}

func TestAnInterruptedRepetitionCountsItsRuns(t *testing.T) {
	var status bytes.Buffer
	run := report.New(&status, report.Options{}).Start(&status, false)
	run.Progress(grader.Progress{Stage: grader.StageTest, Done: 37, Total: 100, Tests: 1})
	run.Interrupted()
	golden.NewTranscript(t).Add("status", status.String())
}
