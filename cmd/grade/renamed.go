package main

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// This file keeps the old names of commands and flags working, because users' scripts depend on them. A released name
// is never removed. After a rename, it stays as a hidden alias that prints a note with the new name.

// renamedFlags maps the old name of a flag to its current name.
var renamedFlags = map[string]string{"worlds": "scenarios", "profile": "edition"}

// renamedCommands returns a hidden alias, under the old name, for each command that was renamed.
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

// normalizeFlagName returns the current name of a flag. It prints a note if the user typed an old name.
func (c *commands) normalizeFlagName(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	if current, ok := renamedFlags[name]; ok {
		c.NoteRenamed("--"+name, "--"+current)
		name = current
	}
	return pflag.NormalizedName(name)
}
