package script

import (
	"fmt"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/grader/check"
	"github.com/raftlab/raftlab/grader/internal/protocol/request"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// pausedTimeout is the time after which a method that waits releases the goroutines.
const pausedTimeout = 2 * sim.Second

// pauseState is the state of a run's long holds.
type pauseState struct {
	disabled         bool     // the test's requests are ignored; see RunConfig.NoHolds and runner.extendTimeLimit
	requested        bool     // by the test
	betweenBursts    bool     // between two waves
	suspensions      int      // threads that wait for something that is overdue
	lastActive       sim.Time // when they last stopped being active, or 0
	anyPaused        bool     // a server has held a goroutine
	violationIgnored bool     // the run has ended with a violation that doesn't count

	ownPanic func(stack string) bool // see RunConfig.OwnPanic
}

// active reports whether holds may delay what the test waits for.
func (s pauseState) active() bool { return s.requested && s.suspensions == 0 }

// activeSince reports whether holds were active at any moment after a time.
func (s pauseState) activeSince(t sim.Time) bool { return s.active() || s.lastActive > t }

// isPausingNow reports whether the servers hold goroutines right now.
func (s pauseState) isPausingNow() bool { return s.active() && !s.betweenBursts }

// mayCause reports whether a held goroutine can cause a violation in a correct server.
func (s pauseState) mayCause(v *check.Violation) bool {
	p := v.Property
	if p == check.Work || s.isSelfAbort(v) { // work adds up, and a watchdog may notice a hold only afterwards
		return s.anyPaused
	}
	kind := check.KindOf(p)
	counts := kind == check.Safety || kind == check.Engine || p == check.NoPanic
	return s.active() && !counts
}

// isSelfAbort reports whether a program has ended itself. It may have a watchdog that takes a hold for a deadlock.
func (s pauseState) isSelfAbort(v *check.Violation) bool {
	if v.Property == check.NoPanic {
		return s.ownPanic != nil && s.ownPanic(v.Stack)
	}
	return v.Property == check.NoExit
}

// hasPauses reports whether goroutines are held in the whole run with this seed.
func (t *Test) hasPauses(seed uint64) bool { return t.pauseEvery > 0 && seed%uint64(t.pauseEvery) == 0 }

// withPauses returns a function that runs a test between c.hold_goroutines() and c.quiet().
func withPauses(test starlark.Callable) starlark.Callable {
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
		c.r.scheduleBursts()
		if _, err := starlark.Call(th, test, args, nil); err != nil {
			return nil, err
		}
		return method("quiet")
	})
}

// scheduleBursts lets holds and rests take turns. Without the rests, a test that waits for each operation would take minutes.
func (r *runner) scheduleBursts() {
	r.cluster.At(r.cluster.Now()+r.rng.Between(200*sim.Millisecond, 1800*sim.Millisecond), func() {
		if r.pauses.requested {
			r.updatePauses(func(s *pauseState) { s.betweenBursts = !s.betweenBursts })
			r.scheduleBursts()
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
	r.updatePauses(func(s *pauseState) { s.requested, s.betweenBursts = on && !s.disabled, false })
	return starlark.None, nil
}

// updatePauses changes the state, and tells the servers if that matters to them.
func (r *runner) updatePauses(change func(*pauseState)) {
	before := r.pauses
	change(&r.pauses)
	if before.active() && !r.pauses.active() {
		r.pauses.lastActive = r.cluster.Now()
	}
	if now := r.pauses.isPausingNow(); now != before.isPausingNow() {
		r.recordInner(fmt.Sprintf("c.hold_goroutines(%v)", starlark.Bool(now)))
		for n := range r.cluster.Servers() {
			r.sendPauseState(n)
		}
	}
}

func (r *runner) sendPauseState(server int) {
	op := request.EndHolds
	if r.pauses.isPausingNow() {
		op = request.BeginHolds
	}
	r.cluster.Request(server, string(op), 0, nil, nil)
}

// withoutPauses calls wait while no goroutine is held, so that its time limit counts.
func (r *runner) withoutPauses(wait func() error) error {
	if !r.pauses.requested {
		return wait()
	}
	r.updatePauses(func(s *pauseState) { s.suspensions++ })
	if r.hasEnded() {
		return errEnded
	}
	err := wait()
	if err != errEnded && !r.hasEnded() {
		r.updatePauses(func(s *pauseState) { s.suspensions-- })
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
	if !r.pauses.activeSince(begin) {
		return overdue()
	}

	return r.withoutPauses(func() error {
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
	if !r.pauses.anyPaused || r.pauses.disabled {
		return false
	}
	r.updatePauses(func(s *pauseState) { s.requested, s.disabled = false, true })
	r.timeLimit = r.cluster.Now() + r.test.TimeLimit
	return true
}

// A pauseWatcher extends the holds to servers that restart. It also notes whether any goroutine was held, and what a
// quiet end may demand.
type pauseWatcher struct{ *runner }

// Watch implements sim.Watcher.
func (w pauseWatcher) Watch(rec *sim.Record) {
	switch server := rec.Node; {
	case rec.Kind == sim.RecBoot && w.pauses.isPausingNow() && server < w.cluster.Servers():
		w.cluster.At(rec.T, func() { w.sendPauseState(server) })
	case rec.Kind == sim.RecNote && rec.Name == wire.NoteHold:
		w.pauses.anyPaused = true
	case rec.Kind == sim.RecRespond && rec.Flag && rec.Term > 0: // only Start answers with a term
		w.acceptedStarts[startResult{rec.Index, rec.Term, true}] = true
	}
}

// mQuiet ends the holds and all faults, and starts nothing. Every server must apply what is committed.
func (r *runner) mQuiet(a call) (starlark.Value, error) {
	if err := a.unpack(); err != nil {
		return nil, err
	}
	r.updatePauses(func(s *pauseState) { s.requested = false })
	if r.hasEnded() { // a released goroutine has broken something
		return nil, errEnded
	}
	r.recordInner("c.calm()")
	if _, err := r.mCalm(a); err != nil || r.lab.Service.Model != "" { // a service applies unseen
		return starlark.None, err
	}
	return starlark.None, r.requireCatchUp(catchUpTimeout, r.minCommitIndex)
}

// minCommitIndex returns the last index that a leader must know to be committed, even if its own applier is stuck.
// An entry of an earlier term doesn't count, because the leader may need a new command to find out (§5.4.2).
func (r *runner) minCommitIndex(leader int) uint64 {
	if last := r.checker.Committed(); r.acceptedStarts[startResult{last, r.cluster.Status(leader).Term, true}] {
		return last
	}
	return r.checker.KnownCommitted(leader)
}
