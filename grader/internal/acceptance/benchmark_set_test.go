package acceptance

// This file measures how well the Raft lab finds bugs that it was not designed for. The benchmark set in
// testdata/ruler contains typical mistakes of students. The bugs in testdata/ruler/b are held out for this evaluation:
// the authors of the lab's tests must not read them.

import (
	"os"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/dev/tier"
)

// Of the 20 bugs in testdata/ruler/b, at most maxUnnoticed may cause neither a failing test nor a remark in the
// report. At most maxPassing may pass all tests.
const maxUnnoticed, maxPassing = 2, 4

// TestBenchmarkSetScore counts the bugs in testdata/ruler/b that the grader finds with its default settings. Nobody
// should tune the lab for these bugs, so this test doesn't print their names, and testdata/verdicts.txt doesn't list
// them.
func TestBenchmarkSetScore(t *testing.T) {
	t.Parallel()
	mistakes := tier.Cases(maxPassing+1, bugsIn(t, "ruler/b"))
	found := 0
	failing := 0
	for _, m := range mistakes {
		files, err := m.Apply(os.DirFS("../../testdata/ruler/server"))
		if err != nil {
			t.Fatal(err)
		}
		p := setup{Files: files}.mustBuild(t)

		noticed := false
		for _, part := range p.Lab().Parts {
			res := mustGrade(t, p, grader.Spec{Parts: []string{part.Name}, FailFast: true})
			for _, test := range res.Parts[0].Tests {
				// EnforceAdvice turns a remark that costs no points into a failure, so a remark counts as noticing the
				// bug.
				noticed = noticed || p.Lab().EnforceAdvice(&test).Failure != nil
			}
			if res.Status == grader.Failed {
				failing++
				break
			}
		}
		if noticed {
			found++
		}
		p.Close()
	}

	t.Logf("found %d of %d, and %d fail a test", found, len(mistakes), failing)
	wantFound, wantFailing := len(mistakes)-maxUnnoticed, len(mistakes)-maxPassing
	if found < wantFound || failing < wantFailing {
		t.Errorf("expected at least %d and %d", wantFound, wantFailing)
	}
}
