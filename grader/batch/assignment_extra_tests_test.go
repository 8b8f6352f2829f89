package batch

import (
	"bytes"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/internal/course/intake/verdict"
	"github.com/raftlab/raftlab/grader/internal/export"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/internal/dev/tier"
	"github.com/raftlab/raftlab/internal/i18n"
)

// This file tests the setting tests.further of the instructor's course file. The setting controls the extra tests,
// which have no counterpart in MIT's lab for the chosen year. With the value "advice", students see the failures of
// these tests but lose no points. In the names below, a "further test" is an extra test, and "the course's tests" are
// MIT's.

// adviceCourse parses and validates a course file with tests.further = "advice", so that only MIT's tests cost points.
// The parameters `top` and `rest` are the TOML text before and after that setting.
func adviceCourse(t *testing.T, top, rest string) (*Course, *grader.Lab, error) {
	t.Helper()
	c, err := ParseCourse("grade.toml", []byte(top+"\n[tests]\nfurther = \"advice\"\n"+rest))
	if err != nil {
		return nil, nil, err
	}
	lab, err := OpenLab(c.Lab)
	if err != nil {
		t.Fatal(err)
	}
	return c, lab, c.Validate("grade.toml", lab)
}

// resultFailing returns a result in which the named tests violate safety and all others pass. As in the results of
// earlier releases, no test is marked as one of MIT's (TestResult.InCourse is nil).
func resultFailing(lab *grader.Lab, failing ...string) *grader.Result {
	res := &grader.Result{}
	for _, p := range lab.Parts {
		part := grader.PartResult{Name: p.Name}
		for _, t := range p.Tests {
			x := grader.TestResult{Part: p.Name, Name: t.Name, Status: grader.Passed, Points: t.Points, Max: t.Points}
			if slices.Contains(failing, t.Names()[0]) {
				x.Status = grader.Failed
				x.Points = 0
				x.Failure = &grader.Failure{Violation: grader.Violation{
					Kind: check.Safety, Property: "Log Matching", Server: -1, Seed: 4711,
					Message: i18n.New("the logs differ", "日志不同"), Replay: "grade --seed 4711",
				}}
			}
			part.Tests = append(part.Tests, x)
		}
		res.Parts = append(res.Parts, part)
	}
	return res
}

// Lines for a course file that choose the year of MIT's lab.
const (
	of2020 = `edition = "6.824-2020"`
	of2024 = `edition = "6.5840-2024"`
)

// Only MIT's tests cost points, and they share all points of their part. The expected values follow from these facts:
//
//   - The Raft lab has 100 points, of which the part "election" has 20.
//   - In 2024, MIT has three election tests. In 2020, it has two, because election/many is missing.
//   - In 2020, MIT's Raft lab and its lab "kvraft" both lack parts that are worth 20 points.
//   - agreement/half is an extra test in both years.
func TestOnlyTheCoursesTestsCostPoints(t *testing.T) {
	for _, c := range []struct {
		name, top, rest, failing string
		points, most             float64 // the expected points and maximum
		status                   grader.Status
	}{
		{"a further test", of2024, "", "agreement/half", 100, 100, grader.Passed},
		{"one of three shares 20 points", of2024, "", "election/many", 93.3333, 100, grader.Failed},
		{"a test of other years", of2020, "", "election/many", 80, 80, grader.Passed},
		{"one of two shares 20 points", of2020, "", "election/initial", 70, 80, grader.Failed},
		{"no cap for advice", of2024, "[safety]\ntotal_cap = 50", "agreement/half", 100, 100, grader.Passed},
		{"a cap for the course's test", of2024, "[safety]\ntotal_cap = 50", "election/many", 50, 100, grader.Failed},
		{"the course's points", of2024, "[points]\nelection = 30", "election/many", 100, 110, grader.Failed},
		{"points of one test", of2020, "[points]\n\"election/initial\" = 4", "election/initial", 70, 74, grader.Failed},
		{"a dropped test takes its share", of2020, `drop = ["election/initial"]`, "election/initial", 70, 70, grader.Passed},
		{"a dropped further test has none", of2020, `drop = ["agreement/half"]`, "", 80, 80, grader.Passed},
		{"full marks", of2020, `full_marks = ["election"]`, "election/initial", 80, 80, grader.Passed},
		{"a service", of2020 + "\nlab = \"kvraft\"", "", "service/speed", 80, 80, grader.Passed},
	} {
		course, lab, err := adviceCourse(t, c.top, c.rest)
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		res, _ := course.Apply(lab, resultFailing(lab, c.failing), time.Time{})
		if res.Points != c.points || res.Max != c.most || res.Status != c.status {
			t.Errorf("%s: %s with %g of %g points, expected %s with %g of %g",
				c.name, res.Status, res.Points, res.Max, c.status, c.points, c.most)
		}
	}
}

func TestFurtherTestsCountByDefault(t *testing.T) {
	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}

	for _, text := range []string{of2024, of2024 + "\n[tests]\nfurther = \"count\""} {
		c, err := ParseCourse("grade.toml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		res, _ := c.Apply(lab, resultFailing(lab, "agreement/half"), time.Time{})
		if res.Status != grader.Failed {
			t.Errorf("%q: Status = %s, want %s", text, res.Status, grader.Failed)
		}
		if res.Points >= 100 || res.Max != 100 {
			t.Errorf("%q: Points = %g and Max = %g, want less than 100 of 100", text, res.Points, res.Max)
		}
		if res.Further != nil {
			t.Errorf("%q: Further has %d tests, want nil", text, len(res.Further))
		}
	}
}

// Until the deadline, no feedback format may reveal hidden tests or seeds, even for tests that cost no points. Here,
// both failing tests cost no points, election/duels is hidden, and the seed is 4711.
func TestAdviceKeepsSecrets(t *testing.T) {
	course, lab, err := adviceCourse(t, of2024+"\ndue = 2026-10-01T23:59:00Z",
		"[feedback]\nhide_seeds = true\nhidden = [\"election/duels\"]")
	if err != nil {
		t.Fatal(err)
	}
	g := course.assignmentFor(lab).score(lab, Entry{}, &Record{Verdict: verdict.Graded, Result: resultFailing(lab, "agreement/half", "election/duels")})
	tally := regexp.MustCompile(`Your course's tests: 28 of 28\. Extra tests: \d+ of \d+\.`)

	for _, secret := range []bool{true, false} {
		v := course.studentView(!secret)
		var markdown, gradescope bytes.Buffer
		if err := export.WriteMarkdown(&markdown, g.sheet("", v)); err != nil {
			t.Fatal(err)
		}
		if err := export.WriteGradescope(&gradescope, g.sheet("", v)); err != nil {
			t.Fatal(err)
		}

		for _, text := range []string{string(g.feedbackText(v)), markdown.String(), gradescope.String()} {
			if !tally.MatchString(text) {
				t.Errorf("secret is %v: want a match for %q in the feedback:\n%s", secret, tally, text)
			}
			for part, want := range map[string]bool{"agreement/half": true, "election/duels": !secret, "4711": !secret} {
				if got := strings.Contains(text, part); got != want {
					t.Errorf("secret is %v: the feedback shows %q: %v, want %v:\n%s", secret, part, got, want, text)
				}
			}
		}
	}
}

func TestMistakesWithFurtherTests(t *testing.T) {
	for _, c := range []struct{ top, rest, want string }{
		{"", "", "grade.toml:3: tests.further: the course's tests differ from year to year. Set the course year"},
		{`edition = "raftlab"`, "", "tests.further: raftlab has none of the tests of the lab raft"},
		{of2024 + "\nlab = \"kv\"", "", "tests.further: 6.5840-2024 has none of the tests of the lab kv"},
		{of2020 + "\nparts = [\"2A\", \"2D\"]", "", "parts: 6.824-2020 has none of the tests of the part 2D"},
		{of2020, "[points]\ncompaction = 5", "points: 6.824-2020 has none of the tests of the part compaction"},
		{of2020, "[points]\n\"election/many\" = 5", "points: 6.824-2020 has no test like election/many"},
	} {
		if _, _, err := adviceCourse(t, c.top, c.rest); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("expected an error with %q, found %v", c.want, err)
		}
	}

	const want = `grade.toml:2: tests.further: expected one of count, advice, found "drop"`
	if _, err := ParseCourse("grade.toml", []byte("[tests]\nfurther = \"drop\"")); err == nil || err.Error() != want {
		t.Errorf("expected the error %q, found %v", want, err)
	}

	const noString = "grade.toml:2: tests.further: expected one of count, advice, in quotation marks"
	if _, err := ParseCourse("grade.toml", []byte("[tests]\nfurther = true")); err == nil || err.Error() != noString {
		t.Errorf("expected the error %q, found %v", noString, err)
	}
}

// A grading keeps the trace of only one failing test, for the HTML replay. It prefers a test that MIT's lab has too,
// even if the report would explain one of raftlab's extra tests first.
func TestKeptTraceIsOfTheCoursesTest(t *testing.T) {
	tier.Long(t)
	lab, err := OpenLab("")
	if err != nil {
		t.Fatal(err)
	}
	program, err := explain.Build(t.Context(), lab, submission.Source{Dir: ".", Files: os.DirFS("../testdata/example-bug")},
		build.Options{ModuleDir: testkit.ModuleCache(t)})
	if err != nil {
		t.Fatal(err)
	}
	defer program.Close()

	res, err := grader.Grade(t.Context(), program, grader.Spec{Match: regexp.MustCompile("^persistence/two_candidates$"), Seeds: 1}, grader.Options{})
	if err != nil {
		t.Fatal(err)
	}
	// A run with another seed serves as a second failing test.
	more, err := grader.Grade(t.Context(), program, grader.Spec{Match: regexp.MustCompile("^persistence/two_candidates$"), Seed: 2, Seeds: 1}, grader.Options{})
	if err != nil {
		t.Fatal(err)
	}
	res.Parts = append(res.Parts, more.Parts...)

	// `first` is the failing test that a report explains first, and `second` is the other one.
	first := report.FixFirst(res)
	second := &res.Parts[0].Tests[0]
	if first == second {
		second = &res.Parts[1].Tests[0]
	}
	if first == nil || second.Failure == nil {
		t.Fatal("the planted bug was not found")
	}

	// Of two equal failures, a report prefers that of MIT's test. So `second` needs a less urgent kind.
	second.Failure.Kind = check.Liveness

	// `first` is always marked as an extra test. `second` is an MIT test in one round, and an extra test in the next.
	for _, inCourse := range []bool{true, false} {
		first.InCourse, second.InCourse = new(false), &inCourse
		first.Failure.State, second.Failure.State = nil, nil
		if report.FixFirst(res).Failure != first.Failure {
			t.Fatal("the report does not explain the extra test first")
		}
		want := first
		if inCourse {
			want = second
		}

		var r Reply
		o := explain.Options{Variables: true, Batch: &explain.Batch{Keep: r.keepTrace}}
		if err := explain.Failures(t.Context(), program, res, o); err != nil {
			t.Fatal(err)
		}

		if r.Trace == nil || r.TraceSeed != want.Failure.Seed {
			t.Errorf("in the course: %v: kept the trace of seed %d, expected %d", inCourse, r.TraceSeed, want.Failure.Seed)
		}
		if first.Failure.State == nil || want.Failure.State == nil {
			t.Errorf("in the course: %v: a failure that a report may show in detail has no variables", inCourse)
		}
	}
}
