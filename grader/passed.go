package grader

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/script"
)

// passedRuns are runs that passed, by test and seed. With the same grader, lab and module they
// would pass again, with the same result.
type passedRuns map[string]Outcome

func passedKey(t *script.Test, seed uint64) string {
	return fmt.Sprintf("%s/%s %d", t.Part.Name, t.Name, seed)
}

// passedFile returns the file in dir that keeps the program's passedRuns, "" if none does.
func (p *Program) passedFile(dir string) string {
	if dir == "" || p.module == nil || thisGrader() == "" {
		return ""
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %s %s %s", thisGrader(), p.lab.Hash, p.module.Hash, p.raft()))
	return filepath.Join(dir, hex.EncodeToString(sum[:])+".json")
}

func readPassed(file string) passedRuns {
	runs := make(passedRuns)
	if file != "" {
		json.Unmarshal(build.ReadKept(file), &runs)
	}
	return runs
}

// outcomes returns an outcome for each run of the plan, nil if it isn't known, and how many are.
func (runs passedRuns) outcomes(pl *plan) (outcomes []*Outcome, known int) {
	outcomes = make([]*Outcome, len(pl.runs))
	for i, run := range pl.runs {
		if r, ok := runs[passedKey(pl.tests[run.test].Test, run.seed)]; ok && int64(r.Run.Fuel) <= pl.spec.runFuel(pl.tests[run.test].Test) {
			outcomes[i] = &r
			known++
		}
	}
	return outcomes, known
}

// save writes the known runs and those of the outcomes that passed.
func (runs passedRuns) save(file string, pl *plan, outcomes []*Outcome) {
	known := len(runs)
	for i, o := range outcomes {
		if o != nil && o.Run.Status == Passed {
			runs[passedKey(pl.tests[pl.runs[i].test].Test, o.Run.Seed)] = Outcome{Run: o.Run, Work: o.Work}
		}
	}
	if file == "" || len(runs) == known {
		return
	}
	if b, err := json.Marshal(runs); err == nil {
		build.Keep(file, b)
	}
}

// thisGrader returns the SHA-256 of the running command, or "" if it can't be read. The version
// isn't enough, because all builds during development have the same one.
var thisGrader = sync.OnceValue(func() string {
	name, err := os.Executable()
	if err != nil {
		return ""
	}
	f, err := os.Open(name)
	if err != nil {
		return ""
	}
	defer f.Close()
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return ""
	}
	return hex.EncodeToString(h.Sum(nil))
})
