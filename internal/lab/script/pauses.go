package script

// This file controls long pauses, which expose concurrency bugs. After a test calls c.hold_goroutines(), the servers
// pause some of their goroutines for up to several seconds. The lab's support code inside each server chooses the
// goroutines, and this file only switches the pauses on and off. Names such as NoHolds call a pause a "hold".
//
// A correct server can be arbitrarily slow during pauses. So when a wait times out, the pauses are suspended and the
// wait is repeated. Only the second timeout fails the test.

import (
	"fmt"

	"go.starlark.net/starlark"

	"github.com/raftlab/raftlab/internal/check"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// pausedTimeout is the longest time that enforceDeadline waits for an operation while goroutines are being paused. It
// then tries again without pauses.
const pausedTimeout = 2 * sim.Second

// pauseState tracks whether the servers should pause some of their goroutines, which exposes concurrency bugs.
type pauseState struct {
	disabled         bool     // requests for pauses are ignored; set by RunConfig.NoHolds or extendTimeLimit
	requested        bool     // the test switched pauses on
	betweenBursts    bool     // scheduleBursts switched pauses off for about a second
	suspensions      int      // number of threads that are inside withoutPauses
	lastActive       sim.Time // time at which active() last became false, or 0
	anyPaused        bool     // at least one goroutine was paused, or one server frozen, in this run
	anyFrozen        bool     // at least one server was frozen in this run
	violationIgnored bool     // the run ended with a violation that a pause may have caused

	ownPanic func(stack string) bool // copy of RunConfig.OwnPanic; may be nil
}

// active reports whether the test asked for pauses, and no thread has suspended them with withoutPauses. It stays true
// during the short breaks that scheduleBursts inserts.
func (s pauseState) active() bool { return s.requested && s.suspensions == 0 }

// activeSince reports whether pauses were active at any time after t.
func (s pauseState) activeSince(t sim.Time) bool { return s.active() || s.lastActive > t }

// isPausingNow reports whether the servers should pause goroutines right now.
func (s pauseState) isPausingNow() bool { return s.active() && !s.betweenBursts }

// mayCause reports whether pausing goroutines could have caused the violation v even in a correct server.
func (s pauseState) mayCause(v *check.Violation) bool {
	p := v.Property
	// Two kinds of violations can appear even after all goroutines have resumed. The program may exceed the limit on
	// computation, which covers the whole run. Or its own watchdog may notice an earlier pause, and abort.
	if p == check.Work || s.isSelfAbort(v) {
		return s.anyPaused
	}
	// A clerk with a short timeout sends hundreds of retries to a frozen server, which then handles them in one step.
	if s.anyFrozen && (p == check.RPCBudget || p == check.Memory || p == check.NoBusyLoop) {
		return true
	}

	kind := check.KindOf(p)
	counts := kind == check.Safety || kind == check.Engine || p == check.NoPanic
	return s.active() && !counts
}

// isSelfAbort reports whether the student's code ended the program on purpose, by exiting or by calling panic. Some
// programs have a watchdog that does so when it mistakes a pause for a deadlock.
func (s pauseState) isSelfAbort(v *check.Violation) bool {
	if v.Property == check.NoPanic {
		return s.ownPanic != nil && s.ownPanic(v.Stack)
	}
	return v.Property == check.NoExit
}

// hasPauses reports whether goroutines are paused in the run with this seed. With test(hold_every = 3), for example,
// they are paused for every third seed.
func (t *Test) hasPauses(seed uint64) bool { return t.pauseEvery > 0 && seed%uint64(t.pauseEvery) == 0 }

// withPauses wraps a test function. The wrapper first calls c.hold_goroutines(), which makes the servers pause
// goroutines. After the test, it calls c.quiet(), which ends the pauses and all faults.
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

// scheduleBursts switches the pausing of goroutines off and on, at random intervals of about a second. If it stayed
// on, a test that waits for each operation would take minutes.
func (r *runner) scheduleBursts() {
	r.cluster.At(r.cluster.Now()+r.rng.Between(200*sim.Millisecond, 1800*sim.Millisecond), func() {
		if r.pauses.requested {
			r.updatePauses(func(s *pauseState) { s.betweenBursts = !s.betweenBursts })
			r.scheduleBursts()
		}
	})
}

// mHoldGoroutines implements c.hold_goroutines, which tells the servers to start or stop pausing their goroutines.
func (r *runner) mHoldGoroutines(a call) (starlark.Value, error) {
	on := true
	if err := a.unpack("on?", &on); err != nil {
		return nil, err
	}

	// Stop the observer, which checks each reply against the server's current state. A paused handler can send its
	// reply long after computing it, so the observer would report false positives.
	if on {
		r.observer.Stop()
	}
	r.updatePauses(func(s *pauseState) {
		s.requested = on && !s.disabled
		s.betweenBursts = false
	})
	return starlark.None, nil
}

// updatePauses modifies r.pauses with the given function, and notifies the servers if they must start or stop pausing
// goroutines.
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

// withoutPauses calls the given function while no goroutines are paused. If the function times out, the program is
// therefore to blame.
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

// await waits until the condition `done` holds. On timeout it calls the function `overdue`, which reports the
// violation. If goroutine pauses may have caused the timeout, await first repeats the wait without pauses.
func (r *runner) await(within sim.Time, done func() bool, overdue func() error) error {
	begin := r.cluster.Now()
	ok, err := r.waitWithin(within, done)
	if err != nil || ok {
		return err
	}
	if !r.pauses.activeSince(begin) {
		return overdue()
	}

	return r.withoutPauses(func() error {
		ok, err := r.waitWithin(within, done)
		if err != nil || ok {
			return err
		}
		return overdue()
	})
}

// extendTimeLimit restarts the test's time limit if paused goroutines may have slowed the test down, and reports
// whether it did. No goroutine is paused for the rest of the run, so the time limit is extended only once.
func (r *runner) extendTimeLimit() bool {
	if !r.pauses.anyPaused || r.pauses.disabled {
		return false
	}

	r.updatePauses(func(s *pauseState) {
		s.requested = false
		s.disabled = true
	})
	r.timeLimit = r.cluster.Now() + r.test.TimeLimit
	return true
}

// A pauseWatcher tells a restarted server to go on pausing goroutines. It also tracks whether any goroutine was
// paused, and which calls of Start a leader accepted.
type pauseWatcher struct{ *runner }

// Watch implements sim.Watcher.
func (w pauseWatcher) Watch(rec *sim.Record) {
	switch server := rec.Node; {
	case rec.Kind == sim.RecBoot && w.pauses.isPausingNow() && server < w.cluster.Servers():
		w.cluster.At(rec.T, func() { w.sendPauseState(server) })
	case rec.Kind == sim.RecNote && rec.Name == wire.NoteHold:
		w.pauses.anyPaused = true
	case rec.Kind == sim.RecFreeze:
		w.pauses.anyPaused, w.pauses.anyFrozen = true, true
	case rec.Kind == sim.RecRespond && rec.Flag && rec.Term > 0: // only the answer to Start contains a term
		w.acceptedStarts[startResult{index: rec.Index, term: rec.Term, leader: true}] = true
	}
}

// mQuiet implements c.quiet. It ends the pauses and all faults, and then requires every server to apply the committed
// entries without a new command.
func (r *runner) mQuiet(a call) (starlark.Value, error) {
	if err := a.unpack(); err != nil {
		return nil, err
	}

	r.updatePauses(func(s *pauseState) { s.requested = false })
	// A goroutine that just resumed may have caused a violation.
	if r.hasEnded() {
		return nil, errEnded
	}

	r.recordInner("c.calm()")
	// In a lab with a service, the student's code reads applyCh itself. The test then cannot see which entries are
	// applied, so it doesn't wait for the servers to catch up.
	if _, err := r.mCalm(a); err != nil || r.lab.Service.Model != "" {
		return starlark.None, err
	}
	return starlark.None, r.requireCatchUp(catchUpTimeout, r.minCommitIndex)
}

// minCommitIndex returns an index that the leader must know to be committed, even if its applier goroutine is stuck.
//
// Consider the last entry that any server applied. If that entry is from the leader's term, the result is its index.
// If it is older, the leader may need a new command to learn of the commit (§5.4.2), so the result is the leader's own
// applied index.
func (r *runner) minCommitIndex(leader int) uint64 {
	last := r.checker.Committed()
	if r.acceptedStarts[startResult{index: last, term: r.cluster.Status(leader).Term, leader: true}] {
		return last
	}
	return r.checker.KnownCommitted(leader)
}
