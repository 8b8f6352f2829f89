package grader

// This file caches the results of passed runs, so that grading unchanged code doesn't repeat them.

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sandbox/cache"
)

// passedRuns caches the outcomes of passed runs, keyed by passedKey. With the same grader, lab and module, repeating
// these runs would give the same outcomes.
type passedRuns map[string]Outcome

func passedKey(t *script.Test, seed uint64) string {
	return fmt.Sprintf("%s/%s %d", t.Part.Name, t.Name, seed)
}

// passedFile returns the path of the file in dir that caches the program's passed runs, or "" if they can't be cached.
func (p *Program) passedFile(dir string) string {
	if dir == "" || p.CacheKey() == "" {
		return ""
	}
	return filepath.Join(dir, p.CacheKey()+".json")
}

// CacheKey identifies the grader, the lab and the compiled code. Programs with the same key have the same outcome in
// each run, if the limit on work is the same. The key is "" if the program's runs can't be cached.
func (p *Program) CacheKey() string {
	if p.module == nil || executableChecksum() == "" {
		return ""
	}
	// The course year is part of the key, because it decides which violations a run tolerates.
	key := []string{executableChecksum(), p.lab.Hash, p.module.Hash, string(p.Raft()), p.edition.Name}
	sum := sha256.Sum256([]byte(strings.Join(key, " ")))
	return hex.EncodeToString(sum[:])
}

// readPassed reads the cache in file. A missing or damaged file gives an empty cache.
func readPassed(file string) passedRuns {
	runs := make(passedRuns)
	if file != "" {
		json.Unmarshal(build.ReadKept(file), &runs)
	}
	return runs
}

// outcomes looks up each run of pl.runs in the cache. It returns the outcomes, with nil for a miss, and the number of
// hits. A cached run counts as a miss if it used more loop iterations (fuel) than pl allows.
func (runs passedRuns) outcomes(pl *plan) (outcomes []*Outcome, known int) {
	outcomes = make([]*Outcome, len(pl.runs))
	for i, run := range pl.runs {
		t := pl.tests[run.test].Test
		if r, ok := runs[passedKey(t, run.seed)]; ok && int64(r.Run.Fuel) <= pl.spec.runFuel(t) {
			outcomes[i] = &r
			known++
		}
	}
	return outcomes, known
}

// save adds the passing outcomes to the cache. If any of them is new, it writes the cache to the given file.
func (runs passedRuns) save(file string, pl *plan, outcomes []*Outcome) {
	known := len(runs)
	for i, o := range outcomes {
		// The file can't hold the output of print, so a run that printed must run again.
		if o != nil && o.Run.Status == Passed && len(o.Run.Printed) == 0 {
			runs[passedKey(pl.tests[pl.runs[i].test].Test, o.Run.Seed)] = Outcome{Run: o.Run}
		}
	}

	if file == "" || len(runs) == known {
		return
	}
	if b, err := json.Marshal(runs); err == nil {
		build.Keep(file, b)
	}
}

// executableChecksum returns a checksum of the running executable, or "" if the file can't be read. Cache keys use it
// instead of the grader's version, because different development builds can have the same version. No submission can
// influence the executable, so a cryptographic hash isn't needed.
var executableChecksum = sync.OnceValue(func() string {
	var sum cache.Checksum
	if name, err := os.Executable(); err != nil || cache.CopyFile(&sum, name) != nil {
		return ""
	}
	return fmt.Sprint(sum)
})
