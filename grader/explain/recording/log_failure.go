package recording

// This file connects the log of a failed run with its report, by the IDs of the steps. A failure that an older release
// has stored lacks most IDs. Its causes and its history still get rows, which then follow the other rows of their time.

import (
	"cmp"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
)

// markEvidence marks the entries of the events and operations that the report of f lists.
func markEvidence(entries []entry, f *grader.Failure) {
	events := f.Steps
	if f.KeyHistory != nil {
		events = nil // the report shows the history instead
	}
	operations := map[uint64]bool{f.JudgedOperation: true, f.StuckOperation: true}
	for _, o := range f.History {
		operations[o.ID] = true
	}
	delete(operations, 0) // stands for none

	for i := range entries {
		e := &entries[i]
		first := e.record
		if e.Kind == FaultRow { // a change of the network takes many records
			first = e.Step.Record
		}
		isShown := func(s grader.TimelineEvent) bool {
			record := cmp.Or(s.Step.Record, s.Record)
			return record > 0 && first <= record && record <= e.record
		}
		isOfRecord := e.Step.IsKnown() && e.Kind != ChangeRow
		e.IsMarked = (isOfRecord && slices.ContainsFunc(events, isShown)) || (e.Kind == OperationRow && operations[e.id])
	}
}

// addFailure adds the rows of the history and of the causes, and ends the log with the failed check.
func (c *collector) addFailure(entries []entry, f *grader.Failure) []entry {
	if f.KeyHistory != nil {
		for _, row := range f.KeyHistory.Rows {
			entries = c.addHistoryRow(entries, row)
		}
	}

	for _, cause := range f.Causes() {
		row := LogRow{
			Kind: FailureRow, Time: min(cause.Time, f.Time), Node: cause.Server, Step: cause.Step, Text: cause.What,
			IsMarked: true,
		}
		if cause.Is(grader.CauseUnwritten) {
			row.Node = -1 // missing code is no step of any node
		}
		at := indexAfter(entries, &row)
		// A cause without a kind has only a title. And a history names the changes that matter, whereas one event can
		// make a service apply many entries.
		if cause.Kind != "" && f.KeyHistory == nil {
			c.markChangesUpTo(entries[:at], &row)
		}
		if !cause.What.IsZero() {
			entries = slices.Insert(entries, at, entry{LogRow: row, record: row.Step.Record})
		}
	}

	text := i18n.Sprintf("the test fails: %v", "测试失败：%v", f.Message)
	return append(entries, entry{LogRow: LogRow{Kind: FailureRow, Time: f.Time, Node: -1, Text: text, IsMarked: true}})
}

// indexAfter returns the index of the first entry that happens after a row.
func indexAfter(entries []entry, row *LogRow) int {
	at := slices.IndexFunc(entries, func(e entry) bool {
		id := row.Step
		if e.Time != row.Time || !id.IsKnown() {
			return e.Time > row.Time
		}
		countsAlike := id.Nth == 0 || id.InService == e.Step.InService
		return e.record > id.Record || (e.Step.Record == id.Record && countsAlike && e.Step.Nth > id.Nth)
	})
	if at < 0 {
		return len(entries)
	}
	return at
}

// markChangesUpTo marks the changes that a server has made up to a cause, while it handles the same event. A cause that
// was found without an execution trace names only an instant.
func (c *collector) markChangesUpTo(before []entry, cause *LogRow) {
	input := 0
	if n, _ := slices.BinarySearch(c.inputs, cause.Step.Record+1); n > 0 {
		input = c.inputs[n-1]
	}
	for i := range before {
		if e := &before[i]; e.Kind == ChangeRow && e.Node == cause.Node && e.Time == cause.Time && e.record >= input {
			e.IsMarked = true
		}
	}
}

// addHistoryRow adds a row of the report's history, in its words. If the log has its own row for the same fact, it
// replaces the text of that row.
func (c *collector) addHistoryRow(entries []entry, h grader.KeyRow) []entry {
	row := LogRow{Kind: EventRow, Time: h.Time, Node: h.Server, Step: h.Step, Text: h.What, IsMarked: true}
	if len(h.Lines) == 1 { // more lines are a quoted path
		row.File, row.Lines = h.Lines[0].File, []int{h.Lines[0].Line}
	}

	for i := range slices.Backward(entries) {
		e := &entries[i]
		if e.Step != h.Step || !h.Step.IsKnown() || e.isFromReport {
			continue
		}
		if e.isToldBy(&h) {
			e.Text, e.isFromReport, e.IsMarked = h.What, true, true
			if e.File == "" {
				e.File, e.Lines = row.File, row.Lines
			}
			return entries
		}
		if e.message != nil { // the log shows that the message is late or lost
			e.IsMarked = true
		}
	}

	if h.Server < c.servers { // the text may be about the whole group
		row.Text = i18n.Sprintf("%v: %v", "%v：%v", h.Who, h.What)
	}
	return slices.Insert(entries, indexAfter(entries, &row), entry{LogRow: row, record: h.Step.Record, isFromReport: true})
}

// isToldBy reports whether a row of a history says all that e says. Both must be of the same step.
func (e *entry) isToldBy(h *grader.KeyRow) bool {
	if e.Kind == ChangeRow {
		isLeftOut := func(path string) bool { return !slices.Contains(h.Variables, path) }
		return h.Variables != nil && e.changes[0].paths != nil && !slices.ContainsFunc(e.changes[0].paths, isLeftOut)
	}
	return e.Kind == OperationRow && e.Node == h.Server && e.source == sim.RecReturn
}
