package acceptance

import (
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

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
			payer := slices.IndexFunc(tests, func(x grader.TestResult) bool { return x.ID() == spared.SameMistakeAs })
			advice := strings.Join(report.Advice(spared, "en"), "\n")
			if spared.Points != spared.Max {
				t.Errorf("%s: Points = %g, want all %g", spared.Name, spared.Points, spared.Max)
			}
			if payer < 0 {
				t.Errorf("%s: SameMistakeAs = %q, want a test of this part", spared.Name, spared.SameMistakeAs)
			} else if tests[payer].Points != 0 {
				t.Errorf("%s: Points = %g, want 0", spared.SameMistakeAs, tests[payer].Points)
			}
			if !strings.Contains(advice, spared.SameMistakeAs) {
				t.Errorf("%s: want %q in the advice %q", spared.Name, spared.SameMistakeAs, advice)
			}

			// If an instructor excludes the failing tests from grading, the mistake must still cost points, and again
			// only once.
			var course batch.Course
			for _, x := range tests {
				if x.Status == grader.Failed {
					course.Tests.Drop = append(course.Tests.Drop, x.ID())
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
			type result struct {
				Status grader.Status
				Same   bool
				Left   int
			}
			want := result{Status: grader.Failed, Same: true, Left: len(tests) - 1}
			if d := cmp.Diff(want, result{alone.Status, verified.Same, verified.Left}); d != "" {
				t.Errorf("%s alone (-want +got):\n%s\nDifferences: %q", spared.Name, d, verified.Differences)
			}
		})
	}
}
