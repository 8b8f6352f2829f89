package report

// This file writes the rows that close a report in a terminal:
//
//	Next: grade persistence/crash_points --seed 2
//	FAILED  94.39 of 100 points, lab raft, other failures above  5.1 s

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/wording"
)

// A closing is the content of those rows. Its texts are safe to print.
type closing struct {
	next []suggestion

	verdict
	additions []string // follow the verdict's summary
	took      string
}

func (c *closing) addToSummary(s string) {
	if s != "" {
		c.additions = append(c.additions, s)
	}
}

// writeClosing writes the next commands and the verdict.
func (r *Report) writeClosing(c closing) {
	for _, s := range r.offered(c.next) {
		r.printf("%s %s\n", r.style.bold(r.labelFor(s.purpose)), r.style.command(sanitize(s.command)))
	}

	// Scripts search for text such as "PASSED  100 of 100", with two spaces.
	label, indent := "", ""
	if c.word != "" {
		label, indent = c.style(c.word)+"  ", pad("", width(c.word)+2)
	}
	for _, line := range r.formatClosingVerdict(c, r.opts.Width-len(indent)) {
		r.printf("%s%s\n", label, line)
		label = indent
	}
}

// durationWidth is the room for a duration such as "  123.4 s". It is fixed, so that line breaks don't depend on time.
const durationWidth = 9

func (r *Report) formatClosingVerdict(c closing, room int) []string {
	if r.opts.Lab != "" {
		c.additions = slices.Insert(c.additions, 0, r.tr("lab %s", "实验 %s", sanitize(r.opts.Lab)))
	}

	text := c.summary
	switch more := r.join(c.additions); {
	case more == "":
	case text == "":
		text = more
	case r.opts.Ending.Summary != "", strings.HasSuffix(text, "."), strings.HasSuffix(text, "。"):
		// The summary is a whole sentence, or may end with a path or a command that the student copies.
		text += r.localize(inParentheses(more))
	default:
		text += r.localize(wording.Comma) + more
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

// writeWithheldNames reminds the student of the first few paths and functions that the sandbox withheld from the given
// failing runs, because the whole sentences may have left the screen.
func (r *Report) writeWithheldNames(failures []*grader.Failure) {
	const most, maxWidth = 3, 30
	var names []string
	for _, f := range failures {
		for _, w := range f.Withheld {
			name := truncateMiddle(strings.Join(strings.Fields(sanitize(w.Name)), " "), maxWidth)
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	if len(names) > most {
		names = append(names[:most], "…")
	}
	if names != nil {
		r.writeSentence(i18n.Sprintf(
			"The sandbox differs from go test for %s, which may have caused a failure. See above.",
			"沙箱对 %s 的处理与 go test 不同，失败可能由此造成。见上文。", r.join(names)), r.style.liveness)
	}
}
