package script

// This file implements rounds, which are independent experiments that share one cluster. A failure names its round, and
// the grader can repeat that round alone (RunConfig.OnlyRound), which is much cheaper to explain than the whole run.

import (
	"errors"
	"fmt"
	"slices"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/i18n"
)

// roundState tracks the calls of c.round in one run. Rounds are numbered from 1, in the order of these calls.
type roundState struct {
	only        int       // copy of RunConfig.OnlyRound
	calls       int       // number of calls so far, including skipped rounds
	current     int       // the round in progress, or 0
	description i18n.Text // of the round in progress; empty until the test calls c.describe_round
	finished    i18n.Text // description of the last round that has finished
}

// mRound implements c.round, which calls a function as the test's next round.
func (r *runner) mRound(a call) (starlark.Value, error) {
	if len(a.args) == 0 {
		return nil, errors.New("round: expected a function and its arguments")
	}
	var fn callback
	if err := fn.Unpack(a.args[0]); err != nil {
		return nil, fmt.Errorf("round: %w", err)
	}
	if r.rounds.current != 0 {
		return nil, errors.New("round: another round is in progress")
	}

	r.rounds.calls++
	if r.rounds.only != 0 && r.rounds.only != r.rounds.calls {
		return starlark.None, nil
	}

	// Without this check, the round would be blamed for a wrong answer from before it.
	if err := r.checkHistory(); err != nil {
		return nil, err
	}

	// After a failure, the round stays in progress, so that the outcome can name it.
	r.rounds.current = r.rounds.calls
	if _, err := starlark.Call(r.running.starlarkThread, fn.Callable, a.args[1:], a.kw); err != nil {
		return nil, err
	}
	if err := r.checkHistory(); err != nil {
		return nil, err
	}
	r.rounds.current = 0
	r.rounds.finished = r.rounds.description
	r.rounds.description = i18n.Text{}

	// The threads of many rounds would add up to the limit of c.spawn.
	r.threads = slices.DeleteFunc(r.threads, func(th *thread) bool { return th.done })
	return starlark.None, nil
}

// mDescribeRound implements c.describe_round, which sets the sentence that a failure in the current round shows.
func (r *runner) mDescribeRound(a call) (starlark.Value, error) {
	var description textValue
	if err := a.unpack("text", &description); err != nil {
		return nil, err
	}
	if r.rounds.current == 0 {
		return nil, errors.New("describe_round: no round is in progress. Call it in the function that c.round runs")
	}
	r.rounds.description = description.Text
	return starlark.None, nil
}

// checkHistory ends the run if the clients' operations so far are not linearizable. Later operations could not change
// that, because an operation that is still in progress may take effect at any time.
func (r *runner) checkHistory() error {
	if v, _ := r.history.Linearize(); v != nil {
		return r.violate(v)
	}
	return nil
}
