package instructor

import (
	"fmt"
	"io"
	"strings"
	"sync"

	"github.com/raftlab/raftlab/grader/batch"
	"github.com/raftlab/raftlab/grader/cli/internal/session"
)

// batchProgress shows the progress of a batch. On a terminal, it redraws a single line. Elsewhere, it prints a line
// for each graded submission.
type batchProgress struct {
	c          *Commands
	w          io.Writer
	isTerminal bool

	mu          sync.Mutex // guards the fields below, and serializes the output
	lineVisible bool       // the terminal currently shows the progress line
	last        batch.Progress
}

func newBatchProgress(c *Commands, w io.Writer) *batchProgress {
	return &batchProgress{c: c, w: w, isTerminal: session.IsTerminal(w)}
}

// update displays the progress p. A batch goes through the phases "read", "prepare" and "grade".
func (b *batchProgress) update(p batch.Progress) {
	if p.Stage == "grade" && p.Total == 0 {
		return
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	isNewPhase := p.Stage != b.last.Stage
	b.last = p

	var line string
	switch p.Stage {
	case "read":
		line = b.c.Tr("reading submissions  %d/%d  %s", "读取提交  %d/%d  %s", p.Done, p.Total, p.Student)
	case "prepare":
		line = b.c.preparingMessage()
	default:
		if p.Student == "" {
			line = fmt.Sprintf("%d/%d", p.Done, p.Total)
		} else {
			line = b.c.Tr("%d/%d  %s: %s", "%d/%d  %s：%s", p.Done, p.Total, p.Student, p.Verdict.Text().In(b.c.Lang))
		}
		if p.Reused > 0 {
			line += "  (" + b.c.Tr("%d already done", "%d 份已完成", p.Reused) + ")"
		}
		if p.Left > 0 {
			line += "  " + b.c.Tr("%s left", "还需 %s", p.Left)
		}
	}

	switch {
	case b.isTerminal:
		const bar = 20 // the width of the progress bar, in characters
		if p.Stage == "grade" {
			full := bar * p.Done / p.Total
			line = "[" + strings.Repeat("=", full) + strings.Repeat(" ", bar-full) + "] " + line
		}
		width := session.TerminalWidth(b.w)
		if width <= 0 {
			width = 80
		}
		if r := []rune(line); len(r) > width-1 {
			line = string(r[:width-1])
		}
		fmt.Fprintf(b.w, "\r\x1b[K%s", line)
		b.lineVisible = true
	case p.Stage == "grade" && p.Student != "", isNewPhase && p.Stage != "read":
		fmt.Fprintln(b.w, line)
	}
}

// printLine writes a message without disturbing the progress line.
func (b *batchProgress) printLine(line string) {
	if line == "" {
		return
	}
	b.clearLine()
	b.mu.Lock()
	defer b.mu.Unlock()
	fmt.Fprintln(b.w, line)
}

// clearLine erases the progress line from the terminal.
func (b *batchProgress) clearLine() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.lineVisible {
		fmt.Fprint(b.w, "\r\x1b[K")
		b.lineVisible = false
	}
}
