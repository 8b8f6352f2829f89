package recording

// This file collapses repetitions, such as a line that each server prints for each heartbeat, the elections of a server
// that is cut off, or a burst of commands. A collapsed row always stands for rows that follow each other directly.
//
// The rows of several servers interleave, so a repetition has no fixed period. It is a stretch of the log in which every
// row occurs at least minRepeats times. The log shows its beginning, and counts the rest.

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/wording"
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
		if e.keepsItsRow() || e.Kind == FaultRow || e.Kind == NoteRow || e.Others != nil {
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
		l.text, l.code = l.text[len(logTimestamp.FindString(l.text)):], strconv.Itoa(e.Omitted)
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

// appendRepetition appends a stretch whose rows all repeat. It keeps the rows until each likeness has occurred. If a
// counter grows, it keeps the end in the same way, because the later rows depend on that value.
func appendRepetition(out, stretch []entry, ids []int) []entry {
	first, last := map[int]int{}, map[int]int{} // by likeness
	for i, id := range ids {
		last[id] = i
	}

	for from := 0; from < len(ids); {
		// Find the part that no likeness reaches out of, such as "abab" in "ababccc", and its middle.
		to, middle, end := from+1, from, len(ids)
		for i := from; i < to; i++ {
			if _, isKnown := first[ids[i]]; !isKnown {
				first[ids[i]], middle = i, i+1
				to, end = max(to, last[ids[i]]+1), min(end, last[ids[i]])
			}
		}
		if !slices.ContainsFunc(stretch[from:to], hasIncrement) {
			end = to
		}

		if middle == from+1 || end-middle < minRepeats {
			out = appendRuns(out, stretch[from:to], ids[from:to])
		} else {
			start := len(out)
			out = appendRuns(out, stretch[from:middle], ids[from:middle])
			note := summarize(stretch[middle:end], NoteRow)
			note.Text = i18n.Sprintf("%d more rows like the %d above, until %s", "另有 %d 行与上面的 %d 行类似，直到 %s",
				end-middle, len(out)-start, wording.Milliseconds(note.Until))
			out = appendRuns(append(out, note), stretch[end:to], ids[end:to])
		}
		from = to
	}
	return out
}

func hasIncrement(e entry) bool {
	return slices.ContainsFunc(e.changes, func(c change) bool { return c.isIncrement })
}

// appendRuns appends a stretch, and gives each run of one likeness a single row with a count.
func appendRuns(out, stretch []entry, ids []int) []entry {
	for len(ids) > 0 {
		n := 1
		for n < len(ids) && ids[n] == ids[0] {
			n++
		}

		if n < minRepeats {
			out = append(out, stretch[:n]...)
		} else {
			row, all := stretch[0], summarize(stretch[:n], stretch[0].Kind)
			row.Count, row.Until, row.Parts = n, all.Until, all.Parts
			if row.Kind == ChangeRow || row.Kind == MessageRow {
				row.Text = describeRange(row.changes, stretch[n-1].changes)
			}
			out = append(out, row)
		}
		stretch, ids = stretch[n:], ids[n:]
	}
	return out
}

// summarize returns an entry that stands for a stretch, and has no text yet.
func summarize(stretch []entry, kind RowKind) entry {
	first, last := &stretch[0], &stretch[len(stretch)-1]
	row := LogRow{Kind: kind, Time: first.Time, Until: max(last.Time, last.Until), Node: first.Node, Step: first.Step}
	row.Parts = make([]LogRow, 0, len(stretch))
	for i := range stretch {
		row.Parts = append(row.Parts, stretch[i].Expand()...)
		if stretch[i].Node != row.Node {
			row.Node = -1
		}
	}
	return entry{LogRow: row}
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

// collapseBursts gives one row to each stretch in which Start accepts several commands, and the logs only grow.
func collapseBursts(entries []entry, servers int) []entry {
	kept := entries[:0]
	for len(entries) > 0 {
		n, starts := 0, 0
		for ; n < len(entries) && entries[n].fitsBurst(); n++ {
			if entries[n].source == sim.RecRespond {
				starts++
			}
		}

		n = max(n, 1)
		if starts >= minRepeats {
			kept = append(kept, describeBurst(entries[:n], servers))
		} else {
			kept = append(kept, entries[:n]...)
		}
		entries = entries[n:]
	}
	return kept
}

func (e *entry) fitsBurst() bool {
	onlyAppends := e.Kind == ChangeRow && len(e.changes) == 1 && e.changes[0].meaning == isAppend
	return (e.source == sim.RecRespond || onlyAppends) && !e.keepsItsRow()
}

// describeBurst returns a row such as "Start ×12 up to index 16, term 3, len(log)=17 (until 1.200 s)".
func describeBurst(burst []entry, servers int) entry {
	row := summarize(burst, EventRow)
	var texts []i18n.Text
	for server := range servers {
		var starts []*entry
		var parts []i18n.Text
		for i := range burst {
			if e := &burst[i]; e.Node == server && e.source == sim.RecRespond {
				starts = append(starts, e)
			} else if e.Node == server {
				parts = []i18n.Text{i18n.Verbatim("len(" + e.changes[0].name + ")=" + e.changes[0].value)}
			}
		}
		if n := len(starts); n > 0 {
			parts = slices.Insert(parts, 0, i18n.Sprintf("Start ×%d up to index %d, term %d", "Start ×%d，直到索引 %d、任期 %d",
				n, int64(starts[n-1].index), int64(starts[n-1].term)))
		}

		if text := i18n.Join(parts, wording.Comma); row.Node == server {
			texts = append(texts, text)
		} else if parts != nil {
			texts = append(texts, i18n.Verbatim(check.ShortName(server, servers)+" ").Add(text))
		}
	}
	row.Text = i18n.Join(texts, i18n.New("; ", "；")).Add(i18n.Sprintf(" (until %s)", "（直到 %s）", wording.Milliseconds(row.Until)))
	return row
}
