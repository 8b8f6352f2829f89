package acceptance

// This file grades programs whose mistakes the tester of MIT's course cannot see. The tests with `like` must give that
// tester's verdict, and the extra tests must charge for the mistake once.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/check"
)

// failedTests returns the names of a result's failed tests, separately for MIT's tests and for the extra tests.
func failedTests(res *grader.Result) (course, extra []string) {
	for _, part := range res.Parts {
		for _, test := range part.Tests {
			name := test.ID()
			switch {
			case test.Status == grader.Passed:
			case test.SetsFloor:
				course = append(course, name)
			default:
				extra = append(extra, name)
			}
		}
	}
	return course, extra
}

func TestAMistakeThatTheCourseCannotSeeCostsOnce(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		program string
		parts   []string
		course  []string // the tests that fail at MIT too
	}{
		{"leader-increments-term", []string{"election", "agreement"}, nil},
		{"heartbeat-after-a-gap", []string{"election", "agreement"}, nil},
		{"applies-twice", []string{"agreement"}, nil},
		{"saves-applied", []string{"persistence"}, nil},
		// Only these two of MIT's tests look at the term that Start returns.
		{"start-returns-no-term", []string{"agreement"}, []string{"agreement/concurrent", "agreement/counts"}},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: writeCase(t, c.program)}.mustBuild(t)
			res := mustGrade(t, p, grader.Spec{Parts: c.parts, FailFast: true})
			course, extra := failedTests(res)
			if !slices.Equal(course, c.course) {
				t.Errorf("of the course's tests, %q fail, want %q", course, c.course)
			}
			if lost := res.Max - res.Points; len(extra) == 0 || (c.course == nil && (lost < 1 || lost > 5)) {
				t.Errorf("it costs %g points in %q, want 1 to 5", lost, extra)
			}
		})
	}
}

func TestThePlaceholderIsAdviceUntilSnapshots(t *testing.T) {
	t.Parallel()
	p := setup{Dir: writeCase(t, "applies-placeholder")}.mustBuild(t)
	res := mustGrade(t, p, grader.Spec{Parts: []string{"agreement", "persistence"}, Seeds: 1})
	checkAllPass(t, res)
	if advice := strings.Join(report.Advice(&res.Parts[0].Tests[0], "en"), "\n"); !strings.Contains(advice, "placeholder") {
		t.Errorf("the advice is %q", advice)
	}

	f := firstFailure(mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^compaction/basic$")}))
	if f == nil || f.Property != string(check.ApplyOrder) {
		t.Errorf("with snapshots, want a violation of Apply Order, got %+v", f)
	}
}

// The report shows the first violation, although MIT's tester cannot see it. So it must also name the failure that
// this tester does see, for which the test loses its points.
func TestACourseTestFailsForTheConsequence(t *testing.T) {
	t.Parallel()
	_, res := gradeTest(t, fromCase("start-returns-no-term"), "", "agreement/concurrent")
	f := res.Failure
	if f == nil {
		t.Fatalf("the test passes, want a violation of %s", check.StartContract)
	}
	if f.Property != string(check.StartContract) {
		t.Errorf("Property = %q, want %q: %s", f.Property, check.StartContract, f.Message)
	}
	if want := "the leader changed"; !strings.Contains(fmt.Sprint(f.Evidence), want) {
		t.Errorf("Evidence = %q, want %q in it", f.Evidence, want)
	}
}

// A lab without `like` fails a test at every violation, as all labs did in earlier releases. Such a run stands in for a
// failure that one of those releases saved in a test with `like`.
func TestAFailureOfAnEarlierReleaseStillReplays(t *testing.T) {
	t.Parallel()
	build := func(arguments string) *grader.Program {
		return setup{Dir: writeCase(t, "leader-increments-term"), Lab: fstest.MapFS{
			"lab.star": {Data: []byte(`lab(name = "l", parts = ["p.star"], only_harm = True)`)},
			"p.star":   {Data: []byte("part(\"p\", points = 1)\ntest(lambda c: c.wait_leader(), name = \"t\", " + arguments + ")")},
		}}.mustBuild(t)
	}

	failed := &mustGrade(t, build(""), grader.Spec{Seeds: 1}).Parts[0].Tests[0]
	p := build(`like = "TestInitialElectionA"`)
	checkAllPass(t, mustGrade(t, p, grader.Spec{Seeds: 1}))

	saved, err := p.Reproducer(failed)
	if err != nil {
		t.Fatal(err)
	}
	saved.Grader = "an earlier release"
	loaded, err := saved.Program(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	defer loaded.Close()

	again, _, err := explain.Replay(t.Context(), loaded, saved)
	if err != nil {
		t.Fatal(err)
	}
	if again.Failure == nil || again.Runs[0].Hash != saved.Hash {
		t.Errorf("want the failing run %.8s, got %+v", saved.Hash, again.Runs[0])
	}
}

// A script may rely on a property that the run tolerates, such as one leader per term. If it then stops with an error,
// the program has failed. The lab isn't broken.
func TestAScriptErrorAfterAToleratedViolationFailsTheRun(t *testing.T) {
	t.Parallel()
	p := setup{Dir: writeCase(t, "start-returns-no-term"), Lab: fstest.MapFS{
		"lab.star": {Data: []byte(`lab(name = "l", parts = ["p.star"], only_harm = True)`)},
		"p.star": {Data: []byte(`part("p", points = 1)
def divides(c):
    l = c.wait_leader()
    1 // int(c.start(l, 1).term == c.term(l))
test(divides, like = "TestBasicAgreeB", seeds = 1)
`)},
	}}.mustBuild(t)

	if f := firstFailure(mustGrade(t, p, grader.Spec{})); f == nil || f.Property != string(check.StartContract) {
		t.Errorf("want a violation of Start Contract, got %+v", f)
	}
	runs, err := grader.CheckRaces(t.Context(), p, grader.Spec{}, grader.Options{})
	if err != nil || !runs[0].Failed {
		t.Errorf("the check for races returns %+v and the error %v, want a failed run", runs, err)
	}
}
