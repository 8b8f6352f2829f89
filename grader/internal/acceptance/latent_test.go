package acceptance

import (
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/report"
)

// A latent mistake breaks a rule of Raft, but the crashes and network faults in a test's script don't expose it. For
// example, a server saves a snapshot in two writes, which matters only if the grader injects an extra crash between
// them. The grader can expose the mistake in many tests, but must fail only one for each broken rule.
func TestALatentMistakeCostsOnce(t *testing.T) {
	t.Parallel()
	for name, failing := range map[string]float64{
		"snapshot-rolls-back": 1,
		// This bug breaks two rules, entry-dropped and log-gap. It also does real damage in crash_points.
		"snapshot-saves-twice": 3,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := setup{Dir: writeCase(t, name)}.mustBuild(t)
			res := mustGrade(t, p, grader.Spec{Parts: []string{"compaction"}, FailFast: true})
			if lost, want := res.Max-res.Points, failing*res.Parts[0].Tests[0].Max; math.Abs(lost-want) > 1e-6 {
				t.Errorf("it costs %g points, want %g", lost, want)
			}

			// Several of the lab's tests expose the mistake, but only one loses points. The results of the others must
			// name that test.
			tests := res.Parts[0].Tests
			i := slices.IndexFunc(tests, func(x grader.TestResult) bool { return x.SameMistakeAs != "" })
			if i < 0 {
				t.Fatal("no test names the one that has paid for its mistake")
			}
			spared := &tests[i]
			payer := slices.IndexFunc(tests, func(x grader.TestResult) bool { return x.Part+"/"+x.Name == spared.SameMistakeAs })
			advice := strings.Join(report.Advice(spared, "en"), "\n")
			if spared.Points != spared.Max || payer < 0 || tests[payer].Points != 0 ||
				!strings.Contains(advice, spared.SameMistakeAs) {
				t.Errorf("%s has %g points and the advice %q, after %s", spared.Name, spared.Points, advice, spared.SameMistakeAs)
			}

			// If an instructor excludes the failing tests from grading, the mistake must still cost points, and again
			// only once.
			var course batch.Course
			for _, x := range tests {
				if x.Status == grader.Failed {
					course.Tests.Drop = append(course.Tests.Drop, x.Part+"/"+x.Name)
				}
			}
			counted, _ := course.Apply(p.Lab(), res, time.Time{})
			if lost := counted.Max - counted.Points; lost <= 0 || lost > 2 {
				t.Errorf("without the failing tests, it gets %g of %g points", counted.Points, counted.Max)
			}

			// The test that kept its points must fail when it runs alone, because no other test loses points for the
			// mistake then. batch.VerifyResult must reproduce that result.
			alone := mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^compaction/" + spared.Name + "$")})
			verified, err := batch.VerifyResult(t.Context(), p, alone)
			if err != nil {
				t.Fatal(err)
			}
			if alone.Status != grader.Failed || !verified.Same || verified.Left != len(tests)-1 {
				t.Errorf("alone, %s has %s, and its verification is %+v", spared.Name, alone.Status, verified)
			}
		})
	}
}
