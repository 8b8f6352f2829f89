package script

// This file supports the live cluster, in which a user's actions control the run instead of a test function.
// RunConfig.Live supplies each action as a Starlark expression.

import (
	"cmp"
	"fmt"
	"slices"

	"go.starlark.net/starlark"
	"go.starlark.net/syntax"

	"github.com/raftlab/raftlab/internal/sim"
)

// mainFunction returns the Starlark function that controls a run. Normally that is the lab's test. If the callback
// `live` is not nil, it is a loop that gets Starlark expressions from the callback and evaluates them.
func (r *runner) mainFunction(seed uint64, live func() (string, bool)) starlark.Callable {
	if live == nil {
		if r.test.hasPauses(seed) {
			return withPauses(r.test.fn)
		}
		return r.test.fn
	}

	r.live = true
	return starlark.NewBuiltin("live", func(
		th *starlark.Thread, _ *starlark.Builtin, args starlark.Tuple, _ []starlark.Tuple,
	) (starlark.Value, error) {
		names := (&loader{lab: r.lab, scenario: true}).predeclared()
		names["c"] = args[0]
		for line, ok := live(); ok; line, ok = live() {
			if _, err := starlark.EvalOptions(&syntax.FileOptions{}, th, "live", line, names); err != nil {
				r.outcome.Err = &Error{line, err.Error()}
				return nil, err
			}
		}

		r.outcome.Err = ErrCancelled
		return nil, errEnded
	})
}

// endedByViolation reports whether a violated property ended the run. An interactive run (r.live) continues after
// violations.
func (r *runner) endedByViolation() bool { return !r.live && r.checker.Violation() != nil }

// mIntercept implements the Starlark method c.intercept. It drops, delays or duplicates a message in flight, and
// returns whether it found such a message.
func (r *runner) mIntercept(a call) (starlark.Value, error) {
	var from, to, skip int
	var what string
	by := duration(50 * sim.Millisecond)
	if err := a.unpack("source", &from, "target", &to, "what", &what, "skip?", &skip, "by?", &by); err != nil {
		return nil, err
	}
	if err := cmp.Or(r.checkNode(from), r.checkNode(to)); err != nil {
		return nil, err
	}

	do := map[string]func(uint64, sim.Time) bool{
		"drop":      func(id uint64, _ sim.Time) bool { return r.cluster.DropMessage(id) },
		"delay":     r.cluster.DelayMessage,
		"duplicate": r.cluster.DuplicateMessage,
	}[what]
	if do == nil || skip < 0 {
		return nil, fmt.Errorf(`intercept: expected "drop", "delay" or "duplicate", and skip >= 0, found %q and %d`,
			what, skip)
	}

	var ids []uint64
	for _, f := range r.cluster.InFlight() {
		if f.From == from && f.To == to {
			ids = append(ids, f.Msg.ID)
		}
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	return starlark.Bool(skip < len(ids) && do(ids[skip], sim.Time(by))), nil
}
