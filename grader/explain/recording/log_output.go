package recording

// This file splits the output of each node into lines. A line can take several writes, and even several steps. Its row
// is at the place where it began.

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/limits"
)

// maxOutput limits the memory for the lines of a log, in bytes. A line counts as its length plus lineOverhead. Of a
// longer output, the log keeps the end, because the failure is there.
const (
	maxOutput    = 64 << 20
	lineOverhead = 256
)

// maxLine limits the text of one line, in bytes. That is two screens of a small terminal.
const maxLine = 4000

// An output holds the latest lines that the nodes have printed.
type output struct {
	nodes   []nodeOutput
	lines   []*line
	size    int // of `lines`, as counted for maxOutput
	omitted int // the number of earlier lines
}

type nodeOutput struct {
	printed    uint64 // bytes since the node's start
	unfinished *line  // the last line, if it has no line break yet
}

type line struct {
	time    sim.Time
	node    int
	record  int    // as in an entry
	printed uint64 // as in an entry
	before  int    // the number of other entries that precede it
	text    []byte
	omitted int // the number of bytes after `text`
}

// addOutput takes a record of the kind RecPrint. If the trace had no room for it, it has no number, and gets that of
// the next record.
func (c *collector) addOutput(r *sim.Record) {
	o, n := &c.output, &c.output.nodes[r.Node]
	for piece := range bytes.Lines(bytes.TrimSuffix(r.Data, []byte(limits.OutputNotice))) {
		if n.unfinished == nil {
			n.unfinished = &line{time: r.T, node: r.Node, record: c.records, printed: n.printed, before: len(c.entries)}
			o.lines = append(o.lines, n.unfinished)
			o.size += lineOverhead
		}
		text, isComplete := bytes.CutSuffix(piece, []byte("\n"))
		o.size += n.unfinished.add(text)
		n.printed += uint64(len(piece))
		if isComplete {
			n.unfinished = nil
		}
		o.trim()
	}
}

// add appends as much of a text as fits, and returns the number of these bytes.
func (l *line) add(text []byte) int {
	n := min(len(text), maxLine-len(l.text))
	l.text = append(l.text, text[:n]...)
	l.omitted += len(text) - n
	return n
}

// row returns the row of a line. Its text is empty for a blank line.
func (l *line) row() LogRow {
	text := bytes.TrimRight(l.text, " \t\r")
	row := LogRow{Kind: OutputRow, Time: l.time, Node: l.node}
	if l.omitted > 0 {
		// The cut may have split a character.
		start := len(l.text) - 1
		for start > len(l.text)-utf8.UTFMax && !utf8.RuneStart(l.text[start]) {
			start--
		}
		text = l.text
		if !utf8.FullRune(text[start:]) {
			text = text[:start]
		}
		row.Omitted = l.omitted + len(l.text) - len(text)
	}
	row.Text = i18n.Verbatim(string(text))
	return row
}

// trim drops the oldest lines until the rest fits. The last line always stays.
func (o *output) trim() {
	for o.size > maxOutput && len(o.lines) > 1 {
		first := o.lines[0]
		if n := &o.nodes[first.node]; n.unfinished == first {
			n.unfinished = nil
		}
		o.size -= lineOverhead + len(first.text)
		o.lines[0], o.lines = nil, o.lines[1:]
		o.omitted++
	}
}

// dropTraceback removes the stacks that Go's runtime has printed for the fault r, and keeps the message above them.
// They are no output of the student's, and the report shows their useful part.
func (o *output) dropTraceback(r *sim.Record) {
	message := len(o.lines)
	for i, l := range slices.Backward(o.lines) {
		if l.node != r.Node || l.time != r.T {
			break
		}
		if timeline.IsCrashMessage(l.text) {
			message = i
		}
	}
	o.lines = o.lines[:min(message+1, len(o.lines))]
}

// restart ends a node's last line, because a new program begins.
func (o *output) restart(node int) { o.nodes[node] = nodeOutput{} }

// finish inserts the lines among the other entries. It leaves out blank lines.
func (o *output) finish(others []entry) []entry {
	all := make([]entry, 0, len(others)+len(o.lines)+1)
	copied := 0
	for i, l := range o.lines {
		all, copied = append(all, others[copied:l.before]...), l.before
		if i == 0 && o.omitted > 0 {
			all = append(all, entry{record: l.record, LogRow: LogRow{Kind: NoteRow, Time: l.time, Node: -1, Text: i18n.Sprintf(
				"the log omits the first %d lines that your code printed", "日志省略了你的代码最先输出的 %d 行", o.omitted)}})
		}
		if row := l.row(); !row.Text.IsZero() {
			all = append(all, entry{LogRow: row, record: l.record, source: sim.RecPrint, printed: l.printed})
		}
	}
	return append(all, others[copied:]...)
}
