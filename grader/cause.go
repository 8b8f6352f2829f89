package grader

import (
	"cmp"
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/cause"
	"github.com/raftlab/raftlab/grader/internal/tape"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
)

// A Cause is the step at which a run went wrong, with up to three of the student's lines.
type Cause = cause.Cause

// Limits for the runs that FindCauses repeats, in the units of tape.Recorder. A million take about a second.
// They count work and not time, so that a report is the same on every machine.
const (
	causesCost = 1_000_000 // no further run starts after that
	tapeCost   = 500_000
	sampleCost = 100_000
	// minTapes is the number of runs from which the roles of variables are inferred, at least.
	minTapes = 3
)

// FindCauses repeats failing runs with probes, and adds the first wrong step and its lines to their failures.
// It changes no verdict, and does nothing if all tests pass. Its work is limited: of many failures, it takes those
// of the earliest parts, and each property before any comes twice. The only error is that of ctx.
func FindCauses(ctx context.Context, p *Program, res *Result) error {
	var first, later []*TestResult
	for _, part := range res.Parts {
		for i, t := range part.Tests {
			switch {
			case t.Failure == nil:
			case slices.ContainsFunc(first, func(f *TestResult) bool { return f.Failure.Property == t.Failure.Property }):
				later = append(later, &part.Tests[i])
			default:
				first = append(first, &part.Tests[i])
			}
		}
	}
	p.findCauses(ctx, append(first, later...))
	return ctx.Err()
}

// needsTape reports whether a tape can say more about a failure. The rules know only Raft.
func (p *Program) needsTape(f *Failure) bool {
	if p.lab.Lab.Hints == 0 || f.Unfinished || f.Cause != nil && f.Cause.Lines != nil {
		return false
	}
	return f.Property == string(check.NoDeadlock) || p.lab.Service.Model == "" && f.Time > 0 && cause.Explains(check.Property(f.Property))
}

func (p *Program) findCauses(ctx context.Context, failed []*TestResult) {
	if failed = slices.DeleteFunc(failed, func(t *TestResult) bool { return !p.needsTape(t.Failure) }); len(failed) == 0 {
		return
	}
	taper := p.taper(ctx)
	if taper == nil {
		return
	}
	defer taper.close()

	var tapes []*tape.Tape
	var failures []*Failure
	var sample *script.Test
	for _, t := range failed {
		test, err := p.lab.test(t.Part, t.Name)
		i := slices.IndexFunc(t.Runs, func(r RunResult) bool { return r.Seed == t.Failure.Seed })
		if err != nil || i < 0 || taper.cost > causesCost {
			continue
		}
		if taped := taper.repeat(ctx, test, &t.Runs[i], t.Failure.Time, tapeCost); taped != nil {
			tapes, failures, sample = append(tapes, taped), append(failures, t.Failure), cmp.Or(sample, test)
		}
	}
	for n := uint64(1); sample != nil && len(tapes) < minTapes; n++ {
		taped, _ := taper.record(ctx, sample, failures[0].Seed+n, sim.Never, sampleCost)
		tapes = append(tapes, taped)
	}
	roles := cause.InferRoles(tapes)
	for i, f := range failures {
		if f.Property == string(check.NoDeadlock) {
			p.setCause(f, cause.Deadlock(tapes[i], f.Stack, f.Server))
		} else {
			p.setCause(f, cause.Find(tapes[i], roles, check.Property(f.Property)))
		}
	}
}

// setCause adds a cause to a failure, unless it is nil. Its sentence becomes the conclusion, and its hint replaces
// those of the property.
func (p *Program) setCause(f *Failure, c *Cause) {
	if c == nil {
		return
	}
	f.Cause, f.Conclusion = c, cmp.Or(c.What, f.Conclusion)
	if hint := cause.Hint(c); !hint.IsZero() {
		f.Hints = p.lab.limitHints([]i18n.Text{hint})
	}
}
