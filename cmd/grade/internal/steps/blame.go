package steps

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/blame"
)

var blameExercises = sync.OnceValue(func() (all []blame.Step) {
	for _, s := range All() {
		all = append(all, blame.Step{Number: s.Number, Name: s.Name, File: s.File, Given: s.Given, SameFunction: SameFunction(s)})
	}
	return all
})

func (files Files) blameFolder() blame.Folder {
	return blame.Folder{Files: files, Steps: blameExercises()}
}

// Place returns the file and line of a step's gap, or only the file if the learner has removed a mark.
func (files Files) Place(s Exercise) string {
	if first, _ := files.blameFolder().Marks(s.Number); first > 0 {
		return fmt.Sprintf("%s:%d", s.File, first)
	}
	return s.File
}

// IsUntouched reports whether a step's gap is empty, or still as the learner has found it.
func (files Files) IsUntouched(s Exercise) bool { return files.blameFolder().Untouched(s.Number) }

// SameFunction returns an earlier step whose gap follows that of s in the same function, or 0. The own
// checks can't tell their mistakes apart, so a verdict on s names that step too.
func SameFunction(s Exercise) int {
	_, rest, _ := strings.Cut(readProgram()[s.File], "//gap "+s.Name+"\n")
	rest, _, _ = strings.Cut(rest, "\n}\n")
	return 1 + slices.IndexFunc(All()[:s.Number-1], func(earlier Exercise) bool {
		return strings.Contains(rest, "//gap "+earlier.Name+"\n")
	})
}

// A Verdict says which step to fix.
type Verdict = blame.Verdict

// Blame returns the verdict on a result of the first n steps. Its Test is nil if no test has failed.
func (files Files) Blame(n int, res *grader.Result) Verdict {
	return files.blameFolder().Blame(n, failedTests(res))
}

// ClusterFailure returns the first failed test that runs a whole cluster, or nil.
func ClusterFailure(res *grader.Result) *grader.TestResult {
	return blame.ClusterFailure(failedTests(res))
}

func failedTests(res *grader.Result) (failed []*grader.TestResult) {
	for _, p := range res.Parts {
		for i := range p.Tests {
			if t := &p.Tests[i]; t.Failure != nil {
				failed = append(failed, t)
			}
		}
	}
	return failed
}
