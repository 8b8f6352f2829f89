package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/internal/analysis/diagnosis"
)

// cause writes the wrong step, its lines with their functions, and what the server had printed.
func (r *Report) cause(f *grader.Failure) {
	if f.Cause == nil {
		return
	}
	r.holder(f.Cause)
	r.causeHead(f.Cause)
	for _, l := range f.Cause.Lines {
		head := fmt.Sprintf(r.m.inFunction, clean(l.Place()), cmp.Or(clean(l.Function), "package"), r.in(l.Role))
		r.text("    ", strings.TrimRight(head, ":： "), r.p.accent) // the role may be empty
		r.quote(l.Line, clean(l.Text))
	}
	r.otherPlaces(f.Cause)
	r.causePrints(f)
}

// holder writes the stack of the goroutine that holds the lock in a deadlock.
func (r *Report) holder(c *grader.Cause) {
	if c != nil && c.Stack != "" {
		r.section(r.m.holder, "")
		r.block(c.Stack, wholeStack, false)
	}
}

// otherPlaces names the other lines at which a run shows the mistake of its cause.
func (r *Report) otherPlaces(c *grader.Cause) {
	var places []string
	for _, other := range c.Others {
		if len(other.Lines) > 0 {
			places = append(places, other.Lines[0].Place())
		}
	}
	if places != nil {
		r.text("    ", clean(fmt.Sprintf(r.m.sameStep, strings.Join(places, r.m.comma))), r.p.plain)
	}
}

func (r *Report) causeHead(c *grader.Cause) {
	r.section(fmt.Sprintf(r.m.causeAt, r.in(c.Title), float64(c.Time)/1e9), "")
	if !c.What.IsZero() {
		r.text("    ", r.in(c.What), r.p.plain)
	}
}

// briefCause writes the wrong step, and each of its lines next to its place.
func (r *Report) briefCause(f *grader.Failure, d detail) {
	if f.Cause == nil {
		return
	}
	lines := f.Cause.Lines[:d.lines]
	places := 0
	if d.paths {
		lines = slices.DeleteFunc(slices.Clone(lines), func(l diagnosis.Line) bool { return inPaths(f, l) })
	}
	if len(lines) > 0 || !f.Cause.What.IsZero() || !d.paths {
		r.causeHead(f.Cause)
	}
	for _, l := range lines {
		places = max(places, width(clean(l.Place())))
	}
	for _, l := range lines {
		r.sourceLine(pad(clean(l.Place()), places), clean(l.Text), r.in(l.Role), d.roles)
	}
	r.otherPlaces(f.Cause)
}

// FirstCause writes the cause of a failure in a few lines, for a reader who waits for the other tests.
func (r *Report) FirstCause(t *grader.TestResult) {
	r.text("", fmt.Sprintf(r.m.firstCause, t.Part+"/"+t.Name), r.p.bad)
	if c := t.Failure.Cause; c == nil || c.What.IsZero() {
		r.text("  ", r.sentence(t), r.p.plain)
	}
	d := r.fullDetail(t.Failure)
	d.paths = false
	r.briefCause(t.Failure, d)
	r.printf("\n")
}

// sourceLine writes a place and its code. The role follows as a comment if it fits on the last line, or with always.
func (r *Report) sourceLine(place, code, role string, always bool) {
	head, indent := "    "+r.p.accent(place)+"  ", strings.Repeat(" ", 6+width(place))
	if r.o.Width-len(indent) < 20 { // the place leaves no room
		r.printf("    %s\n", r.p.accent(place))
		head = "      "
		indent = "      "
	}
	room := r.o.Width - len(indent)
	lines := wrapSome(code, room)
	for i, l := range lines {
		comment := ""
		if i == len(lines)-1 && role != "" && width(l+"  // "+role) <= room {
			comment, role = r.p.dim("  // "+role), ""
		}
		r.printf("%s%s%s\n", head, r.p.bold(l), comment)
		head = indent
	}
	if role != "" && always {
		r.text(indent, "// "+role, r.p.dim)
	}
}

// causePrints writes what a server had printed at its wrong step, and reports whether there was anything.
func (r *Report) causePrints(f *grader.Failure) bool {
	c := f.Cause
	if c == nil || len(c.Prints) == 0 {
		return false
	}
	r.section(fmt.Sprintf(r.m.printedBy, r.node(c.Server, f.Servers)), "")
	r.block(strings.Join(c.Prints, "\n"), len(c.Prints), true)
	return true
}

// panicAfter names the first panic among tests with the same cause, if the cause of its own run is that wrong step.
func (r *Report) panicAfter(tests []*grader.TestResult) {
	for _, t := range tests {
		if f := t.Failure; f.Property == string(check.NoPanic) && hasWrongStep(f) && f.Code != "" && f.Code != Place(f) {
			r.text("    ", clean(fmt.Sprintf(r.m.panicAfter, t.Part+"/"+t.Name, f.Code)), r.p.plain)
			return
		}
	}
}

// otherCauses writes a place and a sentence for each group of failures after the first. It only counts those
// that d leaves out.
func (r *Report) otherCauses(groups [][]*grader.TestResult, d detail) {
	if d.others == 0 {
		return
	}
	r.section(r.m.others, "")
	shown := groups[1 : 1+d.others]
	column := 0
	for _, tests := range shown {
		column = max(column, width(placeOrName(tests)))
	}
	for _, tests := range shown {
		f, place, what := tests[0].Failure, placeOrName(tests), r.sentence(tests[0])
		if d.sources && f.Cause != nil && len(f.Cause.Lines) > 0 {
			r.sourceLine(place, clean(f.Cause.Lines[0].Text), "", false)
			r.text("      ", what, r.p.plain)
		} else {
			r.labeled(pad(place, column), what)
		}
	}
	if more := len(groups) - 1 - d.others; more > 0 {
		r.text("    ", fmt.Sprintf(r.m.moreCauses, more), r.p.dim)
	}
}

// placeOrName returns the place of a group's cause, or else its first test.
func placeOrName(tests []*grader.TestResult) string {
	return clean(cmp.Or(Place(tests[0].Failure), fullNames(tests)[0]))
}

// sentence says why a test fails.
func (r *Report) sentence(t *grader.TestResult) string {
	f := t.Failure
	if f.Cause != nil && !f.Cause.What.IsZero() {
		return r.in(f.Cause.What)
	}
	return f.Property + ": " + cut(strings.ReplaceAll(r.in(f.Message), "\n", " "), longestText)
}

// labeled writes a paragraph that begins with a label. Its further lines are indented.
func (r *Report) labeled(label, s string) {
	for i, l := range wrap(label+"  "+s, r.o.Width-6) {
		if rest, ok := strings.CutPrefix(l, label); ok && i == 0 {
			r.printf("    %s%s\n", r.p.accent(label), rest)
		} else {
			r.printf("      %s\n", l)
		}
	}
}
