package script

// This file has the runs in which goroutines are held for seconds, and their quiet ends. A held goroutine excuses
// any delay and any cost, so only safety violations and panics count meanwhile.

import (
	"fmt"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/internal/request"
	"github.com/raftlab/raftlab/grader/sim"
)

// heldTimeout is the time after which a method that waits releases the goroutines.
const heldTimeout = 2 * sim.Second

// holds is the state of a run's long holds.
type holds struct {
	wanted    bool // by the test
	suspended int  // threads that wait for something that is overdue
	excused   bool // the run has ended with a violation that doesn't count
}

func (h holds) active() bool { return h.wanted && h.suspended == 0 }

// excuses reports whether a held goroutine can break a property in a correct server.
func (h holds) excuses(p check.Property) bool {
	kind := check.KindOf(p)
	counts := kind == check.Safety || kind == check.Engine || p == check.NoPanic || p == check.NoExit
	return h.active() && !counts
}

// holdsIn reports whether goroutines are held in the whole run with this seed.
func (t *Test) holdsIn(seed uint64) bool { return t.holdEvery > 0 && seed%uint64(t.holdEvery) == 0 }

// withHolds returns a function that runs a test between c.hold_goroutines() and c.quiet().
func withHolds(test starlark.Callable) starlark.Callable {
	return starlark.NewBuiltin(test.Name(), func(
		th *starlark.Thread, _ *starlark.Builtin, args starlark.Tuple, _ []starlark.Tuple,
	) (starlark.Value, error) {
		c := args[0].(*clusterValue)
		method := func(name string) (starlark.Value, error) {
			c.r.emitLine(c.r.test.Pos)
			m, _ := c.Attr(name)
			return starlark.Call(th, m, nil, nil)
		}
		if _, err := method("hold_goroutines"); err != nil {
			return nil, err
		}
		if _, err := starlark.Call(th, test, args, nil); err != nil {
			return nil, err
		}
		return method("quiet")
	})
}

func (r *runner) mHoldGoroutines(a call) (starlark.Value, error) {
	on := true
	if err := a.unpack("on?", &on); err != nil {
		return nil, err
	}
	if on { // the observer would take a reply that was held for a promise about the present
		r.observer.Stop()
	}
	r.setHolds(on, r.holds.suspended)
	return starlark.None, nil
}

// setHolds changes the state, and tells the servers if that matters to them.
func (r *runner) setHolds(wanted bool, suspended int) {
	before := r.holds.active()
	r.holds.wanted, r.holds.suspended = wanted, suspended
	if r.holds.active() != before {
		for n := range r.cluster.Servers() {
			r.tellHolds(n)
		}
	}
}

func (r *runner) tellHolds(server int) {
	op := request.EndHolds
	if r.holds.active() {
		op = request.BeginHolds
	}
	r.cluster.Request(server, string(op), 0, nil, nil)
}

// withoutHolds calls wait while no goroutine is held, so that its time limit counts.
func (r *runner) withoutHolds(wait func() error) error {
	if !r.holds.wanted {
		return wait()
	}
	suspend := func(by int) {
		r.setHolds(r.holds.wanted, r.holds.suspended+by)
		r.recordInner(fmt.Sprintf("c.hold_goroutines(%v)", starlark.Bool(r.holds.active())))
	}
	suspend(1)
	err := wait()
	if err != errEnded && !r.ended() {
		suspend(-1)
	}
	return err
}

// A holdWatcher extends the holds to servers that restart, and notes what a quiet end may demand.
type holdWatcher struct{ *runner }

// Watch implements sim.Watcher.
func (w holdWatcher) Watch(rec *sim.Record) {
	switch server := rec.Node; {
	case rec.Kind == sim.RecBoot && w.holds.active() && server < w.cluster.Servers():
		w.cluster.At(rec.T, func() { w.tellHolds(server) })
	case rec.Kind == sim.RecRespond && rec.Flag && rec.Term > 0: // only Start answers with a term
		w.accepted[started{rec.Index, rec.Term, true}] = true
	}
}

// mQuiet ends the holds and all faults, and starts nothing. Every server must apply what is committed.
func (r *runner) mQuiet(a call) (starlark.Value, error) {
	if err := a.unpack(); err != nil {
		return nil, err
	}
	r.recordInner("c.hold_goroutines(False)")
	r.setHolds(false, r.holds.suspended)
	r.recordInner("c.calm()")
	if _, err := r.mCalm(a); err != nil || r.lab.Service.Model != "" { // a service applies unseen
		return starlark.None, err
	}
	return starlark.None, r.demandCatchUp(catchUpTimeout, r.committedFor)
}

// committedFor returns the last index that a leader must know to be committed, even if its own applier is stuck.
// An entry of an earlier term doesn't count, because the leader may need a new command to find out (§5.4.2).
func (r *runner) committedFor(leader int) uint64 {
	if last := r.checker.Committed(); r.accepted[started{last, r.cluster.Status(leader).Term, true}] {
		return last
	}
	return r.checker.KnownCommitted(leader)
}
