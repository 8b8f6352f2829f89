// Package instructor implements the commands that work on a whole class: grade batch with its subcommands, and grade
// progress.
//
// The batch commands only parse flags and print summaries. Package grader/batch does the grading, and maintains the
// results folder that --out names. It grades each submission in a child process with limits on time and memory. That
// child is the same executable, started with the hidden command from [Commands.GradingCommand].
package instructor

import "github.com/raftlab/raftlab/grader/cli/internal/session"

// Commands builds and runs the instructors' commands.
type Commands struct{ *session.Session }
