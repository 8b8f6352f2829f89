package acceptance

// This file checks the places and omissions in a result against the run. It repeats the run, and reads only the raw
// marks of the execution trace, the simulator's records and the syntax. It shares no code with the packages that choose
// a place, so a mistake there can't confirm itself. places_verbs_test.go has the check for each verb.

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/internal/acceptance/verdicts"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n/sentence"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
)

// judgePlaces checks all places and omissions of an explained test, and returns them as in verdicts.Row.Mark and
// verdicts.Row.Also. The test may be nil.
func judgePlaces(t *testing.T, p *grader.Program, found *grader.TestResult) (mark, also string) {
	if found == nil {
		return "", ""
	}
	c := newPlaceChecker(t, p, found)

	var marks []string
	judge := func(mark string, err error) {
		if err != nil {
			t.Errorf("%s/%s: %s is false: %v", found.Part, found.Name, mark, err)
		}
		if !slices.Contains(marks, mark) {
			marks = append(marks, mark)
		}
	}
	judgePlace := func(run *grader.RunResult, place *grader.Place) {
		if place != nil {
			t.Logf("%v, in %s: %s (node %d at %d)", place, place.Function, place.Label.En, place.Server, place.Time)
			judge(fmt.Sprint(place, " ", place.Verb), c.checkPlace(run, *place))
		}
	}
	judgeCause := func(run *grader.RunResult, first *grader.Cause) {
		if first == nil {
			return
		}
		for _, cause := range append([]grader.Cause{*first}, first.Others...) {
			judgePlace(run, cause.Place)
			if o := cause.Omission; o != nil {
				judge(o.Function+" omits "+o.Variable, c.checkOmission(run, *o, cause.Server, cause.Time))
			}
		}
	}

	if f := found.Failure; f != nil {
		run := new(found.FailingRun())
		judgeCause(run, f.Cause)
		if f.KeyHistory != nil {
			judgePlace(run, f.KeyHistory.Place)
		}
		mark = strings.Join(marks, ", ")

		var further []string
		for _, cause := range f.Also {
			marks = nil
			judgeCause(run, &cause)
			further = append(further, strings.TrimSpace(cause.Rule+" "+strings.Join(marks, ", ")))
		}
		return mark, strings.Join(further, "; ")
	}
	for _, run := range found.Runs {
		for _, v := range run.Harmless {
			judgeCause(&run, v.Cause)
		}
		for _, cause := range run.Causes {
			judgeCause(&run, &cause)
		}
	}
	return strings.Join(marks, ", "), ""
}

// A placeChecker repeats the runs of one test, to confirm that each marked statement did what its verb says.
type placeChecker struct {
	t       *testing.T
	program *grader.Program
	test    *script.Test
	tracer  *recording.NodeTracer
}

func newPlaceChecker(t *testing.T, p *grader.Program, result *grader.TestResult) *placeChecker {
	test, err := p.Lab().Test(result.Part, result.Name)
	if err != nil {
		t.Fatal(err)
	}
	tracer := recording.NewNodeTracer(p)
	t.Cleanup(tracer.Close)
	return &placeChecker{t: t, program: p, test: test, tracer: tracer}
}

// trace returns the execution trace of one node up to a time. It includes the statements of the given file.
func (c *placeChecker) trace(run *grader.RunResult, file string, node int, until sim.Time) (rawTrace, error) {
	trace, err := c.tracer.Trace(c.t.Context(), c.test, run, file, node, until)
	return rawTrace{trace}, err
}

// checkPlace returns an error unless the statement at p did what its verb says.
func (c *placeChecker) checkPlace(run *grader.RunResult, p grader.Place) error {
	switch p.Verb {
	case grader.Panics:
		return c.checkStop(run, p, sim.FaultPanic)
	case grader.Exits:
		return c.checkStop(run, p, sim.FaultExit)
	}

	// The trace must include the effects of the statement. They follow at once, unless the test pauses the goroutine.
	var err error
	for _, until := range []sim.Time{p.Time + maxDelay, sim.Never} {
		var trace rawTrace
		trace, err = c.trace(run, p.File, p.Server, until)
		if err != nil {
			return err
		}
		err = trace.checkPlace(p)
		if !errors.Is(err, errNoRequest) {
			break
		}
	}
	return err
}

// checkStop checks that a node stopped with a kind of fault, and that p is the student's first line in its stack.
func (c *placeChecker) checkStop(run *grader.RunResult, p grader.Place, kind string) error {
	var fault *sim.Record
	c.program.Rerun(c.t.Context(), grader.Rerun{
		Test: c.test, Run: run, Done: func() bool { return fault != nil },
		Watch: func(r *sim.Record) {
			if r.Kind == sim.RecFault && r.Node == p.Server && isSameTime(r.T, p.Time) {
				fault = new(*r)
			}
		},
	})
	if fault == nil || fault.Name != kind {
		return fmt.Errorf("node %d has no fault of the kind %s at %d", p.Server, kind, p.Time)
	}

	// The text before the first goroutine is the program's own.
	_, stack, _ := strings.Cut(string(fault.Data), "goroutine ")
	if line := c.program.FirstStudentLine(stack); line != p.String() {
		return fmt.Errorf("the stack begins at %q:\n%s", line, fault.Data)
	}
	return nil
}

// checkOmission returns an error unless a function lacks the code that o names. The cause is about the given node and
// time.
func (c *placeChecker) checkOmission(run *grader.RunResult, o grader.Omission, node int, time sim.Time) error {
	trace, err := c.trace(run, o.File, node, time+maxDelay)
	check := omissionChecks[o.Sentence.ID]
	switch {
	case err != nil:
		return err
	case check == nil:
		return fmt.Errorf("no check knows the sentence %q", o.What)
	case o.What != o.Sentence.Text || !slices.Equal(o.Sentence.Args, []any{o.Function, o.Variable}):
		return fmt.Errorf("the sentence %q is not about %s and %s", o.What, o.Function, o.Variable)
	}
	return check(trace, o, time)
}

// omissionChecks holds the check of each sentence of an omission, by its ID.
var omissionChecks = map[string]func(rawTrace, grader.Omission, sim.Time) error{
	"not-assigned": rawTrace.checkNotAssigned,
	"not-encoded":  func(trace rawTrace, o grader.Omission, _ sim.Time) error { return trace.checkNotEncoded(o) },
}

// isSameTime reports whether two times belong to one step. A server's clock advances by 1 ns whenever it is read.
func isSameTime(a, b sim.Time) bool { return max(a-b, b-a) < sim.Microsecond }

// The checker must accept what a correct Raft does, and reject each small change of that.
func TestFalsePlacesAreRejected(t *testing.T) {
	t.Parallel()
	p := setup{Dir: "../../testdata/correct"}.mustBuild(t)
	result := &mustGrade(t, p, grader.Spec{Match: regexp.MustCompile("^persistence/all_restart$"), Seeds: 1}).Parts[0].Tests[0]
	c, run := newPlaceChecker(t, p, result), &result.Runs[0]

	// The checker gets the same traces again and again, so record them only once.
	var traces []rawTrace
	for node := range c.test.Servers {
		trace, err := c.trace(run, "raft/raft.go", node, sim.Never)
		if err != nil {
			t.Fatal(err)
		}
		traces = append(traces, trace)
	}

	// firstRun returns the first execution of the line in a function that begins with a text.
	firstRun := func(function, text string, verb grader.Verb, object string) grader.Place {
		var first grader.Place
		for node, trace := range traces {
			for at := range trace.Marks {
				s := trace.Statement(at)
				if s == nil || s.Function.Name.Name != function || trace.isGhost(at) {
					continue
				}
				file, line := trace.Position(s.Node.Pos())
				if strings.HasPrefix(trace.Text(file, line), text) && (first.File == "" || trace.Time(at) < first.Time) {
					first = grader.Place{
						File: file, Line: line, Function: function, Verb: verb, Object: object,
						Server: node, Time: trace.Time(at),
					}
				}
			}
		}
		if first.File == "" {
			t.Fatalf("%s never runs %s", function, text)
		}
		return first
	}
	// skipping returns the first execution of a condition, with a label that names the first assignment to the object in
	// the function `in`.
	skipping := func(function, text, in, object string) grader.Place {
		p, t := firstRun(function, text, grader.Skips, object), traces[0]
		steps := filter(t.Statements, func(s *exectrace.Statement) bool {
			return s.Function.Name.Name == in && slices.Contains(t.targetsOf(headerOf(s.Node)), object)
		})
		file, line := t.Position(steps[0].Node.Pos())
		p.Label.En = fmt.Sprintf("skips the assignment to %s at %s:%d", object, path.Base(file), line)
		return p
	}
	check := func(p grader.Place) error { return traces[p.Server].checkPlace(p) }

	truths := []grader.Place{
		firstRun("RequestVote", "rf.votedFor = ", grader.Assigns, "rf.votedFor"),
		firstRun("startElection", "if !rf.peers[peer].Call(", grader.Sends, "Raft.RequestVote"),
		firstRun("applier", "rf.applyCh <- ", grader.Sends, "rf.applyCh"),
		firstRun("upToDate", "return lastIndex", grader.Returns, "lastIndex >= rf.lastIndex()"),
		skipping("startElection", "if votes > ", "becomeLeader", "rf.matchIndex"),
	}
	for _, truth := range truths {
		if err := check(truth); err != nil {
			t.Errorf("%v %s %s: %v", &truth, truth.Verb, truth.Object, err)
		}

		lies := map[string]func(*grader.Place){
			"line":     func(p *grader.Place) { p.Line++ },
			"function": func(p *grader.Place) { p.Function = "Start" },
			"object":   func(p *grader.Place) { p.Object = "rf.peers" },
			"server":   func(p *grader.Place) { p.Server = (p.Server + 1) % len(traces) },
			"time":     func(p *grader.Place) { p.Time -= sim.Millisecond },
		}
		for _, verb := range []grader.Verb{grader.Assigns, grader.Sends, grader.Returns, grader.Skips} {
			if verb != truth.Verb {
				lies["verb "+string(verb)] = func(p *grader.Place) { p.Verb = verb }
			}
		}
		for what, falsify := range lies {
			lie := truth
			falsify(&lie)
			if check(lie) == nil {
				t.Errorf("%v %s %s is accepted with another %s", &truth, truth.Verb, truth.Object, what)
			}
		}
	}

	// These statements ran on that server at that time, but did something else.
	for _, lie := range []grader.Place{
		skipping("RequestVote", "if args.Term < ", "RequestVote", "rf.votedFor"), // the first request gets the vote
		skipping("RequestVote", "if args.Term > ", "becomeFollower", "rf.currentTerm"),
		skipping("RequestVote", "if args.Term > ", "AppendEntries", "rf.commitIndex"),
		firstRun("RequestVote", "rf.persist()", grader.Panics, ""),
		firstRun("RequestVote", "rf.persist()", grader.Exits, ""),
	} {
		if c.checkPlace(run, lie) == nil {
			t.Errorf("%v %s %s is accepted", &lie, lie.Verb, lie.Object)
		}
	}

	for _, o := range []struct {
		function, id, variable string
		isTrue                 bool
	}{
		{"readPersist", "not-assigned", "rf.role", true},
		{"readPersist", "not-assigned", "rf.log", false},
		{"persist", "not-encoded", "rf.role", true},
		{"persist", "not-encoded", "rf.votedFor", false},
		{"restore", "not-assigned", "rf.role", false}, // there is no such function
	} {
		omission := grader.Omission{File: "raft/persist.go", Function: o.function, Variable: o.variable}
		omission.Sentence = sentence.Sentence{ID: o.id, Args: []any{o.function, o.variable}}
		if err := c.checkOmission(run, omission, 0, run.Virtual); (err == nil) != o.isTrue {
			t.Errorf("%+v: got the error %v", o, err)
		}
	}
}

func TestASkipMustNameAStatementThatItsConditionDecides(t *testing.T) {
	const source = `package a
func (rf *Raft) answer(kind int) {
	switch kind {
	case old:
		reply.OK = false
	case current:
		reply.OK = true
	}
}`
	for _, c := range []struct {
		ran    []int // begins with the marked line
		label  string
		isTrue bool
	}{
		{[]int{4, 6, 7}, "skips reply.OK = false on line 5", true},
		{[]int{4, 6, 7}, "skips reply.OK = true on line 5", false},
		{[]int{4, 6, 7}, "skips reply.OK = true on line 7", false},
		{[]int{4, 6, 7}, "skips the assignment to reply.OK", false},
		{[]int{6, 4, 5}, "skips reply.OK = true on line 7", false}, // the compiler has reordered the comparisons
	} {
		code := exectrace.Parse([]exectrace.File{{Path: "a.go", Data: []byte(source)}})
		recorder := exectrace.NewRecorder(code, 1, sim.Never, 1000)
		recorder.Execute(0, "a.go", c.ran...)
		if err := (rawTrace{recorder.Trace()}).checkSkips(0, "reply.OK", c.label); (err == nil) != c.isTrue {
			t.Errorf("line %d %s: got the error %v, want the label to be %t", c.ran[0], c.label, err, c.isTrue)
		}
	}
}

// A report could avoid every false mark by marking and quoting nothing. This test is the counterweight.
func TestMostReportsQuoteTheBugAndMarkALine(t *testing.T) {
	const minQuoted = 390 // raise this number if the reports get better

	table := verdicts.Open(t, verdictsFile, false)
	quoted, marked := 0, 0
	for _, name := range table.Programs() {
		if row := table.Row(name); strings.Contains(row.Line, ".go:") {
			quoted++
			if strings.Contains(row.Mark, ".go:") {
				marked++
			}
		}
	}
	if quoted < minQuoted {
		t.Errorf("%d reports quote the planted bug, want at least %d", quoted, minQuoted)
	}
	if 2*marked < quoted {
		t.Errorf("%d of the %d reports that quote the planted bug mark a line, want at least half", marked, quoted)
	}
}
