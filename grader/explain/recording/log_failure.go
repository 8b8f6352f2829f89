package recording

// This file connects the log of a failed run with its report.

import (
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// A moment is a step of a node.
type moment struct {
	time sim.Time
	node int
}

// markEvidence marks the entries that the report of f refers to: the events of its explanation, the client operations
// that it lists, the changes in the history of a key, and the step of the cause.
func markEvidence(entries []entry, f *grader.Failure) {
	records, moments := map[int]bool{}, map[moment]bool{}
	for _, s := range f.Steps {
		if s.Record > 0 {
			records[s.Record] = true
		} else {
			moments[moment{s.Time, s.Server}] = true
		}
	}
	if f.KeyHistory != nil {
		for _, row := range f.KeyHistory.Rows {
			if !row.Minor {
				moments[moment{row.Time, row.Server}] = true
			}
		}
	}
	if f.Cause != nil && f.Cause.Kind != "" {
		moments[moment{f.Cause.Time, f.Cause.Server}] = true
	}

	operations := map[uint64]bool{f.JudgedOperation: true, f.StuckOperation: true}
	for _, o := range f.History {
		operations[o.ID] = true
	}
	delete(operations, 0) // stands for none

	for i := range entries {
		switch e := &entries[i]; {
		case e.Kind == OutputRow, e.Kind == NoteRow:
		case e.Kind == ChangeRow:
			e.IsMarked = moments[moment{e.Time, e.Node}]
		case e.Kind == OperationRow:
			e.IsMarked = operations[e.id] || records[e.record]
		case e.Kind == FaultRow && e.Node < 0: // the row stands for many records
			e.IsMarked = slices.ContainsFunc(f.Steps, func(s grader.TimelineEvent) bool {
				return s.Record > 0 && e.firstRecord <= s.Record && s.Record <= e.record
			})
		default:
			e.IsMarked = records[e.record]
		}
	}
}

// addFailure adds a row for the cause after the step in which it happened, and ends the log with the failed check.
func addFailure(entries []entry, f *grader.Failure) []entry {
	if c := f.Cause; c != nil && !c.What.IsZero() {
		cause := entry{LogRow: LogRow{Kind: FailureRow, Time: min(c.Time, f.Time), Node: c.Server, Text: c.What, IsMarked: true}}
		at := slices.IndexFunc(entries, func(e entry) bool { return e.Time > cause.Time })
		if at < 0 {
			at = len(entries)
		}
		entries = slices.Insert(entries, at, cause)
	}

	text := i18n.Sprintf("the test fails: %v", "测试失败：%v", f.Message)
	return append(entries, entry{LogRow: LogRow{Kind: FailureRow, Time: f.Time, Node: -1, Text: text, IsMarked: true}})
}
