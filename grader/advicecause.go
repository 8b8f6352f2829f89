package grader

import (
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/internal/roles"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
)

// An advisedRun has passed with a piece of advice for which a tape can name lines.
type advisedRun struct {
	test *script.Test
	run  *RunResult
	// At most one of these is set. Without them, the advice is about wasted messages.
	step      *WrongStep
	violation *HarmlessViolation
}

// until returns how far the run has to be repeated.
func (a advisedRun) until() sim.Time {
	switch {
	case a.step != nil:
		return a.step.Time
	case a.violation != nil:
		return a.violation.Time
	}
	return a.run.Virtual
}

// records estimates how many records that takes.
func (a advisedRun) records() float64 {
	return float64(a.run.Records) * float64(a.until()) / float64(max(1, a.run.Virtual))
}

// advisedRuns returns the shortest run for each kind of wrong step and of harmless violation, and then a run of each
// test that wastes messages. It leaves out the runs that already have their causes.
func (p *Program) advisedRuns(passed []*TestResult) []advisedRun {
	if p.lab.Service.Model != "" || !p.lab.findsCauses() {
		return nil
	}
	var steps, waste []advisedRun
	position := map[string]int{} // in steps
	keepShortest := func(kind string, a advisedRun) {
		if k, ok := position[kind]; !ok {
			position[kind], steps = len(steps), append(steps, a)
		} else if a.records() < steps[k].records() {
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
	return slices.DeleteFunc(append(steps, waste...), advisedRun.explained)
}

func (a advisedRun) explained() bool {
	if a.violation != nil {
		return a.violation.Cause != nil
	}
	return a.run.Causes != nil
}

func wastesMessages(run RunResult) bool {
	return slices.ContainsFunc(run.Budgets, func(m script.Measurement) bool {
		return wasteful(m) && (m.Advice == check.RPCBudget || m.Advice == check.ByteBudget)
	})
}

// explainAdvice adds causes to the runs, as far as the failures have left work for that. known may be nil.
func (t *taper) explainAdvice(ctx context.Context, advised []advisedRun, known *roles.Roles) {
	for _, a := range advised {
		limit := min(causesCost-t.cost, floodCost)
		if limit < sampleCost {
			return
		}
		new(Failure).analyze(func() { // after a panic, the advice only lacks its line
			taped := t.repeat(ctx, a.test, a.run, a.until(), limit)
			if taped == nil {
				return
			}
			if known == nil {
				known = t.inferRoles(ctx, []tapedRun{{test: a.test, seed: a.run.Seed, tape: taped}})
			}
			if v := a.violation; v != nil {
				symptom := diagnosis.Symptom{Property: v.Property, Server: v.Server}
				v.Cause = diagnosis.FindLinked(taped, known, t.program.vocabulary(), symptom)
				return
			}
			var c *Cause
			if a.step != nil {
				c = diagnosis.Locate(taped, known, t.program.vocabulary(), *a.step)
			} else {
				c = diagnosis.FindWaste(taped, known, t.program.vocabulary())
			}
			if c != nil {
				a.run.Causes = append(a.run.Causes, *c)
			}
		})
	}
}
