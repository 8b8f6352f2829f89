package recording

// This file collapses repetitions, such as a line that each server prints for each heartbeat, or the elections of a
// server that is cut off.
//
// The rows of several servers interleave, so a repetition has no fixed period. It is a stretch of the log in which every
// row occurs at least minRepeats times. Any other row ends the stretch, so that nothing moves past it.

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/raftlab/raftlab/internal/i18n"
)

// minRepeats is above 2, because the rows A B B A are more likely a call and its return than a repetition.
const minRepeats = 3

// maxSplits limits how often a stretch is split in the search for repetitions, which keeps the time linear.
const maxSplits = 8

// A likeness is the part of a row that its repetitions share.
type likeness struct {
	node       int
	kind       RowKind
	text, code string
}

func collapse(entries []entry) []entry {
	// Number the likenesses from 1. The rows with the number 0 are never collapsed.
	numbers := map[likeness]int{}
	ids := make([]int, len(entries))
	for i := range entries {
		e := &entries[i]
		if e.IsMarked || e.Kind == FaultRow || e.Kind == NoteRow || e.Others != nil {
			continue
		}
		l := likenessOf(e)
		if numbers[l] == 0 {
			numbers[l] = len(numbers) + 1
		}
		ids[i] = numbers[l]
	}
	return appendCollapsed(make([]entry, 0, len(entries)), entries, ids, 0)
}

// logTimestamp matches the prefix that Go's package log gives to each line.
var logTimestamp = regexp.MustCompile(`^\d{4}/\d\d/\d\d [\d:.]+ `)

func likenessOf(e *entry) likeness {
	l := likeness{node: e.Node, kind: e.Kind, text: e.Text.En}
	switch e.Kind {
	case OutputRow:
		l.text = l.text[len(logTimestamp.FindString(l.text)):]
	case ChangeRow, MessageRow:
		// Each election has a new term, and each request a new serial number, but they are no different otherwise.
		l.text, l.code = "", fmt.Sprint(e.File, e.Lines)
		for _, c := range e.changes {
			if c.isIncrement {
				l.text += c.name + "++ "
			} else {
				l.text += c.text.En + " "
			}
		}
	}
	return l
}

// appendCollapsed appends a stretch of entries to out, with its repetitions collapsed. ids has their likenesses.
func appendCollapsed(out, stretch []entry, ids []int, splits int) []entry {
	if len(stretch) < minRepeats || splits > maxSplits {
		return append(out, stretch...)
	}
	counts := map[int]int{}
	for _, id := range ids {
		counts[id]++
	}
	isRare := func(id int) bool { return id == 0 || counts[id] < minRepeats }
	if !slices.ContainsFunc(ids, isRare) {
		return appendRepetition(out, stretch, ids)
	}

	from := 0
	for i, id := range ids {
		if isRare(id) {
			out = append(appendCollapsed(out, stretch[from:i], ids[from:i], splits+1), stretch[i])
			from = i + 1
		}
	}
	return appendCollapsed(out, stretch[from:], ids[from:], splits+1)
}

// appendRepetition appends the first row of each likeness, with the number of rows that it stands for.
func appendRepetition(out, stretch []entry, ids []int) []entry {
	first := map[int]int{} // the index in out, by likeness
	for i, e := range stretch {
		at, isRepeated := first[ids[i]]
		if !isRepeated {
			first[ids[i]], e.Count = len(out), 1
			out = append(out, e)
			continue
		}

		row := &out[at]
		row.Count++
		row.Until = e.Time
		if row.Kind == ChangeRow || row.Kind == MessageRow {
			row.Text = describeRange(row.changes, e.changes)
		}
	}
	return out
}

// describeRange describes repeated changes by their first and last values, as in "currentTerm=3…9 votedFor=0".
func describeRange(first, last []change) i18n.Text {
	ranges := slices.Clone(first)
	for i, c := range ranges {
		if c.isIncrement {
			ranges[i].text = c.text.Add(i18n.Verbatim("…" + last[i].value))
		}
	}
	return joinTexts(ranges)
}
