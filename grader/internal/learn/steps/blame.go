package steps

// This file connects the exercises to package blame, which decides which exercise contains a learner's mistake. The
// website uses the same package. An exercise's gap is the code between the marker comments "// STEP n" and "// END n"
// in the learner's file.

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/internal/learn/blame"
)

// blameExercises returns all exercises in the form that package blame needs.
var blameExercises = sync.OnceValue(func() (all []blame.Step) {
	for _, s := range All() {
		all = append(all, blame.Step{
			Number: s.Number, Name: s.Name, File: s.File, Given: s.Given, SameFunction: SameFunction(s),
		})
	}
	return all
})

func (files Files) blameFolder() blame.Folder {
	return blame.Folder{Files: files, Steps: blameExercises()}
}

// Place returns the file and line at which the learner writes an exercise's code, such as "raft/election.go:10". It
// returns only the file if the learner removed one of the exercise's marker comments.
func (files Files) Place(s Exercise) string {
	if first, _ := files.blameFolder().Marks(s.Number); first > 0 {
		return fmt.Sprintf("%s:%d", s.File, first)
	}
	return s.File
}

// IsUntouched reports whether the learner has yet to start an exercise: the code between its marker comments is empty
// or unchanged.
func (files Files) IsUntouched(s Exercise) bool { return files.blameFolder().Untouched(s.Number) }

// SameFunction returns the number of an earlier exercise that shares a function with the exercise s, or 0. The earlier
// exercise counts only if its code comes after the code of s. The tests call the whole function and can't tell which
// exercise is wrong, so the report for s names both.
func SameFunction(s Exercise) int {
	_, rest, _ := strings.Cut(readProgram()[s.File], "//gap "+s.Name+"\n")
	rest, _, _ = strings.Cut(rest, "\n}\n")
	return 1 + slices.IndexFunc(All()[:s.Number-1], func(earlier Exercise) bool {
		return strings.Contains(rest, "//gap "+earlier.Name+"\n")
	})
}

// A Verdict identifies the exercise that the learner should fix.
type Verdict = blame.Verdict

// Blame decides which of the first n exercises caused the failures in res. The verdict's Test is nil if no test
// failed.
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
			if t := &p.Tests[i]; t.Failure != nil && t.Status != grader.NotGraded {
				failed = append(failed, t)
			}
		}
	}
	return failed
}
