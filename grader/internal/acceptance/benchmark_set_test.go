package acceptance

import (
	"os"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/script"
)

// heldOutFound is how many mistakes of the ruler's half b a default run finds. heldOutFail of them fail a test,
// and the others get advice.
const heldOutFound, heldOutFail = 18, 16

// TestRulerScore counts the mistakes of the unseen half that a default run finds. They have no rows in the
// table of verdicts, and this test doesn't name them, so that nobody tunes the lab for them.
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
		if slices.ContainsFunc(p.Lab().Parts, func(part *script.Part) bool {
			res := mustGrade(t, p, grader.Spec{Parts: []string{part.Name}, FailFast: true})
			for _, test := range res.Parts[0].Tests {
				noticed = noticed || p.Lab().EnforceAdvice(&test).Failure != nil
			}
			return res.Status == grader.Failed
		}) {
			failing++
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
