package student

// This file remembers which runs failed in a folder. The next grading starts with them, so that a bug that is still
// there shows at once. The order of the runs changes neither the result nor the failure to fix first.

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/raftlab/raftlab/cmd/grade/internal/cli"
	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/build"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/runorder"
)

// maxLastFailures limits the list, which would otherwise grow with each new value of --seed.
const maxLastFailures = 200

// lastFailuresFile returns the cache file for this folder and lab, or "" if there is none.
func (g *grading) lastFailuresFile() string {
	dir, err := filepath.Abs(g.archive.userPath(g.source.Dir))
	if err != nil || g.reference || cli.ModuleDir() == "" {
		return ""
	}
	return filepath.Join(cli.ModuleDir(), fmt.Sprintf("%x.failed", sha256.Sum256([]byte(g.lab.Name+" "+dir))))
}

// lastFailures returns the runs that failed when they last ran. A missing or damaged file gives none.
func (g *grading) lastFailures() (runs []runorder.Run) {
	if json.Unmarshal(build.ReadKept(g.lastFailuresFile()), &runs) != nil {
		return nil
	}
	return runs
}

// rememberFailures moves the failures in res to the front of the list, and removes the runs that passed. Other runs
// stay, because a student often repeats a single test between two whole gradings.
func (g *grading) rememberFailures(res *grader.Result) {
	var traced, untraced []runorder.Run
	done := make(map[runorder.Run]bool)
	add := func(t *grader.TestResult) {
		if t == nil || t.Failure == nil {
			return
		}
		run := runorder.Run{Part: t.Part, Test: t.Name, Seed: t.Failure.Seed}
		switch {
		case done[run]:
		case hasCauseLines(t) || isStalledService(t):
			traced = append(traced, run)
		default:
			untraced = append(untraced, run)
		}
		done[run] = true
	}

	// The next grading shows the first failure that it can explain. Ideally, its report then explains the same one.
	add(report.FixFirst(res))
	for _, part := range res.Parts {
		for _, t := range part.Tests {
			add(&t)
			for _, run := range t.Runs {
				done[runorder.Run{Part: t.Part, Test: t.Name, Seed: run.Seed}] = true
			}
		}
	}

	before := g.lastFailures()
	older := slices.DeleteFunc(slices.Clone(before), func(run runorder.Run) bool { return done[run] })
	runs := slices.Concat(traced, untraced, older)
	data, err := json.Marshal(runs[:min(len(runs), maxLastFailures)])
	if file := g.lastFailuresFile(); err == nil && file != "" && !slices.Equal(runs, before) {
		build.Keep(file, data)
	}
}
