package acceptance

// This file tests two features of explain.FindCauses. For advice (a remark that costs no points), it finds the
// responsible source line. For a failure, it finds other places in the code that make the same mistake. The file also
// measures the CPU time of FindCauses.

import (
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/explain"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// judgeAdvice examines a buggy program that passes, but gets advice (a remark that costs no points). It checks that
// the advice describes what really happened in the run. It returns the reported source line and the name of the
// diagnosis rule, as they appear in testdata/verdicts.txt.
func (f fixture) judgeAdvice(t *testing.T, p *grader.Program, passed *grader.TestResult) (line, rule string) {
	findCauses(t, p, *passed)

	for _, run := range passed.Runs {
		// Harmless lists the violated properties that cost no points.
		if len(run.Harmless) > 0 && run.Harmless[0].Cause != nil {
			violation := run.Harmless[0]
			if violation.Cause.What.IsZero() {
				// The cause consists only of lines from a stack trace, so there is no description to check.
				return "", violation.Cause.Rule
			}

			// checkCauses reads a run up to its failure, so pretend that the run failed at the violation.
			asFailed := *passed
			asFailed.Failure = &grader.Failure{Violation: grader.Violation{Seed: run.Seed, Time: violation.Time}}
			checkCauses(t, p, &asFailed, violation.Cause)
			return f.findLineNearBug(t, quotedLines(violation.Cause)), violation.Cause.Rule
		}

		// The remaining advice comes without a violation. To let checkCauses read the whole run, pretend that the run
		// failed at its end.
		if run.Causes != nil {
			whole := *passed
			whole.Failure = &grader.Failure{Violation: grader.Violation{Seed: run.Seed, Time: run.Virtual}}
			checkCauses(t, p, &whole, &run.Causes[0])
			return f.findLineNearBug(t, quotedLines(&run.Causes[0])), run.Causes[0].Rule
		}
	}
	return "", ""
}

// Advice must point at a source line, and searching for that line must change nothing else in the result.
func TestAdviceNamesItsLine(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ program, test, id, place string }{
		{"bugs/vote-not-saved", "election/reelection", "votes-unsaved",
			`raft/election.go:\d+, in RequestVote (\(.*?\) )?\d+ │`},
		{"bugs/append-not-saved", "agreement/basic", "confirms-unsaved-entry",
			`raft/replication.go:\d+, in AppendEntries (\(.*?\) )?\d+ │`},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: ".", Files: programNamed(t, c.program)}.mustBuild(t)
			res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^" + c.test + "$")})
			passed := &res.Parts[0].Tests[0]
			before := string(res.JSON())
			findCauses(t, p, *passed)

			var shown strings.Builder
			report.New(&shown, report.Options{}).Result(res)
			text := strings.Join(strings.Fields(shown.String()), " ")
			isShown := func(step grader.WrongStep) bool {
				heading := strings.TrimSuffix(step.What.En, ".")
				want := regexp.MustCompile(regexp.QuoteMeta(heading) + ".* " + c.place)
				return step.Sentence.ID == c.id && want.MatchString(text)
			}
			hasStep := func(r grader.RunResult) bool { return slices.ContainsFunc(r.WrongSteps, isShown) }
			if !slices.ContainsFunc(passed.Runs, hasStep) {
				t.Errorf("want the sentence %s, and then %q:\n%s", c.id, c.place, &shown)
			}

			*passed = *view.WithoutLines(passed)
			if string(res.JSON()) != before || res.Status != grader.Passed {
				t.Error("the search has changed more than the lines")
			}
		})
	}
}

// This server forgets to save its term in two places. The report must name both.
func TestCauseNamesOtherPlaces(t *testing.T) {
	t.Parallel()
	p := setup{Dir: writeCase(t, "term-unsaved-twice"), Lab: strictLab}.mustBuild(t)
	res := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^persistence/(learned_term|crash_points)$"), FailFast: true})
	findCauses(t, p, res.Parts[0].Tests...)

	i := slices.IndexFunc(res.Parts[0].Tests, func(x grader.TestResult) bool {
		return x.Failure != nil && x.Failure.Cause != nil && x.Failure.Cause.Others != nil
	})
	if i < 0 {
		t.Fatal("no cause has another place")
	}

	failed := &res.Parts[0].Tests[i]
	cause := failed.Failure.Cause
	checkCauses(t, p, failed, cause)

	var shown strings.Builder
	report.New(&shown, report.Options{}).Brief(failed)
	other := cause.Others[0].Lines[0].Function
	if p := cause.Others[0].Place; p != nil {
		other = p.String()
	}
	if want := "same mistake also occurs in " + other; !strings.Contains(shown.String(), want) {
		t.Errorf("want %q:\n%s", want, &shown)
	}
	if c := view.WithoutLines(failed).Failure.Cause; c.Others != nil {
		t.Errorf("a course that hides lines shows %+v", c.Others)
	}
}

// TestCostOfCauses grades each test program in full, and prints the CPU time that explain.FindCauses then takes.
// FindCauses compiles an instrumented copy of the program to record the executed lines. No cache is used, so the time
// includes that compilation.
func TestCostOfCauses(t *testing.T) {
	tier.Long(t)
	for _, f := range selectPrograms(t, fixtures(t), *soakFlag, "bugs-kvsrv/version-stays") {
		lab := labNamed(t, f.lab)
		p, err := explain.Build(t.Context(), lab, submission.Source{
			Dir: ".", Files: f.files(t), OnReference: f.onReference,
		}, build.Options{})
		if err != nil {
			t.Fatal(err)
		}

		res := mustGrade(t, p, grader.Spec{Seeds: *seedsFlag})
		failed := 0
		for _, part := range res.Parts {
			failed += len(filter(part.Tests, func(x grader.TestResult) bool { return x.Failure != nil }))
		}

		runtime.GC()
		begin := cpuTime()
		if err := explain.FindCauses(t.Context(), p, res); err != nil {
			t.Fatal(err)
		}
		fmt.Printf("%-44s %2d tests fail, %.3f s\n", f.name, failed, (cpuTime() - begin).Seconds())
		p.Close()
	}
}
