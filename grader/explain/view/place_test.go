package view

import (
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
)

func TestTheOutcomeOfAConditionPrecedesWhatItSkips(t *testing.T) {
	for values, want := range map[string]string{
		"false":           "is false, and skips ok = true on line 9",
		"true, rf.term=1": "is true, and skips ok = true on line 9 (rf.term=1)",
		"rf.term=1":       "skips ok = true on line 9 (rf.term=1)",
	} {
		l := Line{Note: i18n.Verbatim(values), hasValues: true}
		l.mark(&grader.Place{Verb: grader.Skips, Label: i18n.Verbatim("skips ok = true on line 9")})
		if l.Note.En != want {
			t.Errorf("got %q, want %q", l.Note.En, want)
		}
	}
}
