package script

// This file implements c.freeze and c.thaw. A freeze is a long pause of all goroutines of a server, so the exceptions in
// pauses.go apply to it too: if a program's watchdog aborts, or the run exceeds a limit on resources, a repetition
// without freezes decides.

import (
	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/sim"
)

// mFreeze implements c.freeze, and returns whether the server is now frozen. Every freeze ends by itself, so a scenario
// can't blame the program for a stall just because shrinking has removed a call of c.thaw.
func (r *runner) mFreeze(a call) (starlark.Value, error) {
	var n int
	during := duration(5 * sim.Second)
	if err := a.unpack("server", &n, "during?", &during); err != nil {
		return nil, err
	}
	if err := r.checkServer(n); err != nil {
		return nil, err
	}

	if !r.pauses.disabled {
		r.recordInner(r.callText(a))
		r.observer.Stop() // its rules assume that a server reacts within milliseconds
		r.cluster.Freeze(n, sim.Time(during))
	}
	return starlark.Bool(r.cluster.Frozen(n)), nil
}

func (r *runner) mThaw(a call) (starlark.Value, error) {
	n, err := r.unpackServer(a)
	if err == nil {
		r.cluster.Thaw(n)
	}
	return starlark.None, err
}

func (r *runner) thawAll() {
	for n := range r.cluster.Servers() {
		r.cluster.Thaw(n)
	}
}

// isResponsive reports whether server n is neither down nor frozen.
func (r *runner) isResponsive(n int) bool { return r.cluster.Up(n) && !r.cluster.Frozen(n) }

// An attempt tries an operation, gives up at the given virtual time, and reports whether it succeeded.
type attempt func(until sim.Time) (bool, error)

// tryWithin tries an operation until the time limit has passed since `begin`, and also since the last freeze. Even a
// frozen minority can delay a correct program, because a call to a frozen server neither returns nor fails.
func (r *runner) tryWithin(begin, limit sim.Time, try attempt) (bool, error) {
	for {
		ok, err := try(begin + limit)
		frozen := r.cluster.LastFrozen()
		if ok || err != nil || frozen <= begin {
			return ok, err
		}
		begin = frozen
	}
}

// waitWithin waits for a condition, with a time limit that starts over after a freeze.
func (r *runner) waitWithin(limit sim.Time, done func() bool) (bool, error) {
	return r.tryWithin(r.cluster.Now(), limit, func(until sim.Time) (bool, error) { return r.wait(until, done) })
}
