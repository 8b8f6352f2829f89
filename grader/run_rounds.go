package grader

// This file shortens the failing run of a test with rounds (c.round in Starlark). Such a test tries dozens of faults on
// one cluster, and only the last round matters to the student.

import (
	"context"
	"errors"

	"github.com/raftlab/raftlab/internal/i18n"
	"github.com/raftlab/raftlab/internal/lab/script"
)

// isolateRound repeats the round in which a run failed, alone on a fresh cluster. If the round fails there too, it
// returns the outcome of that shorter run. Otherwise it returns `failed`, so the verdict is the same in both cases.
func (p *Program) isolateRound(
	ctx context.Context, t *script.Test, seed uint64, o runOptions, failed *Outcome,
) (*Outcome, error) {
	// The first round already had a fresh cluster. If the course's tester lacks the failed check, the points depend on
	// how the whole run continues, so that run must stay.
	if failed.failedRound <= 1 || failed.failedCheck != "" {
		return failed, nil
	}

	o.onlyRound = failed.failedRound
	alone, err := p.runToFailure(ctx, t, seed, o)
	if _, ok := errors.AsType[*script.Error](err); ok {
		// The test's script relies on something that the skipped rounds do.
		return failed, nil
	}
	if err != nil {
		return nil, err
	}

	// A test may derive its rounds from what it observes, such as an operation's requests. Without the earlier rounds it
	// can observe something else, and then the same number means another experiment.
	if alone.roundText != failed.roundText {
		return failed, nil
	}

	if alone.failedRound == failed.failedRound && alone.failedCheck == "" {
		return alone, nil
	}
	failed.simulation.PassesAlone = alone.Failure == nil
	return failed, nil
}

// withRound appends the description of a failure's round to its message. The description may be empty.
func withRound(message, description i18n.Text) i18n.Text {
	if description.IsZero() {
		return message
	}
	return message.Add(i18n.New(". ", "。")).Add(description)
}
