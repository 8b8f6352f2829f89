package report

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
)

// screen is the number of lines that the default report of a failing grading fits in.
const screen = 35

// defaultHints is the number of hints that a reader gets without asking.
const defaultHints = 2

// detail says how much a summary shows.
type detail struct {
	variables, advice, difference, runs, origin, prints, names bool
	steps, hints, others                                       int
}

// cuts returns the ways to shorten a summary, the least painful one first. They leave what the reader has asked for.
func (r *Report) cuts(d *detail, f *grader.Failure) []func() {
	keepHints := func(n int) {
		if r.o.Hints <= defaultHints && (n > 0 || !f.Unfinished) {
			d.hints = min(d.hints, n)
		}
	}
	return []func(){
		func() { d.variables = r.o.State },
		func() { d.advice = false },
		func() { d.difference = len(f.History) > 0 },
		func() {
			if f.Cause != nil {
				d.steps = 0
			}
		},
		func() { d.runs = false },
		func() { keepHints(1) },
		func() { d.origin = false },
		func() { d.steps = min(d.steps, 4) },
		func() { d.prints = false },
		func() { d.names = false },
		func() { d.others = min(d.others, 4) },
		func() { keepHints(0) },
		func() { d.steps = 0 },
		func() { d.others = min(d.others, 2) },
	}
}

// summary writes the default report of a failing grading: the failure to fix first, a line for each other cause,
// and the points. It leaves out details until that fits on a screen.
func (r *Report) summary(res *grader.Result, groups [][]*grader.TestResult) {
	f := groups[0][0].Failure
	d := detail{true, true, true, true, true, true, true, len(f.Steps), r.o.Hints, len(groups)}
	for _, cut := range r.cuts(&d, f) {
		var b strings.Builder
		draft := *r
		draft.w, draft.o.Budgets = &b, false
		if draft.summarise(res, groups, d); strings.Count(b.String(), "\n") <= screen {
			break
		}
		cut()
	}
	r.summarise(res, groups, d)
}

func (r *Report) summarise(res *grader.Result, groups [][]*grader.TestResult, d detail) {
	r.brief(groups[0], d)
	r.otherCauses(groups[1:], d.others)
	if r.o.Budgets {
		r.budgets(res)
	}
	if d.advice {
		r.advice(res)
	}
	r.points(res)
	r.remarks(res)
	if d.origin {
		r.origin(res)
	}
	r.verdict(res, groups)
	r.release(res)
}

// Brief writes what matters most about a test's failure, in about a screen.
func (r *Report) Brief(t *grader.TestResult) {
	r.brief([]*grader.TestResult{t}, detail{
		variables: true, difference: true, runs: true, prints: true, steps: len(t.Failure.Steps), hints: r.o.Hints,
	})
}

// brief writes the first one of some failures with the same cause.
func (r *Report) brief(tests []*grader.TestResult, d detail) {
	t, f := tests[0], new(*tests[0].Failure)
	r.failureHead(t)
	if d.runs {
		r.failedRuns(t)
	}
	if d.names && len(tests) > 1 {
		r.printf("  %s\n", cut(SameReason(fullNames(tests), r.o.Lang), r.o.Width-2))
	}
	if again := r.replay(t); again != "" {
		r.printf("  %s %s\n", r.p.dim(r.m.closer), r.p.command(again))
	}
	r.cause(f, false)
	if d.difference {
		r.difference(f)
	}
	f.Steps = f.Steps[len(f.Steps)-d.steps:]
	r.story(f)
	if f.Cause == nil {
		r.code(f)
	}
	if d.variables {
		r.variables(f)
	}
	if d.prints && !r.causePrints(f) {
		r.output(f, 4)
	}
	f.Evidence = f.Evidence[:min(1, len(f.Evidence))]
	r.evidence(f)
	if d.hints > 0 || r.o.Hints == 0 {
		fewer := *r
		fewer.o.Hints = d.hints
		if d.hints < r.o.Hints {
			f.Hints = f.Hints[:min(d.hints, len(f.Hints))]
		}
		fewer.hints(f)
	}
}

// cause writes the wrong step and its lines. Unless full is set, each of them takes one line.
func (r *Report) cause(f *grader.Failure, full bool) {
	c := f.Cause
	if c == nil {
		return
	}
	r.section(fmt.Sprintf(r.m.causeAt, r.in(c.Title), float64(c.Time)/1e9), "")
	if !c.What.IsZero() {
		r.text("    ", r.in(c.What), r.p.plain)
	}
	places := 0
	for _, l := range c.Lines {
		places = max(places, width(clean(l.Place())))
	}
	for _, l := range c.Lines {
		place, text, role := clean(l.Place()), clean(l.Text), r.in(l.Role)
		if full {
			r.text("    ", fmt.Sprintf(r.m.inFunction, place, cmp.Or(clean(l.Function), "package"), role), r.p.accent)
			r.quote(l.Line, text)
			continue
		}
		room := max(20, r.o.Width-6-places)
		if role = "  // " + role; width(text+role) > room {
			role = ""
		}
		r.printf("    %s  %s%s\n", r.p.accent(pad(place, places)), r.p.bold(cut(text, room)), r.p.dim(role))
	}
	if full {
		r.causePrints(f)
	}
}

// causePrints writes what a server had printed at its wrong step, and reports whether there was anything.
func (r *Report) causePrints(f *grader.Failure) bool {
	c := f.Cause
	if c == nil || len(c.Prints) == 0 {
		return false
	}
	r.section(fmt.Sprintf(r.m.printedBy, check.ShortName(c.Server, f.Servers)), "")
	r.block(strings.Join(c.Prints, "\n"), len(c.Prints), true)
	return true
}

// otherCauses writes a line for each group of failures, up to a number of lines. It begins with the place of
// the cause, or else with a test.
func (r *Report) otherCauses(groups [][]*grader.TestResult, most int) {
	if len(groups) == 0 {
		return
	}
	r.section(r.m.others, "")
	shown := groups
	if len(groups) > most {
		shown = groups[:most-1]
	}
	var rows [][]string
	for _, tests := range shown {
		f := tests[0].Failure
		what := f.Property + ": " + r.in(f.Message)
		if f.Cause != nil && !f.Cause.What.IsZero() {
			what = r.in(f.Cause.What)
		}
		rows = append(rows, []string{clean(cmp.Or(Place(f), fullNames(tests)[0])), strings.ReplaceAll(what, "\n", " ")})
	}
	for _, row := range rows {
		w := columns(rows)[0]
		r.printf("    %s  %s\n", r.p.accent(pad(row[0], w)), cut(row[1], r.o.Width-6-w))
	}
	if more := len(groups) - len(shown); more > 0 {
		r.printf("    %s\n", r.p.dim(fmt.Sprintf(r.m.moreCauses, more)))
	}
}
