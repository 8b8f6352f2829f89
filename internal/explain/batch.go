package explain

import (
	"context"
	"math"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/report"
	"github.com/raftlab/raftlab/grader/sim"
)

// A Batch reads the variables of an untrusted program, whose process has limits.
type Batch struct {
	// Keep, unless it is nil, gets the recordings of failing runs until it has kept one.
	Keep func(*grader.TestResult, *grader.Recording) (kept bool, err error)
}

// Limits for runs that are repeated. With more, the process could exceed its limits, and the
// submission would have no verdict.
const (
	MaxRepeated       = 200_000_000 // fuel
	maxInspectedSteps = 20_000      // steps after which the variables are read
)

// addVariables repeats the failing run that a student should look at first. Which run that is depends on
// whether further tests count, and a job doesn't say, so it may repeat two. It prefers to keep the
// trace of a test that the student's course has too, because that test costs points either way.
func (b *Batch) addVariables(ctx context.Context, program *grader.Program, res *grader.Result) error {
	inCourse := report.FixFirst(res.Only(func(t *grader.TestResult) bool { return t.InCourse != nil && *t.InCourse }))
	if inCourse != nil {
		if err := b.record(ctx, program, inCourse); err != nil {
			return err
		}
	}
	first := report.FixFirst(res)
	if first == nil || (inCourse != nil && first.Failure == inCourse.Failure) {
		return nil
	}
	return b.record(ctx, program, first)
}

// record repeats a test's failing run, and adds the servers' variables to the failure.
func (b *Batch) record(ctx context.Context, program *grader.Program, t *grader.TestResult) error {
	i := slices.IndexFunc(t.Runs, func(r grader.RunResult) bool { return r.Seed == t.Failure.Seed })
	if i < 0 || t.Runs[i].Fuel > MaxRepeated {
		return nil
	}
	from := sim.Time(0)
	if t.Runs[i].Steps > maxInspectedSteps {
		if b.Keep == nil {
			return nil
		}
		from = math.MaxInt64 // never
	}
	rec, err := program.Record(ctx, grader.Run{Part: t.Part, Test: t.Name, Seed: t.Failure.Seed}, from)
	if err != nil {
		return err
	}
	t.Failure.State = rec.FailureState(t.Failure)
	if b.Keep == nil {
		return nil
	}
	kept, err := b.Keep(t, rec)
	if kept {
		b.Keep = nil
	}
	return err
}
