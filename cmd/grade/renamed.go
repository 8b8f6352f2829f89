package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
)

// Scripts use the names of every release, so an old name keeps its meaning. docs/architecture.md
// has the rules.

// renamedFlags leads from the old names of flags to the new ones.
var renamedFlags = map[string]string{"worlds": "scenarios", "profile": "edition"}

// renamedCommands returns the commands that have moved, under their old names.
func (c *cli) renamedCommands() []*cobra.Command {
	list := []struct {
		old, new string
		cmd      *cobra.Command
	}{
		{"reference", "lab check", c.referenceCommand()},
		{"worker", "batch worker", c.workerCommand()},
		{"merge", "batch merge", c.mergeCommand()},
		{"verify", "batch verify", c.verifyCommand()},
		{"gradescope-zip", "batch gradescope", c.gradescopeCommand()},
	}
	var commands []*cobra.Command
	for _, r := range list {
		r.cmd.Use = r.old + strings.TrimPrefix(r.cmd.Use, r.cmd.Name())
		r.cmd.Hidden = true
		r.cmd.PreRun = func(*cobra.Command, []string) { c.renamed("grade "+r.old, "grade "+r.new) }
		commands = append(commands, r.cmd)
	}
	return commands
}

// referenceCommand returns lab check as it was: it takes no folder, and ignores two flags.
func (c *cli) referenceCommand() *cobra.Command {
	cmd := c.labCheckCommand("reference [PART...]", c.gradeReference)
	for _, name := range []string{"edition", "raft"} {
		cmd.Flags().String(name, "", "")
		cmd.Flag(name).Hidden = true
	}
	return cmd
}

// flagName returns the current name of a flag, and gives a hint if that is not what the user wrote.
func (c *cli) flagName(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	if current, ok := renamedFlags[name]; ok {
		c.renamed("--"+name, "--"+current)
		name = current
	}
	return pflag.NormalizedName(name)
}

func (c *cli) renamed(old, current string) { c.hint(i18n.Renamed("", old, current)) }

// hint tells the user about old names on standard error, each once.
func (c *cli) hint(texts ...i18n.Text) {
	for _, t := range texts {
		if text := t.In(c.lang); !slices.Contains(c.hinted, text) {
			c.hinted = append(c.hinted, text)
			fmt.Fprintln(c.stderr, text)
		}
	}
}

// partAsTyped returns the part for the name of a test's file. If run, the value of --run, names the part
// that the test has moved from, scripts expect the file under that name.
func partAsTyped(lab *grader.Lab, run, part, test string) string {
	for _, t := range partNamed(lab, part).Tests {
		if t.Name == test && t.MovedFrom != nil && strings.Contains(run, t.MovedFrom.Name+"/") {
			return t.MovedFrom.Name
		}
	}
	return part
}
