package report

import (
	"fmt"
	"io"
	"io/fs"
	"strings"

	"github.com/fatih/color"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/wording"
)

// Options control how a report looks.
type Options struct {
	Lang    string // "en" or "zh"
	Width   int    // in terminal columns, limited to 40–120; 0 means 80
	Color   bool
	ASCII   bool // draw with ASCII instead of line-drawing characters
	Verbose bool // list all tests, and explain each row in full, with its event log
	Budgets bool // add a table of the tests' limits, such as RPC counts, and the measured values
	State   bool // show all variables of the servers, not only the most relevant ones
	Hints   int  // how many hints to show; see also grader.Failure.GeneralHints

	// WholeParts means that the user selected whole parts of the lab, not individual tests. Only then may the report
	// say that a passing part is done.
	WholeParts bool
	// HideSeeds leaves out everything that would let a reader repeat the run: seeds,
	// hashes, and the command.
	HideSeeds bool
	// HideTotal leaves out the sum of the points, for a caller that shows a final grade instead.
	HideTotal bool
	// Code, if not nil, holds the student's folder, to quote lines from. If that folder is only a part of the student's
	// module, the report also tries to open names such as "../client.go".
	Code fs.FS
	// Replay, if not nil, returns the command that repeats a run of a test. For advice, t has only its part and its
	// name. Without Replay, the report shows the command in the Failure.
	Replay func(t *grader.TestResult, seed uint64) string
	// ShowsLog is set if the caller shows the log of the run, or has a key for it. The report then suggests no command for it.
	ShowsLog bool
	// LogCommand shows the log of a failing run that no test's name selects, such as a case of the clinic. It may be "".
	LogCommand string
	// WithFlags, if not nil, completes a suggested command such as "grade race" with the arguments that select the
	// student's lab and folder.
	WithFlags func(command string) string
	// Lab is the name of the tested lab, which a report with an Ending adds to its verdict. It may be "".
	Lab string
	// Ending, if not nil, orders the report for a terminal, which gets the first problem last.
	Ending *Ending
}

// A Report renders results and errors to an io.Writer, with fixed [Options].
type Report struct {
	w     io.Writer
	opts  Options
	style palette
	glyph glyphs

	// brief is set during [Report.Brief], which omits unhelpful stacks, events and waits even if opts.Verbose is set.
	brief bool
	// hasListedWithheld is set if the report has its own section on what the sandbox withheld, so that no failure repeats it.
	hasListedWithheld bool
}

// omitsNothing reports whether to show even the stacks, events and waits that would not help the student.
func (r *Report) omitsNothing() bool { return r.opts.Verbose && !r.brief }

// WithCode returns a copy of the Report that quotes source code from the given files. With nil, the copy quotes no
// code.
func (r *Report) WithCode(files fs.FS) *Report {
	clone := *r
	clone.opts.Code = files
	return &clone
}

// localize returns a text in the report's language and character set, safe to print.
func (r *Report) localize(t i18n.Text) string {
	return strings.ReplaceAll(sanitize(t.In(r.opts.Lang)), "×", r.glyph.times)
}

// tr formats a message in the report's language. Unlike localize, it keeps the styles of its arguments.
func (r *Report) tr(en, zh string, args ...any) string {
	return i18n.Sprintf(en, zh, args...).In(r.opts.Lang)
}

// join separates the items of a list with commas.
func (r *Report) join(items []string) string { return strings.Join(items, r.localize(wording.Comma)) }

// New returns a Report that writes to w.
func New(w io.Writer, o Options) *Report {
	if o.Width <= 0 {
		o.Width = 80
	}
	o.Width = min(max(o.Width, 40), 120)

	g := unicodeGlyphs
	if o.ASCII {
		g = asciiGlyphs
	}
	return &Report{w: w, opts: o, style: newPalette(o.Color), glyph: g}
}

func (r *Report) printf(format string, args ...any) {
	io.WriteString(r.w, r.withLocalPaths(fmt.Sprintf(format, args...)))
}

// Text writes s as a wrapped paragraph. The first line starts with the label, and later lines are indented by the
// label's width.
func (r *Report) Text(label, s string) { r.writeText(label, sanitize(s), r.style.plain) }

// writeText is like Text, for a styled text that is safe to print. The label is usually just an indent.
func (r *Report) writeText(label, s string, style func(...any) string) {
	for _, l := range r.wrap(s, r.opts.Width-width(label)) {
		r.printf("%s%s\n", label, style(l))
		label = strings.Repeat(" ", width(label))
	}
}

// writeSentence writes an indented paragraph, unless t is empty.
func (r *Report) writeSentence(t i18n.Text, style func(...any) string) {
	if !t.IsZero() {
		r.writeText("  ", r.localize(t), style)
	}
}

// writeLabeled writes a paragraph that begins with a styled label. Its later lines are indented a little further.
func (r *Report) writeLabeled(indent, label, s string, style func(...any) string) {
	for i, l := range r.wrap(label+s, r.opts.Width-len(indent)-2) {
		if i == 0 {
			end := min(len(label), len(l))
			r.printf("%s%s%s\n", indent, style(l[:end]), l[end:])
		} else {
			r.printf("%s  %s\n", indent, l)
		}
	}
}

// A palette has a function for each text style. Colors only add emphasis, so a report is complete without them.
type palette struct {
	plain, bold, dim, good, bad, accent, expected, found   func(...any) string
	safety, liveness, budget, fault, engine, hint, command func(...any) string

	servers []func(...any) string
}

// node returns the style of a server or client in the log of a run. Clients have no color.
func (p *palette) node(n, servers int) func(...any) string {
	if n >= servers {
		return p.plain
	}
	return p.servers[n%len(p.servers)]
}

func newPalette(on bool) palette {
	style := func(attrs ...color.Attribute) func(...any) string {
		c := color.New(attrs...)
		if on {
			c.EnableColor()
		} else {
			c.DisableColor()
		}
		return c.SprintFunc()
	}

	return palette{
		plain:    fmt.Sprint,
		bold:     style(color.Bold),
		dim:      style(color.Faint),
		good:     style(color.FgGreen),
		bad:      style(color.FgRed, color.Bold),
		accent:   style(color.FgCyan),
		expected: style(color.FgGreen),
		found:    style(color.FgRed),
		safety:   style(color.FgRed, color.Bold),
		liveness: style(color.FgYellow, color.Bold),
		budget:   style(color.FgMagenta, color.Bold),
		fault:    style(color.FgRed, color.ReverseVideo),
		engine:   style(color.FgBlue, color.Bold),
		hint:     style(color.FgCyan, color.Bold),
		command:  style(color.Bold),

		// Red is left for the failure.
		servers: []func(...any) string{
			style(color.FgCyan), style(color.FgYellow), style(color.FgMagenta), style(color.FgGreen),
			style(color.FgHiBlue), style(color.FgHiCyan), style(color.FgHiMagenta),
		},
	}
}

// glyphs are the characters that diagrams are drawn with.
type glyphs struct {
	rule, lane, dot, dash, right, left, mark, bar, barBegin, barEnd, arrow, times string

	// pointer marks a place. A panic and a compiler's error get `mark` instead.
	pointer string
}

var (
	unicodeGlyphs = glyphs{
		rule: "─", lane: "│", dot: "●", dash: "─", right: "▶", left: "◀",
		mark: "✗", pointer: "▶", bar: "│", barBegin: "├", barEnd: "┤", arrow: "→", times: "×",
	}
	asciiGlyphs = glyphs{
		rule: "-", lane: ".", dot: "o", dash: "-", right: ">", left: "<",
		mark: "!", pointer: ">", bar: "|", barBegin: "[", barEnd: "]", arrow: "->", times: "x",
	}
)

// describeKind returns the name of a kind of failure, such as "liveness", and its style.
func (r *Report) describeKind(k check.Kind) (word string, style func(...any) string) {
	switch k {
	case check.Safety:
		return r.tr("safety", "安全性"), r.style.safety
	case check.Liveness:
		return r.tr("liveness", "活性"), r.style.liveness
	case check.Budget:
		return r.tr("budget", "限额"), r.style.budget
	case check.Fault:
		return r.tr("fault", "故障"), r.style.fault
	}
	return r.tr("grader", "评分器"), r.style.engine
}

var failedStatus = i18n.New("FAIL", "失败")

// Test writes a line with the status, name and points of a finished test. If the test failed, the failure's
// message follows.
func (r *Report) Test(t *grader.TestResult) {
	word, style := r.tr("ok", "通过"), r.style.good
	switch t.Status {
	case grader.Failed:
		word, style = r.localize(failedStatus), r.style.bad
	case grader.Skipped:
		word, style = r.tr("skip", "跳过"), r.style.dim
	case grader.NotGraded:
		word = r.tr("?", "未评")
		style = r.style.engine
	}

	points := formatNumber(t.Points) + "/" + formatNumber(t.Max)
	if t.Status == grader.Skipped {
		points = "-/" + formatNumber(t.Max)
	}
	if t.Status == grader.NotGraded {
		points = "?/" + formatNumber(t.Max)
	}
	name := pad(t.ID(), 35)
	// The title gets the columns that remain after the indent (2), the status (6), the name, two spaces and the
	// points.
	room := r.opts.Width - 2 - 6 - width(name) - 1 - 1 - width(points)
	title := ""
	if room >= 12 {
		title = pad(truncate(t.Title.In(r.opts.Lang), room), room) + " "
	}
	r.printf("  %s%s %s%s\n", style(pad(word, 6)), r.style.plain(name), r.style.dim(title), points)

	if f := t.Failure; f != nil {
		_, kindStyle := r.describeKind(f.Kind)
		r.writeText("        ", r.formatInLine(f.Message), kindStyle)
	}
}
