package student

// This file remembers which runs failed in a folder. The next grading starts with them, so that a bug that is still
// there shows at once. The order of the runs changes neither the result nor the failure to fix first.

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/grader/internal/progress"
)

// lastFailuresFile returns the cache file for this folder and lab, or "" if there is none.
func (g *grading) lastFailuresFile() string {
	dir, err := filepath.Abs(g.archive.userPath(g.source.Dir))
	if err != nil || g.reference || session.ModuleDir() == "" {
		return ""
	}
	return filepath.Join(session.ModuleDir(), fmt.Sprintf("%x.failed", sha256.Sum256([]byte(g.lab.Name+" "+dir))))
}

// lastFailures returns the runs that failed when they last ran. A missing or damaged file gives none.
func (g *grading) lastFailures() (runs []grader.Run) {
	if json.Unmarshal(build.ReadKept(g.lastFailuresFile()), &runs) != nil {
		return nil
	}
	return runs
}

// rememberFailures updates the list with the runs in res.
func (g *grading) rememberFailures(res *grader.Result) {
	before := g.lastFailures()
	runs := progress.LastFailures(before, res)
	data, err := json.Marshal(runs)
	if file := g.lastFailuresFile(); err == nil && file != "" && !slices.Equal(runs, before) {
		build.Keep(file, data)
	}
}
