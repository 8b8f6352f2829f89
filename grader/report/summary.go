package report

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
)

// screen is the number of lines that the default report of a failing grading aims to fit in.
const screen = 35

// pathsRoom is how many lines longer it may get for the paths of a stall, which replace its lines and events.
const pathsRoom = 20

// raceNoteLines are kept free for RaceNote, because the report doesn't wait for the search for data races.
const raceNoteLines = 2

// fittedHints is the largest number of hints that a summary may reduce to fit on a screen.
const fittedHints = 2

// fewSteps are a request, a call and its reply.
const fewSteps = 3

// twoExchanges are the steps of a request, and of two calls with their replies. They show how a stall develops.
const twoExchanges = 5

// mostOthers is the number of further causes that a summary names.
const mostOthers = 3

// detail says how much a summary shows. It always has the message, the cause, a hint, the command and the points.
type detail struct {
	names bool // of the tests with the same cause

	variables, advice, difference, prints, evidence, stack, paths, waits, next bool
	// roles adds the role of a cause's line even if that takes another line. sources quotes a line of each other cause.
	roles, sources              bool
	steps, hints, others, lines int
}

// aroundPaths returns the detail without the sections that paths replace.
func (d detail) aroundPaths() detail {
	d.steps = 0
	d.variables = false
	d.difference = false
	return d
}

func hasLines(f *grader.Failure) bool { return f.Cause != nil && len(f.Cause.Lines) > 0 }

// needsSteps reports whether a summary shows the events. Without a line, they are all that the reader has. The
// lines of a stall or a panic are often not those of its cause, and in a service only the steps have the values.
func needsSteps(f *grader.Failure) bool {
	return !f.Unfinished && (!hasLines(f) || f.Kind == check.Liveness || f.Kind == check.Fault || f.Servers > 0)
}

// needsPaths reports whether a summary shows paths instead of events. In a Raft without a cause, the stuck server is
// only a guess, and the events say more.
func needsPaths(f *grader.Failure) bool {
	return isStall(f) && hasPaths(f) && (f.Cause != nil || f.Servers > 0)
}

// needsDifference reports whether a summary shows what was expected and found. Once the reason is known, that
// only restates the symptom, unless it has the clients' operations or the numbers of a limit.
func needsDifference(f *grader.Failure) bool {
	hasReason := f.Unfinished || (hasLines(f) && !f.Cause.What.IsZero())
	return !hasReason || len(f.History) > 0 || f.Kind == check.Budget
}

// cuts returns the ways to shorten a summary, the least painful one first.
func cuts(d *detail, f *grader.Failure) []func() {
	list := []func(){
		func() { d.variables = false },
		func() { d.advice = false },
		func() { d.difference = d.difference && len(f.History) > 0 },
		func() { d.hints = min(d.hints, 1) },
		func() { d.prints = false },
		func() { d.sources = false },
		func() { d.difference = d.difference && d.steps == 0 }, // the steps have the same operations
		func() {
			if hasLines(f) && len(f.History) == 0 {
				d.steps = min(d.steps, fewSteps)
			}
		},
	}
	for n := d.others - 1; n > 0; n-- {
		list = append(list, func() { d.others = n })
	}
	list = append(list,
		func() {
			if hasLines(f) && len(f.History) == 0 {
				d.steps = 0
			}
		},
		func() { d.others = 0 },
		func() { d.roles = false },
	)
	if len(f.History) > 0 {
		// A wrong answer can only be understood with the earlier operations, and the timeline keeps them few.
		return list
	}
	for n := d.steps - 1; n > 1; n-- {
		if d.waits && n < twoExchanges {
			break
		}
		list = append(list, func() { d.steps = min(d.steps, n) })
	}
	if d.waits { // they must not displace the lines of a stall, or the last events of one without lines
		return list
	}
	return append(list,
		func() { d.steps = 0 }, // a single step tells no story
		func() { d.evidence = false },
		func() { d.lines = min(d.lines, 1) },
	)
}

// fullDetail leaves nothing of a failure out.
func (r *Report) fullDetail(f *grader.Failure) detail {
	d := detail{
		variables: true, advice: true, difference: true, prints: true, evidence: true, stack: true,
		roles: true, sources: true, steps: len(f.Steps), hints: r.o.Hints,
		paths: needsPaths(f), waits: true, next: true,
	}
	if f.Cause != nil {
		d.lines = len(f.Cause.Lines)
	}
	return d
}

// summary writes the default report of a failing grading. It says what has failed, why, where, and which command
// shows more. It leaves out details until that fits on a screen. A stack, the waits after a deadlock or a wrong step,
// the debugger's command, and what the reader has asked for come on top.
func (r *Report) summary(res *grader.Result, groups [][]*grader.TestResult) {
	if !isStored(res) {
		groups = inFirstPart(res, groups)
	}
	if r.o.First != nil {
		groups[0] = append([]*grader.TestResult{r.o.First}, groups[0]...)
	}
	f := r.withTellingEvents(groups[0][0].Failure)

	draft := *r
	draft.o.Budgets = false
	draft.o.State = false
	draft.o.Hints = min(r.o.Hints, fittedHints)

	d := draft.fullDetail(f)
	d.stack = false
	d.next = false
	d.waits = false
	d.variables = !hasLines(f) && !f.Unfinished
	d.difference = needsDifference(f)
	d.others = min(len(groups)-1, mostOthers)
	if !needsSteps(f) {
		d.steps = 0
	}

	withPaths := d.aroundPaths()
	withPaths.waits = true
	withPaths.next = true
	withPaths.hints = min(d.hints, 1)
	if d.paths && draft.shorten(res, groups, &withPaths, cuts(&withPaths, f), screen+pathsRoom) {
		d = withPaths
	} else {
		d.paths = false
		draft.shorten(res, groups, &d, cuts(&d, f), screen)
		if isStall(f) { // make room for the waits, which allow fewer cuts
			d.waits = true
			draft.shorten(res, groups, &d, cuts(&d, f), screen)
		}
	}

	d.stack = true
	d.next = true
	d.waits = true
	d.variables = d.variables || r.o.State
	if r.o.Hints > fittedHints {
		d.hints = r.o.Hints
	}
	if isStored(res) { // its reader has lost points for each cause, and can't ask for a verbose report
		d.others = len(groups) - 1
		d.names = true
	}
	r.summarise(res, groups, d)
}

// shorten cuts details from a summary until it has at most a number of lines, and reports whether it has succeeded.
func (r *Report) shorten(res *grader.Result, groups [][]*grader.TestResult, d *detail, cuts []func(), lines int) bool {
	fits := func() bool {
		var b strings.Builder
		draft := *r
		draft.w = &b
		draft.summarise(res, groups, *d)
		return strings.Count(b.String(), "\n") <= lines-raceNoteLines
	}
	for _, cut := range cuts {
		if fits() {
			return true
		}
		cut()
	}
	return fits()
}

// inFirstPart returns the first group, and the others that have a test in the first failing part. Later parts
// mostly fail as a consequence, or because the student hasn't begun them.
func inFirstPart(res *grader.Result, groups [][]*grader.TestResult) [][]*grader.TestResult {
	part := failingTests(res)[0].Part
	kept := [][]*grader.TestResult{groups[0]}
	for _, tests := range groups[1:] {
		if slices.ContainsFunc(tests, func(t *grader.TestResult) bool { return t.Part == part }) {
			kept = append(kept, tests)
		}
	}
	return kept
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
	r.points(res)
	r.remarks(res)
	r.verdict(res)
	r.release(res)
}

// Brief writes what matters most about a test's failure, in about a screen.
func (r *Report) Brief(t *grader.TestResult) {
	d := r.fullDetail(t.Failure)
	if d.paths {
		d = d.aroundPaths()
	}
	r.brief([]*grader.TestResult{t}, d)
}

// brief writes the first one of some failures with the same cause.
func (r *Report) brief(tests []*grader.TestResult, d detail) {
	t, f := tests[0], r.withTellingEvents(tests[0].Failure)
	r.failureHead(t)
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
	if d.paths {
		r.paths(f)
	}
	if d.waits {
		r.waits(f)
	}
	r.panicAfter(tests)
	if d.stack && f.Property == string(check.NoPanic) {
		r.stack(f)
	}
	if d.difference {
		r.difference(f)
	}
	d.steps = min(d.steps, len(f.Steps))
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

	fewer := *r
	fewer.o.Hints = d.hints
	if d.hints < r.o.Hints { // don't offer a hint that the reader has already asked for
		f.Hints = f.Hints[:min(d.hints, len(f.Hints))]
	}
	fewer.hints(f)
	if d.next {
		r.nextStep(t, d.paths)
	}
}
