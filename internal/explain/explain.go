// Package explain completes a result with what only further runs and vet can tell. The command, the batch and the
// website all call [Failures], and differ only in their [Options]. No verdict depends on it.
package explain

import (
	"cmp"
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
)

// Options say what to add. All but Causes apply only to the failure to fix first.
type Options struct {
	// Causes adds wrong steps and their lines to failures and advice. A result of grader.Replay already has them.
	Causes bool
	// Vet, unless it is nil, adds a finding that matches the failure.
	Vet Findings
	// OnReference, unless it is nil, builds the student's service on the reference Raft, to repeat the test there.
	OnReference func() (*grader.Program, error)
	// Variables adds the servers' variables at the moment of the failure.
	Variables bool
	// PointOfNoReturn adds the moment from which the failure was certain.
	PointOfNoReturn bool

	// Saved is what the result repeats, if it comes from a file or a hunt.
	Saved *grader.Reproducer
	// Batch, unless it is nil, reads the variables within the limits of a batch.
	Batch *Batch
	Work  grader.Options
}

// Failures explains the failures of a result, which p has produced.
func Failures(ctx context.Context, p *grader.Program, res *grader.Result, o Options) (err error) {
	if o.Causes {
		if err := grader.FindCauses(ctx, p, moveShownFailureFirst(res)); err != nil {
			return err
		}
	}
	t := report.FixFirst(res) // the causes decide which one that is
	if t == nil {
		return ctx.Err()
	}
	f := t.Failure
	p, err = o.withSavedLab(p)
	if err != nil {
		return err
	}
	if p.Lab().Lab.Hints != 0 {
		// A short report shows only the first piece of evidence, so the most specific one comes first.
		f.Evidence = slices.Concat(compareRafts(ctx, t, o), f.Evidence)
		addMatchingFinding(f, o.Vet)
	}
	switch {
	case !o.Variables:
	case o.Batch != nil:
		err = o.Batch.addVariables(ctx, p, res)
	default:
		f.State, err = grader.FindState(ctx, p, t)
	}
	if err == nil && o.PointOfNoReturn {
		f.PointOfNoReturn, err = findPointOfNoReturn(ctx, p, t, o)
	}
	return cmp.Or(err, ctx.Err())
}

// moveShownFailureFirst returns the tests of a result, beginning with the failure that a report would show now. The search gives
// the first failure as much work as it would get alone. Another one takes its place only if that gets a line.
func moveShownFailureFirst(res *grader.Result) *grader.Result {
	first := report.FixFirst(res)
	if first == nil {
		return res
	}
	rest := res.Only(func(t *grader.TestResult) bool { return t.Failure != first.Failure })
	return &grader.Result{Parts: append(Alone(first).Parts, rest.Parts...)}
}

// withSavedLab returns p with the lab that the result's tests come from.
func (o Options) withSavedLab(p *grader.Program) (*grader.Program, error) {
	if o.Saved == nil {
		return p, nil
	}
	p, _, err := o.Saved.On(p)
	return p, err
}

// Alone returns a result with one test, whose Failure it shares.
func Alone(t *grader.TestResult) *grader.Result {
	return &grader.Result{Parts: []grader.PartResult{{Name: t.Part, Tests: []grader.TestResult{*t}}}}
}

func findPointOfNoReturn(ctx context.Context, p *grader.Program, t *grader.TestResult, o Options) (_ *grader.PointOfNoReturn, err error) {
	r := o.Saved
	if r == nil {
		r, err = p.Reproducer(t)
		if err != nil {
			return nil, err
		}
	}
	return grader.FindPointOfNoReturn(ctx, p, r, o.Work)
}
