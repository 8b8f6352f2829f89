package pinned

import (
	"testing"

	"github.com/raftlab/raftlab/internal/dev/golden"
)

// TestRunsArePinned compiles servers even with -short, because it is the only quick test that guards the grades.
func TestRunsArePinned(t *testing.T) {
	if !golden.SameGo() {
		t.Skipf("the runs are those of %sx", golden.Go)
	}
	if change := Current(t).Since(Recorded(t)); !change.IsZero() {
		t.Errorf("grades may have changed, because the hashes differ from %s.\n%v"+
			"If you meant this, run the following command, and read the diff of verdicts.txt:\n"+
			"    make verdicts AFFECTED=1\n"+
			"If you changed no code, then this release of Go may give other runs. Run the same command.", File, change)
	}
}
