package acceptance

import (
	"os"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/script"
)

// heldOutFound is how many mistakes of the ruler's half b a default run finds.
const heldOutFound = 18

// TestRulerScore counts the mistakes of the unseen half that a default run finds. They have no rows in the
// table of verdicts, and this test doesn't name them, so that nobody tunes the lab for them.
func TestRulerScore(t *testing.T) {
	t.Parallel()
	mistakes, found := bugsIn(t, "ruler/b"), 0
	for _, m := range mistakes {
		files, err := m.Apply(os.DirFS("testdata/ruler/server"))
		if err != nil {
			t.Fatal(err)
		}
		p := setup{Files: files}.mustBuild(t)
		if slices.ContainsFunc(p.Lab().Parts, func(part *script.Part) bool {
			return mustGrade(t, p, grader.Spec{Parts: []string{part.Name}, FailFast: true}).Status == grader.Failed
		}) {
			found++
		}
		p.Close()
	}
	t.Logf("found %d of %d", found, len(mistakes))
	if found < heldOutFound {
		t.Errorf("expected at least %d", heldOutFound)
	}
}
