// Package ending describes how a command wants its report to end.
//
// A file is read from the top, but a terminal keeps only the last rows on the screen. So the grade command gives
// package report an [Ending] as its writer. The report then has the first problem last, and closes with a short block:
//
//	Fix first: The vote isn't saved in time (raft/election.go:41; fails 6 tests)
//	Run it:    grade --run persistence/crash_points --seed 2 --seeds 1
//	FAILED  94.39 of 100 points, 2 more problems above
package ending

import (
	"io"

	"github.com/raftlab/raftlab/grader/submission"
)

// An Ending is the destination of a report in a terminal. It holds what only the command knows about the end of that
// report. Its texts are in the report's language.
type Ending struct {
	// Writer receives everything that precedes the first problem.
	io.Writer
	// Out receives the first problem and the closing block. If it is a buffer, the command can print its own notes
	// between the rest of the report and this part.
	Out io.Writer
	// Command is the command line that the user typed. It repeats a problem that has no run, such as a build error.
	// It is empty for a command that is still running.
	Command string
	// Summary, if set, takes the place of the points next to the verdict. The report then has no table of points either.
	// It is for a command that runs too few tests for a grade.
	Summary string
	// Remark is a further row for the closing block. It repeats a note that the first problem pushes off the screen.
	Remark string
	// HiddenTests is the number of tests that a course file hides, and that the points therefore don't cover.
	HiddenTests int
	// BuildError is a build error that none of the result's tests has, because a course file hides those tests.
	BuildError *submission.Error
}
