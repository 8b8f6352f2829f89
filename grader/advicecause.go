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
	step *WrongStep // nil if the advice is about wasted messages
}

// until returns how far the run has to be repeated.
func (a advisedRun) until() sim.Time {
	if a.step != nil {
		return a.step.Time
	}
	return a.run.Virtual
}

// records estimates how many records that takes.
func (a advisedRun) records() float64 {
	return float64(a.run.Records) * float64(a.until()) / float64(max(1, a.run.Virtual))
}

// advisedRuns returns the shortest run for each kind of wrong step, and then a run of each test that wastes messages.
// It leaves out the runs that already have their causes.
func (p *Program) advisedRuns(passed []*TestResult) []advisedRun {
	if p.lab.Service.Model != "" || !p.lab.findsCauses() {
		return nil
	}
	var steps, waste []advisedRun
	for _, t := range passed {
		test, err := p.lab.test(t.Part, t.Name)
		if err != nil || test.Groups() > 1 {
			continue
		}
		if i := slices.IndexFunc(t.Runs, wastesMessages); i >= 0 {
			waste = append(waste, advisedRun{test, &t.Runs[i], nil})
		}
		for i, run := range t.Runs {
			for _, step := range run.WrongSteps {
				a := advisedRun{test, &t.Runs[i], &step}
				if k := slices.IndexFunc(steps, func(o advisedRun) bool { return o.step.Rule == step.Rule }); k < 0 {
					steps = append(steps, a)
				} else if a.records() < steps[k].records() {
					steps[k] = a
				}
			}
		}
	}
	return slices.DeleteFunc(append(steps, waste...), func(a advisedRun) bool { return a.run.Causes != nil })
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
