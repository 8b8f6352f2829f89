package grader

// This file implements FindCauses, which finds the source lines behind each failure and each piece of advice (a remark
// that costs no points). It repeats the run to record an execution trace, which lists each executed statement and each
// change of a variable, and passes the trace to package diagnosis. The diagnosis needs the "roles" of the student's
// variables, for example which variable is the current term. The roles are inferred from the first traces.
//
// All traces share one budget. It is counted in "cost", a measure of work that is the same on every machine.

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader/explain/activity"
	"github.com/raftlab/raftlab/grader/explain/diagnosis"
	"github.com/raftlab/raftlab/grader/explain/exectrace"
	"github.com/raftlab/raftlab/grader/explain/roles"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
)

// A traceJob describes a run to repeat with line-by-line tracing, in order to explain a failure, or a remark about a
// passing run ("advice").
type traceJob struct {
	test    *script.Test
	run     *RunResult
	until   sim.Time               // virtual time at which the trace ends
	limit   func(spent int) int    // returns the work budget for this trace, given what earlier traces spent
	failure *Failure               // receives a note if the recording or the analysis fails
	stacks  bool                   // whether to collect the goroutines' stacks at the end
	analyze func(*exectrace.Trace) // examines the trace and stores the findings
}

// findCauses looks for the source lines that made the tests in `failed` fail. It then does the same for `advised`, the
// runs that passed but got a remark ("advice").
func (p *Program) findCauses(ctx context.Context, failed []*TestResult, advised []advisedRun) {
	if len(p.Sources()) == 0 {
		return
	}

	newTracer := p.newTracer
	needsTrace := p.needsRaftTrace

	// Instrumenting the student's program for tracing is slow, so it is done only once. The first failure that needs a
	// trace therefore decides for all failures which code is traced: Raft, or only the service on top of Raft.
	first := slices.IndexFunc(failed, func(t *TestResult) bool { return p.needsRaftTrace(t) || p.needsServiceTrace(t) })
	inService := first >= 0 && !p.needsRaftTrace(failed[first])

	// A flood of a service gets code only if it is the first failure, and if no other failure needs a trace of Raft.
	var flood *TestResult
	if len(failed) > 0 && p.isServiceFlood(failed[0]) && (first < 0 || inService) {
		flood, inService = failed[0], true
	}
	// A panic in a service's test never takes the trace away from another failure.
	panics := p.servicePanics(failed)
	if first < 0 && len(panics) > 0 && !p.stopsInRaft(panics[0].Failure) {
		inService = true
	}
	if inService {
		newTracer = p.newServiceTracer
		needsTrace = p.needsServiceTrace
	}

	failed = slices.DeleteFunc(slices.Clone(failed), func(t *TestResult) bool { return !needsTrace(t) })
	if len(failed)+len(advised)+len(panics) == 0 && flood == nil {
		return
	}

	t, err := newTracer(ctx)
	for _, test := range failed {
		if inService {
			test.Failure.noteWrongStep(test.Runs)
		}
		if err != nil {
			test.Failure.Unread = tracingFailedNote(err)
		}
	}
	if err != nil {
		return
	}
	defer t.close()

	t.runJobs(ctx, t.failureJobs(failed)...)
	if len(failed) > 0 && !t.showsShard(failed[0]) {
		t.traceStuckNodes(ctx, failed[0])
	}
	if flood != nil {
		t.traceServiceFlood(ctx, flood)
	}
	t.traceServicePanics(ctx, panics)

	// All traces share one work budget. Remarks about passing runs come last, and get only what the failures left
	// over.
	for _, a := range advised {
		t.runJobs(ctx, t.adviceJob(a))
	}
}

// runJobs records the execution traces of all jobs, and then analyzes them. It skips a job if too little of the work
// budget is left for a useful trace. Before the first analysis of Raft code, runJobs infers which of the student's
// variables hold the term, the log and so on.
func (t *tracer) runJobs(ctx context.Context, jobs ...traceJob) {
	var tracedJobs []traceJob
	var traces []*exectrace.Trace
	for _, job := range jobs {
		limit := job.limit(t.cost)
		if limit < sampleCost {
			continue
		}
		job.failure.analyze(func() {
			extent := traceExtent{until: job.until, limit: limit, stacks: job.stacks, stop: job.until < job.failure.Time}
			if recorded := t.repeat(ctx, job.test, job.run, extent); recorded != nil {
				tracedJobs = append(tracedJobs, job)
				traces = append(traces, recorded)
				return
			}
			job.failure.Unread = []i18n.Text{i18n.New("The run behaves differently when it is traced line by line, so no source line is shown.",
				"逐行跟踪时这次运行的过程会改变，因此没有指出代码行。")}
		})
	}

	for i, job := range tracedJobs {
		if t.roles == nil && !t.service && !job.failure.needsOnlyPath() {
			t.roles = new(roles.Roles) // stays empty if inferRoles panics
			job.failure.analyze(func() { t.roles = t.inferRoles(ctx, job, traces) })
		}
		job.failure.analyze(func() { job.analyze(traces[i]) })
	}
}

// inferRoles finds out which of the program's variables hold Raft's state, such as the term and the log. If the given
// traces are not enough, it records up to four short runs with other seeds.
func (t *tracer) inferRoles(ctx context.Context, first traceJob, traces []*exectrace.Trace) *roles.Roles {
	known := roles.Infer(traces, t.program.messageSchema())

	// Each part of a lab starts with its simplest test, in which even a buggy program gets far.
	simplest := first.test.Part.Tests[0]
	for i, test := range []*script.Test{first.test, simplest, simplest, first.test} {
		if !known.Complete() {
			run := &RunResult{Seed: first.run.Seed + uint64(i) + 1}
			trace, _ := t.recordRun(ctx, test, run, traceExtent{until: sim.Never, limit: sampleCost})
			traces = append(traces, trace)
			known = roles.Infer(traces, t.program.messageSchema())
		}
	}
	return known
}

// failureJobs returns a tracing job for each failed test. The order matters, because all jobs share one work budget,
// and later jobs may find it used up.
func (t *tracer) failureJobs(failed []*TestResult) (jobs []traceJob) {
	symptoms := 0
	if !t.service {
		failed, symptoms = sortBySymptom(failed)
	}

	for i, result := range failed {
		f := result.Failure
		test, err := t.program.lab.test(result.Part, result.Name)
		run := slices.IndexFunc(result.Runs, func(r RunResult) bool { return r.Seed == f.Seed })
		if err != nil || run < 0 {
			continue
		}

		jobs = append(jobs, traceJob{
			test: test, run: &result.Runs[run], until: t.traceEnd(f, test), failure: f,
			stacks: f.explainedKind() == check.Liveness,
			limit:  func(spent int) int { return costLimit(t.costKind(f), test.Groups(), i, symptoms, spent) },
			analyze: func(trace *exectrace.Trace) {
				if t.service {
					t.explainService(result, test, trace)
				} else {
					t.program.fillFailure(f, nil, t.causeOf(f, trace))
				}
				f.Steps = diagnosis.AddCode(trace, f.Steps)
				if t.traceEnd(f, test) == f.Time && !t.showsShard(result) {
					t.addPaths(f, test, trace)
				} else {
					t.addStuckHandler(f, test, trace)
				}
				t.addFlood(f, test, trace)
				t.quote(f.Cause, test, trace)
			},
		})
	}
	return jobs
}

// quote adds the code that ran to a cause that was found in the given trace. c may be nil.
func (t *tracer) quote(c *Cause, test *script.Test, trace *exectrace.Trace) {
	diagnosis.AddPaths(c, trace, activity.Query{Servers: test.Servers, Decode: t.program.messages().Values})
}

// causeOf returns the cause of f that the execution trace of Raft shows. It returns nil if it finds none, or if f is already
// explained.
func (t *tracer) causeOf(f *Failure, trace *exectrace.Trace) *Cause {
	broken := check.Property(f.Property)
	switch {
	case f.isExplained() && !f.hasOnlyStack():
		return nil
	case broken == check.NoDeadlock:
		return diagnosis.Deadlock(trace, f.Stack, f.Server)
	case f.needsOnlyPath():
		return diagnosis.Panic(trace, f.Cause)
	}

	f.Unread = t.roles.DescribeUnrecognized()
	if f.hasOnlyStack() {
		return diagnosis.BadIndex(trace, t.roles, t.program.messageSchema(), f.Cause)
	}
	return diagnosis.Find(trace, t.roles, t.program.messageSchema(), f.symptom())
}

// adviceJob returns a job that finds the source lines behind a remark about a passing run ("advice"), and stores them
// in the run's result.
func (t *tracer) adviceJob(a advisedRun) traceJob {
	return traceJob{
		test: a.test, run: a.run, until: a.endTime(),
		failure: new(Failure), // a dummy: problems with tracing are noted here, and are not reported
		limit:   func(spent int) int { return min(causesCost-spent, floodCost) },
		analyze: func(trace *exectrace.Trace) {
			var c *Cause
			messageSchema := t.program.messageSchema()
			switch v := a.violation; {
			case v != nil:
				symptom := diagnosis.Symptom{Property: v.Property, Server: v.Server}
				v.Cause = diagnosis.FindLinked(trace, t.roles, messageSchema, symptom)
				t.quote(v.Cause, a.test, trace)
			case a.step != nil:
				c = diagnosis.Locate(trace, t.roles, messageSchema, *a.step)
			default:
				c = diagnosis.FindWaste(trace, t.roles, messageSchema)
			}
			if c != nil {
				t.quote(c, a.test, trace)
				a.run.Causes = append(a.run.Causes, *c)
			}
		},
	}
}
