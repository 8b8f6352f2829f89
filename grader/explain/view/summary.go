package view

import (
	"cmp"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/diagnosis"
	"github.com/raftlab/raftlab/internal/i18n"
)

// A Summary describes a cause without the details of its run, for a report about many programs.
type Summary struct {
	ID        string // the same for all causes that are the same mistake
	Title     i18n.Text
	Hint      i18n.Text // may be empty
	BreaksLaw bool      // the cause violates a law that every service must obey
}

// Summarize returns the summary of c. It is the zero Summary if c is nil, or only shows where the program failed.
func Summarize(c *grader.Cause) Summary {
	if c == nil {
		return Summary{}
	}
	id, title := diagnosis.TitleOf(c.Rule)
	if id == "" {
		return Summary{}
	}
	return Summary{ID: id, Title: title, Hint: diagnosis.HintOfRule(c.Rule), BreaksLaw: diagnosis.BreaksLaw(c)}
}

// requirement identifies what c violates. It is the same for rules that share a title. For example, "vote-unsaved" and
// "vote-lost" detect one mistake, before and after a crash.
func requirement(c *grader.Cause) string { return cmp.Or(Summarize(c).ID, c.Rule) }
