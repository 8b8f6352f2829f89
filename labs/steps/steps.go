// Package steps contains the exercises in which a learner builds Raft a few lines at a time. Learners see them as
// "Step 1", "Step 2" and so on. The package serves raftlab itself and is not meant for use by other modules.
//
// Its folder contains:
//
//   - order.txt, with one line per exercise: its name, its lesson and its tests. If the line names a whole part of the
//     Raft lab, such as "election", that part is an exam after the exercise.
//   - exams.txt, with one line per exam: the exercise before it, and the methods that the learner writes again in a
//     copy of the code. They must have no results, because the copy has them with empty bodies. A method with a
//     leading "-" is a helper that only those methods call, and the copy lacks it. The scripts that check an exam's
//     rules are in internal/learn/repair/scripts.
//   - callers.txt, with one line per exercise whose task refers to a caller: the exercise, and the calling method.
//   - suspects.txt, with one line per property. The line lists the exercises in which a mistake can violate the
//     property, the likeliest first. The report of a failed exam names them.
//   - en.md and zh.md, with the instructions for each exercise and exam.
//   - program, the finished Raft, from which the code of each exercise is derived.
//   - checks, which extends the Raft lab with tests for unfinished servers. The test own/NAME calls the method of
//     exercise NAME directly, on prepared server states.
//   - runs, with a recorded run for each exercise that shows the problem to solve. The website plays it while the
//     compiler loads.
//
// # Markers in the program
//
// The solution of exercise NAME is between the lines "//gap NAME" and "//end". Within that range, lines that start
// with "//-" are the placeholder code that the learner sees instead of the solution.
//
// The code after "//from NAME" is added to the learner's file when exercise NAME begins. If an earlier exercise already
// calls that code, the marker is "//from NAME EARLIER". From exercise EARLIER until exercise NAME, the code is then
// kept in a separate file, later.go. Lines that start with "//+" are code that only later.go contains.
//
// A learner's files are only appended to, so a change to the provided code doesn't reach the folders that already
// contain that code. The tests must judge those folders correctly too.
//
// # Recorded runs
//
// Recording a run needs a compilation, so the recordings are checked in. "make check" repeats each run, and fails
// if the result differs from the recording. To record the runs again:
//
//	make site && cd site && UPDATE=1 npm run test:files -- tests/unit/recordings.test.ts
//
// # Adding an exercise
//
// Learners' folders contain the numbers of the exercises, so add an exercise only at the end.
//
//  1. Mark its solution in the program, add its line to order.txt, and write its instructions in en.md and zh.md.
//  2. Write its unit test in checks/own.star, and a test with a whole cluster in checks/steps.star.
//  3. Run "go test ./internal/learn/steps". That test mutates your solution, and lists the mistakes that your
//     unit test misses. Run it after any other change to this folder too.
//  4. Add the exercise's scenario to site/src/steps/scenarios.ts. In suspects.txt, add the exercise to each property
//     that a wrong solution can violate.
//  5. Record the runs again.
package steps

import (
	"embed"
	"io/fs"
)

// Files contains the lists of exercises, exams and callers, the instructions, the finished program, and suspects.txt,
// which maps each violated property to the exercises that may be at fault.
//
//go:embed order.txt exams.txt callers.txt suspects.txt en.md zh.md program
var Files embed.FS

// checks is embedded separately from Files, so that the website's grader can contain the tests without the solutions.
//
//go:embed checks
var checks embed.FS

// LabName is the value of the flag --lab that selects the exercises' tests.
const LabName = "raft-steps"

// Checks returns the exercises' tests as the files of a lab.
func Checks() fs.FS {
	sub, _ := fs.Sub(checks, "checks") // the name is valid
	return sub
}
