package report

import (
	"bufio"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/sim"
)

// Lines of each section that are shown without Verbose.
const (
	maxStack   = 14
	wholeStack = 60 // only a recursion has more
	maxOutput  = 12
)

// Failure writes a test's failure in detail. A verbose report has everything that is known about it.
func (r *Report) Failure(t *grader.TestResult) {
	f := r.withTellingEvents(t.Failure)
	r.failureHead(t)
	if r.o.Verbose {
		r.failedRuns(t)
	}
	r.cause(f)
	if isStall(f) {
		r.paths(f)
	}
	r.waits(f)
	r.why(f)
	r.variables(f)
	if len(f.Events) > 0 {
		r.section(r.m.events, "")
		r.spaceTimeDiagram(f)
	}
	if f.Test != "" {
		r.section(r.m.testLine, f.Test)
		if f.Source != "" && r.o.Verbose {
			r.quote(lineOf(f.Test), clean(f.Source))
		}
	}
	r.code(f)
	r.stack(f)
	r.output(f, maxOutput)
	r.evidence(f)
	r.hints(f)
	if again := r.replay(t); again != "" {
		r.section(r.m.again, "")
		r.printf("    %s\n", r.p.command(again))
	}
	r.nextStep(t, true)
}

func (r *Report) stack(f *grader.Failure) {
	lines := maxStack
	if f.Property == string(check.NoPanic) {
		lines = wholeStack
	}
	if f.Stack != "" {
		r.section(r.m.stack, "")
		r.block(f.Stack, lines, false)
	}
}

func (r *Report) evidence(f *grader.Failure) {
	if len(f.Evidence) > 0 {
		r.section(r.m.evidence, "")
	}
	for _, e := range f.Evidence {
		r.text("    ", r.in(e), r.p.plain)
	}
}

// failureHead writes which test failed and which property broke.
func (r *Report) failureHead(t *grader.TestResult) {
	f := t.Failure
	kind, means, style := r.kind(f.Kind)
	head := " " + t.Part + "/" + t.Name + " "
	tail := ""
	if r.o.Verbose {
		tail = " " + kind + " "
	}
	fill := r.o.Width - 2 - width(head) - width(tail) - 2
	r.printf("\n%s%s%s%s%s\n\n", r.p.dim(strings.Repeat(r.g.rule, 2)), r.p.bold(head),
		r.p.dim(strings.Repeat(r.g.rule, max(2, fill))), style(tail), r.p.dim(strings.Repeat(r.g.rule, 2)))

	if f.Property == string(check.NoSharedVariable) { // it is a limit of the sandbox, and not of a cost
		means = r.m.unprovenMeans
	}
	r.printf("  %s  %s\n", style(property(f)), r.p.dim("("+means+")"))
	r.text("  ", r.in(f.Message), r.p.plain)
}

// failedRuns writes when and where a test failed.
func (r *Report) failedRuns(t *grader.TestResult) {
	f := t.Failure
	where := fmt.Sprintf(r.m.seedAt, f.Seed, clock(f.Time))
	if r.o.HideSeeds {
		where = fmt.Sprintf(r.m.at, clock(f.Time))
	}
	if f.Server >= 0 {
		where += r.m.comma + fmt.Sprintf(r.m.onNode, r.node(f.Server, f.Servers))
	}
	if f.Time > 0 || f.Property != string(check.Work) { // else it wasn't run
		r.printf("  %s\n", r.p.dim(where))
	}
	if s := r.seeds(t); s != "" {
		r.printf("  %s\n", r.p.dim(s))
	}
}

// why writes what was expected and found, and what led to the failure.
func (r *Report) why(f *grader.Failure) {
	r.difference(f)
	r.story(f)
}

func (r *Report) difference(f *grader.Failure) {
	if len(f.History) > 0 {
		r.history(f)
	} else if !(f.Expected.IsZero() && f.Found.IsZero()) && !(f.Kind == check.Fault && strings.HasPrefix(f.Stack, f.Found.En)) {
		r.printf("\n")
		w := max(width(r.m.expected), width(r.m.found)) + 2
		r.pair(r.m.expected, r.in(f.Expected), w, r.p.add)
		r.pair(r.m.found, r.found(f), w, r.p.del)
	}
}

// found returns what the test has found. For a fault, that is the program's own text.
func (r *Report) found(f *grader.Failure) string {
	if f.Kind == check.Fault {
		return r.in(f.Found)
	}
	return r.spellOut(r.in(f.Found))
}

func (r *Report) story(f *grader.Failure) {
	if len(f.Steps) > 0 || (f.Cause == nil && !f.Conclusion.IsZero()) || f.PointOfNoReturn != nil {
		r.section(r.m.chain, "")
		r.chain(f)
	}
}

// code quotes the student's line that the evidence points to.
func (r *Report) code(f *grader.Failure) {
	if f.Code != "" {
		r.section(r.m.yourCode, f.Code)
		r.excerpt(f.Code)
	}
}

// output shows the last lines that the servers printed.
func (r *Report) output(f *grader.Failure, lines int) {
	if out := r.prints(f); out != "" {
		r.section(r.m.output, "")
		r.block(out, lines, true)
	}
}

// barWidth is the width of a history's time bars in columns.
const barWidth = 24

// history draws the client operations that no order explains, each with the time it took.
func (r *Report) history(f *grader.Failure) {
	r.printf("\n")
	r.pair(r.m.expected, r.in(f.Expected), width(r.m.expected)+2, r.p.add)
	r.section(r.m.history, "")
	from := f.History[0].Call
	to := f.History[0].Call
	who := 0
	for _, o := range f.History {
		to = max(to, o.Call, o.Return)
		who = max(who, width(r.spellOut(o.Client)))
	}
	column := func(t sim.Time) int { return int(int64(barWidth-1) * int64(t-from) / max(1, int64(to-from))) }
	for i, o := range f.History {
		a := column(o.Call)
		b := barWidth - 1
		end := r.g.right
		if o.Return >= 0 {
			b = column(o.Return)
			end = r.g.barEnd
		}
		bar := strings.Repeat(" ", a) + r.g.barBegin + strings.Repeat(r.g.dash, max(0, b-a-1))
		if b > a {
			bar += end
		}
		style := r.p.plain
		if i == r.last(f) {
			style = r.p.del
		}
		head := "    " + pad(r.spellOut(o.Client), who) + "  " + pad(bar, barWidth) + "  "
		room := r.o.Width - width(head)
		text := clean(o.Operation + " = " + o.Result)
		if !r.o.Verbose {
			text = shortMiddle(text, 2*room)
		}
		for k, l := range wrap(text, room) {
			if k > 0 {
				head = strings.Repeat(" ", width(head))
			}
			r.printf("%s%s\n", head, style(l))
		}
	}
	r.printf("    %s\n", r.p.dim(pad("", who)+"  "+pad(clock(from), barWidth-len(clock(to)))+clock(to)))
}

// last returns the index of the operation that returned last. It is the one that doesn't fit.
func (r *Report) last(f *grader.Failure) int {
	last := 0
	for i, o := range f.History {
		if o.Return > f.History[last].Return {
			last = i
		}
	}
	return last
}

// chain writes what led to the failure, one line per event.
func (r *Report) chain(f *grader.Failure) {
	digits := 0
	for _, e := range f.Steps {
		digits = max(digits, len(clock(e.Time)))
	}
	room := r.o.Width - 4 - digits - 2
	for _, e := range f.Steps {
		at := clock(e.Time)
		what := strings.TrimSpace(r.in(e.What) + "  " + clean(e.Code))
		if e.Built != "" {
			what += fmt.Sprintf(r.m.builtAt, clean(path.Base(e.Built)))
		}
		for _, l := range wrap(what, room) {
			if e.Code != "" {
				l = strings.Replace(l, e.Code, r.p.accent(e.Code), 1)
			}
			r.printf("    %s  %s\n", r.p.dim(padLeft(at, digits)), l)
			at = ""
		}
		if e.Changes != "" {
			r.text(strings.Repeat(" ", digits+8), clean(strings.ReplaceAll(r.spellOut(e.Changes), "→", r.g.becomes)), r.p.dim)
		}
	}
	if f.Cause == nil && !f.Conclusion.IsZero() {
		r.text("    ", r.in(f.Conclusion), r.p.bold)
	}
	switch c := f.PointOfNoReturn; {
	case c == nil:
	case c.Time == 0:
		r.text("    ", fmt.Sprintf(r.m.certainAlways, c.Tried), r.p.plain)
	case c.Time == f.Time:
		r.text("    ", fmt.Sprintf(r.m.certainLate, clock(c.Before), c.Some, c.Tried), r.p.plain)
	default:
		r.text("    ", fmt.Sprintf(r.m.certain, clock(c.Time), c.Tried, clock(c.Before), c.Some), r.p.plain)
	}
}

// prints returns what the servers and clients printed, with times and names. Without Verbose,
// the failure of one server shows only the lines of that server, if there are any.
func (r *Report) prints(f *grader.Failure) string {
	server := f.Server
	if f.Cause != nil {
		server = f.Cause.Server
	}
	one := !r.o.Verbose && slices.ContainsFunc(f.Prints, func(p grader.Print) bool { return p.Server == server })
	var b strings.Builder
	for _, p := range f.Prints {
		if !one || p.Server == server {
			fmt.Fprintf(&b, "%s  %s  %s\n", clock(p.Time), r.node(p.Server, f.Servers), p.Text)
		}
	}
	return b.String()
}

// replay returns the command that repeats a failing run, or "" if seeds are hidden.
func (r *Report) replay(t *grader.TestResult) string {
	switch {
	case r.o.HideSeeds:
		return ""
	case r.o.Replay != nil:
		return r.o.Replay(t)
	}
	return t.Failure.Replay
}

// seeds returns which of several runs failed.
func (r *Report) seeds(t *grader.TestResult) string {
	var bad []string
	for _, run := range t.Runs {
		if run.Status == grader.Failed {
			bad = append(bad, strconv.FormatUint(run.Seed, 10))
		}
	}
	if len(t.Runs)+t.SkippedRuns < 2 || len(bad) == 0 {
		return ""
	}
	n := len(bad)
	left := ""
	if t.SkippedRuns > 0 {
		left = fmt.Sprintf(r.m.runsLeft, t.SkippedRuns)
	}
	if r.o.HideSeeds {
		return fmt.Sprintf(r.m.runsFail, n, len(t.Runs)) + left
	}
	if n > 8 {
		bad = append(bad[:8], "…")
	}
	return fmt.Sprintf(r.m.seedsFail, n, len(t.Runs), strings.Join(bad, ", ")) + left
}

func (r *Report) section(title, place string) {
	if place != "" {
		place = "  " + r.p.accent(clean(place))
	}
	r.printf("\n  %s%s\n", r.p.bold(title), place)
}

// pair writes a label, padded to w columns, and a text next to it.
func (r *Report) pair(label, s string, w int, style func(...any) string) {
	if s == "" {
		s = r.m.nothingPrinted
	}
	for i, l := range wrap(clean(s), r.o.Width-2-w) {
		if i > 0 {
			label = ""
		}
		r.printf("  %s%s\n", r.p.bold(pad(label, w)), style(l))
	}
}

// block writes lines behind a bar, so that a program's output can't pass for the report's own
// text. It wraps long lines and shows the first n lines, or the last n with tail.
func (r *Report) block(s string, n int, tail bool) {
	all := strings.Split(strings.TrimRight(clean(s), "\n"), "\n")
	left := 0
	if !r.o.Verbose && len(all) > n {
		left = len(all) - n
		if tail {
			all = all[left:]
		} else {
			all = all[:n]
		}
	}
	note := func() {
		if left > 0 {
			r.printf("    %s %s\n", r.p.dim(r.g.bar), r.p.dim(fmt.Sprintf(r.m.moreLines, left)))
		}
	}
	if tail {
		note()
	}
	for _, whole := range all {
		for _, l := range wrap(whole, max(r.o.Width-6, 20)) {
			r.printf("    %s %s\n", r.p.dim(r.g.bar), l)
		}
	}
	if !tail {
		note()
	}
}

// lineOf returns the line number in "file:line" or "file:line:col", or 0.
func lineOf(pos string) int {
	_, rest, _ := strings.Cut(pos, ":")
	line, _, _ := strings.Cut(rest, ":")
	n, _ := strconv.Atoi(line)
	return n
}

// quote writes a line of source code with its number.
func (r *Report) quote(n int, source string) {
	num := ""
	if n > 0 {
		num = strconv.Itoa(n)
	}
	for i, l := range wrap(source, max(r.o.Width-11, 20)) {
		if i > 0 {
			num = ""
		}
		r.printf("    %s %s %s\n", r.p.dim(padLeft(num, 4)), r.p.dim(r.g.bar), l)
	}
}

// excerpt writes the student's source line at pos, "file:line[:col]", with the lines around it.
// It writes nothing if it can't read the file.
func (r *Report) excerpt(pos string) {
	file, _, _ := strings.Cut(pos, ":")
	at := lineOf(pos)
	if r.o.Code == nil || at < 1 || path.Ext(file) != ".go" || !fs.ValidPath(file) {
		return
	}
	f, err := r.o.Code.Open(file)
	if err != nil {
		return
	}
	defer f.Close()
	if info, err := f.Stat(); err != nil || !info.Mode().IsRegular() {
		return
	}
	scan := bufio.NewScanner(f)
	for n := 1; scan.Scan() && n <= at+1; n++ {
		if n < at-1 {
			continue
		}
		mark := r.p.bad(r.g.mark)
		num := strconv.Itoa(n)
		for _, l := range wrapSome(strings.TrimRight(clean(scan.Text()), " "), max(r.o.Width-11, 20)) {
			if n == at {
				r.printf("  %s %s %s %s\n", mark, padLeft(num, 4), r.p.dim(r.g.bar), r.p.bold(l))
			} else {
				r.printf("    %s %s %s\n", r.p.dim(padLeft(num, 4)), r.p.dim(r.g.bar), r.p.dim(l))
			}
			mark, num = " ", ""
		}
	}
}

func (r *Report) hints(f *grader.Failure) {
	n := min(max(r.o.Hints, 0), len(f.Hints))
	if len(f.Hints) == 0 {
		return
	}
	r.printf("\n")
	for i, h := range f.Hints[:n] {
		label := fmt.Sprintf(r.m.hint, i+1)
		for k, l := range wrap(h.In(r.o.Lang), r.o.Width-4-width(label)) {
			if k > 0 {
				label = strings.Repeat(" ", width(label))
			}
			r.printf("  %s  %s\n", r.p.hint(label), l)
		}
	}
	if n < len(f.Hints) {
		r.printf("  %s\n", r.p.dim(fmt.Sprintf(r.m.moreHints, n+1)))
	}
}
