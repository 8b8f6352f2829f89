package report

// This file writes the block that closes a report in a terminal. It is short enough for any screen:
//
//	Fix first: The vote isn't saved in time (raft/election.go:41; fails 6 tests)
//	Run it:    grade --run persistence/crash_points --seed 2 --seeds 1
//	FAILED  94.39 of 100 points, 2 more problems above  5.1 s

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/i18n"
)

// A closing is the content of a closing block. Its texts are safe to print, and an empty one is left out.
type closing struct {
	title, place, effect string // the problem to fix first
	isWarning            bool   // the problem costs no points
	command              string // repeats the problem
	next                 string // investigates it further
	note                 string // changes how to read the problem, as a service's result on the reference Raft does
	withheld             []string

	verdict
	additions []string // follow the verdict's summary
	took      string
}

func (c *closing) addToSummary(s string) {
	if s != "" {
		c.additions = append(c.additions, s)
	}
}

// A closingRow is a label with a text.
type closingRow struct {
	label      string
	labelStyle func(...any) string
	// lines lays out the text in the given number of columns.
	lines func(room int) []string
}

// writeClosing writes a closing block, with the texts of its rows in one column. The verdict isn't aligned with them,
// because scripts search for text such as "PASSED  100 of 100", with two spaces.
func (r *Report) writeClosing(c closing) {
	rows := r.closingRows(c)
	column := 0
	for _, row := range rows {
		column = max(column, width(row.label)+1)
	}

	if len(rows) > 1 || c.word != "" { // a lone sentence needs no space around it
		r.printf("\n")
	}
	for i, row := range rows {
		if i == len(rows)-1 {
			column = width(c.word) + 2
		}
		label, room := "", r.opts.Width
		if row.label != "" {
			label = row.labelStyle(row.label) + pad("", column-width(row.label))
			room -= column
		}
		for _, line := range row.lines(room) {
			r.printf("%s%s\n", label, line)
			label = pad("", r.opts.Width-room)
		}
	}
}

func (r *Report) closingRows(c closing) (rows []closingRow) {
	add := func(label i18n.Text, style func(...any) string, lines func(int) []string) {
		rows = append(rows, closingRow{r.localize(label), style, lines})
	}
	addText := func(label i18n.Text, text string) {
		add(label, r.style.liveness, func(room int) []string { return r.wrap(text, room) })
	}
	// A command is never wrapped, so that it can be copied.
	addCommand := func(label i18n.Text, command string) {
		if command != "" {
			add(label, r.style.bold, func(int) []string { return []string{r.style.command(sanitize(command))} })
		}
	}

	if c.title != "" {
		label, style := i18n.New("Fix first:", "先修复："), r.style.bad
		if c.isWarning {
			label, style = i18n.New("Warning:", "警告："), r.style.liveness
		}
		add(label, style, func(room int) []string { return r.formatClosingProblem(c, room) })
	}
	if c.withheld != nil { // this matters more than any other note
		addText(i18n.New("Sandbox:", "沙箱："), r.localize(i18n.Sprintf(
			"It differs from go test for %s, which may have caused a failure. See above.",
			"它对 %s 的处理与 go test 不同，失败可能由此造成。见上文。", strings.Join(c.withheld, r.msg.comma))))
	} else if c.note != "" {
		note := func(room int) []string { return r.wrapShort(c.note, room, maxNoteLines) }
		add(i18n.New("Note:", "注意："), r.style.bold, note)
	}
	addCommand(i18n.New("Run it:", "重现："), c.command)
	addCommand(i18n.New("Next:", "下一步："), c.next)
	if remark := r.end.Remark; remark != "" && c.title != "" {
		addText(i18n.Text{}, sanitize(remark))
	}

	add(i18n.Verbatim(c.word), c.style, func(room int) []string { return r.formatClosingVerdict(c, room) })
	return rows
}

// The numbers of lines for the texts of a closing block. A title may end with the remedy, as in "Make has not returned
// after 1 s. It must return quickly, so run long work in a goroutine". Its limit is for a program's panic message.
const (
	maxTitleLines = 4
	maxNoteLines  = 2
)

// wrapShort is like wrap, but cuts s to n lines. The explanation above the closing block has the whole text.
func (r *Report) wrapShort(s string, room, n int) []string {
	lines := r.wrap(s, room)
	if len(lines) <= n {
		return lines
	}
	return append(lines[:n-1], truncate(lines[n-1]+"…", room))
}

// formatClosingProblem returns a title, followed by its place and its effect. These stay in one line if they can.
func (r *Report) formatClosingProblem(c closing, room int) []string {
	lines := r.wrapShort(strings.TrimRight(c.title, ".。"), room, maxTitleLines)
	if facts := slices.DeleteFunc([]string{c.place, c.effect}, func(s string) bool { return s == "" }); len(facts) > 0 {
		text := fmt.Sprintf(r.msg.inParentheses, strings.Join(facts, r.localize(i18n.New("; ", "；"))))
		if last := &lines[len(lines)-1]; r.width(*last+text) <= room {
			*last += text
		} else {
			lines = append(lines, r.wrap(strings.TrimSpace(text), room)...)
		}
	}

	for i, line := range slices.Backward(lines) {
		if at := strings.LastIndex(line, c.place); c.place != "" && at >= 0 {
			lines[i] = line[:at] + r.style.accent(c.place) + line[at+len(c.place):]
			break
		}
	}
	return lines
}

// durationWidth is the room for a duration such as "  123.4 s". It is fixed, so that line breaks don't depend on time.
const durationWidth = 9

func (r *Report) formatClosingVerdict(c closing, room int) []string {
	text := c.summary
	switch more := strings.Join(c.additions, r.msg.comma); {
	case more == "":
	case strings.HasSuffix(text, ".") || strings.HasSuffix(text, "。"): // the summary is a whole sentence
		text += fmt.Sprintf(r.msg.inParentheses, more)
	default:
		text += r.msg.comma + more
	}
	if c.took != "" {
		room -= durationWidth
	}

	lines := r.wrap(text, room)
	for i, line := range lines {
		lines[i] = c.style(line)
	}
	lines[len(lines)-1] += c.took
	return lines
}

// countMore returns a phrase about the n problems that precede the one to fix first, or "".
func (r *Report) countMore(n int) string {
	switch {
	case n <= 0:
		return ""
	case n == 1:
		return r.localize(i18n.New("1 more problem above", "上面还有 1 个问题"))
	}
	return r.localize(i18n.Sprintf("%d more problems above", "上面还有 %d 个问题", n))
}

// countUnexplained returns a phrase about n failing tests without a known cause, or "".
func (r *Report) countUnexplained(n int) string {
	switch n {
	case 0:
		return ""
	case 1:
		return r.localize(i18n.New("1 failure not explained", "1 项失败未查明原因"))
	}
	return r.localize(i18n.Sprintf("%d failures not explained", "%d 项失败未查明原因", n))
}

// namesWithheld returns the first few paths and functions that the sandbox withheld from the given failing runs.
func namesWithheld(failures []*grader.Failure) (names []string) {
	const most, maxWidth = 3, 30
	for _, f := range failures {
		for _, w := range f.Withheld {
			name := truncateMiddle(strings.Join(strings.Fields(sanitize(w.Name)), " "), maxWidth)
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	if len(names) > most {
		return append(names[:most], "…")
	}
	return names
}
