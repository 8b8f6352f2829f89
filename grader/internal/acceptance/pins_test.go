package acceptance

// This file checks testdata/runs.txt, which package pins explains, and lets "make verdicts" rewrite it.

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/internal/acceptance/pins"
	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/golden"
	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/labs"
)

var affectedFlag = flag.Bool("affected", false,
	"with -update, repeat only the rows that "+pinsFile+" still waits for, and then rewrite that file")

const (
	pinsFile     = "../../testdata/runs.txt"
	progressFile = "../../../bin/verdicts.progress"

	// The seed selects one of three levels of preemption, so fewer seeds would leave a level out.
	pinnedSeeds = 3
)

// checkers lists the code that judges a run. Weakening it changes no run of a correct program.
var checkers = []string{
	"internal/check", "internal/protocol", "internal/lab/script", "internal/sim/limits", "internal/sim/tester",
	// These decide whether a violation fails its test, and what it costs.
	"grader/run_coursetester.go", "grader/run_panics.go", "grader/run_unshared.go", "grader/verdict_advice.go",
	"internal/lab/score",
}

// pinnedPrograms lists the programs whose runs are pinned: in the demandingTests of their lab, or else in all tests.
var pinnedPrograms = []string{
	"correct/raft", "correct/kv", "correct/lock", "correct/kvsrv", "correct/kvlock", "correct/kvraft-2025",
	"correct/shardkv-2024", "correct/shardkv-2025",
}

// TestRunsArePinned compiles servers even with -short, because it is the only quick test that guards the grades.
func TestRunsArePinned(t *testing.T) {
	if !golden.SameGo() {
		t.Skipf("the runs are those of %sx", tableGo)
	}
	if change := currentPins(t).Since(recordedPins(t)); !change.IsZero() {
		t.Errorf("grades may have changed, because the hashes differ from %s.\n%v"+
			"If you meant this, run the following command, and read the diff of verdicts.txt:\n"+
			"    make verdicts AFFECTED=1\n"+
			"If you changed no code, then this release of Go may give other runs. Run the same command.", pinsFile, change)
	}
}

// recordedPins reads testdata/runs.txt. Without that file, nothing is pinned.
func recordedPins(t *testing.T) pins.Pins {
	text, err := os.ReadFile(pinsFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	recorded, err := pins.Parse(string(text))
	if err != nil {
		t.Fatalf("%s: %v", pinsFile, err)
	}
	return recorded
}

// currentPins returns the pins of the working tree.
func currentPins(t *testing.T) pins.Pins {
	now := codePins(t)
	all := correctPrograms(t)
	for _, name := range pinnedPrograms {
		i := slices.IndexFunc(all, func(f fixture) bool { return f.name == name })
		if i < 0 {
			t.Fatalf("there is no program %s", name)
		}
		pinRuns(t, all[i], now)
	}
	return now
}

// codePins returns a row without runs for each checker and each test.
func codePins(t *testing.T) pins.Pins {
	scripts, err := pins.ReadScripts(os.DirFS("../../../labs"))
	if err != nil {
		t.Fatal(err)
	}
	now := pins.Pins{"labs": {Code: scripts.Settings()}}

	for _, dir := range checkers {
		code, err := pins.GoCode(os.DirFS("../../.."), dir)
		if err != nil {
			t.Fatal(err)
		}
		now[dir] = pins.Row{Code: code}
	}

	for _, lab := range labs.Names {
		for _, part := range labNamed(t, lab).Parts {
			for _, test := range part.Tests {
				code, err := scripts.Test(lab, test.Pos)
				if err != nil {
					t.Fatal(err)
				}
				now[lab+"/"+part.Name+"/"+test.Name] = pins.Row{IsTest: true, Code: code}
			}
		}
	}
	return now
}

// pinRuns adds the hashes of a program's runs to the rows of its tests.
func pinRuns(t *testing.T, f fixture, now pins.Pins) {
	p, err := grader.Build(t.Context(), labNamed(t, f.lab), submission.Source{Dir: ".", Files: f.files(t)},
		build.Options{ModuleDir: testkit.ModuleCache(t)})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()

	spec := grader.Spec{Seeds: pinnedSeeds}
	if demanding := demandingTests[f.lab]; demanding != nil {
		spec.Match = regexp.MustCompile(anyOf(demanding))
	}
	hashing := p.WithWatcher(func(*grader.Program, *script.Test) grader.Watcher { return runHasher{pins.NewRunHash()} })
	for _, part := range mustGrade(t, hashing, spec).Parts {
		for _, test := range part.Tests {
			subject := f.lab + "/" + test.Part + "/" + test.Name
			row := now[subject]
			for _, run := range test.Runs {
				row.Runs = strings.TrimSpace(row.Runs + " " + run.Hash)
			}
			now[subject] = row
		}
	}
}

// A runHasher replaces the hash in a run's result with the one to pin.
type runHasher struct{ pins.RunHash }

func (h runHasher) Explain(run *grader.RunResult, _ *grader.Failure, _ *grader.Simulation) {
	run.Hash = h.String()
}

// anyOf returns a regular expression that matches exactly the given names.
func anyOf(names []string) string {
	var quoted []string
	for _, name := range names {
		quoted = append(quoted, regexp.QuoteMeta(name))
	}
	return "^(" + strings.Join(quoted, "|") + ")$"
}

// A pinUpdate rewrites testdata/runs.txt once TestVerdicts has repeated all rows that the changed pins affect.
type pinUpdate struct {
	subset   *selection // the affected tests, or nil for all
	affected []fixture
	progress *pins.Progress
}

// newPinUpdate compares the pins with the recorded ones. When the test ends, it either records the new pins, or prints
// how many rows remain.
func newPinUpdate(t *testing.T, table *verdicts.Table) *pinUpdate {
	recorded, now := recordedPins(t), currentPins(t)
	progress, err := pins.OpenProgress(progressFile, recorded, now)
	if err != nil {
		t.Fatal(err)
	}

	u := &pinUpdate{progress: progress}
	switch change := now.Since(recorded); {
	case change.AffectsAll():
		u.affected = fixtures(t)
	case !change.IsZero():
		u.subset = newSelection(t, anyOf(change.Tests), false)
		u.affected = u.subset.programs(fixtures(t), table)
	}

	t.Cleanup(func() {
		if left := filter(u.affected, u.isPending); len(left) > 0 {
			fmt.Printf("%s waits for %d of %d affected rows, such as %s. Go on with: make verdicts AFFECTED=1\n",
				pinsFile, len(left), len(u.affected), left[0].name)
		} else if err := os.WriteFile(pinsFile, []byte(now.String()), 0o666); err != nil {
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
