package session

// This file keeps the end of a report on the screen. A command may print notes after it has rendered its report, such as
// the names of saved files. So the session holds back the first problem and the verdict until the command ends.

import (
	"strings"

	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/internal/shell"
)

// FinalReport returns the Report with which a command ends. It sets the fields of e that depend on the session.
func (c *Session) FinalReport(o report.Options, e report.Ending) *report.Report {
	w := c.HumanOutput()
	e.Out, e.Command, e.Rows = &c.ending, c.CommandLine(), TerminalHeight(w)
	o.Ending = &e
	return report.New(w, c.WithStyle(w, o))
}

// WriteEnding prints the part of the final report that was held back. ExitCode calls it, so a command needs it only if
// something must follow the report.
func (c *Session) WriteEnding() { c.ending.WriteTo(c.HumanOutput()) }

// CommandLine returns the command that the user typed, quoted for a shell.
func (c *Session) CommandLine() string {
	words := []string{"grade"}
	for _, arg := range c.args {
		words = append(words, shell.Quote(arg))
	}
	return strings.Join(words, " ")
}
