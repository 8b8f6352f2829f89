package script

// This file collects the output of Starlark's print, with which authors debug their tests.

import (
	"fmt"
	"slices"
	"strings"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/i18n"
)

// Limits for the output of one run.
const (
	maxPrintedLines = 100
	maxPrintedWidth = 1000 // in bytes
)

// A printLog keeps the last lines that a script printed, because they are the closest to a failure.
type printLog struct {
	lines   []i18n.Text
	dropped int
}

// add appends the text that th is printing. Each line starts with the position of the call, followed by `when`.
func (p *printLog) add(th *starlark.Thread, when, text string) {
	// Frame 0 is print itself. It has no caller in c.spawn(print, "x").
	at := th.Name
	if th.CallStackDepth() > 1 {
		pos := th.CallFrame(1).Pos
		at = fmt.Sprintf("%s:%d", pos.Filename(), pos.Line)
	}

	for line := range strings.SplitSeq(text, "\n") {
		if len(line) > maxPrintedWidth {
			line = strings.ToValidUTF8(line[:maxPrintedWidth], "") + "..."
		}
		if len(p.lines) == maxPrintedLines {
			p.lines = p.lines[1:]
			p.dropped++
		}
		p.lines = append(p.lines, i18n.Verbatim(at+when+": "+line))
	}
}

// output returns the lines to show, or nil if nothing was printed.
func (p *printLog) output() []i18n.Text {
	if p.dropped == 0 {
		return slices.Clone(p.lines)
	}
	note := i18n.Sprintf("(earlier lines omitted: %d)", "（省略了前面的 %d 行）", p.dropped)
	return append([]i18n.Text{note}, p.lines...)
}
