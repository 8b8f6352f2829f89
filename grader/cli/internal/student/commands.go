// Package student implements the commands that work on one folder of code: grade itself, watch, debug, hunt and
// others. The commands for lab authors are here too, because they grade the reference Raft in the same way.
//
// A lab is an assignment, such as Raft or the key/value service. It consists of parts, such as "election", and each
// part contains tests. A run is one simulation of one test with one seed.
//
// A value of the type `grading` describes the code to build and the tests to run. Most commands use it in this way:
//
//  1. The command copies its flags into a grading (flags.go, selection.go).
//  2. readArgs determines the lab, the tests and the folder (chooselab.go, args.go).
//  3. grading.grade compiles the code and runs the tests (grading.go).
//  4. grading.explain finds the causes of the failures (explain.go).
//  5. Package report displays the result.
//
// Runs are deterministic, so nothing is recorded during grading. Commands such as view and debug repeat the run that
// they need.
//
// A folder created by "grade init --step" contains small exercises and gets a different report (exercise.go).
package student

import (
	"github.com/raftlab/raftlab/grader/cli/internal/session"
	"github.com/raftlab/raftlab/internal/safewrite"
)

// Commands builds and runs the commands for students and lab authors.
type Commands struct {
	*session.Session
	archive *unpackedArchive // nil unless the command line names an archive instead of a folder
	disk    safewrite.Writer // makes every change to the user's files, each completely or not at all
}
