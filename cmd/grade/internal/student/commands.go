// Package student has the commands that work on one folder of code: grade itself, watch, debug, hunt and the others.
// The commands of lab authors are here too, because they grade the reference Raft in the same way.
package student

import "github.com/raftlab/raftlab/cmd/grade/internal/cli"

// Commands makes the commands of a session.
type Commands struct{ *cli.Session }
