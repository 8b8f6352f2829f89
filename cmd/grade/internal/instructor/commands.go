// Package instructor has the commands that work on a class: grade batch with its subcommands, and grade progress.
package instructor

import "github.com/raftlab/raftlab/cmd/grade/internal/cli"

// Commands makes the commands of a session.
type Commands struct{ *cli.Session }
