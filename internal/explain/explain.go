// Package explain adds explanations to the failures in a grading result. It gets them by repeating runs, and from the
// static checks of package vet. Explanations never change a verdict or the points.
//
// The grade command, batch grading and the website all call [Failures], and differ only in their [Options]. Failures
// first searches for the cause of each failure: the first wrong step and its source lines. It then picks the failure
// that the student should fix first, and adds more evidence to that failure only.
//
// [AddFindings] adds vet's warnings for the report of a program that passes.
package explain

import (
	"cmp"
	"context"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
)

// Options select the explanations that Failures adds. Except for Causes, they apply only to the failure that the
// student should fix first.
type Options struct {
	// Causes adds the first wrong step and its source lines to each failure and piece of advice. A result of
	// grader.Replay already contains them.
	Causes bool
	// Vet, if not nil, supplies the findings of the static checks. A finding that matches the failure is added as
	// evidence.
	Vet Findings
	// OnReference, if not nil, builds the student's service on top of the reference Raft. The failed test is repeated
	// with that program, to learn whether the bug is in the service or in the student's Raft.
	OnReference func() (*grader.Program, error)
	// Variables adds the servers' variables at the moment of the failure.
	Variables bool
	// PointOfNoReturn adds the virtual time after which the failure was unavoidable.
	PointOfNoReturn bool

	// Saved is the reproducer of the failure, if the result comes from a saved file or a hunt. Otherwise it is nil.
	Saved *grader.Reproducer
	// Batch, if not nil, makes Variables respect the resource limits of batch grading.
	Batch *Batch
	// Work configures the runs that search for the point of no return.
	Work grader.Options
}

// Failures adds the explanations that o selects to the failures in res, which is a result of grading p.
func Failures(ctx context.Context, p *grader.Program, res *grader.Result, o Options) (err error) {
	if o.Causes {
		if err := grader.FindCauses(ctx, p, moveShownFailureFirst(res)); err != nil {
			return err
		}
	}

	// FixFirst takes the causes into account, so it must run after FindCauses.
	t := report.FixFirst(res)
	if t == nil {
		return ctx.Err()
	}
	f := t.Failure
	p, err = o.withSavedLab(p)
	if err != nil {
		return err
	}

	// A lab that shows no hints gets no extra evidence either.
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

// moveShownFailureFirst returns the tests of res, reordered to begin with the failure that a report would currently
// show. FindCauses has a limited budget, but spends as much on the first failure as if it were the only one. The
// report switches to another failure only if the search finds a source line for that failure.
func moveShownFailureFirst(res *grader.Result) *grader.Result {
	first := report.FixFirst(res)
	if first == nil {
		return res
	}
	rest := res.Only(func(t *grader.TestResult) bool { return t.Failure != first.Failure })
	return &grader.Result{Parts: append(Alone(first).Parts, rest.Parts...)}
}

// withSavedLab returns p combined with the lab of o.Saved, or p itself if o.Saved is nil.
func (o Options) withSavedLab(p *grader.Program) (*grader.Program, error) {
	if o.Saved == nil {
		return p, nil
	}
	p, _, err := o.Saved.On(p)
	return p, err
}

// Alone returns a result that contains only the test t. The result shares t.Failure, so explaining the result also
// updates t.
func Alone(t *grader.TestResult) *grader.Result {
	return &grader.Result{Parts: []grader.PartResult{{Name: t.Part, Tests: []grader.TestResult{*t}}}}
}

func findPointOfNoReturn(
	ctx context.Context, p *grader.Program, t *grader.TestResult, o Options,
) (_ *grader.PointOfNoReturn, err error) {
	r := o.Saved
	if r == nil {
		r, err = p.Reproducer(t)
		if err != nil {
			return nil, err
		}
	}
	return grader.FindPointOfNoReturn(ctx, p, r, o.Work)
}
