package explain

// This file chooses the passing runs to repeat, in order to find the source lines behind their advice.

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/explain/internal/tracer"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
)

// An advisedRun pairs a passing run with one remark about it (advice), such as an unsaved vote. FindCauses repeats the
// run to find the responsible source lines.
type advisedRun struct {
	test *script.Test
	run  *grader.RunResult

	// At most one of these two fields is set. If both are nil, the advice is about wasted messages.
	step      *grader.WrongStep
	violation *grader.HarmlessViolation
}

// endTime returns the virtual time up to which the run must be repeated to explain the advice.
func (a advisedRun) endTime() sim.Time {
	switch {
	case a.step != nil:
		return a.step.Time
	case a.isSlowStart():
		// The test asks for the stacks 1 ms before the remark, and then unblocks the server by reading applyCh again.
		return a.violation.Time - sim.Millisecond - 1
	case a.violation != nil:
		return a.violation.Time
	}
	return a.run.Virtual
}

// estimateRecords estimates the number of simulator events up to endTime, as a measure of the cost of repeating the
// run.
func (a advisedRun) estimateRecords() float64 {
	return float64(a.run.Records) * float64(a.endTime()) / float64(max(1, a.run.Virtual))
}

func (a advisedRun) isSlowStart() bool {
	return a.violation != nil && a.violation.Property == check.StartReturns
}

func (a advisedRun) hasCause() bool {
	if a.violation != nil {
		return a.violation.Cause != nil
	}
	return a.run.Causes != nil
}

// advisedRuns chooses the passing runs to repeat in order to find the source lines behind their remarks. It returns
// the shortest run for each kind of forbidden action or harmless violation, followed by one run of each test that
// wastes messages or has a slow Start. It omits runs whose causes are already known.
func advisedRuns(p *grader.Program, passed []*grader.TestResult) []advisedRun {
	if isService(p) || !findsCauses(p.Lab()) {
		return nil
	}

	var steps, waste, slowStarts []advisedRun
	position := map[string]int{} // index in steps, by kind of advice
	keepShortest := func(kind string, a advisedRun) {
		if k, ok := position[kind]; !ok {
			position[kind] = len(steps)
			steps = append(steps, a)
		} else if a.estimateRecords() < steps[k].estimateRecords() {
			steps[k] = a
		}
	}

	for _, t := range passed {
		test, err := p.Lab().Test(t.Part, t.Name)
		if err != nil || test.Groups() > 1 {
			continue
		}

		if i := slices.IndexFunc(t.Runs, wastesMessages); i >= 0 {
			waste = append(waste, advisedRun{test: test, run: &t.Runs[i]})
		}
		for i, run := range t.Runs {
			for _, step := range run.WrongSteps {
				keepShortest(string(step.Rule), advisedRun{test: test, run: &t.Runs[i], step: &step})
			}
			for k, v := range run.Harmless {
				a := advisedRun{test: test, run: &t.Runs[i], violation: &run.Harmless[k]}
				switch {
				case a.isSlowStart():
					// If a course enforces advice, each such test fails with its first such run.
					if !slices.ContainsFunc(slowStarts, func(earlier advisedRun) bool { return earlier.test == test }) {
						slowStarts = append(slowStarts, a)
					}
				case diagnosis.Explains(v.Property, false):
					keepShortest(string(v.Property), a)
				}
			}
		}
	}

	return slices.DeleteFunc(slices.Concat(steps, waste, slowStarts), advisedRun.hasCause)
}

func wastesMessages(run grader.RunResult) bool {
	return slices.ContainsFunc(run.Budgets, func(m script.Measurement) bool {
		return m.Used > m.Limit && (m.Advice == check.RPCBudget || m.Advice == check.ByteBudget)
	})
}

// examineAdvice traces a passing run, and stores the source lines behind its advice in the run's result.
func (s *search) examineAdvice(ctx context.Context, a advisedRun) {
	limit := min(causesCost-s.tracer.Cost(), floodCost)
	if a.isSlowStart() {
		limit = floodCost // few tests stop reading applyCh, and their remark has no line without a trace
	}
	if limit < tracer.SampleCost {
		return
	}

	// A passing run has no place for the note about a failed analysis.
	new(diagnosis.Findings).Guard(func() {
		trace := s.tracer.Repeat(ctx, a.test, a.run, tracer.Extent{Until: a.endTime(), Limit: limit, Stacks: a.isSlowStart()})
		if trace == nil {
			return
		}
		s.inferRoles(ctx, a.test, a.run.Seed, []*exectrace.Trace{trace})

		c := s.causeOfAdvice(a, trace)
		s.quote(c, a.test, trace)
		if a.violation != nil {
			a.violation.Cause = c.Stored()
		} else if c != nil {
			a.run.Causes = append(a.run.Causes, c.Cause)
		}
	})
}

func (s *search) causeOfAdvice(a advisedRun, trace *exectrace.Trace) *diagnosis.Cause {
	schema := s.program.MessageSchema()
	switch v := a.violation; {
	case a.isSlowStart():
		return diagnosis.Deadlock(trace, v.Server, s.program.StudentStack)
	case v != nil:
		return diagnosis.FindLinked(trace, s.roles, schema, diagnosis.Symptom{Property: v.Property, Server: v.Server})
	case a.step != nil:
		return diagnosis.Locate(trace, s.roles, schema, *a.step)
	}
	return diagnosis.FindWaste(trace, s.roles, schema)
}
