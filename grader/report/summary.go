package report

import (
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
)

// screen is the number of lines that the default report of a failing grading fits in.
const screen = 35

// raceNoteLines are kept free for RaceNote, because the report doesn't wait for the search for data races.
const raceNoteLines = 2

// fittedHints is the largest number of hints that a summary may reduce to fit on a screen.
const fittedHints = 2

// fewSteps are a request, a call and its reply.
const fewSteps = 3

// detail says how much a summary shows.
type detail struct {
	variables, advice, difference, runs, origin, prints, names, table, evidence, stack bool
	// roles adds the role of a cause's line even if that takes another line. sources quotes a line of each other cause.
	roles, sources              bool
	steps, hints, others, lines int
}

// cuts returns the ways to shorten a summary, the least painful one first.
func cuts(d *detail, f *grader.Failure) []func() {
	// Without a line, the steps are all that the reader has. The lines of a stall are often not those of its
	// cause, and in a service only the steps have the values.
	located := f.Cause != nil && len(f.Cause.Lines) > 0
	needsSteps := !located || f.Kind == check.Liveness || f.Servers > 0
	list := []func(){
		func() { d.variables = false },
		func() { d.advice = false },
		func() { d.difference = len(f.History) > 0 },
		func() {
			if !needsSteps {
				d.steps = 0
			}
		},
		func() { d.runs = false },
		func() { d.hints = min(d.hints, 1) },
		func() { d.origin = false },
		func() { d.prints = false },
		func() { d.names = false },
		func() { d.sources = false },
		func() { d.table = false },
		func() { d.difference = d.difference && d.steps == 0 }, // the steps have the same operations
		func() {
			if located && len(f.History) == 0 {
				d.steps = min(d.steps, fewSteps)
			}
		},
	}
	for n := min(d.others-1, screen); n > 0; n-- {
		list = append(list, func() { d.others = n })
	}
	list = append(list,
		func() {
			if located && len(f.History) == 0 {
				d.steps = 0
			}
		},
		func() {
			if !f.Unfinished {
				d.hints = 0
			}
		},
		func() { d.others = 0 },
		func() { d.roles = false },
	)
	for n := d.steps - 1; n > 0; n-- {
		list = append(list, func() { d.steps = min(d.steps, n) })
	}
	return append(list, func() { d.evidence = false }, func() { d.lines = min(d.lines, 1) })
}

// fullDetail leaves nothing out.
func (r *Report) fullDetail(f *grader.Failure, others int) detail {
	d := detail{true, true, true, true, true, true, true, true, true, true, true, true, len(f.Steps), r.o.Hints, others, 0}
	if f.Cause != nil {
		d.lines = len(f.Cause.Lines)
	}
	return d
}

// summary writes the default report of a failing grading: the failure to fix first, a sentence for each other cause,
// and the points. It leaves out details until that fits on a screen. A stack, and what the reader has asked for,
// come on top.
func (r *Report) summary(res *grader.Result, groups [][]*grader.TestResult) {
	var b strings.Builder
	draft := *r
	draft.w, draft.o.Budgets, draft.o.State, draft.o.Hints = &b, false, false, min(r.o.Hints, fittedHints)
	f := groups[0][0].Failure
	d := draft.fullDetail(f, len(groups)-1)
	d.stack = false
	for _, cut := range cuts(&d, f) {
		b.Reset()
		if draft.summarise(res, groups, d); strings.Count(b.String(), "\n") <= screen-raceNoteLines {
			break
		}
		cut()
	}
	d.stack = true
	if d.variables = d.variables || r.o.State; r.o.Hints > fittedHints {
		d.hints = r.o.Hints
	}
	r.summarise(res, groups, d)
}

func (r *Report) summarise(res *grader.Result, groups [][]*grader.TestResult, d detail) {
	r.brief(groups[0], d)
	r.otherCauses(groups, d)
	if r.o.Budgets {
		r.budgets(res)
	}
	if d.advice {
		r.advice(res)
	}
	if d.table {
		r.points(res)
	} else if Tally(res, r.o.Lang) != "" {
		r.printf("\n")
		r.tally(res)
	}
	r.remarks(res)
	if d.origin {
		r.origin(res)
	}
	r.verdict(res, groups)
	r.release(res)
}

// Brief writes what matters most about a test's failure, in about a screen.
func (r *Report) Brief(t *grader.TestResult) {
	r.brief([]*grader.TestResult{t}, r.fullDetail(t.Failure, 0))
}

// brief writes the first one of some failures with the same cause.
func (r *Report) brief(tests []*grader.TestResult, d detail) {
	t, f := tests[0], new(*tests[0].Failure)
	r.failureHead(t)
	if d.runs {
		r.failedRuns(t)
	}
	if d.names && len(tests) > 1 {
		r.text("  ", SameReason(fullNames(tests), r.o.Lang), r.p.plain)
	}
	if again := r.replay(t); again != "" {
		r.printf("  %s %s\n", r.p.dim(r.m.closer), r.p.command(again))
	}
	if d.stack {
		r.holder(f.Cause)
	}
	r.briefCause(f, d)
	r.panicAfter(tests)
	if d.stack && f.Property == string(check.NoPanic) {
		r.stack(f)
	}
	if d.difference {
		r.difference(f)
	}
	if f.Kind == check.Liveness { // a stall begins with its request
		f.Steps = f.Steps[:d.steps]
	} else {
		f.Steps = f.Steps[len(f.Steps)-d.steps:]
	}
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
	if d.evidence {
		f.Evidence = f.Evidence[:min(1, len(f.Evidence))]
		r.evidence(f)
	}
	if d.hints > 0 || r.o.Hints == 0 {
		fewer := *r
		fewer.o.Hints = d.hints
		if d.hints < r.o.Hints {
			f.Hints = f.Hints[:min(d.hints, len(f.Hints))]
		}
		fewer.hints(f)
	}
}
