package wording

// This file describes how a command wants its report to end.
//
// A file is read from the top, but a terminal keeps only the last rows on the screen. So the grade command gives
// package report an [Ending] as its writer. The report then ends with the first failure's code, and these words:
//
//	persistence/crash_points (a crash at any step) failed: term 2 has two leaders
//	  The vote isn't saved in time, or isn't restored (raft/election.go:41)
//	  Hint 1  Save the term, the vote and the log after each change.
//	Run it: grade persistence/crash_points --seed 2
//	FAILED  94.39 of 100 points, other failures above

import (
	"io"

	"github.com/raftlab/raftlab/grader/submission"
)

// An Ending is the destination of a report in a terminal. It holds what only the command knows about the end of that
// report. Its texts are in the report's language.
type Ending struct {
	// Writer receives everything that precedes the first problem.
	io.Writer
	// Out receives the first problem and the verdict. If it is a buffer, the command can print its own notes
	// between the rest of the report and this part.
	Out io.Writer
	// Command is the command line that the user typed. The report never suggests it.
	Command string
	// Rows is the height of the terminal, or 0 if there is none. The report cuts code that would not fit above the words.
	Rows int
	// ChecksLab is set if the reader is the lab's author, who needs the line of a failing test's script.
	ChecksLab bool
	// ShowsEvents adds the event log, which otherwise needs a verbose report.
	ShowsEvents bool
	// Summary, if set, takes the place of the points next to the verdict. The report then has no table of points either.
	// It is for a command that runs too few tests for a grade.
	Summary string
	// Remark is a further row above the verdict. For example, it tells how the points have changed.
	Remark string
	// HiddenTests is the number of tests that a course file hides, and that the points therefore don't cover.
	HiddenTests int
	// BuildError is a build error that none of the result's tests has, because a course file hides those tests.
	BuildError *submission.Error
}
