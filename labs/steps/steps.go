// Package steps contains the data of a path that builds a Raft in small steps.
//
//   - order.txt has a line for each step: its name, its lesson, and its tests.
//     A whole part of the Raft lab is the exam after that step.
//   - suspects.txt has a line for each property: the steps that can break it, the likeliest first.
//     A failed exam names them.
//   - en.md and zh.md have a section for each step.
//   - program is the finished Raft. A step's solution stands between "//gap NAME" and "//end".
//     There, lines that start with "//-" are the code that the learner finds instead.
//     The code after "//from NAME" joins the learner's file at that step. With "//from NAME EARLIER",
//     other code calls it from step EARLIER on, so it waits in the learner's later.go.
//   - runs has a recording of each step's problem, which the website plays while its compiler loads.
//   - checks adds tests for unfinished servers to those of the Raft lab. Each step's own check, own/NAME,
//     calls its method on prepared states.
package steps

import (
	"embed"
	"io/fs"
)

// Files holds the texts and the program.
//
//go:embed order.txt suspects.txt en.md zh.md program
var Files embed.FS

// The checks are separate, so that the page's grader contains no solutions.
//
//go:embed checks
var checks embed.FS

// LabName is the name of the checks for --lab.
const LabName = "raft-steps"

// Checks returns the tests as the files of a lab.
func Checks() fs.FS {
	sub, _ := fs.Sub(checks, "checks") // the name is valid
	return sub
}
