package acceptance

// This file measures how well the Raft lab finds bugs that it was not designed for. The benchmark set in
// testdata/ruler contains typical mistakes of students. Its folder b is held out: the authors of the lab's tests must
// not read it.

import (
	"os"
	"testing"

	"github.com/raftlab/raftlab/grader"
)

// A default grading must notice at least heldOutFound of the held-out bugs. At least heldOutFail must fail a test, and
// the others may get only advice.
const heldOutFound, heldOutFail = 18, 16

// TestRulerScore counts the held-out bugs that a default grading finds. They have no rows in the table of verdicts,
// and this test doesn't print their names, so that nobody tunes the lab for them.
func TestRulerScore(t *testing.T) {
	t.Parallel()
	mistakes := bugsIn(t, "ruler/b")
	found := 0
	failing := 0
	for _, m := range mistakes {
		files, err := m.Apply(os.DirFS("testdata/ruler/server"))
		if err != nil {
			t.Fatal(err)
		}
		p := setup{Files: files}.mustBuild(t)

		noticed := false
		for _, part := range p.Lab().Parts {
			res := mustGrade(t, p, grader.Spec{Parts: []string{part.Name}, FailFast: true})
			for _, test := range res.Parts[0].Tests {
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
	if found < heldOutFound || failing < heldOutFail {
		t.Errorf("expected at least %d and %d", heldOutFound, heldOutFail)
	}
}
