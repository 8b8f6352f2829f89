package report_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/report"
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

// listIn returns the list of failing tests in a report, without its title.
func listIn(out string) string {
	return regexp.MustCompile(`(?:tests failed|项失败).*\n((?: {4}.*\n)+)`).FindStringSubmatch(out)[1]
}

func TestEveryFailingTestIsNamedOnce(t *testing.T) {
	for seed := range uint64(60) {
		random := rand.New(rand.NewPCG(seed, 0))
		lines := make([]int, 2+random.IntN(60))
		for i := range lines {
			lines[i] = random.IntN(1 + int(seed%9))
		}

		// Move some tests into a later part, and vary the options that affect the list.
		res := withTests(lines...)
		tests := res.Parts[0].Tests
		split := 1 + random.IntN(len(tests)-1)
		for i := range tests[split:] {
			tests[split+i].Part = "later"
		}
		res.Parts = []grader.PartResult{{Name: "part0", Tests: tests[:split]}, {Name: "later", Tests: tests[split:]}}
		o := report.Options{Lang: []string{"en", "zh"}[seed%2], Hints: 1}
		if seed%3 == 0 {
			res.Timing = grader.Timing{}
		}
		if seed%5 == 0 {
			o.First = new(tests[random.IntN(len(tests))])
		}

		list := listIn(string(render(o, res)))
		for _, test := range tests {
			if n := len(regexp.MustCompile(`\b`+test.Name+`\b`).FindAllString(list, -1)); n != 1 {
				t.Fatalf("seed %d: %s appears %d times:\n%s", seed, test.Name, n, list)
			}
		}
	}
}

func TestSimilarTestsDontDisplaceTheExplanation(t *testing.T) {
	sixty := make([]int, 60)
	for i := range sixty {
		sixty[i] = 7
	}
	few, _, _ := strings.Cut(string(render(report.Options{Hints: 1}, withTests(7, 7))), "  2 of 2 tests failed")
	if many := string(render(report.Options{Hints: 1}, withTests(sixty...))); !strings.HasPrefix(many, few) {
		t.Errorf("want the same explanation:\n%s\n%s", few, many)
	}
}

// The first test has no known cause, so it is grouped with a test that violates the same property. Its own message
// must still appear, because the two tests may fail for different reasons.
func TestAFailingFirstTestIsDescribed(t *testing.T) {
	res := withTests(0, 1, 2, 3, 4, 5, 6)
	out := renderUnwrapped(report.Options{Hints: 2, WholeParts: true}, res)
	for _, want := range []string{"── part0/test1 ", "even the part's first graded test, part0/test0", "part0/test0 symptom 0"} {
		if !strings.Contains(out, want) {
			t.Errorf("want %q in:\n%s", want, out)
		}
	}

	if out := renderUnwrapped(report.Options{}, res); strings.Contains(out, "first graded test") {
		t.Errorf("the first selected test need not be the first of its part:\n%s", out)
	}
	if out := renderUnwrapped(report.Options{WholeParts: true}, sampleResult()); strings.Contains(out, "first graded test") {
		t.Errorf("the part's first test passed:\n%s", out)
	}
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

	const want = `Interrupted after 4 of 13 tests, so there is no result.

  Tests that failed so far
    part0/test0  symptom 0. Similar: test1
    part0/test2  symptom 2
`
	if got := status.String(); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestAnInterruptedBuildCountsNoTests(t *testing.T) {
	var status bytes.Buffer
	report.New(&status, report.Options{}).Start(&status, false).Interrupted()
	if got, want := status.String(), "Interrupted, so there is no result.\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAWholePartIsNamedInOnePhrase(t *testing.T) {
	res := withTests(7, 7, 7, 7, 7, 7, 7, 7, 7)
	tests := res.Parts[0].Tests
	for i := range tests[5:] {
		tests[5+i].Part = "later"
	}
	res.Parts = []grader.PartResult{{Name: "part0", Tests: tests[:5]}, {Name: "later", Tests: tests[5:]}}

	for wholeParts, want := range map[bool]string{
		true:  "Similar: the other 4 tests of part0, all 4 tests of later",
		false: "Similar: part0: test1, test2, test3, test4 later: test5, test6, test7, test8",
	} {
		if out := renderUnwrapped(report.Options{WholeParts: wholeParts}, res); !strings.Contains(out, want) {
			t.Errorf("want %q in:\n%s", want, out)
		}
	}
}

func TestALongReportStillDescribesOtherCauses(t *testing.T) {
	res := withTests(1, 2, 3, 4, 5)
	res.Parts[0].Tests[0].Failure.Message = i18n.Verbatim(strings.Repeat("a long message ", 200))
	list := listIn(string(render(report.Options{Hints: 1}, res)))
	if n := strings.Count(list, "(raft/a.go:"); n != 3 || !strings.Contains(list, "Other failures:  part0/test4") {
		t.Errorf("want three more causes, and the name of the last test:\n%s", list)
	}
}

func TestAFloodIsNotSimilarToABusyLine(t *testing.T) {
	res := withTests(7, 7, 7)
	for i, test := range res.Parts[0].Tests {
		f := test.Failure
		f.Kind, f.Property = check.Budget, string(check.Work)
		if i > 0 {
			f.Cause, f.StuckOperation = nil, 1
		}
	}

	want := regexp.MustCompile(`test0  Explained above\n.*test1  symptom 1. Similar: test2\n`)
	if list := listIn(string(render(report.Options{}, res))); !want.MatchString(list) {
		t.Errorf("want %s in:\n%s", want, list)
	}
}
