package report

// This file draws the log of a whole run, with one line for each row:
//
//	  0.444 s S2  becomes leader of term 1: role=leader       raft/election.go:88
//	  1.203 s     partition: S0 S1 | S2
//	* 1.538 s S0  currentTerm=2 role=candidate votedFor=0     raft/election.go:52-54
//	  1.538 s S0  │ a line that the server printed

import (
	"bufio"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/wording"
)

// logCodeColumn is the column at which a row's source lines begin, unless its text is longer. They are then still near
// the text in a wide terminal. Long paths begin earlier, to fit into logColumns.
const (
	logCodeColumn = 58
	logColumns    = 80
)

// asciiLogSymbols replaces the symbols in the rows' own words.
var asciiLogSymbols = strings.NewReplacer("→", "->", "←", "<-", "↔", "<->", "…", "...")

// Log writes the log of a run. It wraps no line, so that a search finds whole rows.
func (r *Report) Log(log *recording.Log) error {
	w := bufio.NewWriter(r.w)
	w.WriteString(r.formatLogHeading(log) + "\n")
	codeColumn := r.findCodeColumn(log)
	for i := range log.Rows {
		row := &log.Rows[i]
		mark, name, nodeStyle := " ", "", r.style.plain
		if row.IsMarked {
			mark = r.style.bad("*")
		}
		if row.Node >= 0 {
			name, nodeStyle = check.ShortName(row.Node, log.Servers), r.style.node(row.Node, log.Servers)
		}

		start := padLeft(wording.Milliseconds(row.Time), 8) + " "
		text, textWidth := r.formatLogText(row, log.Servers, nodeStyle)
		w.WriteString(mark + r.style.dim(start) + nodeStyle(pad(name, 3)) + " " + text)
		if row.File != "" {
			place := r.withLocalPaths(sanitize(row.File) + ":" + joinLineNumbers(row.Lines))
			gap := max(2, min(codeColumn, logColumns-width(place))-len("*"+start+"S10 ")-textWidth)
			w.WriteString(strings.Repeat(" ", gap) + r.style.dim(place))
		}
		w.WriteByte('\n')
	}
	return w.Flush()
}

// findCodeColumn returns the column at which the places of a log begin.
func (r *Report) findCodeColumn(log *recording.Log) int {
	column, isMeasured := logCodeColumn, map[string]bool{}
	for i := range log.Rows {
		if file := log.Rows[i].File; !isMeasured[file] {
			isMeasured[file] = true
			column = min(column, logColumns-r.width(sanitize(file)+":123"))
		}
	}
	return column
}

// formatLogHeading names the run, and explains the symbols that its rows have.
func (r *Report) formatLogHeading(log *recording.Log) string {
	var symbols []string
	if slices.ContainsFunc(log.Rows, func(row recording.LogRow) bool { return row.Kind == recording.OutputRow }) {
		symbols = append(symbols, r.tr("%s your prints", "%s 你的输出", r.glyph.bar))
	}
	if slices.ContainsFunc(log.Rows, func(row recording.LogRow) bool { return row.IsMarked }) {
		symbols = append(symbols, r.tr("* in the report", "* 报告中提到"))
	}

	heading := r.style.bold(r.tr("Log of %s, seed %d", "%s（种子 %d）的日志", sanitize(log.Test), log.Seed))
	if symbols != nil {
		heading += r.style.dim(r.localize(inParentheses(r.join(symbols))))
	}
	return heading
}

// formatLogText returns the styled text of a row, with its count. The width is 0 for the program's output.
func (r *Report) formatLogText(row *recording.LogRow, servers int, nodeStyle func(...any) string) (text string, columns int) {
	count := ""
	if row.Count > 1 {
		count = r.tr(" (%s%d until %s)", "（%s%d，直到 %s）", r.glyph.times, row.Count, wording.Milliseconds(row.Until))
	}
	if row.Others != nil {
		var names []string
		for _, server := range row.Others {
			names = append(names, check.ShortName(server, servers))
		}
		count = r.tr(" (then %s)", "（随后 %s）", strings.Join(names, " "))
	}
	if row.Omitted > 0 {
		count = r.tr(" (and %d more bytes)", "（还有 %d 字节）", row.Omitted) + count
	}
	if row.Kind == recording.OutputRow {
		return nodeStyle(r.glyph.bar) + " " + r.formatPrintedLine(row.Text.En) + r.style.dim(count), 0
	}

	text = strings.ReplaceAll(r.localize(row.Text), "\n", " ")
	if r.opts.ASCII {
		text = asciiLogSymbols.Replace(text)
	}
	style := nodeStyle
	switch row.Kind {
	case recording.FaultRow:
		style = r.style.bold
	case recording.LeaderRow:
		style = func(a ...any) string { return r.style.bold(nodeStyle(a...)) }
	case recording.MessageRow, recording.NoteRow:
		style = r.style.dim
	case recording.FailureRow:
		style = r.style.bad
	case recording.EventRow, recording.ChangeRow, recording.OperationRow, recording.OutputRow:
	}
	return style(text) + r.style.dim(count), width(text + count)
}

var tabOrColor = regexp.MustCompile(`\t|\x1b\[[\d;]*m`)

// formatPrintedLine makes a line of the program's output safe for a terminal. It keeps the tabs, and also the colors if
// the report has colors, because many students use both in their logs.
func (r *Report) formatPrintedLine(line string) string {
	if !strings.ContainsAny(line, "\t\x1b") {
		return sanitize(line)
	}

	var safe strings.Builder
	copied, hasColor := 0, false
	for _, at := range tabOrColor.FindAllStringIndex(line, -1) {
		safe.WriteString(sanitize(line[copied:at[0]]))
		copied = at[1]
		if code := line[at[0]:at[1]]; code == "\t" || r.opts.Color {
			safe.WriteString(code)
			hasColor = hasColor || code != "\t"
		}
	}
	safe.WriteString(sanitize(line[copied:]))
	if hasColor {
		safe.WriteString("\x1b[0m")
	}
	return safe.String()
}

// joinLineNumbers lists the line of each change in a row, as in "52,60" or "52-54". It names just one line if the changes
// share it, as in a loop.
func joinLineNumbers(lines []int) string {
	if distinct := slices.Compact(slices.Clone(lines)); len(distinct) == 1 {
		lines = distinct
	}
	texts := make([]string, len(lines))
	isRange := len(lines) > 2
	for i, n := range lines {
		texts[i] = strconv.Itoa(n)
		isRange = isRange && n == lines[0]+i
	}
	if isRange {
		return texts[0] + "-" + texts[len(texts)-1]
	}
	return strings.Join(texts, ",")
}
