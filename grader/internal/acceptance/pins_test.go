package acceptance

// This file lets "make verdicts" rewrite testdata/runs.txt, which package pins explains.

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/raftlab/raftlab/grader/internal/acceptance/pinned"
	"github.com/raftlab/raftlab/grader/internal/acceptance/pins"
	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/internal/dev/testkit"
)

var affectedFlag = flag.Bool("affected", false,
	"with -update, repeat only the rows that "+pinned.File+" still waits for, and then rewrite that file")

const progressFile = "../../../bin/verdicts.progress"

// A pinUpdate rewrites testdata/runs.txt once TestVerdicts has repeated all rows that the changed pins affect.
type pinUpdate struct {
	subset   *selection // the affected tests, or nil for all
	affected []fixture
	progress *pins.Progress
}

// newPinUpdate compares the pins with the recorded ones. When the test ends, it either records the new pins, or prints
// how many rows remain.
func newPinUpdate(t *testing.T, table *verdicts.Table) *pinUpdate {
	recorded, now := pinned.Recorded(t), pinned.Current(t)
	progress, err := pins.OpenProgress(progressFile, recorded, now)
	if err != nil {
		t.Fatal(err)
	}

	u := &pinUpdate{progress: progress}
	switch change := now.Since(recorded); {
	case change.AffectsAll():
		u.affected = fixtures(t)
	case !change.IsZero():
		u.subset = newSelection(t, verdicts.AnyOf(change.Tests), false)
		u.affected = u.subset.programs(fixtures(t), table)
	}

	t.Cleanup(func() {
		if left := filter(u.affected, u.isPending); len(left) > 0 {
			fmt.Printf("%s waits for %d of %d affected rows, such as %s. Go on with: make verdicts AFFECTED=1\n",
				pinned.File, len(left), len(u.affected), left[0].name)
		} else if err := os.WriteFile(testkit.Path(t, pinned.File), []byte(now.String()), 0o666); err != nil {
			t.Error(err)
		}
	})
	return u
}

// isPending reports whether the program's row is affected, and has not been repeated yet.
func (u *pinUpdate) isPending(f fixture) bool {
	isAffected := slices.ContainsFunc(u.affected, func(a fixture) bool { return a.name == f.name })
	return isAffected && !u.progress.Has(f.name)
}

// finish notes that the subtest t has repeated a program's row, unless t has failed. u may be nil.
func (u *pinUpdate) finish(t *testing.T, f fixture) {
	if u == nil || t.Failed() {
		return
	}
	if err := u.progress.Add(f.name); err != nil {
		t.Error(err)
	}
}
