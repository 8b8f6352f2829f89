package main

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Scripts use the names of every release, so an old name keeps its meaning. docs/architecture.md
// has the rules.

// renamedFlags leads from the old names of flags to the new ones.
var renamedFlags = map[string]string{"worlds": "scenarios", "profile": "edition"}

// renamedCommands returns the commands that have moved, under their old names.
func (c *commands) renamedCommands() []*cobra.Command {
	list := []struct {
		old, new string
		cmd      *cobra.Command
	}{
		{"reference", "lab check", c.student.ReferenceCommand()},
		{"worker", "batch worker", c.instructor.WorkerCommand()},
		{"merge", "batch merge", c.instructor.MergeCommand()},
		{"verify", "batch verify", c.instructor.VerifyCommand()},
		{"gradescope-zip", "batch gradescope", c.instructor.GradescopeCommand()},
	}
	var commands []*cobra.Command
	for _, r := range list {
		r.cmd.Use = r.old + strings.TrimPrefix(r.cmd.Use, r.cmd.Name())
		r.cmd.Hidden = true
		r.cmd.PreRun = func(*cobra.Command, []string) { c.NoteRenamed("grade "+r.old, "grade "+r.new) }
		commands = append(commands, r.cmd)
	}
	return commands
}

// normalizeFlagName returns the current name of a flag, and gives a hint if that is not what the user wrote.
func (c *commands) normalizeFlagName(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	if current, ok := renamedFlags[name]; ok {
		c.NoteRenamed("--"+name, "--"+current)
		name = current
	}
	return pflag.NormalizedName(name)
}
