package report

import (
	"slices"
	"strings"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/check"
)

// screenLines is the number of lines that the default report of a failing grading aims to fit in.
const screenLines = 35

// extraLinesForPaths is how many lines longer it may get for the paths of a stall, which replace its lines and events.
const extraLinesForPaths = 20

// raceNoteLines are kept free for RaceNote, because the report doesn't wait for the search for data races.
const raceNoteLines = 2

// maxReducibleHints is the largest number of hints that a summary may reduce to fit on a screen.
const maxReducibleHints = 2

// oneRPCEvents are a request, a call and its reply.
const oneRPCEvents = 3

// twoRPCEvents are the steps of a request, and of two calls with their replies. They show how a stall develops.
const twoRPCEvents = 5

// maxOtherCauses is the number of further causes that a summary names.
const maxOtherCauses = 3

// detail says how much a summary shows. It always has the message, the cause, a hint, the command and the points.
type detail struct {
	names bool // of the tests with the same cause

	variables, advice, difference, prints, evidence, stack, paths, waits, debugCommand bool
	// roles adds the role of a cause's line even if that takes another line. sources quotes a line of each other cause.
	roles, sources               bool
	events, hints, others, lines int
}

// withRoomForPaths returns the detail without the sections that paths replace.
func (d detail) withRoomForPaths() detail {
	d.events = 0
	d.variables = false
	d.difference = false
	return d
}

func hasLines(f *grader.Failure) bool { return f.Cause != nil && len(f.Cause.Lines) > 0 }

// needsEvents reports whether a summary shows the events. Without a line, they are all that the reader has. The
// lines of a stall or a panic are often not those of its cause, and in a service only the steps have the values.
func needsEvents(f *grader.Failure) bool {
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

// listCuts returns the ways to shorten a summary, the least painful one first.
func listCuts(d *detail, f *grader.Failure) []func() {
	list := []func(){
		func() { d.variables = false },
		func() { d.advice = false },
		func() { d.difference = d.difference && len(f.History) > 0 },
		func() { d.hints = min(d.hints, 1) },
		func() { d.prints = false },
		func() { d.sources = false },
		func() { d.difference = d.difference && d.events == 0 }, // the steps have the same operations
		func() {
			if hasLines(f) && len(f.History) == 0 {
				d.events = min(d.events, oneRPCEvents)
			}
		},
	}
	for n := d.others - 1; n > 0; n-- {
		list = append(list, func() { d.others = n })
	}
	list = append(list,
		func() {
			if hasLines(f) && len(f.History) == 0 {
				d.events = 0
			}
		},
		func() { d.others = 0 },
		func() { d.roles = false },
	)
	if len(f.History) > 0 {
		// A wrong answer can only be understood with the earlier operations, and the timeline keeps them few.
		return list
	}
	for n := d.events - 1; n > 1; n-- {
		if d.waits && n < twoRPCEvents {
			break
		}
		list = append(list, func() { d.events = min(d.events, n) })
	}
	if d.waits { // they must not displace the lines of a stall, or the last events of one without lines
		return list
	}
	return append(list,
		func() { d.events = 0 }, // a single step tells no story
		func() { d.evidence = false },
		func() { d.lines = min(d.lines, 1) },
	)
}

// fullDetail leaves nothing of a failure out.
func (r *Report) fullDetail(f *grader.Failure) detail {
	d := detail{
		variables: true, advice: true, difference: true, prints: true, evidence: true, stack: true,
		roles: true, sources: true, events: len(f.Steps), hints: r.opts.Hints,
		paths: needsPaths(f), waits: true, debugCommand: true,
	}
	if f.Cause != nil {
		d.lines = len(f.Cause.Lines)
	}
	return d
}

// writeSummary writes the default report of a failing grading. It says what has failed, why, where, and which command
// shows more. It leaves out details until that fits on a screen. A stack, the waits after a deadlock or a wrong step,
// the debugger's command, and what the reader has asked for come on top.
func (r *Report) writeSummary(res *grader.Result, groups [][]*grader.TestResult) {
	if !isStored(res) {
		groups = groupsInFirstPart(res, groups)
	}
	if r.opts.First != nil {
		groups[0] = append([]*grader.TestResult{r.opts.First}, groups[0]...)
	}
	f := r.withRelevantEvents(groups[0][0].Failure)

	draft := *r
	draft.opts.Budgets = false
	draft.opts.State = false
	draft.opts.Hints = min(r.opts.Hints, maxReducibleHints)

	d := draft.fullDetail(f)
	d.stack = false
	d.debugCommand = false
	d.waits = false
	d.variables = !hasLines(f) && !f.Unfinished
	d.difference = needsDifference(f)
	d.others = min(len(groups)-1, maxOtherCauses)
	if !needsEvents(f) {
		d.events = 0
	}

	withPaths := d.withRoomForPaths()
	withPaths.waits = true
	withPaths.debugCommand = true
	withPaths.hints = min(d.hints, 1)
	if d.paths && draft.shorten(res, groups, &withPaths, listCuts(&withPaths, f), screenLines+extraLinesForPaths) {
		d = withPaths
	} else {
		d.paths = false
		draft.shorten(res, groups, &d, listCuts(&d, f), screenLines)
		if isStall(f) { // make room for the waits, which allow fewer cuts
			d.waits = true
			draft.shorten(res, groups, &d, listCuts(&d, f), screenLines)
		}
	}

	d.stack = true
	d.debugCommand = true
	d.waits = true
	d.variables = d.variables || r.opts.State
	if r.opts.Hints > maxReducibleHints {
		d.hints = r.opts.Hints
	}
	if isStored(res) { // its reader has lost points for each cause, and can't ask for a verbose report
		d.others = len(groups) - 1
		d.names = true
	}
	r.writeSummaryAt(res, groups, d)
}

// shorten cuts details from a summary until it has at most a number of lines, and reports whether it has succeeded.
func (r *Report) shorten(res *grader.Result, groups [][]*grader.TestResult, d *detail, cuts []func(), lines int) bool {
	fits := func() bool {
		var b strings.Builder
		draft := *r
		draft.w = &b
		draft.writeSummaryAt(res, groups, *d)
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

// groupsInFirstPart returns the first group, and the others that have a test in the first failing part. Later parts
// mostly fail as a consequence, or because the student hasn't begun them.
func groupsInFirstPart(res *grader.Result, groups [][]*grader.TestResult) [][]*grader.TestResult {
	part := failingTests(res)[0].Part
	kept := [][]*grader.TestResult{groups[0]}
	for _, tests := range groups[1:] {
		if slices.ContainsFunc(tests, func(t *grader.TestResult) bool { return t.Part == part }) {
			kept = append(kept, tests)
		}
	}
	return kept
}

func (r *Report) writeSummaryAt(res *grader.Result, groups [][]*grader.TestResult, d detail) {
	r.writeBrief(groups[0], d)
	r.writeOtherCauses(groups, d)
	if r.opts.Budgets {
		r.writeBudgets(res)
	}
	if d.advice {
		r.writeAdvice(res)
	}
	r.writePoints(res)
	r.writeRemarks(res)
	r.writeVerdict(res)
	r.writeGoRelease(res)
}

// Brief writes what matters most about a test's failure, in about a screen.
func (r *Report) Brief(t *grader.TestResult) {
	d := r.fullDetail(t.Failure)
	if d.paths {
		d = d.withRoomForPaths()
	}
	r.writeBrief([]*grader.TestResult{t}, d)
}

// writeBrief writes the first one of some failures with the same cause.
func (r *Report) writeBrief(tests []*grader.TestResult, d detail) {
	t, f := tests[0], r.withRelevantEvents(tests[0].Failure)
	r.writeFailureHeading(t)
	if d.names && len(tests) > 1 {
		r.writeText("  ", SameReason(fullNames(tests), r.opts.Lang), r.style.plain)
	}
	if again := r.replayCommand(t); again != "" {
		r.printf("  %s %s\n", r.style.dim(r.msg.moreDetails), r.style.command(again))
	}
	if d.stack {
		r.writeLockHolder(f.Cause)
	}
	r.writeBriefCause(f, d)
	if d.paths {
		r.writePaths(f)
	}
	if d.waits {
		r.writeWaits(f)
	}
	r.writeFollowingPanic(tests)
	if d.stack && f.Property == string(check.NoPanic) {
		r.writeStack(f)
	}
	if d.difference {
		r.writeDifference(f)
	}
	d.events = min(d.events, len(f.Steps))
	if f.Kind == check.Liveness { // a stall begins with its request
		f.Steps = f.Steps[:d.events]
	} else {
		f.Steps = f.Steps[len(f.Steps)-d.events:]
	}
	r.writeTimelineSection(f)
	if f.Cause == nil {
		r.writeCode(f)
	}
	if d.variables {
		r.writeVariables(f)
	}
	if d.prints && !r.writeCausePrints(f) {
		r.writeOutput(f, 4)
	}
	if d.evidence {
		f.Evidence = f.Evidence[:min(1, len(f.Evidence))]
		r.writeEvidence(f)
	}

	fewer := *r
	fewer.opts.Hints = d.hints
	if d.hints < r.opts.Hints { // don't offer a hint that the reader has already asked for
		f.Hints = f.Hints[:min(d.hints, len(f.Hints))]
	}
	fewer.writeHints(f)
	if d.debugCommand {
		r.writeDebugCommand(t, d.paths)
	}
}
