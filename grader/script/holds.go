package script

import (
	"fmt"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/internal/protocol/request"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// heldTimeout is the time after which a method that waits releases the goroutines.
const heldTimeout = 2 * sim.Second

// holds is the state of a run's long holds.
type holds struct {
	disabled  bool     // the test's requests are ignored; see RunConfig.NoHolds and runner.extendTimeLimit
	wanted    bool     // by the test
	resting   bool     // between two waves
	suspended int      // threads that wait for something that is overdue
	ended     sim.Time // when they last stopped being active, or 0
	happened  bool     // a server has held a goroutine
	excused   bool     // the run has ended with a violation that doesn't count

	ownPanic func(stack string) bool // see RunConfig.OwnPanic
}

// active reports whether holds may delay what the test waits for.
func (h holds) active() bool { return h.wanted && h.suspended == 0 }

// activeSince reports whether holds were active at any moment after a time.
func (h holds) activeSince(t sim.Time) bool { return h.active() || h.ended > t }

// inForce reports whether the servers hold goroutines right now.
func (h holds) inForce() bool { return h.active() && !h.resting }

// excuses reports whether a held goroutine can cause a violation in a correct server.
func (h holds) excuses(v *check.Violation) bool {
	p := v.Property
	if p == check.Work || h.givesUp(v) { // work adds up, and a watchdog may notice a hold only afterwards
		return h.happened
	}
	kind := check.KindOf(p)
	counts := kind == check.Safety || kind == check.Engine || p == check.NoPanic
	return h.active() && !counts
}

// givesUp reports whether a program has ended itself. It may have a watchdog that takes a hold for a deadlock.
func (h holds) givesUp(v *check.Violation) bool {
	if v.Property == check.NoPanic {
		return h.ownPanic != nil && h.ownPanic(v.Stack)
	}
	return v.Property == check.NoExit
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
		c.r.nextWave()
		if _, err := starlark.Call(th, test, args, nil); err != nil {
			return nil, err
		}
		return method("quiet")
	})
}

// nextWave lets holds and rests take turns. Without the rests, a test that waits for each operation would take minutes.
func (r *runner) nextWave() {
	r.cluster.At(r.cluster.Now()+r.rng.Between(200*sim.Millisecond, 1800*sim.Millisecond), func() {
		if r.holds.wanted {
			r.changeHolds(func(h *holds) { h.resting = !h.resting })
			r.nextWave()
		}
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
	r.changeHolds(func(h *holds) { h.wanted, h.resting = on && !h.disabled, false })
	return starlark.None, nil
}

// changeHolds changes the state, and tells the servers if that matters to them.
func (r *runner) changeHolds(change func(*holds)) {
	before := r.holds
	change(&r.holds)
	if before.active() && !r.holds.active() {
		r.holds.ended = r.cluster.Now()
	}
	if now := r.holds.inForce(); now != before.inForce() {
		r.recordInner(fmt.Sprintf("c.hold_goroutines(%v)", starlark.Bool(now)))
		for n := range r.cluster.Servers() {
			r.tellHolds(n)
		}
	}
}

func (r *runner) tellHolds(server int) {
	op := request.EndHolds
	if r.holds.inForce() {
		op = request.BeginHolds
	}
	r.cluster.Request(server, string(op), 0, nil, nil)
}

// withoutHolds calls wait while no goroutine is held, so that its time limit counts.
func (r *runner) withoutHolds(wait func() error) error {
	if !r.holds.wanted {
		return wait()
	}
	r.changeHolds(func(h *holds) { h.suspended++ })
	if r.ended() {
		return errEnded
	}
	err := wait()
	if err != errEnded && !r.ended() {
		r.changeHolds(func(h *holds) { h.suspended-- })
	}
	return err
}

// await waits until done returns true. If that takes longer than within, it calls overdue, which reports the
// violation. But if holds may be the reason for the delay, it first suspends them and waits for as long again.
func (r *runner) await(within sim.Time, done func() bool, overdue func() error) error {
	begin := r.cluster.Now()
	ok, err := r.wait(begin+within, done)
	if err != nil || ok {
		return err
	}
	if !r.holds.activeSince(begin) {
		return overdue()
	}

	return r.withoutHolds(func() error {
		ok, err := r.wait(r.cluster.Now()+within, done)
		if err != nil || ok {
			return err
		}
		return overdue()
	})
}

// extendTimeLimit gives a test that has run out of time its whole time again, if holds may have slowed it down.
// They end for good, so that happens only once. It reports whether the run goes on.
func (r *runner) extendTimeLimit() bool {
	if !r.holds.happened || r.holds.disabled {
		return false
	}
	r.changeHolds(func(h *holds) { h.wanted, h.disabled = false, true })
	r.timeLimit = r.cluster.Now() + r.test.TimeLimit
	return true
}

// A holdWatcher extends the holds to servers that restart. It also notes whether any goroutine was held, and what a
// quiet end may demand.
type holdWatcher struct{ *runner }

// Watch implements sim.Watcher.
func (w holdWatcher) Watch(rec *sim.Record) {
	switch server := rec.Node; {
	case rec.Kind == sim.RecBoot && w.holds.inForce() && server < w.cluster.Servers():
		w.cluster.At(rec.T, func() { w.tellHolds(server) })
	case rec.Kind == sim.RecNote && rec.Name == wire.NoteHold:
		w.holds.happened = true
	case rec.Kind == sim.RecRespond && rec.Flag && rec.Term > 0: // only Start answers with a term
		w.accepted[started{rec.Index, rec.Term, true}] = true
	}
}

// mQuiet ends the holds and all faults, and starts nothing. Every server must apply what is committed.
func (r *runner) mQuiet(a call) (starlark.Value, error) {
	if err := a.unpack(); err != nil {
		return nil, err
	}
	r.changeHolds(func(h *holds) { h.wanted = false })
	if r.ended() { // a released goroutine has broken something
		return nil, errEnded
	}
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
