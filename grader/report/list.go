package report

// This file writes the mistakes of a run that has several. Each has its marked line, because a terminal's last screen has
// no room for their paths:
//
//	1. At 2.597 s: Server 1 lowers its term from 3 to 2.
//	   raft/election.go:36, in RequestVote
//	   ▶  36 │ rf.currentTerm = args.Term  assigns rf.currentTerm (3 → 2)

import (
	"fmt"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/wording"
)

// writeList writes the numbered [view.Findings] of f.
func (r *Report) writeList(f *grader.Failure) {
	const indent = "     "
	for i, x := range view.Findings(f) {
		text := i18n.Sprintf("At %s: %v", "%s 时：%v", wording.Milliseconds(x.Cause.Time), x.Cause.What)
		if !x.Missing.IsZero() {
			text = i18n.Sprintf("%v %v", "%v%v", text, x.Missing)
		}
		r.writeText(fmt.Sprintf("  %d. ", i+1), r.localize(text), r.style.plain)

		if marked := x.MarkedLine(); marked != nil {
			l := *marked
			l.Text, l.AlsoRan = strings.TrimSpace(l.Text), nil
			r.quote(indent, []view.Line{l})
		} else if where := x.Where(); !where.IsZero() {
			r.writeText(indent, r.localize(where), r.style.accent)
		}
	}
}

// writeListedCode writes the code of the mistakes in f.Also.
func (r *Report) writeListedCode(f *grader.Failure) {
	for _, c := range f.Also {
		r.writeQuotes(view.CauseCode(&c))
		r.writeOtherOccurrences(&c)
	}
}
