// Package pinned grades some correct programs, and computes the hashes that package pins explains.
//
// Its test is the slowest of "make test". So it imports only the code that decides a grade, and none that explains or
// reports one. Go's test cache then skips it after most edits.
package pinned

import (
	"errors"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/internal/acceptance/pins"
	"github.com/raftlab/raftlab/grader/internal/acceptance/solutions"
	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/grader/submission"
	"github.com/raftlab/raftlab/internal/dev/testkit"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/labs"
)

// File is the path of the recorded pins within the repository.
const File = "grader/testdata/runs.txt"

// seeds is the number of pinned runs of each test. The seed selects one of three levels of preemption, so fewer seeds
// would leave a level out.
const seeds = 3

// checkers lists the code that judges a run. Weakening it changes no run of a correct program.
var checkers = []string{
	"internal/check", "internal/protocol", "internal/lab/script", "internal/sim/limits", "internal/sim/tester",
	// These decide whether a violation fails its test, and what it costs.
	"grader/run_coursetester.go", "grader/run_panics.go", "grader/run_unshared.go", "grader/verdict_advice.go",
	"internal/lab/score",
}

// programs lists the programs whose runs are pinned: in the [verdicts.DemandingTests] of their lab, or else in all tests.
var programs = []struct {
	lab   string
	files func(*testing.T) fs.FS
}{
	{"raft", solutions.Raft},
	{"kv", solutions.KV},
	{"lock", solutions.KV},
	{"kvsrv", solutions.Lock},
	{"kvlock", solutions.Lock},
	{"kvraft", func(t *testing.T) fs.FS { return os.DirFS(solutions.KVRaftYear(t, "2025").WriteSolution(t)) }},
	{"shardkv", solutions.Shards2024},
	{"shardkv", solutions.Shards2025},
}

// Recorded reads [File]. Without that file, nothing is pinned.
func Recorded(t *testing.T) pins.Pins {
	text, err := os.ReadFile(testkit.Path(t, File))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	recorded, err := pins.Parse(string(text))
	if err != nil {
		t.Fatalf("%s: %v", File, err)
	}
	return recorded
}

// Current returns the pins of the working tree.
func Current(t *testing.T) pins.Pins {
	now := codePins(t)
	for _, program := range programs {
		pinRuns(t, program.lab, program.files(t), now)
	}
	return now
}

// codePins returns a row without runs for each checker and each test.
func codePins(t *testing.T) pins.Pins {
	scripts, err := pins.ReadScripts(os.DirFS(testkit.Path(t, "labs")))
	if err != nil {
		t.Fatal(err)
	}
	now := pins.Pins{"labs": {Code: scripts.Settings()}}

	for _, dir := range checkers {
		code, err := pins.GoCode(os.DirFS(testkit.Path(t, ".")), dir)
		if err != nil {
			t.Fatal(err)
		}
		now[dir] = pins.Row{Code: code}
	}

	for _, lab := range labs.Names {
		for _, part := range openLab(t, lab).Parts {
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
func pinRuns(t *testing.T, lab string, files fs.FS, now pins.Pins) {
	p, err := grader.Build(t.Context(), openLab(t, lab), submission.Source{Dir: ".", Files: files},
		build.Options{ModuleDir: testkit.ModuleCache(t)})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()

	spec := grader.Spec{Seeds: seeds}
	if demanding := verdicts.DemandingTests[lab]; demanding != nil {
		spec.Match = regexp.MustCompile(verdicts.AnyOf(demanding))
	}
	hashing := p.WithWatcher(func(*grader.Program, *script.Test) grader.Watcher { return runHasher{pins.NewRunHash()} })
	result, err := grader.Grade(t.Context(), hashing, spec, grader.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, mistake := range result.Undeclared() {
		t.Error(mistake)
	}

	for _, part := range result.Parts {
		for _, test := range part.Tests {
			subject := lab + "/" + test.ID()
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

func openLab(t *testing.T, name string) *grader.Lab {
	lab, err := grader.OpenLab(name)
	if err != nil {
		t.Fatal(err)
	}
	return lab
}
