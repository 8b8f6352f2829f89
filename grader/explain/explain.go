// Package explain adds facts and explanations to the failures in a grading result. It never changes a verdict or the
// points.
//
// Data flows one way:
//
//	verdict      package grader writes a failure's violation
//	evidence     timeline keeps the run's events; tracer and recording repeat the run for its statements and variables
//	explanation  each analysis returns a finding, and diagnosis.Choose picks among them
//	view         packages view and report only read
//
// [Watch] explains each failure as far as its events and the source code allow. The grade command, batch grading and the
// website then call [Failures], with different [Options]. That function first searches for the cause of each failure:
// the first step that Raft forbids (a "wrong step"), and its source lines. It then picks the failure that the student
// should fix first, and adds more evidence to that one only.
//
// The search instruments the compiled module, so it needs no second build. It is limited by work instead of time, so that
// a report is the same on every machine. If an analysis panics, the failure only gets a note.
//
// [AddFindings] adds vet's warnings, which a report shows if all tests pass.
package explain

import (
	"cmp"
	"context"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/explain/view"
)

// Options selects the explanations that the function Failures adds. All options except Causes apply only to the
// failure that the student should fix first.
type Options struct {
	// Causes adds a cause to each failure and to each remark that costs no points (advice). The cause is the first
	// incorrect step of a server, with its source lines. A result of Replay already contains causes.
	Causes bool
	// Vet, if not nil, supplies the findings of the static checks. A finding that matches the failure is added as
	// evidence.
	Vet Findings
	// OnReference, if not nil, builds the student's service on top of the reference Raft. The failed test is repeated
	// with that program, to learn whether the bug is in the service or in the student's Raft.
	OnReference func() (*grader.Program, error)
	// Variables adds the servers' variables at the moment of the failure.
	Variables bool
	// SamplesVariables finds them faster, but without the exact times of their changes, which only files and --state need.
	SamplesVariables bool
	// ShowsVariables, if not nil, reports whether any output will show the variables of a test. Finding them repeats
	// the run, so they are left out otherwise.
	ShowsVariables func(*grader.TestResult) bool
	// PointOfNoReturn adds the virtual time after which the failure was unavoidable.
	PointOfNoReturn bool

	// Saved reproduces the failure if the result comes from a saved file or from "grade hunt". Otherwise it is nil.
	Saved *grader.Reproducer
	// Batch is set when a whole class is graded. The option Variables then respects the resource limits of batch
	// grading, and Causes also covers the waived failures, which a course file can make count, and further deadlocks.
	Batch *Batch
	// Work holds the options, such as the number of workers, for the extra runs.
	Work grader.Options
}

// Failures adds explanations to the failures in res, which is the result of grading the program p.
func Failures(ctx context.Context, p *grader.Program, res *grader.Result, o Options) (err error) {
	if o.Causes {
		s := newSearch(p, o.Work.Workers)
		err := findCauses(res, isService(p), func(tests *grader.Result) error { return s.findCauses(ctx, tests) })
		s.close()
		if err != nil {
			return err
		}
	}
	if o.Causes && o.Batch != nil {
		if err := FindLatentCauses(ctx, p, res); err != nil {
			return err
		}
	}

	// FixFirst takes the causes into account, so it must run after FindCauses.
	t := view.FixFirst(res)
	if t == nil {
		return ctx.Err()
	}
	f := t.Failure
	p, err = o.withSavedLab(p)
	if err != nil {
		return err
	}

	// A lab that shows no hints gets no extra evidence either.
	if lab := p.Lab(); lab.Hints != 0 {
		var found diagnosis.Findings
		switch {
		case !isService(p):
		case o.Batch != nil:
			suggestComparison(lab, res)
		case stoppedEarly(res) && IsRunaway(lab, t):
			// The comparison would take as long as the stalled tests together. Running this test alone still makes it.
			suggestComparison(lab, res)
		default:
			found.Note(compareRafts(ctx, t, o))
		}
		found.Note(matchingFinding(f, o.Vet))
		add(lab, f, found)
	}

	var facts grader.Facts
	switch {
	case !o.Variables:
	case o.ShowsVariables != nil && !o.ShowsVariables(t):
	case o.Batch != nil:
		err = o.Batch.addVariables(ctx, p, res)
	case o.SamplesVariables:
		facts.State, err = recording.SampleState(ctx, p, t)
	default:
		facts.State, err = recording.FindState(ctx, p, t)
	}
	if err == nil && o.PointOfNoReturn {
		facts.PointOfNoReturn, err = findPointOfNoReturn(ctx, p, t, o)
	}
	add(p.Lab(), f, diagnosis.Findings{Facts: facts})
	return cmp.Or(err, ctx.Err())
}

// add adds findings to a failure.
func add(lab *grader.Lab, f *grader.Failure, found diagnosis.Findings) {
	*f = diagnosis.Choose(lab, *f, found)
}

// moveShownFailureFirst returns the tests of res, reordered to begin with the failure that a report will probably
// show.
//
// The order matters because FindCauses has a limited budget, and guarantees a full search only for the first failure.
// The report switches to another failure only if FindCauses finds a source line for it.
func moveShownFailureFirst(res *grader.Result) *grader.Result {
	first := view.ExamineFirst(res)
	if first == nil {
		return res
	}
	rest := res.Only(func(t *grader.TestResult) bool { return t.Failure != first.Failure })
	return &grader.Result{Parts: append(Alone(first).Parts, rest.Parts...)}
}

// withSavedLab returns the program p, set up to run the lab of the saved failure o.Saved. If o.Saved is nil, it
// returns p unchanged.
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
