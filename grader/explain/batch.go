package explain

import (
	"context"
	"math"
	"slices"

	"github.com/raftlab/raftlab/grader"
	"github.com/raftlab/raftlab/grader/explain/internal/diagnosis"
	"github.com/raftlab/raftlab/grader/explain/recording"
	"github.com/raftlab/raftlab/grader/explain/view"
	"github.com/raftlab/raftlab/internal/sim"
)

// A Batch adds the servers' variables to a failure when a whole class is graded. Each submission then runs in a
// process with resource limits, so a Batch does not repeat runs that are too expensive.
type Batch struct {
	// Keep is an optional callback that receives the recording of each repeated run, and reports whether it stored the
	// recording. Once it returns true, it is not called again.
	Keep func(*grader.TestResult, *recording.Recording) (kept bool, err error)
}

// Limits for repeating a run. A larger run could make the process exceed its resource limits, and the submission would
// then get no verdict.
const (
	MaxRepeated       = 200_000_000 // a run that used more fuel (units of computation) is not repeated
	maxInspectedSteps = 20_000      // the variables are not read in a run with more steps
)

// addVariables adds the servers' variables to the failure that the student should fix first.
//
// Which failure that is depends on whether the instructor counts the extra tests, which have no counterpart at MIT. A
// grading job does not know this setting. So addVariables handles both the top failure among MIT's tests and the top
// failure among all tests. MIT's test costs points either way, so it goes first, and b.Keep gets its recording.
func (b *Batch) addVariables(ctx context.Context, program *grader.Program, res *grader.Result) error {
	inCourse := view.FixFirst(res.Only(func(t *grader.TestResult) bool { return t.InCourse != nil && *t.InCourse }))
	if inCourse != nil {
		if err := b.record(ctx, program, inCourse); err != nil {
			return err
		}
	}

	first := view.FixFirst(res)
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
		from = math.MaxInt64 // b.Keep still needs a recording, so record the run without variables
	}

	rec, err := recording.New(ctx, program, grader.Run{Part: t.Part, Test: t.Name, Seed: t.Failure.Seed}, from)
	if err != nil {
		return err
	}
	add(program.Lab(), t.Failure, diagnosis.Findings{Facts: grader.Facts{State: rec.FailureState(t.Failure)}})

	if b.Keep == nil {
		return nil
	}
	kept, err := b.Keep(t, rec)
	if kept {
		b.Keep = nil
	}
	return err
}
