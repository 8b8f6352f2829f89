package grader

// This file chooses the passing runs to repeat, in order to find the source lines behind their advice.

import (
	"slices"

	"github.com/raftlab/raftlab/grader/explain/diagnosis"
	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/lab/script"
	"github.com/raftlab/raftlab/internal/sim"
)

// An advisedRun pairs a passing run with one remark about it (advice), such as an unsaved vote. FindCauses repeats the
// run to find the responsible source lines.
type advisedRun struct {
	test *script.Test
	run  *RunResult

	// At most one of these two fields is set. If both are nil, the advice is about wasted messages.
	step      *WrongStep
	violation *HarmlessViolation
}

// endTime returns the virtual time up to which the run must be repeated to explain the advice.
func (a advisedRun) endTime() sim.Time {
	switch {
	case a.step != nil:
		return a.step.Time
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

func (a advisedRun) hasCause() bool {
	if a.violation != nil {
		return a.violation.Cause != nil
	}
	return a.run.Causes != nil
}

// advisedRuns chooses the passing runs to repeat in order to find the source lines behind their remarks. It returns
// the shortest run for each kind of forbidden action or harmless violation, followed by one run of each test that
// wastes messages. It omits runs whose causes are already known.
func (p *Program) advisedRuns(passed []*TestResult) []advisedRun {
	if p.lab.Service.Model != "" || !p.lab.findsCauses() {
		return nil
	}

	var steps, waste []advisedRun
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
		test, err := p.lab.test(t.Part, t.Name)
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
				if diagnosis.Explains(v.Property, false) {
					keepShortest(string(v.Property), advisedRun{test: test, run: &t.Runs[i], violation: &run.Harmless[k]})
				}
			}
		}
	}

	return slices.DeleteFunc(append(steps, waste...), advisedRun.hasCause)
}

func wastesMessages(run RunResult) bool {
	return slices.ContainsFunc(run.Budgets, func(m script.Measurement) bool {
		return exceedsAdvisoryLimit(m) && (m.Advice == check.RPCBudget || m.Advice == check.ByteBudget)
	})
}
