package grader

import (
	"cmp"
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/i18n"
	"github.com/raftlab/raftlab/grader/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/internal/tape"
	"github.com/raftlab/raftlab/grader/script"
	"github.com/raftlab/raftlab/grader/sim"
)

// A Cause is the step at which a run went wrong, with up to three of the student's lines.
type Cause = diagnosis.Cause

// Limits for the runs that FindCauses repeats, in the units of tape.Recorder. A million take less than a second.
// They count work and not time, so that a report is the same on every machine.
const (
	causesCost = 1_000_000 // for all failing runs
	floodCost  = 400_000   // for one that has exceeded a budget, and so repeats itself
	sampleCost = 80_000    // for each further run that confirms the roles of variables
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
	p.findCauses(ctx, append(first, later...)...)
	return ctx.Err()
}

// needsTape reports whether a tape can say more about a test's failure.
func (p *Program) needsTape(t *TestResult) bool {
	test, err := p.lab.test(t.Part, t.Name)
	f := t.Failure
	if err != nil || f == nil || !p.lab.findsCauses() || f.explained() {
		return false
	}
	broken := check.Property(f.Property)
	return broken == check.NoDeadlock || f.Time > 0 && test.Groups() == 1 && diagnosis.Explains(broken, p.lab.Service.Model != "")
}

// explained reports whether the first run has already said what there is to say.
func (f *Failure) explained() bool {
	if f.Cause != nil {
		return f.Cause.Lines != nil && f.Property != string(check.NoDeadlock) // a tape knows when the lock was taken
	}
	return f.Unfinished || !f.Conclusion.IsZero()
}

// FindCause is FindCauses for the outcome of a single run.
func FindCause(ctx context.Context, p *Program, r Run, out *Outcome) error {
	p.findCauses(ctx, &TestResult{Part: r.Part, Name: r.Test, Runs: []RunResult{out.Run}, Failure: out.Failure})
	return ctx.Err()
}

func (p *Program) findCauses(ctx context.Context, failed ...*TestResult) {
	if failed = slices.DeleteFunc(failed, func(t *TestResult) bool { return !p.needsTape(t) }); len(failed) == 0 {
		return
	}
	taper := p.taper(ctx)
	if taper == nil {
		return
	}
	defer taper.close()
	// The tapes come from untrusted code. A mistake in reading them must not cost the report.
	defer func() { _ = recover() }()

	var tapes []*tape.Tape
	var failures []*Failure
	var sample *script.Test
	for _, t := range failed {
		test, err := p.lab.test(t.Part, t.Name)
		i := slices.IndexFunc(t.Runs, func(r RunResult) bool { return r.Seed == t.Failure.Seed })
		limit := causesCost - taper.cost
		if err != nil || i < 0 || limit < sampleCost {
			continue
		}
		if t.Failure.Kind == check.Budget {
			limit = min(limit, floodCost)
		}
		if taped := taper.repeat(ctx, test, &t.Runs[i], t.Failure.Time, limit); taped != nil {
			tapes, failures, sample = append(tapes, taped), append(failures, t.Failure), cmp.Or(sample, test)
		}
	}
	if sample == nil {
		return
	}
	// The first test of a part is its simplest one, so even a program with bugs gets far in it.
	roles := diagnosis.InferRoles(tapes)
	for i, test := range []*script.Test{sample, sample.Part.Tests[0], sample.Part.Tests[0], sample} {
		if !roles.Complete() {
			taped, _ := taper.record(ctx, test, failures[0].Seed+uint64(i)+1, sim.Never, sampleCost)
			tapes = append(tapes, taped)
			roles = diagnosis.InferRoles(tapes)
		}
	}
	for i, f := range failures {
		if f.Property == string(check.NoDeadlock) {
			f.setCause(diagnosis.Deadlock(tapes[i], f.Stack, f.Server))
		} else {
			f.setCause(diagnosis.Find(tapes[i], roles, check.Property(f.Property)))
		}
	}
}

// setCause adds a cause to a failure, unless it is nil. Its sentence becomes the conclusion, and its hint replaces
// those of the property.
func (f *Failure) setCause(c *Cause) {
	if c == nil {
		return
	}
	f.Cause, f.Conclusion = c, cmp.Or(c.What, f.Conclusion)
	if hint := diagnosis.Hint(c); !hint.IsZero() {
		f.Hints = []i18n.Text{hint}
	}
}

// WithoutLines returns the result without the lines of its failure's cause, for a course that withholds them.
func (t *TestResult) WithoutLines() *TestResult {
	if t.Failure == nil || t.Failure.Cause == nil {
		return t
	}
	out, f, c := *t, *t.Failure, *t.Failure.Cause
	out.Failure, f.Cause, c.Lines = &f, &c, nil
	if c.What.IsZero() {
		f.Cause = nil
	}
	return &out
}
