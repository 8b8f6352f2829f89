package explain

// This file finds the source lines behind failures and advice (remarks that cost no points). It repeats a run to record
// an execution trace, and passes that to package diagnosis. The diagnosis needs the "roles" of the student's variables,
// for example which variable is the current term. The roles are inferred from the first traces.

import (
	"cmp"
	"context"
	"runtime"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/activity"
	"github.com/raftlab/raftlab/grader/explain/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/explain/internal/timeline"
	"github.com/raftlab/raftlab/grader/explain/internal/tracer"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/roles"
)

// FindCauses repeats the failing runs of res statement by statement. To each Failure, it adds the first mistake that a
// server made, with its source lines. It then does the same for passing runs with advice (remarks that cost no
// points), and fills their [grader.RunResult.Causes]. That includes a loop whose short sleeps slowed down the grading.
// It changes no verdict.
//
// The total work is limited. If there are many failures, FindCauses first examines those that look different, for
// example because they violate different properties. It returns an error only if ctx is done.
func FindCauses(ctx context.Context, p *grader.Program, res *grader.Result) error {
	s := newSearch(p, 0)
	defer s.close()
	return s.findCauses(ctx, res)
}

// FindCause is FindCauses for the outcome of a single run.
func FindCause(ctx context.Context, p *grader.Program, r grader.Run, out *grader.Outcome) error {
	t := &grader.TestResult{Part: r.Part, Name: r.Test, Runs: []grader.RunResult{out.Run}, Failure: out.Failure}
	return FindCauses(ctx, p, Alone(t))
}

// A search examines the runs of one program.
type search struct {
	program  *grader.Program
	messages *timeline.Messages
	workers  int // the number of traces to record at the same time

	// unexamined holds each failure as it was before the search, so that a second examination starts afresh.
	unexamined map[*grader.Failure]grader.Failure

	tracer *tracer.Tracer // nil until the first trace is needed
	roles  *roles.Roles   // nil until inferred, and for a service
}

// newSearch returns a search with the given number of workers; 0 means one per core.
func newSearch(p *grader.Program, workers int) *search {
	return &search{
		program: p, messages: timeline.MessagesOf(p), workers: cmp.Or(workers, runtime.GOMAXPROCS(0)),
		unexamined: map[*grader.Failure]grader.Failure{},
	}
}

func (s *search) close() {
	if s.tracer != nil {
		s.tracer.Close()
		s.tracer = nil
	}
}

// useTracer prepares to trace a layer with a new budget. Adding probes is slow, so it keeps a tracer of the same layer.
func (s *search) useTracer(ctx context.Context, layer tracer.Layer) (err error) {
	s.roles = nil
	if s.tracer != nil && s.tracer.Layer == layer {
		s.tracer.ResetCost()
		return nil
	}
	s.close()
	s.tracer, err = tracer.New(ctx, s.program, layer)
	return err
}

func (s *search) inService() bool { return s.tracer.Layer == tracer.Service }

// An examination collects the findings about one failed test. The analyses add to `found`, and never write a failure.
type examination struct {
	*grader.TestResult // a copy, with the failure as it was before the search

	lab    *grader.Lab
	test   *script.Test // nil if the lab lacks the test, which then needs no trace
	run    *grader.RunResult
	trace  *exectrace.Trace // nil if the run was not traced
	found  diagnosis.Findings
	target *grader.Failure // the failure in the result
}

func (s *search) begin(t *grader.TestResult) *examination {
	if _, ok := s.unexamined[t.Failure]; !ok {
		s.unexamined[t.Failure] = *t.Failure
	}
	e := &examination{TestResult: new(*t), lab: s.program.Lab(), run: new(t.FailingRun()), target: t.Failure}
	e.Failure = new(s.unexamined[t.Failure])
	e.test, _ = e.lab.Test(t.Part, t.Name)
	return e
}

// current returns the failure with the findings so far.
func (e *examination) current() *grader.Failure {
	return new(diagnosis.Choose(e.lab, *e.Failure, e.found))
}

// newCause returns the best cause that the examination has found so far, or nil.
func (e *examination) newCause() *diagnosis.Cause {
	return diagnosis.ChooseCause(e.Failure.Cause, e.found)
}

// finish stores the explained failure in the result.
func (e *examination) finish() { *e.target = *e.current() }

// findCauses implements FindCauses. Each call has its own budget.
func (s *search) findCauses(ctx context.Context, res *grader.Result) error {
	var failed []*examination
	var passed []*grader.TestResult
	for _, part := range res.Parts {
		for i, t := range part.Tests {
			if t.Failure != nil && t.Failure.Kind != check.Engine {
				failed = append(failed, s.begin(&t))
			} else if t.Status == grader.Passed {
				passed = append(passed, &part.Tests[i])
			}
		}
	}

	s.examine(ctx, failed, advisedRuns(s.program, passed))
	new(diagnosis.Findings).Guard(func() { findPolling(ctx, s.program, passed) })
	if len(failed) == 0 { // a failure is more urgent, and its report should come soon
		new(diagnosis.Findings).Guard(func() { findLeak(ctx, s.program, passed) })
	}
	for _, e := range failed {
		e.found.TestHints = e.testHints()
		e.finish()
	}
	return ctx.Err()
}

// testHints returns the lab's hints for this very test, if it failed by exceeding a budget such as a number of RPCs. Such
// hints exist for tests that look for one specific mistake.
func (e *examination) testHints() []i18n.Text {
	// The test may also limit the time that it takes, but that is not the mistake that it looks for.
	isTooSlow := e.Failure.Property == string(check.ClientProgress)
	if e.Failure.Unfinished || isTooSlow || !slices.ContainsFunc(e.run.Budgets, failsRun) {
		return nil
	}
	hints, _ := e.lab.HintsFor(e.ID())
	return hints
}

// examine traces the failures, and then the runs with advice.
func (s *search) examine(ctx context.Context, all []*examination, advised []advisedRun) {
	p := s.program
	if len(p.Sources()) == 0 {
		return
	}

	layer, flood := chooseLayer(p, all)
	panics := servicePanics(p, all)
	failed := slices.DeleteFunc(slices.Clone(all), func(e *examination) bool {
		if layer == tracer.Service {
			return !needsServiceTrace(p, e.TestResult)
		}
		return !needsRaftTrace(p, e.TestResult)
	})
	if len(failed)+len(advised)+len(panics) == 0 && flood == nil {
		return
	}

	err := s.useTracer(ctx, layer)
	for _, e := range failed {
		if layer == tracer.Service {
			e.found.Note(e.describeWrongStep())
		}
		if err != nil {
			e.found.Unread = []i18n.Text{i18n.Sprintf("The run could not be traced line by line (%v), so no source line is shown.",
				"无法逐行跟踪这次运行（%v），因此没有指出代码行。", err)}
		}
	}
	if err != nil {
		return
	}

	s.examineFailures(ctx, failed)
	if len(failed) > 0 && !failed[0].showsShard() {
		s.traceStuckNodes(ctx, failed[0])
	}
	if flood != nil {
		s.traceServiceFlood(ctx, flood)
	}
	s.traceServicePanics(ctx, panics)

	// Advice comes last, and most of it gets only the budget that the failures left over.
	for _, a := range advised {
		s.examineAdvice(ctx, a)
	}
}

// chooseLayer decides which code to trace: Raft, or only the service on top of Raft. Adding probes is slow, so the first
// failure that needs a trace decides for all. `flood` is set if that failure is a service's flood of RPCs.
func chooseLayer(p *grader.Program, failed []*examination) (_ tracer.Layer, flood *examination) {
	first := slices.IndexFunc(failed, func(e *examination) bool {
		return needsRaftTrace(p, e.TestResult) || needsServiceTrace(p, e.TestResult)
	})

	// Neither a flood nor a panic in a service's test takes the trace away from another failure.
	switch panics := servicePanics(p, failed); {
	case first >= 0 && needsRaftTrace(p, failed[first].TestResult):
		return tracer.Raft, nil
	case len(failed) > 0 && isServiceFlood(p, failed[0].TestResult):
		return tracer.Service, failed[0]
	case first >= 0, len(panics) > 0 && !stopsInRaft(p, panics[0].Failure):
		return tracer.Service, nil
	}
	return tracer.Raft, nil
}

// describeWrongStep advises the student to check Raft first, if the Raft below a failing service broke one of its rules
// earlier in the same run. Otherwise the note is empty.
func (e *examination) describeWrongStep() diagnosis.Note {
	if !raftBrokeRule(e.TestResult) {
		return diagnosis.Note{}
	}
	return diagnosis.Note{IsFirst: true, Text: i18n.Sprintf(
		"Raft breaks a rule in this run, so grade the Raft lab first. %v",
		"这次运行中 Raft 违反了规则，请先为 Raft 实验评分。%v", e.run.WrongSteps[0].What)}
}

// examineFailures records the execution traces of the failures, as far as the budget allows, and then analyzes them.
func (s *search) examineFailures(ctx context.Context, failed []*examination) {
	p := planForService(len(failed))
	if !s.inService() {
		var symptoms int
		failed, symptoms = sortBySymptom(failed)
		p = planForRaft(len(failed), symptoms)
	}

	for from := 0; from < len(failed); from = p.roundEnd(from) {
		var round errgroup.Group
		round.SetLimit(s.workers)
		spent := s.tracer.Cost()
		for i := from; i < p.roundEnd(from); i++ {
			e := failed[i]
			limit := p.limit(i, s.costKind(e.Failure), e.test.Groups(), spent)
			round.Go(func() error {
				e.found.Guard(func() { s.traceFailure(ctx, e, limit) })
				return nil
			})
		}
		round.Wait()
	}

	traced := slices.DeleteFunc(slices.Clone(failed), func(e *examination) bool { return e.trace == nil })
	var traces []*exectrace.Trace
	for _, e := range traced {
		traces = append(traces, e.trace)
	}
	for _, e := range traced {
		if !needsOnlyPath(e.Failure) {
			e.found.Guard(func() { s.inferRoles(ctx, e.test, e.run.Seed, traces) })
		}
		e.found.Guard(func() { s.analyze(e, e.trace) })
	}
}

// traceFailure sets e.trace, unless the limit is too low for a useful trace.
func (s *search) traceFailure(ctx context.Context, e *examination, limit int) {
	if limit < tracer.SampleCost || e.run.Hash == "" {
		return
	}

	f, until := e.Failure, s.traceEnd(e)
	isStuck := diagnosis.ExplainedKind(f) == check.Liveness || isDeadlock(f)
	e.trace = s.tracer.Repeat(ctx, e.test, e.run, tracer.Extent{Until: until, Limit: limit, Stacks: isStuck, Stop: until < f.Time})
	if e.trace == nil {
		e.found.Unread = []i18n.Text{i18n.New(
			"The run behaves differently when it is traced line by line, so no source line is shown.",
			"逐行跟踪时这次运行的过程会改变，因此没有指出代码行。")}
	}
}

// inferRoles sets s.roles before the first analysis of Raft's code.
func (s *search) inferRoles(ctx context.Context, test *script.Test, seed uint64, traces []*exectrace.Trace) {
	if s.roles == nil && !s.inService() {
		s.roles = new(roles.Roles) // stays empty if the inference panics
		s.roles = s.tracer.InferRoles(ctx, test, seed, traces)
	}
}

// analyze collects the findings in the execution trace of a failing run.
func (s *search) analyze(e *examination, trace *exectrace.Trace) {
	if s.inService() {
		s.analyzeService(e, trace)
	} else {
		s.analyzeRaft(e, trace)
	}

	e.found.Steps = diagnosis.AddCode(trace, e.Failure.Steps)
	if s.traceEnd(e) == e.Failure.Time && !e.showsShard() {
		s.findPaths(e, trace)
	} else {
		s.findStuckHandler(e, trace)
	}
	s.findFlood(e, trace)

	// Several goroutines can continue at once, and a short report has room for only one of their pauses.
	paused := diagnosis.PauseBehind(e.newCause(), trace)
	e.found.Note(diagnosis.Note{
		Text: timeline.DescribePauseAt(trace, paused, e.Failure.Time, s.program.FirstStudentLine), IsFirst: true, HasLine: true,
	})
	s.quote(e.newCause(), e.test, trace)
}

// quote adds the code that ran to a cause that was found in the given trace. c may be nil.
func (s *search) quote(c *diagnosis.Cause, test *script.Test, trace *exectrace.Trace) {
	diagnosis.AddPaths(c, trace, activity.Query{Servers: test.Servers, Decode: s.messages.Values})
}

// analyzeRaft looks for the cause of a failure in the execution trace of Raft, unless the failure is already explained.
func (s *search) analyzeRaft(e *examination, trace *exectrace.Trace) {
	f, schema := e.current(), s.program.MessageSchema()
	var c *diagnosis.Cause
	switch {
	case isDeadlock(f):
		c = diagnosis.Deadlock(trace, f.Server, s.program.StudentStack)
	case diagnosis.BeatsTrace(f):
	case needsOnlyPath(f):
		c = diagnosis.Panic(trace, f.Cause)
	case diagnosis.HasOnlyStack(f):
		e.found.Unread = s.roles.DescribeUnrecognized()
		c = diagnosis.BadIndex(trace, s.roles, schema, f.Cause)
	default:
		e.found.Unread = s.roles.DescribeUnrecognized()
		c = diagnosis.Find(trace, s.roles, schema, symptomOf(f))
	}
	diagnosis.AddEncoding(c, trace, s.roles)
	e.found.Traced = cmp.Or(c, e.found.Traced)
}

func symptomOf(f *grader.Failure) diagnosis.Symptom {
	return diagnosis.Symptom{Property: check.Property(f.Property), Server: f.Server}
}
